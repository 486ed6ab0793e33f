"""Runs the three roles of paxos.py as one node of the cluster test.

The events come from the roles' messages, so a solution need not report any.
"""

from typing import Any

from paxos_host import Host, Json, Request

import paxos

RETRY_RANGE_MS = (200, 500)


class RoleDisk:
    """Keeps one role's keys apart from those of the others."""

    def __init__(self, host: Host, role: str) -> None:
        self.disk, self.role = host.disk, role

    def read(self, key: str, default: Any = None) -> Any:
        return self.disk.read(f"{self.role}/{key}", default)

    def write(self, key: str, value: object) -> None:
        self.disk.write(f"{self.role}/{key}", value)

    def sync(self) -> None:
        self.disk.sync()


class Node:
    def __init__(self, host: Host) -> None:
        self.host = host
        self.has_decided = False
        size = len(host.nodes)
        first_ballot = host.nodes.index(host.id) + 1
        self.acceptor = paxos.Acceptor(RoleDisk(host, "acceptor"))
        self.learner = paxos.Learner(size)
        self.leader = paxos.Leader(RoleDisk(host, "leader"), size, first_ballot, size)

    def on_request(self, request: Request) -> None:
        self.set_retry_timer()
        self.send(self.leader.on_request(request.value), self.host.id)

    def on_timeout(self) -> None:
        self.set_retry_timer()
        self.send(self.leader.on_timeout(), self.host.id)

    def set_retry_timer(self) -> None:
        if not self.has_decided:
            delay_ms = self.host.random.uniform(*RETRY_RANGE_MS)
            self.host.set_timer("retry", delay_ms, self.on_timeout)

    def on_message(self, sender: str, body: Json) -> None:
        ballot = body["ballot"]
        kind = body["kind"]
        if kind == "prepare":
            messages = self.acceptor.on_prepare(ballot)
        elif kind == "accept":
            messages = self.acceptor.on_accept(ballot, body["value"])
        elif kind == "promise":
            messages = self.leader.on_promise(sender, ballot, body["votes"])
        elif kind == "nack":
            messages = self.leader.on_nack(sender, ballot, body["promised"])
        else:
            messages = self.learner.on_accepted(sender, ballot, body["value"])
        self.send(messages, sender)

    def send(self, messages: list[Json], reply_to: str) -> None:
        for message in messages:
            kind = message["kind"]
            if kind != "nack":
                self.host.report.event(kind, message)
            if kind in ("promise", "nack"):
                self.host.send(reply_to, message)
            elif kind in ("prepare", "accept", "accepted"):
                for node in self.host.nodes:
                    self.host.send(node, message)
            elif kind == "decided":
                self.has_decided = True
                self.host.cancel_timer("retry")
            else:
                raise ValueError(f"The assignment has no message of kind {kind!r}")

"""The lease node that ../../README.md describes."""

from __future__ import annotations

import asyncio
import random
import sys
import time
from dataclasses import dataclass, field

from paxos_host import Host, Json, Request, serve

DRIFT = 0.2
GRANT_MS = 600
LEASE_MS = 400
RENEWAL_MS = 250


def now_ms() -> int:
    return round(time.monotonic() * 1000)


@dataclass
class Round:
    ballot: int
    slot: int
    start_ms: int
    awaits: str = "promise"
    replies: dict[str, Json | None] = field(default_factory=dict)
    op: str | None = None


class LeaseNode:
    def __init__(self, host: Host) -> None:
        self.host = host
        self.log: list[Json] = []
        self.writes: list[Request] = []
        self.timer: asyncio.TimerHandle | None = None
        self.promised: int = host.disk.read("promised") or 0
        self.grant("")  # it may have granted a lease just before a crash

    def grant(self, grantee: str) -> None:
        self.round: Round | None = None
        self.lease_end_ms = 0
        self.grantee = grantee
        self.grant_end_ms = now_ms() + GRANT_MS
        self.plan_round(GRANT_MS * (1 + random.random()))

    def plan_round(self, ms: float) -> None:
        if self.timer:
            self.timer.cancel()
        self.timer = asyncio.get_running_loop().call_later(ms / 1000, self.start_round)

    def start_round(self) -> None:
        ballot = (self.promised // 10 + 1) * 10 + self.host.nodes.index(self.host.id)
        self.round = Round(ballot, len(self.log) + 1, now_ms())
        self.plan_round(RENEWAL_MS)
        self.broadcast("prepare", self.round, None)

    def broadcast(self, kind: str, own: Round, vote: Json | None) -> None:
        message = {"type": kind, "ballot": own.ballot, "slot": own.slot, "vote": vote}
        self.send(self.host.id, message)  # stores the ballot before it leaves
        for peer in self.host.nodes:
            if peer != self.host.id:
                self.send(peer, message)

    def send(self, to: str, message: Json) -> None:
        if to == self.host.id:
            self.handle(to, message)
        else:
            self.host.send(to, message | {"log": self.log})

    def on_request(self, request: Request) -> None:
        if now_ms() >= self.lease_end_ms:
            return
        if request.does == "read":
            self.host.report.read(str(request.op), len(self.log))
            return
        self.writes.append(request)
        if not self.round:
            self.start_round()

    def on_message(self, sender: str, message: Json) -> None:
        for vote in message["log"]:
            self.learn(vote)
        self.handle(sender, message)

    def learn(self, vote: Json) -> None:
        if vote["slot"] > len(self.log):
            self.log.append(vote)
            fields = {key: vote[key] for key in ("slot", "value", "ops")}
            self.host.report.event("decided", fields)

    def handle(self, sender: str, message: Json) -> None:
        own, kind = self.round, message["type"]
        if kind in ("prepare", "accept"):
            self.answer(sender, message)
            return
        if not own or own.ballot != message["ballot"] or own.awaits != kind:
            return
        own.replies[sender] = message["vote"]
        if 2 * len(own.replies) <= len(self.host.nodes):
            return
        if kind == "promise":
            self.propose(own)
            return
        self.learn(message["vote"])
        if own.op:
            self.host.report.returned(own.op, own.slot)
        self.start_round()

    def answer(self, sender: str, message: Json) -> None:
        is_bound = sender != self.grantee and now_ms() < self.grant_end_ms
        if is_bound or message["ballot"] < self.promised:
            return
        if sender != self.host.id:
            self.grant(sender)
        disk, key = self.host.disk, f"vote {message['slot']}"
        self.promised = message["ballot"]
        disk.write("promised", self.promised)
        if message["vote"]:
            disk.write(key, message["vote"])
        disk.sync()
        kind = "promise" if message["type"] == "prepare" else "accepted"
        self.send(sender, message | {"type": kind, "vote": disk.read(key)})

    def propose(self, own: Round) -> None:
        if votes := [vote for vote in own.replies.values() if vote]:
            vote = max(votes, key=lambda vote: vote["ballot"])
        else:
            start_ms = now_ms() if "from-reply" in sys.argv else own.start_ms
            self.lease_end_ms = start_ms + LEASE_MS
            if not self.writes:
                self.round = None
                return
            write = self.writes.pop(0)
            own.op = write.op
            vote = {"slot": own.slot, "value": write.value, "ops": [write.op]}
        own.awaits, own.replies = "accepted", {}
        self.broadcast("accept", own, vote | {"ballot": own.ballot})


serve(
    {
        "name": "lease",
        "profiles": ["multi"],
        "complete": ["decided", "returned"],
        "caps": {"reads": True},
        "clocks": {"drift": DRIFT},
    },
    LeaseNode,
)

"""Passes the inputs of the test vectors to the three roles of paxos.py."""

import json
from typing import Any

from paxos_runner import Json, Start

import paxos

ABILITIES = {"restart", "retry", "any-strings"}
PROFILES = {"synod"}


class Disk:
    def __init__(self) -> None:
        self.written: dict[str, str] = {}
        self.synced: dict[str, str] = {}

    def read(self, key: str, default: Any = None) -> Any:
        return json.loads(self.written[key]) if key in self.written else default

    def write(self, key: str, value: object) -> None:
        self.written[key] = json.dumps(value)

    def sync(self) -> None:
        self.synced = dict(self.written)

    def crash(self) -> None:
        self.written = dict(self.synced)


class Adapter:
    def __init__(self, init: Json) -> None:
        self.init, self.disk = init, Disk()
        self.start()

    def __call__(self, step: Json) -> list[Json]:
        if step["command"] == "restart":
            self.disk.crash()
            self.start()
            return []
        messages = self.handle(step)
        if not isinstance(messages, list) or not all(
            isinstance(message, dict) for message in messages
        ):
            raise TypeError(f"Return a list of dictionaries, not {messages!r}.")
        return messages

    def start(self) -> None:
        raise NotImplementedError

    def handle(self, step: Json) -> list[Json]:
        raise NotImplementedError


class AcceptorAdapter(Adapter):
    def start(self) -> None:
        self.acceptor = paxos.Acceptor(self.disk)

    def handle(self, step: Json) -> list[Json]:
        message = step["message"]
        if message["kind"] == "prepare":
            return self.acceptor.on_prepare(message["ballot"])
        return self.acceptor.on_accept(message["ballot"], message["value"])


class LearnerAdapter(Adapter):
    def start(self) -> None:
        self.learner = paxos.Learner(len(self.init["nodes"]))

    def handle(self, step: Json) -> list[Json]:
        vote = step["message"]
        return self.learner.on_accepted(step["from"], vote["ballot"], vote["value"])


class LeaderAdapter(Adapter):
    def start(self) -> None:
        acceptors, leaders = self.init["nodes"], self.init["leaders"]
        first_ballot = leaders.index(self.init["node"]) + 1
        self.leader = paxos.Leader(
            self.disk, len(acceptors), first_ballot, len(leaders)
        )

    def handle(self, step: Json) -> list[Json]:
        if step["command"] == "propose":
            return self.leader.on_request(step["value"])
        if step["command"] == "timeout":
            return self.leader.on_timeout()
        sender, reply = step["from"], step["message"]
        if reply["kind"] == "promise":
            return self.leader.on_promise(sender, reply["ballot"], reply["votes"])
        if reply["kind"] == "nack":
            return self.leader.on_nack(sender, reply["ballot"], reply["promised"])
        return []  # Votes go to the learner.


ADAPTERS: dict[str, Start] = {
    "acceptor": AcceptorAdapter,
    "learner": LearnerAdapter,
    "leader": LeaderAdapter,
}

"""A solution of docs/guides/assignment.md. The npm archive does not include it."""

from typing import Any

Message = dict[str, Any]


class Acceptor:
    def __init__(self, disk: Any) -> None:
        self.disk = disk
        self.promised: int = disk.read("ballot", 0)
        self.votes: list[Message] = disk.read("votes", [])

    def on_prepare(self, ballot: int) -> list[Message]:
        if ballot <= self.promised:
            return self.refuse(ballot)
        self.store(ballot, self.votes)
        return [{"kind": "promise", "ballot": ballot, "votes": self.votes}]

    def on_accept(self, ballot: int, value: str) -> list[Message]:
        if ballot < self.promised:
            return self.refuse(ballot)
        self.store(ballot, [{"ballot": ballot, "value": value}])
        return [{"kind": "accepted", "ballot": ballot, "value": value}]

    def refuse(self, ballot: int) -> list[Message]:
        return [{"kind": "nack", "ballot": ballot, "promised": self.promised}]

    def store(self, promised: int, votes: list[Message]) -> None:
        self.promised, self.votes = promised, votes
        self.disk.write("ballot", promised)
        self.disk.write("votes", votes)
        self.disk.sync()


class Learner:
    def __init__(self, acceptor_count: int) -> None:
        self.quorum = acceptor_count // 2 + 1
        self.voters: dict[tuple[int, str], set[str]] = {}

    def on_accepted(self, sender: str, ballot: int, value: str) -> list[Message]:
        voters = self.voters.setdefault((ballot, value), set())
        voters.add(sender)
        if len(voters) < self.quorum:
            return []
        return [{"kind": "decided", "value": value}]


class Leader:
    def __init__(
        self, disk: Any, acceptor_count: int, first_ballot: int, ballot_step: int
    ) -> None:
        self.disk = disk
        self.quorum = acceptor_count // 2 + 1
        self.ballot_step = ballot_step
        self.ballot: int = disk.read("ballot", first_ballot - ballot_step)
        self.highest_refusal = 0
        self.request: str | None = None
        self.is_preparing = False
        self.promises: dict[str, list[Message]] = {}

    def on_request(self, value: str) -> list[Message]:
        if self.request is not None:
            return []
        self.request = value
        return self.prepare()

    def on_promise(
        self, sender: str, ballot: int, votes: list[Message]
    ) -> list[Message]:
        if not self.is_preparing or ballot != self.ballot:
            return []
        self.promises[sender] = votes
        if len(self.promises) < self.quorum:
            return []
        self.is_preparing = False
        reported = [vote for promise in self.promises.values() for vote in promise]
        value = self.request
        if reported:
            value = max(reported, key=lambda vote: vote["ballot"])["value"]
        return [{"kind": "accept", "ballot": ballot, "value": value}]

    def on_nack(self, sender: str, ballot: int, promised: int) -> list[Message]:
        self.highest_refusal = max(self.highest_refusal, promised)
        return []

    def on_timeout(self) -> list[Message]:
        return [] if self.request is None else self.prepare()

    def prepare(self) -> list[Message]:
        self.ballot += self.ballot_step
        while self.ballot <= self.highest_refusal:
            self.ballot += self.ballot_step
        self.disk.write("ballot", self.ballot)
        self.disk.sync()
        self.is_preparing = True
        self.promises = {}
        return [{"kind": "prepare", "ballot": self.ballot}]

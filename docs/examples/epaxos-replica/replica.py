"""A replica for one instance of Egalitarian Paxos. It has the bug that Sutra published in 2019."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from enum import Enum
from typing import Any

Json = dict[str, Any]
DEFAULT_BALLOT = 0


class Status(Enum):
    PREACCEPTED = "preaccepted"
    ACCEPTED = "accepted"
    COMMITTED = "committed"


@dataclass(frozen=True)
class Value:
    command: str
    deps: frozenset[str] = frozenset()

    @staticmethod
    def from_json(fields: Json) -> Value:
        return Value(fields["command"], frozenset(fields["deps"]))

    def to_json(self) -> Json:
        return {"command": self.command, "deps": sorted(self.deps)}


@dataclass(frozen=True)
class Record:
    """A replica's entry for the instance in its command log."""

    status: Status
    ballot: int
    value: Value

    @staticmethod
    def from_json(fields: Json) -> Record:
        return Record(Status(fields["status"]), fields["ballot"], Value.from_json(fields["value"]))

    def to_json(self) -> Json:
        return {"status": self.status.value, "ballot": self.ballot, "value": self.value.to_json()}


class Replica:
    """`members` lists the replicas in the order in which they own ballots, from ballot 0 on."""

    def __init__(
        self,
        name: str,
        members: Sequence[str],
        conflicts: Iterable[str],
        send: Callable[[str, Json], None],
    ) -> None:
        self.name = name
        self.members = members
        self.conflicts = frozenset(conflicts)
        self.send = send
        self.ballot = DEFAULT_BALLOT
        self.record: Record | None = None
        # While the replica leads a ballot: the type of reply that it collects, and the replies.
        self.expected: str | None = None
        self.replies: dict[str, Json] = {}

    def propose(self, command: str) -> None:
        if self.name == self.members[0] and self.ballot == DEFAULT_BALLOT and self.record is None:
            self.run_phase_1(command)

    def next_own_ballot(self) -> int:
        ballot = self.ballot + 1
        while self.members[ballot % len(self.members)] != self.name:
            ballot += 1
        return ballot

    def suspect_leader(self) -> None:
        """Starts the paper's Explicit Prepare in this replica's next ballot."""
        if self.has_status(Status.COMMITTED):
            return
        ballot = self.next_own_ballot()
        own_reply = self.promise(ballot)
        self.ask_peers({"type": "prepare", "ballot": ballot}, own_reply)

    def receive(self, sender: str, message: Json) -> None:
        kind, ballot = message["type"], message["ballot"]
        if kind == "prepare":
            if ballot > self.ballot:
                self.send(sender, self.promise(ballot))
        elif ballot < self.ballot or self.has_status(Status.COMMITTED):
            return
        elif kind == "preaccept":
            if not self.has_accepted_in(ballot):
                self.send(sender, self.preaccept(ballot, Value.from_json(message["value"])))
        elif kind == "accept":
            self.send(sender, self.accept(ballot, Value.from_json(message["value"])))
        elif kind == self.expected and ballot == self.ballot:
            self.replies[sender] = message
            # Among three replicas, a majority is also a fast quorum.
            if len(self.replies) > len(self.members) // 2:
                self.finish_phase(kind)

    # The acceptor's part. Each request returns its reply.

    def promise(self, ballot: int) -> Json:
        vote = None
        if self.record is not None:
            vote = Record(self.record.status, self.ballot, self.record.value).to_json()
        self.join(ballot)
        return {"type": "prepareOk", "ballot": ballot, "vote": vote}

    def preaccept(self, ballot: int, proposed: Value) -> Json:
        self.join(ballot)
        value = Value(proposed.command, proposed.deps | self.conflicts)
        self.record = Record(Status.PREACCEPTED, ballot, value)
        return {"type": "preacceptOk", "ballot": ballot, "value": value.to_json()}

    def accept(self, ballot: int, value: Value) -> Json:
        self.join(ballot)
        self.record = Record(Status.ACCEPTED, ballot, value)
        return {"type": "acceptOk", "ballot": ballot}

    def join(self, ballot: int) -> None:
        self.ballot = ballot
        self.expected = None

    def has_status(self, status: Status) -> bool:
        return self.record is not None and self.record.status is status

    def has_accepted_in(self, ballot: int) -> bool:
        return self.has_status(Status.ACCEPTED) and self.own_record().ballot == ballot

    def own_record(self) -> Record:
        assert self.record is not None
        return self.record

    # The leader's part.

    def ask_peers(self, request: Json, own_reply: Json) -> None:
        self.expected = own_reply["type"]
        self.replies = {self.name: own_reply}
        for member in self.members:
            if member != self.name:
                self.send(member, request)

    def run_phase_1(self, command: str) -> None:
        own_reply = self.preaccept(self.ballot, Value(command))
        request = {"type": "preaccept", "ballot": self.ballot, "value": own_reply["value"]}
        self.ask_peers(request, own_reply)

    def run_paxos_accept(self, value: Value) -> None:
        own_reply = self.accept(self.ballot, value)
        request = {"type": "accept", "ballot": self.ballot, "value": value.to_json()}
        self.ask_peers(request, own_reply)

    def commit(self, value: Value) -> None:
        ballot = DEFAULT_BALLOT if self.record is None else self.record.ballot
        self.record = Record(Status.COMMITTED, ballot, value)
        self.expected = None
        self.send("client", {"type": "commit", "value": value.to_json()})

    def finish_phase(self, kind: str) -> None:
        if kind == "prepareOk":
            self.finish_prepare()
        elif kind == "preacceptOk":
            self.finish_phase_1()
        else:
            self.commit(self.own_record().value)

    def finish_phase_1(self) -> None:
        proposed = self.own_record().value
        values = {Value.from_json(reply["value"]) for reply in self.replies.values()}
        if self.ballot == DEFAULT_BALLOT and values == {proposed}:
            self.commit(proposed)
        else:
            deps = frozenset(dep for value in values for dep in value.deps)
            self.run_paxos_accept(Value(proposed.command, deps))

    def finish_prepare(self) -> None:
        votes = [reply["vote"] for reply in self.replies.values()]
        records = [Record.from_json(vote) for vote in votes if vote is not None]
        committed = [record for record in records if record.status is Status.COMMITTED]
        accepted = [record for record in records if record.status is Status.ACCEPTED]
        if committed:
            self.commit(committed[0].value)
        elif accepted:
            self.run_paxos_accept(max(accepted, key=lambda record: record.ballot).value)
        elif not records:
            self.run_paxos_accept(Value("noop"))
        elif self.members[0] in self.replies:
            # The command leader did not take the fast path, and no longer can.
            self.run_phase_1(records[0].value.command)
        else:
            # The command leader may have committed its own proposal, which has the fewest deps.
            values = [record.value for record in records]
            self.run_paxos_accept(min(values, key=lambda value: len(value.deps)))

"""A small Multi-Paxos for three nodes. Method calls stand in for messages."""

from __future__ import annotations

from collections.abc import Callable
from typing import TypedDict

QUORUM = 2


class Vote(TypedDict):
    slot: int
    ballot: int
    value: str


class Node:
    """An acceptor that can also lead. `peers` are the nodes that a message reaches."""

    def __init__(self, name: str, log: Callable[[dict[str, object]], None]) -> None:
        self.name = name
        self.log = log
        self.promised = 0
        self.votes: dict[int, Vote] = {}
        self.ballot = 0
        self.electors: list[str] = []  # The acceptors that promised self.ballot.
        self.next_slot = 1
        self.decided: dict[int, str] = {}

    def on_prepare(self, ballot: int) -> list[Vote] | None:
        """Promises the ballot and returns all votes, or refuses with None."""
        if ballot <= self.promised:
            return None
        self.promised = ballot
        votes = list(self.votes.values())
        return votes

    def on_accept(self, vote: Vote) -> bool:
        """Votes for a proposal, unless a higher ballot was promised."""
        if vote["ballot"] < self.promised:
            return False
        self.promised = vote["ballot"]
        self.votes[vote["slot"]] = vote
        return True

    def lead(self, ballot: int, peers: list[Node]) -> None:
        """Runs phase 1, then proposes the reported values again."""
        replies = [(peer.name, peer.on_prepare(ballot)) for peer in peers]
        promises = {name: votes for name, votes in replies if votes is not None}
        if len(promises) < QUORUM:
            raise RuntimeError(f"No quorum promised ballot {ballot}")
        adopted: dict[int, Vote] = {}
        for votes in promises.values():
            for vote in votes:
                best = adopted.get(vote["slot"])
                if best is None or vote["ballot"] > best["ballot"]:
                    adopted[vote["slot"]] = vote
        self.ballot, self.next_slot = ballot, 1
        self.electors = list(promises)
        for slot in range(1, max(adopted, default=0) + 1):
            self.propose(adopted[slot]["value"] if slot in adopted else "no-op", peers)

    def propose(self, value: str, peers: list[Node]) -> None:
        """Runs phase 2 in the next slot."""
        slot = self.next_slot
        self.next_slot += 1
        proposal = Vote(slot=slot, ballot=self.ballot, value=value)
        voters = [peer.name for peer in peers if peer.on_accept(proposal)]
        if len(voters) >= QUORUM:
            self.decided[slot] = value

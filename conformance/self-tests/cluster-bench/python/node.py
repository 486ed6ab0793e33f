"""A Multi-Paxos node with a stable leader, heartbeats, forwarding and catch-up."""

import json
import os
from dataclasses import dataclass, field
from typing import Any

from paxos_host import Host, Json, Request

NOOP = "noop"
HEARTBEAT_MS = 50
MIN_ELECTION_MS = 150
MAX_FORWARD_HOPS = 2
RESENDS_PER_HEARTBEAT = 2


@dataclass
class Proposal:
    value: str
    voters: set[str] = field(default_factory=set)


class Node:
    def __init__(self, host: Host) -> None:
        self.host = host
        self.name = host.id
        self.nodes = host.nodes
        self.peers = [node for node in host.nodes if node != host.id]
        self.quorum = len(host.nodes) // 2 + 1

        self.journal_path = os.path.join(host.dir, "journal.ndjson")
        self.promised = 0
        self.votes: dict[int, Json] = {}
        self.recover()

        self.role = "follower"
        self.leader: str | None = None
        self.ballot = 0
        self.highest_refusal = 0
        self.promises: dict[str, list[Json]] = {}
        self.proposals: dict[int, Proposal] = {}
        self.next_slot = 1
        self.waiting: list[str] = []

        self.decided: dict[int, str] = {}
        self.commit = 0
        self.reset_election_timer()

    # Storage

    def recover(self) -> None:
        if not os.path.exists(self.journal_path):
            return
        with open(self.journal_path, encoding="utf-8") as journal:
            for line in journal:
                self.apply_record(json.loads(line))

    def persist(self, record: Json) -> None:
        """Stores a vote, or a promise if the record has no slot."""
        with open(self.journal_path, "a", encoding="utf-8") as journal:
            journal.write(json.dumps(record) + "\n")
        self.apply_record(record)

    def apply_record(self, record: Json) -> None:
        self.promised = record["ballot"]
        if "slot" in record:
            self.votes[record["slot"]] = record

    # Inputs and effects

    def on_request(self, request: Request) -> None:
        self.propose(request.value)

    def propose(self, value: str, hops: int = 0) -> None:
        if self.role == "leader":
            self.replicate(value)
        elif self.leader is not None and hops < MAX_FORWARD_HOPS:
            self.send(self.leader, "forward", value=value, hops=hops + 1)
        elif value not in self.waiting:
            self.waiting.append(value)

    def on_message(self, sender: str, message: Json) -> None:
        getattr(self, "on_" + message["type"])(sender, message)

    def heartbeat_timeout(self) -> None:
        if self.role == "leader":
            self.send_heartbeats()
            for slot in sorted(self.proposals)[:RESENDS_PER_HEARTBEAT]:
                self.request_votes(slot)

    def election_timeout(self) -> None:
        if self.role != "leader":
            self.campaign()

    def send(self, to: str, message_type: str, **fields: Any) -> None:
        message = {"type": message_type, **fields}
        if to == self.name:
            self.on_message(to, message)
        else:
            self.host.send(to, message)

    def reset_election_timer(self) -> None:
        delay = MIN_ELECTION_MS + self.host.random.randrange(MIN_ELECTION_MS)
        self.host.set_timer("election", delay, self.election_timeout)

    # Leader

    def campaign(self) -> None:
        size = len(self.nodes)
        next_round = max(self.promised, self.highest_refusal) // size + 1
        self.ballot = next_round * size + self.nodes.index(self.name) + 1
        self.follow(None)
        self.role = "candidate"
        self.promises = {}
        first = self.commit + 1
        self.host.report.event("prepare", {"ballot": self.ballot, "from": first})
        for node in self.nodes:
            self.send(node, "prepare", ballot=self.ballot, slot=first)

    def on_promise(self, sender: str, message: Json) -> None:
        if self.role != "candidate" or message["ballot"] != self.ballot:
            return
        self.promises[sender] = message["votes"]
        if len(self.promises) >= self.quorum:
            self.lead()

    def lead(self) -> None:
        self.role = "leader"
        self.proposals = {}
        reported = [vote for votes in self.promises.values() for vote in votes]
        reported.sort(key=lambda vote: vote["ballot"])
        highest = {vote["slot"]: vote["value"] for vote in reported}
        self.next_slot = self.commit + 1
        for slot in range(self.next_slot, max(highest, default=0) + 1):
            self.replicate(highest.get(slot, NOOP))
        self.propose_waiting()
        self.send_heartbeats()

    def replicate(self, value: str) -> None:
        slot = self.next_slot
        self.next_slot += 1
        self.proposals[slot] = Proposal(value)
        self.host.report.event(
            "accept", {"ballot": self.ballot, "slot": slot, "value": value}
        )
        self.request_votes(slot)

    def request_votes(self, slot: int) -> None:
        proposal = self.proposals[slot]
        for node in self.nodes:
            if node not in proposal.voters:
                self.send(
                    node, "accept", ballot=self.ballot, slot=slot, value=proposal.value
                )

    def on_accepted(self, sender: str, message: Json) -> None:
        proposal = self.proposals.get(message["slot"])
        if self.role != "leader" or message["ballot"] != self.ballot or not proposal:
            return
        proposal.voters.add(sender)
        if len(proposal.voters) >= self.quorum:
            del self.proposals[message["slot"]]
            self.decide(message["slot"], proposal.value)

    def send_heartbeats(self) -> None:
        for peer in self.peers:
            self.send(peer, "heartbeat", ballot=self.ballot, slot=self.commit)
        self.host.set_timer("heartbeat", HEARTBEAT_MS, self.heartbeat_timeout)

    def on_nack(self, sender: str, message: Json) -> None:
        self.highest_refusal = max(self.highest_refusal, message["ballot"])
        if self.role != "follower" and message["ballot"] > self.ballot:
            self.follow(None)

    def on_forward(self, sender: str, message: Json) -> None:
        self.propose(message["value"], message["hops"])

    def follow(self, leader: str | None) -> None:
        self.role = "follower"
        self.leader = leader
        self.reset_election_timer()
        self.propose_waiting()

    def propose_waiting(self) -> None:
        waiting, self.waiting = self.waiting, []
        for value in waiting:
            self.propose(value)

    # Acceptor

    def admit(self, sender: str, ballot: int) -> bool:
        """Follows the sender, or refuses its ballot and returns False."""
        if ballot < self.promised:
            self.send(sender, "nack", ballot=self.promised)
            return False
        if sender != self.name:
            self.follow(sender)
        return True

    def on_prepare(self, sender: str, message: Json) -> None:
        ballot, first = message["ballot"], message["slot"]
        if ballot == self.promised or not self.admit(sender, ballot):
            return
        self.persist({"ballot": ballot})
        votes = [self.votes[slot] for slot in sorted(self.votes) if slot >= first]
        self.host.report.event(
            "promise", {"ballot": ballot, "from": first, "votes": votes}
        )
        self.send(sender, "promise", ballot=ballot, votes=votes)

    def on_accept(self, sender: str, message: Json) -> None:
        ballot, slot = message["ballot"], message["slot"]
        if not self.admit(sender, ballot):
            return
        vote = {"ballot": ballot, "slot": slot, "value": message["value"]}
        self.persist(vote)
        self.host.report.event("accepted", vote)
        self.send(sender, "accepted", ballot=ballot, slot=slot)

    # Learner

    def on_heartbeat(self, sender: str, message: Json) -> None:
        if self.admit(sender, message["ballot"]) and self.commit < message["slot"]:
            self.send(sender, "fetch", slot=self.commit + 1)

    def on_fetch(self, sender: str, message: Json) -> None:
        first = message["slot"]
        values = [self.decided[slot] for slot in range(first, self.commit + 1)]
        self.send(sender, "learn", slot=first, values=values)

    def on_learn(self, sender: str, message: Json) -> None:
        for slot, value in enumerate(message["values"], start=message["slot"]):
            self.decide(slot, value)

    def decide(self, slot: int, value: str) -> None:
        if slot in self.decided:
            return
        self.decided[slot] = value
        self.host.report.event("decided", {"slot": slot, "value": value})
        while self.commit + 1 in self.decided:
            self.commit += 1

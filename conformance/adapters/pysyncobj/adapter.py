"""A cluster adapter for PySyncObj with its file journal.

There is no compaction and no membership change. Peers always count as connected,
because the driver protocol has no connections. Every journal starts with the same
dummy entry, so reported positions are one below the library's.
"""

import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

from pysyncobj import SyncObj, SyncObjConf, replicated, syncobj
from pysyncobj.node import Node
from pysyncobj.transport import Transport

sys.path.append(
    str(Path(__file__).parents[2] / "starters/cluster/python/paxos-cluster")
)
from paxos_host import Host, Json, Request, serve

TICK_MS = 101  # just over the heartbeat period
# The default is two entries per message, so that short runs have several batches.
BATCH_BYTES = [40, 80, 65536]
# A failed assertion ends its run, and so can hide the other one.
CHECKS_NEXT_INDEX = "--one-assertion" not in sys.argv


class Service(SyncObj):  # type: ignore[misc]
    applied: list[tuple[int, object]]

    @replicated  # type: ignore[untyped-decorator]
    def append(self, value: object) -> None:
        self.applied.append((self.raftLastApplied, value))


def convert_commands(message: Json, convert: Callable[[Any, str], object]) -> Json:
    """Commands are bytes, which JSON lacks."""
    message = dict(message)
    if "command" in message:
        message["command"] = convert(message["command"], "latin1")
    if "entries" in message:
        message["entries"] = [
            (convert(data, "latin1"), *rest) for data, *rest in message["entries"]
        ]
    return message


class Adapter(Transport):  # type: ignore[misc]
    def __init__(self, host: Host) -> None:
        super().__init__(None, None, [])
        self.host = host
        self.name = host.id
        self.outbox: list[tuple[str, Json]] = []
        # What earlier steps have observed.
        self.campaign_term: int | None = None
        self.proposed: tuple[int, int] | None = None
        self.decided = 0
        self.match_indexes: dict[tuple[int, str], int] = {}

        self.use_clock()
        self.peers = [Node(name) for name in host.nodes if name != self.name]
        conf = SyncObjConf(
            autoTick=False,
            journalFile=host.dir + "/journal",
            logCompactionMinTime=1e9,
            appendEntriesBatchSizeBytes=host.choose("batch bytes", BATCH_BYTES),
            commandsWaitLeader=host.choose("commandsWaitLeader", [True, False]),
        )
        self.raft = Service(
            Node(self.name), self.peers, conf, nodeClass=Node, transport=self
        )
        self.raft.applied = []
        for peer in self.peers:
            self._onNodeConnected(peer)
        self.tick()

    def use_clock(self) -> None:
        """The library's clock and randomness are globals, which all nodes share."""
        syncobj.monotonicTime = lambda: self.host.now() / 1000
        syncobj.random = self.host.random

    def last_entry(self) -> tuple[int, int]:
        _, index, term = self.raft._SyncObj__raftLog[-1]
        return term, index - 1

    def send(self, node: Node, message: Json) -> bool:
        kind = message["type"]
        term = self.raft.raftCurrentTerm
        last = self.last_entry()
        if kind == "request_vote" and self.campaign_term != term:
            self.campaign_term = term
            self.report("promise", ballot=term, to=self.name, last=last)
        elif kind == "response_vote":
            self.report("promise", ballot=term, to=node.id, last=last)
        elif kind == "next_node_idx" and message["success"]:
            self.report("accepted", ballot=term, upto=last[1], last=last[1])
        self.outbox.append((node.id, convert_commands(message, bytes.decode)))
        return True

    def report(self, kind: str, **fields: object) -> None:
        self.host.report.event(kind, fields)

    def on_request(self, request: Request) -> None:
        self.use_clock()
        self.raft.append(request.value)
        self.step()

    def on_message(self, sender: str, message: Json) -> None:
        self.use_clock()
        self._onMessageReceived(Node(sender), convert_commands(message, str.encode))
        self.step()

    def on_display(self) -> Json:
        """Has the library's own indexes, as do the messages."""
        log = self.raft._SyncObj__raftLog[:]
        matches = self.raft._SyncObj__raftMatchIndex
        nexts = self.raft._SyncObj__raftNextIndex
        return {
            "isLeader": self.raft._isLeader(),
            "term": self.raft.raftCurrentTerm,
            "logTerms": [term for _, _, term in log],
            "commitIndex": self.raft.raftCommitIndex,
            "matchIndex": {peer.id: matches.get(peer) for peer in self.peers},
            "nextIndex": {peer.id: nexts.get(peer) for peer in self.peers},
        }

    def tick(self) -> None:
        self.use_clock()
        self.host.set_timer("tick", TICK_MS, self.tick)
        self.step()

    def step(self) -> None:
        self.raft.doTick()
        if self.raft._isLeader():
            self.assert_leader_invariants()
            self.report_proposals()
        self.report_decisions()
        # The library keeps its peers in a set, whose order differs between processes.
        for to, message in sorted(self.outbox, key=lambda sent: sent[0]):
            self.host.send(to, message)
        self.outbox.clear()

    def assert_leader_invariants(self) -> None:
        """Raft's invariants on a leader's view of its peers, which no event shows."""
        for peer in self.peers:
            match_index = self.raft._SyncObj__raftMatchIndex[peer]
            next_index = self.raft._SyncObj__raftNextIndex[peer]
            key = self.raft.raftCurrentTerm, peer.id
            earlier_index = self.match_indexes.get(key, 0)
            self.match_indexes[key] = match_index
            assert match_index >= earlier_index, "matchIndex decreased within a term"
            if CHECKS_NEXT_INDEX:
                assert next_index > match_index, "nextIndex is not above matchIndex"

    def report_proposals(self) -> None:
        term = self.raft.raftCurrentTerm
        _, length = self.last_entry()
        if self.proposed != (term, length):
            self.proposed = term, length
            self.report("accept", ballot=term, upto=length)
            self.report("accepted", ballot=term, upto=length)

    def report_decisions(self) -> None:
        decided = self.raft.raftCommitIndex - 1
        if decided != self.decided:
            self.decided = decided
            self.report("decided", upto=decided)
        for slot, value in self.raft.applied:
            self.report("applied", slot=slot, value=value)
        self.raft.applied.clear()


serve(
    {
        "name": "pysyncobj",
        "profiles": ["whole-log"],
        "links": {"fifo": True, "once": True},
        "complete": ["promise", "accept", "accepted", "decided", "applied"],
    },
    Adapter,
)

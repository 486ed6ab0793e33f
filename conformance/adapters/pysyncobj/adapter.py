"""A cluster adapter for PySyncObj with its file journal.

There is no compaction and no membership change. Peers always count as connected,
because the driver protocol has no connections. Every journal starts with the same
dummy entry, so reported positions are one below the library's.
"""

import random
from collections.abc import Callable
from typing import Any

from pysyncobj import SyncObj, SyncObjConf, replicated, syncobj
from pysyncobj.node import Node
from pysyncobj.transport import Transport

from driver import Answer, Json, serve

TICK_MS = 101  # just over the heartbeat period
BATCH_BYTES = 40  # two entries per message, so that short runs have several batches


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


class Host(Transport):  # type: ignore[misc]
    def __init__(self, init: Json) -> None:
        super().__init__(None, None, [])
        self.name: str = init["node"]
        self.now_seconds = 0.0
        self.random = random.Random(f"{init['seed']}{self.name}")
        self.answer = Answer()
        # What earlier steps have observed.
        self.campaign_term: int | None = None
        self.proposed: tuple[int, int] | None = None
        self.decided = 0
        self.match_indexes: dict[tuple[int, str], int] = {}

        self.use_clock()
        self.peers = [Node(name) for name in init["nodes"] if name != self.name]
        conf = SyncObjConf(
            autoTick=False,
            journalFile=init["dir"] + "/journal",
            logCompactionMinTime=1e9,
            appendEntriesBatchSizeBytes=BATCH_BYTES,
        )
        self.raft = Service(
            Node(self.name), self.peers, conf, nodeClass=Node, transport=self
        )
        self.raft.applied = []
        for peer in self.peers:
            self._onNodeConnected(peer)

    def use_clock(self) -> None:
        """The library's clock and randomness are globals, which all nodes share."""
        syncobj.monotonicTime = lambda: self.now_seconds
        syncobj.random = self.random

    def last_entry(self) -> tuple[int, int]:
        _, index, term = self.raft._SyncObj__raftLog[-1]
        return term, index - 1

    def send(self, node: Node, message: Json) -> bool:
        kind = message["type"]
        term = self.raft.raftCurrentTerm
        last = self.last_entry()
        if kind == "request_vote" and self.campaign_term != term:
            self.campaign_term = term
            self.answer.report("promise", ballot=term, to=self.name, last=last)
        elif kind == "response_vote":
            self.answer.report("promise", ballot=term, to=node.id, last=last)
        elif kind == "next_node_idx" and message["success"]:
            self.answer.report("accepted", ballot=term, upto=last[1], last=last[1])
        self.answer.send(node.id, convert_commands(message, bytes.decode))
        return True

    def handle(self, command: Json) -> Answer:
        self.answer = Answer()
        self.use_clock()
        match command["command"]:
            case "propose":
                self.raft.append(command["value"])
            case "deliver":
                message = convert_commands(command["message"], str.encode)
                self._onMessageReceived(Node(command["from"]), message)
            case _:
                self.now_seconds += TICK_MS / 1000
                self.answer.set_timer("tick", TICK_MS)
        self.raft.doTick()
        if self.raft._isLeader():
            self.assert_leader_invariants()
            self.report_proposals()
        self.report_decisions()
        # The library keeps its peers in a set, whose order differs between processes.
        self.answer.out.sort(key=lambda sent: sent["to"])
        return self.answer

    def assert_leader_invariants(self) -> None:
        """Raft's invariants on a leader's view of its peers, which no event shows."""
        for peer in self.peers:
            match_index = self.raft._SyncObj__raftMatchIndex[peer]
            next_index = self.raft._SyncObj__raftNextIndex[peer]
            key = self.raft.raftCurrentTerm, peer.id
            earlier_index = self.match_indexes.get(key, 0)
            self.match_indexes[key] = match_index
            assert match_index >= earlier_index, "matchIndex decreased within a term"
            assert next_index > match_index, "nextIndex is not above matchIndex"

    def report_proposals(self) -> None:
        term = self.raft.raftCurrentTerm
        _, length = self.last_entry()
        if self.proposed != (term, length):
            self.proposed = term, length
            self.answer.report("accept", ballot=term, upto=length)
            self.answer.report("accepted", ballot=term, upto=length)

    def report_decisions(self) -> None:
        decided = self.raft.raftCommitIndex - 1
        if decided != self.decided:
            self.decided = decided
            self.answer.report("decided", upto=decided)
        for slot, value in self.raft.applied:
            self.answer.report("applied", slot=slot, value=value)
        self.raft.applied.clear()


serve(
    {
        "version": 1,
        "implementation": {"name": "pysyncobj"},
        "roles": ["node"],
        "profiles": ["whole-log"],
        "caps": {"crash": True, "cluster": True},
        "links": {"fifo": True, "once": True},
        "complete": ["promise", "accept", "accepted", "decided"],
    },
    Host,
)

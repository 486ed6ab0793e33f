"""Replays the vector files in the arguments against the proposer of paxos.py.

Prints the number of cases with each status, and the violated rules.
"""

from __future__ import annotations

import json
import sys
import time
from collections import Counter
from pathlib import Path

from paxos_blocking import BlockingLeader
from paxos_runner import Json, load, run

import paxos

ABILITIES = {"matched-replies", "retry", "any-strings", "wide-ballots"}


def to_pair(ballot: int) -> paxos.Ballot:
    return (ballot + 2) // 3, (ballot - 1) % 3


class RemoteAcceptor:
    def __init__(self, leader: BlockingLeader, name: str) -> None:
        self.leader, self.name = leader, name

    def on_prepare(self, n: paxos.Ballot) -> paxos.Promise | None:
        reply = self.call(n, kind="prepare")
        if reply["kind"] == "nack":
            return None
        for vote in reply["votes"]:
            return paxos.Promise(self.name, n, to_pair(vote["ballot"]), vote["value"])
        return paxos.Promise(self.name, n, None, None)

    def on_accept(self, n: paxos.Ballot, value: str) -> paxos.Accepted | None:
        reply = self.call(n, kind="accept", value=value)
        return None if reply["kind"] == "nack" else paxos.Accepted(self.name, n, value)

    def call(self, n: paxos.Ballot, **fields: str) -> Json:
        ballot = 3 * (n[0] - 1) + n[1] + 1
        reply = self.leader.call(self.name, {"ballot": ballot, **fields})
        if reply is None:
            raise ConnectionError
        return reply


class LeaderAdapter(BlockingLeader):
    def start(self) -> None:
        acceptors = [RemoteAcceptor(self, name) for name in self.init["nodes"]]
        self.proposer = paxos.Proposer(2, acceptors)

    def propose(self, value: str) -> None:
        while (chosen := self.proposer.propose(value)) is None:
            time.sleep(1)
        self.send({"kind": "chosen", "value": chosen})


files = [load(Path(path)) for path in sys.argv[1:]]
results = [result for file in files for result in run(file, LeaderAdapter, ABILITIES)]
rules = sorted({result.rule for result in results if result.status == "failed"})
print(json.dumps({**Counter(result.status for result in results), "rules": rules}))

"""Three nodes log a change of leader, and paxcheck judges the logs. Put your own nodes in the place of `Node` and `lead`."""
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent))  # whatever the import mode of pytest is
from paxos_trace import PaxosTrace, check, trace_folder  # noqa: E402

MAJORITY = 2


class Node:
    """Stands in for a node of yours. What matters are its calls of `log`: put the same ones into your code."""

    def __init__(self, name, log):
        self.name = name
        self.log, self.promised, self.votes = log, 0, {}
        self.electors = []  # whose promises it counted as leader

    def prepare(self, ballot, first):
        if ballot <= self.promised:
            return []
        self.promised = ballot
        votes = [vote for slot, vote in self.votes.items() if slot >= first]
        self.log({"kind": "promise", "ballot": ballot, "from": first, "votes": votes})  # and "floor", if slots below it were trimmed
        return votes

    def accept(self, ballot, slot, value):
        if ballot < self.promised:
            return False
        self.promised, self.votes[slot] = ballot, {"slot": slot, "ballot": ballot, "value": value}
        self.log({"kind": "accepted", "slot": slot, "ballot": ballot, "value": value})
        return True

    def apply(self, slot, value):
        self.log({"kind": "applied", "slot": slot, "value": value})


def lead(leader, ballot, first, quorum):
    """Phase 1 for all slots from `first` on. Returns what is to be proposed: the highest votes, and no-ops between them."""
    leader.log({"kind": "prepare", "ballot": ballot, "from": first})
    votes = [vote for node in quorum for vote in node.prepare(ballot, first)]
    leader.electors = [node.name for node in quorum]
    values = {vote["slot"]: vote["value"] for vote in sorted(votes, key=lambda vote: vote["ballot"])}
    return {slot: values.get(slot, "no-op") for slot in range(first, max(values, default=0) + 1)}


def propose(leader, ballot, slot, value, reached):
    leader.log({"kind": "accept", "slot": slot, "ballot": ballot, "value": value, "quorum": leader.electors})
    voters = [node.name for node in reached if node.accept(ballot, slot, value)]
    if len(voters) >= MAJORITY:
        leader.log({"kind": "decided", "slot": slot, "ballot": ballot, "value": value, "quorum": voters})


def test_a_new_leader_keeps_what_was_chosen():
    folder = trace_folder("init-sample")  # CI ignores this name: use another one for your own nodes
    ids = ["n1", "n2", "n3"]
    n1, n2, n3 = nodes = [Node(each, PaxosTrace(folder, each, ids)) for each in ids]

    lead(n1, 1, 1, [n1, n2])
    propose(n1, 1, 1, "x", [n1, n2])
    propose(n1, 1, 2, "y", [])  # nobody hears of it
    propose(n1, 1, 3, "z", [n1, n2])

    chosen = lead(n3, 2, 1, [n2, n3])  # n1 is gone
    for slot, value in chosen.items():
        propose(n3, 2, slot, value, [n2, n3])
    for node in nodes:
        for slot, value in chosen.items():
            node.apply(slot, value)
    check(folder)

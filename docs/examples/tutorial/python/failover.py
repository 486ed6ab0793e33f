from multipaxos import Node
from paxos_trace import PaxosTrace, check, trace_folder


def test_failover() -> None:
    folder = trace_folder("failover")
    ids = ["n1", "n2", "n3"]
    n1, n2, n3 = (Node(node, PaxosTrace(folder, node, ids)) for node in ids)

    n1.lead(1, [n1, n2])
    n1.propose("x=1", [n1])  # One vote: not chosen.
    n2.lead(2, [n2, n3])
    n2.propose("x=2", [n2, n3])  # Two votes: chosen.
    n3.lead(3, [n1, n3])  # n3 learns of both values and must keep "x=2".
    n3.propose("y=1", [n1, n3])

    check(folder)

"""The acceptor of the PyPI package `konsensus` 0.1.4 (BrianLusina/konsensus) behind paxos-drive, without its simulated network.
Install: python3 -m pip install --no-deps --require-hashes --target build -r requirements.txt
Drive:   paxcheck drive -- python3 adapter.py

It is an acceptor of many slots with one promise for all of them; this drives one slot. It never says no: it answers every
prepare with a Promise and every accept with an Accepted of the ballot that it has promised by then, and its scout and
commander take a ballot that is not their own for "preempted". So an answer of another ballot than asked is a refusal.
Accepted names no value: to its commander the ballot stands for the value that it proposed there. It keeps nothing on disk.
"""
import json, os, sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "build"))
from konsensus.entities.data_types import Ballot
from konsensus.entities.messages_types import Accept, Accepted, Prepare, Promise
from konsensus.models.node import Node
from konsensus.models.roles.acceptor import Acceptor

SLOT = 1

class Network:
    """Takes what a node sends. `now` is for its log."""
    now = 0.0
    def __init__(self):
        self.sent = []
    def send(self, node, destinations, message):
        self.sent.append(message)

def deliver(message):
    kind, ballot = message["kind"], Ballot(*message["ballot"])
    network.sent.clear()
    node.receive(ballot.leader, Prepare(ballot) if kind == "prepare" else Accept(SLOT, ballot, message["value"]))
    out = []
    for sent in network.sent:
        if isinstance(sent, (Promise, Accepted)) and sent.ballot_num != ballot:
            out.append({"kind": "nack", "ballot": ballot, "of": kind, "promised": sent.ballot_num})
        elif isinstance(sent, Promise):
            votes = [{"ballot": voted, "value": value} for slot, (voted, value) in sent.accepted_proposals.items() if slot == SLOT]
            out.append({"kind": "promise", "ballot": ballot, "votes": votes})
        elif isinstance(sent, Accepted):
            out.append({"kind": "accepted", "ballot": ballot, "value": message["value"]})
        # Accepting goes to its own replica, which wants to know who leads.
    return out

def answer(command):
    global network, node
    if command["command"] == "hello":
        return {"version": 1, "implementation": {"name": "konsensus", "version": "0.1.4", "language": "Python"}, "roles": ["acceptor"], "caps": {"refuse": "nack"}, "ballots": {"kind": "pair"}}
    if command["command"] == "init":
        network = Network()
        node = Node(network, command["node"])
        Acceptor(node)
        return {"ok": True}
    return {"out": deliver(command["message"])} if command["command"] == "deliver" else {"unsupported": True}

for line in sys.stdin.buffer:  # json reads bytes as UTF-8, whatever the locale
    command = json.loads(line)
    if command["command"] == "stop":
        break
    print(json.dumps({"id": command["id"], **answer(command)}), flush=True)

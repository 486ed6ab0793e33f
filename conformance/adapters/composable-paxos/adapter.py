"""The PyPI package `composable-paxos` 1.0.0 (cocagne/python-composable-paxos) behind paxos-drive: its PaxosInstance, as an acceptor or as a whole node.
Install: python3 -m pip install --no-deps --require-hashes --target build -r requirements.txt
Drive:   paxcheck drive -- python3 adapter.py; whole nodes with --role cluster

A PaxosInstance is proposer, acceptor and learner of one decision. Whoever uses it carries its messages, tells it when to try
again, saves the three variables of its acceptor before an answer is sent, and gives them to a new one after a restart: all
that its documentation asks for, and all that its constructor takes. It was written for Python 2, and compares ballots with None.
"""
import json, os, sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "build"))
import composable_paxos
from composable_paxos import Accept, Nack, PaxosInstance, Prepare, Promise, ProposalID, Resolution

class Ballot(ProposalID):
    """Is more than None, as everything was in Python 2."""
    def __lt__(self, other): return other is not None and ProposalID.__lt__(self, other)
    def __le__(self, other): return other is not None and ProposalID.__le__(self, other)
    def __gt__(self, other): return other is None or ProposalID.__gt__(self, other)
    def __ge__(self, other): return other is None or ProposalID.__ge__(self, other)

NONE = Ballot(0, "")  # less than all ballots: stands for None where that would be compared with None

def said(message):
    """What a message says, in the words of paxos-drive, which are those of events, too."""
    if isinstance(message, Resolution):
        return {"kind": "decided", "value": message.value}
    it = {"kind": type(message).__name__.lower(), "ballot": message.proposal_id}
    if isinstance(message, Promise):
        voted = message.last_accepted_id
        return {**it, "votes": [] if voted is None else [{"ballot": voted, "value": message.last_accepted_value}]}
    if isinstance(message, Nack):
        return {**it, "promised": message.promised_proposal_id}
    return it if isinstance(message, Prepare) else {**it, "value": message.proposal_value}

def packed(message):
    return {"type": type(message).__name__, **vars(message)}

def unpacked(message):
    fields = {name: Ballot(*(value or NONE)) if name.endswith("_id") else value for name, value in message.items() if name != "type"}
    return getattr(composable_paxos, message["type"])(**fields)

def start(init):
    global node, nodes, path
    nodes, path = init["nodes"], os.path.join(init["dir"], "acceptor.json")
    promised, voted, value = json.load(open(path)) if os.path.exists(path) else (None, None, None)
    node = PaxosInstance(init["node"], len(nodes) // 2 + 1, promised and Ballot(*promised), voted and Ballot(*voted), value)

def save():
    with open(path + ".new", "w") as file:
        json.dump([node.promised_id, node.accepted_id, node.accepted_value], file)
    os.replace(path + ".new", path)

def as_acceptor(message):
    ballot = Ballot(*message["ballot"])
    reply = said(node.receive(Prepare(ballot.uid, ballot) if message["kind"] == "prepare" else Accept(ballot.uid, ballot, message["value"])))
    return {"out": [{**reply, "of": message["kind"]} if reply["kind"] == "nack" else reply]}

def as_node(message):
    """Sends what the node wants to be sent: answers to a proposer to it, all else to all."""
    if message is None:
        return {"out": []}
    events = [] if isinstance(message, Nack) else [said(message)]
    receivers = [] if isinstance(message, Resolution) else [message.proposer_uid] if isinstance(message, (Promise, Nack)) else nodes
    timers = [{"id": "retry", "after": 100}] if isinstance(message, Prepare) else []
    return {"out": [{"to": to, "message": packed(message)} for to in receivers], "events": events, "timers": timers}

def step(command):
    if command["command"] == "deliver":
        return as_acceptor(command["message"]) if "kind" in command["message"] else as_node(node.receive(unpacked(command["message"])))
    if node.final_value is not None:
        return {"out": []}
    return as_node((node.propose_value(command["value"]) if command["command"] == "propose" else None) or node.prepare())

def answer(command):
    name = command["command"]
    if name == "hello":
        return {"version": 1, "implementation": {"name": "composable-paxos", "version": "1.0.0", "language": "Python"}, "roles": ["acceptor", "node"], "caps": {"crash": True, "restart": True, "refuse": "nack"},
                "ballots": {"kind": "pair"}, "complete": ["prepare", "promise", "accept", "accepted", "decided"]}
    if name in ("init", "crash"):
        if name == "init":
            start(command)
        return {"ok": True}
    if name not in ("propose", "deliver", "fire"):
        return {"unsupported": True}
    result = step(command)
    save()
    return result

for line in sys.stdin.buffer:  # json reads bytes as UTF-8, whatever the locale
    command = json.loads(line)
    if command["command"] == "stop":
        break
    print(json.dumps({"id": command["id"], **answer(command)}), flush=True)

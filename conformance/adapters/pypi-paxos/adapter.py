"""The acceptor, proposer and learner of the PyPI package `paxos` 0.1 (gdub/python-paxos) behind paxos-drive, without its processes and queues.
Install: python3 -m pip install --no-deps --require-hashes --target build -r requirements.txt
Drive:   paxcheck drive -- python3 adapter.py; the others with --role leader and --role learner

They decide one instance after another; this drives one, and what clients ask of the proposer is for this one. Its proposals are
numbered from 0, ballots here from 1. Its acceptor refuses by silence, so there is no refusal that its proposer could be told of.
A proposer begins a ballot only when a client asks: it has no timer. Nothing is kept on disk.
"""
import json, os, sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "build"))
from paxos import Acceptor, Learner, Proposer, SystemConfig
from paxos.messages import AcceptMsg, AcceptResponseMsg, ClientRequestMsg, PrepareMsg, PrepareResponseMsg, Proposal

INSTANCE, LEADER = 1, 0
ROLES = {"acceptor": Acceptor, "leader": Proposer, "learner": Learner}
answers, sys.stdout = sys.stdout, sys.stderr  # the package prints what it does

def proposal(said):
    return Proposal(said["ballot"] - 1, INSTANCE, LEADER, said.get("value"))

def heard(message, sender):
    """A message of paxos-drive as one of the package."""
    kind = message["kind"]
    if kind == "promise":
        return PrepareResponseMsg(sender, proposal(message), proposal(message["votes"][0]) if message["votes"] else Proposal(-1, None))
    return {"prepare": PrepareMsg, "accept": AcceptMsg, "accepted": AcceptResponseMsg}[kind](sender, proposal(message))

def said(message):
    """And the other way round."""
    ballot, value = message.proposal.number + 1, message.proposal.value
    if isinstance(message, PrepareMsg):
        return {"kind": "prepare", "ballot": ballot}
    if isinstance(message, PrepareResponseMsg):
        vote = message.highest_proposal
        return {"kind": "promise", "ballot": ballot, "votes": [{"ballot": vote.number + 1, "value": vote.value}] if vote.number >= 0 else []}
    return {"kind": "accept" if isinstance(message, AcceptMsg) else "accepted", "ballot": ballot, "value": value}

class Logger:
    """Where a learner tells what was chosen."""
    def log_result(self, learner, instance, value):
        out.append({"kind": "decided", "value": value})

def start(init):
    global agent, senders
    leaders = init.get("leaders", [init["node"]])
    config = SystemConfig(len(leaders), len(init["nodes"]), 0)
    senders = dict(zip(init["nodes"], config.acceptor_ids))
    # A leader has its place among the leaders for an id, which is its first number. The others need none.
    agent = ROLES[init["role"]](leaders.index(init["node"]) if init["role"] == "leader" else None, None, Logger())
    agent.send_message = lambda message, receivers: out.append(said(message))
    agent.set_config(config)

def answer(command):
    name = command["command"]
    if name == "hello":
        return {"version": 1, "implementation": {"name": "paxos (PyPI)", "version": "0.1", "language": "Python"}, "roles": list(ROLES), "caps": {"refuse": "silent", "timers": False}}
    if name == "init":
        start(command)
        return {"ok": True}
    if name == "propose":
        agent.handle_client_request(ClientRequestMsg(None, command["value"]), INSTANCE)
    elif name == "deliver" and command["message"]["kind"] != "nack":
        agent.handle_message(heard(command["message"], senders.get(command.get("from"), LEADER)))
    elif name != "deliver":
        return {"unsupported": True}
    return {"out": out}

for line in sys.stdin.buffer:  # json reads bytes as UTF-8, whatever the locale
    command, out = json.loads(line), []
    if command["command"] == "stop":
        break
    print(json.dumps({"id": command["id"], **answer(command)}), file=answers, flush=True)

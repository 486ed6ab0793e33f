"""The practical acceptor of the PyPI package `essential-paxos` 2.0 (cocagne/paxos) behind paxos-drive.
Install: python3 -m pip install --no-deps --require-hashes --target build -r requirements.txt
Drive:   paxcheck drive -- python3 adapter.py

It writes first and answers later: after recv_prepare and recv_accept_request whoever uses it has to save its three
variables where `persistance_required` says so, and call persisted(), which sends what was held back. So deliver is one
step and persist another. Its own durable.py is for Python 2; here the three variables are saved as JSON, as its
documentation asks. It was written for Python 2, where None is less than everything: (0, "") stands for None here.
"""
import json, os, sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "build"))
from paxos.practical import Acceptor, ProposalID

NONE = ProposalID(0, "")  # sorts before all ballots

def votes_of(ballot, value):
    return [] if ballot == NONE else [{"ballot": ballot, "value": value}]

class Messenger:
    """Where the acceptor sends, in the order in which it sends. Whom a promise is for is not asked: a ballot has one leader."""
    def __init__(self):
        self.out = []
    def send_promise(self, to, ballot, accepted_id, accepted_value):
        self.out.append({"kind": "promise", "ballot": ballot, "votes": votes_of(accepted_id, accepted_value)})
    def send_accepted(self, ballot, value):
        self.out.append({"kind": "accepted", "ballot": ballot, "value": value})
    def send_prepare_nack(self, to, ballot, promised):
        self.out.append({"kind": "nack", "ballot": ballot, "of": "prepare", "promised": promised})
    def send_accept_nack(self, to, ballot, promised):
        self.out.append({"kind": "nack", "ballot": ballot, "of": "accept", "promised": promised})
    def sent(self):
        out, self.out = self.out, []
        return out

def start(directory):
    """A new acceptor, or the one that this folder belongs to, with what was saved."""
    global acceptor, messenger, path
    acceptor, messenger, path = Acceptor(), Messenger(), os.path.join(directory, "acceptor.json")
    acceptor.messenger = messenger
    saved = json.load(open(path)) if os.path.exists(path) else [NONE, NONE, None]
    acceptor.recover(ProposalID(*saved[0]), ProposalID(*saved[1]), saved[2])
    return {"promised": [] if acceptor.promised_id == NONE else acceptor.promised_id, "votes": votes_of(acceptor.accepted_id, acceptor.accepted_value)}

def deliver(message):
    ballot = ProposalID(*message["ballot"])
    if message["kind"] == "prepare":
        acceptor.recv_prepare(ballot.uid, ballot)
    else:
        acceptor.recv_accept_request(ballot.uid, ballot, message["value"])
    return messenger.sent()

def persist():
    if acceptor.persistance_required:
        with open(path + ".new", "w") as file:
            json.dump([acceptor.promised_id, acceptor.accepted_id, acceptor.accepted_value], file)
        os.replace(path + ".new", path)
        acceptor.persisted()
    return messenger.sent()

def answer(command):
    name = command["command"]
    if name == "hello":
        caps = {"crash": True, "restart": True, "persist": True, "refuse": "nack"}
        return {"version": 1, "implementation": {"name": "essential-paxos", "version": "2.0", "language": "Python"}, "roles": ["acceptor"], "caps": caps, "ballots": {"kind": "pair"}}
    if name == "init":
        return {"ok": True, "state": start(command["dir"])}
    if name == "crash":
        return {"ok": True}
    if name == "deliver":
        return {"out": deliver(command["message"])}
    return {"out": persist()} if name == "persist" else {"unsupported": True}

for line in sys.stdin.buffer:  # json reads bytes as UTF-8, whatever the locale
    command = json.loads(line)
    if command["command"] == "stop":
        break
    print(json.dumps({"id": command["id"], **answer(command)}), flush=True)

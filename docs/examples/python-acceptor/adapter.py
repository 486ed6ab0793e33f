import json
import sys
from typing import Any

from my_paxos import Acceptor


def reply(acceptor: Acceptor, message: dict[str, Any]) -> dict[str, Any]:
    """Calls your class, and translates what it returns."""
    kind, ballot = message["kind"], message["ballot"]
    if kind == "prepare":
        is_promised, vote = acceptor.prepare(ballot)
        if is_promised:
            votes = [{"ballot": vote[0], "value": vote[1]}] if vote else []
            return {"kind": "promise", "ballot": ballot, "votes": votes}
    elif acceptor.accept(ballot, message["value"]):
        return {"kind": "accepted", "ballot": ballot, "value": message["value"]}
    return {"kind": "nack", "ballot": ballot, "of": kind}


for line in sys.stdin.buffer:
    command = json.loads(line)
    answer: dict[str, Any] = {"ok": True}
    if command["command"] == "hello":
        name = {"name": "my-paxos"}
        answer = {"version": 1, "implementation": name, "roles": ["acceptor"]}
    elif command["command"] == "init":
        acceptor = Acceptor()
    elif command["command"] == "deliver":
        answer = {"out": [reply(acceptor, command["message"])]}
    print(json.dumps({"id": command["id"], **answer}), flush=True)

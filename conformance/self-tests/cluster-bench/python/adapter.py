"""Connects node.py to paxcheck. The arguments are the capabilities to declare."""

import json
import sys

from node import NOOP, Json, Node


def answer(command: Json, nodes: dict[str, Node]) -> Json:
    name = command.get("node", "")
    match command["command"]:
        case "hello":
            return {
                "version": 1,
                "implementation": {"name": "Multi-Paxos", "language": "Python"},
                "roles": ["node"],
                "profiles": ["multi"],
                "noop": NOOP,
                "complete": ["prepare", "promise", "accept", "accepted", "decided"],
                "caps": dict.fromkeys(sys.argv[1:], True),
            }
        case "init":
            nodes[name] = Node(name, command["nodes"], command["dir"], command["seed"])
            return {"ok": True, **nodes[name].take_effects()}
        case "crash":
            del nodes[name]
            return {"ok": True}
        case "propose":
            nodes[name].propose(command["value"])
        case "deliver":
            nodes[name].deliver(command["from"], command["message"])
        case "fire":
            nodes[name].fire(command["timer"])
        case _:
            return {"unsupported": True}
    return nodes[name].take_effects()


def main() -> None:
    nodes: dict[str, Node] = {}
    for line in sys.stdin:
        command = json.loads(line)
        if command["command"] == "stop":
            break
        print(json.dumps({"id": command["id"], **answer(command, nodes)}), flush=True)


if __name__ == "__main__":
    main()

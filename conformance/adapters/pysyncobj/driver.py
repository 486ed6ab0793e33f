"""The driver protocol for a process that hosts all nodes, whatever their library."""

import json
import sys
from collections.abc import Callable
from typing import Any, Protocol

Json = dict[str, Any]


class Answer:
    def __init__(self) -> None:
        self.out: list[Json] = []
        self.events: list[Json] = []
        self.timers: list[Json] = []

    def send(self, to: str, message: Json) -> None:
        self.out.append({"to": to, "message": message})

    def set_timer(self, name: str, after_ms: int) -> None:
        self.timers.append({"id": name, "after": after_ms})

    def report(self, kind: str, **fields: object) -> None:
        self.events.append({"kind": kind, **fields})


class Node(Protocol):
    def handle(self, command: Json) -> Answer:
        """Handles `init`, `propose`, `deliver` or `fire`."""


def serve(hello: Json, start: Callable[[Json], Node]) -> None:
    nodes: dict[str, Node] = {}

    def answer_to(command: Json) -> Json:
        match command["command"]:
            case "hello":
                return hello
            case "crash":
                return {"ok": True}
            case "init":
                node = nodes[command["node"]] = start(command)
                return {"ok": True, **vars(node.handle(command))}
            case "propose" | "deliver" | "fire":
                return vars(nodes[command["node"]].handle(command))
            case _:
                return {"unsupported": True}

    for line in sys.stdin:
        command = json.loads(line)
        if command["command"] == "stop":
            return
        try:
            answer = answer_to(command)
        except Exception as error:  # noqa: BLE001 (any failure of a node is a finding)
            answer = {"error": {"message": f"{type(error).__name__}: {error}"}}
        sys.stdout.write(json.dumps({"id": command["id"], **answer}) + "\n")
        sys.stdout.flush()

"""Connects the vectors of your model to your implementation. Fill in the methods of NodeAdapter.

deliver() and step() return what the node sent, with one entry for each message and recipient:
    [{"kind": "send", "to": "p2", "message": ...}]
Messages have the same JSON form as in the model. Include those that the node sends to itself.
"""

from __future__ import annotations

from typing import Any

from paxos_runner import Json, Start


class NodeAdapter:
    def __init__(self, init: Json) -> None:
        """Creates your node with empty storage. The runner calls this once for each case."""
        self.init = init  # "role" (the node's group), "node" (its name), "nodes" and "params"

    def deliver(self, sender: str, message: Any) -> list[Json]:
        """Gives the message to your node."""
        raise NotImplementedError("Fill in deliver() in paxos_adapter.py")

    def step(self, name: str, inbox: list[Json]) -> list[Json]:
        """Takes the model's step of this name, such as a timeout. A disabled step sends nothing.

        If the model's step reads its inbox, give those messages to your node first.
        """
        raise NotImplementedError("Fill in step() in paxos_adapter.py")

    def restart(self) -> None:
        """Recreates your node from its storage. Only a model with crashes needs this."""
        raise NotImplementedError("Fill in restart() in paxos_adapter.py")

    def __call__(self, request: Json) -> list[Json]:
        if request["command"] == "deliver":
            return self.deliver(request["from"], request["message"])
        if request["command"] == "step":
            return self.step(request["name"], request.get("inbox", []))
        self.restart()
        return []


# The model's groups. Delete those that you do not implement; their files are then skipped.
ADAPTERS: dict[str, Start] = {
    "GROUP": NodeAdapter,
}

# Vectors from a model need no changes here.
PROFILES = {"model"}
ABILITIES: set[str] = set()

"""A replicated store, which shows only its answers to clients."""

import json
import socket
from pathlib import Path
from typing import Any

from paxos_program import Node, serve_program


def call(node: Node, op: str, **fields: object) -> Any:
    with socket.create_connection(("127.0.0.1", 8400 + node.index)) as client:
        client.sendall(json.dumps({"op": op, "key": "k", **fields}).encode() + b"\n")
        answer = json.loads(client.makefile().readline())
    if "error" in answer:
        raise TimeoutError(answer["error"])
    return answer["result"]


serve_program(
    {"name": "py-store"},
    lambda node: node.run("server.py", node.index, node.count),
    node_of=lambda host, port: port - 8400,
    folder=Path(__file__).parents[1] / "subjects/py-store",
    put=lambda node, value: call(node, "put", value=value),
    get=lambda node: call(node, "get"),
    compare_and_set=lambda node, old, new: call(node, "cas", expected=old, value=new),
)

"""Multi-Paxos on asyncio's streams. The decisions are in a local variable."""

import json
import socket
from pathlib import Path

from paxos_program import Node, serve_program


def start(node: Node) -> None:
    node.run("replica.py", node.index, node.count)
    (replica,) = node.instances("Replica")

    def request(value: str) -> None:
        with socket.create_connection(("127.0.0.1", 8300 + node.index)) as client:
            client.sendall(json.dumps({"type": "request", "value": value}).encode())

    def look() -> None:
        for slot, value in replica.log.items():
            node.decided(value, slot)

    node.on_request, node.on_step = request, look


serve_program(
    {"name": "py-asyncio", "profiles": ["multi"], "noop": "noop"},
    start,
    node_of=lambda host, port: port - 8300,
    folder=Path(__file__).parents[1] / "subjects/py-asyncio",
)

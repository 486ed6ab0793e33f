"""Threads and HTTP. The decision is in a global variable."""

import json
from pathlib import Path
from urllib.request import urlopen

from paxos_program import Node, serve_program


def start(node: Node) -> None:
    ports = [8100 + index for index in range(node.count)]
    program = node.run("node.py", node.index, ",".join(map(str, ports)))

    def request(value: str) -> None:
        url = f"http://127.0.0.1:{ports[node.index]}/propose"
        urlopen(url, json.dumps({"value": value}).encode()).read()

    node.on_request = request
    node.on_step = lambda: node.decided(program.globals["state"]["chosen"])


serve_program(
    {"name": "py-http"},
    start,
    node_of=lambda host, port: port - 8100,
    folder=Path(__file__).parents[1] / "subjects/py-http",
)

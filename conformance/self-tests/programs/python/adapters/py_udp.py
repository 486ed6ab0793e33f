"""UDP, with a script for each proposal. The decision is a printed line."""

from pathlib import Path

from paxos_program import Node, serve_program


def start(node: Node) -> None:
    def on_print(line: str) -> None:
        if line.startswith("CHOSEN "):
            node.decided(line.removeprefix("CHOSEN "))

    node.run("acceptor.py", node.index)
    node.on_request = lambda value: node.run(
        "proposer.py", node.index, node.count, value
    )
    node.on_print = on_print


serve_program(
    {"name": "py-udp"},
    start,
    node_of=lambda host, port: port % 50,
    folder=Path(__file__).parents[1] / "subjects/py-udp",
)

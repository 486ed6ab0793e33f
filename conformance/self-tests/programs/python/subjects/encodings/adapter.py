"""A node that decides a value of its own when a peer's message arrives."""

import os
import pickle
import socket

from paxos_program import serve_program

BODIES = {
    "pickle": pickle.dumps({"type": "prepare", "ballot": 3}, protocol=4),
    # From the packages protobuf and msgpack.
    "protobuf": bytes.fromhex("08031001"),
    "msgpack": bytes.fromhex("92a77072657061726503"),
}


def start(node) -> None:
    udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    udp.bind(("127.0.0.1", 8100 + node.index))
    peer = ("127.0.0.1", 8100 + (node.index + 1) % node.count)
    node.on_request = lambda _: udp.sendto(BODIES[os.environ["ENCODING"]], peer)
    node.spawn(lambda: udp.recv(1024) and node.decided("unrequested"))


serve_program({"name": "encodings"}, start, node_of=lambda host, port: port - 8100)

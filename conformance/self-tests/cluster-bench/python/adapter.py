"""Connects node.py to paxcheck. The starter's host must be on PYTHONPATH."""

from node import NOOP, Node
from paxos_host import serve

if __name__ == "__main__":
    serve(
        {
            "name": "Multi-Paxos",
            "profiles": ["multi"],
            "noop": NOOP,
            "caps": {"cluster": False},
        },
        Node,
    )

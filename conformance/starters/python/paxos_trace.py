"""Logs what the nodes of a Paxos do, for `paxcheck check`: a file for each node, a line for each thing that it did."""
import itertools
import json
import os
import re
import subprocess
import sys
import tempfile
import threading
from pathlib import Path


class PaxosTrace:
    """The log of one node. Call it with each promise and each vote once that is saved, before it is sent."""

    def __init__(self, folder, node, nodes):
        self.path, self.node, self.lock = Path(folder) / f"{node}.ndjson", node, threading.Lock()
        # A node that was started again goes on in its file.
        self.count = self.path.read_text("utf-8").count("\n") - 1 if self.path.exists() else -1
        if self.count < 0:
            self._write({
                "format": "paxos-trace", "version": "1.6", "profile": "multi",
                "since": 0,  # logging begins with the run; if a node ran before, give the first new slot
                "id": str(folder),  # of the run: logs of several tests can be checked together
                "nodes": [{"id": each, "roles": ["acceptor", "leader", "learner"]} for each in nodes],  # each "acceptor" counts in majorities
                "quorums": {"kind": "majority"},
                "ballots": {"kind": "integer"},  # or "pair": [counter, node]
                "order": "per-node",
                "complete": ["prepare", "promise", "accept", "accepted", "applied", "snapshot"],  # without the kinds that you do not log
                "durable": "before-send",
                "noop": "no-op",
                # "exceptions": [],  # enable for textbook Paxos, with version 1.10
                "source": {"implementation": "my-paxos"},
            })

    def __call__(self, event):
        with self.lock:
            self._write({"at": self.node, "i": self.count, **event})

    def _write(self, line):
        with self.path.open("a", encoding="utf-8", newline="\n") as file:
            file.write(json.dumps(line) + "\n")
        self.count += 1


def trace_folder(name: str) -> Path:
    """Creates an empty folder for one test's trace, under $PAXCHECK_TRACES or in a temporary folder. A repeated name gets a number."""
    root = Path(os.environ.get("PAXCHECK_TRACES") or tempfile.mkdtemp(prefix="paxos-"))
    root.mkdir(parents=True, exist_ok=True)
    name = re.sub(r"[^\w-]", "_", name)
    folder, numbers = root / name, itertools.count(2)
    while True:
        try:
            folder.mkdir()
            return folder
        except FileExistsError:
            folder = root / f"{name}-{next(numbers)}"


def check(folder: Path) -> None:
    """Fails with paxcheck's report unless the trace conforms. --strict assumes that every event was logged."""
    __tracebackhide__ = True
    command = os.environ.get("PAXCHECK", "npx --no paxcheck")
    result = subprocess.run(f'{command} check --strict "{folder}"', shell=True, capture_output=True, encoding="utf-8", errors="replace", check=False)
    if result.returncode != 0:
        raise AssertionError(f"paxcheck exited with code {result.returncode}\n{result.stdout}{result.stderr}")
    # A pass names what it left untested. pytest shows it with -s.
    encoding = sys.stdout.encoding or "utf-8"
    print(f"\n{result.stdout}{result.stderr}".encode(encoding, "replace").decode(encoding))

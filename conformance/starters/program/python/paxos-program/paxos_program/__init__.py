"""Runs a program with sockets and threads, unedited, under `paxcheck drive`.

Importing this package replaces the standard library's sockets, threads, clocks and
randomness. Start at `serve_program` and `Node`. Needs Python 3.9 or later.
"""

import sys

if sys.platform == "win32":
    sys.exit("paxos_program needs Linux or macOS. On Windows, run the test in WSL.")

from . import (
    addresses,
    chance,
    clock,
    console,
    files,
    guards,
    polling,
    scripts,
    sockets,
    sources,
    tasks,
    threads,
)
from .node import Node
from .patching import replace_everywhere
from .scripts import Script
from .server import serve_program

__all__ = ["Node", "Script", "serve_program"]

replace_everywhere(
    addresses.install()
    + chance.install()
    + clock.install()
    + console.install()
    + files.install()
    + guards.install()
    + polling.install()
    + scripts.install()
    + sockets.install()
    + sources.install()
    + tasks.install()
    + threads.install()
)

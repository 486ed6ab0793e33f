"""Standard input and output: lines that the adapter types, and lines that it watches."""

from __future__ import annotations

import io
import os
import sys
from collections import deque
from typing import Any

from .patching import Replacements
from .scheduler import scheduler

STDIN_DESCRIPTOR = 0
_STDERR_DESCRIPTOR = 2

# Those that `on_print` has yet to see.
printed_lines: deque[str] = deque()


def log(line: str) -> None:
    """Writes among what a report shows as the node's output."""
    os.write(_STDERR_DESCRIPTOR, f"{line}\n".encode(errors="backslashreplace"))


class _Screen(io.RawIOBase):
    name = "<screen>"

    def __init__(self) -> None:
        self._unfinished = b""

    def writable(self) -> bool:
        return True

    def fileno(self) -> int:
        return _STDERR_DESCRIPTOR

    def close(self) -> None:
        """Other scripts still print."""

    def write(self, data: Any) -> int:
        *lines, self._unfinished = (self._unfinished + data).split(b"\n")
        for line in lines:
            text = line.decode(errors="replace")
            log(text)
            if scheduler.is_in_node and not is_watcher_running():
                printed_lines.append(text)
        return len(data)

    def finish_line(self) -> None:
        if self._unfinished:
            self.write(b"\n")


_screens = (_Screen(), _Screen())
watcher: object = None


def is_watcher_running() -> bool:
    """What `on_print` itself prints must not come back to it."""
    return watcher is not None and scheduler.current is watcher


def finish_lines() -> None:
    for screen in _screens:
        screen.finish_line()


class _Keyboard(io.TextIOBase):
    name = "<stdin>"

    def readable(self) -> bool:
        return True

    def fileno(self) -> int:
        return STDIN_DESCRIPTOR

    def close(self) -> None:
        """`exit()` closes standard input, which other scripts still read."""

    def readline(self, size: int = -1, /) -> str:  # type: ignore[override]
        finish_lines()  # a prompt
        process = scheduler.process
        process.is_asking_for_input = True
        scheduler.wait(lambda: process.typed_lines)
        process.is_asking_for_input = False
        line = process.typed_lines.popleft()
        if 0 <= size < len(line):
            process.typed_lines.appendleft(line[size:])
            return line[:size]
        return line

    def read(self, size: int | None = -1, /) -> str:
        """The input never ends, so reading all of it waits for ever."""
        text = ""
        while size is None or size < 0:
            self.readline()
        while len(text) < size:
            text += self.readline(size - len(text))
        return text

    def __getattr__(self, name: str) -> Any:
        if name == "buffer":
            scheduler.stop_at_limit("sys.stdin.buffer. Read lines of text instead")
        raise AttributeError(name)


def install() -> Replacements:
    screens: Any = _screens
    stdout, stderr = (
        io.TextIOWrapper(screen, "utf-8", "backslashreplace", write_through=True)
        for screen in screens
    )
    # The originals stay in `sys.__stdout__` and the like, which keeps them open.
    sys.stdin, sys.stdout, sys.stderr = _Keyboard(), stdout, stderr
    return []

"""Pauses a thread before an operation on a lock, a file or a socket, while others run.

A thread that blocks on a real lock would hang the node, so none may be held in a pause.
And the count of switch points must not depend on what earlier starts have preloaded.
"""

from __future__ import annotations

import contextlib
import queue
import socket
import sys
import threading
import weakref
from collections.abc import Iterator
from types import CodeType, FrameType

from . import lines
from .faults import faults
from .libraries import is_standard
from .scheduler import Turn, scheduler
from .tracebacks import find_own_line, is_simulation, walk_codes

_TIMER = "pause"
_PAUSE_MS = 20
# Their transactions hold real locks.
_LOCKING_PACKAGES = ("lmdb", "apsw", "berkeleydb", "bsddb3", "rocksdb", "rocksdict")
# `lines` wraps the methods of queues, which must keep their switch points.
_PRIMITIVE_FILES = (threading.__file__, queue.__file__, lines.__file__)
_CODES_WITHOUT_PAUSES = (
    socket.SocketIO.write.__code__,  # a buffered writer holds its lock
    weakref.finalize.__call__.__code__,
)


class Pauses:
    def __init__(self) -> None:
        self._point_count = 0
        self._ban_count = 0

    def reach(self) -> None:
        """Marks a switch point."""
        if "pause" not in faults.wanted or not self._may_pause():
            return
        self._point_count += 1
        if self._point_count == faults.wanted["pause"]:
            self._pause()

    def reach_lock(self, caller: FrameType) -> None:
        """The standard library's own locks, as in `logging`, guard none of the program."""
        if caller.f_code.co_name in ("wait", "_is_owned") and _is_primitive(caller):
            return  # these are details of a condition
        while caller.f_back and _is_primitive(caller):
            caller = caller.f_back
        path = caller.f_code.co_filename
        if not is_standard(path) and not is_simulation(path):
            self.reach()

    def _may_pause(self) -> bool:
        fiber = scheduler.current
        if not fiber or not fiber.may_pause or scheduler.paused or self._ban_count:
            return False
        if any(name in sys.modules for name in _LOCKING_PACKAGES):
            return False
        return not any(map(_forbids_pauses, walk_codes()))

    def _pause(self) -> None:
        fiber = scheduler.paused = scheduler.current
        faults.met["pause"] = find_own_line()
        scheduler.host.set_timer(_TIMER, _PAUSE_MS, self._resume)
        try:
            scheduler.pause(lambda: scheduler.paused is not fiber)
        finally:  # a signal's handler may raise
            if scheduler.paused is fiber:
                scheduler.paused = None

    def _resume(self) -> None:
        scheduler.paused = None
        scheduler.run_step()

    def wait_for_end(self) -> None:
        """If a thread is paused, waits until it has continued and all threads rest."""
        if scheduler.paused:
            scheduler.wait_for_turn(Turn.LAST)

    def ban(self) -> None:
        """Allows no further pause in this start."""
        self._ban_count += 1
        self.wait_for_end()

    @contextlib.contextmanager
    def banned(self) -> Iterator[None]:
        self.ban()
        try:
            yield
        finally:
            self._ban_count -= 1

    def finish_step(self) -> None:
        self._point_count = 0


def _is_primitive(frame: FrameType) -> bool:
    return frame.f_code.co_filename in _PRIMITIVE_FILES


def _forbids_pauses(code: CodeType) -> bool:
    """A buffered reader holds its lock while it calls `readinto`."""
    return (
        code.co_name in ("__del__", "readinto")
        or code.co_filename.startswith("<frozen importlib")
        or code in _CODES_WITHOUT_PAUSES
    )


pauses = Pauses()

"""Gives files the times of the node's clock, so that the newest file is found repeatably."""

from __future__ import annotations

import contextlib
import os
from os import fstat, utime
from os import stat as real_stat
from typing import Any

from .clock import EPOCH_SECONDS, wall_clock
from .confinement import CHECKED_PATH

# The real clock is past this time, and no virtual one gets there.
_REAL_SECONDS = 1_500_000_000
_OLD_FILE_SECONDS = EPOCH_SECONDS - 86_400
_NO_DESCRIPTOR = -1

# The descriptor of each file that may have been written since it was last stamped.
_written: dict[str, int] = {}


def note_opened(own_path: str, descriptor: int) -> None:
    _written.pop(own_path, None)
    _written[own_path] = descriptor


def note_entry(own_path: str) -> None:
    """To create or remove a file also changes its folder."""
    for path in (os.path.dirname(own_path), own_path):
        _written.setdefault(path, _NO_DESCRIPTOR)


def note_renamed(source: str, target: str) -> None:
    if source in _written:
        note_opened(target, _written.pop(source))


def stamp() -> None:
    """Must run before the node's clock moves on, and before the program sees a time."""
    for path, descriptor in list(_written.items()):
        is_open = False
        with contextlib.suppress(OSError):
            status = real_stat(path)
            if status.st_mtime > _REAL_SECONDS:
                set_times(path)
            is_open = os.path.samestat(status, fstat(descriptor))
        if not is_open:
            del _written[path]


def set_times(own_path: str, times: Any = None, **options: Any) -> None:
    """Takes the arguments of `os.utime`."""
    if times is None and "ns" not in options:
        times = (wall_clock.read(),) * 2
    utime(own_path, times, dir_fd=CHECKED_PATH, **options)


def without_real_times(status: os.stat_result) -> os.stat_result:
    """All of a file's times are those of its latest write. Other files are a day old."""
    seconds, nanoseconds = status.st_mtime, status.st_mtime_ns
    if seconds > _REAL_SECONDS:
        seconds, nanoseconds = _OLD_FILE_SECONDS, _OLD_FILE_SECONDS * 10**9
    reduced: Any = status.__reduce__()
    numbers, named = reduced[1]
    for name in ("st_atime", "st_mtime", "st_ctime"):
        named[name], named[f"{name}_ns"] = seconds, nanoseconds
    return os.stat_result((*numbers[:-3], *[int(seconds)] * 3), named)

"""Devices are no files, so a node has no copy of one, and stores nothing in it."""

from __future__ import annotations

import os
from io import FileIO
from os import fstat, read
from os import open as real_open
from typing import Any

from . import chance
from .patching import override, override_builtin
from .scheduler import scheduler

_SCREENS = (
    *("/dev/stdout", "/dev/stderr", "/dev/tty"),
    *("/dev/fd/1", "/dev/fd/2", "/proc/self/fd/1", "/proc/self/fd/2"),
)
_KEYBOARDS = ("/dev/stdin", "/dev/fd/0", "/proc/self/fd/0")
_RANDOM_DEVICES = ("/dev/random", "/dev/urandom")
_DEVICES = ("/dev/null", "/dev/zero", *_SCREENS, *_KEYBOARDS, *_RANDOM_DEVICES)
_STDERR_DESCRIPTOR = 2

_read_file, _read_file_into = FileIO.read, FileIO.readinto


class _Descriptors:
    """Those of one kind of device. A number may since have gone to another file."""

    def __init__(self) -> None:
        self._statuses: dict[int, os.stat_result] = {}

    def add(self, descriptor: int) -> int:
        self._statuses[descriptor] = fstat(descriptor)
        return descriptor

    def __contains__(self, descriptor: int) -> bool:
        status = self._statuses.get(descriptor)
        return status is not None and os.path.samestat(status, fstat(descriptor))


screens = _Descriptors()
_random_devices = _Descriptors()


def is_device(path: str) -> bool:
    return path in _DEVICES or path.startswith("/dev/fd/")


def open_device(path: str, flags: int) -> int:
    if path in _SCREENS:
        return screens.add(os.dup(_STDERR_DESCRIPTOR))
    if path in _KEYBOARDS:
        scheduler.stop_at_limit(f"{path}. Read lines from sys.stdin instead")
    if path not in _RANDOM_DEVICES:
        return real_open(path, flags)
    if flags & os.O_WRONLY:
        return real_open(os.devnull, flags)
    # Most programs open none, and need not pay for these at each read.
    override_builtin(FileIO, read=_read_raw, readinto=_read_raw_into)
    override(os, read=_read)
    return _random_devices.add(real_open(path, os.O_RDONLY))


def _repeatably(descriptor: int, data: bytes) -> bytes:
    return chance.draw_bytes(len(data)) if descriptor in _random_devices else data


def _read(fd: int, length: int, /) -> bytes:
    return _repeatably(fd, read(fd, length))


def _read_raw(file: FileIO, size: int | None = -1, /) -> bytes:
    data = _read_file(file, size)
    return _repeatably(file.fileno(), data)


def _read_raw_into(file: FileIO, buffer: Any, /) -> int | None:
    count = _read_file_into(file, buffer)
    if count and file.fileno() in _random_devices:
        memoryview(buffer).cast("B")[:count] = chance.draw_bytes(count)
    return count

"""Lists the bytes that reach a file, below the buffers of `open`."""

from __future__ import annotations

import mmap
import os
import sys
from collections.abc import Callable
from fcntl import F_GETFL, fcntl
from io import FileIO
from os import fstat, ftruncate, lseek, pwrite, write
from typing import Any

from . import console, devices
from .descriptors import find_listed_file
from .journal import MAX_DATA_BYTES, journal
from .overlay import overlay
from .patching import Replacements, override_builtin

_SYNC_FLAGS = os.O_SYNC | os.O_DSYNC
# Flags of `os.pwritev`, which only Linux has.
_SYNC_ONCE = getattr(os, "RWF_SYNC", 0) | getattr(os, "RWF_DSYNC", 0)
_APPEND_ONCE = getattr(os, "RWF_APPEND", 0)

_write_file, _truncate_file = FileIO.write, FileIO.truncate
_flush_mapping = mmap.mmap.flush
_os = dict(vars(os))


def note_opened(descriptor: int, flags: int, old_size: int | None) -> None:
    """`old_size` is None if the node had no such file."""
    if old_size is None:
        _note_change(descriptor, "create")
    elif old_size and flags & os.O_TRUNC:
        _note_change(descriptor, "truncate", offset=0)


def _note_change(descriptor: int, deed: str, **fields: object) -> None:
    if path := find_listed_file(descriptor):
        journal.note(deed, path, **fields)
        if fcntl(descriptor, F_GETFL) & _SYNC_FLAGS:
            journal.note("sync", path)


def _note_write(
    descriptor: int,
    count: int,
    data: Any = None,
    offset: int | None = None,
    once: int = 0,
) -> int:
    """Returns `count`. Without `data`, the bytes are read back from the file."""
    if not count or not (path := find_listed_file(descriptor)):
        return count
    flags = fcntl(descriptor, F_GETFL)
    if offset is None or offset < 0:
        offset = lseek(descriptor, 0, os.SEEK_CUR) - count
    elif sys.platform == "linux" and (flags & os.O_APPEND or once & _APPEND_ONCE):
        offset = fstat(descriptor).st_size - count  # it appends in spite of an offset
    size = min(count, MAX_DATA_BYTES + 1)
    if data is None:
        with FileIO(path) as file:
            data = os.pread(file.fileno(), size, offset)
    journal.note_write(path, offset, memoryview(data).tobytes()[:size])
    if flags & _SYNC_FLAGS or once & _SYNC_ONCE:
        journal.note("sync", path)
    return count


def _write_raw(file: FileIO, data: Any, /) -> int:
    if file.fileno() in devices.screens:
        return console.device_screen.write(bytes(data))
    return _note_write(file.fileno(), _write_file(file, data), data)


def _truncate_raw(file: FileIO, size: int | None = None, /) -> int:
    size = _truncate_file(file, size)
    _note_change(file.fileno(), "truncate", offset=int(size))
    return size


def _flush(mapping: mmap.mmap, /, *arguments: Any, **options: Any) -> None:
    """Writes to memory cannot be seen."""
    _flush_mapping(mapping, *arguments, **options)
    if overlay.root:
        journal.note_unlisted()


def _write(fd: int, data: Any, /) -> int:
    if fd in devices.screens:
        return console.device_screen.write(bytes(data))
    return _note_write(fd, write(fd, data), data)


def _pwrite(fd: int, data: Any, offset: int, /) -> int:
    return _note_write(fd, pwrite(fd, data, offset), data, offset)


def _writev(fd: int, buffers: Any, /) -> int:
    return _note_write(fd, _os["writev"](fd, buffers))


def _pwritev(fd: int, buffers: Any, offset: int, flags: int = 0, /) -> int:
    count = _os["pwritev"](fd, buffers, offset, flags)
    return _note_write(fd, count, None, offset, flags)


def _sendfile(out_fd: int, *arguments: Any, **options: Any) -> int:
    return _note_write(out_fd, _os["sendfile"](out_fd, *arguments, **options))


def _copying(name: str) -> Callable[..., int]:
    def copy(
        src: int,
        dst: int,
        count: int,
        offset_src: int | None = None,
        offset_dst: int | None = None,
        *arguments: Any,
        **options: Any,
    ) -> int:
        offsets = (offset_src, offset_dst)
        count = _os[name](src, dst, count, *offsets, *arguments, **options)
        return _note_write(dst, count, None, offset_dst)

    return copy


def _ftruncate(fd: int, length: int, /) -> None:
    ftruncate(fd, length)
    _note_change(fd, "truncate", offset=int(length))


def _allocate(fd: int, offset: int, length: int, /) -> None:
    old_size = fstat(fd).st_size
    _os["posix_fallocate"](fd, offset, length)
    if offset + length > old_size:
        _note_change(fd, "truncate", offset=offset + length)


def install() -> Replacements:
    # Every file object writes through these, also from C.
    override_builtin(FileIO, write=_write_raw, truncate=_truncate_raw)
    override_builtin(mmap.mmap, flush=_flush)
    simulations = {
        "write": _write,
        "pwrite": _pwrite,
        "writev": _writev,
        "pwritev": _pwritev,
        "sendfile": _sendfile,
        "copy_file_range": _copying("copy_file_range"),
        "splice": _copying("splice"),
        "ftruncate": _ftruncate,
        "posix_fallocate": _allocate,
    }
    return [(_os[name], call) for name, call in simulations.items() if name in _os]

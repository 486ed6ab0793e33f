"""Sends the standard library's file operations through the overlay."""

from __future__ import annotations

import contextlib
import dbm
import errno
import os
import shutil
import stat
import sys
from collections.abc import Callable, Iterator
from importlib.machinery import PathFinder
from typing import Any

from .overlay import overlay
from .patching import Replacements, do_nothing, override
from .scheduler import scheduler
from .streams import os_error

_open, _os_open, _rename, _listdir = open, os.open, os.replace, os.listdir
_scandir = os.scandir
Function = Callable[..., Any]


def _is_mapped(path: object, options: dict[str, Any]) -> bool:
    """guards.py refuses a change through a folder's descriptor."""
    has_descriptor = isinstance(path, int) or options.get("dir_fd") is not None
    return bool(overlay.root) and not has_descriptor and bool(path)


def _mapping(
    function: Function, locate: Callable[[str], str]
) -> tuple[object, Function]:
    def call(path: Any, *arguments: Any, **options: Any) -> Any:
        if not _is_mapped(path, options):
            return function(path, *arguments, **options)
        try:
            return function(locate(os.fsdecode(path)), *arguments, **options)
        except OSError as error:
            error.filename = os.fspath(path)
            raise

    return function, call


def _open_file(file: Any, mode: str = "r", *arguments: Any, **options: Any) -> Any:
    if not _is_mapped(file, options) or options.get("opener"):
        return _open(file, mode, *arguments, **options)
    path = os.fsdecode(file)
    if "r" in mode and "+" not in mode:
        real_path = overlay.for_reading(path)
    else:
        real_path = overlay.for_writing(path, reads="+" in mode and "w" not in mode)
    try:
        opened = _open(real_path, mode, *arguments, **options)
    except OSError as error:
        error.filename = os.fspath(file)
        raise
    if opened.writable():
        scheduler.process.resources[opened] = None
    return opened


def _open_descriptor(path: Any, flags: int, *arguments: Any, **options: Any) -> int:
    if _is_mapped(path, options):
        path = os.fsdecode(path)
        if flags & (os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC):
            reads = bool(flags & os.O_RDWR) and not flags & os.O_TRUNC
            path = overlay.for_writing(path, reads)
        else:
            path = overlay.for_reading(path)
    return _os_open(path, flags, *arguments, **options)


def _for_removal(path: str) -> str:
    own = overlay.copy(path)
    overlay.note_removal(path)
    return own


def _for_folder_removal(path: str) -> str:
    if overlay.list_folder(path):
        raise os_error(errno.ENOTEMPTY)
    return _for_removal(path)


def _replace(source: Any, target: Any, **options: Any) -> None:
    if overlay.root and not any(options.values()):
        source, target = os.fsdecode(source), overlay.for_writing(os.fsdecode(target))
        source = _for_removal(source)
    _rename(source, target, **options)


def _linking(link: Function) -> tuple[object, object]:
    def call(source: Any, target: Any, *arguments: Any, **options: Any) -> None:
        """Links to the node's own copy, or a write could reach the shared file."""
        source, target = os.fsdecode(source), os.fsdecode(target)
        if link.__name__ == "symlink":
            source = os.path.join(os.path.dirname(target), source)
        link(overlay.copy(source), overlay.for_writing(target), *arguments, **options)

    return link, call


def _list_folder(path: Any = None) -> list[Any]:
    path = "." if path is None else path
    if not _is_mapped(path, {}):
        return _listdir(path)
    names = overlay.list_folder(os.fsdecode(path))
    return list(map(os.fsencode, names)) if isinstance(path, bytes) else names


class _Entry:
    """An `os.DirEntry`, which cannot be created."""

    def __init__(self, folder: Any, name: Any) -> None:
        self.name, self.path = name, os.path.join(folder, name)

    def __fspath__(self) -> Any:
        return self.path

    def stat(self, *, follow_symlinks: bool = True) -> os.stat_result:
        return os.stat(self.path, follow_symlinks=follow_symlinks)

    def is_dir(self, *, follow_symlinks: bool = True) -> bool:
        return os.path.isdir(self.path) and (follow_symlinks or not self.is_symlink())

    def is_file(self, *, follow_symlinks: bool = True) -> bool:
        return os.path.isfile(self.path) and (follow_symlinks or not self.is_symlink())

    def is_symlink(self) -> bool:
        return stat.S_ISLNK(os.lstat(self.path).st_mode)

    def is_junction(self) -> bool:
        return False


class _Entries(contextlib.AbstractContextManager["_Entries"], Iterator[_Entry]):
    def __init__(self, folder: Any) -> None:
        self._entries = iter([_Entry(folder, name) for name in _list_folder(folder)])

    def __next__(self) -> _Entry:
        return next(self._entries)

    __exit__ = close = do_nothing


def _scan_folder(path: Any = None) -> Any:
    path = "." if path is None else path
    return _Entries(os.fspath(path)) if _is_mapped(path, {}) else _scandir(path)


def _for_database(path: str) -> str:
    """Takes a path, or one of SQLite's URIs."""
    if path.startswith("file:"):
        name, mark, query = path.removeprefix("file:").partition("?")
        if "mode=memory" in query:
            return path
        return f"file:{_for_database(name)}{mark}{query}"
    return path if path in ("", ":memory:") else overlay.for_writing(path, reads=True)


def _map_sqlite() -> Replacements:
    try:
        import sqlite3
    except ImportError:  # Python was built without it
        return []
    _, connect = _mapping(sqlite3.connect, _for_database)

    def connect_without_syncs(database: Any, *arguments: Any, **options: Any) -> Any:
        connection = connect(database, *arguments, **options)
        connection.execute("PRAGMA synchronous = OFF")
        return connection

    return [(sqlite3.connect, connect_without_syncs)]


def _find_shared_modules(entry: str) -> Any:
    """Lets `sys.path.append("..")` and the like mean the project's folders."""
    if not overlay.root or (shared := overlay.shared_path(entry)) == entry:
        raise ImportError
    return vars(PathFinder)["_path_hooks"].__get__(None, PathFinder)(shared)


def install() -> Replacements:
    sys.path_hooks.insert(0, _find_shared_modules)
    # These would delete by descriptors, which bypass the overlay.
    override(shutil, _use_fd_functions=False)
    override(shutil, _rmtree_impl=vars(shutil)["_rmtree_unsafe"])
    looking = [
        "stat",
        "lstat",
        "access",
        "readlink",
        "listxattr",
        "getxattr",
        "statvfs",
    ]
    changing = ["chmod", "chown", "utime", "truncate", "setxattr"]
    return [
        (_open, _open_file),
        (_os_open, _open_descriptor),
        (_listdir, _list_folder),
        (_scandir, _scan_folder),
        (os.rename, _replace),
        (os.replace, _replace),
        _linking(os.link),
        _linking(os.symlink),
        _mapping(os.mkdir, overlay.for_writing),
        _mapping(os.remove, _for_removal),
        _mapping(os.unlink, _for_removal),
        _mapping(os.rmdir, _for_folder_removal),
        _mapping(os.chdir, overlay.for_working_in),
        _mapping(dbm.open, _for_database),
        *(_mapping(vars(os)[n], overlay.find) for n in looking if n in vars(os)),
        *(_mapping(vars(os)[n], overlay.copy) for n in changing if n in vars(os)),
        # A crash keeps all that was written, so a sync would only take time.
        *((vars(os)[n], do_nothing) for n in ("fsync", "fdatasync") if n in vars(os)),
        *_map_sqlite(),
    ]

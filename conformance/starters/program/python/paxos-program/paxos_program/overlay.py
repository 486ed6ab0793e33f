"""Where a node's files really are.

A node sees the project's files, and the rest of the machine's, but all its changes go to
a folder of its own. The project's top maps to the top of that folder.
"""

from __future__ import annotations

import os
import stat
from fnmatch import fnmatchcase
from io import FileIO
from os import chdir, listdir, mkdir
from os import stat as real_stat

from .scheduler import scheduler

# Holds what the program writes outside the project.
_OUTSIDE = ".paxos-outside"
_DEVICES = ("/dev/null", "/dev/zero", "/dev/std", "/dev/tty", "/dev/fd/")


def is_within(path: str, folder: str) -> bool:
    return path == folder or path.startswith(folder + "/")


def is_device(path: str) -> bool:
    return path.startswith(_DEVICES)


def _status(path: str) -> os.stat_result | None:
    try:
        return real_stat(path)
    except OSError:
        return None


def _is_folder(path: str) -> bool:
    status = _status(path)
    return status is not None and stat.S_ISDIR(status.st_mode)


def _make_folders(path: str) -> None:
    if not _is_folder(path):
        _make_folders(os.path.dirname(path))
        mkdir(path)


class Overlay:
    def __init__(self) -> None:
        self.root = ""
        self.project = ""
        self._working_folder = ""
        self._patterns: list[str] = []
        # Shared files that the node has deleted. This survives a crash.
        self.removed: set[str] = set()
        # Shared files whose contents the node has seen.
        self.read: dict[str, None] = {}

    def mount(self, root: str, project: str) -> None:
        self.root, self.project = os.path.realpath(root), project
        self._working_folder = project
        chdir(self.root)

    def shared_path(self, path: str) -> str:
        """Returns the path that the program would use without this overlay."""
        path = os.path.normpath(os.path.join(self._working_folder, path))
        if not is_within(path, self.root):
            return path
        rest = path[len(self.root) :]
        if is_within(rest, f"/{_OUTSIDE}"):
            return rest[len(_OUTSIDE) + 1 :] or "/"
        return self.project + rest

    def own_path(self, path: str) -> str:
        shared = self.shared_path(path)
        if is_within(shared, self.project):
            return self.root + shared[len(self.project) :]
        return f"{self.root}/{_OUTSIDE}{shared}"

    def hide(self, pattern: str) -> None:
        shared = self.shared_path(pattern)
        self._patterns += [shared, f"{shared}/*"]

    def _is_hidden(self, shared: str) -> bool:
        return any(is_within(shared, removed) for removed in self.removed) or any(
            fnmatchcase(shared, pattern) for pattern in self._patterns
        )

    def _shared_status(self, shared: str) -> os.stat_result | None:
        return None if self._is_hidden(shared) else _status(shared)

    def find(self, path: str) -> str:
        """Returns the real path of a file that is only looked at."""
        own, shared = self.own_path(path), self.shared_path(path)
        return own if _status(own) or self._is_hidden(shared) else shared

    def for_reading(self, path: str) -> str:
        found = self.find(path)
        if not is_within(found, self.root) and _status(found):
            self.read[found] = None
        return found

    def for_writing(self, path: str, reads: bool = False) -> str:
        """Returns the node's own path. The file never inherits a shared one's contents."""
        own, shared = self.own_path(path), self.shared_path(path)
        if is_device(shared):
            return shared
        if _status(own):
            return own
        if self._shared_status(os.path.dirname(shared)):
            _make_folders(os.path.dirname(own))
        status = self._shared_status(shared)
        if status and stat.S_ISDIR(status.st_mode):
            _make_folders(own)
        elif status:
            if status.st_size and (reads or shared in self.read):
                scheduler.stop_at_limit(self.advise_on([shared], "reads and changes"))
            FileIO(own, "w").close()
        return own

    def copy(self, path: str) -> str:
        """Gives the node its own copy of a shared file, unless it has or had one."""
        own, shared = self.own_path(path), self.shared_path(path)
        if not _status(own) and self._shared_status(shared):
            _make_folders(own if _is_folder(shared) else os.path.dirname(own))
            if not _is_folder(shared):
                with FileIO(shared) as source, FileIO(own, "w") as target:
                    target.write(source.readall())
        return own

    def note_removal(self, path: str) -> None:
        if self._shared_status(shared := self.shared_path(path)):
            self.removed.add(shared)

    def list_folder(self, path: str) -> list[str]:
        own, shared = self.own_path(path), self.shared_path(path)
        names = set(listdir(self.find(path)))
        if _is_folder(own) and _is_folder(shared):
            names.update(listdir(shared))
        return sorted(
            name
            for name in names - {_OUTSIDE}
            if _status(f"{own}/{name}") or not self._is_hidden(f"{shared}/{name}")
        )

    def for_working_in(self, path: str) -> str:
        own = self.copy(path)
        if _is_folder(own):
            self._working_folder = self.shared_path(path)
        return own

    def advise_on(self, shared_paths: list[str], deed: str) -> str:
        names = ", ".join(
            repr(path.removeprefix(f"{self.project}/")) for path in shared_paths
        )
        return (
            f"a file from before the test, which the program {deed}. If it holds the "
            f"state of an earlier run, call node.hide({names}) at the top of `start`. "
            f"If each node should begin with it, call node.copy({names})"
        )


overlay = Overlay()

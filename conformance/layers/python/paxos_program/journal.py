"""Lists a step's operations on the node's files, for paxcheck's model of the disk."""

from __future__ import annotations

import contextlib
import os
import sys
from base64 import b64encode
from collections.abc import Iterator

import paxos_host
from paxos_host import Json

from .overlay import is_within, overlay
from .scheduler import scheduler
from .tracebacks import find_own_line, walk_codes

_MAX_OPERATIONS = 2000
MAX_DATA_BYTES = 256 << 10
# Python falls back on this module if it was built without a database in C. The files
# of those survive every crash, and a verdict must not depend on the build.
_FALLBACK_DATABASE = os.path.join(os.path.dirname(os.__file__), "dbm", "dumb.py")


class Journal:
    def __init__(self) -> None:
        self.operations: list[Json] = []
        # The program has a way to sync that the layer does not see.
        self.misses_syncs = False
        # C code may have changed these files.
        self.databases: set[str] = set()
        self._data_bytes = 0
        self._is_muted = False

    def note(self, deed: str, path: str | None = None, **fields: object) -> None:
        """Takes real paths, without symbolic links. Call it once the operation is done."""
        if self._is_muted or self._is_full:
            return
        if path is not None:
            if not is_within(path, overlay.root):
                return
            fields["path"] = to_relative(path)
        # A name that is no valid text would not reach paxcheck intact.
        is_text = f"{path}{fields.get('to')}".isprintable()
        is_seen = not self.misses_syncs and not _is_in_fallback_database()
        if not is_seen or not is_text or self._discards_database(deed, fields):
            self.note_unlisted()
            return
        if line := find_own_line():
            fields["at"] = line
        self._append({"do": deed, **fields})

    def _discards_database(self, deed: str, fields: dict[str, object]) -> bool:
        """paxcheck could not undo that, since it has never seen what the file held."""
        victim = fields.get("to" if deed == "rename" else "path")
        return deed in ("rename", "remove", "truncate") and victim in self.databases

    def note_write(self, path: str, offset: int, data: bytes) -> None:
        self._data_bytes += len(data)
        if not self._is_full:
            self.note("write", path, offset=offset, data=b64encode(data).decode())

    def note_unlisted(self) -> None:
        if not self.operations or self.operations[-1]["do"] != "unlisted":
            self._append({"do": "unlisted"})

    def _append(self, operation: Json) -> None:
        host = scheduler.host
        counts = {"out": len(host._out), "events": len(host._events)}
        self.operations.append({**operation, **counts})

    @property
    def _is_full(self) -> bool:
        has_too_many = len(self.operations) > _MAX_OPERATIONS
        return has_too_many or self._data_bytes > MAX_DATA_BYTES

    @contextlib.contextmanager
    def unlisted(self) -> Iterator[None]:
        """The body must not wait, or the operations of other threads would be lost."""
        self.note_unlisted()
        self._is_muted = True
        try:
            yield
        finally:
            self._is_muted = False

    def backdate_next_message(self, operation_count: int) -> None:
        """The program wrote it after so many operations, although it leaves only now."""
        sent_count = len(scheduler.host._out)
        for operation in self.operations[operation_count:]:
            if operation["out"] == sent_count:
                operation["out"] += 1

    def take_field(self, free_bytes: int) -> str:
        """Ends the step, and returns a field for its answer."""
        operations, is_full = self.operations, self._is_full
        self.operations, self._data_bytes = [], 0
        if not operations and not is_full:
            return ""
        if is_full or len(text := paxos_host._encode(operations)) > free_bytes:
            text = paxos_host._encode([{"do": "unlisted", "out": 0, "events": 0}])
        return f',"files":{text}'


def to_relative(own_path: str) -> str:
    return own_path[len(overlay.root) + 1 :] or "."


def _is_in_fallback_database() -> bool:
    return "dbm.dumb" in sys.modules and any(
        code.co_filename == _FALLBACK_DATABASE for code in walk_codes()
    )


journal = Journal()

"""Recognizes the kernel's refusals, which C libraries report in words of their own."""

from __future__ import annotations

import errno
import os
import re
import traceback

from .confinement import kernel

_DENIAL = re.compile(os.strerror(errno.EACCES), re.IGNORECASE)
_SOCKET = re.compile(r"\bsocket|\bconnect", re.IGNORECASE)
_PATH = re.compile(r"(?<!\w)/\w")

_SOCKET_ADVICE = (
    "a real socket, which C code has tried to open. In `start`, replace that library or "
    "call with one that is written in Python, or turn it off"
)
_FILE_ADVICE = (
    "a change outside the node's folder, which C code has tried to make. Give that code "
    "a relative path, which leads into the node's folder"
)


def _advise(text: str) -> str:
    advice = _SOCKET_ADVICE if _SOCKET.search(_PATH.split(text)[0]) else _FILE_ADVICE
    return f"{advice}. The kernel has refused it: {' '.join(text.split()).rstrip('.')}"


def advise_on_error(error: BaseException) -> str | None:
    """Also looks at the errors from which this one arose."""
    link: BaseException | None = error
    seen = set()
    while kernel.may_refuse and link is not None and id(link) not in seen:
        seen.add(id(link))
        text = traceback.format_exception_only(type(link), link)[-1]
        if _DENIAL.search(text) and not _is_simulated(link):
            return _advise(text)
        link = link.__cause__ or link.__context__
    return None


def advise_on_line(line: str) -> str | None:
    """A line must also name what was refused, since a program may deny its own clients."""
    is_refusal = _DENIAL.search(line) and (_PATH.search(line) or _SOCKET.search(line))
    return _advise(line) if kernel.may_refuse and is_refusal else None


def _is_simulated(error: BaseException) -> bool:
    """The layer raises what a real system would, as for a forbidden broadcast."""
    frames = [frame for frame, _ in traceback.walk_tb(error.__traceback__)]
    return bool(frames) and frames[-1].f_globals.get("__package__") == __package__

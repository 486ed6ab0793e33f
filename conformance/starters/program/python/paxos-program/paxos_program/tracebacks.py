"""Shows where the program was, without the frames of the simulation."""

from __future__ import annotations

import os
import traceback
from types import FrameType

import paxos_host

_HIDDEN_FILES = (os.path.dirname(__file__), paxos_host.__file__, "<frozen importlib")


def _filter(stack: traceback.StackSummary) -> traceback.StackSummary:
    shown = [call for call in stack if not call.filename.startswith(_HIDDEN_FILES)]
    return traceback.StackSummary.from_list(shown)


def format_stack(frame: FrameType) -> str:
    return "".join(_filter(traceback.extract_stack(frame)).format()).rstrip()


def format_error(error: BaseException) -> str:
    summary = traceback.TracebackException.from_exception(error)
    link: traceback.TracebackException | None = summary
    while link:
        link.stack = _filter(link.stack)
        link = link.__cause__ or link.__context__
    return "".join(summary.format()).rstrip()

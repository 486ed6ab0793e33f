"""Lists the program's lines behind a step's messages and prints, if paxcheck asks."""

from __future__ import annotations

import asyncio
import sys
from types import CodeType, FrameType
from typing import Any
from weakref import WeakKeyDictionary

import paxos_host
from paxos_host import Json

from .scheduler import scheduler
from .tracebacks import find_program_name, is_adapter

_MAX_FRAMES = 8
_MONITORING_TOOL = 4  # Python reserves this number for no tool
# The frames beyond this one have only started the event loop.
_RUN_CALLBACK = asyncio.Handle._run.__code__

Stack = list[str]


class Lines:
    def __init__(self) -> None:
        self._is_wanted = False
        self._entries: list[Json] = []
        # By thread or task, where a handler has ended, and within which library call.
        self._handlers: WeakKeyDictionary[object, tuple[Stack, CodeType | None]]
        self._handlers = WeakKeyDictionary()

    def start(self) -> None:
        self._is_wanted = True
        monitoring: Any = getattr(sys, "monitoring", None)  # from Python 3.12 on
        if monitoring is None:
            return

        def on_unwind(code: CodeType, *_: object) -> None:
            if find_program_name(code.co_filename):
                self._note_end(sys._getframe(1))

        def on_return(code: CodeType, *_: object) -> object:
            if not find_program_name(code.co_filename):
                return monitoring.DISABLE
            self._note_end(sys._getframe(1))
            return None

        events = monitoring.events
        monitoring.use_tool_id(_MONITORING_TOOL, "paxcheck")
        monitoring.register_callback(_MONITORING_TOOL, events.PY_UNWIND, on_unwind)
        monitoring.register_callback(_MONITORING_TOOL, events.PY_RETURN, on_return)
        monitoring.set_events(_MONITORING_TOOL, events.PY_RETURN | events.PY_UNWIND)

    def _note_end(self, frame: FrameType) -> None:
        """A server also calls the program's `log_message` and `__str__`, to no reply."""
        if frame.f_code.co_name.startswith(("log_", "__", "<")):
            return
        if (call := _find_library_call(frame.f_back)) and (owner := _find_owner()):
            self._handlers[owner] = (_list_frames(frame), call)

    def forget_handler(self) -> None:
        """Call this when the thread reads, since its next reply is to another request."""
        if self._is_wanted and (owner := _find_owner()):
            self._handlers.pop(owner, None)

    def trace(self, may_be_reply: bool = False) -> Stack:
        """If a library replies once the program's handler has ended, that end counts."""
        if not self._is_wanted:
            return []
        frame = sys._getframe(1)  # its own would form a cycle, and keep sockets open
        if may_be_reply and (owner := _find_owner()) in self._handlers:
            stack, call = self._handlers.pop(owner)
            if call is _find_library_call(frame):
                return stack
        return _list_frames(frame)

    def note_next_message(self, stack: Stack) -> None:
        if stack:
            self._entries.append({"out": len(scheduler.host._out), "stack": stack})

    def note_print(self, text: str) -> None:
        if stack := self.trace():
            self._entries.append({"printed": text, "stack": stack})

    def take_field(self, free_bytes: int) -> str:
        """Ends the step, and returns a field for its answer."""
        entries, self._entries = self._entries, []
        while entries and len(paxos_host._encode(entries)) > free_bytes:
            del entries[len(entries) // 2 :]
        return f',"lines":{paxos_host._encode(entries)}' if entries else ""


def _find_owner() -> object:
    loop = asyncio._get_running_loop()
    return (loop and asyncio.current_task(loop)) or scheduler.current


def _find_library_call(frame: FrameType | None) -> CodeType | None:
    """Returns the outermost of the library's frames that lead here without the user's."""
    call = None
    while frame and frame.f_code is not _RUN_CALLBACK:
        path = frame.f_code.co_filename
        if find_program_name(path) or is_adapter(path):
            break
        call, frame = frame.f_code, frame.f_back
    return call


def _list_frames(frame: FrameType | None) -> Stack:
    stack: Stack = []
    while frame and frame.f_code is not _RUN_CALLBACK and len(stack) < _MAX_FRAMES:
        if name := find_program_name(frame.f_code.co_filename):
            stack.append(f"{name}:{frame.f_lineno}")
        frame = frame.f_back
    return stack


lines = Lines()

"""Lists the program's lines behind a step's messages, prints and timer, if asked."""

from __future__ import annotations

import asyncio
import queue
import sys
import threading
from collections.abc import Callable
from concurrent.futures.thread import _WorkItem
from dataclasses import dataclass, field
from sys import _current_frames
from types import CodeType, FrameType
from typing import Any

import paxos_host
from paxos_host import Json

from .patching import override
from .scheduler import Fiber, scheduler
from .tracebacks import find_own_name, find_program_name, is_adapter

_MAX_FRAMES = 8
_MONITORING_TOOL = 4  # Python reserves this number for no tool
# The frames beyond this one have only started the event loop.
_RUN_CALLBACK = asyncio.Handle._run.__code__
_AWAIT_EVENTS = vars(asyncio.BaseEventLoop)["_run_once"].__code__

Stack = list[str]


@dataclass
class _Notes:
    """What is known about a thread or task."""

    # Where it was started, or where its latest item was put into a queue.
    origin: Stack = field(default_factory=list)
    # The origin of the items that it has taken since its last write.
    unsent: Stack | None = None
    # Where a handler has ended, and within which library call.
    handler: tuple[Stack, CodeType] | None = None


class Lines:
    def __init__(self) -> None:
        self._is_wanted = False
        self._entries: list[Json] = []
        # Where asyncio's timers were set, by the ids of their handles.
        self._timer_stacks: dict[int, Stack] = {}

    def start(self) -> None:
        self._is_wanted = True
        _follow_starts()
        _follow_queues()
        self._follow_timers()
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

    def _follow_timers(self) -> None:
        call_at = asyncio.BaseEventLoop.call_at

        def set_timer(*arguments: Any, **options: Any) -> object:
            handle = call_at(*arguments, **options)
            self._timer_stacks[id(handle)] = _list_for_timer(
                sys._getframe(1), _find_notes()
            )
            return handle

        override(asyncio.BaseEventLoop, call_at=set_timer)
        scheduler.on_timeout = self._note_timeout

    def _note_timeout(self, fiber: Fiber) -> None:
        """The thread is still in its wait. An event loop waits for its earliest timer."""
        frame = waiting = _current_frames().get(fiber.ident or 0)
        while frame and frame.f_code not in (_AWAIT_EVENTS, _RUN_CALLBACK):
            frame = frame.f_back
        if frame and frame.f_code is _AWAIT_EVENTS:
            handles = frame.f_locals["self"]._scheduled
            stack = handles and self._timer_stacks.get(id(handles[0]))
        else:
            stack = _list_for_timer(waiting, _notes_of(fiber))
        if stack:
            self._entries.append({"fired": True, "stack": stack})

    def _note_end(self, frame: FrameType) -> None:
        """A server also calls the program's `log_message` and `__str__`, to no reply."""
        if frame.f_code.co_name.startswith(("log_", "__", "<")):
            return
        if call := _find_library_call(frame.f_back):
            _find_notes().handler = (_list_with_origin(frame), call)

    def forget_handler(self) -> None:
        """Call this when the thread reads, since its next reply is to another request."""
        if self._is_wanted:
            _find_notes().handler = None

    def note_write(self) -> None:
        if self._is_wanted:
            _find_notes().unsent = None

    def trace(self, may_be_reply: bool = False) -> Stack:
        """If a library replies once the program's handler has ended, that end counts."""
        if not self._is_wanted:
            return []
        frame = sys._getframe(1)  # its own would form a cycle, and keep sockets open
        if may_be_reply and (notes := _find_notes()).handler:
            (stack, call), notes.handler = notes.handler, None
            if call is _find_library_call(frame):
                return stack
        return _list_with_origin(frame)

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


def _notes_of(owner: object) -> _Notes:
    """To hash a task would change the order of the program's sets."""
    notes: _Notes = getattr(owner, "_paxos_notes", None) or _Notes()
    if owner is not None:
        override(owner, _paxos_notes=notes)
    return notes


def _find_notes() -> _Notes:
    loop = asyncio._get_running_loop()
    return _notes_of((loop and asyncio.current_task(loop)) or scheduler.current)


def _trace_handover() -> Stack:
    return (_list_frames(sys._getframe(1)) + _find_notes().origin)[:_MAX_FRAMES]


def _follow_starts() -> None:
    start, initialize = threading.Thread.start, asyncio.tasks.Task.__init__

    def start_thread(thread: Any) -> None:
        start(thread)
        _notes_of(thread._paxos_fiber).origin = _trace_handover()

    def initialize_task(task: Any, *arguments: Any, **options: Any) -> None:
        _notes_of(task).origin = _trace_handover()
        initialize(task, *arguments, **options)

    override(threading.Thread, start=start_thread)
    override(asyncio.tasks.Task, __init__=initialize_task)


def _follow_queues() -> None:
    """An executor's tasks also pass through a queue. Ambiguous items have no origin."""
    # By the ids of queue and item, so that neither lives longer: a count and an origin.
    queued: dict[tuple[int, int], tuple[int, Stack]] = {}

    def putting(put: Callable[..., None]) -> Callable[..., None]:
        def put_item(self: object, item: object, *rest: object, **options: Any) -> None:
            key, stack = (id(self), id(item)), _trace_handover()
            count, earlier = queued.get(key, (0, stack))
            queued[key] = (count + 1, stack if stack == earlier else [])
            put(self, item, *rest, **options)

        return put_item

    def waiting(get: Callable[..., object]) -> Callable[..., object]:
        def wait(self: object, *arguments: object, **options: object) -> object:
            _find_notes().origin = []  # what follows a timeout is for no item
            return get(self, *arguments, **options)

        return wait

    def taking(get: Callable[..., object]) -> Callable[..., object]:
        def take(self: object, *arguments: object, **options: object) -> object:
            item, notes = get(self, *arguments, **options), _find_notes()
            key = (id(self), id(item))
            count, stack = queued.pop(key, (1, []))
            if count > 1:
                queued[key] = (count - 1, stack)
            if isinstance(item, _WorkItem):
                notes.origin, notes.unsent = stack, None
            else:
                is_mixed_batch = notes.unsent not in (None, stack)
                notes.origin = notes.unsent = [] if is_mixed_batch else stack
            return item

        return waiting(take)

    for kind in (queue.Queue, queue.SimpleQueue):
        override(kind, put=putting(kind.put), get=taking(kind.get))
    override(
        asyncio.Queue,
        put_nowait=putting(asyncio.Queue.put_nowait),
        get_nowait=taking(asyncio.Queue.get_nowait),
        get=waiting(asyncio.Queue.get),
    )


def _find_library_call(frame: FrameType | None) -> CodeType | None:
    """Returns the outermost of the library's frames that lead here without the user's."""
    call = None
    while frame and frame.f_code is not _RUN_CALLBACK:
        path = frame.f_code.co_filename
        if find_program_name(path) or is_adapter(path):
            break
        call, frame = frame.f_code, frame.f_back
    return call


def _list_frames(
    frame: FrameType | None, find_name: Callable[[str], str | None] = find_program_name
) -> Stack:
    stack: Stack = []
    while frame and frame.f_code is not _RUN_CALLBACK and len(stack) < _MAX_FRAMES:
        if name := find_name(frame.f_code.co_filename):
            stack.append(f"{name}:{frame.f_lineno}")
        frame = frame.f_back
    return stack


def _list_with_origin(frame: FrameType) -> Stack:
    """A library's thread does not send for the line that started it."""
    stack = _list_frames(frame)
    return stack and (stack + _find_notes().origin)[:_MAX_FRAMES]


def _list_for_timer(frame: FrameType | None, notes: _Notes) -> Stack:
    """Also names the adapter's timeouts, and the start of a `threading.Timer`."""
    stack = _list_frames(frame) or _list_frames(frame, find_own_name)
    return (stack + notes.origin)[:_MAX_FRAMES]


lines = Lines()

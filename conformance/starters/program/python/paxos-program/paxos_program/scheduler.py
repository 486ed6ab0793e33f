"""Lets a node's threads take turns, so that a run repeats.

A thread runs until it waits. When all of them wait, the node's step is over.
"""

from __future__ import annotations

import enum
import itertools
import math
import sys
import traceback
from _thread import allocate_lock, get_ident, start_new_thread
from collections.abc import Callable
from functools import partial
from types import FrameType
from typing import NoReturn

from paxos_host import Host, HostLimit, _is_failed_call

from .processes import Process, adapter_process
from .tracebacks import format_error, format_stack

# paxcheck waits two seconds for an answer.
_MAX_STEP_SECONDS = 1.5
# Rounding must not make a wait seem shorter than its timeout.
_OVERSLEEP_MS = 0.001
_SAME_DEADLINE_MS = 0.01
_STUCK_ADVICE = (
    "a thread that computes, or blocks in C code or on a pipe, for over a second. "
    "If it polls, add a time.sleep to its loop"
)

Condition = Callable[[], object]


class Turn(enum.IntEnum):
    """A thread runs only if none with an earlier turn can."""

    AT_ONCE = 0
    WHEN_IDLE = 1
    LAST = 2


def always() -> bool:
    return True


def never() -> bool:
    return False


class Fiber:
    """A real thread that runs only when it is given the turn."""

    def __init__(self, body: Callable[[], object], process: Process) -> None:
        self.body = body
        self.process = process
        self.is_daemon = True
        # A client of the adapter's, whose connections to its own node are direct.
        self.is_client = False
        self.is_done = False
        self.ident: int | None = None
        self.baton = allocate_lock()
        self.baton.acquire()

        self.condition: Condition = always
        self.turn = Turn.AT_ONCE
        self.deadline_ms: float | None = None
        self.timer_kind = ""
        self.has_timer = False
        self.has_timed_out = False

        # Since its last real wait; see sources.py.
        self.loop_count = 0
        self.poll_count = 0
        self.loop_state: object = None


class Scheduler:
    host: Host

    def __init__(self) -> None:
        self.is_in_node = False
        self.fibers: list[Fiber] = []
        self.current: Fiber | None = None
        self.step_count = 0
        # Counts whatever could end another thread's polling.
        self.progress = 0
        self._failure: Exception | None = None
        self._timers: dict[str, tuple[Fiber, float]] = {}
        self._finish_step: Callable[[], None] = lambda: None
        self._idle = allocate_lock()
        self._idle.acquire()

    def attach(self, host: Host, finish_step: Callable[[], None]) -> None:
        self.host, self._finish_step, self.is_in_node = host, finish_step, True

    @property
    def process(self) -> Process:
        return self.current.process if self.current else adapter_process

    def require_fiber(self, what: str) -> Fiber:
        return self.current or self.stop_at_limit(
            f"{what} before a node starts. Import the program's modules inside `start`"
        )

    def spawn(
        self, body: Callable[[], object], process: Process | None = None
    ) -> Fiber:
        fiber = Fiber(body, process or self.process)
        self.fibers.append(fiber)
        return fiber

    def wait(
        self, condition: Condition, seconds: float | None = None, kind: str = "wait"
    ) -> bool:
        """Returns whether the condition came to hold in time. `kind` names the timer."""
        if condition():
            return True
        if seconds is not None and seconds <= 0:
            return False
        self.note_real_wait()
        self.pause(condition, seconds, kind)
        return bool(condition())

    def wait_for_turn(self, turn: Turn, condition: Condition = always) -> None:
        self.note_real_wait()
        self.pause(condition, turn=turn)

    def note_real_wait(self) -> None:
        fiber = self.require_fiber("a wait")
        fiber.loop_count = fiber.poll_count = 0
        self.progress += 1

    def pause(
        self,
        condition: Condition,
        seconds: float | None = None,
        kind: str = "",
        turn: Turn = Turn.AT_ONCE,
    ) -> None:
        fiber = self.require_fiber("a wait")
        fiber.condition, fiber.turn, fiber.timer_kind = condition, turn, kind
        if seconds is not None and seconds != math.inf:
            fiber.deadline_ms = self.host.now() + seconds * 1000 + _OVERSLEEP_MS
        self.fibers.remove(fiber)
        self.fibers.append(fiber)
        self._hand_over()
        fiber.baton.acquire()
        fiber.condition, fiber.deadline_ms, fiber.has_timed_out = never, None, False

    def kill_other_threads(self) -> None:
        """Ends the other threads of this process, without their `finally` blocks."""
        for fiber in list(self.fibers):
            if fiber.process is self.process and fiber is not self.current:
                self._remove(fiber)

    def kill_this_thread(self) -> NoReturn:
        fiber = self.require_fiber("an exit")
        self._remove(fiber)
        self._hand_over()
        while True:
            fiber.baton.acquire()

    def fail(self, error: Exception) -> NoReturn:
        """Ends the test in a way that the program cannot catch."""
        if self.current is None:
            raise error
        self._failure = self._failure or error
        self.kill_this_thread()

    def stop_at_limit(self, advice: str) -> NoReturn:
        self.fail(_limit_at(sys._getframe(1), advice))

    def judge(self, error: BaseException) -> None:
        """Fails the test for a thread's uncaught error, unless a lost call explains it."""
        if isinstance(error, Exception) and not is_network_error(error):
            self.fail(error)

    def run_step(self) -> None:
        """Runs the threads until all of them wait. Only the host's thread calls this."""
        self.step_count += 1
        self.run_threads()
        self._finish_step()
        self._update_timers()

    def run_threads(self) -> None:
        self.progress += 1
        self._hand_over()
        while not self._idle.acquire(timeout=_MAX_STEP_SECONDS):
            ident = self.current.ident if self.current else None
            frame = sys._current_frames().get(ident or 0)
            if frame and not _is_loading_module(frame):
                self._failure = _limit_at(frame, _STUCK_ADVICE)
                break
        if self._failure:
            raise self._failure

    def _hand_over(self) -> None:
        fiber = self.current = None if self._failure else self._find_next()
        if fiber is None:
            self._idle.release()
            return
        fiber.process.namespace.enter()
        if fiber.ident is None:
            start_new_thread(self._run_fiber, (fiber,))
        else:
            fiber.baton.release()

    def _find_next(self) -> Fiber | None:
        found = None
        for fiber in self.fibers:
            if fiber.has_timed_out or fiber.condition():
                if not fiber.turn:
                    return fiber
                if found is None or fiber.turn < found.turn:
                    found = fiber
        return found

    def _run_fiber(self, fiber: Fiber) -> None:
        fiber.ident = get_ident()
        try:
            fiber.body()
        except SystemExit:
            pass
        except BaseException as error:  # noqa: BLE001 (no thread may die in silence)
            self.judge(error)
            print(f"A thread has died:\n{format_error(error)}", file=sys.stderr)
        fiber.body = never  # frees its sockets while it still has the turn
        self._remove(fiber)
        self._hand_over()

    def _remove(self, fiber: Fiber) -> None:
        fiber.is_done, fiber.deadline_ms = True, None
        self.fibers.remove(fiber)
        self.progress += 1

    def _update_timers(self) -> None:
        """A wait that resumes with its old deadline, as asyncio's do, keeps its timer."""
        for name, (fiber, deadline_ms) in list(self._timers.items()):
            wanted_ms = fiber.deadline_ms
            if wanted_ms is None or abs(wanted_ms - deadline_ms) > _SAME_DEADLINE_MS:
                self.host.cancel_timer(name)
                del self._timers[name]
                fiber.has_timer = False
        for fiber in self.fibers:
            if fiber.deadline_ms is not None and not fiber.has_timer:
                self._set_timer(fiber, fiber.deadline_ms)

    def _set_timer(self, fiber: Fiber, deadline_ms: float) -> None:
        # Reuses a dead timer's name, because the simulator can only replace timers.
        names = (f"{fiber.timer_kind}-{number}" for number in itertools.count(1))
        name = next(name for name in names if name not in self._timers)
        self._timers[name], fiber.has_timer = (fiber, deadline_ms), True
        delay_ms = deadline_ms - self.host.now()
        self.host.set_timer(name, delay_ms, partial(self._fire, name))

    def _fire(self, name: str) -> None:
        fiber, _ = self._timers.pop(name)
        fiber.has_timer, fiber.has_timed_out = False, True
        self.run_step()


def is_network_error(error: BaseException) -> bool:
    """`pickle.loads` raises EOFError if the peer closes without an answer."""
    if isinstance(error, HostLimit):
        return False
    return isinstance(error, EOFError) or _is_failed_call(error)


def _is_loading_module(frame: FrameType) -> bool:
    """A large library can take seconds to import."""
    names = (caller.f_code.co_filename for caller, _ in traceback.walk_stack(frame))
    return any(name.startswith("<frozen importlib") for name in names)


def _limit_at(frame: FrameType, advice: str) -> HostLimit:
    return HostLimit(f"{advice}.\n{format_stack(frame)}".rstrip())


scheduler = Scheduler()

"""Replays vectors against a leader that calls its acceptors in a blocking loop.

Copy this file unchanged next to paxos_runner.py, and derive your adapter from `BlockingLeader`.
"""

from __future__ import annotations

import sys
import threading
import time
import traceback
from abc import ABC, abstractmethod
from collections import deque
from types import FrameType
from typing import Any, Callable, ClassVar

from paxos_runner import Json

MAX_STEP_SECONDS = 10
# How often a leader may catch the end of its case and wait again.
MAX_LATE_WAITS = 10
REQUEST_KINDS = {"promise": "prepare", "accepted": "accept"}


class BlockingLeader(ABC):
    """An adapter for the role `leader`. Declare the ability "matched-replies".

    The leader works on one request at a time. Each `timeout` ends its call or `time.sleep`.
    """

    def __init__(self, init: Json) -> None:
        # Not in `close_node`: before a restart, a `finally` could still write to storage.
        Worker.stop_all()
        self.init = init
        self._restart()

    def _restart(self) -> None:
        self._worker = Worker()
        self._sent: list[Json] = []
        self._requests: deque[str] = deque()
        # A leader that calls in turn finds a later acceptor's reply here when it makes that call.
        self._replies: dict[object, Json] = {}
        self._awaited: object = None
        self.start()

    @abstractmethod
    def start(self) -> None:
        """Creates your leader, at first and after each restart."""

    @abstractmethod
    def propose(self, value: str) -> None:
        """Passes a request to your leader. It may block in `call` and `time.sleep`."""

    def send(self, message: Json) -> None:
        """Records an output that has no reply, such as `chosen`."""
        self._sent.append(message)

    def call(self, acceptor: str, request: Json) -> Json | None:
        """Sends a `prepare` or an `accept`. Returns the reply, or None after a timeout."""
        self.send(request)
        key = (acceptor, request["kind"], request["ballot"], request.get("slot"))
        if key not in self._replies:
            self._awaited = key
            self._worker.wait()
            self._awaited = None
        return self._replies.pop(key, None)

    def __call__(self, step: Json) -> list[Json]:
        if step["command"] == "restart":
            self._restart()
        elif step["command"] == "propose":
            self._requests.append(step["value"])
            if not self._worker.is_waiting:
                self._worker.start(self._serve_requests)
        elif step["command"] == "deliver":
            self._deliver(step["from"], step["message"])
        elif self._worker.is_waiting:
            self._worker.resume()
        sent, self._sent = self._sent, []
        return sent

    def _serve_requests(self) -> None:
        while self._requests:
            self.propose(self._requests.popleft())

    def _deliver(self, acceptor: str, reply: Json) -> None:
        kind = reply.get("of") or REQUEST_KINDS[reply["kind"]]
        key = (acceptor, kind, reply["ballot"], reply.get("slot"))
        self._replies.setdefault(key, reply)
        if key == self._awaited:
            self._worker.resume()


class Worker:
    """A thread that runs only while the test waits for it, so cases repeat."""

    started: ClassVar[list[Worker]] = []

    def __init__(self) -> None:
        self.may_run, self.has_paused = threading.Semaphore(0), threading.Semaphore(0)
        self.is_waiting = False
        self.late_waits = 0
        self.error: BaseException | None = None

    @staticmethod
    def stop_all() -> None:
        """Unwinds the leaders of earlier cases, whose threads would otherwise pile up."""
        while Worker.started:
            worker = Worker.started.pop()
            while worker.is_waiting:
                worker.late_waits += 1
                if worker.late_waits > 2 * MAX_LATE_WAITS:
                    raise RuntimeError(
                        "The leader goes on after its case. Write `except Exception:` for a bare "
                        f"`except:` around this call:\n{worker.describe_stack()}"
                    )
                worker.resume()

    def start(self, function: Callable[[], None]) -> None:
        def main() -> None:
            self.may_run.acquire()
            try:
                function()
            except BaseException as error:
                self.error = error
            self.has_paused.release()

        self.thread = threading.Thread(target=main, daemon=True)
        self.thread.start()
        Worker.started.append(self)
        self.resume()

    def resume(self) -> None:
        def sleep(seconds: Any) -> None:
            if threading.current_thread() is self.thread:
                self.wait()
            else:
                real_sleep(seconds)

        self.is_waiting = False
        real_sleep, time.sleep = time.sleep, sleep
        try:
            self.may_run.release()
            if not self.has_paused.acquire(timeout=MAX_STEP_SECONDS):
                raise RuntimeError(
                    f"The leader ran for {MAX_STEP_SECONDS} s. It may wait only in `call` and "
                    f"`time.sleep`, but it is here:\n{self.describe_stack()}"
                )
        finally:
            time.sleep = real_sleep
        if self.error and not self.late_waits:
            raise self.error

    def wait(self) -> None:
        if threading.current_thread() is not getattr(self, "thread", None):
            raise RuntimeError("Use `call` only within `propose`, and not from another thread.")
        self.is_waiting = True
        self.has_paused.release()
        self.may_run.acquire()
        if self.late_waits > MAX_LATE_WAITS:
            fail_next_handler()
        if self.late_waits:
            raise GeneratorExit

    def describe_stack(self) -> str:
        return "".join(traceback.format_stack(sys._current_frames()[self.thread.ident or 0]))


def fail_next_handler() -> None:
    """Ends a retry loop with a bare `except:`, by raising inside that clause."""

    def fail(_frame: FrameType, event: str, _argument: object) -> Any:
        if event == "line":
            raise GeneratorExit
        return fail

    for frame, _ in traceback.walk_stack(sys._getframe()):
        if frame.f_globals is not globals():
            frame.f_trace = fail
    sys.settrace(lambda *_: None)

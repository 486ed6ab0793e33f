"""Threads and locks. Events, conditions, queues and pools are built on these."""

from __future__ import annotations

import _thread
import concurrent.futures.thread
import itertools
import queue
import socketserver
import sys
import threading
from collections.abc import Callable
from typing import Any

from .patching import Replacements, override
from .scheduler import Fiber, scheduler

_threading: Any = threading  # for its private members
_pools: Any = concurrent.futures.thread
_hashes = itertools.count(1)
_started: list[Any] = []


class Lock:
    def __init__(self) -> None:
        self._is_held = False

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        if self._is_held:
            seconds = 0 if not blocking else None if timeout < 0 else timeout
            if not scheduler.wait(lambda: not self._is_held, seconds):
                return False
        self._is_held = True
        return True

    def release(self) -> None:
        if not self._is_held:
            raise RuntimeError("release unlocked lock")
        self._is_held = False

    def locked(self) -> bool:
        return self._is_held

    __enter__ = acquire

    def __exit__(self, *error: object) -> None:
        self.release()

    def _at_fork_reinit(self) -> None:
        self._is_held = False


def repeatable_hash(instance: Any) -> int:
    """Gives a set of threads or futures the same order in every run."""
    if not hasattr(instance, "_paxos_hash"):
        instance._paxos_hash = next(_hashes)
    return int(instance._paxos_hash)


def run_as(thread: Any, body: Callable[[], object]) -> None:
    """Runs the body with `thread` as the result of `threading.current_thread()`."""
    ident = _thread.get_ident()
    _threading._active[ident] = thread
    try:
        body()
    finally:
        del _threading._active[ident]


def _start(thread: Any) -> None:
    if thread._started.is_set():
        raise RuntimeError("threads can only be started once")
    scheduler.require_fiber("a thread")

    def run() -> None:
        thread._ident = _thread.get_ident()
        run_as(thread, thread.run)

    thread._paxos_fiber = scheduler.spawn(run)
    is_pool_worker = getattr(thread, "_target", None) is _pools._worker
    thread._paxos_fiber.is_daemon = thread.daemon or is_pool_worker
    thread._ident = repeatable_hash(thread)  # until it runs
    thread._started.set()
    _started.append(thread)


def _is_alive(thread: threading.Thread) -> bool:
    fiber: Fiber | None = getattr(thread, "_paxos_fiber", None)
    return not fiber.is_done if fiber else thread is threading.main_thread()


def _join(thread: Any, timeout: float | None = None) -> None:
    if not thread._started.is_set():
        raise RuntimeError("cannot join thread before it is started")
    if thread is threading.current_thread():
        raise RuntimeError("cannot join current thread")
    scheduler.wait(lambda: not _is_alive(thread), timeout, "join")


def _enumerate() -> list[threading.Thread]:
    process = scheduler.process
    fibers = [fiber for fiber in scheduler.fibers if fiber.process is process]
    started = [t for t in _started if t._paxos_fiber in fibers]
    return [threading.main_thread(), *started]


def _start_new_thread(
    function: Callable[..., object],
    arguments: tuple[object, ...],
    options: dict[str, object] | None = None,
) -> int | None:
    thread = threading.Thread(None, function, None, arguments, options, daemon=True)
    thread.start()
    return thread.ident


def _keeping_script_alive(run: Callable[..., None]) -> Callable[..., None]:
    """A script's exit waits for a pool's work, but not for its idle workers."""

    def run_work(*arguments: object) -> None:
        fiber = scheduler.require_fiber("a thread pool")
        fiber.is_daemon = False
        run(*arguments)
        fiber.is_daemon = True

    return run_work


def _judging(handle_error: Callable[..., None]) -> Callable[..., None]:
    def judge_and_handle(*arguments: object) -> None:
        if error := sys.exc_info()[1]:
            scheduler.judge(error)
        handle_error(*arguments)

    return judge_and_handle


def install() -> Replacements:
    override(
        threading.Thread,
        start=_start,
        join=_join,
        is_alive=_is_alive,
        __hash__=repeatable_hash,
    )
    override(threading, _CRLock=None)
    override(concurrent.futures.Future, __hash__=repeatable_hash)
    override(_pools._WorkItem, run=_keeping_script_alive(_pools._WorkItem.run))
    server = socketserver.BaseServer
    override(server, handle_error=_judging(server.handle_error))
    return [
        (threading.Lock, Lock),
        (_thread.allocate_lock, Lock),
        (_thread.start_new_thread, _start_new_thread),
        (threading.enumerate, _enumerate),
        (threading.active_count, lambda: len(_enumerate())),
        (queue.SimpleQueue, vars(queue)["_PySimpleQueue"]),
    ]

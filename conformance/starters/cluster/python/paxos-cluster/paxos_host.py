"""Runs your nodes under `paxcheck drive --role cluster`. Needs Python 3.10 or later.

`serve(options, create_node)` calls `create_node(host)` at each start and restart. The
node may have these handlers, each either `def` or `async def`:

    on_request(request)       a client's request
    on_message(sender, body)  a peer's `host.send`
    on_call(sender, body)     a peer's `host.call`; returns the reply

A plain `def on_display()` may return the state that a report shows.

asyncio, `time.time()` and `time.monotonic()` follow a virtual clock, and `random` is
seeded. Threads, `time.sleep` and asyncio's sockets fail the test. The host neither
controls nor detects other sockets, `datetime.now`, `uuid`, `from time import ...` or
global variables, which all nodes and runs share. Real files keep every write in a
crash, so only `host.disk` shows a missing sync. Set PYTHONHASHSEED=0, as the test does,
if your node iterates over sets of strings.
"""

from __future__ import annotations

import asyncio
import contextlib
import itertools
import json
import os
import random
import sys
import threading
import time
import traceback
from collections import deque
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from types import CoroutineType
from typing import Any, NoReturn

Json = dict[str, Any]
Ballot = int | str | Sequence[int | str]

_MAX_CALLBACKS_PER_INPUT = 200_000
_EPOCH_SECONDS = 1_000_000_000
# Rounding must not make a sleep seem shorter than its delay.
_OVERSLEEP_MS = 0.001

# json.dumps and json.loads spend longer on their set-up than on a short message.
_encoder = json.JSONEncoder(separators=(",", ":"), allow_nan=False)
_decode = json.JSONDecoder().raw_decode
_encode_parts = _encoder.iterencode
if _make_encoder := getattr(json.encoder, "c_make_encoder", None):
    _quote = json.encoder.encode_basestring_ascii
    _encode_parts = _make_encoder(
        None, _encoder.default, _quote, None, ":", ",", False, False, False
    )


def _encode(value: object) -> str:
    return "".join(_encode_parts(value, False))


@dataclass
class Request:
    value: Any
    op: str | None = None
    does: str | None = None
    expected: Any = None


class Unsupported(Exception):
    """Raise it in `on_request`, before waiting, for an operation that you lack."""


class Disk:
    """Stores copies of JSON values.

    A crash keeps what was synced before the node's last message or event, as if the
    node had crashed right after that output and its later inputs had been lost.
    """

    def __init__(self, kept: dict[str, str]) -> None:
        self._written: dict[str, str] = {}
        self._synced: dict[str, str] = {}
        self._kept = kept

    def write(self, key: str, value: object) -> None:
        self._written[key] = _encode(value)

    def read(self, key: str, default: Any = None) -> Any:
        for layer in (self._written, self._synced, self._kept):
            if key in layer:
                return json.loads(layer[key])
        return default

    def sync(self) -> None:
        self._synced.update(self._written)
        self._written.clear()

    def _keep_synced(self) -> None:
        if self._synced:
            self._kept.update(self._synced)
            self._synced.clear()


class Report:
    """The events that paxcheck checks. Single-decree nodes give no slots."""

    def __init__(self, emit: Callable[[Json], None]) -> None:
        self._emit = emit

    def event(self, kind: str, fields: Mapping[str, object]) -> None:
        """Reports any event of the trace format, with exactly these fields."""
        self._emit({"kind": kind, **fields})

    def prepare(self, ballot: Ballot, from_slot: int | None = None) -> None:
        self._report("prepare", {"from": from_slot}, ballot=ballot)

    def promise(
        self, ballot: Ballot, votes: Sequence[Json], from_slot: int | None = None
    ) -> None:
        """Each vote has a `ballot`, a `value` and, in a replicated log, a `slot`."""
        self._report("promise", {"from": from_slot}, ballot=ballot, votes=votes)

    def accept(self, ballot: Ballot, value: object, slot: int | None = None) -> None:
        self._report("accept", {"slot": slot}, ballot=ballot, value=value)

    def accepted(self, ballot: Ballot, value: object, slot: int | None = None) -> None:
        self._report("accepted", {"slot": slot}, ballot=ballot, value=value)

    def decided(self, value: object, slot: int | None = None) -> None:
        self._report("decided", {"slot": slot}, value=value)

    def applied(self, value: object, slot: int) -> None:
        self.event("applied", {"slot": slot, "value": value})

    def executed(self, op: str, slot: int) -> None:
        self.event("executed", {"slot": slot, "op": op})

    def skipped(self, op: str, slot: int) -> None:
        self.event("skipped", {"slot": slot, "op": op})

    def returned(self, op: str, slot: int | None = None, **result: object) -> None:
        """A register's result has `value` or `applied`."""
        self._report("returned", {"slot": slot}, op=op, **result)

    def read(self, op: str, upto: int) -> None:
        self.event("read", {"op": op, "upto": upto})

    def snapshot(self, upto: int) -> None:
        self.event("snapshot", {"upto": upto})

    def trim(self, upto: int) -> None:
        self.event("trim", {"upto": upto})

    def _report(self, kind: str, optional: Json, **fields: object) -> None:
        given = {name: value for name, value in optional.items() if value is not None}
        self.event(kind, fields | given)


class Host:
    """A node's network, clock and disk, from its start until it crashes."""

    def __init__(self, init: Json, machine: _Machine) -> None:
        self.id: str = init["node"]
        self.nodes: list[str] = init["nodes"]
        self.dir: str = machine.dir
        self._incarnation = len(machine.hosts)
        machine.hosts.append(self)
        self.random = random.Random(f"{init['seed']} {self.id} {self._incarnation}")
        self.disk = Disk(machine.kept)
        self.report = Report(lambda event: self._output(self._events, event))

        self._loop = _Loop(machine)
        self._node: Any = None
        self._timers: dict[str, tuple[float, Callable[[], object]]] = {}
        self._calls: dict[str, asyncio.Future[Any]] = {}
        self._call_numbers = itertools.count(1)
        # Encoded at once, because the node may change an object after sending it.
        self._out: list[str] = []
        self._events: list[str] = []
        self._new_timers: list[str] = []

    def now(self) -> float:
        """Returns the virtual time in milliseconds."""
        return self._loop.machine.now_ms

    def send(self, to: str, body: object) -> None:
        self._output(self._out, {"to": to, "message": body})

    async def call(self, to: str, body: object, timeout_ms: float = 1000) -> Any:
        """Returns the reply of the peer's `on_call`, or raises asyncio.TimeoutError."""
        call_id = f"{self._incarnation}.{next(self._call_numbers)}"
        self.send(to, {"rpc": call_id, "body": body})
        reply = self._calls[call_id] = self._loop.create_future()
        try:
            return await asyncio.wait_for(reply, timeout_ms / 1000)
        finally:
            del self._calls[call_id]

    def set_timer(self, name: str, ms: float, callback: Callable[[], object]) -> None:
        """Replaces the timer of that name. The callback may be `async`."""
        self._timers[name] = (self.now() + ms, callback)
        self._request_timer(name, ms)

    def cancel_timer(self, name: str) -> None:
        self._timers.pop(name, None)

    def _request_timer(self, name: str, ms: float) -> None:
        timer = f'{{"id":{_encode(name)},"after":{max(0, round(ms))}}}'
        self._new_timers.append(timer)

    def _output(self, items: list[str], item: Json) -> None:
        items.append(_encode(item))
        self.disk._keep_synced()

    def _step(self, command: Json, create_node: Callable[[Host], object]) -> str:
        """Runs the node until every task waits, and returns the answer's fields."""
        self._loop.enter()
        result: object = None
        match command["command"]:
            case "deliver":
                result = self._deliver(command["from"], command["message"])
            case "fire":
                result = self._fire(command["timer"])
            case "propose":
                fields = map(command.get, ("value", "op", "does", "expected"))
                result = self._node.on_request(Request(*fields))
            case "init":
                random.seed(self.random.random())
                self._node = create_node(self)
        if isinstance(result, CoroutineType):
            self._loop.create_task(result).is_handler = True
        self._loop.run_until_idle(self._request_timer)
        out, events, timers = self._out, self._events, self._new_timers
        self._out, self._events, self._new_timers = [], [], []
        return (
            f'"out":[{",".join(out)}],'
            f'"events":[{",".join(events)}],'
            f'"timers":[{",".join(timers)}]'
        )

    def _display(self) -> object:
        if not hasattr(self._node, "on_display"):
            raise Unsupported
        self._loop.enter()
        return self._node.on_display()

    def _deliver(self, sender: str, message: Any) -> object:
        if isinstance(message, dict) and "body" in message and len(message) == 2:
            if "rpc" in message:
                return self._answer_call(sender, message)
            if "rpcReply" in message:
                reply = self._calls.get(message["rpcReply"])
                if reply and not reply.done():
                    reply.set_result(message["body"])
                return None
        return self._node.on_message(sender, message)

    async def _answer_call(self, sender: str, message: Json) -> None:
        reply = self._node.on_call(sender, message["body"])
        if isinstance(reply, (CoroutineType, asyncio.Future)):
            reply = await reply
        self.send(sender, {"rpcReply": message["rpc"], "body": reply})

    def _fire(self, name: str) -> object:
        if name not in self._timers:
            self._loop.fire(name)
            return None
        deadline_ms, callback = self._timers.pop(name)
        self._loop.machine.advance_to(deadline_ms)
        return callback()


@dataclass
class _Machine:
    """What survives a node's crashes, until the run ends."""

    dir: str
    now_ms: float = 0
    kept: dict[str, str] = field(default_factory=dict)
    # One for each start. Freeing a crashed node would run its tasks' `finally`, and
    # flush its files.
    hosts: list[Host] = field(default_factory=list)

    def advance_to(self, deadline_ms: float) -> None:
        self.now_ms = max(self.now_ms, deadline_ms)


class _Task(asyncio.Task[Any]):
    is_handler = False
    _log_traceback: bool  # asyncio's mark on an exception that nobody has retrieved

    def __init__(self, number: int, coroutine: Any, **options: Any) -> None:
        self.number = number
        self.coroutine = coroutine
        super().__init__(coroutine, **options)
        self._log_destroy_pending = False

    def __hash__(self) -> int:
        """Gives sets of tasks, as from `asyncio.wait`, a repeatable order."""
        return self.number

    def raise_if_uncaught(self) -> None:
        error = self.exception() if self._log_traceback else None
        # A node that has its quorum may abandon its other calls, or await them later.
        if error and (self.is_handler or not isinstance(error, asyncio.TimeoutError)):
            raise error


def _refuse(advice: str) -> Callable[..., Any]:
    def refuse(*args: object, **kwargs: object) -> NoReturn:
        error = RuntimeError(f"The host cannot control {advice}")
        # The node may catch the exception.
        asyncio.get_running_loop().call_exception_handler({"refusal": error})
        raise error

    return refuse


# Coroutines that swallow GeneratorExit. If freed, they would resume in a later run.
_unstoppable: list[_Task] = []


class _Loop(asyncio.BaseEventLoop):
    """An event loop whose timers are fired by the simulator."""

    current: _Loop | None = None
    _ready: deque[asyncio.Handle]

    def __init__(self, machine: _Machine) -> None:
        super().__init__()
        self.machine = machine
        self.tasks: set[_Task] = set()
        self.finished: list[_Task] = []
        self.task_numbers = itertools.count()
        self.new_timers: list[asyncio.TimerHandle] = []
        self.timers: dict[str, asyncio.TimerHandle] = {}
        self.errors: list[BaseException] = []

    create_connection = create_server = create_datagram_endpoint = getaddrinfo = (
        _refuse("sockets: use host.send or host.call")
    )

    def time(self) -> float:
        return self.machine.now_ms / 1000

    def is_running(self) -> bool:
        return _Loop.current is self

    def enter(self) -> None:
        if _Loop.current is not self:  # switching can cost a system call
            _Loop.current = self
            asyncio._set_running_loop(self)

    def call_at(  # type: ignore[override]
        self, when: float, callback: Any, *args: Any, context: Any = None
    ) -> asyncio.TimerHandle:
        timer = asyncio.TimerHandle(when, callback, args, self, context)
        if when != float("inf"):
            self.new_timers.append(timer)
        return timer

    def create_task(self, coro: Any, **options: Any) -> _Task:
        task = _Task(next(self.task_numbers), coro, loop=self, **options)
        self.tasks.add(task)
        task.add_done_callback(self.finished.append)
        return task

    def run_in_executor(self, executor: Any, func: Any, *args: Any) -> _Task:  # type: ignore[override]
        async def run_without_thread() -> Any:
            return func(*args)

        return self.create_task(run_without_thread())

    def _write_to_self(self) -> None:
        """There is no selector for `call_soon_threadsafe` to wake."""

    def call_exception_handler(self, context: Json) -> None:
        # Other reports come from the garbage collector, at unrepeatable times.
        if "handle" in context:
            self.errors.append(context["exception"])
        elif "refusal" in context:
            self.errors.append(context["refusal"])

    def fire(self, name: str) -> None:
        """In asyncio, a timer never overtakes an older one that is due no later."""
        if name not in self.timers or self.timers[name].cancelled():
            return
        deadline = self.timers[name].when()
        due = [n for n, timer in self.timers.items() if timer.when() <= deadline]
        for older in sorted(due[: due.index(name) + 1], key=self.timers.__getitem__):
            timer = self.timers.pop(older)
            if not timer.cancelled():
                self.machine.advance_to(timer.when() * 1000 + _OVERSLEEP_MS)
                self._ready.append(timer)
                self.run_ready()

    def run_ready(self) -> None:
        callback_count = 0
        while self._ready:
            handle = self._ready.popleft()
            if not handle.cancelled():
                handle._run()
            callback_count += 1
            if callback_count > _MAX_CALLBACKS_PER_INPUT:
                raise RuntimeError("A task never waits: poll with a sleep above 0")

    def run_until_idle(self, request_timer: Callable[[str, float], None]) -> None:
        self.run_ready()
        if self.errors:
            raise self.errors.pop(0)
        while self.finished:
            task = self.finished.pop(0)
            self.tasks.remove(task)
            task.raise_if_uncaught()
        while self.new_timers:
            timer = self.new_timers.pop(0)
            if not timer.cancelled():
                request_timer(self.name(timer), (timer.when() - self.time()) * 1000)

    def name(self, timer: asyncio.TimerHandle) -> str:
        """Reuses a dead timer's name, because the simulator can only replace timers."""
        names = (f"asyncio-{number}" for number in itertools.count(1))
        name = next(
            n for n in names if n not in self.timers or self.timers[n].cancelled()
        )
        self.timers.pop(name, None)  # keeps the timers in order of age
        self.timers[name] = timer
        return name

    def discard(self) -> None:
        self.enter()
        while self.tasks:
            task = self.tasks.pop()
            with contextlib.suppress(Exception, asyncio.CancelledError):
                task.coroutine.close()
            if getattr(task.coroutine, "cr_frame", None):
                _unstoppable.append(task)
        asyncio._set_running_loop(None)
        _Loop.current = None
        self.close()


class _Cluster:
    def __init__(self, options: Json, create_node: Callable[[Host], object]) -> None:
        hello = dict(options)
        name = hello.pop("name", "paxos")
        caps = {"cluster": True, "crash": True, "display": True}
        self.hello = {
            "version": 1,
            "implementation": {"name": name, "language": "Python"},
            "roles": ["node"],
            "complete": ["prepare", "promise", "accept", "accepted", "decided"],
            **hello,
            "caps": caps | hello.get("caps", {}),
        }
        self.create_node = create_node
        self.machines: dict[str, _Machine] = {}
        self.hosts: dict[str, Host] = {}

    def answer(self, command: Json) -> str:
        """Returns the fields of a JSON object, without its braces."""
        match command["command"]:
            case "deliver" | "fire" | "propose":
                return self.hosts[command["node"]]._step(command, self.create_node)
            case "init":
                host = Host(command, self.machine_for(command))
                self.hosts[host.id] = host
                return '"ok":true,' + host._step(command, self.create_node)
            case "crash":
                return '"ok":true'  # the node gets no more inputs until `init`
            case "state":
                return '"state":' + _encode(self.hosts[command["node"]]._display())
            case "hello":
                return _encode(self.hello)[1:-1]
            case _:
                raise Unsupported

    def machine_for(self, init: Json) -> _Machine:
        """A restart has the same folder as before, and a new run has another."""
        name = init["node"]
        if name in self.machines and self.machines[name].dir != init["dir"]:
            self.discard(name)
        return self.machines.setdefault(name, _Machine(init["dir"]))

    def discard(self, name: str) -> None:
        for host in self.machines.pop(name).hosts:
            host._loop.discard()


def _patch_standard_library() -> None:
    as_completed = asyncio.as_completed

    def start_in_order(awaitables: Iterable[Any], **options: Any) -> Any:
        # The original starts coroutines in the order of their addresses.
        return as_completed(list(map(asyncio.ensure_future, awaitables)), **options)

    def seconds() -> float:
        return _Loop.current.time() if _Loop.current else 0

    for owner, name, replacement in [
        (asyncio, "as_completed", start_in_order),
        (time, "monotonic", seconds),
        (time, "time", lambda: _EPOCH_SECONDS + seconds()),
        (time, "sleep", _refuse("time.sleep: use asyncio.sleep or host.set_timer")),
        (threading.Thread, "start", _refuse("threads: use tasks or host.set_timer")),
    ]:
        setattr(owner, name, replacement)


def serve(options: Json, create_node: Callable[[Host], object]) -> None:
    """`options` has a `name` and any fields of the answer to `hello`.

    For a node without a disk, add `"caps": {"crash": False}`.
    """
    _patch_standard_library()
    cluster = _Cluster(options, create_node)
    with os.fdopen(os.dup(1), "wb") as answers:
        os.dup2(2, 1)  # also redirects loggers that already hold sys.stdout
        for line in sys.stdin.buffer:
            command, _ = _decode(line.decode())
            if command["command"] == "stop":
                break
            try:
                fields = cluster.answer(command)
            except Unsupported:
                fields = '"unsupported":true'
            except Exception as error:  # noqa: BLE001 (any failure is a finding)
                message = f"{type(error).__name__}: {error}\n{traceback.format_exc()}"
                fields = '"error":' + _encode({"message": message})
            sys.stdout.flush()
            sys.stderr.flush()
            answers.write(f'{{"id":{command["id"]},{fields}}}\n'.encode())
            answers.flush()
    for name in list(cluster.machines):
        cluster.discard(name)

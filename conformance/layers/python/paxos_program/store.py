"""Performs the operations of a store's clients, which overlap."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from dataclasses import dataclass

from paxos_host import HostLimit, Json, Request, Unsupported

from . import console
from .node import Node
from .request_queue import end_of_patience, rests_until
from .scheduler import scheduler
from .scripts import ScriptError

# A node with so many unanswered operations gets another only once the client's
# patience ends.
_MAX_OPERATIONS = 4


class Failed(Exception):
    """Raise it if an operation of a store cannot take effect."""


@dataclass
class Store:
    put: Callable[[Node, str], object]
    get: Callable[[Node], object]
    compare_and_set: Callable[[Node, str | None, str], bool] | None
    _open_count: int = 0
    _deadline_ms: float = 0

    def admit(self, request: Request, is_up: bool) -> bool:
        """Refuses an operation for which the node is not ready."""
        if request.does == "compare-and-set" and self.compare_and_set is None:
            raise Unsupported
        excess = self._open_count - _MAX_OPERATIONS
        if not is_up or (excess >= 0 and not rests_until(self._deadline_ms)):
            scheduler.host.report.event("failed", {"op": request.op})
            return False
        self._open_count += 1
        self._deadline_ms = end_of_patience(max(excess + 1, 0))
        return True

    def operate(self, node: Node, request: Request) -> None:
        try:
            kind, result = "returned", self._perform(node, request)
        except Exception as error:
            scheduler.stop_if_refused(error)
            if isinstance(error, (AssertionError, HostLimit)):
                raise
            scheduler.stop_if_adapter_mistake(error)
            has_failed = request.does == "read" or isinstance(error, Failed)
            kind, result = "failed" if has_failed else "unknown", {}
            console.notify(f"a {request.does} has ended with: {error!r}")
        finally:
            self._open_count -= 1
        node.report.event(kind, {"op": request.op, **result})

    def _perform(self, node: Node, request: Request) -> Json:
        if request.does == "write":
            _require_answer("put", self.put(node, request.value))
            if not node._wait_for_scripts():
                raise ScriptError("a script that `put` ran has failed")
            return {}
        if request.does == "compare-and-set" and self.compare_and_set:
            applied = self.compare_and_set(node, request.expected, request.value)
            if not isinstance(applied, bool):
                scheduler.fail(
                    TypeError(f"compare_and_set returned {applied!r}, no bool")
                )
            return {"applied": applied}
        value = self.get(node)
        _require_answer("get", value)
        if isinstance(value, (bytes, bytearray)):
            value = value.decode(errors="backslashreplace")
        return {"value": None if value == "" else value}


def _require_answer(name: str, result: object) -> None:
    """An operation that has only begun must not count as completed."""
    if isinstance(result, Awaitable) or hasattr(result, "add_done_callback"):
        problem = (
            f"{name} returned a {type(result).__name__}, but must wait for the answer"
        )
        advice = "Pass a coroutine to `asyncio.run`, and call a future's `result`"
        scheduler.fail(TypeError(f"{problem}. {advice}."))

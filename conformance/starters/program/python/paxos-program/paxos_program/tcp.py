"""Connections between nodes, on messages that may be lost, repeated or reordered.

What a program writes in one step is one numbered segment. Every message costs the search
a step, so an acknowledgement travels with data, or else only in answer to a retry. A
crashed node sends nothing, so a peer that stays silent is taken for dead.
"""

from __future__ import annotations

import errno
from base64 import b64decode, b64encode
from collections import Counter
from collections.abc import Callable
from typing import Any

from .addresses import Address, directory
from .messages import describe
from .ports import Port, find_listener, port_of
from .scheduler import scheduler
from .streams import Stream

_RETRY_MS = 1000
_MAX_RETRIES = 4
# How often an idle connection checks that its peer still exists.
_KEEPALIVE_MS = 15_000

Wire = dict[str, Any]
# The writes of one step, and how the sender then ends, if it does.
Segment = tuple[list[bytes], str]


class Connection(Stream):
    def __init__(
        self, node: str, name: str, is_dialer: bool, local: Address, remote: Address
    ) -> None:
        super().__init__(local, remote)
        self.node, self.name, self.is_dialer = node, name, is_dialer
        self.unsent: list[bytes] = []
        self.unsent_ending = ""
        self.unacknowledged: list[Segment] = []
        self.acknowledged_count = 0
        self.early: dict[int, Segment] = {}
        self.received_count = 0
        self.reported_count = 0
        self.needs_answer = False
        self.retry_count = 0
        self.request_kind = "http"

    def carry(self, data: bytes, ending: str) -> None:
        if self.is_connecting:
            self.break_off(0)  # it was closed before the peer could know of it
            return
        self.unsent += [data] if data else []
        self.unsent_ending = ending or self.unsent_ending
        tcp.to_flush[self] = None

    def flush(self) -> None:
        if self.is_broken:
            return
        writes, ending = self.unsent, self.unsent_ending
        self.unsent, self.unsent_ending = [], ""
        self.unacknowledged.append((writes, ending))
        # A dialer retries until it is acknowledged, which also fetches a lost reply.
        is_reply = not self.is_dialer and self.received_count > self.reported_count
        self.needs_answer = self.needs_answer or not is_reply
        shown = self.control("close" if ending else "open")
        if writes:
            shown = describe(b"".join(writes), self.request_kind)
        self.send("data", shown, self.unacknowledged[-1:])

    def retry(self) -> None:
        self.retry_count += 1
        if self.retry_count > _MAX_RETRIES and self.node != scheduler.host.id:
            self.reset()
        elif self.is_connecting:
            self.send("connect", self.control("connect"), [])
        else:
            self.needs_answer = True
            self.send_again("retry")

    def send_again(self, kind: str) -> None:
        shown = self.control(kind)
        if data := b"".join(b"".join(writes) for writes, _ in self.unacknowledged):
            shown["text"] += f": {describe(data)['text']}"
        self.send(kind, shown, self.unacknowledged)

    def control(self, kind: str) -> dict[str, str]:
        _, port = self.remote if self.is_dialer else self.local
        return _describe_control(kind, port)

    def send(self, kind: str, shown: dict[str, str], latest: list[Segment]) -> None:
        self.reported_count = self.received_count
        sent_count = self.acknowledged_count + len(self.unacknowledged)
        wire = {
            "tcp": kind,
            "connection": self.name,
            "dials": self.is_dialer,
            "from": self.local,
            "to": self.remote,
            "ack": self.received_count,
            "first": sent_count - len(latest),
            "segments": [
                [ending, *(b64encode(data).decode() for data in writes)]
                for writes, ending in latest
            ],
        }
        scheduler.host.send(self.node, {**shown, "wire": wire})
        tcp.watched[self] = None

    def reset(self) -> None:
        if self.is_dialer:
            tcp.known_listeners.discard((self.node, port_of(self.remote)))
        self.break_off(errno.ECONNREFUSED if self.is_connecting else errno.ECONNRESET)

    def establish(self) -> None:
        self.is_connecting = self.needs_answer = False
        self.retry_count = 0
        tcp.known_listeners.add((self.node, port_of(self.remote)))
        tcp.to_flush[self] = None  # even a silent connection must be accepted

    def on_segments(self, wire: Wire) -> None:
        self.retry_count = 0
        if (newly_acknowledged := wire["ack"] - self.acknowledged_count) > 0:
            del self.unacknowledged[:newly_acknowledged]
            self.acknowledged_count = wire["ack"]
        for number, (ending, *writes) in enumerate(wire["segments"], wire["first"]):
            if number >= self.received_count:
                self.early[number] = ([b64decode(data) for data in writes], ending)
        while self.received_count in self.early:
            self.receive(*self.early.pop(self.received_count))
            self.received_count += 1
        if self.early:
            self.needs_answer = True  # the answer fills the gap
        elif not self.unacknowledged:
            self.needs_answer = False
        tcp.watched[self] = None

    def acknowledge(self) -> None:
        self.needs_answer = self.needs_answer or bool(self.unacknowledged)
        self.send_again("ack")

    @property
    def is_finished(self) -> bool:
        return self.is_peer_gone or (self.is_closed and not self.needs_answer)


def _describe_control(kind: str, port: int) -> dict[str, str]:
    suffix = f" (port {port})" if port else ""
    return {"type": f"tcp-{kind}", "text": f"TCP {kind}{suffix}"}


class Tcp:
    def __init__(self) -> None:
        # These two are sets with a repeatable order.
        self.to_flush: dict[Connection, None] = {}
        self.watched: dict[Connection, None] = {}
        # Connecting to one of these takes no round trip. If it has gone, the connection
        # is reset, as when a server dies before it accepts.
        self.known_listeners: set[tuple[str, Port]] = set()
        # Survives a crash, so that a repeated message cannot open a connection again.
        self.ever_accepted: set[tuple[str, str]] = set()
        self._connections: dict[tuple[str, str, bool], Connection] = {}
        self._dial_counts: Counter[str] = Counter()
        self._timers: set[str] = set()

    def dial(self, node: str, local: Address, remote: Address) -> Connection:
        self._dial_counts[node] += 1
        number = self._dial_counts[node]
        name = f"{scheduler.host._incarnation}.{number}"
        if remote[1] and not local[1]:
            local = (local[0], directory.free_port(sum(self._dial_counts.values())))
        connection = Connection(node, name, True, local, remote)
        self._connections[node, name, True] = connection
        if (node, port_of(remote)) in self.known_listeners:
            connection.establish()
        else:
            connection.is_connecting = connection.needs_answer = True
            connection.send("connect", connection.control("connect"), [])
        return connection

    def on_message(self, sender: str, message: dict[str, Any]) -> None:
        wire = message["wire"]
        kind = wire["tcp"]
        if kind == "connect":
            is_open = find_listener(tuple(wire["to"])) is not None
            self._answer(sender, wire, "accept" if is_open else "reset")
            return
        key = (sender, wire["connection"], not wire["dials"])
        connection = self._connections.get(key)
        if kind == "accept":
            if connection and connection.is_connecting:
                connection.establish()
        elif kind == "reset":
            if connection:
                connection.reset()
        elif (connection := connection or self._accept(sender, wire)) is None:
            self._answer(sender, wire, "reset")
        elif not connection.is_broken:
            if kind == "data" and not message["type"].startswith("tcp-"):
                connection.request_kind = message["type"]
            connection.on_segments(wire)
            if kind == "retry":
                connection.acknowledge()
        elif kind == "retry":
            self._answer(sender, wire, "reset")

    def _accept(self, sender: str, wire: Wire) -> Connection | None:
        name = wire["connection"]
        if not wire["dials"] or (sender, name) in self.ever_accepted:
            return None
        self.ever_accepted.add((sender, name))  # a refusal is final too
        local, remote = tuple(wire["to"]), tuple(wire["from"])
        listener = find_listener(local)
        if listener is None:
            return None
        connection = Connection(sender, name, False, local, remote)
        self._connections[sender, name, False] = connection
        listener.connections.append(connection)
        return connection

    def _answer(self, sender: str, wire: Wire, kind: str) -> None:
        _, port = wire["to" if wire["dials"] else "from"]
        reply = {
            "tcp": kind,
            "connection": wire["connection"],
            "dials": not wire["dials"],
        }
        scheduler.host.send(sender, {**_describe_control(kind, port), "wire": reply})

    def finish_step(self) -> None:
        flushed, self.to_flush = self.to_flush, {}
        for connection in flushed:
            connection.flush()
        self.watched = {c: None for c in self.watched if not c.is_finished}
        is_waiting = any(connection.needs_answer for connection in self.watched)
        is_idle = any(not connection.needs_answer for connection in self.watched)
        self._keep_timer("tcp-retry", _RETRY_MS, is_waiting, lambda c: c.needs_answer)
        self._keep_timer(
            "tcp-keepalive", _KEEPALIVE_MS, is_idle, lambda c: not c.needs_answer
        )

    def _keep_timer(
        self, name: str, ms: int, is_needed: bool, is_due: Callable[[Connection], bool]
    ) -> None:
        def fire() -> None:
            self._timers.remove(name)
            for connection in list(filter(is_due, self.watched)):
                connection.retry()
            scheduler.run_step()

        if is_needed and name not in self._timers:
            self._timers.add(name)
            scheduler.host.set_timer(name, ms, fire)
        elif not is_needed and name in self._timers:
            self._timers.remove(name)
            scheduler.host.cancel_timer(name)


tcp = Tcp()

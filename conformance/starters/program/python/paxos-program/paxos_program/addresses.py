"""Host names, and which node an address belongs to. No real name is ever looked up."""

from __future__ import annotations

import re
import socket
import zlib
from collections.abc import Callable, Sequence
from typing import Any, Union

from .patching import Replacements
from .scheduler import scheduler

# A host and a port, or a Unix socket's path and 0.
Address = tuple[str, int]
Owner = Union[int, str]  # noqa: UP007 (for Python 3.9)
NodeOf = Callable[[str, int], Union[Owner, Sequence[Owner], None]]  # noqa: UP007

LOOPBACK = "127.0.0.1"
WILDCARDS = ("0.0.0.0", "::")
_BROADCAST = "255.255.255.255"
_KNOWN_NAMES = {"": "0.0.0.0", "localhost": LOOPBACK, "<broadcast>": _BROADCAST}
_NUMERIC = re.compile(r"\d+\.\d+\.\d+\.\d+|.*:.*")
_MULTICAST = re.compile(r"2(2[4-9]|3\d)\.|ff..:")
# Each node has a range of its own for the ports that the system would choose.
_FIRST_FREE_PORT = 33_000
PORTS_PER_NODE = 1000
_PORTS_PER_START = 101


def is_broadcast(ip: str) -> bool:
    return ip.endswith(".255")


def is_multicast(ip: str) -> bool:
    return _MULTICAST.match(ip) is not None


class Directory:
    node_of: NodeOf

    def __init__(self) -> None:
        self.hostname = "localhost"
        self._names = {LOOPBACK: "localhost"}
        self._senders: dict[Address, str] = {}

    def ip_of(self, host: str) -> str:
        if host in _KNOWN_NAMES or _NUMERIC.fullmatch(host):
            return _KNOWN_NAMES.get(host, host)
        digest = zlib.crc32(host.encode())
        ip = f"10.{digest >> 16 & 255}.{digest >> 8 & 255}.{digest % 254 + 1}"
        self._names[ip] = host
        return ip

    def name_of(self, host: str) -> str:
        return self._names.get(host, host)

    def source_ip(self, bound_ip: str, destination_ip: str) -> str:
        if bound_ip not in WILDCARDS and not is_multicast(bound_ip):
            return bound_ip
        if destination_ip.startswith("127.") or destination_ip == "::1":
            return "::1" if ":" in destination_ip else LOOPBACK
        return self.ip_of(self.hostname)

    def free_port(self, number: int) -> int:
        host = scheduler.host
        offset = (host._incarnation * _PORTS_PER_START + number) % PORTS_PER_NODE
        return _FIRST_FREE_PORT + host.nodes.index(host.id) * PORTS_PER_NODE + offset

    def note_sender(self, address: Address, node: str) -> None:
        self._senders[address] = node

    def find_nodes(self, address: Address) -> list[str]:
        host, port = address
        nodes = scheduler.host.nodes
        ip = self.ip_of(host) if port else host
        is_group = bool(port) and (is_broadcast(ip) or is_multicast(ip))
        sender = self._senders.get((ip, port))
        chooser = (port - _FIRST_FREE_PORT) // PORTS_PER_NODE
        if sender and nodes.index(sender) == chooser:
            return [sender]
        for spelling in dict.fromkeys([host, self.name_of(host), ip]):
            if owners := self._ask_adapter(spelling, port, is_group):
                return owners
        if is_group:
            return nodes
        if sender:
            return [sender]
        return [nodes[chooser]] if 0 <= chooser < len(nodes) else []

    def _ask_adapter(self, host: str, port: int, needs_list: bool) -> list[str]:
        try:
            answer = self.node_of(host, port)
        except (LookupError, ValueError):
            return []
        except Exception as error:  # noqa: BLE001 (the program must not catch it)
            scheduler.fail(error)
        if answer is None or isinstance(answer, (int, str)):
            answer = [] if answer is None or needs_list else [answer]
        nodes = enumerate(scheduler.host.nodes)
        return [name for index, name in nodes if index in answer or name in answer]


directory = Directory()


def _getaddrinfo(
    host: str | bytes | None,
    port: str | int | None,
    family: int = 0,
    type: int = 0,
    proto: int = 0,
    flags: int = 0,
) -> list[tuple[Any, ...]]:
    name = host.decode() if isinstance(host, bytes) else host
    if name is None:
        name = "" if flags & socket.AI_PASSIVE else "localhost"
    ip = directory.ip_of(name)
    if family == socket.AF_INET6:
        ip = {LOOPBACK: "::1", "0.0.0.0": "::"}.get(ip, ip)
    address: tuple[object, ...] = (ip, int(port or 0))
    found = socket.AF_INET
    if ":" in ip or family == socket.AF_INET6:
        found, address = socket.AF_INET6, (*address, 0, 0)
    protocols = {
        socket.SOCK_STREAM: socket.IPPROTO_TCP,
        socket.SOCK_DGRAM: socket.IPPROTO_UDP,
    }
    kinds = [kind for kind in protocols if type in (0, kind)]
    return [(found, kind, protocols[kind], "", address) for kind in kinds]


def _describe_host(host: str) -> tuple[str, list[str], list[str]]:
    return directory.name_of(host), [], [directory.ip_of(host)]


def _getnameinfo(address: Address, flags: int) -> tuple[str, str]:
    host, port = address[:2]
    return host if flags & socket.NI_NUMERICHOST else directory.name_of(host), str(port)


def install() -> Replacements:
    return [
        (socket.getaddrinfo, _getaddrinfo),
        (socket.gethostname, lambda: directory.hostname),
        (socket.gethostbyname, directory.ip_of),
        (socket.gethostbyname_ex, _describe_host),
        (socket.gethostbyaddr, _describe_host),
        (socket.getnameinfo, _getnameinfo),
    ]

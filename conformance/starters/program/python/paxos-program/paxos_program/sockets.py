"""The class that takes the place of `socket.socket`."""

from __future__ import annotations

import errno
import itertools
import os
import socket
import struct
from collections.abc import Iterable
from socket import socket as RealSocket
from typing import Any
from weakref import WeakValueDictionary

from . import ports
from .addresses import Address, directory, is_broadcast
from .patching import Replacements, do_nothing
from .scheduler import Condition, scheduler
from .streams import ABORT, CLOSE, SHUTDOWN, Stream, connect_directly, os_error
from .tcp import tcp

# No real descriptor is this high, so a system call on one fails.
FIRST_DESCRIPTOR = 1_000_000
_MAX_DATAGRAM_BYTES = 65_507
_BUFFER_BYTES = 212_992
_FAMILIES = (socket.AF_INET, socket.AF_INET6, socket.AF_UNIX)
_NO_LINGERING = struct.pack("ii", 1, 0)
_UNBOUND: Address = ("0.0.0.0", 0)

by_descriptor: WeakValueDictionary[int, Socket] = WeakValueDictionary()


class Socket:
    _is_open = False

    def __init__(
        self, family: int = -1, type: int = -1, proto: int = -1, fileno: Any = None
    ) -> None:
        scheduler.require_fiber("a socket")
        self.family = socket.AddressFamily(socket.AF_INET if family == -1 else family)
        self.type = socket.SocketKind(socket.SOCK_STREAM if type == -1 else type & 15)
        self.proto = max(proto, 0)
        self._is_stream = self.type == socket.SOCK_STREAM
        is_known_type = self._is_stream or self.type == socket.SOCK_DGRAM
        if self.family not in _FAMILIES or not is_known_type or fileno is not None:
            scheduler.stop_at_limit("a raw socket, or one that is made of a descriptor")
        self._timeout = socket.getdefaulttimeout()
        if type != -1 and type & getattr(socket, "SOCK_NONBLOCK", 0):
            self._timeout = 0.0
        self._options: dict[tuple[int, int], Any] = {}
        self._groups: set[str] = set()
        self._binding: ports.Binding | None = None
        self._stream: Stream | None = None
        self._default_destination: Address | None = None
        self._is_connect_unreported = False
        self._is_shut_down = False
        # `makefile` needs these two: a socket stays open until its files are closed.
        self._io_refs = 0
        self._closed = False
        numbers = itertools.count(FIRST_DESCRIPTOR)
        self._descriptor = next(n for n in numbers if n not in by_descriptor)
        self._is_open = True
        by_descriptor[self._descriptor] = self
        scheduler.process.resources[self] = None

    makefile: Any = RealSocket.makefile
    sendfile: Any = vars(RealSocket)["_sendfile_use_send"]
    _check_sendfile_params = vars(RealSocket)["_check_sendfile_params"]
    _decref_socketios = vars(RealSocket)["_decref_socketios"]
    set_inheritable = do_nothing

    def __getattr__(self, name: str) -> Any:
        if hasattr(RealSocket, name) and not name.startswith("_"):
            scheduler.stop_at_limit(f"socket.{name}")
        raise AttributeError(f"'socket' object has no attribute '{name}'")

    def __hash__(self) -> int:
        """Gives a set of sockets the same order in every run."""
        return self._descriptor

    def __repr__(self) -> str:
        return f"<socket.socket fd={self.fileno()}>"

    def __getstate__(self) -> None:
        raise TypeError("cannot pickle 'socket' object")

    def __enter__(self) -> Socket:  # noqa: PYI034 (for Python 3.9)
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def __del__(self) -> None:
        self._real_close()

    # Settings

    def fileno(self) -> int:
        return self._descriptor if self._is_open else -1

    def settimeout(self, seconds: float | None) -> None:
        self._require_open()
        if seconds is not None and seconds < 0:
            raise ValueError("Timeout value out of range")
        self._timeout = None if seconds is None else float(seconds)

    def gettimeout(self) -> float | None:
        return self._timeout

    timeout = property(gettimeout)

    def setblocking(self, blocks: bool) -> None:
        self.settimeout(None if blocks else 0)

    def getblocking(self) -> bool:
        return self._timeout != 0

    def get_inheritable(self) -> bool:
        return False

    def setsockopt(self, level: int, option: int, value: Any, length: int = 0) -> None:
        self._require_open()
        self._options[level, option] = value
        if (level, option) == (socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP):
            self._groups.add(socket.inet_ntoa(value[:4]))
        elif (level, option) == (socket.IPPROTO_IP, socket.IP_DROP_MEMBERSHIP):
            self._groups.discard(socket.inet_ntoa(value[:4]))
        elif (level, option) == (socket.IPPROTO_IPV6, socket.IPV6_JOIN_GROUP):
            self._groups.add(socket.inet_ntop(socket.AF_INET6, value[:16]))
        elif (level, option) == (socket.SOL_SOCKET, socket.SO_RCVTIMEO):
            scheduler.stop_at_limit("SO_RCVTIMEO. Use settimeout instead")

    def getsockopt(self, level: int, option: int, length: int = 0) -> Any:
        self._require_open()
        default = 0
        if level == socket.SOL_SOCKET:
            if option == socket.SO_ERROR and self._stream:
                return self._stream.take_errno()
            sizes = dict.fromkeys([socket.SO_RCVBUF, socket.SO_SNDBUF], _BUFFER_BYTES)
            default = {**sizes, socket.SO_TYPE: int(self.type)}.get(option, 0)
        return self._options.get((level, option), default)

    def _has_option(self, option: int) -> bool:
        return bool(self._options.get((socket.SOL_SOCKET, option)))

    # Addresses

    def _parse(self, address: Any) -> Address:
        """Keeps the host as the program wrote it, which is what `node_of` expects."""
        self._require_open()
        if self.family == socket.AF_UNIX:
            return os.fsdecode(address), 0
        if not isinstance(address, tuple) or len(address) < 2:
            raise TypeError(f"AF_INET address must be tuple, not {address!r}")
        host, port = os.fsdecode(address[0]), address[1].__index__()
        if not 0 <= port <= 65_535:
            raise OverflowError("port must be 0-65535.")
        return host, port

    def _resolve(self, address: Address) -> Address:
        host, port = address
        return (
            address if self.family == socket.AF_UNIX else (directory.ip_of(host), port)
        )

    def _show(self, address: Address) -> Any:
        if self.family == socket.AF_UNIX:
            return "" if address == _UNBOUND else address[0]
        return (*address, 0, 0) if self.family == socket.AF_INET6 else address

    def _source_towards(self, destination: Address) -> Address:
        ip, port = self._binding.address if self._binding else _UNBOUND
        if self.family == socket.AF_UNIX:
            return ip, port
        return directory.source_ip(ip, destination[0]), port

    def getsockname(self) -> Any:
        self._require_open()
        if self._stream:
            return self._show(self._stream.local)
        if self._default_destination:
            destination = self._resolve(self._default_destination)
            return self._show(self._source_towards(destination))
        return self._show(self._binding.address if self._binding else _UNBOUND)

    def getpeername(self) -> Any:
        self._require_open()
        if self._default_destination:
            return self._show(self._resolve(self._default_destination))
        stream = self._require_stream()
        if stream.is_connecting or stream.is_broken:
            raise os_error(errno.ENOTCONN)
        return self._show(stream.remote)

    def bind(self, address: Any) -> None:
        host, port = self._resolve(self._parse(address))
        if self._binding or self._stream:
            raise os_error(errno.EINVAL)
        if self.family != socket.AF_UNIX:
            port = port or ports.choose_port(self._is_stream)
        is_shared = self._has_option(socket.SO_REUSEPORT) or (
            self._has_option(socket.SO_REUSEADDR) and not self._is_stream
        )
        self._binding = ports.Binding((host, port), self._is_stream, is_shared)
        self._binding.groups = self._groups
        if self.family == socket.AF_UNIX and not host.startswith("\0"):
            os.close(os.open(host, os.O_CREAT | os.O_WRONLY))  # for a later unlink

    def _require_binding(self) -> ports.Binding:
        if self._binding is None:
            free = f"\0{ports.choose_port(False)}"
            self.bind(free if self.family == socket.AF_UNIX else ("", 0))
        assert self._binding
        return self._binding

    # Connections

    def listen(self, backlog: int = 0) -> None:
        self._require_open()
        if not self._is_stream or self._stream:
            raise os_error(errno.EINVAL if self._is_stream else errno.EOPNOTSUPP)
        self._require_binding().is_listening = True

    def accept(self) -> tuple[Socket, Any]:
        self._require_open()
        binding = self._binding
        if binding and binding.is_listening:
            self._wait(self.is_readable, "accept")
        if not (binding and binding.is_listening):
            raise os_error(errno.EINVAL)
        accepted = Socket(self.family, self.type, self.proto)
        accepted._stream = binding.connections.popleft()
        return accepted, self._show(accepted._stream.remote)

    def connect(self, address: Any) -> None:
        destination = self._parse(address)
        if not self._is_stream:
            self._default_destination = destination
            self._require_binding().only_sender = destination
            return
        if self._stream is None:
            self._stream = self._dial(destination)
            self._is_connect_unreported = True
            if self._timeout == 0 and self.family != socket.AF_UNIX:
                raise os_error(errno.EINPROGRESS)
        stream = self._stream
        if not self._is_connect_unreported:
            raise os_error(errno.EISCONN)
        if self._timeout == 0 and stream.is_connecting:
            is_unix = self.family == socket.AF_UNIX
            raise os_error(errno.EINPROGRESS if is_unix else errno.EALREADY)
        self._wait(lambda: not stream.is_connecting or not self._is_open, "connect")
        self._is_connect_unreported = False
        if stream.is_broken:
            self._stream = None
            raise os_error(stream.take_errno() or errno.ECONNABORTED)

    def _dial(self, destination: Address) -> Stream:
        nodes = ports.route(destination, is_stream=True)
        remote = self._resolve(destination)
        local = self._source_towards(remote)
        if nodes:
            return tcp.dial(nodes[0], local, remote)
        if remote[1] and not local[1]:
            local = (local[0], ports.choose_port(True))
        near, far = connect_directly(local, remote)
        if listener := ports.find_listener(remote):
            listener.connections.append(far)
        else:
            near.break_off(errno.ECONNREFUSED)
        return near

    def connect_ex(self, address: Any) -> int:
        try:
            self.connect(address)
        except OSError as error:
            return error.errno or errno.EAGAIN
        return 0

    def shutdown(self, how: int) -> None:
        self._require_open()
        if self._binding and self._binding.is_listening:
            self._binding.is_listening, self._is_shut_down = False, True
            return
        stream = self._require_stream()
        if stream.is_broken:
            raise os_error(errno.ENOTCONN)
        if how != socket.SHUT_WR:
            stream.has_read_all = True
        if how != socket.SHUT_RD:
            stream.end(SHUTDOWN)

    def close(self) -> None:
        self._closed = True
        if self._io_refs <= 0:
            self._real_close()

    def _real_close(self) -> None:
        if not self._is_open:
            return
        self._is_open = False
        by_descriptor.pop(self._descriptor, None)
        if self._binding:
            self._binding.close()
        if self._stream:
            linger = self._options.get((socket.SOL_SOCKET, socket.SO_LINGER))
            self._stream.end(ABORT if linger == _NO_LINGERING else CLOSE)

    # Waiting

    def _require_open(self) -> None:
        if not self._is_open:
            raise os_error(errno.EBADF)

    def _require_stream(self, number: int = errno.ENOTCONN) -> Stream:
        self._require_open()
        if self._stream is None:
            raise os_error(number)
        return self._stream

    def is_readable(self) -> bool:
        if not self._is_open or self._is_shut_down:
            return True
        if self._stream:
            return self._stream.is_readable()
        binding = self._binding
        return binding is not None and bool(binding.connections or binding.datagrams)

    def is_writable(self) -> bool:
        if self._stream:
            return not self._stream.is_connecting
        return not (self._binding and self._binding.is_listening)

    def _wait(self, condition: Condition, kind: str, flags: int = 0) -> None:
        seconds = 0 if flags & socket.MSG_DONTWAIT else self._timeout
        if not scheduler.wait(condition, seconds, kind):
            if seconds == 0:
                raise os_error(errno.EAGAIN)
            raise socket.timeout("timed out")  # noqa: UP041 (for Python 3.9)
        self._require_open()

    # Receiving

    def recv(self, size: int, flags: int = 0) -> bytes:
        self._require_open()
        if size < 0:
            raise ValueError("negative buffersize in recv")
        if not self._is_stream:
            return self.recvfrom(size, flags)[0]
        stream = self._require_stream()
        if size == 0:
            return b""
        self._wait(self.is_readable, "recv", flags)
        peeks = bool(flags & socket.MSG_PEEK)
        data = stream.read(size, peeks)
        while flags & socket.MSG_WAITALL and not peeks and len(data) < size:
            if self._timeout is None:
                scheduler.wait(self.is_readable)
            if not stream.inbox:
                break
            data += stream.read(size - len(data), peeks)
        return data

    def recvfrom(self, size: int, flags: int = 0) -> tuple[bytes, Any]:
        if self._is_stream:
            return self.recv(size, flags), None
        self._require_open()
        self._wait(self.is_readable, "recv", flags)
        datagrams = self._require_binding().datagrams
        data, source = datagrams[0] if flags & socket.MSG_PEEK else datagrams.popleft()
        return data[:size], self._show(source)

    def recvfrom_into(self, buffer: Any, nbytes: int = 0, flags: int = 0) -> Any:
        view = memoryview(buffer).cast("B")
        data, source = self.recvfrom(nbytes or len(view), flags)
        view[: len(data)] = data
        return len(data), source

    def recv_into(self, buffer: Any, nbytes: int = 0, flags: int = 0) -> int:
        return int(self.recvfrom_into(buffer, nbytes, flags)[0])

    # Sending

    def send(self, data: Any, flags: int = 0) -> int:
        content = _as_bytes(data)
        if self._is_stream:
            stream = self._require_stream(errno.EPIPE)
            self._wait(self.is_writable, "connect", flags)
            stream.write(content)
            return len(content)
        self._require_open()
        if self._default_destination is None:
            raise os_error(errno.EDESTADDRREQ)
        return self._send_datagram(content, self._default_destination)

    def sendall(self, data: Any, flags: int = 0) -> None:
        self.send(data, flags)

    def sendto(self, data: Any, *flags_and_address: Any) -> int:
        if self._is_stream:
            return self.send(data)
        return self._send_datagram(_as_bytes(data), self._parse(flags_and_address[-1]))

    def sendmsg(
        self,
        buffers: Iterable[Any],
        ancdata: object = (),
        flags: int = 0,
        address: Any = None,
    ) -> int:
        data = b"".join(buffers)
        return self.sendto(data, address) if address else self.send(data, flags)

    def _send_datagram(self, data: bytes, address: Address) -> int:
        destination = self._resolve(address)
        if len(data) > _MAX_DATAGRAM_BYTES:
            raise os_error(errno.EMSGSIZE)
        if is_broadcast(destination[0]) and not self._has_option(socket.SO_BROADCAST):
            raise os_error(errno.EACCES)
        self._require_binding()
        nodes = ports.route(address, is_stream=False)
        ports.send_datagram(data, self._source_towards(destination), destination, nodes)
        return len(data)


def _as_bytes(data: Any) -> bytes:
    if isinstance(data, str):
        raise TypeError("a bytes-like object is required, not 'str'")
    return data if type(data) is bytes else bytes(memoryview(data))


def _socketpair(
    family: int = socket.AF_UNIX, type: int = socket.SOCK_STREAM, proto: int = 0
) -> tuple[Socket, Socket]:
    one, other = Socket(family, type, proto), Socket(family, type, proto)
    if one._is_stream:
        one._stream, other._stream = connect_directly(_UNBOUND, _UNBOUND)
    else:
        scheduler.stop_at_limit("a pair of datagram sockets")
    return one, other


def install() -> Replacements:
    return [(RealSocket, Socket), (socket.socketpair, _socketpair)]

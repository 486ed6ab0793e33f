"""Usage: probe.py OWN_PORT PEER_PORT

Reads one operation per line, such as `recv 2`, and prints what it saw. An operation is a
method of `Probe`, and acts on a file or on the newest socket.
"""

from __future__ import annotations

import errno
import itertools
import select
import selectors
import socket
import struct
import sys
import threading
import time
from pathlib import Path

from files import FileProbe

Sockets = list[socket.socket]

OWN, PEER = (("127.0.0.1", int(port)) for port in sys.argv[1:3])
ERROR_NAMES = {
    errno.EADDRINUSE: "in use",
    errno.EAGAIN: "would block",
    errno.EBADF: "closed",
    errno.ECONNREFUSED: "refused",
    errno.ECONNRESET: "reset",
    errno.EEXIST: "exists",
    errno.EINVAL: "invalid",
    errno.EISDIR: "is a folder",
    errno.EISCONN: "connected",
    errno.EMSGSIZE: "too long",
    errno.ENOENT: "missing",
    errno.ENOTCONN: "not connected",
    errno.ENOTDIR: "not a folder",
    errno.ENOTEMPTY: "not empty",
    errno.EPIPE: "broken pipe",
    errno.ETIMEDOUT: "unreachable",
}
METHODS = {"in": "in_folder", "newest": "newest_file"}


def name_of(error: OSError) -> str:
    if error.errno is None and isinstance(error, socket.timeout):
        return "timeout"
    return ERROR_NAMES.get(error.errno or 0, repr(error))


def pattern(size: int) -> bytes:
    return (bytes(range(251)) * (size // 251 + 1))[:size]


class Probe(FileProbe):
    def __init__(self) -> None:
        self.listeners: Sockets = []
        self.sockets: Sockets = []
        self.sender = PEER

    @property
    def newest(self) -> socket.socket:
        return self.sockets[-1]

    def swap(self) -> None:
        self.sockets.reverse()

    def exit(self) -> None:
        sys.exit()

    def listen(self) -> None:
        self.listeners.append(socket.create_server(OWN))

    def unlisten(self) -> None:
        self.listeners.pop().close()

    def accept(self, timeout_ms: str = "") -> None:
        self.listeners[-1].settimeout(int(timeout_ms) / 1000 if timeout_ms else None)
        self.sockets.append(self.listeners[-1].accept()[0])

    def connect(self, target: str = "peer") -> None:
        self.sockets.append(socket.create_connection(OWN if target == "self" else PEER))

    def connect_within(self, ms: str) -> None:
        self.sockets.append(socket.create_connection(PEER, int(ms) / 1000))

    def connect_until_error(self) -> None:
        for attempt in itertools.count():
            socket.create_connection(PEER).close()
            time.sleep(0.002 * 2**attempt)

    def listen_unix(self) -> None:
        path = f"{OWN[1]}.sock"
        Path(path).unlink(missing_ok=True)
        self.listeners.append(socket.create_server(path, family=socket.AF_UNIX))

    def connect_unix(self) -> None:
        self.sockets.append(socket.socket(socket.AF_UNIX))
        self.newest.connect(f"{PEER[1]}.sock")

    def call(self) -> str:
        self.connect()
        self.send("hello")
        return self.recv("99")

    def send(self, text: str = "") -> None:
        self.newest.sendall(text.encode())

    def send_until_error(self) -> None:
        for attempt in itertools.count():
            self.send("x")
            time.sleep(0.002 * 2**attempt)

    def send_pattern(self, size: str) -> None:
        self.newest.sendall(pattern(int(size)))

    def recv(self, size: str) -> str:
        return self.newest.recv(int(size)).decode() or "eof"

    def recv_pattern(self, size: str) -> str:
        with self.newest.makefile("rb") as file:
            return "ok" if file.read(int(size)) == pattern(int(size)) else "damaged"

    def drain(self) -> str:
        """Returns all that arrives, and how the stream ends."""
        text = ""
        try:
            while data := self.newest.recv(99):
                text += data.decode()
        except OSError as error:
            return f"{text}, {name_of(error)}"
        return f"{text}, eof"

    def timeout(self, ms: str = "") -> None:
        self.newest.settimeout(int(ms) / 1000 if ms else None)

    def shutdown(self) -> None:
        self.newest.shutdown(socket.SHUT_WR)

    def close(self) -> None:
        self.newest.close()

    def abort(self) -> None:
        self.newest.setsockopt(
            socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0)
        )
        self.close()

    def ports(self) -> str:
        names = {OWN[1]: "own", PEER[1]: "peer"}
        local, remote = self.newest.getsockname()[1], self.newest.getpeername()[1]
        return f"{names.get(local, 'other')} to {names.get(remote, 'other')}"

    def udp(self, kind: str = "") -> None:
        self.sockets.append(socket.socket(type=socket.SOCK_DGRAM))
        if kind == "bound":
            self.newest.bind(OWN)
        if kind == "connected":
            self.newest.connect(PEER)

    def udp_many(self, count: str) -> None:
        for _ in range(int(count)):
            with socket.socket(type=socket.SOCK_DGRAM) as another:
                another.bind(("127.0.0.1", 0))

    def sendto(self, text: str = "") -> None:
        """Sends to the sender of the latest datagram, or else to the peer."""
        self.newest.sendto(text.encode(), self.sender)

    def recvfrom(self, size: str) -> str:
        data, self.sender = self.newest.recvfrom(int(size))
        return f"[{data.decode()}] from {'peer' if self.sender == PEER else 'other'}"

    # The remaining operations have no counterpart in Go.

    def select(self, timeout_ms: str = "") -> str:
        timeout = int(timeout_ms) / 1000 if timeout_ms else None
        ready = select.select(self.listeners + self.sockets, [], [], timeout)[0]
        return (
            " ".join("listener" if each in self.listeners else "data" for each in ready)
            or "none"
        )

    def poll(self) -> str:
        poller = select.poll()
        poller.register(self.newest, select.POLLIN)
        [(_, events)] = poller.poll()
        return "hung up" if events & select.POLLHUP else "readable"

    def select_while_registering(self) -> str:
        selector = selectors.DefaultSelector()
        threading.Timer(
            0.02, selector.register, [self.newest, selectors.EVENT_READ]
        ).start()
        return str(len(selector.select()))

    def udp_at(self, ip: str, port: str) -> None:
        self.udp()
        self.newest.bind((ip, (OWN if port == "own" else PEER)[1]))

    def sendto_own(self, text: str, ip: str = "127.0.0.1") -> None:
        self.newest.sendto(text.encode(), (ip, OWN[1]))

    def connect_udp(self) -> None:
        self.newest.connect(PEER)

    def connect_nonblocking(self) -> None:
        self.sockets.append(socket.socket())
        self.newest.setblocking(False)
        code = self.newest.connect_ex(PEER)
        if code == errno.EINPROGRESS:
            select.select([], [self.newest], [])
            code = self.newest.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
        if code:
            raise OSError(code, "connect")

    def connect_again(self) -> None:
        self.newest.connect(PEER)

    def tcp(self) -> None:
        self.sockets.append(socket.socket())

    def peek(self, size: str) -> str:
        return self.newest.recv(int(size), socket.MSG_PEEK).decode()

    def recv_all(self, size: str) -> str:
        return self.newest.recv(int(size), socket.MSG_WAITALL).decode()

    def forget(self) -> None:
        """Leaves the socket to the garbage collector."""
        self.sockets.pop()

    def close_and_write_file(self, text: str) -> None:
        with self.newest.makefile("w") as file:
            self.close()
            file.write(text)

    def call_with_asyncio(self) -> str:
        import asyncio  # slow to load, and few scenarios need it

        async def call() -> bytes:
            reader, writer = await asyncio.open_connection(*PEER)
            writer.write(b"ab")
            writer.write_eof()
            try:
                return await reader.read()
            finally:
                writer.close()

        return asyncio.run(call()).decode()

    def interrupt_recv(self) -> str:
        threading.Timer(0.02, self.newest.shutdown, [socket.SHUT_RDWR]).start()
        return self.recv("9")


def main() -> None:
    probe = Probe()
    for line in sys.stdin:
        operation, *arguments = line.split()
        try:
            result = (
                getattr(probe, METHODS.get(operation, operation))(*arguments) or "ok"
            )
        except OSError as error:
            result = name_of(error)
        print(result, flush=True)


if __name__ == "__main__":
    main()

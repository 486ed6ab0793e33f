"""Asks Linux to refuse what C code could otherwise do behind the simulation's back.

Landlock keeps a node's changes within its folder. It does not see a file's attributes,
and on most kernels neither UDP nor signals, so a seccomp filter refuses those calls.
"""

from __future__ import annotations

import errno
import os
import struct
import sys
from os import open as real_open
from typing import Any

Instructions = list[bytes]
Calls = dict[str, tuple[Any, ...]]

# The filter lets a change of attributes pass if it names this folder descriptor, which
# the kernel ignores beside an absolute path. The layer does so for the node's own files.
CHECKED_PATH = 999_999

_NO_NEW_PRIVILEGES = 38

_CREATE_RULESET, _ADD_RULE, _RESTRICT_SELF = 444, 445, 446
_ASK_VERSION = _BENEATH_PATH = 1
# An older Landlock refuses every rename between folders.
_FIRST_USABLE_VERSION, _FIRST_VERSION_WITH_TRUNCATION = 2, 3
_WRITE, _TRUNCATE = 1 << 1, 1 << 14
_CHANGE_ENTRIES = sum(1 << bit for bit in range(4, 14))
_HARMLESS_DEVICES = ("/dev/null", "/dev/zero")

_MACHINES = ("x86_64", "aarch64")
_ARCHITECTURES = (0xC000003E, 0xC00000B7)
# The numbers of system calls, on each of the machines that has them.
_SECCOMP = (317, 277)
_REFUSED_CALLS: Calls = {
    # A socket may be created, because libraries then name the address that is refused.
    "connect": (42, 203),
    "bind": (49, 200),
    "listen": (50, 201),
    "sendto": (44, 206),
    "sendmsg": (46, 211),
    "sendmmsg": (307, 269),
    "io_uring_setup": (425, 425),
    "kill": (62, 129),
    "tkill": (200, 130),
    "tgkill": (234, 131),
    "rt_sigqueueinfo": (129, 138),
    "rt_tgsigqueueinfo": (297, 240),
    "pidfd_send_signal": (424, 424),
    "chmod": (90, None),
    "fchmod": (91, 52),
    "chown": (92, None),
    "fchown": (93, 55),
    "lchown": (94, None),
    "utime": (132, None),
    "utimes": (235, None),
    "futimesat": (261, None),
}
_CHECKED_CALLS: Calls = {
    "fchmodat": (268, 53),
    "fchmodat2": (452, 452),
    "fchownat": (260, 54),
    "utimensat": (280, 88),
}
# Programs expect that a file system may lack extended attributes.
_UNSUPPORTED_CALLS: Calls = {
    "setxattr": (188, 5),
    "lsetxattr": (189, 6),
    "fsetxattr": (190, 7),
    "setxattrat": (463, 463),
    "removexattr": (197, 14),
    "lremovexattr": (198, 15),
    "fremovexattr": (199, 16),
    "removexattrat": (466, 466),
}

_SET_FILTER, _KEEP_SPECULATION = 1, 4
_LOAD, _JUMP_IF_EQUAL, _RETURN = 0x20, 0x15, 0x06
_NUMBER_OFFSET, _ARCHITECTURE_OFFSET, _FIRST_ARGUMENT_OFFSET = 0, 4, 16
_ALLOW, _FAIL = 0x7FFF0000, 0x00050000


def _instruction(code: int, operand: int, skipped_unless_equal: int = 0) -> bytes:
    return struct.pack("HBBI", code, 0, skipped_unless_equal, operand)


def _if_equal(value: int, body: Instructions) -> Instructions:
    return [_instruction(_JUMP_IF_EQUAL, value, len(body)), *body]


def _build_filter(machine: int) -> Instructions:
    allow = [_instruction(_RETURN, _ALLOW)]
    refuse = [_instruction(_RETURN, _FAIL | errno.EACCES)]
    lack = [_instruction(_RETURN, _FAIL | errno.ENOTSUP)]
    check = [
        _instruction(_LOAD, _FIRST_ARGUMENT_OFFSET),
        *_if_equal(CHECKED_PATH, allow),
        *refuse,
    ]
    rules = [_instruction(_LOAD, _NUMBER_OFFSET)]
    for calls, answer in [
        (_REFUSED_CALLS, refuse),
        (_CHECKED_CALLS, check),
        (_UNSUPPORTED_CALLS, lack),
    ]:
        for numbers in calls.values():
            if (number := numbers[machine]) is not None:
                rules += _if_equal(number, answer)
    return [
        _instruction(_LOAD, _ARCHITECTURE_OFFSET),
        *_if_equal(_ARCHITECTURES[machine], rules + allow),
        *refuse,
    ]


class Kernel:
    def __init__(self) -> None:
        self.folder = ""
        self._ctypes: Any = None
        self._libc: Any = None
        self._landlock_version = 0
        self._has_filter = False

    @property
    def confines(self) -> bool:
        has_landlock = self._landlock_version >= _FIRST_VERSION_WITH_TRUNCATION
        return has_landlock and self._has_filter

    @property
    def may_refuse(self) -> bool:
        return self._has_filter or self._landlock_version >= _FIRST_USABLE_VERSION

    def filter_calls(self) -> None:
        """Applies to this thread, and to all processes and threads that it starts."""
        is_known = os.uname().machine in _MACHINES and sys.maxsize > 2**32
        if sys.platform != "linux" or not is_known:
            return
        try:
            import ctypes
        except ImportError:  # Python was built without it
            return
        self._ctypes, self._libc = ctypes, ctypes.CDLL(None, use_errno=True)
        if self._libc.prctl(*map(ctypes.c_long, (_NO_NEW_PRIVILEGES, 1, 0, 0, 0))):
            return
        machine = _MACHINES.index(os.uname().machine)
        instructions = _build_filter(machine)
        code = ctypes.create_string_buffer(b"".join(instructions))
        program = struct.pack("HP", len(instructions), ctypes.addressof(code))
        arguments = (_SET_FILTER, _KEEP_SPECULATION, program)
        self._has_filter = self._call(_SECCOMP[machine], *arguments) == 0
        self._landlock_version = self._call(_CREATE_RULESET, 0, 0, _ASK_VERSION)

    def confine_to(self, folder: str) -> None:
        """Applies as `filter_calls` does, and cannot be undone or widened."""
        self.folder = os.path.realpath(folder)
        if self._landlock_version < _FIRST_USABLE_VERSION:
            return
        changes = _WRITE | _CHANGE_ENTRIES
        if self._landlock_version >= _FIRST_VERSION_WITH_TRUNCATION:
            changes |= _TRUNCATE
        handled = struct.pack("Q", changes)
        ruleset = self._require(_CREATE_RULESET, handled, len(handled), 0)
        rights = {folder: changes, **dict.fromkeys(_HARMLESS_DEVICES, _WRITE)}
        for path, allowed in rights.items():
            descriptor = real_open(path, vars(os)["O_PATH"])
            rule = struct.pack("=Qi", allowed, descriptor)
            self._require(_ADD_RULE, ruleset, _BENEATH_PATH, rule, 0)
            os.close(descriptor)
        self._require(_RESTRICT_SELF, ruleset, 0)
        os.close(ruleset)

    def _call(self, *arguments: int | bytes) -> int:
        words = (self._ctypes.c_long(a) if isinstance(a, int) else a for a in arguments)
        return int(self._libc.syscall(*words))

    def _require(self, *arguments: int | bytes) -> int:
        if (result := self._call(*arguments)) < 0:
            number = self._ctypes.get_errno()
            raise OSError(number, os.strerror(number))
        return result


kernel = Kernel()

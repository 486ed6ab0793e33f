"""Usage: old_kernel.py [COMMAND...]

Runs the command as on a kernel without Landlock and seccomp. Without a command, the exit
status says whether this kernel can confine a node.
"""

import ctypes
import errno
import os
import platform
import struct
import sys

CREATE_RULESET, FIRST_SUFFICIENT_LANDLOCK = 444, 3
SECCOMP = {"x86_64": 317, "aarch64": 277}[platform.machine()]
LOAD, JUMP_IF_EQUAL, RETURN = 0x20, 0x15, 0x06
ALLOW, FAIL = 0x7FFF0000, 0x00050000
NO_NEW_PRIVILEGES, SET_FILTER = 38, 1

libc = ctypes.CDLL(None)
if len(sys.argv) == 1:
    sys.exit(libc.syscall(CREATE_RULESET, None, 0, 1) < FIRST_SUFFICIENT_LANDLOCK)

instructions = [
    (LOAD, 0, 0, 0),
    (JUMP_IF_EQUAL, 2, 0, CREATE_RULESET),
    (JUMP_IF_EQUAL, 1, 0, SECCOMP),
    (RETURN, 0, 0, ALLOW),
    (RETURN, 0, 0, FAIL | errno.ENOSYS),
]
code = ctypes.create_string_buffer(
    b"".join(struct.pack("HBBI", *each) for each in instructions)
)
program = struct.pack("HP", len(instructions), ctypes.addressof(code))
libc.prctl(NO_NEW_PRIVILEGES, 1, 0, 0, 0)
libc.syscall(SECCOMP, SET_FILTER, 0, program)
os.execvp(sys.argv[1], sys.argv[1:])

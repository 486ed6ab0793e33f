"""The probe's operations on files, which ../file-scenarios.ts lists."""

from __future__ import annotations

import fcntl
import os
import shutil
import stat
import tempfile
import time
from functools import partial
from pathlib import Path


def locate(path: str) -> Path:
    if path.startswith("$"):
        return Path(os.environ["PROBE_FOLDER"], path[1:])
    return Path(os.path.abspath(path[1:]) if path.startswith("%") else path)


def put(path: str, mode: str, text: str = "") -> None:
    with open(locate(path), mode) as file:
        file.write(text)


class FileProbe:
    def write(self, path: str, text: str) -> None:
        locate(path).write_text(text)

    def append(self, path: str, text: str) -> None:
        put(path, "a", text)

    def update(self, path: str, text: str) -> None:
        put(path, "r+", text)

    def create(self, path: str) -> None:
        put(path, "x")

    def replace(self, path: str, text: str) -> None:
        folder = locate(path).parent
        with tempfile.NamedTemporaryFile("w", dir=folder, delete=False) as file:
            file.write(text)
            file.flush()
            os.fsync(file.fileno())
        os.replace(file.name, locate(path))

    def truncate(self, path: str) -> None:
        os.truncate(locate(path), 1)

    def read(self, path: str) -> str:
        return locate(path).read_text()

    def stat(self, path: str) -> str:
        status = locate(path).stat()
        return "folder" if stat.S_ISDIR(status.st_mode) else f"file of {status.st_size}"

    def list(self, path: str) -> str:
        return " ".join(sorted(os.listdir(locate(path)))) or "nothing"

    def glob(self, pattern: str) -> str:
        folder, _, rest = pattern.partition("/")
        return " ".join(sorted(found.name for found in locate(folder).glob(rest)))

    def mkdir(self, path: str) -> None:
        locate(path).mkdir()

    def remove(self, path: str) -> None:
        locate(path).unlink()

    def rmdir(self, path: str) -> None:
        locate(path).rmdir()

    def remove_all(self, path: str) -> None:
        shutil.rmtree(locate(path))

    def rename(self, source: str, target: str) -> None:
        locate(source).rename(locate(target))

    def link(self, source: str, target: str) -> None:
        os.link(locate(source), locate(target))

    def chdir(self, path: str) -> None:
        os.chdir(locate(path))

    def mkfifo(self, path: str) -> None:
        os.mkfifo(locate(path))

    def chmod(self, path: str, mode: str) -> None:
        locate(path).chmod(int(mode, 8))

    def fchmod(self, path: str, mode: str) -> None:
        with open(locate(path)) as file:
            os.fchmod(file.fileno(), int(mode, 8))

    def mode(self, path: str) -> str:
        return f"{stat.S_IMODE(locate(path).stat().st_mode):o}"

    def sleep(self, ms: str) -> None:
        time.sleep(int(ms) / 1000)

    def age(self, path: str) -> str:
        return str(round(time.time() - os.path.getmtime(locate(path))))

    def backdate(self, path: str) -> None:
        os.utime(locate(path), (time.time() - 3600,) * 2)

    def newest_file(self, folder: str) -> str:
        return max(locate(folder).iterdir(), key=os.path.getmtime).name

    def lock(self, path: str) -> None:
        descriptor = os.open(locate(path), os.O_RDWR | os.O_CREAT)
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)

    def in_folder(self, folder: str, operation: str, name: str, more: str = "") -> str:
        start = os.open(locate(folder), os.O_RDONLY)
        opener = partial(os.open, dir_fd=start)
        if operation == "read":
            with open(name, opener=opener) as file:
                return file.read()
        if operation == "write":
            with open(name, "w", opener=opener) as file:
                file.write(more)
        elif operation == "rename":
            os.rename(name, more, src_dir_fd=start, dst_dir_fd=start)
        else:
            getattr(os, operation)(name, dir_fd=start)
        return "ok"

"""Compiles the program's files once for all starts, and pauses loops that only poll."""

from __future__ import annotations

import ast
import builtins
import functools
import glob
import importlib
import os
import sys
from importlib.machinery import SourceFileLoader
from io import open_code
from types import CodeType, FrameType

from .patching import Replacements, override
from .processes import Namespace
from .scheduler import scheduler

_LOOP_HOOK = "__paxos_loop__"
_LOOPS_PER_CHECK = 50
# A loop that changes its variables may be computing, and so runs for longer.
_MAX_CHANGING_LOOPS = 10_000
_POLL_SECONDS = (0.05, 0.1, 0.2, 0.5)

_get_library_code = SourceFileLoader.get_code
_library_folders: tuple[str, ...] = ()
compiled: dict[str, CodeType] = {}


def find_libraries(program_folder: str) -> None:
    global _library_folders
    installed = [
        folder
        for folder in map(os.path.abspath, sys.path)
        if folder != program_folder and glob.glob(glob.escape(folder) + "/*.*-info")
    ]
    standard = os.path.dirname(os.__file__)
    _library_folders = tuple(folder + os.sep for folder in [standard, *installed])


def is_library(path: str) -> bool:
    return path.startswith(_library_folders) or path.startswith("<frozen")


def is_importing_library() -> bool:
    frame: FrameType | None = sys._getframe()
    while frame and frame.f_code.co_name != "<module>":
        frame = frame.f_back
    return frame is not None and is_library(frame.f_code.co_filename)


def list_libraries(module_names: list[str]) -> list[str]:
    files = {name: getattr(sys.modules[name], "__file__", "") for name in module_names}
    return [name for name, file in files.items() if file and is_library(file)]


def preload(libraries: list[str], files: list[str]) -> None:
    """Does in the parent process what each start would otherwise repeat."""
    imports = [functools.partial(importlib.import_module, name) for name in libraries]
    for load in imports + [functools.partial(compile_file, file) for file in files]:
        try:
            load()
        except Exception:  # noqa: BLE001, S112 (each start then loads it for itself)
            continue


class _LoopMarker(ast.NodeTransformer):
    def visit_While(self, loop: ast.While) -> ast.While:
        self.generic_visit(loop)
        call = ast.Expr(ast.Call(ast.Name(_LOOP_HOOK, ast.Load()), [], []))
        loop.body.insert(0, ast.copy_location(call, loop.test))
        return loop


def compile_file(path: str) -> CodeType:
    if path not in compiled:
        with open_code(path) as file:
            tree = _LoopMarker().visit(ast.parse(file.read(), path))
        ast.fix_missing_locations(tree)
        compiled[path] = compile(tree, path, "exec", dont_inherit=True)
    return compiled[path]


def _get_code(loader: SourceFileLoader, name: str) -> CodeType | None:
    if not _library_folders or is_library(loader.path):
        return _get_library_code(loader, name)
    Namespace.module_names.add(name)
    return compile_file(loader.path)


def _count_loop() -> None:
    """Runs in each turn of a `while` loop. A real thread could be paused here too."""
    fiber = scheduler.current
    if fiber is None:
        return
    fiber.loop_count += 1
    if fiber.loop_count % _LOOPS_PER_CHECK:
        return
    variables = sys._getframe(1).f_locals.values()
    counters = [value for value in variables if type(value) is int]
    is_changing, fiber.loop_state = counters != fiber.loop_state, counters
    if is_changing and fiber.loop_count < _MAX_CHANGING_LOOPS:
        return
    if not fiber.poll_count:
        scheduler.progress += 1
    seen = scheduler.progress
    seconds = _POLL_SECONDS[min(fiber.poll_count, len(_POLL_SECONDS) - 1)]
    fiber.loop_count, fiber.poll_count = 0, fiber.poll_count + 1
    scheduler.pause(lambda: scheduler.progress > seen, seconds, "poll")


def install() -> Replacements:
    sys.dont_write_bytecode = True
    override(SourceFileLoader, get_code=_get_code)
    override(builtins, **{_LOOP_HOOK: _count_loop})
    return []

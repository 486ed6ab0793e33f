"""Tells a program's own errors from those that the test's faults explain."""

from __future__ import annotations

import asyncio
import concurrent.futures
import contextlib
import re
import socket
import struct
import sys
import traceback
from weakref import WeakValueDictionary

from .libraries import is_library
from .processes import Namespace
from .tracebacks import find_program_name, is_adapter, list_chain

# Before Python 3.11, these are different classes.
_TIMEOUTS = (
    TimeoutError,
    socket.timeout,
    asyncio.TimeoutError,
    concurrent.futures.TimeoutError,
)
# `pickle.loads` raises EOFError if the peer closes without an answer.
_NETWORK_ERRORS = (ConnectionError, EOFError, *_TIMEOUTS)
_MISTAKES = (ArithmeticError, AttributeError, LookupError, NameError, TypeError)
_FIELDS_OF_REPLIES = ("code", "status", "response", "faultCode")
_PARSE_ERRORS = (ValueError, EOFError, SyntaxError, struct.error)
_NAME_OF_PARSE_ERROR = re.compile("Decod|Pars|Unpickl|Unpack")

# By their ids. A strong reference would keep the sockets of their frames open.
_after_lost_call: WeakValueDictionary[int, BaseException] = WeakValueDictionary()


def mark_as_following_lost_call(error: BaseException) -> None:
    """The mark stays with the error, which a future may raise again in another thread."""
    for link in list_chain(error):
        with contextlib.suppress(TypeError):  # a built-in class, which needs no mark
            _after_lost_call[id(link)] = link


def is_failure(error: BaseException) -> bool:
    """An exit, an interrupt and a cancellation are none."""
    requests = (SystemExit, KeyboardInterrupt, GeneratorExit, asyncio.CancelledError)
    return not isinstance(error, requests)


def is_from_adapter(error: BaseException) -> bool:
    """An assertion is about the program, even if the adapter makes it."""
    frames = traceback.walk_tb(error.__traceback__)
    paths = [frame.f_code.co_filename for frame, _ in frames]
    is_in_adapter = any(map(is_adapter, paths)) and not any(
        map(find_program_name, paths)
    )
    return is_in_adapter and not isinstance(error, AssertionError)


def is_adapter_mistake(error: BaseException) -> bool:
    """Another error of a request may come from a peer's reply."""
    return is_from_adapter(error) and isinstance(error, _MISTAKES)


def is_parse_error(error: BaseException) -> bool:
    """Empty JSON is none, since only the end of a connection leaves nothing to parse."""
    return any(
        isinstance(link, _PARSE_ERRORS)
        or _NAME_OF_PARSE_ERROR.search(type(link).__name__)
        for link in list_chain(error)
        if getattr(link, "doc", None) != ""
    )


def is_excused(
    error: BaseException, may_have_lost_call: bool, is_request: bool
) -> bool:
    """`may_have_lost_call` covers all threads of the node."""
    if isinstance(error, AssertionError):
        return False
    if _is_builtin(error):
        return may_have_lost_call and (_is_network_error(error) or _gives_up(error))
    if is_request and (may_have_lost_call or _has_fields_of_reply(error)):
        return True
    return any(_is_failed_call(link, may_have_lost_call) for link in list_chain(error))


def _is_failed_call(error: BaseException, may_have_lost_call: bool) -> bool:
    if may_have_lost_call and _is_network_error(error):
        return True
    if _is_builtin(error) or _is_own(error):
        return False
    # A peer whose own call is lost may reply with an error.
    return id(error) in _after_lost_call or _has_fields_of_reply(error)


def _is_network_error(error: BaseException) -> bool:
    if isinstance(error, _NETWORK_ERRORS):
        return True
    return isinstance(error, OSError) and error.filename is None and not _is_own(error)


def _gives_up(error: BaseException) -> bool:
    """As in `except TimeoutError: raise RuntimeError("no quorum")`."""
    return isinstance(error.__context__, _TIMEOUTS) and not isinstance(error, _MISTAKES)


def _has_fields_of_reply(error: BaseException) -> bool:
    return any(hasattr(error, field) for field in _FIELDS_OF_REPLIES)


def _is_builtin(error: BaseException) -> bool:
    return type(error).__module__ == "builtins"


def _is_own(error: BaseException) -> bool:
    """A library may name a module that does not exist, so its package decides."""
    module_name = type(error).__module__
    package = sys.modules.get(module_name.partition(".")[0])
    if module_name in Namespace.module_names or package is None:
        return True
    path = getattr(package, "__file__", None)
    return path is not None and not is_library(path)

"""Recognizes the errors with which code for an earlier Python fails."""

from __future__ import annotations

import re
import sys

_OLD_SYNTAX = re.compile(
    r"""\bprint(\s+[\w%>]|\s*["'])|\bexcept [\w.]+ *, *\w+ *:|\braise \w+ *,"""
)
_OLD_NAMES = {
    ModuleNotFoundError: (
        *("Queue", "SocketServer", "thread", "cPickle", "ConfigParser", "StringIO"),
        *("xmlrpclib", "SimpleXMLRPCServer", "BaseHTTPServer", "httplib", "urllib2"),
    ),
    NameError: ("raw_input", "xrange", "unicode", "basestring"),
    AttributeError: ("iteritems", "has_key"),
}
_MISSING_NAME = re.compile(r"(?:named|name|attribute) '(\w+)'")

# What later releases say of a feature, by the last minor version of Python 3 with it.
_REMOVALS = {
    6: r"^SyntaxError: .*(\basync\b(?! +(def|for|with)\b)|\bawait *[=,)])",
    7: r"module 'time' has no attribute 'clock'",
    8: r"'(?!NoneType)\w+' object has no attribute 'isAlive'"
    r"|'.*Task' has no attribute '(all_tasks|current_task)'",
    9: r"'collections' has no attribute '[A-Z]|name '[A-Z]\w+' from 'collections'"
    r"|\b(sleep|wait|wait_for|gather|create_\w+|(Queue|Lock|Event)\.__init__)\(\)"
    r" got an unexpected keyword argument 'loop'",
    10: r"'asyncio' has no attribute 'coroutine'|name 'coroutine' from 'asyncio'"
    r"|'inspect' has no attribute 'getargspec'|Passing coroutines is forbidden",
    11: r"No module named '(asyncore|asynchat|distutils|imp|smtpd)'|'SafeConfigParser'",
    12: r"No module named '(cgi|cgitb|crypt|pipes|telnetlib|uu|xdrlib)'",
    13: r"There is no current event loop in thread 'MainThread'",
}
_OLDEST_SUPPORTED = 9


def advise_on_error(error: BaseException) -> str | None:
    if _is_python2(error):
        return "Python 2. Convert the program to Python 3 first"
    source = error.text if isinstance(error, SyntaxError) else ""
    text = f"{type(error).__name__}: {error} {source}"
    for last, pattern in _REMOVALS.items():
        if last < sys.version_info.minor and re.search(pattern, text):
            return f"code for Python 3.{last} or earlier. {_advise_on_version(last)}"
    return None


def _advise_on_version(last: int) -> str:
    if last < _OLDEST_SUPPORTED:
        return f"paxcheck needs 3.{_OLDEST_SUPPORTED}, so replace the old name below"
    return (
        f"Activate a virtual environment of Python 3.{last}, or update the line below"
    )


def _is_python2(error: BaseException) -> bool:
    if isinstance(error, SyntaxError):
        is_old = _OLD_SYNTAX.search(error.text or "") is not None
    else:
        found = _MISSING_NAME.search(str(error))
        is_old = found is not None and found[1] in _OLD_NAMES.get(type(error), ())
    return is_old

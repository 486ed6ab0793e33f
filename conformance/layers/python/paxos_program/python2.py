"""Recognizes the errors with which code for Python 2 fails in Python 3."""

from __future__ import annotations

import re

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


def advise_on_error(error: BaseException) -> str | None:
    if isinstance(error, SyntaxError):
        is_old = _OLD_SYNTAX.search(error.text or "") is not None
    else:
        found = _MISSING_NAME.search(str(error))
        is_old = found is not None and found[1] in _OLD_NAMES.get(type(error), ())
    return "Python 2. Convert the program to Python 3 first" if is_old else None

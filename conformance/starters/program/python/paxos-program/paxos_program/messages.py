"""Shows sent bytes in a report, and names their kind, at which faults can be aimed."""

from __future__ import annotations

import re

_MAX_TEXT_LENGTH = 300
_MAX_KIND_LENGTH = 40
_HTTP = re.compile(
    r"(?:([A-Z]+ (\S+)) HTTP/\S+|HTTP/\S+ (\d+)[^\r]*)\r\n(?:.*?\r\n)??\r\n(.*)",
    re.DOTALL,
)
_CONTROL_CHARACTER = re.compile(r"[\x00-\x08\x0e-\x1f]")
_READABLE_WORD = re.compile(rb"[ -~]{2,}")
_NAMED_KIND = re.compile(
    r"\b(?:\w*_?type|kind|op|cmd|command|action|method(?:Name)?|phase)\W+(\w[\w.-]*)",
    re.IGNORECASE,
)
# Neither a value, such as `x` or `v12`, nor pickle's `__main__`.
_FIRST_WORD = re.compile(r"(?<![A-Za-z_])(?:[A-Za-z]{2}[A-Za-z_]*|P?[12][abAB]\b)")
_XML_TAG = re.compile(r"<[^>]*>")


def _as_text(data: bytes) -> str | None:
    try:
        text = data.decode()
    except UnicodeDecodeError:
        return None
    return None if _CONTROL_CHARACTER.search(text) else text


def _find_kind(text: str) -> str:
    if named := _NAMED_KIND.search(text):
        return named[1]
    word = _FIRST_WORD.search(text)
    return word[0] if word else "data"


def _describe_http(http: re.Match[str], request_kind: str) -> tuple[str, str]:
    request, target, status, body = http.groups()
    named = _NAMED_KIND.search(body)
    if body.startswith("<?xml"):
        body = _XML_TAG.sub(" ", body)
    if status:
        return f"{request_kind}-reply", f"{status} {body}"
    path = "/".join(_FIRST_WORD.findall(target.partition("?")[0])[:2])
    return named[1] if named else path or "http", f"{request} {body}"


def describe(data: bytes, request_kind: str = "http") -> dict[str, str]:
    """An HTTP response is named after the request that it answers."""
    text = _as_text(data)
    if text is None:
        words = b" ".join(_READABLE_WORD.findall(data)).decode()
        kind, text = _find_kind(words), f"{len(data)} bytes: {words}".rstrip(": ")
    elif http := _HTTP.match(text):
        kind, text = _describe_http(http, request_kind)
    else:
        kind = _find_kind(text)
    text = " ".join(text.split())
    if len(text) > _MAX_TEXT_LENGTH:
        text = f"{text[:_MAX_TEXT_LENGTH]}... ({len(data)} bytes)"
    return {"type": kind[:_MAX_KIND_LENGTH], "text": text or f"{len(data)} bytes"}

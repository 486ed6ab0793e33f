"""An acceptor class that knows nothing about paxcheck."""

from __future__ import annotations


class Acceptor:
    def __init__(self) -> None:
        self.promised = 0
        self.vote: tuple[int, str] | None = None

    def prepare(self, ballot: int) -> tuple[bool, tuple[int, str] | None]:
        if ballot <= self.promised:
            return False, None
        self.promised = ballot
        return True, self.vote

    def accept(self, ballot: int, value: str) -> bool:
        if ballot < self.promised:
            return False
        self.promised, self.vote = ballot, (ballot, value)
        return True

"""Runs paxos.py, whose proposer calls its acceptors in a loop, in the cluster test."""

from __future__ import annotations

import asyncio
import time
from dataclasses import asdict
from types import SimpleNamespace
from typing import Any

from paxos_host import Host, Json, Request, serve

import paxos


class RemoteAcceptor:
    def __init__(self, host: Host, name: str) -> None:
        self.host, self.name = host, name

    def on_prepare(self, n: paxos.Ballot) -> SimpleNamespace | None:
        return self.call({"type": "prepare", "n": n})

    def on_accept(self, n: paxos.Ballot, value: object) -> SimpleNamespace | None:
        return self.call({"type": "accept", "n": n, "value": value})

    def call(self, body: Json) -> SimpleNamespace | None:
        try:
            reply = self.host.call_blocking(self.name, body, 200)
        except asyncio.TimeoutError:
            raise ConnectionError from None
        return SimpleNamespace(**reply) if reply else None


class Node:
    def __init__(self, host: Host) -> None:
        self.host, self.is_proposing = host, False
        self.acceptor = paxos.Acceptor(host.id)
        acceptors = [RemoteAcceptor(host, name) for name in host.nodes]
        self.proposer = paxos.Proposer(host.nodes.index(host.id), acceptors)

    async def on_request(self, request: Request) -> None:
        if not self.is_proposing:
            self.is_proposing = True
            await asyncio.to_thread(self.propose, request.value)

    def propose(self, value: object) -> None:
        while (chosen := self.proposer.propose(value)) is None:
            time.sleep(self.host.random.uniform(0.05, 0.3))
        self.host.report.decided(chosen)

    def on_call(self, sender: str, body: Json) -> Any:
        if body["type"] == "prepare":
            reply = self.acceptor.on_prepare(tuple(body["n"]))
        else:
            reply = self.acceptor.on_accept(tuple(body["n"]), body["value"])
        return asdict(reply) if reply else None


serve({"name": "blocking", "complete": ["decided"], "caps": {"crash": False}}, Node)

"""A node that runs the steps in its requests, as the README of these tests says."""

from __future__ import annotations

import asyncio
import itertools
import sys

from paxos_host import Host, Json, Request, serve

counter = itertools.count(1)

ROLES = {
    "p1": ["leader"],
    "constructor": ["leader"],
    "a-1": ["acceptor"],
    "A_2": ["acceptor", "learner"],
}


class Acceptor:
    def __init__(self, host: Host) -> None:
        self.host = host

    def on_message(self, sender: str, body: object) -> None:
        acceptors = [node for node in self.host.nodes if "acceptor" in ROLES[node]]
        self.host.send(sender, acceptors)


class Probe:
    def __init__(self, host: Host) -> None:
        self.host = host

    async def on_request(self, request: Request) -> None:
        self.request = request
        await self.run(request.value)

    def on_command(self, name: str, target: str) -> bool:
        self.note([name, target, self.host.members])
        return name == "add"

    def on_message(self, sender: str, body: object) -> None:
        self.note({"from": sender, "body": body})

    async def on_call(self, sender: str, steps: list[Json]) -> str:
        await self.run(steps)
        return sender

    def on_display(self) -> object:
        return [self.host.id, self.host.disk.read("a")]

    def note(self, value: object) -> None:
        self.host.send("n3", value)

    async def run(self, steps: list[Json]) -> None:
        for step in steps:
            await self.run_step(step)

    async def run_step(self, step: Json) -> None:
        host = self.host
        kind = step["do"]
        if kind == "send":
            host.send(step["to"], step["body"])
        elif kind == "identify":
            self.note({"id": host.id, "nodes": host.nodes, "dir": host.dir})
        elif kind == "request":
            self.note([self.request.op, self.request.does, self.request.expected])
        elif kind == "count":
            self.note(next(counter))
        elif kind == "propose":
            host.report.propose(step["value"])
        elif kind == "now":
            self.note(host.now())
        elif kind == "random":
            self.note(host.random.random())
        elif kind == "choose":
            self.note(host.choose(step["name"], step["choices"]))
        elif kind == "setTimer":
            host.set_timer(step["name"], step["ms"], lambda: self.run(step["steps"]))
        elif kind == "cancelTimer":
            host.cancel_timer(step["name"])
        elif kind == "report":
            self.report(step.get("slot"))
        elif kind == "event":
            host.report.event(step["kind"], step["fields"])
        elif kind == "print":
            print(step["text"])
        elif kind == "fail":
            raise RuntimeError(step["text"])
        elif kind == "write":
            host.disk.write(step["key"], step["value"])
        elif kind == "read":
            self.note([host.disk.read(step["key"])])
        elif kind == "sync":
            host.disk.sync()
        elif kind == "mutate":
            value = [1]
            host.disk.write(step["key"], value)
            value[0] = 2
            host.disk.read(step["key"])[0] = 3
        elif kind == "sleep":
            await asyncio.sleep(step["ms"] / 1000)
        elif kind == "call":
            try:
                self.note(await host.call(step["to"], step["body"], step["ms"]))
            except asyncio.TimeoutError:  # noqa: UP041 (distinct in Python 3.10)
                self.note("timeout")
        elif kind == "parallel":
            for branch in asyncio.as_completed(map(self.run, step["branches"])):
                await branch
        elif kind == "try":
            try:
                await self.run(step["steps"])
            finally:
                await self.run(step["cleanup"])
        else:
            raise ValueError(f"Unknown step {kind}")

    def report(self, slot: int | None) -> None:
        report = self.host.report
        place = {} if slot is None else {"slot": slot}
        report.prepare(2)
        report.promise(2, [])
        report.promise(2, [{"ballot": 1, "value": "x", **place}])
        report.accept(2, "x", slot)
        report.accepted(2, "x", slot)
        report.decided("x", slot)


def create_node(host: Host) -> object:
    return Acceptor(host) if "acceptor" in ROLES.get(host.id, []) else Probe(host)


caps = {"cluster": False} if "isolated" in sys.argv else {}
layout = {"nodeRoles": ROLES} if "roles" in sys.argv else {}
serve({"name": "probe", "caps": caps, **layout}, create_node)

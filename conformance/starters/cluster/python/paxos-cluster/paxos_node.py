"""A single-decree Paxos node. Replace it with your own."""

import asyncio
import contextlib

from paxos_host import Host, Json, Request

CALL_TIMEOUT_MS = 200


class Node:
    def __init__(self, host: Host) -> None:
        self.host = host
        self.peers = [node for node in host.nodes if node != host.id]
        self.quorum = len(host.nodes) // 2 + 1
        self.promised: int = host.disk.read("promised", 0)
        self.votes: list[Json] = host.disk.read("votes", [])  # only the latest
        self.highest_refusal = 0
        self.is_leading = False
        self.has_decided = False

    # Leader

    async def on_request(self, request: Request) -> None:
        if self.is_leading:
            return
        self.is_leading = True
        while not self.has_decided:
            await self.lead(request.value)
            await asyncio.sleep(self.host.random.uniform(0.05, 0.3))

    async def lead(self, value: object) -> None:
        size = len(self.host.nodes)
        next_round = max(self.promised, self.highest_refusal) // size + 1
        ballot = next_round * size + self.host.nodes.index(self.host.id)
        self.host.report.prepare(ballot)
        promises = await self.ask_quorum({"type": "prepare", "ballot": ballot})
        if not promises:
            return
        votes = [vote for promise in promises for vote in promise["votes"]]
        if votes:
            value = max(votes, key=lambda vote: vote["ballot"])["value"]
        self.host.report.accept(ballot, value)
        if await self.ask_quorum({"type": "accept", "ballot": ballot, "value": value}):
            self.decide(value)
            for peer in self.peers:
                self.host.send(peer, {"type": "decided", "value": value})

    async def ask_quorum(self, body: Json) -> list[Json] | None:
        """Returns the replies of the first quorum that agrees."""
        # Our own promise is stored first, so no ballot is reused after a restart.
        replies = [self.on_call(self.host.id, body)]
        calls = [self.host.call(peer, body, CALL_TIMEOUT_MS) for peer in self.peers]
        pending = asyncio.as_completed(calls)
        while True:
            agreed = [reply for reply in replies if reply["type"] != "nack"]
            if len(agreed) >= self.quorum:
                return agreed
            call = next(pending, None)
            if call is None:
                self.highest_refusal = max(reply["ballot"] for reply in replies)
                return None
            with contextlib.suppress(asyncio.TimeoutError):
                replies.append(await call)

    # Acceptor

    def on_call(self, sender: str, body: Json) -> Json:
        ballot = body["ballot"]
        if body["type"] == "prepare" and ballot > self.promised:
            self.store(ballot, self.votes)
            self.host.report.promise(ballot, self.votes)
            return {"type": "promise", "ballot": ballot, "votes": self.votes}
        if body["type"] == "accept" and ballot >= self.promised:
            self.store(ballot, [{"ballot": ballot, "value": body["value"]}])
            self.host.report.accepted(ballot, body["value"])
            return {"type": "accepted", "ballot": ballot}
        return {"type": "nack", "ballot": self.promised}

    def store(self, promised: int, votes: list[Json]) -> None:
        self.promised, self.votes = promised, votes
        self.host.disk.write("promised", promised)
        self.host.disk.write("votes", votes)
        self.host.disk.sync()

    # Learner

    def on_message(self, sender: str, body: Json) -> None:
        self.decide(body["value"])

    def decide(self, value: object) -> None:
        self.has_decided = True
        self.host.report.decided(value)

/** A Multi-Paxos node. Followers learn from the leader's commit index, and fetch what they miss. */
/* oxlint-disable typescript/no-confusing-void-expression -- a handler ends with its reply */
import type { Host, Timer, Vote, WholeNode } from './types.js';

type Saved = { promised: number; votes: (Vote | undefined)[]; decided: string[] };

type Accept = { kind: 'accept'; batch: Vote[]; commit: number };
type Message = { ballot: number } & (
  | Accept
  | { kind: 'prepare'; first: number }
  | { kind: 'promise'; votes: Vote[] }
  | { kind: 'accepted'; slots: number[] }
  | { kind: 'nack' }
  | { kind: 'fetch'; first: number }
  | { kind: 'learn'; first: number; values: string[] }
  | { kind: 'forward'; value: string }
);

const BATCH_SIZE = 2;

export function start(host: Host<Message, Saved>): WholeNode<Message> {
  const { promised, votes, decided } = host.load({ promised: 0, votes: [], decided: [] });
  const size = host.nodes.length;
  let ballot = promised;
  let role: 'follower' | 'candidate' | 'leader' = 'follower';
  let nextSlot = 0;
  const promises = new Map<string, Vote[]>();
  const votersBySlot = new Map<number, Set<string>>();

  const isMajority = (count: number): boolean => 2 * count > size;
  const votesFrom = (slot: number): Vote[] =>
    votes.slice(slot).filter((vote) => vote !== undefined);

  function promise(newBallot: number): void {
    ballot = newBallot;
    role = 'follower';
    host.save({ promised: ballot });
  }

  function campaign(): void {
    promise(ballot - (ballot % size) + size + host.nodes.indexOf(host.id));
    role = 'candidate';
    promises.clear();
    const first = decided.length;
    for (const peer of host.peers) host.send(peer, { kind: 'prepare', ballot, first });
    onPromise(votesFrom(first), host.id);
  }

  function onPromise(reported: Vote[], from: string): void {
    promises.set(from, reported);
    if (role !== 'candidate' || !isMajority(promises.size)) return;
    role = 'leader';
    const highest: (Vote | undefined)[] = [];
    for (const vote of [...promises.values()].flat())
      if (vote.ballot > (highest[vote.slot]?.ballot ?? 0)) highest[vote.slot] = vote;
    nextSlot = decided.length;
    for (const vote of highest.slice(nextSlot)) assignSlot(vote?.value ?? host.noop);
    sendHeartbeat();
  }

  function assignSlot(value: string): Vote {
    const vote = { slot: nextSlot++, ballot, value };
    votes[vote.slot] = vote;
    host.save({ votes });
    votersBySlot.set(vote.slot, new Set([host.id]));
    return vote;
  }

  function sendBatch(batch: Vote[]): void {
    for (const peer of host.peers)
      host.send(peer, { kind: 'accept', ballot, batch, commit: decided.length });
  }

  function sendHeartbeat(): void {
    const pending = votesFrom(decided.length);
    do sendBatch(pending.splice(0, BATCH_SIZE));
    while (pending.length > 0);
    host.setTimer('heartbeat');
  }

  function onAccept({ batch, commit }: Accept, from: string): void {
    host.setTimer('election');
    for (const vote of batch) votes[vote.slot] = vote;
    host.save({ votes });
    host.send(from, { kind: 'accepted', ballot, slots: batch.map(({ slot }) => slot) });
    // Only a vote in the leader's ballot is sure to have the value that the leader decided.
    for (const vote of votes.slice(decided.length, commit)) {
      if (vote === undefined || vote.ballot !== ballot) break;
      decide(vote.value);
    }
    if (decided.length < commit) host.send(from, { kind: 'fetch', ballot, first: decided.length });
  }

  function onAccepted(slots: number[], from: string): void {
    if (role !== 'leader') return;
    for (const slot of slots) votersBySlot.get(slot)?.add(from);
    while (decided.length < nextSlot && isMajority(votersBySlot.get(decided.length)!.size))
      decide(votes[decided.length]!.value);
  }

  function onFetch(first: number, from: string): void {
    const values = decided.slice(first, first + BATCH_SIZE);
    if (values.length > 0) host.send(from, { kind: 'learn', ballot, first, values });
  }

  function onLearn(first: number, values: string[], from: string): void {
    if (first !== decided.length) return;
    values.forEach(decide);
    host.send(from, { kind: 'fetch', ballot, first: decided.length });
  }

  function decide(value: string): void {
    host.decide(decided.length, value);
    decided.push(value);
    host.save({ decided });
  }

  function propose(value: string): void {
    const owner = host.nodes[ballot % size]!;
    if (role === 'leader') sendBatch([assignSlot(value)]);
    else if (owner !== host.id) host.send(owner, { kind: 'forward', ballot, value });
  }

  function deliver(message: Message, from: string): void {
    if (message.ballot > ballot) promise(message.ballot);
    if (message.ballot < ballot) return host.send(from, { kind: 'nack', ballot });
    switch (message.kind) {
      case 'prepare':
        host.setTimer('election');
        return host.send(from, { kind: 'promise', ballot, votes: votesFrom(message.first) });
      case 'promise':
        return onPromise(message.votes, from);
      case 'accept':
        return onAccept(message, from);
      case 'accepted':
        return onAccepted(message.slots, from);
      case 'fetch':
        return onFetch(message.first, from);
      case 'learn':
        return onLearn(message.first, message.values, from);
      case 'forward':
        return propose(message.value);
      case 'nack':
        return;
    }
  }

  function fire(timer: Timer): void {
    if (timer === 'election') {
      host.setTimer(timer);
      if (role !== 'leader') campaign();
    } else if (role === 'leader') sendHeartbeat();
  }

  host.setTimer('election');
  return { propose, deliver, fire };
}

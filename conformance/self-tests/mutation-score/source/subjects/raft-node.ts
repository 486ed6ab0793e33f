/** A Raft node without snapshots. A position in the log is the length of the prefix before it. */
/* oxlint-disable typescript/no-confusing-void-expression -- a handler ends with its reply */
import type { Host, Timer, WholeNode } from './types.js';

type Entry = { readonly term: number; readonly value: string };
type Saved = { term: number; votedFor: string | null; log: Entry[] };

type RequestVote = { kind: 'request-vote'; length: number; lastTerm: number };
type Append = { kind: 'append'; first: number; prevTerm: number; entries: Entry[]; commit: number };
type Message = { term: number } & (
  | RequestVote
  | Append
  | { kind: 'vote' }
  | { kind: 'appended'; length: number }
  | { kind: 'rejected'; retryAt: number }
  | { kind: 'forward'; value: string }
);

const BATCH_SIZE = 2;

export function start(host: Host<Message, Saved>): WholeNode<Message> {
  let { term, votedFor, log } = host.load({ term: 0, votedFor: null, log: [] });
  let role: 'follower' | 'candidate' | 'leader' = 'follower';
  let leader: string | null = null;
  let commit = 0;
  const voters = new Set<string>();
  const next = new Map<string, number>();
  const matched = new Map<string, number>();

  const isMajority = (count: number): boolean => 2 * count > host.nodes.length;
  const termBefore = (position: number): number => log[position - 1]?.term ?? 0;

  function enterTerm(newTerm: number): void {
    term = newTerm;
    votedFor = null;
    role = 'follower';
    host.save({ term, votedFor });
  }

  function voteFor(candidate: string): void {
    votedFor = candidate;
    host.save({ votedFor });
  }

  function campaign(): void {
    enterTerm(term + 1);
    role = 'candidate';
    voteFor(host.id);
    voters.clear();
    const { length } = log;
    for (const peer of host.peers)
      host.send(peer, { kind: 'request-vote', term, length, lastTerm: termBefore(length) });
    onVote(host.id);
  }

  function onRequestVote({ length, lastTerm }: RequestVote, from: string): void {
    const ownLastTerm = termBefore(log.length);
    if (lastTerm < ownLastTerm || (lastTerm === ownLastTerm && length < log.length)) return;
    if (votedFor !== null && votedFor !== from) return;
    voteFor(from);
    host.setTimer('election');
    host.send(from, { kind: 'vote', term });
  }

  function onVote(from: string): void {
    voters.add(from);
    if (role !== 'candidate' || !isMajority(voters.size)) return;
    role = 'leader';
    matched.clear();
    for (const peer of host.peers) next.set(peer, log.length);
    host.setTimer('heartbeat');
    append(host.noop);
  }

  function append(value: string): void {
    log.push({ term, value });
    host.save({ log });
    host.peers.forEach(replicate);
  }

  function replicate(peer: string): void {
    const first = next.get(peer)!;
    const entries = log.slice(first, first + BATCH_SIZE);
    host.send(peer, { kind: 'append', term, first, prevTerm: termBefore(first), entries, commit });
  }

  function onAppend(message: Append, from: string): void {
    const { first, prevTerm, entries } = message;
    role = 'follower';
    leader = from;
    host.setTimer('election');
    if (termBefore(first) !== prevTerm) {
      const retryAt = Math.min(log.length, Math.max(commit, first - BATCH_SIZE));
      return host.send(from, { kind: 'rejected', term, retryAt });
    }
    // A late message must not remove the entries that followed it.
    if (entries.some((entry, offset) => log[first + offset]?.term !== entry.term)) {
      log = log.slice(0, first).concat(entries);
      host.save({ log });
    }
    const length = first + entries.length;
    commitUpTo(Math.min(message.commit, length));
    host.send(from, { kind: 'appended', term, length });
  }

  function onAppended(length: number, from: string): void {
    if (length <= next.get(from)!) return;
    matched.set(from, length);
    next.set(from, length);
    const copies = 1 + [...matched.values()].filter((other) => other >= length).length;
    if (isMajority(copies) && termBefore(length) === term) commitUpTo(length);
    if (length < log.length) replicate(from);
  }

  function onRejected(retryAt: number, from: string): void {
    if (matched.has(from) || retryAt >= next.get(from)!) return;
    next.set(from, retryAt);
    replicate(from);
  }

  function commitUpTo(length: number): void {
    for (const { value } of log.slice(commit, length)) host.decide(commit++, value);
  }

  function propose(value: string): void {
    if (role === 'leader') append(value);
    else if (leader !== null) host.send(leader, { kind: 'forward', term, value });
  }

  function deliver(message: Message, from: string): void {
    if (message.term > term) enterTerm(message.term);
    if (message.term < term)
      return host.send(from, { kind: 'rejected', term, retryAt: log.length });
    switch (message.kind) {
      case 'request-vote':
        return onRequestVote(message, from);
      case 'vote':
        return onVote(from);
      case 'append':
        return onAppend(message, from);
      case 'appended':
        if (role === 'leader') onAppended(message.length, from);
        return;
      case 'rejected':
        if (role === 'leader') onRejected(message.retryAt, from);
        return;
      case 'forward':
        if (role === 'leader') append(message.value);
    }
  }

  function fire(timer: Timer): void {
    if (timer === 'election') {
      host.setTimer(timer);
      if (role !== 'leader') campaign();
    } else if (role === 'leader') {
      host.setTimer(timer);
      host.peers.forEach(replicate);
    }
  }

  host.setTimer('election');
  return { propose, deliver, fire };
}

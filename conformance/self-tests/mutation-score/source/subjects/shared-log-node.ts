/**
 * A colocated Multi-Paxos node, written with closures. Its leader and its acceptor share one ballot
 * and one replicated log, and it counts its own promise and vote without a message.
 */

import type {
  Accept,
  Accepted,
  Disk,
  Membership,
  Message,
  Prepare,
  Process,
  Promised,
  Vote,
} from './types.js';

export function start({ node, nodes, leaders }: Membership, disk: Disk): Process {
  const majority = Math.floor(nodes.length / 2) + 1;
  const log: Record<number, Vote> = {};
  let promised = 0;
  for (const [key, text] of disk) {
    if (key === 'promised') promised = Number(text);
    else log[Number(key)] = JSON.parse(text) as Vote;
  }

  let election: Record<string, Promised> | undefined;
  let isActive = false;
  let acks: Record<number, string[]> = {};
  let lastSlot = 0;
  let requests: string[] = [];

  function raisePromise(ballot: number): void {
    if (ballot <= promised) return;
    promised = ballot;
    disk.set('promised', String(ballot));
    election = undefined;
    isActive = false;
  }

  function store(vote: Vote): void {
    log[vote.slot] = vote;
    disk.set(String(vote.slot), JSON.stringify(vote));
  }

  function ownPromise(): Promised {
    return { kind: 'promise', ballot: promised, votes: Object.values(log) };
  }

  function runForLeader(): Message[] {
    let ballot = promised + 1;
    while (leaders[(ballot - 1) % leaders.length] !== node) ballot += 1;
    raisePromise(ballot);
    election = { [node]: ownPromise() };
    acks = {};
    return [{ kind: 'prepare', ballot }];
  }

  function replicate(slot: number, value: string): Message {
    const vote = { slot, ballot: promised, value };
    store(vote);
    acks[slot] = [node];
    return { kind: 'accept', ...vote };
  }

  function serveRequests(): Message[] {
    const accepts = requests.map((value) => replicate(++lastSlot, value));
    requests = [];
    return accepts;
  }

  function recover(promises: Promised[]): Message[] {
    const firstSlot = Math.max(...promises.map(({ floor }) => floor ?? 1));
    const votes = promises.flatMap((promise) => promise.votes).sort((a, b) => b.ballot - a.ballot);
    lastSlot = votes.reduce((last, { slot }) => Math.max(last, slot), firstSlot - 1);
    const accepts: Message[] = [];
    for (let slot = firstSlot; slot <= lastSlot; slot += 1) {
      const highest = votes.find((vote) => vote.slot === slot);
      accepts.push(replicate(slot, highest ? highest.value : 'noop'));
    }
    return accepts;
  }

  function onPrepare({ ballot }: Prepare): Message[] {
    if (ballot < promised) return [{ kind: 'nack', ballot, of: 'prepare', promised }];
    raisePromise(ballot);
    return [ownPromise()];
  }

  function onAccept({ slot, ballot, value }: Accept): Message[] {
    if (ballot < promised) return [{ kind: 'nack', ballot, of: 'accept', promised }];
    raisePromise(ballot);
    store({ slot, ballot, value });
    return [{ kind: 'accepted', slot, ballot, value }];
  }

  function onPromise(promise: Promised, from: string): Message[] {
    if (!election || promise.ballot !== promised) return [];
    election[from] = promise;
    const promises = Object.values(election);
    if (promises.length < majority) return [];
    election = undefined;
    isActive = true;
    return [...recover(promises), ...serveRequests()];
  }

  function onAccepted({ slot, ballot }: Accepted, from: string): Message[] {
    const voters = acks[slot];
    if (!isActive || ballot !== promised || !voters || voters.includes(from)) return [];
    voters.push(from);
    return voters.length === majority ? [{ kind: 'chosen', slot, value: log[slot]!.value }] : [];
  }

  return {
    propose(value) {
      requests.push(value);
      if (isActive) return serveRequests();
      return election ? [] : runForLeader();
    },
    timeout: runForLeader,
    deliver(message, from) {
      if (message.kind === 'prepare') return onPrepare(message);
      if (message.kind === 'accept') return onAccept(message);
      if (message.kind === 'promise') return onPromise(message, from);
      if (message.kind === 'accepted') return onAccepted(message, from);
      if (message.kind === 'nack') raisePromise(message.promised);
      return [];
    },
  };
}

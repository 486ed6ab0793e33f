/** Generates correct and damaged runs, and compares the precheck with the checker on them. */

import { expect, test } from 'vitest';
import type { Role, TraceEvent } from '../../../trace/wire/wire.js';
import { type CheckerHeader, createChecker } from '../../checker.js';
import { type CheckSummary, createPrecheckFactory } from '../precheck.js';

export type Fields = Record<string, unknown>;
interface Vote {
  ballot: number;
  slot: number;
  value: unknown;
}
export interface Setup {
  profile: 'multi' | 'register';
  complete: string[];
  /** The event kinds that the nodes do not report. */
  omitted: string[];
  hasPairs?: true;
  /** Leaders promise and vote first, and send their requests at once, later or never. */
  storesFirst?: true;
  /** Each slot has its own prepares and promises. */
  isPerSlot?: true;
  sizes?: { phase1: number; phase2: number };
  /** Nodes report their promise and votes on restart. */
  reportsState?: true;
  /** Nodes report commands, replies, reads and snapshot states, and the `ops` of values or not. */
  service?: 'with ops' | 'without ops';
  /** There must be three acceptors. By default, each of `NODES` has every role. */
  roles?: Record<string, Role[]>;
}

export const NODES = ['n1', 'n2', 'n3'];
const PROTOCOL = ['prepare', 'promise', 'accept', 'accepted'];

/** The acceptors come last, so that their indexes differ from their places among the acceptors. */
export const SEPARATE_ROLES: Record<string, Role[]> = {
  r1: ['client', 'learner'],
  r2: ['client', 'learner'],
  p1: ['leader'],
  p2: ['leader'],
  a1: ['acceptor'],
  a2: ['acceptor'],
  a3: ['acceptor'],
};

export const MIXED_ROLES: Record<string, Role[]> = {
  c1: ['client'],
  p1: ['leader', 'learner'],
  a1: ['leader', 'acceptor'],
  a2: ['client', 'acceptor', 'learner'],
  a3: ['acceptor'],
};

export const SETUPS: Record<string, Setup> = {
  'a log': {
    profile: 'multi',
    complete: [...PROTOCOL, 'decided', 'applied', 'snapshot', 'restart'],
    omitted: [],
  },
  'a log with pairs as ballots': {
    profile: 'multi',
    complete: PROTOCOL,
    omitted: [],
    hasPairs: true,
  },
  'a log without prepares': {
    profile: 'multi',
    complete: ['promise', 'accept', 'accepted'],
    omitted: ['prepare'],
  },
  'a log with undeclared prepares': {
    profile: 'multi',
    complete: ['promise', 'accept', 'accepted'],
    omitted: [],
  },
  'a log with decisions only': {
    profile: 'multi',
    complete: ['decided'],
    omitted: [...PROTOCOL, 'nack'],
  },
  'a log with state on restart': {
    profile: 'multi',
    complete: PROTOCOL,
    omitted: [],
    reportsState: true,
  },
  'a log with commands': {
    profile: 'multi',
    complete: [...PROTOCOL, 'executed', 'skipped', 'snapshot', 'restart'],
    omitted: [],
    hasPairs: true,
    reportsState: true,
    service: 'with ops',
  },
  'a log with decisions and commands': {
    profile: 'multi',
    complete: ['decided', 'executed', 'skipped', 'returned'],
    omitted: [...PROTOCOL, 'nack', 'applied'],
    service: 'with ops',
  },
  'a log with undeclared commands': {
    profile: 'multi',
    complete: [],
    omitted: [...PROTOCOL, 'nack'],
    service: 'without ops',
  },
  'a log whose commands are implied by applied slots': {
    profile: 'multi',
    complete: ['decided', 'applied', 'snapshot'],
    omitted: [...PROTOCOL, 'nack', 'executed'],
    service: 'with ops',
  },
  'a register with state on restart': {
    profile: 'register',
    complete: PROTOCOL,
    omitted: [],
    reportsState: true,
  },
  'a register': { profile: 'register', complete: PROTOCOL, omitted: [] },
  'a register with pairs as ballots, and without prepares': {
    profile: 'register',
    complete: ['promise', 'accept', 'accepted', 'restart'],
    omitted: ['prepare'],
    hasPairs: true,
  },
  'a register without prepares': {
    profile: 'register',
    complete: ['promise', 'accept', 'accepted'],
    omitted: ['prepare'],
  },
  'a register with answers only': {
    profile: 'register',
    complete: ['returned'],
    omitted: [...PROTOCOL, 'nack', 'decided'],
  },
};

const nodesOf = ({ roles }: Setup): { id: string; roles: Role[] }[] =>
  roles === undefined
    ? NODES.map((id) => ({ id, roles: ['acceptor', 'leader', 'learner'] }))
    : Object.entries(roles).map(([id, own]) => ({ id, roles: own }));

export function headerOf(setup: Setup): CheckerHeader {
  const { profile, complete, hasPairs, sizes } = setup;
  const nodes = nodesOf(setup);
  const owners = nodes.filter(({ roles }) => roles.includes('leader')).map(({ id }) => id);
  return {
    profile,
    ...(sizes && { quorums: { kind: 'flexible', ...sizes } }),
    nodes,
    complete: ['propose', ...complete],
    ...(hasPairs && { ballots: { kind: 'pair', owners } }),
    ...(profile === 'multi' ? { noop: 'noop' } : { version: '1.1', initial: null }),
  };
}

const requestOf = (value: unknown): string => `request ${JSON.stringify(value)}`;

export function createRandom(seed: number): (bound: number) => number {
  let state = seed * 7919 + 1;
  return (bound) => (state = (state * 48271) % 2147483647) % bound;
}

/** Runs Paxos with a network that loses, reorders and repeats messages, and returns its events. */
export function correctRun(setup: Setup, below: (bound: number) => number): Fields[] {
  const isLog = setup.profile === 'multi';
  const { phase1 = 2, phase2 = 2 } = setup.sizes ?? {};
  const events: Fields[] = [];
  const messages: (() => void)[] = [];
  const chosen = new Map<number, unknown>();
  const rounds: number[] = [];
  let highestServedSlot = 0;
  const nodes = nodesOf(setup).map(({ id, roles }) => ({
    id,
    roles,
    /** By slot, or under 0 if one promise covers all slots. */
    promised: new Map<number, number>(),
    votes: new Map<number, Vote>(),
    next: 1,
    floor: 0,
    life: 0,
  }));
  type Node = (typeof nodes)[number];
  const having = (role: Role): Node[] => nodes.filter(({ roles }) => roles.includes(role));
  const [leaders, acceptors, learners] = [having('leader'), having('acceptor'), having('learner')];
  const scopeOf = (slot: number): number => (setup.isPerSlot ? slot : 0);
  const promiseOf = ({ promised }: Node, slot: number): number => promised.get(scopeOf(slot)) ?? 0;
  const tokenOf = (ballot: number): unknown =>
    setup.hasPairs ? [Math.floor(ballot / nodes.length), nodes[ballot % nodes.length]!.id] : ballot;
  const fieldsOf = ({ ballot, slot, value }: Vote): Fields => ({
    ballot: tokenOf(ballot),
    value,
    ...(isLog && { slot }),
  });
  const log = ({ id }: Node, kind: string, fields: Fields = {}): void => {
    if (setup.omitted.includes(kind)) return;
    const hasOps = setup.service === 'with ops' && /^(accept|decided|applied)/.test(kind);
    const ops = fields.value === 'noop' ? [] : [requestOf(fields.value)];
    events.push({ at: id, kind, ...fields, ...(hasOps && { ops }) });
  };
  const announce = (leader: Node, fields: Fields): void => {
    if (learners.includes(leader)) log(leader, 'decided', fields);
    else if (!setup.omitted.includes('decided')) log(leader, 'chosen', fields);
  };
  const namesBallot = (): boolean => !setup.omitted.includes('accepted') && below(2) === 0;

  /** `store` takes the leader's own step ahead of the request, and returns false if it cannot. */
  function broadcast(
    leader: Node,
    { kind, ...fields }: Fields,
    store: () => boolean,
    handle: (node: Node) => void,
  ): void {
    const { life } = leader;
    const send = (): void => {
      if (leader.life !== life) return;
      log(leader, kind as string, fields);
      for (const node of acceptors) messages.push(() => handle(node));
    };
    const delay = setup.storesFirst && acceptors.includes(leader) && store() ? below(8) : 0;
    if (delay < 5) send();
    else if (delay < 7) messages.push(send);
  }

  function replicate(leader: Node, vote: Vote, quorum: string[], onChosen: () => void): void {
    const voters = new Set<Node>();
    const request = { kind: 'accept', ...fieldsOf(vote), ...(below(2) === 0 && { quorum }) };
    const castVote = (node: Node): boolean => {
      if (vote.ballot < promiseOf(node, vote.slot) || vote.slot < node.floor) return false;
      node.promised.set(scopeOf(vote.slot), vote.ballot);
      node.votes.set(vote.slot, vote);
      log(node, 'accepted', fieldsOf(vote));
      if (!voters.has(node) && voters.add(node).size === phase2) onChosen();
      return true;
    };
    const looksStored =
      chosen.has(vote.slot) && setup.omitted.includes('prepare') && !setup.hasPairs;
    broadcast(leader, request, () => !looksStored && castVote(leader), castVote);
  }

  function serve(node: Node, slot: number): void {
    const value = chosen.get(slot);
    if (value === 'noop') return;
    const op = requestOf(value);
    const isRetry = [...chosen].some(([other, held]) => other < slot && requestOf(held) === op);
    log(node, isRetry ? 'skipped' : 'executed', {
      slot,
      op,
      ...(below(2) === 0 && { result: op }),
    });
    log(node, 'returned', [{ op }, { op, slot }, { op, slot, value }][below(3)]);
    highestServedSlot = Math.max(highestServedSlot, slot);
    if (below(2) === 0) {
      log(node, 'read', { op: 'read' });
      log(node, 'read', { op: 'read', upto: highestServedSlot });
    } else {
      const refused = `refused ${events.length}`;
      log(node, 'propose', { value: refused, op: refused });
      log(node, below(2) === 0 ? 'failed' : 'unknown', { op: refused });
    }
  }

  function recoveredState(node: Node): Fields {
    const { votes, floor } = node;
    const promised = promiseOf(node, 0);
    const keptVotes = [...votes.values()].filter(({ slot }) => slot >= floor);
    return {
      ...(below(4) > 0 &&
        !setup.isPerSlot && { promised: promised === 0 ? [] : tokenOf(promised) }),
      ...(below(4) > 0 && { votes: keptVotes.map(fieldsOf) }),
    };
  }

  function lead(leader: Node, ballot: number, next = leader.next): void {
    const { life } = leader;
    // Few distinct values make some requests retries.
    const number = setup.service ? below(3) : setup.isPerSlot ? events.length : ballot;
    const [value, op] = [below(4) === 0 ? { v: number } : `v${number}`, String(ballot)];
    const isRead = !isLog && below(2) === 0;
    log(
      leader,
      'propose',
      isLog
        ? { value, ...(setup.service && { op: requestOf(value) }) }
        : isRead
          ? { value: null, does: 'read', op }
          : { value, does: 'write', op },
    );
    const range = setup.isPerSlot ? { slot: next } : isLog ? { from: next } : {};
    const request = { kind: 'prepare', ballot: tokenOf(ballot), ...range };
    const replies = new Map<Node, { votes: Vote[]; floor: number }>();
    const promise = (node: Node) => {
      if (setup.isPerSlot && next < node.floor) return undefined;
      if (ballot < promiseOf(node, next)) {
        if (!isLog || below(2) === 0)
          log(node, 'nack', {
            ballot: tokenOf(ballot),
            of: 'prepare',
            ...(setup.isPerSlot && range),
          });
        return undefined;
      }
      node.promised.set(scopeOf(next), ballot);
      const floor = setup.isPerSlot ? 0 : node.floor;
      const votes = [...node.votes.values()].filter(({ slot }) =>
        setup.isPerSlot ? slot === next : slot >= Math.max(next, floor),
      );
      log(node, 'promise', {
        ballot: tokenOf(ballot),
        votes: votes.map(fieldsOf),
        ...range,
        ...(floor > 0 && { floor }),
      });
      return { votes, floor };
    };
    const promiseFirst = (): boolean => promise(leader) !== undefined;
    broadcast(leader, request, promiseFirst, (node) => {
      const answer = promise(node);
      if (
        answer === undefined ||
        replies.has(node) ||
        replies.set(node, answer).size !== phase1 ||
        leader.life !== life
      )
        return;
      const reported = [...replies.values()]
        .flatMap((reply) => reply.votes)
        .sort((a, b) => b.ballot - a.ballot);
      const first = Math.max(next, ...[...replies.values()].map((reply) => reply.floor));
      const quorum = [...replies.keys()].map(({ id }) => id);
      if (!isLog) {
        const vote = { ballot, slot: 1, value: isRead ? (reported[0]?.value ?? null) : value };
        replicate(leader, vote, quorum, () => {
          announce(leader, namesBallot() ? fieldsOf(vote) : { value: vote.value });
          log(leader, 'returned', { op, ...(isRead && { value: vote.value }) });
        });
        return;
      }
      for (const slot of setup.isPerSlot ? [first] : [first, first + 1]) {
        const adopted = reported.find((vote) => vote.slot === slot)?.value;
        const vote = { ballot, slot, value: adopted ?? (slot === first ? value : 'noop') };
        replicate(leader, vote, quorum, () => {
          chosen.set(slot, vote.value);
          announce(leader, namesBallot() ? fieldsOf(vote) : { slot, value: vote.value });
        });
      }
    });
  }

  /** Each slot counts its own rounds, so a leader uses the same ballot in several slots. */
  function leadSlot(leader: Node, slot: number): void {
    rounds[slot] = (rounds[slot] ?? 0) + 1;
    lead(leader, nodes.length * rounds[slot] + nodes.indexOf(leader), slot);
  }

  for (let step = 1; step <= (setup.service ? 110 : 70); step++) {
    const index = below(nodes.length);
    const node = nodes[index]!;
    const choice = below(20);
    if (messages.length === 0 || choice === 0) {
      const leader = leaders[index % leaders.length]!;
      if (setup.isPerSlot) leadSlot(leader, leader.next + below(2));
      else lead(leader, nodes.length * step + nodes.indexOf(leader));
    } else if (choice === 1) {
      node.life++;
      node.next = Math.max(1, node.floor);
      log(node, 'crash');
      log(
        node,
        'restart',
        setup.reportsState && acceptors.includes(node) ? recoveredState(node) : {},
      );
    } else if (choice < 7 && chosen.has(node.next)) {
      const slot = node.next++;
      if (choice < 5) {
        if (!learners.includes(node)) continue;
        log(node, 'decided', { slot, value: chosen.get(slot) });
        if (setup.service) serve(node, slot);
        log(node, 'applied', { slot, value: chosen.get(slot) });
      } else {
        if (learners.includes(node))
          log(node, 'snapshot', {
            upto: slot,
            ...(setup.service && { value: slot, installed: true }),
          });
        if (acceptors.includes(node)) log(node, 'trim', { upto: slot });
        node.floor = slot + 1;
      }
    } else {
      const position = below(Math.min(3, messages.length));
      (choice === 7 ? messages[position]! : messages.splice(position, 1)[0]!)();
    }
  }
  return events;
}

/** Removes, moves, repeats or changes one event. */
function damaged(original: readonly Fields[], below: (bound: number) => number): Fields[] {
  const events = structuredClone(original) as Fields[];
  const pick = <T>(items: readonly T[]): T => items[below(items.length)]!;
  const index = below(events.length);
  const event = events[index]!;
  const target =
    Array.isArray(event.votes) && event.votes.length > 0 && below(2) === 0
      ? (pick(event.votes) as Fields)
      : event;
  const name = pick(Object.keys(target));
  const changes = [
    () => events.splice(index, 1),
    () => events.splice(Math.max(0, index + below(21) - 10), 0, ...events.splice(index, 1)),
    () => events.splice(index + below(20), 0, structuredClone(event)),
    () => (target[name] = pick([target, ...events.filter((other) => name in other)])[name]),
    () =>
      (target[name] =
        typeof target[name] === 'number'
          ? target[name] + pick([-1, 1])
          : pick([[], 'other', null])),
    () =>
      (target[pick([name, 'slot', 'from', 'floor', 'ballot', 'extra'])] = pick([
        0,
        1,
        2,
        3,
        -1,
        0.5,
        2 ** 60,
      ])),
    () => Reflect.deleteProperty(target, name),
  ];
  pick(changes)();
  return events;
}

export function checkFully(header: CheckerHeader, events: readonly Fields[]): CheckSummary {
  const checker = createChecker(header, { explorations: { left: 0 } });
  for (const event of events) checker.add(event as unknown as TraceEvent);
  const { findings, exercised, tested, lost, evidence } = checker.result();
  const assumptions = evidence!.assumptions.filter(({ kind }) => kind === 'exception');
  // Refusals say nothing to clients, and a register's precheck lists no lines.
  const passedOver = (evidence!.passedOver ?? []).filter(
    ({ eventKind }) => eventKind !== 'nack' && header.profile !== 'register',
  );
  return {
    findings,
    exercised,
    tested,
    lost,
    ...(assumptions.length + passedOver.length > 0 && { evidence: { assumptions, passedOver } }),
  };
}

export function precheckFactoryFor(header: CheckerHeader) {
  const { trace, exercised } = createChecker(header).result();
  return createPrecheckFactory({ ...trace.header, ...header }, exercised);
}

export function testAgainstChecker(setup: Setup, runCount: number): void {
  const header = headerOf(setup);
  const createPrecheck = precheckFactoryFor(header)!;

  /** Returns the longest prefix that the precheck accepts, and its summary. */
  function precheck(events: readonly Fields[]) {
    const probe = createPrecheck();
    const end = events.findIndex((event) => !probe.accepts(event as unknown as TraceEvent));
    const prefix = end < 0 ? events : events.slice(0, end);
    const check = createPrecheck();
    for (const event of prefix) check.accepts(event as unknown as TraceEvent);
    return { prefix, summary: check.summary() };
  }

  test('accepts correct runs, with the rule counts of the checker', () => {
    for (let seed = 1; seed <= runCount; seed++) {
      const events = correctRun(setup, createRandom(seed));
      const { prefix, summary } = precheck(events);
      expect(events[prefix.length], `seed ${seed}`).toBeUndefined();
      expect(summary, `seed ${seed}`).toEqual(checkFully(header, events));
    }
  });

  test('agrees with the checker on the part of a damaged run that it accepts', () => {
    for (let seed = 1; seed <= runCount; seed++) {
      const below = createRandom(seed);
      const original = correctRun(setup, below);
      for (let attempt = 0; attempt < 12; attempt++) {
        const { prefix, summary } = precheck(damaged(original, below));
        const isChanged =
          JSON.stringify(prefix) !== JSON.stringify(original.slice(0, prefix.length));
        if (summary !== undefined && isChanged)
          expect(summary, JSON.stringify(prefix)).toEqual(checkFully(header, prefix));
      }
    }
  });
}

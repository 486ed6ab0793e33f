import { describe, expect, test } from 'vitest';
import { eventsOf } from '../../trace-generator/notation.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import type { CheckerHeader } from '../checker.js';
import { createChecker } from '../checker.js';
import type { CheckSummary } from './precheck.js';
import { createPrecheckFactory } from './precheck.js';

type Fields = Record<string, unknown>;
interface Vote {
  ballot: number;
  slot: number;
  value: unknown;
}
interface Setup {
  profile: 'multi' | 'register';
  complete: string[];
  /** The event kinds that the nodes do not report. */
  omitted: string[];
  hasPairs?: true;
  /** Leaders promise and vote first, and send their requests at once, later or never. */
  storesFirst?: true;
  sizes?: { phase1: number; phase2: number };
  /** Nodes report their promise and votes on restart. */
  reportsState?: true;
  /** Nodes report commands, replies, reads and snapshot states, and the `ops` of values or not. */
  service?: 'with ops' | 'without ops';
}

const NODES = ['n1', 'n2', 'n3'];
const PROTOCOL = ['prepare', 'promise', 'accept', 'accepted'];
const RUNS = Number(process.env.PAXCHECK_PRECHECK_RUNS ?? 12);

const SETUPS: Record<string, Setup> = {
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

const headerOf = ({ profile, complete, hasPairs, sizes }: Setup): CheckerHeader => ({
  profile,
  ...(sizes && { quorums: { kind: 'flexible', ...sizes } }),
  nodes: NODES.map((id) => ({ id, roles: ['acceptor', 'leader', 'learner'] })),
  complete: ['propose', ...complete],
  ...(hasPairs && { ballots: { kind: 'pair', owners: NODES } }),
  ...(profile === 'multi' ? { noop: 'noop' } : { version: '1.1', initial: null }),
});

const requestOf = (value: unknown): string => `request ${JSON.stringify(value)}`;

function createRandom(seed: number): (bound: number) => number {
  let state = seed * 7919 + 1;
  return (bound) => (state = (state * 48271) % 2147483647) % bound;
}

/** Runs Paxos with a network that loses, reorders and repeats messages, and returns its events. */
function correctRun(setup: Setup, below: (bound: number) => number): Fields[] {
  const isLog = setup.profile === 'multi';
  const { phase1 = 2, phase2 = 2 } = setup.sizes ?? {};
  const events: Fields[] = [];
  const messages: (() => void)[] = [];
  const chosen = new Map<number, unknown>();
  let highestServedSlot = 0;
  const nodes = NODES.map((id) => ({
    id,
    promised: 0,
    votes: new Map<number, Vote>(),
    next: 1,
    floor: 0,
    life: 0,
  }));
  type Node = (typeof nodes)[number];
  const tokenOf = (ballot: number): unknown =>
    setup.hasPairs ? [Math.floor(ballot / 3), NODES[ballot % 3]] : ballot;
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
      for (const node of nodes) messages.push(() => handle(node));
    };
    const delay = setup.storesFirst && store() ? below(8) : 0;
    if (delay < 5) send();
    else if (delay < 7) messages.push(send);
  }

  function replicate(leader: Node, vote: Vote, quorum: string[], onChosen: () => void): void {
    const voters = new Set<Node>();
    const request = { kind: 'accept', ...fieldsOf(vote), ...(below(2) === 0 && { quorum }) };
    const castVote = (node: Node): boolean => {
      if (vote.ballot < node.promised || vote.slot < node.floor) return false;
      node.promised = vote.ballot;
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

  function recoveredState({ promised, votes, floor }: Node): Fields {
    const keptVotes = [...votes.values()].filter(({ slot }) => slot >= floor);
    return {
      ...(below(4) > 0 && { promised: promised === 0 ? [] : tokenOf(promised) }),
      ...(below(4) > 0 && { votes: keptVotes.map(fieldsOf) }),
    };
  }

  function lead(leader: Node, ballot: number): void {
    const { life, next } = leader;
    // Few distinct values make some requests retries.
    const number = setup.service ? below(3) : ballot;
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
    const range = isLog ? { from: next } : {};
    const request = { kind: 'prepare', ballot: tokenOf(ballot), ...range };
    const replies = new Map<Node, { votes: Vote[]; floor: number }>();
    const promise = (node: Node) => {
      if (ballot < node.promised) {
        if (!isLog || below(2) === 0) log(node, 'nack', { ballot: tokenOf(ballot), of: 'prepare' });
        return undefined;
      }
      node.promised = ballot;
      const { floor } = node;
      const votes = [...node.votes.values()].filter(({ slot }) => slot >= Math.max(next, floor));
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
          log(leader, 'decided', namesBallot() ? fieldsOf(vote) : { value: vote.value });
          log(leader, 'returned', { op, ...(isRead && { value: vote.value }) });
        });
        return;
      }
      for (const slot of [first, first + 1]) {
        const adopted = reported.find((vote) => vote.slot === slot)?.value;
        const vote = { ballot, slot, value: adopted ?? (slot === first ? value : 'noop') };
        replicate(leader, vote, quorum, () => {
          chosen.set(slot, vote.value);
          log(leader, 'decided', namesBallot() ? fieldsOf(vote) : { slot, value: vote.value });
        });
      }
    });
  }

  for (let step = 1; step <= (setup.service ? 110 : 70); step++) {
    const index = below(3);
    const node = nodes[index]!;
    const choice = below(20);
    if (messages.length === 0 || choice === 0) lead(node, 3 * step + index);
    else if (choice === 1) {
      node.life++;
      node.next = Math.max(1, node.floor);
      log(node, 'crash');
      log(node, 'restart', setup.reportsState && recoveredState(node));
    } else if (choice < 7 && chosen.has(node.next)) {
      const slot = node.next++;
      if (choice < 5) {
        log(node, 'decided', { slot, value: chosen.get(slot) });
        if (setup.service) serve(node, slot);
        log(node, 'applied', { slot, value: chosen.get(slot) });
      } else {
        log(node, 'snapshot', {
          upto: slot,
          ...(setup.service && { value: slot, installed: true }),
        });
        log(node, 'trim', { upto: slot });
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

function checkFully(header: CheckerHeader, events: readonly Fields[]): CheckSummary {
  const checker = createChecker(header, { explorations: { left: 0 } });
  for (const event of events) checker.add(event as unknown as TraceEvent);
  const { findings, exercised, tested, lost, evidence } = checker.result();
  const assumptions = evidence!.assumptions.filter(({ kind }) => kind === 'exception');
  return {
    findings,
    exercised,
    tested,
    lost,
    ...(assumptions.length > 0 && { evidence: { assumptions, passedOver: [] } }),
  };
}

function precheckFactoryFor(header: CheckerHeader) {
  const { trace, exercised } = createChecker(header).result();
  return createPrecheckFactory({ ...trace.header, ...header }, exercised);
}

test('leaves a run to the checker if the checker may infer unlogged events', () => {
  const header = (complete: string[]) => headerOf({ profile: 'multi', complete, omitted: [] });
  expect(precheckFactoryFor(header(['promise', 'accepted']))).toBeUndefined();
  const precheck = precheckFactoryFor(header([]))!();
  expect(precheck.accepts({ at: 'n1', kind: 'prepare', ballot: 1 })).toBe(false);
});

test.each([{ ops: ['first', 'never sent'] }, {}])(
  'a valid batch does not make its value valid in another slot (%j)',
  (fields) => {
    const precheck = precheckFactoryFor(
      headerOf({ profile: 'multi', complete: [], omitted: [] }),
    )!();
    const events = [
      { kind: 'propose', value: 'x', op: 'first' },
      { kind: 'decided', slot: 1, value: 'batch', ops: ['first'] },
      { kind: 'decided', slot: 2, value: 'batch', ...fields },
    ];
    expect(events.map((event) => precheck.accepts({ at: 'n1', ...event } as TraceEvent))).toEqual([
      true,
      true,
      false,
    ]);
  },
);

test.each([
  [3, true],
  [[], false],
])(
  'after a promise for ballot 3, a restart with the promise %j is accepted: %s',
  (promised, isAccepted) => {
    const complete = ['promise', 'accept', 'accepted'];
    const precheck = precheckFactoryFor(headerOf({ profile: 'multi', complete, omitted: [] }))!();
    const events = [
      { kind: 'prepare', ballot: 3 },
      { kind: 'promise', ballot: 3, votes: [] },
      { kind: 'crash' },
      { kind: 'restart', promised, votes: [] },
    ];
    const answers = events.map((event) => precheck.accepts({ at: 'n1', ...event } as TraceEvent));
    expect(answers).toEqual([true, true, true, isAccepted]);
  },
);

test.each([2, 3])('a promise needs no floor only if all 3 nodes decided (%i did)', (count) => {
  const header = headerOf(SETUPS['a log']!);
  const precheck = precheckFactoryFor(header)!();
  const vote = { ballot: 1, slot: 1, value: 'x' };
  const elect = (ballot: number): Fields[] => [
    { at: 'n1', kind: 'prepare', ballot },
    ...NODES.map((at) => ({ at, kind: 'promise', ballot, votes: [] })),
  ];
  const events = [
    ...elect(1),
    { at: 'n1', kind: 'propose', value: 'x' },
    { at: 'n1', kind: 'accept', ...vote },
    ...NODES.map((at) => ({ at, kind: 'accepted', ...vote })),
    ...NODES.slice(0, count).map((at) => ({ at, kind: 'decided', slot: 1, value: 'x' })),
    ...elect(2),
  ];
  const isAccepted = events.every((event) => precheck.accepts(event as TraceEvent));
  expect(isAccepted && precheck.summary()).toEqual(count === 3 && checkFully(header, events));
});

const ELECTED = 'n1 promise 1; n1 prepare 1; n2 promise 1';
const CHOSEN =
  'n1 promise 1; n2 promise 1; n1 accepted 1 x; n1 accept 1 x; n2 accepted 1 x; n2 decided x ballot=1';

test.each([
  ['a log', 'n1 promise 1; n2 promise 1'],
  ['a log', 'n1 promise 1; n2 prepare 1'],
  ['a log with pairs as ballots', 'n2 promise [1,n1]'],
  ['a log', 'n1 promise 1; n1 prepare 1; n1 accepted 1 x'],
  ['a log', `${ELECTED}; n2 accepted 1 x`],
  ['a log', `${ELECTED}; n1 accepted 1 unrequested`],
  ['a log', `${ELECTED}; n1 accepted 1 x; n2 accepted 1 x`],
  ['a log', `${ELECTED}; n1 accepted 1 x; n1 accept 1 noop`],
  ['a log', `${ELECTED}; n1 crash; n1 restart; n1 accepted 1 x`],
  ['a log without prepares', `${CHOSEN}; n1 promise 2 1:x; n2 promise 2 1:x; n1 accepted 2 x`],
])('in %s, leaves the last of these steps to the checker: %s', (name, steps) => {
  const setup = SETUPS[name]!;
  const precheck = precheckFactoryFor(headerOf(setup))!();
  const answers = eventsOf('multi', `n1 propose value=x; ${steps}`).map((event) =>
    precheck.accepts(event),
  );
  expect(answers.indexOf(false)).toBe(answers.length - 1);
});

const SIZES = [1, 2, 3].flatMap((phase1) => [1, 2, 3].map((phase2) => ({ phase1, phase2 })));
const SAFE_SIZES = SIZES.filter(({ phase1, phase2 }) => phase1 + phase2 > NODES.length);

describe.each(['a log', 'a register'])('%s with flexible quorums', (name) => {
  test.each(SIZES.filter((sizes) => !SAFE_SIZES.includes(sizes)))(
    'leaves the sizes %j to the checker [quorums-intersect]',
    (sizes) => {
      const header = headerOf({ ...SETUPS[name]!, sizes });
      expect(checkFully(header, []).findings).toMatchObject([{ rule: 'quorums-intersect' }]);
      expect(precheckFactoryFor(header)).toBeUndefined();
    },
  );

  test.each(SAFE_SIZES)(
    'agrees with the checker if nodes declare %j and use any sizes',
    (sizes) => {
      const header = headerOf({ ...SETUPS[name]!, sizes });
      const createPrecheck = precheckFactoryFor(header)!;
      for (const [index, used] of SIZES.entries()) {
        const events = correctRun({ ...SETUPS[name]!, sizes: used }, createRandom(index + 1));
        const precheck = createPrecheck();
        const isAccepted = events.every((event) =>
          precheck.accepts(event as unknown as TraceEvent),
        );
        const summary = checkFully(header, events);
        expect(isAccepted ? precheck.summary() : undefined, JSON.stringify(used)).toEqual(
          summary.findings.length === 0 ? summary : undefined,
        );
      }
    },
  );
});

const FLEXIBLE_SETUPS = ['a log with state on restart', 'a register'].flatMap((name) =>
  [
    { phase1: 3, phase2: 1 },
    { phase1: 1, phase2: 3 },
  ].map((sizes): [string, Setup] => [
    `${name} and quorums of ${sizes.phase1} and ${sizes.phase2}`,
    { ...SETUPS[name]!, sizes },
  ]),
);

const SEND_FIRST_SETUPS = [...Object.entries(SETUPS), ...FLEXIBLE_SETUPS];
const STORE_FIRST_SETUPS = SEND_FIRST_SETUPS.filter(([, { complete }]) =>
  complete.includes('accepted'),
).map(([name, setup]): [string, Setup] => [
  `store-first leaders in ${name}`,
  { ...setup, storesFirst: true },
]);

describe.each([...SEND_FIRST_SETUPS, ...STORE_FIRST_SETUPS])('the precheck of %s', (_, setup) => {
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
    for (let seed = 1; seed <= RUNS; seed++) {
      const events = correctRun(setup, createRandom(seed));
      const { prefix, summary } = precheck(events);
      expect(events[prefix.length], `seed ${seed}`).toBeUndefined();
      expect(summary, `seed ${seed}`).toEqual(checkFully(header, events));
    }
  });

  test('agrees with the checker on the part of a damaged run that it accepts', () => {
    for (let seed = 1; seed <= RUNS; seed++) {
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
});

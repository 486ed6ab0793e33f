import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { synodWith } from '../../model/mutants/mutant.js';
import { MUTANTS } from '../../model/mutants/mutants.js';
import { flexible } from '../../model/quorum.js';
import type { Synod } from '../../model/synod.js';
import { synod } from '../../model/synod.js';
import { eventOf } from '../corpus/rule-entries.js';
import { chosenRun } from '../corpus/chosen-run.js';
import { joinParts } from '../trace/parts.js';
import type { Trace } from '../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import { hasExplanation } from './testing/brute-force.js';
import { compile } from './rules/compile.js';
import { findingsIn } from './diagnosis/contradiction.js';
import { explain, isVague } from './diagnosis/explain/explain.js';
import { factsOf } from './diagnosis/explain/facts.js';
import { findingOf, firstContradiction } from './single-decree/hidden-events.js';
import { linearize } from './ordering/linearize.js';
import { MAX_STEPS } from './types/result.js';

const CORRECT: Readonly<Record<string, Synod>> = {
  A3B3: synod(3, 3, 2),
  A3B2: synod(3, 2, 2),
  A2B2: synod(2, 2, 2),
  'all, one': synod(3, 2, 2, { quorums: flexible(3, 3, 1) }),
  'one, all': synod(3, 3, 2, { quorums: flexible(3, 1, 3) }),
};
const WRONG = Object.fromEntries(
  MUTANTS.filter(({ role }) => role !== 'quorum').flatMap((mutant) =>
    [2, 3].map((ballots) => [`${mutant.id} B${ballots}`, synodWith(mutant, 3, ballots, 2)]),
  ),
);
const PROTOCOLS: Readonly<Record<string, Synod>> = { ...WRONG, ...CORRECT };
const KINDS = ['prepare', 'promise', 'accept', 'accepted', 'nack'];
const LENGTH = 12;

/** Logs to look at. Brute force takes a tenth of a second for each, or seconds: the most are for `npm run test:slow -- --all`. */
const logs = (quick: number, slow: number, all: number): number =>
  process.env.PAXCHECK_SLOW === 'all' ? all : process.env.PAXCHECK_SLOW ? slow : quick;

const mutation = fc.record({
  what: fc.constantFrom(
    'drop',
    'repeat',
    'swap',
    'ballot',
    'value',
    'votes',
    'node',
    'quorum',
    'crash',
    'swallow',
  ),
  at: fc.nat(LENGTH - 1),
  other: fc.nat(59),
});
const QUORUMS = [['a1', 'a2'], ['a1', 'a3'], ['a2', 'a3'], ['a1', 'a2', 'a3'], ['a2']];

/** A change of one event, as a buggy or lying implementation would make it. */
function mutate(
  events: readonly TraceEvent[],
  { what, at, other }: { what: string; at: number; other: number },
): TraceEvent[] {
  const result = [...events];
  if (result.length === 0) return result;
  const [index, another] = [at % result.length, other % result.length];
  const event = result[index]!;
  const change = (kinds: readonly string[], fields: object): void => {
    if (kinds.includes(event.kind)) result[index] = { ...event, ...fields };
  };
  const [ballot, value] = [(other % 3) + 1, other % 2 === 0 ? 'x' : 'y'];
  switch (what) {
    case 'drop':
      result.splice(index, 1);
      break;
    case 'repeat':
      result.splice(another, 0, event);
      break;
    case 'swap':
      [result[index], result[another]] = [result[another]!, event];
      break;
    case 'ballot':
      change(KINDS, { ballot });
      break;
    case 'value':
      change(['accept', 'accepted', 'decided'], { value });
      break;
    case 'votes':
      change(['promise', 'restart'], { votes: other % 4 === 0 ? [] : [{ ballot, value }] });
      break;
    case 'node':
      change(['promise', 'accepted', 'nack'], { at: `a${ballot}` });
      break;
    case 'crash':
      result.splice(index, 0, { at: `a${ballot}`, kind: 'crash' });
      result.splice(another + 1, 0, {
        at: `a${ballot}`,
        kind: 'restart',
        ...(other > 40 && { votes: [{ ballot, value }] }),
      });
      break;
    case 'swallow':
      if (event.kind === 'accepted')
        result.splice(index, 1, { at: event.at, kind: 'crash' }, { at: event.at, kind: 'restart' });
      break;
    case 'quorum':
      change(['accept', 'decided'], {
        quorum: QUORUMS[other % 5],
        ...(event.kind === 'decided' && other > 30 && { ballot }),
      });
      break;
  }
  return result;
}

/** The events as they are logged, with the indices that logs without an order between nodes need. */
function traceOf(header: TraceHeader, events: readonly TraceEvent[]): Trace {
  const counts = new Map<string, number>();
  const indexOf = (at: string): number => counts.set(at, (counts.get(at) ?? -1) + 1).get(at)!;
  const lines = events.map((event, index) => ({
    line: index + 2,
    event: header.order === 'total' ? event : { ...event, i: indexOf(event.at) },
  }));
  return { file: 'log.ndjson', header, headerLine: 1, events: lines, warnings: [] };
}

/** A run of which some kinds of event are hidden, all lines of them or some, before lines are changed. */
interface Logged {
  /** A name in PROTOCOLS. */
  readonly protocol: string;
  readonly choices: readonly number[];
  readonly hidden: readonly string[];
  /** Of the kinds that are hidden those of which some lines are in the log all the same. */
  readonly partly: readonly string[];
  readonly drops: number;
  readonly order: TraceHeader['order'];
}

const loggedFrom = (protocols: Readonly<Record<string, Synod>>): fc.Arbitrary<Logged> =>
  fc.record({
    protocol: fc.constantFrom(...Object.keys(protocols)),
    choices: fc.array(fc.nat(1000), { minLength: 4, maxLength: 30 }),
    hidden: fc.subarray(KINDS),
    partly: fc.subarray(KINDS),
    drops: fc.nat(4095),
    order: fc.constantFrom('total', 'per-node'),
  });

function logOf(
  { protocol, choices, hidden, partly, drops, order }: Logged,
  mutations: readonly Parameters<typeof mutate>[1][] = [],
): Trace {
  const [{ events: _, ...header }, ...all] = chosenRun(PROTOCOLS[protocol]!, choices);
  const isLogged = ({ kind }: TraceEvent, index: number): boolean =>
    !hidden.includes(kind) || (partly.includes(kind) && ((drops >> (index % LENGTH)) & 1) === 0);
  const events = mutations.reduce<TraceEvent[]>(mutate, all.filter(isLogged).slice(0, LENGTH));
  const nodes = new Set(header.nodes.map(({ id }) => id));
  const isKnown = (event: TraceEvent): boolean =>
    nodes.has(event.at) && (!('quorum' in event) || event.quorum.every((id) => nodes.has(id)));
  return traceOf(
    { ...header, order, complete: header.complete.filter((kind) => !hidden.includes(kind)) },
    events.filter(isKnown).slice(0, LENGTH),
  );
}

/** Rules of safety that the checker finds broken, by a line or by all of them together; what that can cost is not asked. Undefined if the search gave up. */
function wrongIn(trace: Trace): string[] | undefined {
  const ordered = trace.header.order === 'total' ? trace : linearize(joinParts([trace])).trace;
  const compiled = compile(ordered);
  const wrong = findingsIn(compiled, ordered.events)
    .filter(({ severity }) => severity === 'safety' || severity === 'consensus')
    .map(({ rule, line }) => `${rule} ${line}`);
  if (wrong.length > 0 || !isVague(factsOf(compiled, ordered.events))) return wrong;
  const { kind } = explain(compiled, ordered.events, { left: MAX_STEPS });
  return kind === 'spent'
    ? undefined
    : kind === 'explained'
      ? []
      : [
          `${findingOf(compiled, firstContradiction(compiled, MAX_STEPS), [], MAX_STEPS).rule} ${firstContradiction(compiled, MAX_STEPS).line.line}`,
        ];
}

/** For messages: the log as it is read. */
const shown = ({ header: { order, complete, quorums }, events }: Trace): string =>
  [{ order, complete, quorums }, ...events.map(({ event }) => event)]
    .map((line) => JSON.stringify(line))
    .join('\n');

interface Counts {
  explained: number;
  not: number;
  unknown: number;
  spent: number;
}

/** With more ballots than one that the log does not mention. That takes long: where the checker, too, finds none, a short look must do, and only the slow tests take it. */
const hasExplanationAtAll = (trace: Trace, isWrong: boolean): boolean | undefined =>
  isWrong
    ? process.env.PAXCHECK_SLOW !== undefined && hasExplanation(trace, 'all', 5000) === true
    : hasExplanation(trace, 'all', 3_000_000);

/** Holds the checker against brute force, where both know. */
function compare(trace: Trace, counts: Counts): void {
  const wrong = wrongIn(trace);
  if (wrong === undefined) {
    counts.spent++;
    return;
  }
  // A third of the usual steps: three of four logs that it leaves open stay so with all of them.
  const simply = hasExplanation(trace, 'one', 20_000);
  const explained = simply === false ? hasExplanationAtAll(trace, wrong.length > 0) : simply;
  counts[explained === undefined ? 'unknown' : explained ? 'explained' : 'not']++;
  if (explained === true) expect(wrong, shown(trace)).toEqual([]);
  if (explained === false) expect(wrong, shown(trace)).not.toEqual([]);
}

const anyLine = fc.record({
  kind: fc.constantFrom(
    'promise',
    'promise',
    'accept',
    'accept',
    'accepted',
    'accepted',
    'decided',
    'crash',
    'restart',
  ),
  at: fc.constantFrom('a1', 'a2', 'a3'),
  ballot: fc.integer({ min: 1, max: 3 }),
  report: fc.integer({ min: 0, max: 3 }),
  quorum: fc.option(fc.constantFrom(...QUORUMS)),
  named: fc.boolean(),
  value: fc.constantFrom('x', 'y'),
});
const anyValue = fc.constantFrom('x', 'y');

/** Lines of any kind that no protocol said, with one value for each ballot. */
const anyLog: fc.Arbitrary<Trace> = fc
  .record({
    lines: fc.array(anyLine, { minLength: 2, maxLength: 8 }),
    values: fc.tuple(anyValue, anyValue, anyValue),
    complete: fc.subarray(['promise', 'accept', 'accepted', 'restart']),
    order: fc.constantFrom('total' as const, 'per-node' as const),
    crashes: fc.boolean(),
    protocol: fc.constantFrom('A3B3', 'all, one', 'one, all'),
  })
  .map(({ lines, values, complete, order, crashes, protocol }) => {
    const [{ events: _, ...header }] = chosenRun(CORRECT[protocol]!, []);
    const events = lines
      .filter(({ kind }) => crashes || (kind !== 'crash' && kind !== 'restart'))
      .map(({ kind, at, ballot, report, quorum, named, value }): TraceEvent => {
        const votes = report === 0 ? [] : [{ ballot: report, value: values[report - 1]! }];
        const own = values[ballot - 1]!;
        switch (kind) {
          case 'promise':
            return { at, kind, ballot, votes };
          case 'accept':
            return { at: `p${ballot}`, kind, ballot, value: own, ...(quorum && { quorum }) };
          case 'accepted':
            return { at, kind, ballot, value: own };
          case 'decided':
            return {
              at: 'l1',
              kind,
              value: named ? own : value,
              ...(named && { ballot }),
              ...(quorum && { quorum }),
            };
          case 'crash':
            return { at, kind };
          default:
            return { at, kind: 'restart', ...(named && { votes, promised: ballot }) };
        }
      });
    return traceOf(
      { ...header, order, complete: [...complete, 'crash', 'prepare', 'decided'] },
      events,
    );
  });

describe('logs that leave kinds of event out, beside all runs that could have left them (brute force, up to 12 events, A=3 B=3 V=2)', () => {
  it('of correct clusters are never wrong, and have an explanation (40 logs, 400 and 1,000 with the slow tests)', () => {
    let known = 0;
    const property = fc.property(loggedFrom(CORRECT), (logged) => {
      const trace = logOf(logged);
      const explained = hasExplanation(trace);
      if (explained !== undefined) known++;
      expect({ wrong: wrongIn(trace), explained }, shown(trace)).toEqual({
        wrong: [],
        explained: explained && true,
      });
    });
    const numRuns = logs(40, 400, 1000);
    fc.assert(property, { numRuns });
    expect(known).toBeGreaterThan(numRuns * 0.9);
  });

  it('in which crashes swallow votes are wrong exactly if no run explains them (15 logs, 250 and 1,000 with the slow tests)', () => {
    const counts = { explained: 0, not: 0, unknown: 0, spent: 0 };
    const swallow = fc.record({
      what: fc.constant('swallow'),
      at: fc.nat(LENGTH - 1),
      other: fc.constant(0),
    });
    const property = fc.property(
      loggedFrom(CORRECT),
      fc.array(swallow, { minLength: 1, maxLength: 6 }),
      (logged, mutations) =>
        compare(
          logOf(
            { ...logged, hidden: logged.hidden.filter((kind) => kind !== 'accepted') },
            mutations,
          ),
          counts,
        ),
    );
    const numRuns = logs(15, 250, 1000);
    fc.assert(property, { numRuns });
    expect(counts.explained).toBeGreaterThan(numRuns / 2);
    expect(counts.unknown + counts.spent).toBeLessThan(numRuns / 10);
  }, 600_000);

  it('are wrong exactly if no run explains them (mutants and mutated lines: 30 logs, 500 and 2,000 with the slow tests)', () => {
    const counts = { explained: 0, not: 0, unknown: 0, spent: 0 };
    const property = fc.property(
      loggedFrom(PROTOCOLS),
      fc.array(mutation, { maxLength: 3 }),
      (logged, mutations) => {
        const trace = logOf(logged, mutations);
        compare(trace, counts);
      },
    );
    const numRuns = logs(30, 500, 2000);
    fc.assert(property, { numRuns });
    expect(Math.min(counts.explained, counts.not)).toBeGreaterThan(numRuns / 20);
    expect(counts.unknown + counts.spent).toBeLessThan(numRuns / 20);
    expect(counts.spent).toBeLessThan(numRuns / 200);
  }, 600_000);

  it('that nobody ran are wrong exactly if no run explains them (2 to 8 lines of any kind: 20 logs, 250 and 1,200 with the slow tests)', () => {
    const counts = { explained: 0, not: 0, unknown: 0, spent: 0 };
    const numRuns = logs(20, 250, 1200);
    fc.assert(
      fc.property(anyLog, (trace) => compare(trace, counts)),
      { numRuns },
    );
    expect(Math.min(counts.explained, counts.not)).toBeGreaterThan(numRuns / 50);
    expect(counts.unknown + counts.spent).toBeLessThan(numRuns / 10);
    expect(counts.spent).toBeLessThan(numRuns / 200);
  }, 600_000);
});

describe('the brute force', () => {
  const header: TraceHeader = { ...chosenRun(CORRECT.A3B3!, [])[0], order: 'total' };
  const of = (complete: readonly string[], ...texts: readonly string[]): Trace =>
    traceOf({ ...header, complete: [...complete] }, texts.map(eventFrom));
  /** A restart that says nothing of what came back, too. */
  const eventFrom = (line: string): TraceEvent =>
    line.endsWith(' restart') ? { at: line.split(' ')[0]!, kind: 'restart' } : eventOf(line);

  it.each([
    ['a vote below a promise that does not report it', [], ['a1 promise 2', 'a1 accepted 1 x']],
    ['a report of a vote that was not cast', ['accepted'], ['a1 promise 2 1:x']],
    ['a vote without a proposal', ['accept'], ['a1 accepted 1 x']],
    ['two values in one ballot', [], ['a1 accepted 1 x', 'a2 promise 2 1:y']],
    [
      'a proposal without a quorum of promises',
      ['promise'],
      ['a1 promise 1', 'a1 promise 2', 'p2 accept 2 x'],
    ],
    [
      'a proposal for another value than the one chosen',
      [],
      ['a1 accepted 1 x', 'a2 accepted 1 x', 'p2 accept 2 y'],
    ],
    ['a decision without votes', ['accepted'], ['a1 accepted 1 x', 'l1 decided x']],
    ['a restart without the promise', ['accept'], ['a1 promise 2', 'a1 crash', 'a1 restart 1']],
  ])('finds no run for %s', (_, complete, texts) => {
    expect(hasExplanation(of(complete, ...texts))).toBe(false);
  });

  it.each([
    [
      'an old vote announced again, that only now is in the log',
      [],
      ['a1 promise 3 2:y', 'a1 accepted 1 x'],
      [],
    ],
    [
      'the same, but proposed only after the promise that ruled it out',
      ['accept'],
      ['p2 accept 2 y', 'a1 promise 3 2:y', 'p1 accept 1 x', 'a1 accepted 1 x'],
      ['promise-kept 5'],
    ],
    [
      'a vote swallowed by a crash, reported later',
      ['accept', 'accepted'],
      ['p1 accept 1 x', 'a1 crash', 'a1 restart', 'a1 promise 2 1:x'],
      [],
    ],
    [
      'a vote swallowed by a crash, announced later',
      ['accept', 'accepted'],
      [
        'p1 accept 1 x',
        'p2 accept 2 y',
        'a1 crash',
        'a1 restart',
        'a1 accepted 2 y',
        'a1 promise 3 2:y',
        'a1 accepted 1 x',
      ],
      [],
    ],
    [
      'a vote swallowed by a crash that is not in the log',
      ['accept', 'accepted'],
      ['p1 accept 1 x', 'a1 restart', 'a1 promise 2 1:x'],
      [],
    ],
    [
      'a vote swallowed by a crash, and reported to a leader before in a promise that is not in the log',
      ['accepted', 'crash'],
      ['a1 accepted 2 x', 'a2 accepted 1 x', 'a3 restart', 'a3 promise 1 1:x'],
      [],
    ],
    [
      'the same, and nothing that swallows a vote',
      ['accepted', 'crash', 'restart'],
      ['a1 accepted 2 x', 'a2 accepted 1 x', 'a3 promise 1 1:x'],
      ['promise-reports-highest-vote 4'],
    ],
    [
      'a vote said to be swallowed, but proposed only after the crash',
      ['accept', 'accepted', 'restart'],
      ['a1 crash', 'p1 accept 1 x', 'a1 restart', 'a1 promise 2 1:x'],
      ['promise-reports-highest-vote 5'],
    ],
    [
      'a vote said to be swallowed, but ruled out by a promise since',
      ['accept', 'accepted'],
      ['p1 accept 1 x', 'a1 crash', 'a1 restart', 'a1 promise 2', 'a1 promise 3 1:x'],
      ['promise-kept 6'],
    ],
    [
      'a vote that a restart did not bring back',
      ['accept', 'accepted'],
      ['p1 accept 1 x', 'a1 crash', 'a1 restart none', 'a1 promise 2 1:x'],
      ['promise-reports-highest-vote 5'],
    ],
    [
      'a vote that came back, but was proposed only after the crash',
      ['accept', 'accepted', 'restart'],
      ['a1 crash', 'p1 accept 1 x', 'a1 restart 1 1:x'],
      ['restart-remembers 4'],
    ],
    ['a report above the ballot promised', [], ['a1 promise 3', 'a1 promise 2 3:x'], []],
    [
      'votes that a hidden quorum of promises rules out',
      ['accepted'],
      ['a2 accepted 3 y', 'a3 accepted 2 y', 'a1 accepted 2 y'],
      ['accept-has-quorum 4'],
    ],
    ['one vote that it leaves room for', ['accepted'], ['a2 accepted 3 y', 'a3 accepted 2 y'], []],
    [
      'the same votes, that may have been cast before it',
      [],
      ['a2 accepted 3 y', 'a3 accepted 2 y', 'a1 accepted 2 y'],
      [],
    ],
    [
      'votes for what was proposed after it',
      ['accept'],
      ['p1 accept 3 y', 'p2 accept 2 y', 'a3 accepted 2 y', 'a1 accepted 2 y'],
      ['accept-has-quorum 5'],
    ],
    [
      'votes for what was proposed before it',
      ['accept'],
      ['p2 accept 2 y', 'p1 accept 3 y', 'a3 accepted 2 y', 'a1 accepted 2 y'],
      [],
    ],
    [
      'a proposal that needs reports which leave out votes that come to light',
      ['accept'],
      ['p1 accept 1 x', 'p2 accept 2 y', 'a1 promise 3 1:x', 'a2 promise 3 1:x'],
      ['accept-takes-highest-vote 5'],
    ],
    [
      'restarts without the promises that were hidden',
      ['accept'],
      ['p1 accept 1 x', 'p2 accept 3 x', 'a1 restart 2', 'a2 restart 2'],
      ['accept-has-quorum 5'],
    ],
    [
      'a decision that promises leave no quorum for',
      ['promise', 'accept'],
      ['a1 promise 3', 'p2 accept 2 y', 'a3 promise 3', 'l1 decided y'],
      ['decision-has-quorum 5'],
    ],
    [
      'a decision for which they leave one',
      ['promise', 'accept'],
      ['p2 accept 2 y', 'a1 promise 3 2:y', 'a3 promise 3', 'l1 decided y'],
      [],
    ],
    [
      'a decision that hidden promises leave no quorum for',
      ['accept'],
      ['p2 accept 2 x', 'p1 accept 3 y', 'l1 decided x'],
      ['decision-has-quorum 4'],
    ],
    [
      'a vote below the one that came back',
      ['accept', 'accepted'],
      [
        'p1 accept 1 x',
        'p2 accept 2 y',
        'a1 accepted 2 y',
        'a1 crash',
        'a1 restart 2 2:y',
        'a1 promise 3 2:y',
        'a1 accepted 1 x',
      ],
      [],
    ],
    // Leader 2 needs a promise of a2 or a3, which votes for y in 1 afterwards. Of those that must have voted for x leader 3 must have heard one.
    [
      'promises that a proposal needs, and that report another value',
      [],
      ['a2 promise 2 1:y', 'a3 promise 2 1:y', 'a1 promise 2 2:x'],
      ['accept-takes-highest-vote 4'],
    ],
    [
      'votes that a decision needs, and that a proposal left out',
      ['accept'],
      ['p1 accept 1 x', 'l1 decided x', 'p2 accept 3 y'],
      ['accept-takes-highest-vote 4'],
    ],
    [
      'the same, proposed before',
      ['accept'],
      ['p2 accept 3 y', 'p1 accept 1 x', 'l1 decided y'],
      [],
    ],
    [
      'a decision that promises leave no ballot for',
      [],
      ['a1 promise 3', 'a2 promise 3', 'a1 accepted 3 y', 'a2 accepted 3 y', 'l1 decided x'],
      ['agreement 6'],
    ],
  ])('has a run exactly if the checker finds nothing wrong: %s', (_, complete, texts, wrong) => {
    const log = of(complete, ...texts);
    expect([hasExplanation(log), wrongIn(log)]).toEqual([wrong.length === 0, wrong]);
  });

  it.runIf(process.env.PAXCHECK_SLOW)(
    'finds a run in which two ballots are needed that the log does not mention, if it is asked to',
    () => {
      const log = of([], 'a3 restart 3 3:x', 'a2 promise 3 1:x', 'l1 decided y');
      expect([wrongIn(log), hasExplanation(log), hasExplanation(log, 'all')]).toEqual([
        [],
        false,
        true,
      ]);
    },
  );

  it.each([
    [
      'a vote swallowed by a restart, proposed before it in another file',
      ['accept', 'accepted'],
      ['a2 restart', 'p2 accept 2 x', 'a2 promise 3 2:x'],
      [],
    ],
    [
      'by the first of two, as a promise between them shows',
      ['accept', 'accepted'],
      ['a2 restart', 'a2 promise 3', 'a2 restart', 'p2 accept 2 x', 'a2 promise 4 2:x'],
      ['promise-kept 5'],
    ],
    [
      'one that is announced later, and could not be cast by then',
      ['accept', 'accepted'],
      ['a2 restart', 'a2 promise 3 1:x', 'p1 accept 1 x', 'p2 accept 2 x', 'a2 accepted 1 x'],
      [],
    ],
  ])('so, too, without an order between nodes: %s', (_, complete, texts, wrong) => {
    const { header: total, events } = of(complete, ...texts);
    const log = traceOf(
      { ...total, order: 'per-node' },
      events.map(({ event }) => event),
    );
    expect([hasExplanation(log), wrongIn(log)]).toEqual([wrong.length === 0, wrong]);
  });
});

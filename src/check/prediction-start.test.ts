/** A predicted counterexample starts in a state that the run can have been in. */

import { describe, expect, test } from 'vitest';
import { sampleOf } from '../testing/sample.js';
import { buildHeader, buildNodeTraces, buildTrace, colocated } from '../testing/traces.js';
import { eventsOf } from '../trace-generator/notation.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import { checkNodeLogs, checkTrace, toNodeLogs, type CheckResult } from './pipeline.js';
import { type LogEvent, type Order, NODES, ORDERS } from './testing/log.js';
import { Random } from './testing/random.js';
import { simulate } from './testing/simulate.js';

const KINDS = ['prepare', 'promise', 'accept', 'accepted'];
const FAST_QUORUMS = { kind: 'flexible', phase1: 2, phase2: 3 } as const;

async function checkRun(
  events: readonly TraceEvent[],
  order: Order,
  header: Partial<TraceHeader>,
): Promise<CheckResult> {
  const runHeader = buildHeader({
    nodes: colocated(NODES),
    profile: 'synod',
    complete: KINDS,
    ...header,
  });
  if (order === 'total') return checkTrace(buildTrace(runHeader, events), 'harness');
  return checkNodeLogs(toNodeLogs(buildNodeTraces(runHeader, events)), 'harness');
}

const without = (kind: string): Partial<TraceHeader> => ({
  complete: KINDS.filter((other) => other !== kind),
});

describe.each(ORDERS)('in %s order', (order) => {
  const verdictOf = async (script: string, header = {}): Promise<string> =>
    (await checkRun(eventsOf('synod', script), order, header)).verdict;
  const PROPOSE = 'n1 accept ballot=5 value="x"';
  const CONTEST = 'n2 prepare ballot=5';

  describe('a ballot below the lowest one', () => {
    const forget = 'n2 crash; n2 restart promised=[] votes=[]';

    test('is not predicted if the lowest has skipped phase 1', async () =>
      expect(await verdictOf(`n1 prepare ballot=5; ${PROPOSE}; ${CONTEST}`)).toBe('deviates'));

    test('is predicted if a promise on which a proposal rests is forgotten', async () => {
      const elect = 'n1 prepare ballot=5; n2 promise 5 votes=[]; n3 promise 5 votes=[]';
      expect(await verdictOf(`${elect}; ${PROPOSE}; ${forget}`)).toBe('unsafe');
    });
  });

  describe.each([
    ['promise', `n1 prepare ballot=5; ${PROPOSE}; n2 accepted ballot=5 value="x"`],
    [
      'accepted',
      `n1 prepare ballot=5; n1 promise 5 votes=[]; n2 promise 5 votes=[]; ${PROPOSE}
       n2 decided value="x"`,
    ],
  ])('if no "%s" is logged', (kind, start) => {
    test('a harmless violation is not blamed for their absence', async () =>
      expect(await verdictOf(`${start}; ${CONTEST}`, without(kind))).toBe('deviates'));

    test('a harmful one is still unsafe', async () => {
      const script = `${start}; n1 decided value="x"; n1 accept ballot=5 value="y"`;
      const events = kind === 'promise' ? script.replace('n1 decided value="x";', '') : script;
      expect(await verdictOf(events, without(kind))).toBe('unsafe');
    });
  });
});

test('a vote against an unlogged promise implies its own unlogged proposal', async () => {
  const script = `n1 accepted ballot=2 value="y"; n3 accept ballot=2 value="y" quorum=[n1,n2]
    n2 accepted ballot=1 value="x"`;
  const { verdict } = await checkRun(eventsOf('synod', script), 'total', {
    complete: ['accepted'],
  });
  expect(verdict).toBe('unsafe');
});

test('a second violation is not blamed for votes that are implied after the first', async () => {
  const forgetPromise = 'n3 promise 1 votes=[]; n3 crash; n3 restart promised=[] votes=[]';
  const script = `n1 prepare ballot=1; n1 promise 1 votes=[]; n2 promise 1 votes=[]; ${forgetPromise}
    n1 accept ballot=1 value="x"; n1 decided value="x"; ${forgetPromise}`;
  const { verdict } = await checkRun(eventsOf('synod', script), 'total', without('accepted'));
  expect(verdict).not.toBe('unsafe');
});

test('a proposal waits for a promise that follows a higher prepare', async () => {
  const script = `n1 prepare ballot=5; n1 promise 5 votes=[]; n3 prepare ballot=9
    n3 promise 5 votes=[]; n1 accept ballot=5 value="x"`;
  const { trace } = await checkRun(eventsOf('synod', script), 'per-node', {});
  expect(trace.events.at(-1)!.event.kind).toBe('accept');
});

/** Returns a correct run in which one more node prepares the first ballot, which changes no state. */
function contestedRun(profile: 'synod' | 'multi' | 'fast' | 'register', seed: number): LogEvent[] {
  const { events } = simulate(profile, { seed, steps: 40, ballots: 2, slots: 1 });
  const prepare = events[0]!;
  const others = events.filter(({ at, kind }) => at !== prepare.at && kind !== 'crash');
  const previous = others.length === 0 ? undefined : new Random(seed).pick(others);
  const contested = events.flatMap((event) =>
    event === previous ? [event, { ...prepare, at: event.at }] : event,
  );
  // The search can then add ballots below and between them.
  return JSON.parse(JSON.stringify(contested), (key, value: unknown) =>
    typeof value === 'number' && (key === 'ballot' || key === 'promised') ? value * 10 : value,
  ) as LogEvent[];
}

/** Returns the proposals, votes and decisions that precede their logged causes. */
function prematureEvents(events: readonly LogEvent[]): LogEvent[] {
  const hasCauses = ({ kind, ballot, value }: LogEvent, past: readonly LogEvent[]): boolean => {
    const countOf = (isCause: (event: LogEvent) => boolean): number =>
      new Set(past.filter(isCause).map(({ at }) => at)).size;
    if (kind === 'accept')
      return countOf((each) => each.kind === 'promise' && each.ballot === ballot) >= 2;
    if (kind === 'accepted')
      return countOf((each) => each.kind === 'accept' && each.ballot === ballot) >= 1;
    if (kind !== 'decided' && kind !== 'chosen') return true;
    return countOf((each) => each.kind === 'accepted' && each.value === value) >= 2;
  };
  return events.filter((event, index) => !hasCauses(event, events.slice(0, index)));
}

describe.each([
  ['quick', 2, {}],
  ['long', 10, { tags: 'long' }],
])('a correct run with a contested ballot (%s)', (_, runCount, options) => {
  const seeds = Array.from({ length: runCount }, (_seed, index) => index + 1);

  test('is merged with every event after its logged causes', options, async () => {
    for (const seed of seeds)
      for (const kind of ['', 'promise', 'accept', 'accepted']) {
        const events = contestedRun('synod', seed) as TraceEvent[];
        const { trace } = await checkRun(events, 'per-node', without(kind));
        const merged = trace.events.map(({ event }) => event as LogEvent);
        expect(prematureEvents(merged), `seed ${seed}, incomplete ${kind}`).toEqual([]);
      }
  });

  test.each(sampleOf(1, ['synod', 'multi', 'fast', 'register'] as const))(
    'is never unsafe: %s',
    options,
    async (profile) => {
      const fields = { profile, ...(profile === 'fast' && { fastQuorums: FAST_QUORUMS }) };
      for (const seed of seeds)
        for (const omitted of profile === 'fast' ? [''] : ['', 'promise', 'accept', 'accepted']) {
          const events = contestedRun(profile, seed).filter(({ kind }) => kind !== omitted);
          const header = { ...fields, ...without(omitted) };
          const { verdict } = await checkRun(events as TraceEvent[], ORDERS[seed % 2]!, header);
          expect(verdict, `seed ${seed} without ${omitted}`).not.toBe('unsafe');
        }
    },
  );
});

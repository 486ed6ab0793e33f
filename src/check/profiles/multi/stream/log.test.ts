import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isOfSafety } from '../../../../../model/rules/rules.js';
import { LOG_BUGS, logHeader, logRun } from '../../../../corpus/log-run.js';
import type { LogBug } from '../../../../corpus/log-run.js';
import { randomNumbers } from '../../../../base/random.js';
import type { Trace } from '../../../../trace/trace.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import { compile } from '../../../rules/compile.js';
import { findingsIn } from '../../../diagnosis/contradiction.js';
import { checkLog } from '../../../testing/harness.js';
import { LogChecker } from './log.js';
import { LogProjector } from '../slots/slot-traces.js';
import { slotsNamed } from '../slots/slots.js';

const RUNS = process.env.PAXCHECK_SLOW === 'all' ? 2_000 : process.env.PAXCHECK_SLOW ? 75 : 45;

const KINDS = logHeader('').complete;

/** Numbers from 0 to below 1, of their own for each seed. */
function numbers(seed: number): () => number {
  const next = randomNumbers(seed, 0);
  return () => next() / 2 ** 32;
}

/** The log with some kinds hidden: of these each line is left out with this chance. */
function traceOf(
  events: readonly TraceEvent[],
  hidden: readonly string[] = [],
  chance = 0.5,
  random: () => number = () => 0,
): Trace {
  const kept = events.filter(({ kind }) => !hidden.includes(kind) || random() >= chance);
  return {
    file: 'run',
    header: logHeader(
      'a run',
      KINDS.filter((kind) => !hidden.includes(kind)),
    ),
    headerLine: 1,
    events: kept.map((event, at) => ({ event, line: at + 2 })),
    warnings: [],
  };
}

/** Every slot by itself, its lines picked one by one: slow and obvious. The first wrong line of each that has one. */
function wrongLines(trace: Trace, slots: readonly number[]): Map<number, number> {
  const projector = new LogProjector(trace.header, slots);
  for (const { event, line } of trace.events) projector.feed(event, line);
  return new Map(
    projector.traces(trace).flatMap(({ slot, trace: single }): [number, number][] => {
      const wrong = findingsIn(compile(single), single.events).find(({ severity }) =>
        isOfSafety(severity),
      );
      return wrong === undefined ? [] : [[slot, wrong.line]];
    }),
  );
}

function pass(
  trace: Trace,
  remember: boolean,
  ballots?: number,
): { readonly log: LogChecker; readonly exercised: Record<string, number> } {
  const log = new LogChecker(trace.header, { remember, ...(ballots !== undefined && { ballots }) });
  for (const { event, line } of trace.events) log.feed(event, line);
  return { log, exercised: log.end() };
}

// A crash that is nowhere in the log swallows nothing.
const hidings = fc.subarray(KINDS.filter((kind) => kind !== 'restart'));
const arbitrary = fc.record({
  seed: fc.integer(),
  steps: fc.integer({ min: 20, max: 200 }),
  slots: fc.integer({ min: 1, max: 6 }),
  hidden: hidings,
  bug: fc.option(fc.constantFrom(...LOG_BUGS), { nil: undefined }),
});

interface Case {
  readonly seed: number;
  readonly steps: number;
  readonly slots: number;
  readonly hidden: readonly string[];
  readonly bug?: LogBug | undefined;
}

function traceFor({ seed, steps, slots, hidden, bug }: Case): Trace {
  const random = numbers(seed);
  return traceOf(
    logRun({ steps, slots, random, ...(bug !== undefined && { bug }) }),
    hidden,
    0.5,
    random,
  );
}

describe('logs of many decisions', () => {
  it(`of correct clusters break no rule that matters, whatever is hidden (${RUNS} runs)`, () => {
    let conforming = 0;
    fc.assert(
      fc.property(arbitrary, (data) => {
        const result = checkLog(traceFor({ ...data, bug: undefined }));
        expect(result.findings.filter(({ severity }) => isOfSafety(severity))).toEqual([]);
        expect(['conforms', 'deviates', 'inconclusive']).toContain(result.verdict);
        if (result.verdict === 'conforms') conforming++;
      }),
      { numRuns: RUNS },
    );
    expect(conforming).toBeGreaterThan(RUNS / 4);
  });

  it(`are wrong in the slots that are wrong by themselves, and in no others (${RUNS} runs, with and without bugs, kinds hidden)`, () => {
    let wrong = 0;
    let inVain = 0;
    fc.assert(
      fc.property(arbitrary, (data) => {
        const trace = traceFor({
          ...data,
          hidden: data.hidden.filter((kind) => kind !== 'propose'),
        });
        // What everybody has trimmed is not judged any more; here it is.
        const events = trace.events.filter(({ event }) => event.kind !== 'trim');
        const { log } = pass({ ...trace, events }, true);
        const named = new Set(events.flatMap(({ event }) => slotsNamed(event)));
        const suspected = new Map(
          [...log.suspicions.values()]
            .filter(({ isSerious }) => isSerious)
            .map(({ slot, line }) => [slot, line]),
        );
        const expected = wrongLines({ ...trace, events }, [
          ...new Set([...named, ...suspected.keys()]),
        ]);
        // What was wrong in all slots before they were named is told of one of them.
        const told = new Set(suspected.values());
        for (const [slot, line] of expected)
          expect([slot, suspected.has(slot) || told.has(line)]).toEqual([slot, true]);
        for (const [slot, line] of suspected)
          expect([slot, (expected.get(slot) ?? 0) <= line]).toEqual([slot, true]);
        // A ballot that was not the lowest after all is looked into, and may turn out to be right.
        inVain += [...suspected.keys()].filter((slot) => !expected.has(slot)).length;
        wrong += expected.size;
      }),
      { numRuns: RUNS },
    );
    expect(wrong).toBeGreaterThan(RUNS / 30);
    expect(inVain).toBeLessThan(RUNS / 10);
  });

  it(`are judged the same whether what events make of a decision is remembered or not (${RUNS} runs)`, () => {
    fc.assert(
      fc.property(arbitrary, (data) => {
        const trace = traceFor(data);
        const [one, other] = [pass(trace, true), pass(trace, false)];
        expect(one.exercised).toEqual(other.exercised);
        expect([...one.log.suspicions.values()]).toEqual([...other.log.suspicions.values()]);
        expect(one.log.findings).toEqual(other.log.findings);
      }),
      { numRuns: RUNS },
    );
  });

  it(`are judged the same whether idle ballots are put aside or not (${RUNS} runs)`, () => {
    fc.assert(
      fc.property(arbitrary, fc.constantFrom(0, 1, 3, 8), (data, ballots) => {
        const trace = traceFor(data);
        const [one, other] = [pass(trace, true, ballots), pass(trace, true, Infinity)];
        expect(one.exercised).toEqual(other.exercised);
        expect([...one.log.suspicions.values()]).toEqual([...other.log.suspicions.values()]);
        expect(one.log.findings).toEqual(other.log.findings);
      }),
      { numRuns: RUNS },
    );
  });

  it(
    'take a time in proportion to their elections (A=3, 20,000 elections)',
    { timeout: 10_000 },
    () => {
      const log = new LogChecker(
        logHeader('', ['prepare', 'promise', 'accept', 'accepted', 'decided']),
      );
      let line = 1;
      const feed = (event: object): boolean => log.feed(event as TraceEvent, ++line);
      for (let slot = 0; slot < 20_000; slot++) {
        const [ballot, value] = [slot + 1, `v${slot}`];
        feed({ at: 'p1', kind: 'prepare', ballot, from: slot });
        for (const at of ['a1', 'a2', 'a3'])
          feed({ at, kind: 'promise', ballot, from: slot, votes: [] });
        feed({ at: 'p1', kind: 'accept', ballot, slot, value });
        for (const at of ['a1', 'a2', 'a3']) feed({ at, kind: 'accepted', ballot, slot, value });
        feed({ at: 'l1', kind: 'decided', slot, value });
      }
      expect(log.end()).toMatchObject({ 'decision-has-quorum': 20_000 });
      expect(log.suspicions.size).toBe(0);
    },
  );

  it('tell a ballot that bears the name of another leader from those before it [ballot-owned]', () => {
    const prepared = (count: number, owner: string): TraceEvent => ({
      at: 'p1',
      kind: 'prepare',
      ballot: [count, owner],
      slot: count,
    });
    const events = [1, 2, 3, 4].map((count) => prepared(count, count === 3 ? 'p2' : 'p1'));
    const trace = traceOf(events);
    const result = checkLog({ ...trace, header: { ...trace.header, ballots: { kind: 'pair' } } });
    expect(result.findings.map(({ slot, line, rule }) => [slot, line, rule])).toEqual([
      [3, 4, 'ballot-owned'],
    ]);
  });

  it(`are judged the same whether slots that are over are told of what comes later or not (${RUNS} runs)`, () => {
    fc.assert(
      fc.property(arbitrary, (data) => {
        const trace = traceFor(data);
        const [one, other] = [{}, { quiet: false }].map((options) => {
          const log = new LogChecker(trace.header, options);
          for (const { event, line } of trace.events) log.feed(event, line);
          const exercised = log.end();
          return {
            exercised,
            findings: log.findings,
            suspicions: [...log.suspicions.values()].sort(
              (first, second) => first.slot - second.slot,
            ),
          };
        });
        expect(one).toEqual(other);
      }),
      { numRuns: 4 * RUNS },
    );
  });

  it(
    'take a time in proportion to the lines that were lost (A=3, 5,000 slots)',
    { timeout: 10_000 },
    () => {
      const log = new LogChecker(logHeader('', ['prepare', 'promise', 'accept', 'accepted']));
      for (let slot = 0; slot < 5_000; slot++) {
        const events = [
          { at: 'p1', kind: 'prepare', ballot: slot + 1 },
          { at: 'p1', kind: 'accept', ballot: slot + 1, slot, value: 'x' },
          { at: 'a1', kind: 'lost', count: 1 },
        ];
        events.forEach((event, at) => log.feed(event as TraceEvent, 3 * slot + at + 2));
      }
      log.end();
      expect([log.events, log.slotCount]).toEqual([15_000, 5_000]);
    },
  );

  it('end, though what comes last names a ballot of an earlier slot, and is of later ones', () => {
    const of = (at: string, kind: string, fields: object): TraceEvent =>
      ({ at, kind, ...fields }) as TraceEvent;
    const events = [
      of('p1', 'prepare', { ballot: 1 }),
      of('p1', 'accept', { slot: 0, ballot: 1, value: 'x' }),
      of('a1', 'restart', {}),
      of('p1', 'prepare', { ballot: 1, from: 5 }),
    ];
    expect(pass(traceOf(events), true).log.suspicions.size).toBe(1);
  });

  it('may report a vote that a crash swallowed in the slots where it was proposed before, and in no others', () => {
    const of = (at: string, kind: string, fields: object): TraceEvent =>
      ({ at, kind, ...fields }) as TraceEvent;
    const reported = [1, 2].map((slot) => ({ slot, ballot: 1, value: 'x' }));
    const events = [
      of('p1', 'accept', { slot: 1, ballot: 1, value: 'x' }),
      of('a1', 'crash', {}),
      of('p1', 'accept', { slot: 2, ballot: 1, value: 'x' }),
      of('a1', 'restart', {}),
      of('a1', 'promise', { ballot: 2, votes: reported }),
    ];
    const trace = traceOf(events, ['prepare', 'propose'], 0);
    expect(checkLog(trace).findings.map(({ slot, line, rule }) => [slot, line, rule])).toEqual([
      [2, 6, 'promise-reports-highest-vote'],
    ]);
  });

  it('test whether promises cover slots only at acceptors that voted, in whatever order the lines are read', () => {
    const of = (at: string, kind: string, fields: object): TraceEvent =>
      ({ at, kind, ...fields }) as TraceEvent;
    const promise = of('a1', 'promise', { ballot: 2, votes: [] });
    const elsewhere = [
      of('a2', 'nack', { of: 'accept', ballot: 1, slot: 1 }),
      of('a2', 'accepted', { ballot: 1, slot: 1, value: 'x' }),
    ];
    const times = (...events: TraceEvent[]): number =>
      pass(traceOf(events), true).exercised['promise-covers-slots']!;
    expect([times(promise, ...elsewhere), times(...elsewhere, promise)]).toEqual([0, 0]);
    const voted = [
      of('a1', 'accepted', { ballot: 1, slot: 1, value: 'x' }),
      of('a1', 'promise', { ballot: 3, votes: [{ slot: 1, ballot: 1, value: 'x' }] }),
      of('a1', 'restart', { votes: [{ slot: 1, ballot: 1, value: 'x' }] }),
    ];
    expect(voted.map((event) => times(event, promise) - times(event))).toEqual([1, 1, 1]);
  });

  it.each(LOG_BUGS)('"%s" is found in one of 300 runs at most, and told (A=3, 4 slots)', (bug) => {
    const seeds = Array.from({ length: 300 }, (_, seed) => seed);
    const traceOfSeed = (seed: number): Trace =>
      traceFor({ seed, steps: 300, slots: 4, hidden: [], bug });
    const seed = seeds.find((each) => {
      const { log } = pass(traceOfSeed(each), true);
      return (
        log.findings.length > 0 || [...log.suspicions.values()].some(({ isSerious }) => isSerious)
      );
    });
    const result = checkLog(traceOfSeed(seed ?? -1));
    expect(result.verdict).not.toBe('conforms');
    expect(result.first?.line).toBeGreaterThan(1);
    expect(isOfSafety(result.first!.severity)).toBe(true);
  });
});

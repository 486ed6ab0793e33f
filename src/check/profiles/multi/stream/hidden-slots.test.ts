import { describe, expect, it } from 'vitest';
import { isOfSafety } from '../../../../../model/rules/rules.js';
import { LOG_BUGS, logHeader, logRun } from '../../../../corpus/log-run.js';
import { randomNumbers } from '../../../../base/random.js';
import { describeCheck } from '../../../../report/check/check.js';
import type { Trace, TracedEvent } from '../../../../trace/trace.js';
import { readEach } from '../../../../trace/trace.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import { writeTrace } from '../../../../trace/write.js';
import { check } from '../../../testing/harness.js';
import { compile } from '../../../rules/compile.js';
import { findingsIn } from '../../../diagnosis/contradiction.js';
import { isContradiction } from '../../../single-decree/hidden-events.js';
import { HiddenSlots, SEARCHED_LOGS } from './hidden-slots.js';
import type { ReadTrace } from '../../../read.js';
import { keepChecked } from '../../../read.js';
import { finishAll } from '../../../testing/harness.js';
import { LogProjector } from '../slots/slot-traces.js';
import { MAX_STEPS } from '../../../types/result.js';
import { shrink } from '../../../shrink.js';

const KINDS = logHeader('').complete;

const traceOf = (events: readonly TraceEvent[], complete: readonly string[] = []): Trace => ({
  file: 'log.ndjson',
  header: logHeader('', complete),
  headerLine: 1,
  warnings: [],
  events: events.map((event, at): TracedEvent => ({ event, line: at + 2 })),
});

/** The log of a run, of which kinds are hidden, all lines of them or some. Crashes are not: who crashes unseen looks forgetful. */
function logOf(seed: number, hasBug: boolean): Trace {
  const next = randomNumbers(seed, 1);
  const random = (): number => next() / 2 ** 32;
  const below = (most: number): number => Math.floor(random() * most);
  const hidden = KINDS.filter((kind) => kind !== 'crash' && kind !== 'restart' && below(2) === 0);
  const rate = random();
  const bug = hasBug ? LOG_BUGS[below(LOG_BUGS.length)]! : undefined;
  const events = logRun({
    steps: 20 + below(300),
    slots: 1 + below(5),
    random,
    ...(bug !== undefined && { bug }),
  });
  return traceOf(
    events.filter(({ kind }) => !hidden.includes(kind) || random() < rate),
    KINDS.filter((kind) => !hidden.includes(kind)),
  );
}

/** Slot by slot, each as the log of a single decision. */
function inEachSlot(trace: Trace): string {
  const projector = new LogProjector(trace.header, [0, 1, 2, 3, 4, 5]);
  for (const { event, line } of trace.events) projector.feed(event, line);
  const slots = projector.traces(trace).map((slot) => compile(slot.trace));
  if (
    slots.some((slot) =>
      findingsIn(slot, slot.trace.events).some(({ severity }) => isOfSafety(severity)),
    )
  )
    return 'judged';
  return slots.some((slot) => isContradiction(slot, slot.trace.events, { left: MAX_STEPS }))
    ? 'none'
    : 'right';
}

describe('hidden steps in the slots of a log', () => {
  const runs = process.env.PAXCHECK_SLOW === 'all' ? 5_000 : process.env.PAXCHECK_SLOW ? 250 : 80;
  const bugs = process.env.PAXCHECK_SLOW === 'all' ? 500 : 60;

  it(`of correct clusters there is a run that explains them, whatever is hidden (${runs} logs)`, () => {
    const outcomes: Record<string, number> = { found: 0, spent: 0 };
    for (let seed = 1; seed <= runs; seed++) {
      const { findings, explanation } = check(logOf(seed, false));
      expect([
        seed,
        findings.filter(({ severity }) => isOfSafety(severity)),
        explanation?.outcome === 'none',
      ]).toEqual([seed, [], false]);
      if (explanation !== undefined) outcomes[explanation.outcome]! += 1;
    }
    expect(outcomes.found).toBeGreaterThan(runs / 2);
    expect(outcomes.spent).toBeLessThanOrEqual(runs / 1000);
  }, 600_000);

  it(`are found to be contradictory exactly if one of the slots is by itself (${bugs} logs of clusters with bugs)`, () => {
    const counts: Record<string, number> = {};
    for (let seed = 1; seed <= bugs; seed++) {
      const trace = logOf(seed + 10_000, true);
      if (trace.events.some(({ event }) => event.kind === 'trim')) continue;
      const { findings, explanation, verdict } = check(trace, { explorations: { left: 0 } });
      const isSerious = findings.some(({ severity }) => isOfSafety(severity));
      const got = explanation?.outcome === 'none' ? 'none' : isSerious ? 'judged' : 'right';
      expect([seed, got]).toEqual([seed, inEachSlot(trace)]);
      if (got === 'none') expect(verdict).toBe('inconclusive');
      counts[got] = (counts[got] ?? 0) + 1;
    }
    expect(Math.min(counts.judged ?? 0, counts.right ?? 0)).toBeGreaterThan(bugs / 20);
    expect(counts.none).toBeGreaterThan(0);
  }, 600_000);

  const contradiction = (slot: number): TraceEvent[] =>
    [
      { at: 'a2', kind: 'promise', slot, ballot: 2, votes: [{ ballot: 1, value: 'y' }] },
      { at: 'a3', kind: 'promise', slot, ballot: 2, votes: [{ ballot: 1, value: 'y' }] },
      { at: 'a1', kind: 'promise', slot, ballot: 2, votes: [{ ballot: 2, value: 'x' }] },
    ] as TraceEvent[];
  const accept = (slot: number): TraceEvent => ({
    at: 'p1',
    kind: 'accept',
    slot,
    ballot: 1,
    value: 'z',
  });
  const vote = (slot: number): TraceEvent => ({
    at: 'a1',
    kind: 'accepted',
    slot,
    ballot: 1,
    value: 'z',
  });

  it('a slot that no run explains is wrong: told with its number, and shrunk to the lines that contradict each other', () => {
    const trace = traceOf([vote(0), ...contradiction(3), vote(1)]);
    const result = check(trace);
    expect(result).toMatchObject({
      verdict: 'unsafe',
      first: { rule: 'accept-takes-highest-vote', slot: 3, line: 5, because: [3, 4] },
      explanation: { outcome: 'none', slot: 3 },
    });
    expect(result.notTested).not.toContain('accept-takes-highest-vote');
    expect(shrink(trace)).toMatchObject({
      events: contradiction(3),
      finding: { rule: 'accept-takes-highest-vote', slot: 3 },
    });
  });

  it('of a file with many short logs are searched in what was read, and not in the file once more', async () => {
    const logs = [traceOf([vote(0), ...contradiction(3)]), traceOf([vote(0), vote(1)])];
    const text = Buffer.from(
      logs
        .map(({ header, events }) =>
          writeTrace(
            { ...header, events: events.length },
            events.map(({ event }) => event),
          ),
        )
        .join(''),
    );
    const bytes = async function* () {
      yield text;
    };
    const reads: ReadTrace[] = [];
    for await (const read of readEach(bytes(), 'log.ndjson', keepChecked('log'))) reads.push(read);
    expect(reads.map(({ replay }) => replay !== undefined)).toEqual([false, false]);
    const results = await finishAll(reads, () => expect.unreachable());
    expect(results.map(({ verdict, explanation }) => [verdict, explanation?.outcome])).toEqual([
      ['unsafe', 'none'],
      ['inconclusive', 'found'],
    ]);
  });

  it('a spent budget is said to be, and never conforms', () => {
    const logs = Array.from({ length: 20 }, (_, seed) => logOf(seed + 1, false));
    const spent = logs
      .map((trace) => check(trace, { maxSteps: 50 }))
      .filter(({ explanation }) => explanation?.outcome === 'spent');
    expect(spent.length).toBeGreaterThan(3);
    for (const result of spent) {
      expect(result.verdict).toBe('inconclusive');
      expect(describeCheck(result).join(' ').replaceAll(/\s+/g, ' ')).toContain(
        `the search for unlogged events in slot ${result.explanation!.slot} reached its limit`,
      );
    }
  });

  it('are not searched in what was trimmed, under configurations that change, nor in logs of many slots or lines', () => {
    const lines = contradiction(3);
    const configure = {
      at: 'p1',
      kind: 'configure',
      epoch: 1,
      from: 100,
      members: ['a1', 'a2', 'a3'],
      quorums: { kind: 'majority' },
    } as TraceEvent;
    const trimmed = { at: 'a1', kind: 'trim', upto: 3 } as TraceEvent;
    const floor = { at: 'a2', kind: 'promise', ballot: 5, floor: 4, votes: [] } as TraceEvent;
    const { hidden, stopped } = SEARCHED_LOGS;
    const outcome = (...more: readonly TraceEvent[]): unknown[] => {
      const { explanation, verdict, log } = check(traceOf([...lines, ...more]), {
        explorations: { left: 0 },
      });
      return [explanation?.outcome, verdict, log!.unsearched];
    };
    const [found, not] = [
      ['none', 'inconclusive', 0],
      [undefined, 'inconclusive'],
    ];
    expect([outcome(), outcome(configure), outcome(floor)]).toEqual([
      found,
      [...not, 1],
      [...not, 1],
    ]);
    expect(outcome(trimmed).slice(0, 2)).toEqual(not);
    const searched = (complete: readonly string[], slots: number, events: number): number => {
      const log = new HiddenSlots(logHeader('', complete), () => Array(slots).keys());
      log.see({ at: 'a1', kind: 'crash' });
      return log.slotsAmong(events).length;
    };
    for (const [{ slots, events }, complete] of [
      [hidden, []],
      [stopped, KINDS],
    ] as const) {
      expect([
        searched(complete, slots, events),
        searched(complete, slots + 1, 1),
        searched(complete, 1, events + 1),
      ]).toEqual([slots, 0, 0]);
    }
    // A stop that may have swallowed a vote is no reason to doubt all of a long log, and is said.
    const whole = (count: number): unknown => {
      const log: TraceEvent[] = [
        ...Array.from({ length: count }, (_, slot) => [accept(slot), vote(slot)]).flat(),
        { at: 'a1', kind: 'crash' },
      ];
      const result = check(traceOf(log, ['promise', 'accept', 'accepted', 'crash', 'restart']));
      return [
        result.verdict,
        result.log!.unsearched,
        describeCheck(result)
          .join(' ')
          .replaceAll(/\s+/g, ' ')
          .includes('unlogged events were inferred line by line'),
      ];
    };
    expect([whole(stopped.slots), whole(stopped.slots + 1)]).toEqual([
      ['conforms', 0, false],
      ['conforms', stopped.slots + 1, true],
    ]);
  });
});

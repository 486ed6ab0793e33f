import { describe, expect, it } from 'vitest';
import { isSafetySeverity } from '../../../../../model/rules/rules.js';
import { randomNumbers } from '../../../../base/random.js';
import { describeCheck } from '../../../../report/check/check-report.js';
import { LOG_BUGS, logHeader, logRun } from '../../../../testing/multi-paxos-simulator.js';
import { type Trace, type TracedEvent, consumeTraces } from '../../../../trace/trace.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import { writeTrace } from '../../../../trace/write.js';
import { findViolations } from '../../../diagnosis/contradiction.js';
import { type ReadTrace, createCheckingConsumer } from '../../../read.js';
import { compileTrace } from '../../../rules/compile.js';
import { shrink } from '../../../shrink.js';
import { isContradiction } from '../../../single-decree/unexplained-event.js';
import { check, finishAll } from '../../../testing/harness.js';
import { MAX_EXPLANATION_STEPS } from '../../../types/result.js';
import { SlotProjector } from '../slots/slot-traces.js';
import { HiddenEventSlots, SEARCH_LIMITS } from './hidden-slots.js';

const EVENT_KINDS = logHeader('').complete;

const toTrace = (events: readonly TraceEvent[], complete: readonly string[] = []): Trace => ({
  file: 'log.ndjson',
  header: logHeader('', complete),
  headerLine: 1,
  warnings: [],
  events: events.map((event, at): TracedEvent => ({ event, line: at + 2 })),
});

/**
 * Generates a trace in which some event kinds are only partly logged. Crashes and restarts are
 * always logged, because an unlogged crash would look like lost state.
 */
function generateTrace(seed: number, hasBug: boolean): Trace {
  const nextRandom = randomNumbers(seed, 1);
  const random = (): number => nextRandom() / 2 ** 32;
  const randomBelow = (bound: number): number => Math.floor(random() * bound);
  const hiddenKinds = EVENT_KINDS.filter(
    (kind) => kind !== 'crash' && kind !== 'restart' && randomBelow(2) === 0,
  );
  const keepRate = random();
  const bug = hasBug ? LOG_BUGS[randomBelow(LOG_BUGS.length)]! : undefined;
  const events = logRun({
    steps: 20 + randomBelow(300),
    slots: 1 + randomBelow(5),
    random,
    ...(bug !== undefined && { bug }),
  });
  return toTrace(
    events.filter(({ kind }) => !hiddenKinds.includes(kind) || random() < keepRate),
    EVENT_KINDS.filter((kind) => !hiddenKinds.includes(kind)),
  );
}

/**
 * The reference implementation: checks and searches each slot as a separate single-decree trace.
 */
function classifySlotBySlot(trace: Trace): string {
  const projector = new SlotProjector(trace.header, [0, 1, 2, 3, 4, 5]);
  for (const { event, line } of trace.events) projector.feed(event, line);
  const slots = projector.traces(trace).map((slot) => compileTrace(slot.trace));
  if (
    slots.some((slot) =>
      findViolations(slot, slot.trace.events).some(({ severity }) => isSafetySeverity(severity)),
    )
  )
    return 'judged';
  return slots.some((slot) =>
    isContradiction(slot, slot.trace.events, { left: MAX_EXPLANATION_STEPS }),
  )
    ? 'none'
    : 'right';
}

describe('the search for unlogged events in Multi-Paxos slots', () => {
  const runs = process.env.PAXCHECK_SLOW === 'all' ? 5_000 : 250;
  const buggyRuns = process.env.PAXCHECK_SLOW === 'all' ? 500 : 60;

  it(`explains the traces of correct clusters, whichever event kinds are hidden (${runs} traces)`, () => {
    const outcomes: Record<string, number> = { found: 0, spent: 0 };
    for (let seed = 1; seed <= runs; seed++) {
      const { findings, explanation } = check(generateTrace(seed, false));
      expect([
        seed,
        findings.filter(({ severity }) => isSafetySeverity(severity)),
        explanation?.outcome === 'none',
      ]).toEqual([seed, [], false]);
      if (explanation !== undefined) outcomes[explanation.outcome]! += 1;
    }
    expect(outcomes.found).toBeGreaterThan(runs / 2);
    expect(outcomes.spent).toBeLessThanOrEqual(runs / 1000);
  });

  it(`finds a contradiction exactly if some slot has one on its own (${buggyRuns} traces of buggy clusters)`, () => {
    const counts: Record<string, number> = {};
    for (let seed = 1; seed <= buggyRuns; seed++) {
      const trace = generateTrace(seed + 10_000, true);
      if (trace.events.some(({ event }) => event.kind === 'trim')) continue;
      const { findings, explanation, verdict } = check(trace, { explorations: { left: 0 } });
      // The reference sees one slot at a time, so it cannot judge the order of applied slots.
      const hasSafetyViolation = findings.some(
        ({ rule, severity }) => isSafetySeverity(severity) && rule !== 'applied-in-order',
      );
      const actualOutcome =
        explanation?.outcome === 'none' ? 'none' : hasSafetyViolation ? 'judged' : 'right';
      expect([seed, actualOutcome]).toEqual([seed, classifySlotBySlot(trace)]);
      if (actualOutcome === 'none') expect(verdict).toBe('inconclusive');
      counts[actualOutcome] = (counts[actualOutcome] ?? 0) + 1;
    }
    expect(Math.min(counts.judged ?? 0, counts.right ?? 0)).toBeGreaterThan(buggyRuns / 20);
    expect(counts.none).toBeGreaterThan(0);
  });

  const contradictingEvents = (slot: number): TraceEvent[] =>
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

  it('reports the slot that no run explains, and minimizes the trace to the contradicting events', () => {
    const trace = toTrace([vote(0), ...contradictingEvents(3), vote(1)]);
    const result = check(trace);
    expect(result).toMatchObject({
      verdict: 'unsafe',
      first: { rule: 'accept-takes-highest-vote', slot: 3, line: 5, because: [3, 4] },
      explanation: { outcome: 'none', slot: 3 },
    });
    expect(result.notTested).not.toContain('accept-takes-highest-vote');
    expect(shrink(trace)).toMatchObject({
      events: contradictingEvents(3),
      finding: { rule: 'accept-takes-highest-vote', slot: 3 },
    });
  });

  it('shrinks to a trace that still has the violation, if a leader cuts phase 1 short for a decided value', () => {
    const events = [
      { at: 'a3', kind: 'crash' },
      { at: 'p1', kind: 'prepare', ballot: 1 },
      accept(0),
      vote(0),
      { ...vote(0), at: 'a2' },
      { at: 'p2', kind: 'decided', slot: 0, value: 'z' },
      // In ballot 2, the one promise would be enough to end phase 1.
      { at: 'p2', kind: 'prepare', ballot: 3 },
      { at: 'a1', kind: 'promise', ballot: 3, votes: [{ slot: 0, ballot: 1, value: 'z' }] },
      { at: 'p2', kind: 'accept', slot: 0, ballot: 3, value: 'z' },
    ] as TraceEvent[];
    const completeKinds = EVENT_KINDS.filter((kind) => kind !== 'propose');
    const minimized = shrink(toTrace(events, completeKinds))!;
    expect(minimized.events.length).toBeLessThan(events.length);
    expect(check(toTrace(minimized.events, minimized.header.complete)).first?.rule).toBe(
      'accept-has-quorum',
    );
  });

  it('searches a file of short traces without reading it a second time', async () => {
    const logs = [toTrace([vote(0), ...contradictingEvents(3)]), toTrace([vote(0), vote(1)])];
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
    const firstPasses: ReadTrace[] = [];
    for await (const firstPass of consumeTraces(
      bytes(),
      'log.ndjson',
      createCheckingConsumer('log'),
    ))
      firstPasses.push(firstPass);
    expect(firstPasses.map(({ replay }) => replay !== undefined)).toEqual([false, false]);
    const results = await finishAll(firstPasses, () => expect.unreachable());
    expect(results.map(({ verdict, explanation }) => [verdict, explanation?.outcome])).toEqual([
      ['unsafe', 'none'],
      ['inconclusive', 'found'],
    ]);
  });

  it('reports an exhausted search budget as inconclusive', () => {
    const logs = Array.from({ length: 20 }, (_, seed) => generateTrace(seed + 1, false));
    const exhaustedResults = logs
      .map((trace) => check(trace, { maxSteps: 50 }))
      .filter(({ explanation }) => explanation?.outcome === 'spent');
    expect(exhaustedResults.length).toBeGreaterThan(3);
    for (const result of exhaustedResults) {
      expect(result.verdict).toBe('inconclusive');
      expect(describeCheck(result).join(' ').replaceAll(/\s+/g, ' ')).toContain(
        `the search for unlogged events in slot ${result.explanation!.slot} reached its limit`,
      );
    }
  });

  it('skips the search for trimmed slots, reconfigurations, and traces with too many slots or events', () => {
    const lines = contradictingEvents(3);
    const configure = {
      at: 'p1',
      kind: 'configure',
      epoch: 1,
      from: 100,
      members: ['a1', 'a2', 'a3'],
      quorums: { kind: 'majority' },
    } as TraceEvent;
    const trimEvent = { at: 'a1', kind: 'trim', upto: 3 } as TraceEvent;
    const promiseWithFloor = {
      at: 'a2',
      kind: 'promise',
      ballot: 5,
      floor: 4,
      votes: [],
    } as TraceEvent;
    const { hidden, stopped } = SEARCH_LIMITS;
    const outcome = (...extraEvents: readonly TraceEvent[]): unknown[] => {
      const { explanation, verdict, log } = check(toTrace([...lines, ...extraEvents]), {
        explorations: { left: 0 },
      });
      return [explanation?.outcome, verdict, log!.unsearched];
    };
    const [outcomeWhenSearched, outcomeWhenSkipped] = [
      ['none', 'inconclusive', 0],
      [undefined, 'inconclusive'],
    ];
    expect([outcome(), outcome(configure), outcome(promiseWithFloor)]).toEqual([
      outcomeWhenSearched,
      [...outcomeWhenSkipped, 1],
      [...outcomeWhenSkipped, 1],
    ]);
    expect(outcome(trimEvent).slice(0, 2)).toEqual(outcomeWhenSkipped);
    const countSearchedSlots = (
      complete: readonly string[],
      slots: number,
      events: number,
    ): number => {
      const slotSelector = new HiddenEventSlots(logHeader('', complete), () => Array(slots).keys());
      slotSelector.record({ at: 'a1', kind: 'crash' });
      return slotSelector.selectSlots(events).length;
    };
    for (const [{ slots, events }, complete] of [
      [hidden, []],
      [stopped, EVENT_KINDS],
    ] as const) {
      expect([
        countSearchedSlots(complete, slots, events),
        countSearchedSlots(complete, slots + 1, 1),
        countSearchedSlots(complete, 1, events + 1),
      ]).toEqual([slots, 0, 0]);
    }
    // If a trace is too long to search for votes that a crash may have hidden, it still passes, and
    // the report says that the search was skipped.
    const checkWithCrash = (count: number): unknown => {
      const log: TraceEvent[] = [
        ...Array.from({ length: count }, (_, slot) => [accept(slot), vote(slot)]).flat(),
        { at: 'a1', kind: 'crash' },
      ];
      const result = check(toTrace(log, ['promise', 'accept', 'accepted', 'crash', 'restart']));
      return [
        result.verdict,
        result.log!.unsearched,
        describeCheck(result)
          .join(' ')
          .replaceAll(/\s+/g, ' ')
          .includes('slots could not be searched for such votes'),
      ];
    };
    expect([checkWithCrash(stopped.slots), checkWithCrash(stopped.slots + 1)]).toEqual([
      ['conforms', 0, false],
      ['conforms', stopped.slots + 1, true],
    ]);
  });
});

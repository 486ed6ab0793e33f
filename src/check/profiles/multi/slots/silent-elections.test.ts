import { describe, expect, it, test } from 'vitest';
import { randomNumbers } from '../../../../base/random.js';
import { logHeader } from '../../../../testing/multi-paxos-simulator.js';
import { sampleSize } from '../../../../testing/sample.js';
import type { Trace } from '../../../../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import { checkNodeLogs, toNodeLogs } from '../../../pipeline.js';
import { analyzeDecision } from '../../../single-decree/decision.js';
import { check } from '../../../testing/harness.js';
import type { CheckResult } from '../../../types/result.js';
import { finishFirstPass } from '../stream/selection.js';
import { StreamingChecker } from '../stream/streaming-checker.js';
import { SlotProjector } from './slot-traces.js';

const RUNS = sampleSize(500, 10_000);
const ACCEPTORS = ['a1', 'a2', 'a3'];

const traceOf = (events: readonly object[], header = logHeader('', [])): Trace => ({
  file: 'run',
  header,
  headerLine: 1,
  warnings: [],
  events: events.map((event, index) => ({ event: event as TraceEvent, line: index + 2 })),
});

const silentElection = (ballot: number): object[] => [
  { at: 'p1', kind: 'prepare', ballot },
  ...ACCEPTORS.map((at) => ({ at, kind: 'promise', ballot })),
];

/** Each slot is decided after an election of its own. */
const electionPerSlot = (slotCount: number): object[] =>
  Array.from({ length: slotCount }, (_, slot) => {
    const proposal = { ballot: slot + 1, slot, value: `v${slot}` };
    return [
      ...silentElection(slot + 1),
      { at: 'p1', kind: 'accept', ...proposal },
      ...ACCEPTORS.map((at) => ({ at, kind: 'accepted', ...proposal })),
    ];
  }).flat();

function nodeLogsOf({ header, events }: Trace): ReturnType<typeof toNodeLogs> {
  const eventsByNode = Map.groupBy(
    events.map(({ event }) => event),
    ({ at }) => at,
  );
  return toNodeLogs(
    [...eventsByNode].map(([file, nodeEvents]) => ({
      ...traceOf(
        nodeEvents.map((event, i) => ({ ...event, i })),
        { ...header, order: 'per-node' },
      ),
      file,
    })),
  );
}

/** Generates mostly silent elections, and events in slot 0 that need not fit them or each other. */
function generateTrace(seed: number): Trace {
  const nextRandom = randomNumbers(seed, 0);
  const chance = (probability: number): boolean => nextRandom() / 2 ** 32 < probability;
  const pick = <T>(items: readonly T[]): T => items[nextRandom() % items.length]!;
  const events: object[] = [];
  const proposals: object[] = [];
  for (let ballot = 1; ballot <= 9; ballot++) {
    const leader = pick(['p1', 'p2']);
    const range = chance(0.15) ? { from: 1 } : {};
    if (chance(0.9)) events.push({ at: leader, kind: 'prepare', ballot, ...range });
    for (const at of ACCEPTORS.filter(() => chance(0.7))) {
      const votes = proposals.length > 0 && chance(0.5) ? [pick(proposals)] : [];
      events.push({ at, kind: 'promise', ballot, ...range, ...(chance(0.08) && { votes }) });
    }
    if (chance(0.04)) events.push({ at: pick(ACCEPTORS), kind: 'restart' });
    if (chance(0.04)) events.push({ at: pick(ACCEPTORS), kind: 'state', promised: ballot - 1 });
    if (chance(0.3)) {
      proposals.push({ ballot, slot: 0, value: pick(['x', 'y']) });
      if (chance(0.7)) events.push({ at: leader, kind: 'accept', ...proposals.at(-1) });
    }
    if (proposals.length === 0) continue;
    for (const at of ACCEPTORS.filter(() => chance(0.12)))
      events.push({ at, kind: 'accepted', ...pick(proposals.slice(-2)) });
    if (chance(0.05)) events.push({ at: leader, kind: 'decided', ...pick(proposals) });
    if (chance(0.05)) events.push({ at: leader, kind: 'decided', slot: 0, value: 'x' });
  }
  const complete = ['prepare', 'promise', 'accept', 'accepted'].filter(() => chance(0.15));
  const header: TraceHeader = logHeader('', complete);
  return traceOf(events, chance(0.5) ? { ...header, linearized: true } : header);
}

function analyzeSlotZero(trace: Trace, unsuspectedSlots: ReadonlySet<number>) {
  const projector = new SlotProjector(trace.header, [0]);
  for (const { event, line } of trace.events) projector.feed(event, line);
  const slotTrace = projector.traces(trace, undefined, unsuspectedSlots)[0]!.trace;
  const { first, gaps, explanation } = analyzeDecision(slotTrace, {
    explorations: { left: 0 },
    maxSteps: 10_000,
  });
  const outcome = { isViolation: first !== undefined, gaps, search: explanation?.outcome };
  return { outcome, eventCount: slotTrace.events.length };
}

describe('elections whose promises omit their reports', () => {
  const longestSlotOf = ({ slots }: CheckResult): number =>
    Math.max(...[...slots!.values()].map(({ events }) => events.length));

  test.each([
    ['total', (trace: Trace) => Promise.resolve(check(trace))],
    ['per-node', (trace: Trace) => checkNodeLogs(nodeLogsOf(trace), 'log')],
  ])('do not lengthen the traces of other slots, in %s order', async (_, checkRun) => {
    const [short, long] = [
      await checkRun(traceOf(electionPerSlot(3))),
      await checkRun(traceOf(electionPerSlot(30))),
    ];
    expect([short.verdict, long.verdict]).toEqual(['conforms', 'conforms']);
    expect(longestSlotOf(long)).toBe(longestSlotOf(short));
  });

  it('stay if an acceptor states a lower promise', () => {
    const state = { at: 'a1', kind: 'state', promised: 2 };
    const result = check(traceOf([...electionPerSlot(2), ...silentElection(3), state]));
    expect(result.first).toBeDefined();
  });

  it(`change no slot's outcome if they are left out (A=3, ${RUNS} runs)`, { tags: 'long' }, () => {
    let [reducedCount, contradictionCount] = [0, 0];
    for (let seed = 1; seed <= RUNS; seed++) {
      const trace = generateTrace(seed);
      const checker = new StreamingChecker(trace.header);
      for (const { event, line } of trace.events) checker.feed(event, line);
      const { unsuspectedSlots } = finishFirstPass(checker);
      if (!unsuspectedSlots.has(0)) continue;
      const reduced = analyzeSlotZero(trace, unsuspectedSlots);
      const whole = analyzeSlotZero(trace, new Set());
      if ([reduced, whole].some(({ outcome }) => outcome.search === 'spent')) continue;
      expect([seed, reduced.outcome]).toEqual([seed, whole.outcome]);
      if (reduced.eventCount === whole.eventCount) continue;
      reducedCount++;
      if (whole.outcome.search === 'none') contradictionCount++;
    }
    expect(reducedCount).toBeGreaterThan(RUNS / 10);
    expect(contradictionCount).toBeGreaterThan(RUNS / 50);
  });
});

it('reports the progress of a search through many slots', async () => {
  const texts: string[] = [];
  await checkNodeLogs(nodeLogsOf(traceOf(electionPerSlot(125))), 'log', {
    onProgress: (describeWork) => texts.push(describeWork()),
  });
  expect(texts).toEqual(
    expect.arrayContaining([
      '1,000 events checked',
      '100 of 125 slots ordered',
      '100 of 125 slots examined',
    ]),
  );
});

import { describe, expect, it } from 'vitest';
import { randomNumbers } from '../base/random.js';
import { LOG_BUGS, logHeader, logRun } from '../testing/multi-paxos-simulator.js';
import { storedCorpus, traceIn } from '../testing/stored.nodejs.js';
import { type Trace, positionInTrace } from '../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import { writeTrace } from '../trace/write.js';
import { mergeIntoTotalOrder } from './run-in-order.js';
import { shrink } from './shrink.js';
import { check } from './testing/harness.js';

/**
 * Splits events into one trace per node. Each header has `since` and an event count, which declare
 * that no events are missing at the start or end.
 */
function splitByNode(header: TraceHeader, events: readonly TraceEvent[]): [Trace, ...Trace[]] {
  const { events: _, ...headerFields } = header;
  const nodes = [...new Set(events.map(({ at }) => at))];
  return nodes.map((node): Trace => ({
    file: `${node}.ndjson`,
    header: {
      ...headerFields,
      order: 'per-node',
      since: header.since ?? 0,
      events: events.filter(({ at }) => at === node).length,
    },
    headerLine: 1,
    warnings: [],
    events: events
      .filter(({ at }) => at === node)
      .map((event, i) => ({ line: i + 2, event: { ...event, i } })),
  })) as [Trace, ...Trace[]];
}

/**
 * The corpus's Multi-Paxos traces, except those that violate `quorums-intersect`: that violation is
 * in the header, not in an event.
 */
const multiPaxosTraces = storedCorpus().filter(
  ([{ rule }, { header }]) =>
    header.profile === 'multi' && header.order === 'total' && rule !== 'quorums-intersect',
);

describe('merging per-node Multi-Paxos traces into a total order', () => {
  it.each(
    multiPaxosTraces.map(
      ([storedTrace, trace]) => [storedTrace.file, storedTrace.rule, trace] as const,
    ),
  )('keeps the violated rule of %s, also after minimization', async (_file, rule, original) => {
    const { header, events } = original;
    // Per-node traces cannot declare `verbatim`, and do not show which of two clients came first.
    const needsTotalOrder = Boolean(header.verbatim) || rule === 'write-follows-reply';
    const nodeTraces = needsTotalOrder
      ? ([original] as const)
      : splitByNode(
          header,
          events.map(({ event }) => event),
        );
    const { trace, isExplained } = await mergeIntoTotalOrder(nodeTraces);
    for (const { event, line } of trace.events)
      expect(
        nodeTraces
          .find(({ file }) => file === positionInTrace(trace, line).file)!
          .events.find((tracedEvent) => tracedEvent.line === positionInTrace(trace, line).line)!
          .event,
      ).toEqual(event);
    const minimizedTrace = shrink(trace);
    // The corpus manifest names no violated rule for a trace whose verdict is `deviates`.
    if (rule !== undefined) expect(minimizedTrace?.finding.rule).toBe(rule);
    if (minimizedTrace === null) {
      expect(isExplained).toBe(true);
      return;
    }
    expect(minimizedTrace.events.length).toBeLessThan(events.length);
    const twiceMinimizedTrace = shrink(
      traceIn(writeTrace(minimizedTrace.header, minimizedTrace.events)),
    )!;
    expect([twiceMinimizedTrace.finding.rule, twiceMinimizedTrace.events]).toEqual([
      minimizedTrace.finding.rule,
      minimizedTrace.events,
    ]);
  });

  it('minimizes buggy runs to a readable trace that violates the same rule in its last line (10 bugs)', async () => {
    let violatingRuns = 0;
    for (const [index, bug] of [...LOG_BUGS, ...LOG_BUGS, ...LOG_BUGS, ...LOG_BUGS].entries()) {
      const nextRandom = randomNumbers(index + 77, 1);
      const run = logRun({ steps: 200, slots: 4, bug, random: () => nextRandom() / 2 ** 32 });
      const { trace } = await mergeIntoTotalOrder(splitByNode(logHeader('a run'), run));
      const minimizedTrace = shrink(trace);
      if (minimizedTrace === null) continue;
      violatingRuns++;
      const reparsedTrace = traceIn(writeTrace(minimizedTrace.header, minimizedTrace.events));
      const twiceMinimizedTrace = shrink(reparsedTrace)!;
      expect([
        bug,
        twiceMinimizedTrace.finding.rule,
        twiceMinimizedTrace.finding.line,
        twiceMinimizedTrace.events.length,
      ]).toEqual([
        bug,
        minimizedTrace.finding.rule,
        minimizedTrace.events.length + 1,
        minimizedTrace.events.length,
      ]);
      expect(
        check(reparsedTrace, { explorations: { left: 0 } }).findings.map((finding) => finding.rule),
      ).toContain(minimizedTrace.finding.rule);
    }
    expect(violatingRuns).toBeGreaterThan(8);
  });

  it('returns a totally ordered trace unchanged', async () => {
    const [, trace] = multiPaxosTraces[0]!;
    expect(await mergeIntoTotalOrder([trace])).toEqual({ trace, isExplained: true });
  });
});

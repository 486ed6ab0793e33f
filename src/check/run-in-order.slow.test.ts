import { describe, expect, it } from 'vitest';
import { LOG_BUGS, logHeader, logRun } from '../corpus/testing/multi-paxos-simulator.js';
import { storedCorpus, traceIn } from '../corpus/testing/stored-node.js';
import { randomNumbers } from '../base/random.js';
import type { Trace } from '../trace/trace.js';
import { positionInTrace } from '../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import { writeTrace } from '../trace/write.js';
import { check } from './testing/harness.js';
import { mergeIntoTotalOrder } from './run-in-order.js';
import { shrink } from './shrink.js';

/** Splits events into one trace per node, each with an event count so that it has no open ends. */
function splitByNode(header: TraceHeader, events: readonly TraceEvent[]): [Trace, ...Trace[]] {
  const { events: _, ...rest } = header;
  const nodes = [...new Set(events.map(({ at }) => at))];
  return nodes.map((node): Trace => ({
    file: `${node}.ndjson`,
    header: { ...rest, order: 'per-node', events: events.filter(({ at }) => at === node).length },
    headerLine: 1,
    warnings: [],
    events: events
      .filter(({ at }) => at === node)
      .map((event, i) => ({ line: i + 2, event: { ...event, i } })),
  })) as [Trace, ...Trace[]];
}

/**
 * The Multi-Paxos corpus without `quorums-intersect`, which the header violates rather than an
 * event.
 */
const multiPaxosTraces = storedCorpus().filter(
  ([{ rule }, { header }]) =>
    header.profile === 'multi' && header.order === 'total' && rule !== 'quorums-intersect',
);

describe('merging per-node Multi-Paxos traces into a total order', () => {
  it.each(multiPaxosTraces.map(([stored, trace]) => [stored.file, stored.rule, trace] as const))(
    'keeps the violated rule of %s, also after minimization',
    async (_file, rule, { header, events }) => {
      const parts = splitByNode(
        header,
        events.map(({ event }) => event),
      );
      const { trace, isExplained } = await mergeIntoTotalOrder(parts);
      for (const { event, line } of trace.events)
        expect(
          parts
            .find(({ file }) => file === positionInTrace(trace, line).file)!
            .events.find((traced) => traced.line === positionInTrace(trace, line).line)!.event,
        ).toEqual(event);
      const minimized = shrink(trace);
      // The manifest names no rule for a trace that only deviates.
      if (rule !== undefined) expect(minimized?.finding.rule).toBe(rule);
      if (minimized === null) {
        expect(isExplained).toBe(true);
        return;
      }
      expect(minimized.events.length).toBeLessThan(events.length);
      const minimizedAgain = shrink(traceIn(writeTrace(minimized.header, minimized.events)))!;
      expect([minimizedAgain.finding.rule, minimizedAgain.events]).toEqual([
        minimized.finding.rule,
        minimized.events,
      ]);
    },
  );

  it('minimizes buggy runs to a readable trace that violates the same rule in its last line (10 bugs)', async () => {
    let violatingRuns = 0;
    for (const [index, bug] of (process.env.PAXCHECK_SLOW
      ? [...LOG_BUGS, ...LOG_BUGS, ...LOG_BUGS, ...LOG_BUGS]
      : LOG_BUGS
    ).entries()) {
      const nextRandom = randomNumbers(index + 77, 1);
      const run = logRun({ steps: 200, slots: 4, bug, random: () => nextRandom() / 2 ** 32 });
      const { trace } = await mergeIntoTotalOrder(splitByNode(logHeader('a run'), run));
      const minimized = shrink(trace);
      if (minimized === null) continue;
      violatingRuns++;
      const reparsed = traceIn(writeTrace(minimized.header, minimized.events));
      const minimizedAgain = shrink(reparsed)!;
      expect([
        bug,
        minimizedAgain.finding.rule,
        minimizedAgain.finding.line,
        minimizedAgain.events.length,
      ]).toEqual([
        bug,
        minimized.finding.rule,
        minimized.events.length + 1,
        minimized.events.length,
      ]);
      expect(
        check(reparsed, { explorations: { left: 0 } }).findings.map((finding) => finding.rule),
      ).toContain(minimized.finding.rule);
    }
    expect(violatingRuns).toBeGreaterThan(process.env.PAXCHECK_SLOW ? 8 : 2);
  });

  it('returns a totally ordered trace unchanged', async () => {
    const [, trace] = multiPaxosTraces[0]!;
    expect(await mergeIntoTotalOrder([trace])).toEqual({ trace, isExplained: true });
  });
});

import { describe, expect, it } from 'vitest';
import { LOG_BUGS, logHeader, logRun } from '../corpus/log-run.js';
import { storedCorpus, traceIn } from '../corpus/stored-node.js';
import { randomNumbers } from '../base/random.js';
import type { Trace } from '../trace/trace.js';
import { placeIn } from '../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import { writeTrace } from '../trace/write.js';
import { check } from './testing/harness.js';
import { inOneOrder } from './run-in-order.js';
import { shrink } from './shrink.js';

/** Each node in a file of its own, with a count that closes its ends. */
function split(header: TraceHeader, events: readonly TraceEvent[]): [Trace, ...Trace[]] {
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

/** Quorums are wrong in the header, not in a line. */
const logs = storedCorpus().filter(
  ([{ rule }, { header }]) =>
    header.profile === 'multi' && header.order === 'total' && rule !== 'quorums-intersect',
);

describe('logs of many decisions, node by node, in one order', () => {
  it.each(logs.map(([stored, trace]) => [stored.file, stored.rule, trace] as const))(
    '%s: the same rule is broken, and shrinks to few lines in which it is',
    async (_file, rule, { header, events }) => {
      const parts = split(
        header,
        events.map(({ event }) => event),
      );
      const { trace, isExplained } = await inOneOrder(parts);
      for (const { event, line } of trace.events)
        expect(
          parts
            .find(({ file }) => file === placeIn(trace, line).file)!
            .events.find((each) => each.line === placeIn(trace, line).line)!.event,
        ).toEqual(event);
      const small = shrink(trace);
      // Of a trace that only deviates the manifest names no rule.
      if (rule !== undefined) expect(small?.finding.rule).toBe(rule);
      if (small === null) {
        expect(isExplained).toBe(true);
        return;
      }
      expect(small.events.length).toBeLessThan(events.length);
      const again = shrink(traceIn(writeTrace(small.header, small.events)))!;
      expect([again.finding.rule, again.events]).toEqual([small.finding.rule, small.events]);
    },
  );

  it('of clusters with bugs: what is left is read again with the same rule broken in its last line (10 bugs, a run each, and four with the slow tests)', async () => {
    let wrong = 0;
    for (const [index, bug] of (process.env.PAXCHECK_SLOW
      ? [...LOG_BUGS, ...LOG_BUGS, ...LOG_BUGS, ...LOG_BUGS]
      : LOG_BUGS
    ).entries()) {
      const next = randomNumbers(index + 77, 1);
      const run = logRun({ steps: 200, slots: 4, bug, random: () => next() / 2 ** 32 });
      const { trace } = await inOneOrder(split(logHeader('a run'), run));
      const small = shrink(trace);
      if (small === null) continue;
      wrong++;
      const read = traceIn(writeTrace(small.header, small.events));
      const again = shrink(read)!;
      expect([bug, again.finding.rule, again.finding.line, again.events.length]).toEqual([
        bug,
        small.finding.rule,
        small.events.length + 1,
        small.events.length,
      ]);
      expect(
        check(read, { explorations: { left: 0 } }).findings.map((finding) => finding.rule),
      ).toContain(small.finding.rule);
    }
    expect(wrong).toBeGreaterThan(process.env.PAXCHECK_SLOW ? 8 : 2);
  });

  it('stay as they are if they have one', async () => {
    const [, trace] = logs[0]!;
    expect(await inOneOrder([trace])).toEqual({ trace, isExplained: true });
  });
});

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { checkAll, readTraces } from '../../index.js';
import { sampleOf } from '../../testing/sample.js';
import type { Trace } from '../../trace/trace.js';

/** In JPaxos, node `b % 3` leads ballot `b`. */
function withoutFollowersWrites(trace: Trace): Trace {
  const kept = trace.events.filter(
    ({ event }) =>
      event.kind !== 'promise' || 'votes' in event || event.at === `n${Number(event.ballot) % 3}`,
  );
  const events = kept.map(({ event, line }) => {
    const i = kept.filter((other) => other.event.at === event.at && other.line < line).length;
    return { event: { ...event, i }, line };
  });
  return { ...trace, header: { ...trace.header, events: events.length }, events };
}

test.each(sampleOf(1, ['catch-up', 'restart', 'takeover', 'competing-per-node']))(
  'one hint leads the JPaxos recording %s to conform',
  async (name) => {
    expect.assertions(2);
    const text = readFileSync(`conformance/recordings/jpaxos/${name}.ndjson`, 'utf8');
    for await (const trace of readTraces(text, name)) {
      const [misreported] = await checkAll([trace]);
      const ids = misreported!.slips!.map(({ id }) => id);
      // Readings see only one merged order, which may need a further correction.
      expect(trace.header.order === 'total' ? ids : ids.slice(0, 1)).toEqual(['stored-ballot']);
      expect(await checkAll([withoutFollowersWrites(trace)])).toMatchObject([
        { verdict: 'conforms' },
      ]);
    }
  },
);

import { isDeepStrictEqual } from 'node:util';
import fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { randomNumbers } from '../../../../base/random.js';
import { logHeader } from '../../../../corpus/log-run.js';
import { regularRun, withPairs } from '../../../../corpus/regular-run.js';
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import { writeTrace } from '../../../../trace/write.js';
import type { CheckResult } from '../../../types/result.js';
import { LogChecker } from '../stream/log.js';
import { checkLogParts } from '../../../testing/harness.js';
import type { NodeLog } from '../../../types/profile.js';

const RUNS = process.env.PAXCHECK_SLOW === undefined ? 6 : 100;
const SLOTS = 400;
/** What it can cost does not matter here, and takes long. */
const FOUND = { explorations: { left: 0 } };

/** As programs write them: the index comes last, after the name of the node, or in the order of the alphabet. */
const STYLES: readonly ((event: TraceEvent, i: number) => TraceEvent)[] = [
  (event, i) => ({ ...event, i }),
  ({ at, ...rest }, i) => ({ at, i, ...rest }),
  (event, i) =>
    Object.fromEntries(
      Object.entries({ ...event, i }).sort(([one], [other]) => (one < other ? -1 : 1)),
    ) as unknown as TraceEvent,
];

/** A file for each node. */
function partsOf(
  events: readonly TraceEvent[],
  header: TraceHeader,
  style: number,
  piece: number,
): NodeLog[] {
  const byNode = new Map<string, TraceEvent[]>();
  for (const event of events) {
    const own = byNode.get(event.at) ?? [];
    byNode.set(event.at, own);
    own.push(STYLES[style]!(event, own.length));
  }
  return [...byNode].map(([node, own]): NodeLog => {
    const text = Buffer.from(
      `${writeTrace(header, [])}${own.map((event) => `${JSON.stringify(event)}\n`).join('')}`,
    );
    const open = async function* () {
      for (let start = 0; start < text.length; start += piece)
        yield text.subarray(start, start + piece);
    };
    return {
      trace: { file: node, header, headerLine: 1, events: [], warnings: [] },
      open,
    };
  });
}

const asTold = ({ verdict, findings, exercised, log, unexplained }: CheckResult): unknown => ({
  verdict,
  findings: findings.map(({ rule, slot }) => [rule, slot]),
  exercised,
  log,
  unexplained: unexplained.size,
});

const cases = fc.record({
  seed: fc.integer(),
  odd: fc.constantFrom(0, 0, 0.001),
  arePairs: fc.boolean(),
  values: fc.constantFrom<unknown[]>(['x', 'y'], [{ put: 1, i: 5 }, { i: 7 }]),
  style: fc.nat(STYLES.length - 1),
  piece: fc.constantFrom(1_000, 1_000_000),
});

it(`lines of single nodes that are like others mean what they say (${RUNS} logs of three styles, some of them wrong)`, async () => {
  const feed = vi.spyOn(LogChecker.prototype, 'feed');
  let [read, all] = [0, 0];
  await fc.assert(
    fc.asyncProperty(cases, async ({ seed, odd, arePairs, values, style, piece }) => {
      const next = randomNumbers(seed, 0);
      const events = regularRun(SLOTS, odd, values, () => next() / 2 ** 32).filter(
        ({ kind }) => kind !== 'lost' && kind !== 'configure',
      );
      const header: TraceHeader = {
        ...logHeader('a run', logHeader('').complete),
        order: 'per-node',
        ...(arePairs && { ballots: { kind: 'pair' } }),
      };
      const parts = partsOf(arePairs ? withPairs(events) : events, header, style, piece);
      feed.mockClear();
      const quick = asTold(await checkLogParts(parts, FOUND));
      read += feed.mock.calls.length;
      all += events.length;
      // Who is told of the order is told of each line.
      const slow = asTold(
        await checkLogParts(parts, FOUND, { begin: () => undefined, event: () => undefined }),
      );
      if (!isDeepStrictEqual(quick, slow)) expect(quick).toEqual(slow);
    }),
    { numRuns: RUNS },
  );
  feed.mockRestore();
  expect(read).toBeLessThan(all * 0.9);
}, 600_000);

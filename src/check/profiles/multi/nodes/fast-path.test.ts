import { isDeepStrictEqual } from 'node:util';
import fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { randomNumbers } from '../../../../base/random.js';
import { logHeader } from '../../../../testing/multi-paxos-simulator.js';
import { regularRun, withPairBallots } from '../../../../testing/regular-run.js';
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import { writeTrace } from '../../../../trace/write.js';
import type { CheckResult } from '../../../types/result.js';
import { StreamingChecker } from '../stream/streaming-checker.js';
import { checkMultiPaxosNodeLogs } from '../../../testing/harness.js';
import type { NodeLog } from '../../../types/profile.js';

const RUNS = process.env.PAXCHECK_SLOW === undefined ? 6 : 100;
const SLOTS = 400;
/** Skips the safety impact search, which is slow and irrelevant here. */
const NO_IMPACT_SEARCH = { explorations: { left: 0 } };

/**
 * The JSON field orders that real programs write: the event index `i` last, `i` after the node id,
 * or all fields in alphabetical order.
 */
const FIELD_ORDERS: readonly ((event: TraceEvent, i: number) => TraceEvent)[] = [
  (event, i) => ({ ...event, i }),
  ({ at, ...otherFields }, i) => ({ at, i, ...otherFields }),
  (event, i) =>
    Object.fromEntries(
      Object.entries({ ...event, i }).sort(([a], [b]) => (a < b ? -1 : 1)),
    ) as unknown as TraceEvent,
];

/** Writes one log per node. */
function writeNodeLogs(
  events: readonly TraceEvent[],
  header: TraceHeader,
  fieldOrder: number,
  chunkBytes: number,
): NodeLog[] {
  const eventsByNode = new Map<string, TraceEvent[]>();
  for (const event of events) {
    const nodeEvents = eventsByNode.get(event.at) ?? [];
    eventsByNode.set(event.at, nodeEvents);
    nodeEvents.push(FIELD_ORDERS[fieldOrder]!(event, nodeEvents.length));
  }
  return [...eventsByNode].map(([node, nodeEvents]): NodeLog => {
    const text = Buffer.from(
      `${writeTrace(header, [])}${nodeEvents.map((event) => `${JSON.stringify(event)}\n`).join('')}`,
    );
    const open = async function* () {
      for (let start = 0; start < text.length; start += chunkBytes)
        yield text.subarray(start, start + chunkBytes);
    };
    return {
      trace: { file: node, header, headerLine: 1, events: [], warnings: [] },
      open,
    };
  });
}

const summarize = ({ verdict, findings, exercised, log, unexplained }: CheckResult): unknown => ({
  verdict,
  findings: findings.map(({ rule, slot }) => [rule, slot]),
  exercised,
  log,
  unexplained: unexplained.size,
});

const cases = fc.record({
  seed: fc.integer(),
  anomalyRate: fc.constantFrom(0, 0, 0.001),
  arePairs: fc.boolean(),
  values: fc.constantFrom<unknown[]>(['x', 'y'], [{ put: 1, i: 5 }, { i: 7 }]),
  fieldOrder: fc.nat(FIELD_ORDERS.length - 1),
  chunkBytes: fc.constantFrom(1_000, 1_000_000),
});

it(
  `gives the same result with and without the fast path (${RUNS} ` +
    'per-node runs, three field orders, some buggy)',
  async () => {
    const feedSpy = vi.spyOn(StreamingChecker.prototype, 'feed');
    let [fedCount, totalCount] = [0, 0];
    await fc.assert(
      fc.asyncProperty(
        cases,
        async ({ seed, anomalyRate, arePairs, values, fieldOrder, chunkBytes }) => {
          const nextRandom = randomNumbers(seed, 0);
          const events = regularRun(
            SLOTS,
            anomalyRate,
            values,
            () => nextRandom() / 2 ** 32,
          ).filter(({ kind }) => kind !== 'lost' && kind !== 'configure');
          const header: TraceHeader = {
            ...logHeader('a run', logHeader('').complete),
            order: 'per-node',
            ...(arePairs && { ballots: { kind: 'pair' } }),
          };
          const nodeLogs = writeNodeLogs(
            arePairs ? withPairBallots(events) : events,
            header,
            fieldOrder,
            chunkBytes,
          );
          feedSpy.mockClear();
          const resultWithFastPath = summarize(
            await checkMultiPaxosNodeLogs(nodeLogs, NO_IMPACT_SEARCH),
          );
          fedCount += feedSpy.mock.calls.length;
          totalCount += events.length;
          // Passing a consumer for the merged events disables the fast path that skips repetitive
          // lines.
          const resultWithoutFastPath = summarize(
            await checkMultiPaxosNodeLogs(nodeLogs, NO_IMPACT_SEARCH, {
              begin: () => undefined,
              event: () => undefined,
            }),
          );
          if (!isDeepStrictEqual(resultWithFastPath, resultWithoutFastPath))
            expect(resultWithFastPath).toEqual(resultWithoutFastPath);
        },
      ),
      { numRuns: RUNS },
    );
    feedSpy.mockRestore();
    expect(fedCount).toBeLessThan(totalCount * 0.9);
  },
  600_000,
);

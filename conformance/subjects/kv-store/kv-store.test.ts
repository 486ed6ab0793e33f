import { describe, expect, it } from 'vitest';
import { type CheckResult, checkAll, describeCheck, readTraces } from '../../../src/index.js';
import { sampleSize } from '../../../src/testing/sample.js';
import type { Bug } from './messages.js';
import { type StoreEvent, runStore, storeTrace } from './simulation.js';

const SEEDS = Array.from({ length: sampleSize(3, 20) }, (_, index) => index + 1);
/** Diagnosing an unsafe run takes longer. */
const BUG_SEEDS = process.env.PAXCHECK_SLOW ? [2, 3, 4] : [4];
const ORDERS = ['total', 'per-node'] as const;
type Order = (typeof ORDERS)[number];

interface Outcome {
  readonly verdict: CheckResult['verdict'];
  /** The event that the report names first, and the rules that it violates. */
  readonly cause?: StoreEvent;
  readonly rules?: readonly string[];
}

async function checkRun(events: readonly StoreEvent[], order: Order): Promise<Outcome> {
  const text = storeTrace(events, order);
  const traces = [];
  for await (const trace of readTraces(text, 'kv.ndjson')) traces.push(trace);
  const result = (await checkAll(traces))[0]!;
  const { verdict, findings } = result;
  if (findings.length === 0) return { verdict };
  const reported = [
    ...describeCheck(result)
      .join('\n')
      .matchAll(/kv\.ndjson:(\d+) \[([a-z-]+)\]/g),
  ];
  const firstLine = reported[0]![1];
  return {
    verdict,
    cause: JSON.parse(text.split('\n')[Number(firstLine) - 1]!) as StoreEvent,
    rules: reported.filter(([, line]) => line === firstLine).map(([, , rule]) => rule!),
  };
}

/** Returns the executions of requests that an earlier slot has already executed. */
const repeatedExecutions = (events: readonly StoreEvent[]): StoreEvent[] => {
  const executions = events.filter(({ kind }) => kind === 'executed');
  return executions.filter(({ op, slot }) =>
    executions.some((other) => other.op === op && other.slot! < slot!),
  );
};

/** Returns the replies whose request had no quorum in their slot, by then or in the whole run. */
const repliesWithoutQuorum = (events: readonly StoreEvent[], order: Order): StoreEvent[] =>
  events.filter((reply, index) => {
    if (reply.kind !== 'returned') return false;
    const votes = (order === 'total' ? events.slice(0, index) : events).filter(
      ({ kind, slot, ops }) =>
        kind === 'accepted' && slot === reply.slot && ops!.includes(reply.op!),
    );
    return !votes.some((vote) =>
      votes.some(({ at, ballot }) => at !== vote.at && ballot === vote.ballot),
    );
  });

const PLANTED_BUGS: readonly {
  bug: Bug;
  rule: string;
  faultyEvents: (events: readonly StoreEvent[], order: Order) => StoreEvent[];
}[] = [
  { bug: 'no-duplicate-table', rule: 'executed-once', faultyEvents: repeatedExecutions },
  { bug: 'table-not-in-snapshot', rule: 'executed-once', faultyEvents: repeatedExecutions },
  { bug: 'reply-before-quorum', rule: 'reply-is-chosen', faultyEvents: repliesWithoutQuorum },
];

it('the runs have retries, batches, snapshots, crashes and leader changes', () => {
  const events = SEEDS.flatMap((seed) => runStore(seed));
  expect(events.map(({ kind }) => kind)).toEqual(
    expect.arrayContaining(['skipped', 'returned', 'snapshot', 'trim', 'restart']),
  );
  const proposals = events.filter(({ kind }) => kind === 'accept');
  expect(proposals.some(({ ops }) => ops!.length > 1)).toBe(true);
  expect(new Set(proposals.map(({ at }) => at)).size).toBe(3);
});

describe.each(ORDERS)('in %s order', (order) => {
  it.each(SEEDS)('the correct store conforms (seed %i)', { tags: 'long' }, async (seed) => {
    expect(await checkRun(runStore(seed), order)).toEqual({ verdict: 'conforms' });
  });

  it.each(PLANTED_BUGS)(
    '$bug is reported at a faulty event, in exactly the runs that have one [$rule]',
    { tags: 'long' },
    async ({ bug, rule, faultyEvents }) => {
      const verdicts = [];
      for (const seed of BUG_SEEDS) {
        const events = runStore(seed, bug);
        const faulty = faultyEvents(events, order);
        const { verdict, cause, rules } = await checkRun(events, order);
        verdicts.push(verdict);
        expect([seed, verdict]).toEqual([seed, faulty.length > 0 ? 'unsafe' : 'conforms']);
        if (faulty.length === 0) continue;
        expect(rules, `seed ${seed}`).toContain(rule);
        // Per-node traces do not say which node's fault came first.
        expect(order === 'total' ? faulty.slice(0, 1) : faulty).toContainEqual(cause);
      }
      expect(verdicts).toContain('unsafe');
    },
  );
});

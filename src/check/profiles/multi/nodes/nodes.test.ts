import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isSafetySeverity } from '../../../../../model/rules/rules.js';
import { randomNumbers } from '../../../../base/random.js';
import { describeCheck } from '../../../../report/check/check-report.js';
import {
  LOG_BUGS,
  logHeader,
  logRun,
  type LogBug,
} from '../../../../testing/multi-paxos-simulator.js';
import { sampleSize } from '../../../../testing/sample.js';
import { traceIn } from '../../../../testing/stored.nodejs.js';
import type { PartEvent } from '../../../../trace/node-cursor.js';
import type { TracedEvent } from '../../../../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import { writeTrace } from '../../../../trace/write.js';
import { findViolations } from '../../../diagnosis/contradiction.js';
import { linearize } from '../../../ordering/linearize.js';
import type { CheckOptions } from '../../../pipeline.js';
import { compileTrace } from '../../../rules/compile.js';
import { isContradiction } from '../../../single-decree/unexplained-event.js';
import { check, checkMultiPaxosNodeLogs } from '../../../testing/harness.js';
import type { NodeLog, OrderedEventConsumer } from '../../../types/profile.js';
import { MAX_EXPLANATION_STEPS } from '../../../types/result.js';
import { projectOntoSlot, namedSlotsOf } from '../slots/projection.js';

const RUNS = sampleSize(15, 2_000);
/**
 * The number of runs for tests that search for a violation's safety impact. It is at most `RUNS`,
 * because each search takes about a second.
 */
const IMPACT_RUNS = sampleSize(15, 300);
const EVENT_KINDS = logHeader('').complete;

interface TestCase {
  readonly seed: number;
  readonly steps: number;
  readonly slots: number;
  readonly hidden: readonly string[];
  readonly bug?: LogBug | undefined;
  readonly files: number;
  /** The number of events to corrupt or drop. */
  readonly changes?: number;
}

interface NodeLogSet {
  readonly header: TraceHeader;
  readonly byNode: ReadonlyMap<string, readonly TraceEvent[]>;
  readonly parts: readonly NodeLog[];
}

/** Generates a random run as per-node logs, with each node in one of the files. */
function generateNodeLogs({
  seed,
  steps,
  slots,
  hidden,
  bug,
  files,
  changes = 0,
}: TestCase): NodeLogSet {
  const nextRandom = randomNumbers(seed, 1);
  const random = (): number => nextRandom() / 2 ** 32;
  const events = logRun({ steps, slots, random, ...(bug !== undefined && { bug }) }).filter(
    ({ kind }) => !hidden.includes(kind) || random() < 0.5,
  );
  for (let change = 0; change < changes && events.length > 0; change++)
    mutate(events, random, slots);
  const header: TraceHeader = {
    ...logHeader(
      'a run',
      EVENT_KINDS.filter((kind) => !hidden.includes(kind)),
    ),
    order: 'per-node',
  };
  const eventsByNode = new Map<string, TraceEvent[]>();
  for (const event of events) {
    const nodeEvents = eventsByNode.get(event.at) ?? [];
    eventsByNode.set(event.at, [...nodeEvents, { ...event, i: nodeEvents.length }]);
  }
  const fileByNode = [...eventsByNode.keys()].map((node, index) => [node, index % files] as const);
  const parts = Array.from({ length: files }, (_, file): NodeLog => {
    const fileEvents = fileByNode
      .filter(([, at]) => at === file)
      .flatMap(([node]) => eventsByNode.get(node)!);
    const text = Buffer.from(writeTrace(header, fileEvents));
    const open = async function* () {
      for (let start = 0; start < text.length; start += 500)
        yield text.subarray(start, start + 500);
    };
    return {
      trace: { file: `${file}.ndjson`, header, headerLine: 1, events: [], warnings: [] },
      open,
    };
  });
  return { header, byNode: eventsByNode, parts };
}

/** Drops a random event, or changes its ballot, value or slot. */
function mutate(events: TraceEvent[], random: () => number, slots: number): void {
  const index = Math.floor(random() * events.length);
  const event = events[index]!;
  const roll = random();
  const randomBelow = (bound: number): number => Math.floor(random() * bound);
  if (roll < 0.3) events.splice(index, 1);
  else if (roll < 0.6 && 'ballot' in event)
    events[index] = { ...event, ballot: 1 + randomBelow(4) };
  else if (roll < 0.8 && 'value' in event)
    events[index] = { ...event, value: `v${1 + randomBelow(3)}` };
  else if ('slot' in event) events[index] = { ...event, slot: randomBelow(slots) };
}

/**
 * The reference implementation: orders each slot separately, and returns true if one violates a
 * safety rule in every order.
 */
function hasViolation({ header, byNode: eventsByNode }: NodeLogSet): boolean {
  const allEvents = [...eventsByNode.values()].flat();
  // Also check the first slot that each promise covers (`from`), even if no other event names that
  // slot.
  const slots = new Set([
    0,
    ...allEvents.flatMap((event) => [
      ...namedSlotsOf(event),
      ...(event.kind === 'promise' && event.from !== undefined ? [Number(event.from)] : []),
    ]),
  ]);
  const firstSearchedSlot = Math.max(
    0,
    ...allEvents.map((event) =>
      event.kind === 'trim'
        ? Number(event.upto) + 1
        : event.kind === 'promise'
          ? Number(event.floor ?? 0)
          : 0,
    ),
  );
  return [...slots].some((slot) => {
    const slotEventsByNode = [...eventsByNode].map(([node, events]): [string, PartEvent[]] => [
      node,
      events.flatMap((event, index) => {
        const projectedEvent = projectOntoSlot(event, slot);
        return projectedEvent === null
          ? []
          : [{ event: projectedEvent, file: node, line: index + 2 }];
      }),
    ]);
    const { trace } = linearize({
      header: { ...header, order: 'total' },
      firstHeaderPosition: { file: 'x', line: 1 },
      eventsByNode: new Map(slotEventsByNode.filter(([, events]) => events.length > 0)),
      lastIndexByNode: new Map(
        slotEventsByNode.map(([node]) => [node, String(eventsByNode.get(node)!.length - 1)]),
      ),
      warnings: [],
    });
    const compiledTrace = compileTrace(trace);
    return (
      findViolations(compiledTrace, trace.events).some(({ severity }) =>
        isSafetySeverity(severity),
      ) ||
      (slot >= firstSearchedSlot &&
        isContradiction(compiledTrace, trace.events, { left: MAX_EXPLANATION_STEPS }))
    );
  });
}

const cases = fc.record({
  seed: fc.integer(),
  steps: fc.integer({ min: 20, max: 200 }),
  slots: fc.integer({ min: 1, max: 5 }),
  hidden: fc.oneof(
    fc.constant([]),
    fc.subarray([...EVENT_KINDS], { maxLength: 2 }),
    fc.subarray([...EVENT_KINDS]),
  ),
  bug: fc.option(fc.constantFrom(...LOG_BUGS), { nil: undefined }),
  files: fc.integer({ min: 1, max: 4 }),
});

describe('per-node Multi-Paxos logs', () => {
  it(
    'finds no safety violation in correct clusters, for any hidden ' +
      `kinds and number of files (${RUNS} runs)`,
    async () => {
      let conformingCount = 0;
      await fc.assert(
        fc.property(cases, async (testCase) => {
          const result = await checkMultiPaxosNodeLogs(
            generateNodeLogs({ ...testCase, bug: undefined }).parts,
          );
          expect(result.findings.filter(({ severity }) => isSafetySeverity(severity))).toEqual([]);
          // The run is correct, so `inconclusive` is allowed only if no safety rule was exercised
          // or some slot was not searched for unlogged events.
          expect([
            result.verdict === 'inconclusive' && result.tested && result.log?.unsearched === 0,
            result.log?.wrongSlots,
          ]).toEqual([false, 0]);
          if (result.verdict === 'conforms') conformingCount++;
        }),
        { numRuns: RUNS },
      );
      expect(conformingCount).toBeGreaterThan(RUNS / 5);
    },
    600_000,
  );

  it(`reports a violation exactly if some slot has one on its own (${RUNS} runs, with and without bugs)`, async () => {
    const counts = { wrong: 0, right: 0 };
    await fc.assert(
      fc.property(cases, async (testCase) => {
        const logs = generateNodeLogs(testCase);
        const { findings } = await checkMultiPaxosNodeLogs(logs.parts, {
          explorations: { left: 0 },
        });
        const hasSlotViolation = findings.some(
          ({ severity, slot }) => slot !== undefined && isSafetySeverity(severity),
        );
        expect(hasSlotViolation).toBe(hasViolation(logs));
        counts[hasSlotViolation ? 'wrong' : 'right']++;
      }),
      { numRuns: RUNS },
    );
    expect(Math.min(counts.wrong, counts.right)).toBeGreaterThan(RUNS / 25);
  }, 600_000);

  it(
    'keeps a conforms or unsafe verdict when the merged trace is ' +
      `rechecked (${IMPACT_RUNS} runs, buggy and corrupted)`,
    { tags: 'long', timeout: 600_000 },
    async () => {
      const counts = { same: 0, graver: 0 };
      const verdicts = new Map<string, number>();
      await fc.assert(
        fc.property(cases, fc.integer({ min: 0, max: 2 }), async (testCase, changes) => {
          const logs = generateNodeLogs({ ...testCase, changes });
          const { lines, orderConsumer } = createOrderCollector();
          // Only the slowest test mode searches for the safety impact. The two checks meet the
          // violations in different orders, so the default limit could stop only one of them.
          const options = (): CheckOptions => ({
            explorations: { left: process.env.PAXCHECK_SLOW === 'all' ? 50 : 0 },
          });
          const { verdict } = await checkMultiPaxosNodeLogs(logs.parts, options(), orderConsumer);
          const [header, ...events] = lines as [TraceHeader, ...TraceEvent[]];
          for (const [node, nodeEvents] of logs.byNode)
            expect(events.filter(({ at }) => at === node)).toEqual(nodeEvents);
          expect(events).toHaveLength([...logs.byNode.values()].flat().length);
          const recheckResult = check(traceIn(writeTrace(header, events)), options());
          expect(recheckResult.log?.notJudged).toBe(0);
          if (verdict === 'conforms' || verdict === 'unsafe')
            expect(recheckResult.verdict).toBe(verdict);
          counts[recheckResult.verdict === verdict ? 'same' : 'graver']++;
          verdicts.set(verdict, (verdicts.get(verdict) ?? 0) + 1);
        }),
        { numRuns: IMPACT_RUNS },
      );
      expect(counts.graver).toBeLessThan(IMPACT_RUNS / 25);
      expect(
        Math.min(...['conforms', 'inconclusive'].map((verdict) => verdicts.get(verdict) ?? 0)),
      ).toBeGreaterThan(IMPACT_RUNS / 10);
    },
  );

  it('merges logs that have no valid order into a trace with the same violations', async () => {
    const { lines, orderConsumer } = createOrderCollector();
    const options = (): CheckOptions => ({ explorations: { left: 0 } });
    const { findings } = await checkMultiPaxosNodeLogs(
      generateNodeLogs({
        seed: 1_911_347_226,
        steps: 97,
        slots: 3,
        hidden: [],
        bug: 'loses its votes in a restart',
        files: 4,
        changes: 1,
      }).parts,
      options(),
      orderConsumer,
    );
    const [header, ...events] = lines as [TraceHeader, ...TraceEvent[]];
    const rules = findings.map(({ rule }) => rule);
    expect(rules).toContain('vote-has-proposal');
    expect(
      check(traceIn(writeTrace(header, events)), options())
        .findings.map(({ rule }) => rule)
        .sort(),
    ).toEqual(rules.sort());
  });

  it(
    'merges complete logs into a valid real-time order, except for ' +
      `votes unlogged in a crash (${2 * RUNS} runs)`,
    { tags: 'long', timeout: 600_000 },
    async () => {
      const counts = { kept: 0, swallowed: 0 };
      await fc.assert(
        fc.property(cases, async (testCase) => {
          const { lines, orderConsumer } = createOrderCollector();
          const { verdict } = await checkMultiPaxosNodeLogs(
            generateNodeLogs({ ...testCase, bug: undefined, hidden: [] }).parts,
            {},
            orderConsumer,
          );
          const [{ linearized, ...header }, ...events] = lines as [TraceHeader, ...TraceEvent[]];
          const realTimeResult = check(traceIn(writeTrace(header, events)), {
            explorations: { left: 0 },
          });
          // If a crash kept a vote from being logged, only the real event order shows whether its
          // value had been proposed before the crash.
          const hasUnloggedVote =
            realTimeResult.findings[0]?.rule === 'promise-reports-highest-vote' &&
            events.some(({ kind }) => kind === 'crash');
          expect([linearized, hasUnloggedVote ? [] : realTimeResult.findings]).toEqual([true, []]);
          if (!hasUnloggedVote) expect(realTimeResult.verdict).toBe(verdict);
          counts[hasUnloggedVote ? 'swallowed' : 'kept']++;
        }),
        { numRuns: 2 * RUNS },
      );
      expect(counts.swallowed).toBeLessThan(RUNS / 8);
    },
  );
});

/** Returns a consumer that collects the header and then the merged events. */
function createOrderCollector(): {
  lines: (TraceHeader | TraceEvent)[];
  orderConsumer: OrderedEventConsumer;
} {
  const lines: (TraceHeader | TraceEvent)[] = [];
  return {
    lines,
    orderConsumer: {
      begin: (header) => lines.splice(0, lines.length, header),
      event: (event) => lines.push(event),
    },
  };
}

describe('the merged order of per-node logs', () => {
  const nodes = ['a1', 'a2', 'a3', 'p1', 'p2', 'l1', 'l2'];
  /** Builds one log per node from each node's events. */
  const buildNodeLogs = (
    eventsByNode: Readonly<Record<string, readonly object[]>>,
    complete: readonly string[] = EVENT_KINDS,
  ): NodeLog[] =>
    nodes.flatMap((at): NodeLog[] => {
      const events = (eventsByNode[at] ?? []).map((event, i) => ({
        line: i + 2,
        event: { at, ...event, i } as unknown as TraceEvent,
      }));
      return events.length === 0
        ? []
        : [
            {
              trace: {
                file: `${at}.ndjson`,
                header: { ...logHeader('', complete), order: 'per-node' },
                headerLine: 1,
                events,
                warnings: [],
              },
              open: null,
            },
          ];
    });
  const mergeLogs = async (
    parts: readonly NodeLog[],
  ): Promise<{ verdict: string; order: string[] }> => {
    const { lines, orderConsumer } = createOrderCollector();
    const { verdict } = await checkMultiPaxosNodeLogs(parts, {}, orderConsumer);
    return {
      verdict,
      order: (lines.slice(1) as TraceEvent[]).map(({ at, kind }) => `${at} ${kind}`),
    };
  };

  it('puts a promise for later slots after its prepare, although no event names those slots', async () => {
    const logs = {
      a1: [
        { kind: 'promise', ballot: 1, votes: [] },
        { kind: 'promise', ballot: 2, from: 3, votes: [] },
      ],
      p1: [{ kind: 'prepare', ballot: 1 }],
      p2: [{ kind: 'prepare', ballot: 2, from: 3, cause: { at: 'a1', i: 0 } }],
    };
    expect((await mergeLogs(buildNodeLogs(logs))).order).toEqual([
      'p1 prepare',
      'a1 promise',
      'p2 prepare',
      'a1 promise',
    ]);
  });

  it("puts a promise that reports a vote unlogged in a crash after that vote's proposal", async () => {
    const logs = {
      a1: [
        { kind: 'promise', ballot: 1, votes: [] },
        { kind: 'crash' },
        { kind: 'restart' },
        { kind: 'promise', ballot: 2, votes: [{ slot: 0, ballot: 1, value: 'x' }] },
      ],
      a2: [{ kind: 'promise', ballot: 1, votes: [] }],
      p1: [
        { kind: 'prepare', ballot: 1 },
        { kind: 'propose', value: 'x' },
        { kind: 'accept', slot: 0, ballot: 1, value: 'x' },
      ],
      p2: [{ kind: 'prepare', ballot: 2 }],
    };
    const { verdict, order } = await mergeLogs(buildNodeLogs(logs));
    expect([verdict, order.indexOf('p1 accept') < order.lastIndexOf('a1 promise')]).toEqual([
      'conforms',
      true,
    ]);
  });

  it('puts a promise with a floor after the votes that chose the slots below it', async () => {
    const votingEvents = (at: string): object[] => [
      { kind: 'promise', ballot: 1, votes: [] },
      ...(at === 'a3' ? [] : [{ kind: 'accepted', slot: 0, ballot: 1, value: 'x' }]),
    ];
    const logs = {
      a1: [
        ...votingEvents('a1'),
        { kind: 'trim', upto: 0 },
        { kind: 'promise', ballot: 2, floor: 1, votes: [] },
      ],
      a2: votingEvents('a2'),
      a3: votingEvents('a3'),
      p1: [
        { kind: 'prepare', ballot: 1 },
        { kind: 'propose', value: 'x' },
        { kind: 'accept', slot: 0, ballot: 1, value: 'x' },
      ],
      p2: [{ kind: 'prepare', ballot: 2 }],
    };
    const { verdict, order } = await mergeLogs(buildNodeLogs(logs));
    expect([verdict, order.indexOf('a2 accepted') < order.lastIndexOf('a1 promise')]).toEqual([
      'conforms',
      true,
    ]);
  });

  it('does not delay a promise with a floor for slots above the floor', async () => {
    const votingEvents = [
      { kind: 'promise', ballot: 1, votes: [] },
      { kind: 'accepted', slot: 0, ballot: 1, value: 'x' },
    ];
    const logs = {
      a1: [
        { kind: 'promise', ballot: 2, votes: [] },
        { kind: 'accepted', slot: 1, ballot: 2, value: 'y' },
      ],
      a2: [
        ...votingEvents,
        { kind: 'accepted', slot: 1, ballot: 1, value: 'y' },
        { kind: 'trim', upto: 0 },
        { kind: 'promise', ballot: 2, floor: 1, votes: [{ slot: 1, ballot: 1, value: 'y' }] },
      ],
      a3: votingEvents,
      p1: [
        { kind: 'prepare', ballot: 1 },
        { kind: 'propose', value: 'x' },
        { kind: 'propose', value: 'y' },
        { kind: 'accept', slot: 0, ballot: 1, value: 'x' },
        { kind: 'accept', slot: 1, ballot: 1, value: 'y' },
      ],
      p2: [
        { kind: 'prepare', ballot: 2 },
        { kind: 'accept', slot: 1, ballot: 2, value: 'y' },
      ],
    };
    const { verdict, order } = await mergeLogs(buildNodeLogs(logs));
    expect([
      verdict,
      order.lastIndexOf('a2 promise') < order.indexOf('p2 accept'),
      order.at(-1),
    ]).toEqual(['conforms', true, 'a1 accepted']);
  });

  it("puts votes after the client's proposal of their value, whichever file holds it", async () => {
    const logs = {
      a1: [
        { kind: 'promise', ballot: 1, votes: [] },
        { kind: 'accepted', slot: 0, ballot: 1, value: 'x' },
      ],
      a2: [
        { kind: 'promise', ballot: 1, votes: [] },
        { kind: 'accepted', slot: 0, ballot: 1, value: 'x' },
      ],
      p1: [
        { kind: 'prepare', ballot: 1 },
        { kind: 'accept', slot: 0, ballot: 1, value: 'x' },
      ],
      p2: [{ kind: 'propose', value: 'x', cause: { at: 'l1', i: 0 } }],
      l1: [{ kind: 'crash', cause: { at: 'a2', i: 0 } }],
    };
    for (const complete of [EVENT_KINDS, EVENT_KINDS.filter((kind) => kind !== 'accept')]) {
      const { verdict, order } = await mergeLogs(buildNodeLogs(logs, complete));
      expect([verdict, order.indexOf('p2 propose') < order.indexOf('a1 accepted')]).toEqual([
        'conforms',
        true,
      ]);
    }
  });

  it('treats a vote with "upto" as unknown if its ballot did not propose in slot order', async () => {
    const vote = (slot: number): object => ({ slot, ballot: 1, value: `v${slot}` });
    const logs = (...slots: number[]): NodeLog[] =>
      buildNodeLogs({
        a1: [
          { kind: 'promise', ballot: 1, votes: [] },
          { kind: 'accepted', ballot: 1, upto: 1 },
          { kind: 'promise', ballot: 2, votes: [vote(1)] },
        ],
        p1: [
          { kind: 'prepare', ballot: 1 },
          ...slots.flatMap((slot) => [
            { kind: 'propose', value: `v${slot}` },
            { kind: 'accept', ...vote(slot) },
          ]),
        ],
        p2: [{ kind: 'prepare', ballot: 2 }],
      });
    // The acceptor may have voted before slot 0 was proposed, unless slot 0 was proposed first.
    expect(await checkMultiPaxosNodeLogs(logs(1, 0))).toMatchObject({
      verdict: 'inconclusive',
      findings: [],
    });
    expect((await checkMultiPaxosNodeLogs(logs(0, 1))).first).toMatchObject({
      rule: 'promise-covers-slots',
      slot: 0,
    });
  });

  it('does not count a readiness test of a slot as exercising a rule', async () => {
    const logs = {
      a1: [{ kind: 'promise', ballot: 1, votes: [] }],
      p1: [{ kind: 'accept', slot: 2, ballot: 1, value: 'noop' }],
    };
    expect((await mergeLogs(buildNodeLogs(logs, ['applied', 'propose']))).verdict).toBe(
      'inconclusive',
    );
  });

  it('is inconclusive for cyclic causes, and names the event that cannot be ordered', async () => {
    const promise = (ballot: number, cause?: object): object => ({
      kind: 'promise',
      ballot,
      votes: [],
      ...(cause !== undefined && { cause }),
    });
    const leaderLogs = {
      p1: [
        { kind: 'prepare', ballot: 1 },
        { kind: 'propose', value: 'x' },
        { kind: 'accept', slot: 0, ballot: 1, value: 'x' },
      ],
      p2: [{ kind: 'prepare', ballot: 2 }],
    };
    const acyclicLogs = {
      a1: [promise(1), promise(2)],
      a2: [promise(1, { at: 'a1', i: 1 })],
      ...leaderLogs,
    };
    const cyclicLogs = { ...acyclicLogs, a1: [promise(1, { at: 'a2', i: 0 }), promise(2)] };
    expect((await checkMultiPaxosNodeLogs(buildNodeLogs(acyclicLogs))).verdict).toBe('conforms');
    const result = await checkMultiPaxosNodeLogs(buildNodeLogs(cyclicLogs));
    expect(result).toMatchObject({ verdict: 'inconclusive', findings: [] });
    expect(describeCheck(result).join('\n')).toContain(
      'a1.ndjson:2: no interleaving of these traces makes this event valid: it needs a2.ndjson:2 (promise)',
    );
  });

  it('skips lines of unknown kinds, which still use up an index of their node', async () => {
    const [a1, ...otherLogs] = buildNodeLogs({
      a1: [{ kind: 'crash' }, { kind: 'restart' }, { kind: 'promise', ballot: 1, votes: [] }],
      p1: [{ kind: 'prepare', ballot: 1 }],
    }) as [NodeLog, ...NodeLog[]];
    const [crash, , promise] = a1.trace.events as [TracedEvent, TracedEvent, TracedEvent];
    const trace = {
      ...a1.trace,
      events: [
        crash,
        { line: 4, event: { at: 'a1', kind: 'restart', i: 2 } as TraceEvent },
        { line: 5, event: { ...promise.event, i: 3 } },
      ],
      ignored: [{ at: 'a1', i: 1, line: 3 }],
    };
    const { lines, orderConsumer } = createOrderCollector();
    const { findings } = await checkMultiPaxosNodeLogs(
      [{ ...a1, trace }, ...otherLogs],
      {},
      orderConsumer,
    );
    expect([findings, lines.slice(1).map((line) => (line as TraceEvent).kind)]).toEqual([
      [],
      ['crash', 'restart', 'prepare', 'promise'],
    ]);
  });

  it.each([
    [false, 'conforms', undefined],
    [true, 'inconclusive', 'vote-has-proposal'],
  ])(
    'searches 150 slots with hidden promises and one election each (violation: %s -> %s)',
    { tags: 'long' },
    async (hasViolation, verdict, rule) => {
      const header: TraceHeader = {
        ...logHeader('a run', ['prepare', 'accept', 'accepted', 'decided']),
        order: 'per-node',
      };
      const eventsByNode = new Map<string, TraceEvent[]>();
      const logEvent = (at: string, event: object): void => {
        const nodeEvents = eventsByNode.get(at) ?? [];
        eventsByNode.set(at, nodeEvents);
        nodeEvents.push({ at, ...event, i: nodeEvents.length } as TraceEvent);
      };
      for (let slot = 0; slot < 150; slot++) {
        const [ballot, value] = [slot + 1, `v${slot}`];
        logEvent('p1', { kind: 'prepare', ballot, from: slot - (slot % 50) });
        logEvent('p1', { kind: 'accept', ballot, slot, value });
        for (const at of ['a1', 'a2', 'a3'])
          logEvent(at, {
            kind: 'accepted',
            ballot,
            slot,
            value: hasViolation && slot === 140 && at === 'a2' ? 'wrong' : value,
          });
      }
      const parts = [...eventsByNode].map(([at, nodeEvents]): NodeLog => ({
        trace: {
          file: at,
          header,
          headerLine: 1,
          events: nodeEvents.map((event, index) => ({ event, line: index + 2 })),
          warnings: [],
        },
        open: null,
      }));
      const result = await checkMultiPaxosNodeLogs(parts, { explorations: { left: 0 } });
      expect([result.verdict, result.first?.rule]).toEqual([verdict, rule]);
    },
  );
});

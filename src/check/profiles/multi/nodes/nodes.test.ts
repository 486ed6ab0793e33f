import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isOfSafety } from '../../../../../model/rules/rules.js';
import { LOG_BUGS, logHeader, logRun } from '../../../../corpus/log-run.js';
import type { LogBug } from '../../../../corpus/log-run.js';
import { randomNumbers } from '../../../../base/random.js';
import { traceIn } from '../../../../corpus/stored-node.js';
import { describeCheck } from '../../../../report/check/check.js';
import type { PartEvent } from '../../../../trace/parts.js';
import type { TracedEvent } from '../../../../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import { writeTrace } from '../../../../trace/write.js';
import type { CheckOptions } from '../../../pipeline.js';
import { check } from '../../../testing/harness.js';
import { compile } from '../../../rules/compile.js';
import { findingsIn } from '../../../diagnosis/contradiction.js';
import { isContradiction } from '../../../single-decree/hidden-events.js';
import { linearize } from '../../../ordering/linearize.js';
import type { NodeLog } from '../../../types/profile.js';
import type { OrderTaker } from '../../../types/profile.js';
import { checkLogParts } from '../../../testing/harness.js';
import { eventIn, slotsNamed } from '../slots/slots.js';
import { MAX_STEPS } from '../../../types/result.js';

const RUNS = process.env.PAXCHECK_SLOW === 'all' ? 2_000 : process.env.PAXCHECK_SLOW ? 40 : 15;
/** What a wrong line can cost takes a second each. */
const ASKING = process.env.PAXCHECK_SLOW === 'all' ? 300 : process.env.PAXCHECK_SLOW ? 40 : 15;
const KINDS = logHeader('').complete;

interface Case {
  readonly seed: number;
  readonly steps: number;
  readonly slots: number;
  readonly hidden: readonly string[];
  readonly bug?: LogBug | undefined;
  readonly files: number;
  /** So many lines are changed or left out. */
  readonly changes?: number;
}

interface Logs {
  readonly header: TraceHeader;
  readonly byNode: ReadonlyMap<string, readonly TraceEvent[]>;
  readonly parts: readonly NodeLog[];
}

/** A run as its nodes would have logged it, each node in one of the files. */
function logsOf({ seed, steps, slots, hidden, bug, files, changes = 0 }: Case): Logs {
  const next = randomNumbers(seed, 1);
  const random = (): number => next() / 2 ** 32;
  const events = logRun({ steps, slots, random, ...(bug !== undefined && { bug }) }).filter(
    ({ kind }) => !hidden.includes(kind) || random() < 0.5,
  );
  for (let change = 0; change < changes && events.length > 0; change++)
    mutate(events, random, slots);
  const header: TraceHeader = {
    ...logHeader(
      'a run',
      KINDS.filter((kind) => !hidden.includes(kind)),
    ),
    order: 'per-node',
  };
  const byNode = new Map<string, TraceEvent[]>();
  for (const event of events) {
    const own = byNode.get(event.at) ?? [];
    byNode.set(event.at, [...own, { ...event, i: own.length }]);
  }
  const places = [...byNode.keys()].map((node, index) => [node, index % files] as const);
  const parts = Array.from({ length: files }, (_, file): NodeLog => {
    const own = places.filter(([, at]) => at === file).flatMap(([node]) => byNode.get(node)!);
    const text = Buffer.from(writeTrace(header, own));
    const open = async function* () {
      for (let start = 0; start < text.length; start += 500)
        yield text.subarray(start, start + 500);
    };
    return {
      trace: { file: `${file}.ndjson`, header, headerLine: 1, events: [], warnings: [] },
      open,
    };
  });
  return { header, byNode, parts };
}

/** Leaves a line out, or gives it another ballot, value or slot. */
function mutate(events: TraceEvent[], random: () => number, slots: number): void {
  const at = Math.floor(random() * events.length);
  const event = events[at]!;
  const what = random();
  const below = (most: number): number => Math.floor(random() * most);
  if (what < 0.3) events.splice(at, 1);
  else if (what < 0.6 && 'ballot' in event) events[at] = { ...event, ballot: 1 + below(4) };
  else if (what < 0.8 && 'value' in event) events[at] = { ...event, value: `v${1 + below(3)}` };
  else if ('slot' in event) events[at] = { ...event, slot: below(slots) };
}

/** Slot by slot, each as the logs of a single decision: is there one in which a rule that matters is broken in every order? */
function isWrong({ header, byNode }: Logs): boolean {
  const all = [...byNode.values()].flat();
  // What a promise from some slot on says is forgotten in that slot, too, where nothing else names it.
  const slots = new Set([
    0,
    ...all.flatMap((event) => [
      ...slotsNamed(event),
      ...(event.kind === 'promise' && event.from !== undefined ? [Number(event.from)] : []),
    ]),
  ]);
  const searchedFrom = Math.max(
    0,
    ...all.map((event) =>
      event.kind === 'trim'
        ? Number(event.upto) + 1
        : event.kind === 'promise'
          ? Number(event.floor ?? 0)
          : 0,
    ),
  );
  return [...slots].some((slot) => {
    const seen = [...byNode].map(([node, events]): [string, PartEvent[]] => [
      node,
      events.flatMap((event, index) => {
        const own = eventIn(event, slot);
        return own === null ? [] : [{ event: own, file: node, line: index + 2 }];
      }),
    ]);
    const { trace } = linearize({
      header: { ...header, order: 'total' },
      first: { file: 'x', line: 1 },
      byNode: new Map(seen.filter(([, events]) => events.length > 0)),
      lastOf: new Map(seen.map(([node]) => [node, String(byNode.get(node)!.length - 1)])),
      warnings: [],
    });
    const compiled = compile(trace);
    return (
      findingsIn(compiled, trace.events).some(({ severity }) => isOfSafety(severity)) ||
      (slot >= searchedFrom && isContradiction(compiled, trace.events, { left: MAX_STEPS }))
    );
  });
}

const cases = fc.record({
  seed: fc.integer(),
  steps: fc.integer({ min: 20, max: 200 }),
  slots: fc.integer({ min: 1, max: 5 }),
  hidden: fc.oneof(
    fc.constant([]),
    fc.subarray([...KINDS], { maxLength: 2 }),
    fc.subarray([...KINDS]),
  ),
  bug: fc.option(fc.constantFrom(...LOG_BUGS), { nil: undefined }),
  files: fc.integer({ min: 1, max: 4 }),
});

describe('logs of many decisions, node by node', () => {
  it(`of correct clusters break no rule that matters, whatever is hidden, in however many files (${RUNS} runs)`, async () => {
    let conforming = 0;
    await fc.assert(
      fc.asyncProperty(cases, async (data) => {
        const result = await checkLogParts(logsOf({ ...data, bug: undefined }).parts);
        expect(result.findings.filter(({ severity }) => isOfSafety(severity))).toEqual([]);
        // Some order explains them: only where nothing that matters was put to the test, or not all was searched, nothing is claimed.
        expect([
          result.verdict === 'inconclusive' && result.tested && result.log?.unsearched === 0,
          result.log?.wrongSlots,
        ]).toEqual([false, 0]);
        if (result.verdict === 'conforms') conforming++;
      }),
      { numRuns: RUNS },
    );
    expect(conforming).toBeGreaterThan(RUNS / 5);
  }, 600_000);

  it(`are wrong if one of their slots is wrong by itself (${RUNS} runs, with and without bugs)`, async () => {
    const counts = { wrong: 0, right: 0 };
    await fc.assert(
      fc.asyncProperty(cases, async (data) => {
        const logs = logsOf(data);
        const { findings } = await checkLogParts(logs.parts, { explorations: { left: 0 } });
        const found = findings.some(
          ({ severity, slot }) => slot !== undefined && isOfSafety(severity),
        );
        expect(found).toBe(isWrong(logs));
        counts[found ? 'wrong' : 'right']++;
      }),
      { numRuns: RUNS },
    );
    expect(Math.min(counts.wrong, counts.right)).toBeGreaterThan(RUNS / 25);
  }, 600_000);

  it(`have in the order that was found the verdict that they had; where no order explains all lines it may be graver (${ASKING} runs, with and without bugs, lines changed and left out)`, async () => {
    const counts = { same: 0, graver: 0 };
    const verdicts = new Map<string, number>();
    await fc.assert(
      fc.asyncProperty(cases, fc.integer({ min: 0, max: 2 }), async (data, changes) => {
        const logs = logsOf({ ...data, changes });
        const { lines, taker } = collector();
        // The slow tests ask what it can cost.
        const options = (): CheckOptions =>
          process.env.PAXCHECK_SLOW === 'all' ? {} : { explorations: { left: 0 } };
        const { verdict } = await checkLogParts(logs.parts, options(), taker);
        const [header, ...events] = lines as [TraceHeader, ...TraceEvent[]];
        for (const [node, own] of logs.byNode)
          expect(events.filter(({ at }) => at === node)).toEqual(own);
        expect(events).toHaveLength([...logs.byNode.values()].flat().length);
        const again = check(traceIn(writeTrace(header, events)), options());
        expect(again.log?.notJudged).toBe(0);
        if (verdict === 'conforms' || verdict === 'unsafe') expect(again.verdict).toBe(verdict);
        counts[again.verdict === verdict ? 'same' : 'graver']++;
        verdicts.set(verdict, (verdicts.get(verdict) ?? 0) + 1);
      }),
      { numRuns: ASKING },
    );
    expect(counts.graver).toBeLessThan(ASKING / 25);
    expect(
      Math.min(...['conforms', 'inconclusive'].map((verdict) => verdicts.get(verdict) ?? 0)),
    ).toBeGreaterThan(ASKING / 10);
  }, 600_000);

  it('that no order explains are written so that the same lines are wrong, and nothing else in their slots', async () => {
    const { lines, taker } = collector();
    const options = (): CheckOptions => ({ explorations: { left: 0 } });
    const { findings } = await checkLogParts(
      logsOf({
        seed: 1_911_347_226,
        steps: 97,
        slots: 3,
        hidden: [],
        bug: 'loses its votes in a restart',
        files: 4,
        changes: 1,
      }).parts,
      options(),
      taker,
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

  it(`that hide nothing have an order that could be the real one, but for votes that a crash swallowed (${2 * RUNS} runs of correct clusters)`, async () => {
    const counts = { kept: 0, swallowed: 0 };
    await fc.assert(
      fc.asyncProperty(cases, async (data) => {
        const { lines, taker } = collector();
        const { verdict } = await checkLogParts(
          logsOf({ ...data, bug: undefined, hidden: [] }).parts,
          {},
          taker,
        );
        const [{ linearized, ...header }, ...events] = lines as [TraceHeader, ...TraceEvent[]];
        const asReal = check(traceIn(writeTrace(header, events)), { explorations: { left: 0 } });
        // Whether these had been proposed by then only the real order can tell.
        const isSwallowed =
          asReal.findings[0]?.rule === 'promise-reports-highest-vote' &&
          events.some(({ kind }) => kind === 'crash');
        expect([linearized, isSwallowed ? [] : asReal.findings]).toEqual([true, []]);
        // Lines about slots that all acceptors had trimmed by then are not judged.
        if (!isSwallowed)
          expect(asReal.verdict).toBe(asReal.log!.notJudged > 0 ? 'inconclusive' : verdict);
        counts[isSwallowed ? 'swallowed' : 'kept']++;
      }),
      { numRuns: 2 * RUNS },
    );
    expect(counts.swallowed).toBeLessThan(RUNS / 8);
  }, 600_000);
});

/** Keeps what is given in order, the header first. */
function collector(): { lines: (TraceHeader | TraceEvent)[]; taker: OrderTaker } {
  const lines: (TraceHeader | TraceEvent)[] = [];
  return {
    lines,
    taker: {
      begin: (header) => lines.splice(0, lines.length, header),
      event: (event) => lines.push(event),
    },
  };
}

describe('an order of the lines of a log', () => {
  const nodes = ['a1', 'a2', 'a3', 'p1', 'p2', 'l1', 'l2'];
  /** Each node in a file of its own; lines by node. */
  const partsOf = (
    byNode: Readonly<Record<string, readonly object[]>>,
    complete: readonly string[] = KINDS,
  ): NodeLog[] =>
    nodes.flatMap((at): NodeLog[] => {
      const events = (byNode[at] ?? []).map((event, i) => ({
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
  const orderOf = async (
    parts: readonly NodeLog[],
  ): Promise<{ verdict: string; order: string[] }> => {
    const { lines, taker } = collector();
    const { verdict } = await checkLogParts(parts, {}, taker);
    return {
      verdict,
      order: (lines.slice(1) as TraceEvent[]).map(({ at, kind }) => `${at} ${kind}`),
    };
  };

  it('a promise for later slots waits for its prepare, though nothing was said of these slots', async () => {
    const logs = {
      a1: [
        { kind: 'promise', ballot: 1, votes: [] },
        { kind: 'promise', ballot: 2, from: 3, votes: [] },
      ],
      p1: [{ kind: 'prepare', ballot: 1 }],
      p2: [{ kind: 'prepare', ballot: 2, from: 3, cause: { at: 'a1', i: 0 } }],
    };
    expect((await orderOf(partsOf(logs))).order).toEqual([
      'p1 prepare',
      'a1 promise',
      'p2 prepare',
      'a1 promise',
    ]);
  });

  it('a vote that a crash swallowed waits for its proposal, where a promise reports it', async () => {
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
    const { verdict, order } = await orderOf(partsOf(logs));
    expect([verdict, order.indexOf('p1 accept') < order.lastIndexOf('a1 promise')]).toEqual([
      'conforms',
      true,
    ]);
  });

  it('a promise with a floor waits for what is chosen below it', async () => {
    const voted = (at: string): object[] => [
      { kind: 'promise', ballot: 1, votes: [] },
      ...(at === 'a3' ? [] : [{ kind: 'accepted', slot: 0, ballot: 1, value: 'x' }]),
    ];
    const logs = {
      a1: [
        ...voted('a1'),
        { kind: 'trim', upto: 0 },
        { kind: 'promise', ballot: 2, floor: 1, votes: [] },
      ],
      a2: voted('a2'),
      a3: voted('a3'),
      p1: [
        { kind: 'prepare', ballot: 1 },
        { kind: 'propose', value: 'x' },
        { kind: 'accept', slot: 0, ballot: 1, value: 'x' },
      ],
      p2: [{ kind: 'prepare', ballot: 2 }],
    };
    const { verdict, order } = await orderOf(partsOf(logs));
    expect([verdict, order.indexOf('a2 accepted') < order.lastIndexOf('a1 promise')]).toEqual([
      'conforms',
      true,
    ]);
  });

  it('a promise with a floor waits for nothing above it', async () => {
    const voted = [
      { kind: 'promise', ballot: 1, votes: [] },
      { kind: 'accepted', slot: 0, ballot: 1, value: 'x' },
    ];
    const logs = {
      a1: [
        { kind: 'promise', ballot: 2, votes: [] },
        { kind: 'accepted', slot: 1, ballot: 2, value: 'y' },
      ],
      a2: [
        ...voted,
        { kind: 'accepted', slot: 1, ballot: 1, value: 'y' },
        { kind: 'trim', upto: 0 },
        { kind: 'promise', ballot: 2, floor: 1, votes: [{ slot: 1, ballot: 1, value: 'y' }] },
      ],
      a3: voted,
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
    const { verdict, order } = await orderOf(partsOf(logs));
    expect([
      verdict,
      order.lastIndexOf('a2 promise') < order.indexOf('p2 accept'),
      order.at(-1),
    ]).toEqual(['conforms', true, 'a1 accepted']);
  });

  it('what is chosen waits for who proposed it, in whichever file', async () => {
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
    for (const complete of [KINDS, KINDS.filter((kind) => kind !== 'accept')]) {
      const { verdict, order } = await orderOf(partsOf(logs, complete));
      expect([verdict, order.indexOf('p2 propose') < order.indexOf('a1 accepted')]).toEqual([
        'conforms',
        true,
      ]);
    }
  });

  it('votes with "upto" are for what was proposed by then, which nobody knows of a ballot that did not propose slot after slot', async () => {
    const vote = (slot: number): object => ({ slot, ballot: 1, value: `v${slot}` });
    const logs = (...slots: number[]): NodeLog[] =>
      partsOf({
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
    // It may have voted before slot 0 was proposed; not if that was first.
    expect(await checkLogParts(logs(1, 0))).toMatchObject({
      verdict: 'inconclusive',
      findings: [],
    });
    expect((await checkLogParts(logs(0, 1))).first).toMatchObject({
      rule: 'promise-covers-slots',
      slot: 0,
    });
  });

  it('that only looks at a slot puts no rule to the test', async () => {
    const logs = {
      a1: [{ kind: 'promise', ballot: 1, votes: [] }],
      p1: [{ kind: 'accept', slot: 2, ballot: 1, value: 'noop' }],
    };
    expect((await orderOf(partsOf(logs, ['applied', 'propose']))).verdict).toBe('inconclusive');
  });

  it('with causes that come after what they cause: nothing is claimed, and it is told which', async () => {
    const promise = (ballot: number, cause?: object): object => ({
      kind: 'promise',
      ballot,
      votes: [],
      ...(cause !== undefined && { cause }),
    });
    const rest = {
      p1: [
        { kind: 'prepare', ballot: 1 },
        { kind: 'propose', value: 'x' },
        { kind: 'accept', slot: 0, ballot: 1, value: 'x' },
      ],
      p2: [{ kind: 'prepare', ballot: 2 }],
    };
    const straight = {
      a1: [promise(1), promise(2)],
      a2: [promise(1, { at: 'a1', i: 1 })],
      ...rest,
    };
    const round = { ...straight, a1: [promise(1, { at: 'a2', i: 0 }), promise(2)] };
    expect((await checkLogParts(partsOf(straight))).verdict).toBe('conforms');
    const result = await checkLogParts(partsOf(round));
    expect(result).toMatchObject({ verdict: 'inconclusive', findings: [] });
    expect(describeCheck(result)[0]).toContain(
      'a1.ndjson:2: no interleaving of these traces makes this event valid: it needs a2.ndjson:2 (promise)',
    );
  });

  it('passes over lines of unknown kinds, which are no event of their node', async () => {
    const [a1, ...others] = partsOf({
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
    const { lines, taker } = collector();
    const { findings } = await checkLogParts([{ ...a1, trace }, ...others], {}, taker);
    expect([findings, lines.slice(1).map((line) => (line as TraceEvent).kind)]).toEqual([
      [],
      ['crash', 'restart', 'prepare', 'promise'],
    ]);
  });

  it.each([
    [false, 'conforms', undefined],
    [true, 'inconclusive', 'vote-has-proposal'],
  ])(
    'with hidden promises and an election for each of 150 slots are searched, wrong: %s -> %s',
    async (isWrong, verdict, rule) => {
      const header: TraceHeader = {
        ...logHeader('a run', ['prepare', 'accept', 'accepted', 'decided']),
        order: 'per-node',
      };
      const byNode = new Map<string, TraceEvent[]>();
      const say = (at: string, event: object): void => {
        const own = byNode.get(at) ?? [];
        byNode.set(at, own);
        own.push({ at, ...event, i: own.length } as TraceEvent);
      };
      for (let slot = 0; slot < 150; slot++) {
        const [ballot, value] = [slot + 1, `v${slot}`];
        say('p1', { kind: 'prepare', ballot, from: slot - (slot % 50) });
        say('p1', { kind: 'accept', ballot, slot, value });
        for (const at of ['a1', 'a2', 'a3'])
          say(at, {
            kind: 'accepted',
            ballot,
            slot,
            value: isWrong && slot === 140 && at === 'a2' ? 'wrong' : value,
          });
      }
      const parts = [...byNode].map(([at, own]): NodeLog => ({
        trace: {
          file: at,
          header,
          headerLine: 1,
          events: own.map((event, index) => ({ event, line: index + 2 })),
          warnings: [],
        },
        open: null,
      }));
      const result = await checkLogParts(parts, { explorations: { left: 0 } });
      expect([result.verdict, result.first?.rule]).toEqual([verdict, rule]);
    },
  );
});

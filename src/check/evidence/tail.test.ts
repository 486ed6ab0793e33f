import { describe, expect, test } from 'vitest';
import { checkAll } from '../../library/check.js';
import { checkJson, describeCheck } from '../../report/check/check-report.js';
import { sampleOf } from '../../testing/sample.js';
import { buildHeader, colocated } from '../../testing/traces.js';
import type { Trace } from '../../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { writeTrace } from '../../trace/write.js';
import { checkNodeLogs } from '../pipeline.js';
import type { CheckResult } from '../types/result.js';

const NODES = ['a', 'b', 'c', 'd', 'e'];

interface Run {
  /** The last slot in each node's file. The first node leads. */
  readonly ends: readonly number[];
  readonly header?: Partial<TraceHeader>;
  readonly edit?: (events: TraceEvent[]) => TraceEvent[];
  readonly hasCounts?: boolean;
}

const tailOf = ({ evidence }: CheckResult): unknown =>
  evidence!.assumptions.find(({ kind }) => kind === 'excused-end');

describe.each(['multi', 'whole-log'] as const)(
  '%s files that end at different times',
  (profile) => {
    const isMulti = profile === 'multi';
    const position = (slot: number): object =>
      isMulti ? { slot, value: `v${slot}` } : { upto: slot };
    const step = (at: string, kind: string, slot: number): TraceEvent =>
      ({ at, kind, ballot: 1, ...position(slot) }) as TraceEvent;

    /** The promise of a node that has voted up to `slot`. */
    const promise = (at: string, ballot: number, slot: number): TraceEvent =>
      isMulti
        ? { at, kind: 'promise', ballot, from: slot + 1, votes: [] }
        : { at, kind: 'promise', ballot, last: [Math.min(slot, 1), slot] };

    function eventsOf(at: string, end: number): TraceEvent[] {
      const events = [promise(at, 1, 0)];
      if (at === 'a' && !isMulti) events.push(step(at, 'accept', 0));
      const kinds = at === 'a' ? ['accept', 'accepted', 'chosen'] : ['accepted'];
      for (let slot = 1; slot <= end; slot++)
        events.push(...kinds.map((kind) => step(at, kind, slot)));
      return events;
    }

    function tracesOf({
      ends,
      header,
      edit = (events) => events,
      hasCounts = false,
    }: Run): Trace[] {
      const nodes = NODES.slice(0, ends.length);
      const allEvents = edit(nodes.flatMap((id, index) => eventsOf(id, ends[index]!)));
      return nodes.map((node) => {
        const events = allEvents.filter(({ at }) => at === node);
        return {
          file: node,
          header: buildHeader({
            version: '1.6',
            profile,
            ...(!isMulti && { stamp: 'entry' }),
            nodes: colocated(nodes),
            order: 'per-node',
            complete: ['promise', 'accept', 'accepted'],
            ...(hasCounts && { events: events.length }),
            ...header,
          }),
          headerLine: 1,
          warnings: [],
          events: events.map((event, i) => ({ event: { ...event, i }, line: i + 2 })),
        };
      });
    }

    const check = async (run: Run): Promise<CheckResult> => (await checkAll(tracesOf(run)))[0]!;

    test.each([
      ["the followers' files end first", [40, 37, 36], 37, 3],
      ["the leader's file ends first", [38, 40, 39], 38, 2],
      ['one follower stopped long ago', [40, 38, 3], 38, 2],
      ['a quorum needs two files that have ended', [40, 39, 37, 36, 2], 37, 3],
      ['the tail is a fifth of the checked slots', [36, 30, 30], 30, 6],
      ['the tail has 64 slots', [464, 400, 400], 400, 64],
    ])('conform up to the tail if %s', { tags: 'long' }, async (_, ends, upto, slots) => {
      const result = await check({ ends });
      expect(result.verdict).toBe('conforms');
      expect(tailOf(result)).toMatchObject({ kind: 'excused-end', upto: String(upto), slots });
      expect(describeCheck(result)[0]).toContain(
        `checked up to ${isMulti ? 'slot' : 'log position'} ${upto}`,
      );
    });

    test('name the rule and line of the excused finding', async () => {
      const run = { ends: [12, 11, 11] };
      const { line } = tracesOf(run)[0]!.events.at(-1)!;
      const result = await check(run);
      expect(result.verdict).toBe('conforms');
      expect(describeCheck(result).join(' ').replace(/\s+/g, ' ')).toMatch(
        new RegExp(
          `otherwise the run violates ${isMulti ? 'decision-has-quorum in slot 12' : 'chosen-has-votes'} at a:${line}\\b`,
        ),
      );
      expect(checkJson(result)).toMatchObject({
        evidence: {
          assumptions: expect.arrayContaining([
            expect.objectContaining({ findings: [expect.objectContaining({ file: 'a', line })] }),
          ]),
        },
      });
    });

    const withoutLastCommits = (events: TraceEvent[]): TraceEvent[] =>
      events.filter(
        ({ kind, slot }: { kind: string; slot?: unknown }) =>
          kind !== 'chosen' || Number(slot ?? 0) < 880,
      );

    test.each<[string, Run]>([
      ['followers', { ends: [900, 890, 880] }],
      // These last lines wait for no other node.
      ['leader', { ends: [890, 900, 900], edit: withoutLastCommits }],
    ])(
      'have the same tail when they are streamed (%s cut short)',
      { tags: 'long' },
      async (_, run) => {
        const logs = tracesOf(run).map((trace) => ({
          trace: { ...trace, events: [] },
          async *open() {
            yield Buffer.from(
              writeTrace(
                trace.header,
                trace.events.map(({ event }) => event),
              ),
            );
          },
        }));
        const result = await checkNodeLogs(logs, 'log');
        expect(result.verdict).toBe('conforms');
        expect(tailOf(result)).toMatchObject({ kind: 'excused-end', upto: '890', slots: 10 });
      },
    );

    test('have no tail if no event lacks a prerequisite', async () => {
      const result = await check({ ends: [40, 40, 20] });
      expect([result.verdict, tailOf(result)]).toEqual(['conforms', undefined]);
    });

    test.each([
      [7, 30],
      [65, 400],
    ])(
      'do not pass if the leader commits %i slots alone after %i',
      { tags: 'long' },
      async (alone, end) => {
        const result = await check({ ends: [end + alone, end, end] });
        expect([result.verdict, tailOf(result)]).toEqual(['inconclusive', undefined]);
      },
    );

    test.each(
      sampleOf(1, [
        ['both followers have promised a higher ballot', 39, ['b', 'c']],
        ['one follower has promised a higher ballot, and the other stopped long ago', 3, ['b']],
      ]),
    )('do not excuse a commit if %s', async (_, endOfC, nodes) => {
      const { verdict } = await check({
        ends: [40, 39, endOfC],
        edit: (events) => [...events, ...nodes.map((node) => promise(node, 2, 39))],
      });
      expect(verdict).toMatch(/unsafe|inconclusive/);
    });

    test('do not excuse a commit that needs the vote of a node without a file', async () => {
      const { verdict } = await check({
        ends: [40, 39, 0],
        edit: (events) => [...events.filter(({ at }) => at !== 'c'), promise('b', 2, 39)],
      });
      expect(verdict).toBe('inconclusive');
    });

    test('do not excuse a snapshot far beyond the last slot', async () => {
      const { verdict } = await check({
        ends: [40, 40, 40],
        edit: (events) => [...events, { at: 'b', kind: 'snapshot', upto: 5000 }],
      });
      expect(verdict).toMatch(/unsafe|inconclusive/);
    });

    test('still show a vote below a promise in the tail', async () => {
      const { verdict, findings } = await check({
        ends: [38, 39, 39],
        edit: (events) => [...events, promise('b', 2, 39), step('b', 'accepted', 40)],
      });
      expect(findings.map(({ rule }) => rule)).toContain(
        isMulti ? 'promise-kept' : 'vote-keeps-promise',
      );
      expect(verdict).not.toBe('conforms');
    });

    test('show a lone commit once the event counts are declared, as the report advises', async () => {
      expect((await check({ ends: [40, 39, 39], hasCounts: true })).verdict).toBe('unsafe');
    });

    test('conform without logged promises', async () => {
      const result = await check({
        ends: [40, 38, 38],
        header: { complete: ['accept', 'accepted'] },
        edit: (events) => events.filter(({ kind }) => kind !== 'promise'),
      });
      expect([result.verdict, result.log?.unsearched ?? 0]).toEqual(['conforms', 0]);
    });
  },
);

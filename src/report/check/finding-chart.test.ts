import { describe, expect, it } from 'vitest';
import type { Finding } from '../../check/rules/finding.js';
import { eventOf, eventsOf } from '../../trace-generator/notation.js';
import { ruleEntries } from '../../trace-generator/rule-entries.js';
import type { Trace } from '../../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { buildFindingChart } from './finding-chart.js';

const [header] = ruleEntries()[0]!.lines;
const traceOf = (
  events: readonly TraceEvent[],
  headerFields: Partial<TraceHeader> = {},
): Trace => ({
  file: 'test.ndjson',
  header: { ...header, ...headerFields },
  headerLine: 1,
  warnings: [],
  events: events.map((event, index) => ({ line: index + 2, event })),
});
const findingAt = (line: number, because: readonly number[] = []): Finding => ({
  line,
  because,
  rule: 'agreement',
  severity: 'consensus',
  at: 'a1',
  blocked: [],
  expected: '',
  got: '',
});

/**
 * Returns each trace line in the finding's chart, paired with the lines of the messages to which
 * its event replies.
 */
function answeredLines(trace: Trace, finding: Finding): [line: number, answers: number[]][] {
  const { rows } = buildFindingChart(trace, finding)!;
  return rows.map(({ line, answeredRows }) => [
    line,
    answeredRows.map((rowIndex) => rows[rowIndex]!.line),
  ]);
}

describe('the chart of a finding', () => {
  it('links an accept to the promises of its ballot, or only to those of its logged quorum', () => {
    const promises = eventsOf('synod', [
      'p1 prepare 2',
      'a1 promise 1',
      'a1 promise 2',
      'a2 promise 2',
      'a3 promise 2',
    ]);
    const accept: TraceEvent = { at: 'p1', kind: 'accept', ballot: 2, value: 'x' };
    expect(answeredLines(traceOf([...promises, accept]), findingAt(7)).at(-1)).toEqual([
      7,
      [4, 5, 6],
    ]);
    expect(
      answeredLines(traceOf([...promises, { ...accept, quorum: ['a1', 'a3'] }]), findingAt(7)).at(
        -1,
      ),
    ).toEqual([7, [4, 6]]);
  });

  it('links a vote to the latest accept of its ballot and value, and a decision to the votes for its value', () => {
    const events = eventsOf('synod', [
      'p1 accept 1 x',
      'p2 accept 1 y',
      'p1 accept 2 x',
      'a1 accepted 1 x',
      'a2 accepted 1 y',
      'a3 accepted 1 x',
      'l1 decided x',
    ]);
    expect(answeredLines(traceOf(events), findingAt(8, [5, 7]))).toEqual([
      [2, []],
      [5, [2]],
      [7, [2]],
      [8, [5, 7]],
    ]);
  });

  it('matches equal ballots in different notations, but not ballots of different owners', () => {
    const events: TraceEvent[] = [
      { at: 'p2', kind: 'prepare', ballot: [7, 'p2'] },
      { at: 'p1', kind: 'prepare', ballot: ['7', 'p1'] },
      { at: 'p2', kind: 'prepare', ballot: [7, 'p2'] },
      { at: 'a1', kind: 'promise', ballot: [7, 'p1'], votes: [] },
    ];
    expect(answeredLines(traceOf(events, { ballots: { kind: 'pair' } }), findingAt(5))).toEqual([
      [3, []],
      [5, [3]],
    ]);
  });

  it('follows the `cause` field if the event has one', () => {
    const events: TraceEvent[] = [
      { at: 'p1', kind: 'prepare', ballot: 1, i: 0 },
      { at: 'p1', kind: 'prepare', ballot: 1, i: '1' },
      { at: 'p1', kind: 'prepare', ballot: 1, i: 2 },
      { at: 'a1', kind: 'promise', ballot: 1, votes: [], cause: { at: 'p1', i: 1 } },
    ];
    expect(answeredLines(traceOf(events), findingAt(5)).at(-1)).toEqual([5, [3]]);
  });

  it('limits the number of rows and counts the contradicted lines that it omits', () => {
    const votes = Array.from({ length: 500 }, () => eventOf('synod', 'a1 accepted 1 x'));
    const { rows, omittedRelatedLines } = buildFindingChart(
      traceOf(votes),
      findingAt(
        501,
        votes.slice(1).map((_, index) => index + 2),
      ),
    )!;
    expect(rows.length).toBeLessThanOrEqual(40);
    expect(omittedRelatedLines).toBe(499 - rows.filter(({ role }) => role === 'core').length);
  });

  it('is null for a line that holds no event', () => {
    expect(buildFindingChart(traceOf([eventOf('synod', 'p1 prepare 1')]), findingAt(1))).toBeNull();
    expect(buildFindingChart(traceOf([]), findingAt(2))).toBeNull();
  });
});

import { describe, expect, it } from 'vitest';
import { check } from '../../check/testing/harness.js';
import { buildHeader, buildTrace } from '../../testing/traces.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { describeCheck } from './check-report.js';

const START = 'a-start-that-both-values-share/'.repeat(4);
const END = '/and-an-end-that-they-share-too'.repeat(4);
const [held, free] = [`${START}lock=held${END}`, `${START}lock=free${END}`];

const differenceIn = (profile: TraceHeader['profile'], events: TraceEvent[]): string[] =>
  describeCheck(check(buildTrace(buildHeader({ profile, complete: [] }), events)))
    .filter((line) => /^ *(Differs|From):/.test(line))
    .slice(0, 2);

const decisions = (...values: string[]): TraceEvent[] =>
  values.map((value, index) => ({ at: `n${index + 1}`, kind: 'decided', value }));

const ofBoth = (eventOf: (value: string) => object): TraceEvent[] =>
  [held, free].map((value, index) => ({ at: `n${index + 1}`, ...eventOf(value) }) as TraceEvent);

describe('two values that are cut before their difference', () => {
  it.each<[string, TraceHeader['profile'], TraceEvent[]]>([
    ['decisions', 'synod', decisions(held, free)],
    ['decisions in a slot', 'multi', ofBoth((value) => ({ kind: 'decided', slot: 0, value }))],
    ['snapshots', 'multi', ofBoth((value) => ({ kind: 'snapshot', upto: 3, value }))],
    ['results', 'multi', ofBoth((result) => ({ kind: 'executed', slot: 0, op: 'a', result }))],
  ])('are shown around it: %s', (_, profile, events) => {
    expect(differenceIn(profile, events)).toEqual([
      expect.stringMatching(/Differs: +….*share\/lock=free\/and-an.*… \(line 3\)$/),
      expect.stringMatching(/From: +….*share\/lock=held\/and-an.*… \(line 2\)$/),
    ]);
  });

  it('are shown around it if one only goes on for longer', () => {
    expect(differenceIn('synod', decisions(START, `${START}x`))).toEqual([
      expect.stringContaining('share/x" (line 3)'),
      expect.stringContaining('share/" (line 2)'),
    ]);
  });
});

it.each([
  ['are short', 'lock=held', 'lock=free'],
  ['differ in what is shown of them', `held${END}`, `free${END}`],
])('adds nothing to values that %s', (_, first, second) => {
  expect(differenceIn('synod', decisions(first, second))).toEqual([]);
});

import { describe, expect, it } from 'vitest';
import type { MappedEvent } from './interpreter.js';
import { traceLines } from './trace-lines.js';
import type { MapFile } from '../trace/wire/wire.js';

const source: MapFile = {
  format: 'paxcheck-map',
  version: 1,
  header: { profile: 'multi' },
  lines: [{ match: 'x' }],
};
const event = (kind: string, at: string, ballot: string, more: object = {}): MappedEvent => ({
  kind,
  at,
  ballot,
  slot: '1',
  loc: 'log:1',
  'x-line': '',
  ...more,
});
const valuesOf = (events: readonly MappedEvent[]): unknown[] =>
  [...traceLines(events, source, '')].slice(1).map((line) => {
    const { kind, value } = JSON.parse(line) as { kind: string; value?: unknown };
    return kind === 'lost' ? 'lost' : value;
  });

describe('values that a log does not tell', () => {
  it('two ballots of which nothing is told may have proposed the same', () => {
    expect(new Set(valuesOf([event('accepted', 'a', '1'), event('accepted', 'b', '2')])).size).toBe(
      1,
    );
  });

  it('one value in the slot is that of every ballot; of several it may be any, and the line tells nothing', () => {
    expect(
      valuesOf([event('accepted', 'a', '1', { value: 'x' }), event('accepted', 'b', '2')]),
    ).toEqual(['x', 'x']);
    expect(
      valuesOf([
        event('accepted', 'a', '1', { value: 'x' }),
        event('accepted', 'a', '3', { value: 'y' }),
        event('accepted', 'b', '2'),
      ]),
    ).toEqual(['x', 'y', 'lost']);
  });

  it('a ballot that says whose value it proposes has that one, through any number of others', () => {
    const own = (ballot: string) => event('accept', 'a', ballot, { sameAs: ballot });
    const again = (ballot: string, old: string) => event('accept', 'a', ballot, { sameAs: old });
    const [one, two, three, four] = valuesOf([
      own('1'),
      again('2', '1'),
      again('3', '2'),
      own('4'),
    ]);
    expect([two, three]).toEqual([one, one]);
    expect(four).not.toBe(one);
  });

  it('ballots that name each other in a circle end it', () => {
    expect(
      valuesOf([
        event('accept', 'a', '1', { sameAs: '2' }),
        event('accept', 'a', '2', { sameAs: '1' }),
      ]),
    ).toHaveLength(2);
  });
});

import { describe, expect, it } from 'vitest';
import type { MapFile } from '../trace/wire/wire.js';
import { ValueResolver } from './values.js';

interface Line {
  readonly ballot?: string;
  readonly value?: string;
  readonly sameAs?: string;
}

/** Returns the value inferred for each log line. All lines refer to the same slot. */
function valuesOf(
  lines: readonly Line[],
  profile: MapFile['header']['profile'] = 'multi',
): unknown[] {
  const values = new ValueResolver({
    format: 'paxcheck-map',
    version: 1,
    header: { profile },
    lines: [{ match: 'x' }],
  });
  for (const line of lines)
    values.add({ kind: 'accept', at: 'a', slot: '1', loc: 'log:1', ...line });
  return lines.map(({ ballot, value }) => values.valueFor('1', ballot, value));
}

/**
 * Summarizes the inferred values as a string with one character per log line. Equal values get the
 * same letter, and an unknown value gets "?".
 */
function patternOf(...args: Parameters<typeof valuesOf>): string {
  const values = valuesOf(...args);
  const distinctValues: unknown[] = [...new Set(values)].filter((value) => value !== undefined);
  return values.map((value) => 'ABCD'[distinctValues.indexOf(value)] ?? '?').join('');
}

const newValueLine = (ballot: string, value?: string): Line => ({
  ballot,
  sameAs: ballot,
  ...(value && { value }),
});

describe('omitted values', () => {
  it('are taken from another line of the same ballot', () => {
    expect(valuesOf([{ ballot: '1' }, { ballot: '1', value: 'x' }])).toEqual(['x', 'x']);
  });

  it('stay unknown if only another ballot has a value, or none has', () => {
    expect(patternOf([{ ballot: '1' }, { ballot: '2' }])).toBe('??');
    expect(patternOf([{ ballot: '1', value: 'x' }, { ballot: '2' }])).toBe('A?');
  });

  it('of a decision without a ballot are known only if the slot has one value', () => {
    expect(patternOf([{ ballot: '1', value: 'x' }, {}])).toBe('AA');
    expect(patternOf([{ ballot: '1', value: 'x' }, { ballot: '2', value: 'y' }, {}])).toBe('AB?');
  });
});

describe('sameAs', () => {
  it('is followed through several ballots, which are compared as numbers', () => {
    expect(
      patternOf([
        newValueLine('9'),
        { ballot: '10', sameAs: '9' },
        { ballot: '11', sameAs: '10' },
        newValueLine('12'),
      ]),
    ).toBe('AAAB');
  });

  it('gives an earlier ballot the value that a later one repeats', () => {
    expect(valuesOf([{ ballot: '1' }, { ballot: '2', sameAs: '1', value: 'x' }])).toEqual([
      'x',
      'x',
    ]);
  });

  it('makes a new value differ from an unknown earlier one, but not from a later one', () => {
    expect(patternOf([{ ballot: '1' }, { ballot: '2' }, newValueLine('3'), { ballot: '4' }])).toBe(
      'AAB?',
    );
  });

  it('does not choose between two values that an unknown one may equal', () => {
    expect(
      patternOf([newValueLine('1'), newValueLine('2'), { ballot: '3' }, newValueLine('4')]),
    ).toBe('AB?C');
  });

  it('claims nothing about the unknown values of a register', () => {
    expect(patternOf([newValueLine('1'), { ballot: '2' }, newValueLine('3')], 'register')).toBe(
      'A?B',
    );
  });

  it('yields to logged values', () => {
    expect(patternOf([newValueLine('1', 'x'), newValueLine('2', 'x')])).toBe('AA');
    expect(patternOf([newValueLine('1', 'x'), { ballot: '2', sameAs: '1', value: 'y' }])).toBe(
      'AB',
    );
  });

  it('tolerates a cycle', () => {
    expect(
      patternOf([
        { ballot: '1', sameAs: '2' },
        { ballot: '2', sameAs: '1' },
      ]),
    ).toBe('AA');
  });
});

describe('values logged as sizes', () => {
  const sizeLine = (ballot: string, size: number, sameAs?: string): Line => ({
    ballot,
    value: `${size} bytes`,
    ...(sameAs && { sameAs }),
  });

  it('are assumed to be one value if equal, unless the later one is declared new', () => {
    expect(patternOf([sizeLine('1', 20), sizeLine('2', 20)])).toBe('AA');
    expect(patternOf([sizeLine('1', 20), sizeLine('2', 20, '2')])).toBe('AB');
  });

  it('prove different values, whatever sameAs says', () => {
    expect(patternOf([sizeLine('1', 20), sizeLine('2', 30, '1')])).toBe('AB');
  });

  it('match a labelled value of that size: the one that sameAs names, or else the latest', () => {
    const earlierLines = [
      newValueLine('1', '20 bytes, at noon'),
      newValueLine('2', '20 bytes, at night'),
    ];
    expect(patternOf([...earlierLines, sizeLine('3', 20, '1')])).toBe('ABA');
    expect(patternOf([...earlierLines, sizeLine('3', 20)])).toBe('ABB');
  });
});

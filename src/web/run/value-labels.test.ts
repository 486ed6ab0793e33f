import { describe, expect, it } from 'vitest';
import { MAX_LABEL_LENGTH, createValueLabeler } from './value-labels.js';

const labelsOf = (...values: unknown[]): string[] => {
  const texts = values.map((value) => JSON.stringify(value));
  return texts.map(createValueLabeler(texts));
};

describe('value labels', () => {
  it('keep short values, without their quotes', () => {
    expect(labelsOf('x=1', 'x=2', 7)).toEqual(['x=1', 'x=2', '7']);
  });

  it('keep null, and tell it from the string', () => {
    expect(labelsOf(null, 'null')).toEqual(['null', 'A']);
  });

  it('name long values with letters, skipping letters that are values', () => {
    expect(labelsOf('set account 1', 'set account 2', 'A')).toEqual(['B', 'C', 'A']);
  });

  it('distinguish a number from the string with the same digits', () => {
    expect(labelsOf(1, '1')).toEqual(['1', 'A']);
  });

  it('stay short and unique for 1,000 values with a common prefix', () => {
    const labels = labelsOf(...Array.from({ length: 1000 }, (_, index) => `command-${index}`));
    expect(new Set(labels).size).toBe(1000);
    expect(labels.filter((label) => label.length > MAX_LABEL_LENGTH)).toEqual([]);
  });
});

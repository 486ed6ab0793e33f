import { describe, expect, it } from 'vitest';
import { formatTable } from './results-text.js';
import { median, formatRange } from './statistics.js';

describe('statistics', () => {
  it.each([
    [[3], 3],
    [[3, 1, 2], 2],
    [[4, 1, 3, 2], 2.5],
    [[10, 9, 100], 10],
  ])('the median of %j is %d', (numbers, expected) => {
    expect(median(numbers)).toBe(expected);
  });

  it('a single run has no range', () => {
    expect(formatRange([1.234], 2)).toBe('one run');
    expect(formatRange([2, 1.234], 2)).toBe('1.23–2.00');
  });

  it('tables align text left and numbers right', () => {
    expect(
      formatTable(
        [
          ['who', 's'],
          ['us', '10.5'],
        ],
        1,
      ),
    ).toEqual(['  who     s', '  us   10.5']);
  });
});

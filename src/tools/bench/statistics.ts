/** Summary statistics for repeated measurements. */

/** Returns the median of a non-empty list. For an even count, it is the mean of the middle two. */
export function median(numbers: readonly number[]): number {
  const sortedNumbers = [...numbers].sort((a, b) => a - b);
  const middleIndex = sortedNumbers.length >> 1;
  return sortedNumbers.length % 2 === 1
    ? sortedNumbers[middleIndex]!
    : (sortedNumbers[middleIndex - 1]! + sortedNumbers[middleIndex]!) / 2;
}

/** Formats the range as `1.20–1.31`, or as `one run` for a single measurement. */
export const formatRange = (numbers: readonly number[], digits: number): string =>
  numbers.length < 2
    ? 'one run'
    : `${Math.min(...numbers).toFixed(digits)}–${Math.max(...numbers).toFixed(digits)}`;

/** Truncates text to `maxLength` characters, including a final ellipsis. */
export const truncateText = (text: string, maxLength: number): string =>
  text.length <= maxLength ? text : `${text.slice(0, maxLength - 1)}…`;

export function countEqualChars(first: string, second: string): number {
  let count = 0;
  while (count < first.length && first[count] === second[count]) count++;
  return count;
}

/** Cuts two texts to `maxLength` characters, so that both show their first difference. */
export function excerptDifference(
  first: string,
  second: string,
  maxLength: number,
): [string, string] {
  const start = countEqualChars(first, second) - Math.floor(maxLength / 2);
  const isLong = Math.max(first.length, second.length) > maxLength;
  const excerpt = (text: string): string =>
    truncateText(
      start > 0 && isLong ? `…${text.slice(start + 1)}` : text,
      maxLength,
    ).toWellFormed();
  return [excerpt(first), excerpt(second)];
}

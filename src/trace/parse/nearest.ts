/** Finds what somebody meant to write. */

/** The candidate that is at most so many characters away, or undefined. Default: a third of the word's, at least one. */
export function nearest(
  word: string,
  candidates: Iterable<string>,
  most = Math.max(1, Math.min(3, Math.floor(word.length / 3))),
): string | undefined {
  let best: string | undefined;
  let least = most + 1;
  for (const candidate of candidates) {
    // A distance is at least the difference in length; the words of a log can be long.
    if (Math.abs(candidate.length - word.length) >= least) continue;
    const away = distance(word.toLowerCase(), candidate.toLowerCase());
    if (away < least) [best, least] = [candidate, away];
  }
  return best;
}

/** `did you mean "ballot"?`, or the alternative if nothing is near. */
export function didYouMean(word: unknown, candidates: Iterable<string>, otherwise: string): string {
  const meant = typeof word === 'string' ? nearest(word, candidates) : undefined;
  return meant === undefined ? otherwise : `did you mean ${JSON.stringify(meant)}?`;
}

/** Insertions, deletions, replacements and exchanges of neighbours that lead from one to the other (optimal string alignment). */
function distance(one: string, other: string): number {
  let beforeLast: number[] = [];
  let last = Array.from({ length: other.length + 1 }, (_, j) => j);
  for (let i = 1; i <= one.length; i += 1) {
    const row = [i];
    for (let j = 1; j <= other.length; j += 1) {
      const replaced = last[j - 1]! + (one[i - 1] === other[j - 1] ? 0 : 1);
      const exchanged =
        i > 1 && j > 1 && one[i - 1] === other[j - 2] && one[i - 2] === other[j - 1]
          ? beforeLast[j - 2]! + 1
          : Infinity;
      row.push(Math.min(replaced, exchanged, last[j]! + 1, row[j - 1]! + 1));
    }
    [beforeLast, last] = [last, row];
  }
  return last[other.length]!;
}

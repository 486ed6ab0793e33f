/** Suggests corrections for misspelled words. */

/**
 * Returns the closest candidate within `maxDistance` edits, or undefined. The default is a third of
 * the word's length, between 1 and 3.
 */
export function findClosestWord(
  word: string,
  candidates: Iterable<string>,
  maxDistance = Math.max(1, Math.min(3, Math.floor(word.length / 3))),
): string | undefined {
  let closestWord: string | undefined;
  let bestDistance = maxDistance + 1;
  for (const candidate of candidates) {
    // The distance is at least the difference in length. Testing that first keeps very long words
    // cheap.
    if (Math.abs(candidate.length - word.length) >= bestDistance) continue;
    const [lowerWord, lowerCandidate] = [word.toLowerCase(), candidate.toLowerCase()];
    if (countForeignLetters(lowerWord, lowerCandidate) >= bestDistance) continue;
    const candidateDistance = editDistance(lowerWord, lowerCandidate);
    if (candidateDistance < bestDistance)
      [closestWord, bestDistance] = [candidate, candidateDistance];
  }
  return closestWord;
}

/** Each letter of `word` that `other` lacks needs an edit, and is far cheaper to count. */
function countForeignLetters(word: string, other: string): number {
  let count = 0;
  for (const letter of word) if (!other.includes(letter)) count++;
  return count;
}

/** Returns a hint such as `did you mean "ballot"?`, or `fallback` if no candidate is close. */
export function didYouMean(word: unknown, candidates: Iterable<string>, fallback: string): string {
  const suggestion = typeof word === 'string' ? findClosestWord(word, candidates) : undefined;
  return suggestion === undefined ? fallback : `did you mean ${JSON.stringify(suggestion)}?`;
}

/**
 * Returns the optimal string alignment distance: the number of insertions, deletions, substitutions
 * and adjacent transpositions between two strings.
 */
function editDistance(a: string, b: string): number {
  let rowBeforePrevious: number[] = [];
  let previousRow = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i += 1) {
    const row = [i];
    for (let j = 1; j <= b.length; j += 1) {
      const substitutionCost = previousRow[j - 1]! + (a[i - 1] === b[j - 1] ? 0 : 1);
      const transpositionCost =
        i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]
          ? rowBeforePrevious[j - 2]! + 1
          : Infinity;
      row.push(Math.min(substitutionCost, transpositionCost, previousRow[j]! + 1, row[j - 1]! + 1));
    }
    [rowBeforePrevious, previousRow] = [previousRow, row];
  }
  return previousRow[b.length]!;
}

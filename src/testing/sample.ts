/** Decides how much of a large table, or how large a random sample, a run of the tests gets. */

import { createHash } from 'node:crypto';
import { expect } from 'vitest';

const callsByFile = new Map<string | undefined, number>();

/** Counts within one test file, so that a sample does not depend on the files that ran before. */
function nextCallNumber(): number {
  const { testPath } = expect.getState();
  const callNumber = callsByFile.get(testPath) ?? 0;
  callsByFile.set(testPath, callNumber + 1);
  return callNumber;
}

/**
 * Returns `count` of the cases in their order, or all of them if this run includes long tests. The
 * choice depends only on `key`, which by default differs for each call in a file. A call inside a
 * test needs a key of its own, because a name filter would change the default.
 */
export function sampleOf<Case>(
  count: number,
  cases: readonly Case[],
  key = String(nextCallNumber()),
): Case[] {
  if (process.env.PAXCHECK_SAMPLES_TABLES !== 'true') return [...cases];
  const ranks = cases.map((_, index) => createHash('sha1').update(`${index} ${key}`).digest('hex'));
  const sampledRanks = new Set([...ranks].sort().slice(0, count));
  return cases.filter((_, index) => sampledRanks.has(ranks[index]!));
}

/** Returns the size of a random sample, which is larger in `npm run test:exhaustive`. */
export const sampleSize = (usual: number, exhaustive: number): number =>
  process.env.PAXCHECK_SLOW === 'all' ? exhaustive : usual;

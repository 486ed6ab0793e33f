/** Runs two builds on one subject, and takes a second look at whatever chance could explain. */

import { type Change, type Comparison, countWorseSeeds, judge } from './judge.js';
import type { Outcome, Subject } from './subject.js';

export const FIRST_SEEDS = [1, 2];
export const RETRY_SEEDS = [3, 4, 5, 6, 7, 8];

/** Runs one build. Unless `isFresh`, the outcome may come from a cache. */
export type Runner = (subject: Subject, seed: number, isFresh: boolean) => Promise<Outcome>;

const isTiming = ({ aspect }: Change): boolean => aspect === 'CPU time';

export async function compareOn(
  subject: Subject,
  earlier: Runner,
  later: Runner,
): Promise<Comparison> {
  async function run(seeds: readonly number[], isFresh = false): Promise<Comparison> {
    const before: Outcome[] = [];
    const after: Outcome[] = [];
    for (const seed of seeds) {
      before.push(await earlier(subject, seed, isFresh));
      after.push(await later(subject, seed, isFresh));
    }
    return { subject, before, after };
  }

  const isSearched = subject.files === undefined;
  const seeds = isSearched ? FIRST_SEEDS : [1];
  let first = await run(seeds);
  // A cached time was taken under another load, and a first one may include the warm-up.
  if (judge(first).some(isTiming)) first = await run(seeds, true);
  const isSuspect =
    countWorseSeeds(subject, first.after, first.before) > 0 ||
    judge(first).some((change) => change.direction === 'worse' && !isTiming(change));
  // A false alarm needs no confirmation.
  if (!isSearched || !subject.bug || !isSuspect) return first;
  const more = await run(RETRY_SEEDS);
  return {
    subject,
    before: [...first.before, ...more.before],
    after: [...first.after, ...more.after],
  };
}

/** Decides which searches found a bug, and whether the benchmark meets its goals. */

import { type Bug, BUGS } from './bugs.js';
import { releaseOf } from './releases.js';
import type { AttributedFailure, Search } from './search.js';

const REQUIRED_SHARE_OF_SEEDS = 4 / 5;

export interface Score {
  readonly bug: Bug;
  /** The searches of the faulty release. */
  readonly searches: readonly Search[];
  /** The earliest failure of each search that found the bug. */
  readonly detections: readonly AttributedFailure[];
}

function scoreOf(bug: Bug, allSearches: readonly Search[]): Score {
  const searches = allSearches.filter(({ release }) => release === bug.faulty);
  const detections = searches.flatMap(({ failures }) =>
    failures
      .filter((failure) => failure.bug === bug && failure.replay !== 'still fails')
      .sort((a, b) => (a.foundAfterRuns ?? 0) - (b.foundAfterRuns ?? 0))
      .slice(0, 1),
  );
  return { bug, searches, detections };
}

export const scoresOf = (searches: readonly Search[]): Score[] =>
  BUGS.map((bug) => scoreOf(bug, searches)).filter((score) => score.searches.length > 0);

export function* missedGoals(allSearches: readonly Search[]): Generator<string> {
  for (const { bug, searches, detections } of scoresOf(allSearches))
    if (!bug.isKnownMiss && detections.length / searches.length < REQUIRED_SHARE_OF_SEEDS)
      yield `${bug.faulty}: ${detections.length} of ${searches.length} seeds find that ${bug.title}`;
  for (const { release, seed, verdict, failures } of allSearches) {
    const { mustConform = false } = releaseOf(release);
    if (mustConform && verdict !== 'conforms')
      yield `${release}, seed ${seed}: expected conforms, got ${verdict}`;
    for (const { bug, replay } of failures)
      if (bug !== undefined && (bug.fixed === release || replay === 'still fails'))
        yield `${bug.fixed!}, seed ${seed}: the fixed release reports that ${bug.title}`;
  }
}

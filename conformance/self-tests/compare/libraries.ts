/** The releases of library-bench/, with a subject for each known bug and each release without one. */

import { withStopwatch } from '../../../src/tools/bench/script.js';
import { type Bug, BUGS } from '../library-bench/bugs.js';
import { installWithFixes } from '../library-bench/install.js';
import { type ReleaseName, RELEASE_NAMES, releaseOf } from '../library-bench/releases.js';
import { scoresOf } from '../library-bench/score.js';
import { type Search, MAX_SEARCH_SECONDS, searchRelease } from '../library-bench/search.js';
import type { Outcome, SearchSubject } from './subject.js';

const clusterOptions = [
  '--threads=1',
  '--shrink-runs=0',
  '--random-runs=600',
  '--max-schedules=120',
];

/** A correct release and a faulty one, both of which install within a minute. */
const DEFAULT_RELEASES: readonly ReleaseName[] = ['etcd-raft@3.7.0', 'pypi-paxos@0.1'];

const search = (cli: string, release: ReleaseName, seed: number): Promise<Search> =>
  withStopwatch(MAX_SEARCH_SECONDS, (stopwatch, { newFolder }) =>
    searchRelease({ cli, stopwatch, folder: newFolder(), clusterOptions }, release, seed),
  );

/** A release may have several bugs, so its verdict does not say whether this one was found. */
function outcomeOf(result: Search, bug: Bug | undefined): Outcome {
  const { runs, cpuSeconds = 0, failures } = result;
  if (bug === undefined)
    return {
      verdict: result.verdict as Outcome['verdict'],
      rule: failures[0]?.rule,
      runs,
      cpuSeconds,
    };
  const failure = scoresOf([result]).find((score) => score.bug === bug)?.detections[0];
  if (failure === undefined) return { verdict: 'missed', runs, cpuSeconds };
  return { verdict: 'found', rule: failure.rule, runs: failure.foundAfterRuns, cpuSeconds };
}

const subjectOf = (release: ReleaseName, bug?: Bug): SearchSubject => ({
  group: bug ? 'faulty libraries' : 'correct libraries',
  name: bug ? `${release}, ${bug.title}` : release,
  bug: bug && 'known',
  isOptional: !DEFAULT_RELEASES.includes(release),
  install: () => installWithFixes(release),
  search: async ({ program }, seed) => outcomeOf(await search(program, release, seed), bug),
});

export const LIBRARIES: readonly SearchSubject[] = [
  ...BUGS.map((bug) => subjectOf(bug.faulty, bug)),
  ...RELEASE_NAMES.filter((name) => releaseOf(name).mustConform).map((name) => subjectOf(name)),
];

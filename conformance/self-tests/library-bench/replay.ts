/** `--replay`: checks the verdicts on a release without a long search. */

import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type Bug, BUGS, shows } from './bugs.js';
import { type ReleaseName, releaseOf } from './releases.js';
import { scheduleFileOf } from './schedules.js';
import { missedGoals } from './score.js';
import { type Replay, type Setup, effectOfFix, replayOn, searchRelease } from './search.js';

/** The first 32 runs of a search have each kind of run. */
const SHORT_SEARCH = ['--threads=1', '--random-runs=32', '--max-schedules=5', '--shrink-runs=0'];

export interface Check {
  /** A `reproduced` bug is `confirmed` only if its schedule also passes on the fixed release. */
  readonly outcome: 'confirmed' | 'reproduced' | 'conforms' | 'FAIL';
  readonly text: string;
}

const savedBugsOf = (release: ReleaseName): Bug[] =>
  BUGS.filter((bug) => bug.faulty === release && existsSync(scheduleFileOf(bug)));

/** An acceptor's bug has no schedule; ../third-party.integration.test.ts expects it instead. */
export const hasChecks = (release: ReleaseName): boolean =>
  releaseOf(release).mustConform === true || savedBugsOf(release).length > 0;

const describeReplay = ({ verdict, failures, mismatch }: Replay): string =>
  [
    verdict,
    ...failures.map(({ rule }) => `[${rule}]`),
    ...(mismatch ? [`(${mismatch})`] : []),
  ].join(' ');

export function judgeReplays(bug: Bug, faulty: Replay, fixed: Replay | undefined): Check {
  const check = (outcome: Check['outcome'], detail: string): Check => ({
    outcome,
    text: `${bug.faulty}: ${bug.title}; ${detail}`,
  });
  if (!faulty.failures.some((failure) => shows(failure, bug)))
    return check(
      'FAIL',
      `its schedule now gives ${describeReplay(faulty)}. If the adapter has changed, run: ` +
        `npm run bench:libraries -- --record --only ${bug.faulty} --seeds 1`,
    );
  if (fixed === undefined) return check('reproduced', 'no release fixes it');
  const effect = effectOfFix(bug, fixed);
  if (effect === 'fixed') return check('confirmed', `${bug.fixed!} passes`);
  if (effect === 'inconclusive' && fixed.mismatch !== undefined && bug.fixChangesMessages)
    return check('reproduced', `the schedule does not fit ${bug.fixed!}: ${fixed.mismatch}`);
  return check('FAIL', `${bug.fixed!} must pass, but gives ${describeReplay(fixed)}`);
}

export async function* checkRelease(setup: Setup, release: ReleaseName): AsyncGenerator<Check> {
  for (const bug of savedBugsOf(release)) {
    const file = scheduleFileOf(bug);
    const stem = join(setup.folder, basename(file, '.json'));
    const faulty = await replayOn(setup, release, file, `${stem}.report.json`);
    const fixed = bug.fixed && (await replayOn(setup, bug.fixed, file, `${stem}.fixed.json`));
    yield judgeReplays(bug, faulty, fixed);
  }
  if (!releaseOf(release).mustConform) return;
  const clusterOptions = [...SHORT_SEARCH, ...setup.clusterOptions];
  const search = await searchRelease({ ...setup, clusterOptions }, release, 1);
  const missed = [...missedGoals([search])];
  yield missed.length > 0
    ? { outcome: 'FAIL', text: missed.join('; ') }
    : { outcome: 'conforms', text: `${release} in ${search.runs!} runs` };
}

export function summarizeChecks(checks: readonly Check[]): string {
  const count = (wanted: Check['outcome']): number =>
    checks.filter(({ outcome }) => outcome === wanted).length;
  return (
    `Schedules: ${count('confirmed')} confirmed by a fixed release, ${count('reproduced')} only reproduced. ` +
    `Releases that conform in a short search: ${count('conforms')}.`
  );
}

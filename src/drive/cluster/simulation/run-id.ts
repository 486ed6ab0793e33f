/**
 * A run's number says which kind of run it is. Each kind has its own range, so that the mix of kinds
 * can change without changing the run that a saved `--seed` and `--run` select.
 */

export const FIRST_LEADERSHIP_RUN = 2_000_000_000;
export const FIRST_AIMED_RUN = 4_000_000_000;
export const FIRST_OVERTAKING_RUN = 6_000_000_000;
/** From here on the ranges above repeat, with a cluster of even size if the bounds have one. */
export const FIRST_EVEN_RUN = 10_000_000_000;
/** A run with this much added to its number is the same run without crashes. */
export const CRASH_FREE_OFFSET = 100_000_000_000;
/** From here on all of the above repeat, and know what the timers do. */
export const FIRST_WATCHED_RUN = 200_000_000_000;
/** From here on they repeat once more, with every later addition. Searches use these. */
export const FIRST_VARIED_RUN = 400_000_000_000;
export const MAX_RUN_NUMBER = FIRST_VARIED_RUN + CRASH_FREE_OFFSET + 15_000_000_000;

/** One general run in this many is timed. Two of the other four are aimed. */
const TIMED_RUN_INTERVAL = 5;

/** Its multiples have evenly spread fractions, with no period that a shard count could match. */
const GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;

/** In descending order. run-kinds.ts says what each kind does. */
const FIRST_RUNS = {
  rivals: 9_000_000_000,
  laggard: 8_000_000_000,
  deposed: 7_000_000_000,
  overtaking: FIRST_OVERTAKING_RUN,
  aimed: FIRST_AIMED_RUN,
  leaderships: FIRST_LEADERSHIP_RUN,
  rolling: 1_000_000_000,
  timed: 0,
};

export type RunKind = keyof typeof FIRST_RUNS;

export const kindOf = (runNumber: number): RunKind =>
  (Object.keys(FIRST_RUNS) as RunKind[]).find(
    (kind) =>
      runNumber % FIRST_EVEN_RUN >= FIRST_RUNS[kind] &&
      (kind !== 'rolling' || runNumber >= FIRST_VARIED_RUN),
  )!;

/** Each group is rotated differently, or one shard could get all runs of a kind. */
function locate(index: number, groupSize: number): { group: number; place: number } {
  const group = Math.floor(index / groupSize);
  const shift = Math.floor(((group * GOLDEN_RATIO) % 1) * groupSize);
  return { group, place: (index + shift) % groupSize };
}

/** Numbers the *general* runs, which follow no script and draw their own cluster size. */
export function generalRunNumberOf(index: number): number {
  const { group, place } = locate(index, TIMED_RUN_INTERVAL);
  if (place === 0) return FIRST_VARIED_RUN + group;
  const firstRun = place % 2 === 1 ? FIRST_LEADERSHIP_RUN : FIRST_AIMED_RUN;
  return FIRST_VARIED_RUN + firstRun + 2 * group + Math.floor((place - 1) / 2);
}

/** The runs of each kind in a group. docs/internals/suites.md has the scores behind these shares. */
const MIX: Readonly<Record<RunKind | 'even', number>> = {
  timed: 4,
  aimed: 11,
  rolling: 4,
  leaderships: 2,
  even: 3,
  rivals: 2,
  deposed: 2,
  laggard: 2,
  overtaking: 2,
};

/** The kinds take turns, so that a short search has each of them. */
const GROUP = (Object.keys(MIX) as (keyof typeof MIX)[])
  .flatMap((kind) => Array.from({ length: MIX[kind] }, (_, turn) => ({ kind, turn })))
  .sort((a, b) => a.turn / MIX[a.kind] - b.turn / MIX[b.kind]);

/** Returns the number of the run that has this index among all runs of a search. */
export function runNumberOf(index: number): number {
  const { group, place } = locate(index, GROUP.length);
  const { kind, turn } = GROUP[place]!;
  const earlierRuns = group * MIX[kind] + turn;
  return kind === 'even'
    ? FIRST_EVEN_RUN + generalRunNumberOf(earlierRuns)
    : FIRST_VARIED_RUN + FIRST_RUNS[kind] + earlierRuns;
}

/** A fault that draws from a random stream of its own leaves the other choices of a run as they are. */
const STREAMS = {
  crashesWithinSteps: 1,
  catchUp: 2,
  operator: 3,
  time: 4,
  nodeSetup: 9,
  crashesKeepingWrites: 10,
  oldRetries: 11,
  promptReads: 12,
};

export type StreamName = keyof typeof STREAMS;

export const streamOf = (name: StreamName, runNumber: number): number =>
  STREAMS[name] * 2 ** 40 + runNumber;

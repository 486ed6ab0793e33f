/** `npm run mutation-score -- timers`: how soon simulated runs find the planted bugs behind ordinary timers. */
import type { NodeModule } from '../../../src/drive/adapter/module/node.js';
import { MIN_RUNS } from '../../../src/drive/cluster/search/budget.js';
import { learnTraits } from '../../../src/drive/cluster/search/probes.js';
import { runNumberOf } from '../../../src/drive/cluster/simulation/run-numbers.js';
import { simulateRun } from '../../../src/drive/cluster/simulation/simulator.js';
import { logModule } from '../../subjects/log-node.js';
import { NODE_BUGS, nodeModule } from '../../subjects/node.js';
import type { RaftBug } from '../../subjects/nodes/raft.js';
import { RAFT_NODES, raftModule } from '../../subjects/nodes/raft.js';
import { createHarnessOf } from '../../subjects/nodes/test-cluster.js';
import type { Habit } from '../../subjects/nodes/timer-habits.js';
import { TIMER_HABITS } from '../../subjects/nodes/timer-habits.js';
import { REGISTER_BUGS, registerModule } from '../../subjects/registers/node.js';

export const SEEDS = [1, 2, 3];
const BOUNDS = { runs: MIN_RUNS, sizes: [3, 3, 3, 5], evenSize: 4 };

/** A bug is scored with the seeds for which the plain node shows it within so many runs. */
const MAX_PLAIN_RUNS = 200;
export const MAX_SLOWDOWN = 2;

interface PlantedBug {
  readonly name: string;
  readonly create: () => NodeModule;
}

const plant = <Bug extends string>(
  family: string,
  bugs: readonly Bug[],
  create: (bug: Bug) => NodeModule,
): PlantedBug[] =>
  bugs
    .filter((bug) => bug !== 'right')
    .map((bug) => ({ name: `${family} ${bug}`, create: () => create(bug) }));

export const PLANTED_BUGS = [
  ...plant('single-decree', NODE_BUGS, nodeModule),
  ...plant('Multi-Paxos', ['ignores-floor'], (bug) =>
    logModule({ bug, trimsOwnDecisions: true, trimInterval: 8 }),
  ),
  ...plant('Multi-Paxos', ['catches-up-as-leader', 'takes-half-for-majority'], (bug) =>
    logModule({ bug, catchesUp: true }),
  ),
  ...plant('register', REGISTER_BUGS, registerModule),
  ...plant('Raft', Object.keys(RAFT_NODES) as RaftBug[], raftModule),
  ...plant('Raft reads', ['local', 'polled-in-any-term'], (reads) =>
    raftModule('right', { reads }),
  ),
];

/** Counts the runs up to the first safety violation, or returns undefined if there is none. */
async function countRuns(
  module: NodeModule,
  seed: number,
  maxRuns: number,
): Promise<number | undefined> {
  const harness = await createHarnessOf(5, module, { seed });
  harness.postponesConfirmation = true;
  harness.traits = await learnTraits(harness);
  for (let index = 0; index < maxRuns; index++) {
    const { recorder } = (await simulateRun(harness, BOUNDS, runNumberOf(index))).cluster;
    if (recorder.firstViolation ?? recorder.consensusViolation) return index + 1;
  }
  return undefined;
}

export interface Trial extends PlantedBug {
  readonly seed: number;
  readonly plainRuns: number;
}

export async function listTrials(): Promise<Trial[]> {
  const trials: Trial[] = [];
  for (const bug of PLANTED_BUGS)
    for (const seed of SEEDS) {
      const plainRuns = await countRuns(bug.create(), seed, MAX_PLAIN_RUNS);
      if (plainRuns !== undefined) trials.push({ ...bug, seed, plainRuns });
    }
  return trials;
}

interface HabitScore {
  runs: number;
  plainRuns: number;
  readonly missed: string[];
}

export async function scoreHabit(habit: Habit, trials: readonly Trial[]): Promise<HabitScore> {
  const score: HabitScore = { runs: 0, plainRuns: 0, missed: [] };
  for (const { name, create, seed, plainRuns } of trials) {
    const runs = await countRuns(habit(create()), seed, MIN_RUNS);
    if (runs === undefined) score.missed.push(`${name}, seed ${seed}`);
    score.runs += runs ?? MIN_RUNS;
    score.plainRuns += plainRuns;
  }
  return score;
}

/** Returns the exit code: 1 if a habit hides a bug, or slows the search too much. */
export async function printTimerScores(): Promise<number> {
  const trials = await listTrials();
  const bugCount = new Set(trials.map(({ name }) => name)).size;
  process.stdout.write(`${trials.length} searches for ${bugCount} bugs\n`);
  let exitCode = 0;
  for (const [name, habit] of Object.entries(TIMER_HABITS)) {
    const { runs, plainRuns, missed } = await scoreHabit(habit, trials);
    process.stdout.write(
      `${name}: ${runs} runs instead of ${plainRuns}; missed: ${missed.join('; ') || 'none'}\n`,
    );
    if (missed.length > 0 || runs > MAX_SLOWDOWN * plainRuns) exitCode = 1;
  }
  return exitCode;
}

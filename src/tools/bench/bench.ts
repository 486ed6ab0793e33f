/**
 * Benchmarks the engine against other model checkers: finds the installed ones, runs all contenders
 * in turn on each task, then runs the microbenchmarks.
 *
 * - task.ts, model-tasks.ts, reduction-tasks.ts and commands.ts define the tasks and their answers;
 * - rounds.ts schedules the runs, and stopwatch.ts measures them;
 * - peers/ has the programs that are measured, and loops/ the microbenchmarks;
 * - results.ts is the file format, results-text.ts the report, and compare-results.ts the
 *   comparison with an earlier run;
 * - script.ts has what the npm scripts share;
 * - main.ts is `npm run bench`, and logs-main.ts is `npm run bench:logs`, which measures trace
 *   checking.
 */

import { join } from 'node:path';
import { driveTasks, startupTasks, wholeCommandTasks } from './commands.js';
import { runMicroBenchmarks } from './loops/loops.js';
import { describeHost, currentHostInfo } from './machine.js';
import { modelTask } from './model-tasks.js';
import type { BenchOptions } from './options.js';
import { CLI_ENTRY, REPO_ROOT, createBuiltCopy } from './peers/dist.js';
import type { TempDirs } from './peers/files.js';
import { MODEL_WORKLOADS, QUICK_MODEL_WORKLOADS } from './peers/models/workloads.js';
import { type PaxcheckBuild, OTHER_CHECKOUT_NAME, PAXCHECK_NAME } from './peers/paxcheck.js';
import type { Peer, ModelEncoding } from './peers/peers.js';
import { stateright } from './peers/stateright.js';
import {
  LARGE_WORKLOADS,
  THREADING_WORKLOAD,
  QUICK_WORKLOADS,
  STANDARD_WORKLOADS,
} from './peers/workloads.js';
import {
  QUICK_REDUCTION_WORKLOADS,
  REDUCTION_WORKLOADS,
  reductionTask,
  SET_WORKLOADS,
} from './reduction-tasks.js';
import type { BenchResults, TaskResults } from './results.js';
import { type BenchHarness, measureInRounds } from './rounds.js';
import type { Stopwatch } from './stopwatch.js';
import { type BenchTask, a1ViolationTask, explorationTask } from './task.js';

/** A benchmarked program whose first run takes longer than this many seconds is not run again. */
const MAX_REPEAT_SECONDS = 120;
const QUICK_SAMPLES = 3;

export interface PeerAvailability {
  readonly availablePeers: readonly Peer[];
  /**
   * Maps the name of each unavailable model checker to a message that says what is missing and how
   * to install it.
   */
  readonly skipped: Readonly<Record<string, string>>;
}

export function findInstalledPeers(peers: readonly Peer[]): PeerAvailability {
  const availablePeers: Peer[] = [];
  const skipped: Record<string, string> = {};
  for (const peer of peers) {
    const problem = peer.findMissingTools();
    if (problem === undefined) availablePeers.push(peer);
    else skipped[peer.name] = problem;
  }
  return { availablePeers, skipped };
}

export const describeSkipped = ({ skipped }: Pick<BenchResults, 'skipped'>): string[] =>
  Object.entries(skipped).map(([name, problem]) => `skipped ${name}: ${problem}`);

const ENCODINGS: Readonly<Record<BenchOptions['text'], readonly ModelEncoding[]>> = {
  packed: ['packed'],
  faithful: ['faithful'],
  both: ['packed', 'faithful'],
};

function tasksFor(
  { quick, text, only, beside }: BenchOptions,
  peers: readonly Peer[],
  harness: BenchHarness,
): BenchTask[] {
  const currentBuild: PaxcheckBuild = {
    name: PAXCHECK_NAME,
    main: createBuiltCopy(harness.newFolder(), harness.log),
    root: REPO_ROOT,
  };
  const builds: PaxcheckBuild[] =
    beside === undefined
      ? [currentBuild]
      : [currentBuild, { name: OTHER_CHECKOUT_NAME, main: join(beside, CLI_ENTRY), root: beside }];
  const paxcheckOnlyTasks = quick
    ? []
    : [...LARGE_WORKLOADS, THREADING_WORKLOAD].map((bounds) =>
        explorationTask(bounds, [], [], [currentBuild]),
      );
  const explorations = [
    ...(quick ? QUICK_WORKLOADS : STANDARD_WORKLOADS).map((bounds) =>
      explorationTask(bounds, peers, ENCODINGS[text], builds),
    ),
    ...paxcheckOnlyTasks,
    a1ViolationTask(builds),
  ];
  const models = (quick ? QUICK_MODEL_WORKLOADS : MODEL_WORKLOADS).map((workload) =>
    modelTask(workload, peers, builds),
  );
  const reduction = (quick ? QUICK_REDUCTION_WORKLOADS : REDUCTION_WORKLOADS).map((workload) =>
    reductionTask(workload, peers, builds),
  );
  const sets = quick ? [] : SET_WORKLOADS.map((workload) => reductionTask(workload, peers, builds));
  const commands = [
    ...startupTasks(builds),
    ...(quick ? [] : [...driveTasks(builds), ...wholeCommandTasks(builds)]),
  ];
  return Object.entries({ peers: explorations, models, reduction, sets, commands }).flatMap(
    ([part, tasks]) => (only === undefined || only === part ? tasks : []),
  );
}

/** Returns the other model checkers that the selected parts of the benchmark need. */
const peersFor = ({ only }: BenchOptions): Peer[] =>
  only === 'micro' || only === 'commands' ? [] : [stateright];

async function runTasks(
  tasks: readonly BenchTask[],
  runs: number,
  harness: BenchHarness,
): Promise<TaskResults[]> {
  const taskResults: TaskResults[] = [];
  for (const task of tasks) {
    harness.log(`${task.id}: ${task.title}`);
    const results = await measureInRounds(
      task,
      { runs, maxRepeatSeconds: MAX_REPEAT_SECONDS },
      harness,
    );
    const { contenders: _, ...definition } = task;
    taskResults.push({ ...definition, results });
  }
  return taskResults;
}

/**
 * Runs the benchmark and logs its progress. Throws ToolError if paxcheck's sources do not compile.
 */
export async function runBenchmark(
  options: BenchOptions,
  tempDirs: TempDirs,
  stopwatch: Stopwatch,
  log: (line: string) => void,
): Promise<BenchResults> {
  const { only, runs, quick } = options;
  const startedAt = new Date().toISOString();
  const machine = currentHostInfo();
  for (const line of describeHost(machine)) log(line);
  const availability = findInstalledPeers(peersFor(options));
  for (const line of describeSkipped(availability)) log(line);
  const harness: BenchHarness = {
    newFolder: tempDirs.newFolder,
    run: (program) => stopwatch.run(program),
    log,
  };
  const tasks =
    only === 'micro'
      ? []
      : await runTasks(tasksFor(options, availability.availablePeers, harness), runs, harness);
  const microResults =
    only !== undefined && only !== 'micro'
      ? []
      : runMicroBenchmarks(quick ? QUICK_SAMPLES : Math.max(runs, QUICK_SAMPLES), log);
  const peers = Object.fromEntries(
    availability.availablePeers.map((peer) => [peer.name, peer.version()]),
  );
  return {
    format: 'paxcheck-bench',
    version: 1,
    startedAt,
    machine,
    runs,
    peers,
    skipped: availability.skipped,
    tasks,
    micro: microResults,
  };
}

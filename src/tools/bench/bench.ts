/**
 * Benchmarks the engine against other model checkers: finds the installed ones, runs all contenders
 * in turn on each task, then runs the microbenchmarks.
 *
 * - task.ts and commands.ts define the tasks and their expected answers;
 * - rounds.ts schedules the runs, and stopwatch.ts measures them;
 * - peers/ has the programs that are measured, and loops/ the microbenchmarks;
 * - results.ts is the file format, results-text.ts the report, and compare-results.ts the
 *   comparison with an earlier run;
 * - main.ts is `npm run bench`, and logs-main.ts is `npm run bench:logs`, which measures trace
 *   checking.
 */
import { join } from 'node:path';
import { driving, starting } from './commands.js';
import type { PaxcheckBuild } from './peers/ours.js';
import { EARLIER, OURS } from './peers/ours.js';
import type { Peer, Text } from './peers/peers.js';
import { MAIN, ROOT, builtCopy } from './peers/dist.js';
import type { Workshop } from './peers/files.js';
import { limit } from './peers/limit.js';
import { describeMachine, loadWarning, thisMachine } from './machine.js';
import { microTimes } from './loops/loops.js';
import type { Options } from './options.js';
import type { BenchResults, TaskResults } from './results.js';
import type { Means } from './rounds.js';
import { takeTurns } from './rounds.js';
import { rumur } from './peers/rumur.js';
import { spin } from './peers/spin.js';
import { stateright } from './peers/stateright.js';
import type { Stopwatch } from './stopwatch.js';
import type { Task } from './task.js';
import { breakingA1, exploring } from './task.js';
import { tlc } from './peers/tlc.js';
import { FAR, LONG, QUICK, YARDSTICK } from './peers/yardstick.js';

/** A contender whose first run takes longer than this is not run again. */
const MAX_REPEAT_SECONDS = 120;
const QUICK_SAMPLES = 3;

export interface Roll {
  readonly present: readonly Peer[];
  /** By peer name, what is missing and the command that installs it. */
  readonly skipped: Readonly<Record<string, string>>;
}

export function rollCall(peers: readonly Peer[]): Roll {
  const peerProblems = peers.map((peer) => [peer, peer.missing()] as const);
  return {
    present: peerProblems.flatMap(([peer, problem]) => (problem === undefined ? [peer] : [])),
    skipped: Object.fromEntries(
      peerProblems.flatMap(([{ name }, problem]) =>
        problem === undefined ? [] : [[name, problem]],
      ),
    ),
  };
}

export const describeSkipped = ({ skipped }: Roll): string[] =>
  Object.entries(skipped).map(([name, problem]) => `skipped ${name}: ${problem}`);

const ENCODINGS: Readonly<Record<Options['text'], readonly Text[]>> = {
  packed: ['packed'],
  faithful: ['faithful'],
  both: ['packed', 'faithful'],
};

function tasksFor(
  { quick, text, only, beside }: Options,
  peers: readonly Peer[],
  harness: Means,
): Task[] {
  const currentBuild: PaxcheckBuild = {
    who: OURS,
    main: builtCopy(harness.newFolder(), harness.say),
    root: ROOT,
  };
  const builds: PaxcheckBuild[] =
    beside === undefined
      ? [currentBuild]
      : [currentBuild, { who: EARLIER, main: join(beside, MAIN), root: beside }];
  const paxcheckOnlyTasks = quick
    ? []
    : [...FAR, LONG].map((bounds) => exploring(bounds, [], [], [currentBuild]));
  const explorations = [
    ...(quick ? QUICK : YARDSTICK).map((bounds) =>
      exploring(bounds, peers, ENCODINGS[text], builds),
    ),
    ...paxcheckOnlyTasks,
    breakingA1(builds),
  ];
  const commands = [...starting(builds), ...(quick ? [] : driving(builds))];
  return [...(only === 'commands' ? [] : explorations), ...(only === 'peers' ? [] : commands)];
}

async function runTasks(
  tasks: readonly Task[],
  runs: number,
  harness: Means,
): Promise<TaskResults[]> {
  const taskResults: TaskResults[] = [];
  for (const task of tasks) {
    harness.say(`${task.id}: ${task.title}`);
    const { id, title, unit, right, goal } = task;
    taskResults.push({
      id,
      title,
      unit,
      right,
      ...(goal && { goal }),
      results: await takeTurns(task, { runs, patience: MAX_REPEAT_SECONDS }, harness),
    });
  }
  return taskResults;
}

/**
 * Runs the benchmark and logs its progress. Throws ToolError if paxcheck's sources do not compile.
 */
export async function bench(
  options: Options,
  tempDirs: Workshop,
  stopwatch: Stopwatch,
  log: (line: string) => void,
): Promise<BenchResults> {
  const { only, runs, quick } = options;
  const startedAt = new Date().toISOString();
  const machine = thisMachine();
  log(describeMachine(machine));
  const warning = loadWarning(machine);
  if (warning !== undefined) log(warning);
  const availability = rollCall(
    only === 'micro' || only === 'commands'
      ? []
      : [stateright, rumur, spin, tlc(options.tlc), limit],
  );
  for (const line of describeSkipped(availability)) log(line);
  const harness: Means = {
    newFolder: tempDirs.newFolder,
    run: (program) => stopwatch.run(program),
    say: log,
  };
  const tasks =
    only === 'micro'
      ? []
      : await runTasks(tasksFor(options, availability.present, harness), runs, harness);
  const microResults =
    only === 'peers' || only === 'commands'
      ? []
      : microTimes(quick ? QUICK_SAMPLES : Math.max(runs, QUICK_SAMPLES), log);
  const peers = Object.fromEntries(availability.present.map((peer) => [peer.name, peer.version()]));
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

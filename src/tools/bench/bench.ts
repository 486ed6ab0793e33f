/**
 * Our engine beside other model checkers: who is here, everybody in turn at every task, then the inner loops.
 *
 * task.ts and commands.ts have the tasks, each with its right answer, rounds.ts has everybody take turns, and stopwatch.ts measures. `peers` are those
 * who are measured, `loops` the inner loops of our engine. results.ts is what comes of it as a file, results-text.ts as text, against.ts
 * beside an older one. main.ts is `npm run bench`; logs-main.ts is `npm run bench:logs`, about checking long logs.
 */
import { join } from 'node:path';
import { driving, starting } from './commands.js';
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

/** Who takes longer than so many seconds runs once only. */
const PATIENCE = 120;
const QUICK_SAMPLES = 3;

export interface Roll {
  readonly present: readonly Peer[];
  /** Name -> what is missing, and the command that installs it. */
  readonly skipped: Readonly<Record<string, string>>;
}

export function rollCall(peers: readonly Peer[]): Roll {
  const missing = peers.map((peer) => [peer, peer.missing()] as const);
  return {
    present: missing.flatMap(([peer, what]) => (what === undefined ? [peer] : [])),
    skipped: Object.fromEntries(
      missing.flatMap(([{ name }, what]) => (what === undefined ? [] : [[name, what]])),
    ),
  };
}

export const describeSkipped = ({ skipped }: Roll): string[] =>
  Object.entries(skipped).map(([name, what]) => `skipped ${name}: ${what}`);

const TEXTS: Readonly<Record<Options['text'], readonly Text[]>> = {
  packed: ['packed'],
  faithful: ['faithful'],
  both: ['packed', 'faithful'],
};

function tasksFor(
  { quick, text, only, beside }: Options,
  peers: readonly Peer[],
  means: Means,
): Task[] {
  const ours = { who: OURS, main: builtCopy(means.newFolder(), means.say), root: ROOT };
  const builds =
    beside === undefined
      ? [ours]
      : [ours, { who: EARLIER, main: join(beside, MAIN), root: beside }];
  const alone = quick ? [] : [...FAR, LONG].map((bounds) => exploring(bounds, [], [], [ours]));
  const explorations = [
    ...(quick ? QUICK : YARDSTICK).map((bounds) => exploring(bounds, peers, TEXTS[text], builds)),
    ...alone,
    breakingA1(builds),
  ];
  const commands = [...starting(builds), ...(quick ? [] : driving(builds))];
  return [...(only === 'commands' ? [] : explorations), ...(only === 'peers' ? [] : commands)];
}

async function inTurn(tasks: readonly Task[], runs: number, means: Means): Promise<TaskResults[]> {
  const all: TaskResults[] = [];
  for (const task of tasks) {
    means.say(`${task.id}: ${task.title}`);
    const { id, title, unit, right, goal } = task;
    all.push({
      id,
      title,
      unit,
      right,
      ...(goal && { goal }),
      results: await takeTurns(task, { runs, patience: PATIENCE }, means),
    });
  }
  return all;
}

/** Says on the way what it does. Throws ToolError if our own sources do not compile. */
export async function bench(
  options: Options,
  workshop: Workshop,
  stopwatch: Stopwatch,
  say: (line: string) => void,
): Promise<BenchResults> {
  const { only, runs, quick } = options;
  const startedAt = new Date().toISOString();
  const machine = thisMachine();
  say(describeMachine(machine));
  const warning = loadWarning(machine);
  if (warning !== undefined) say(warning);
  const roll = rollCall(
    only === 'micro' || only === 'commands'
      ? []
      : [stateright, rumur, spin, tlc(options.tlc), limit],
  );
  for (const line of describeSkipped(roll)) say(line);
  const means: Means = {
    newFolder: workshop.newFolder,
    run: (program) => stopwatch.run(program),
    say,
  };
  const tasks =
    only === 'micro' ? [] : await inTurn(tasksFor(options, roll.present, means), runs, means);
  const micro =
    only === 'peers' || only === 'commands'
      ? []
      : microTimes(quick ? QUICK_SAMPLES : Math.max(runs, QUICK_SAMPLES), say);
  const peers = Object.fromEntries(roll.present.map((peer) => [peer.name, peer.version()]));
  return {
    format: 'paxcheck-bench',
    version: 1,
    startedAt,
    machine,
    runs,
    peers,
    skipped: roll.skipped,
    tasks,
    micro,
  };
}

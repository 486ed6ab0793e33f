/**
 * Runs the programs that compete in a benchmark task in turn for several rounds, in alternating
 * order, so that a temporary slowdown affects all programs equally. A program with a wrong answer
 * is dropped, and its times are not compared.
 */

import type { BenchAnswer, Contender, Program } from './peers/peers.js';
import type { ProcessRun } from './stopwatch.js';
import type { BenchTask } from './task.js';

/**
 * The outcome of benchmarking one program. `gave up` means that a run hit the time limit. `failed`
 * means that the program did not compile or did not finish normally.
 */
export type ContenderStatus = 'measured' | 'wrong' | 'failed' | 'gave up';

export interface ContenderResult {
  /** The name of the program. Results files contain this property name. */
  readonly who: string;
  readonly mode: string;
  status: ContenderStatus;
  /** The reason why the status is not `measured`. */
  detail?: string;
  answer?: BenchAnswer;
  /** The wall-clock seconds of each run. */
  readonly times: number[];
  /** The CPU seconds (user and system) of each run. */
  cpuTimes?: number[];
  peakBytes?: number;
  /** The CPU time of each run divided by its wall-clock time. */
  cores?: number[];
}

export interface RoundOptions {
  readonly runs: number;
  /** A benchmarked program whose first run takes longer than this many seconds is not run again. */
  readonly maxRepeatSeconds: number;
}

export interface BenchHarness {
  /** Creates a new, empty folder for exclusive use. */
  readonly newFolder: () => string;
  readonly run: (program: Program) => Promise<ProcessRun>;
  readonly log: (line: string) => void;
}

interface Participant {
  readonly program: Program;
  readonly expected: BenchAnswer;
  readonly result: ContenderResult;
}

/**
 * Measures every program that competes in the task, and returns the results in the order of
 * `task.contenders`.
 */
export async function measureInRounds(
  task: BenchTask,
  options: RoundOptions,
  harness: BenchHarness,
): Promise<ContenderResult[]> {
  const results: ContenderResult[] = [];
  const participants: Participant[] = [];
  for (const contender of task.contenders) {
    const result: ContenderResult = {
      who: contender.who,
      mode: contender.mode,
      status: 'measured',
      times: [],
    };
    results.push(result);
    const program = await tryPrepare(contender, result, harness);
    const expected = contender.right ?? task.right;
    if (program !== undefined) participants.push({ program, expected, result });
  }
  for (let round = 1; round <= options.runs; round++) {
    for (const participant of round % 2 === 1 ? participants : [...participants].reverse()) {
      if (
        participant.result.status !== 'measured' ||
        participant.result.times[0]! > options.maxRepeatSeconds
      )
        continue;
      recordRun(task, participant, await harness.run(participant.program));
      harness.log(`  round ${round} of ${options.runs}: ${describeResult(participant.result)}`);
    }
  }
  return results;
}

async function tryPrepare(
  contender: Contender,
  result: ContenderResult,
  harness: BenchHarness,
): Promise<Program | undefined> {
  try {
    return await contender.prepare(harness.newFolder());
  } catch (error) {
    result.status = 'failed';
    result.detail = error instanceof Error ? error.message : String(error);
    harness.log(`  ${describeResult(result)}`);
    return undefined;
  }
}

function recordRun(
  { unit }: BenchTask,
  { program, expected, result }: Participant,
  run: ProcessRun,
): void {
  const answer =
    run.exitCode === (program.exitCode ?? 0) ? program.parseOutput(run.output) : undefined;
  if (run.hasTimedOut) fail(result, 'gave up', `no answer after ${run.seconds.toFixed(0)} s`);
  else if (answer === undefined)
    fail(
      result,
      'failed',
      `exit code ${run.exitCode ?? 'none'}: ${run.stderrTail || run.output.trim().slice(-300)}`,
    );
  else if (answer.isReduced ? answer.count > expected.count : answer.count !== expected.count)
    fail(result, 'wrong', `${answer.count} ${unit}; expected ${expected.count}`);
  else if (answer.depth !== undefined && answer.depth !== expected.depth)
    fail(result, 'wrong', `depth ${answer.depth}; expected ${expected.depth}`);
  if (answer !== undefined) result.answer = answer;
  if (result.status !== 'measured') return;
  result.times.push(run.seconds);
  if (run.cpuSeconds !== undefined) {
    (result.cpuTimes ??= []).push(run.cpuSeconds);
    (result.cores ??= []).push(run.cpuSeconds / run.seconds);
  }
  if (run.peakBytes !== undefined)
    result.peakBytes = Math.max(result.peakBytes ?? 0, run.peakBytes);
}

function fail(result: ContenderResult, status: ContenderStatus, detail: string): void {
  result.status = status;
  result.detail = detail;
  result.times.length = 0;
  delete result.cpuTimes;
}

const describeResult = ({ who, mode, status, detail, times }: ContenderResult): string =>
  `${who}, ${mode}: ${status === 'measured' ? `${times.at(-1)!.toFixed(2)} s` : `${status}: ${detail ?? ''}`}`;

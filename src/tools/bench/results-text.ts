/** Formats benchmark results for the terminal. */

import { count } from '../../base/base.js';
import type { MicroResult } from './loops/loops.js';
import { PAXCHECK_NAME, THREAD_MODES } from './peers/paxcheck.js';
import type { TaskResults } from './results.js';
import type { ContenderResult } from './rounds.js';
import { median, formatRange } from './statistics.js';
import type { CpuComparison } from './task.js';

/**
 * Formats a table with two spaces between columns. The first `textColumns` columns are left-aligned
 * and the others right-aligned.
 */
export function formatTable(rows: readonly (readonly string[])[], textColumns: number): string[] {
  const widths = rows[0]!.map((_, column) =>
    Math.max(...rows.map((row) => row[column]?.length ?? 0)),
  );
  const padCell = (text: string, column: number): string =>
    column < textColumns ? text.padEnd(widths[column]!) : text.padStart(widths[column]!);
  return rows.map((row) => `  ${row.map(padCell).join('  ')}`.trimEnd());
}

const findMeasured = (
  { results }: TaskResults,
  who: string,
  mode: string,
): ContenderResult | undefined =>
  results.find(
    (result) => result.who === who && result.mode === mode && result.status === 'measured',
  );

/**
 * Returns paxcheck's median time in seconds, against which the other programs are compared, or
 * undefined if paxcheck has no valid time.
 */
const baselineSeconds = ({ results }: TaskResults): number | undefined => {
  const [firstResult] = results;
  return firstResult?.who === PAXCHECK_NAME && firstResult.status === 'measured'
    ? median(firstResult.times)
    : undefined;
};

export const describeTask = (task: TaskResults): string[] => [
  `${task.id}: ${task.title}`,
  ...(task.cpuComparison === undefined
    ? describeWallClockTimes(task)
    : describeCpuTimes(task, task.cpuComparison)),
  '',
];

const describeProblems = ({ results }: TaskResults): string[] =>
  results.flatMap(({ who, mode, status, detail }) =>
    status === 'measured'
      ? []
      : [`  ${status.toUpperCase()}: ${who}, ${mode}: ${detail ?? ''}; not compared`],
  );

function describeWallClockTimes(task: TaskResults): string[] {
  const paxcheckSeconds = baselineSeconds(task);
  const countsStates = task.unit === 'states';
  const header = [
    'who',
    'mode',
    task.unit,
    'median s',
    'min–max s',
    'theirs/ours',
    ...(countsStates ? ['peak bytes/state'] : []),
  ];
  const rows = task.results.map((result) => resultRow(result, paxcheckSeconds, countsStates));
  return [
    ...formatTable([header, ...rows], 2),
    ...describeProblems(task),
    ...describeGoal(task, paxcheckSeconds),
    ...describeThreads(task),
  ];
}

interface CpuFigures {
  readonly cpuTimes: readonly number[];
  /** The median of `cpuTimes`. */
  readonly seconds: number;
  readonly peakBytes: number;
}

/** Returns undefined if the program gave no valid answer, or if GNU time is not installed. */
const cpuFiguresOf = ({ cpuTimes, peakBytes }: Partial<ContenderResult> = {}):
  | CpuFigures
  | undefined =>
  cpuTimes === undefined || peakBytes === undefined
    ? undefined
    : { cpuTimes, seconds: median(cpuTimes), peakBytes };

const describeLimit = (
  subject: string,
  limit: number,
  unit: string,
  value: number,
  digits: number,
): string =>
  `  goal: ${subject} in at most ${limit} ${unit}; ` +
  `${value <= limit ? 'met' : 'missed'} with ${value.toFixed(digits)}`;

function describeCpuTimes(task: TaskResults, { reference, goals }: CpuComparison): string[] {
  const { results, right } = task;
  const findFigures = (who: string, mode: string): CpuFigures | undefined =>
    cpuFiguresOf(findMeasured(task, who, mode));
  const referenceName = `${reference.who}, ${reference.mode}`;
  const referenceSeconds = findFigures(reference.who, reference.mode)?.seconds;
  // GNU time rounds a very short run to 0 seconds.
  const ratioOf = ({ seconds }: CpuFigures): number | undefined =>
    referenceSeconds === undefined || referenceSeconds === 0
      ? undefined
      : seconds / referenceSeconds;
  const header = [
    'who',
    'mode',
    'states',
    'CPU s',
    'min–max s',
    'ratio',
    'µs/state',
    'peak MB',
    'bytes/state',
  ];
  const rows = results.map((result) => {
    const { who, mode, status, answer } = result;
    const firstCells = [who, mode, answer === undefined ? '-' : count(answer.count)];
    const figures = cpuFiguresOf(result);
    if (figures === undefined) return [...firstCells, status === 'measured' ? '-' : status];
    const states = (answer ?? right).count;
    return [
      ...firstCells,
      figures.seconds.toFixed(2),
      formatRange(figures.cpuTimes, 2),
      ratioOf(figures)?.toFixed(2) ?? '-',
      ((figures.seconds * 1e6) / states).toFixed(1),
      (figures.peakBytes / 2 ** 20).toFixed(0),
      (figures.peakBytes / states).toFixed(0),
    ];
  });
  const goalLines = goals.flatMap(({ mode, maxRatio, maxBytesPerState, maxMegabytes }) => {
    const figures = findFigures(PAXCHECK_NAME, mode);
    if (figures === undefined) return [];
    const ratio = ratioOf(figures);
    const bytesPerState = figures.peakBytes / right.count;
    return [
      ...(ratio === undefined
        ? []
        : [describeLimit(mode, maxRatio, `of ${referenceName}`, ratio, ratio < 0.1 ? 3 : 2)]),
      ...(maxBytesPerState === undefined
        ? []
        : [describeLimit(mode, maxBytesPerState, 'bytes/state', bytesPerState, 0)]),
      ...(maxMegabytes === undefined
        ? []
        : [describeLimit(mode, maxMegabytes, 'MB', figures.peakBytes / 2 ** 20, 0)]),
    ];
  });
  const lacksCpuTimes = results.some(
    ({ status, cpuTimes }) => status === 'measured' && cpuTimes === undefined,
  );
  return [
    ...formatTable([header, ...rows], 2),
    lacksCpuTimes
      ? '  CPU time and memory need GNU time; on Debian: apt-get install time'
      : `  ratio: median CPU time divided by that of ${referenceName}`,
    ...describeProblems(task),
    ...goalLines,
  ];
}

/**
 * Reports whether paxcheck meets the task's speed goal. Returns no lines if paxcheck or the program
 * that it is compared with was not measured.
 */
function describeGoal(task: TaskResults, paxcheckSeconds: number | undefined): string[] {
  if (task.goal === undefined || paxcheckSeconds === undefined) return [];
  const { most: limit, of: reference, reason } = task.goal;
  const result =
    reference === 'seconds' ? undefined : findMeasured(task, reference.who, reference.mode);
  if (reference !== 'seconds' && result === undefined) return [];
  const achievedValue =
    result === undefined ? paxcheckSeconds : paxcheckSeconds / median(result.times);
  const unit = reference === 'seconds' ? 's' : `of ${reference.who}, ${reference.mode}`;
  const outcome = achievedValue <= limit ? 'met' : 'missed';
  return [
    `  goal: at most ${limit} ${unit}; ${outcome} with ` +
      `${achievedValue.toFixed(2)}${outcome === 'missed' && reason !== undefined ? `: ${reason}` : ''}`,
  ];
}

/**
 * The speed goal for two threads, as a fraction of the single-thread time. It applies only if the
 * single-thread run takes at least `minSeconds`.
 */
const TWO_THREAD_GOAL = { maxRatio: 0.6, minSeconds: 2 };

function describeThreads(task: TaskResults): string[] {
  const [oneThreadResult, twoThreadResult] = THREAD_MODES.map((threadMode) =>
    findMeasured(task, PAXCHECK_NAME, threadMode),
  );
  if (oneThreadResult === undefined || twoThreadResult === undefined) return [];
  const limit =
    median(oneThreadResult.times) < TWO_THREAD_GOAL.minSeconds ? 1 : TWO_THREAD_GOAL.maxRatio;
  const achievedValue = median(twoThreadResult.times) / median(oneThreadResult.times);
  const goal = `  goal: two threads in at most ${limit} of the time of one`;
  if (achievedValue <= limit) return [`${goal}; met with ${achievedValue.toFixed(2)}`];
  const busyCoresNote =
    oneThreadResult.cores === undefined
      ? ''
      : `. With V8's compiler and garbage collector, one thread already uses ` +
        `${median(oneThreadResult.cores).toFixed(2)} cores`;
  const reason =
    twoThreadResult.answer?.threads === 1
      ? 'the run is too short for a second thread, and none was started'
      : 'each thread builds its own tables and compiles its own code, and ' +
        `writes to shared memory are atomic${busyCoresNote}`;
  return [`${goal}; missed with ${achievedValue.toFixed(2)}: ${reason}`];
}

function resultRow(
  { who, mode, status, answer, times, peakBytes }: ContenderResult,
  paxcheckSeconds: number | undefined,
  countsStates: boolean,
): string[] {
  const countCell = answer === undefined ? '-' : count(answer.count);
  if (status !== 'measured') return [who, mode, countCell, status, '', ''];
  const medianSeconds = median(times);
  const memoryCells = countsStates
    ? [
        peakBytes === undefined || answer === undefined
          ? '-'
          : (peakBytes / answer.count).toFixed(0),
      ]
    : [];
  return [
    who,
    mode,
    countCell,
    medianSeconds.toFixed(2),
    formatRange(times, 2),
    paxcheckSeconds === undefined ? '-' : (medianSeconds / paxcheckSeconds).toFixed(2),
    ...memoryCells,
  ];
}

export function describeMicro(micro: readonly MicroResult[]): string[] {
  const rows = micro.map(({ id, per, samples }) => [
    id,
    per,
    median(samples).toFixed(1),
    formatRange(samples, 1),
  ]);
  return [
    'Inner loops, ns each',
    ...formatTable([['what', 'per', 'median ns', 'min–max ns'], ...rows], 2),
    '',
  ];
}

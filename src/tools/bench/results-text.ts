/** Formats benchmark results for the terminal. */
import { PAXCHECK_NAME, THREAD_MODES } from './peers/paxcheck.js';
import type { MicroResult } from './loops/loops.js';
import type { TaskResults } from './results.js';
import type { ContenderResult } from './rounds.js';
import { median, formatRange } from './statistics.js';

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

const formatCount = (count: number): string => count.toLocaleString('en');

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

export function describeTask(task: TaskResults): string[] {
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
  const problemLines = task.results.flatMap(({ who, mode, status, detail }) =>
    status === 'measured'
      ? []
      : [`  ${status.toUpperCase()}: ${who}, ${mode}: ${detail ?? ''}; not compared`],
  );
  return [
    `${task.id}: ${task.title}`,
    ...formatTable([header, ...rows], 2),
    ...problemLines,
    ...describeGoal(task, paxcheckSeconds),
    ...describeThreads(task),
    '',
  ];
}

/**
 * Reports whether paxcheck meets the task's speed goal. Returns no lines if paxcheck or the program
 * that it is compared with was not measured.
 */
function describeGoal(
  { goal, results }: TaskResults,
  paxcheckSeconds: number | undefined,
): string[] {
  if (goal === undefined || paxcheckSeconds === undefined) return [];
  const { most: limit, of: reference, reason } = goal;
  const result =
    reference === 'seconds'
      ? undefined
      : results.find(
          ({ who, mode, status }) =>
            who === reference.who && mode === reference.mode && status === 'measured',
        );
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

function describeThreads({ results }: TaskResults): string[] {
  const [oneThreadResult, twoThreadResult] = THREAD_MODES.map((threadMode) =>
    results.find(
      ({ who, mode, status }) =>
        who === PAXCHECK_NAME && mode === threadMode && status === 'measured',
    ),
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
  const count = answer === undefined ? '-' : formatCount(answer.count);
  if (status !== 'measured') return [who, mode, count, status, '', ''];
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
    count,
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

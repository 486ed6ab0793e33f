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
 * Returns paxcheck's median time, which all ratios refer to, or undefined if it has no valid time.
 */
const baselineSeconds = ({ results }: TaskResults): number | undefined => {
  const [first] = results;
  return first?.who === PAXCHECK_NAME && first.status === 'measured'
    ? median(first.times)
    : undefined;
};

export function describeTask(task: TaskResults): string[] {
  const baseline = baselineSeconds(task);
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
  const rows = task.results.map((result) => resultRow(result, baseline, countsStates));
  const problemLines = task.results.flatMap(({ who, mode, status, detail }) =>
    status === 'measured'
      ? []
      : [`  ${status.toUpperCase()}: ${who}, ${mode}: ${detail ?? ''}; not compared`],
  );
  return [
    `${task.id}: ${task.title}`,
    ...formatTable([header, ...rows], 2),
    ...problemLines,
    ...describeGoal(task, baseline),
    ...describeThreads(task),
    '',
  ];
}

/**
 * Reports whether paxcheck meets the task's speed goal. Returns no lines if either side was not
 * measured.
 */
function describeGoal({ goal, results }: TaskResults, baseline: number | undefined): string[] {
  if (goal === undefined || baseline === undefined) return [];
  const { most: limit, of: reference, reason } = goal;
  const result =
    reference === 'seconds'
      ? undefined
      : results.find(
          ({ who, mode, status }) =>
            who === reference.who && mode === reference.mode && status === 'measured',
        );
  if (reference !== 'seconds' && result === undefined) return [];
  const achieved = result === undefined ? baseline : baseline / median(result.times);
  const unit = reference === 'seconds' ? 's' : `of ${reference.who}, ${reference.mode}`;
  const outcome = achieved <= limit ? 'met' : 'missed';
  return [
    `  goal: at most ${limit} ${unit}; ${outcome} with ` +
      `${achieved.toFixed(2)}${outcome === 'missed' && reason !== undefined ? `: ${reason}` : ''}`,
  ];
}

/**
 * The goal for two threads, as a fraction of one thread's time. It applies from `minSeconds` on.
 */
const TWO_THREAD_GOAL = { maxRatio: 0.6, minSeconds: 2 };

function describeThreads({ results }: TaskResults): string[] {
  const [oneThread, twoThreads] = THREAD_MODES.map((threadMode) =>
    results.find(
      ({ who, mode, status }) =>
        who === PAXCHECK_NAME && mode === threadMode && status === 'measured',
    ),
  );
  if (oneThread === undefined || twoThreads === undefined) return [];
  const limit = median(oneThread.times) < TWO_THREAD_GOAL.minSeconds ? 1 : TWO_THREAD_GOAL.maxRatio;
  const achieved = median(twoThreads.times) / median(oneThread.times);
  const goal = `  goal: two threads in at most ${limit} of the time of one`;
  if (achieved <= limit) return [`${goal}; met with ${achieved.toFixed(2)}`];
  const busyCoresNote =
    oneThread.cores === undefined
      ? ''
      : `, and with V8's compiler and collector one thread keeps ` +
        `${median(oneThread.cores).toFixed(2)} cores busy already`;
  const reason =
    twoThreads.answer?.threads === 1
      ? 'the run is too short for a second thread, and none was started'
      : 'each thread of Node makes its own tables and compiles its own code, ' +
        `writes to shared memory are atomic${busyCoresNote}`;
  return [`${goal}; missed with ${achieved.toFixed(2)}: ${reason}`];
}

function resultRow(
  { who, mode, status, answer, times, peakBytes }: ContenderResult,
  baseline: number | undefined,
  countsStates: boolean,
): string[] {
  const count = answer === undefined ? '-' : formatCount(answer.count);
  if (status !== 'measured') return [who, mode, count, status, '', ''];
  const time = median(times);
  const memory = countsStates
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
    time.toFixed(2),
    formatRange(times, 2),
    baseline === undefined ? '-' : (time / baseline).toFixed(2),
    ...memory,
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

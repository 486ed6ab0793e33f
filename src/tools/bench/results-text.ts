/** The results for people. */
import { OURS, THREADS } from './peers/ours.js';
import type { MicroResult } from './loops/loops.js';
import type { TaskResults } from './results.js';
import type { Result } from './rounds.js';
import { median, rangeText } from './statistics.js';

/** A table: the first columns are words and begin on the left, the others are numbers and end on the right. Two blanks between columns. */
export function tableText(rows: readonly (readonly string[])[], words: number): string[] {
  const widths = rows[0]!.map((_, column) =>
    Math.max(...rows.map((row) => row[column]?.length ?? 0)),
  );
  const cell = (text: string, column: number): string =>
    column < words ? text.padEnd(widths[column]!) : text.padStart(widths[column]!);
  return rows.map((row) => `  ${row.map(cell).join('  ')}`.trimEnd());
}

const countText = (count: number): string => count.toLocaleString('en');

/** What ratios refer to: the first one, who is ours; undefined if no time of it may be compared. */
const baseOf = ({ results }: TaskResults): number | undefined => {
  const [first] = results;
  return first?.who === OURS && first.status === 'measured' ? median(first.times) : undefined;
};

export function describeTask(task: TaskResults): string[] {
  const base = baseOf(task);
  const isStates = task.unit === 'states';
  const head = [
    'who',
    'mode',
    task.unit,
    'median s',
    'min–max s',
    'theirs/ours',
    ...(isStates ? ['peak bytes/state'] : []),
  ];
  const rows = task.results.map((result) => rowOf(result, base, isStates));
  const complaints = task.results.flatMap(({ who, mode, status, detail }) =>
    status === 'measured'
      ? []
      : [`  ${status.toUpperCase()}: ${who}, ${mode}: ${detail ?? ''}; not compared`],
  );
  return [
    `${task.id}: ${task.title}`,
    ...tableText([head, ...rows], 2),
    ...complaints,
    ...describeGoal(task, base),
    ...describeThreads(task),
    '',
  ];
}

/** Whether we are as fast as we want to be; nothing where one of both was not measured. */
function describeGoal({ goal, results }: TaskResults, base: number | undefined): string[] {
  if (goal === undefined || base === undefined) return [];
  const { most, of, reason } = goal;
  const result =
    of === 'seconds'
      ? undefined
      : results.find(
          ({ who, mode, status }) => who === of.who && mode === of.mode && status === 'measured',
        );
  if (of !== 'seconds' && result === undefined) return [];
  const reached = result === undefined ? base : base / median(result.times);
  const unit = of === 'seconds' ? 's' : `of ${of.who}, ${of.mode}`;
  const outcome = reached <= most ? 'met' : 'missed';
  return [
    `  goal: at most ${most} ${unit}; ${outcome} with ${reached.toFixed(2)}${outcome === 'missed' && reason !== undefined ? `: ${reason}` : ''}`,
  ];
}

/** Of the time of one thread, where that needs so many seconds. */
const TWO_THREADS = { most: 0.6, from: 2 };

function describeThreads({ results }: TaskResults): string[] {
  const [one, two] = THREADS.map((wanted) =>
    results.find(
      ({ who, mode, status }) => who === OURS && mode === wanted && status === 'measured',
    ),
  );
  if (one === undefined || two === undefined) return [];
  const most = median(one.times) < TWO_THREADS.from ? 1 : TWO_THREADS.most;
  const reached = median(two.times) / median(one.times);
  const goal = `  goal: two threads in at most ${most} of the time of one`;
  if (reached <= most) return [`${goal}; met with ${reached.toFixed(2)}`];
  const busy =
    one.cores === undefined
      ? ''
      : `, and with V8's compiler and collector one thread keeps ${median(one.cores).toFixed(2)} cores busy already`;
  const reason =
    two.answer?.threads === 1
      ? 'the run is too short for a second thread, and none was started'
      : `each thread of Node makes its own tables and compiles its own code, writes to shared memory are atomic${busy}`;
  return [`${goal}; missed with ${reached.toFixed(2)}: ${reason}`];
}

function rowOf(
  { who, mode, status, answer, times, peakBytes }: Result,
  base: number | undefined,
  isStates: boolean,
): string[] {
  const count = answer === undefined ? '-' : countText(answer.count);
  if (status !== 'measured') return [who, mode, count, status, '', ''];
  const time = median(times);
  const memory = isStates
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
    rangeText(times, 2),
    base === undefined ? '-' : (time / base).toFixed(2),
    ...memory,
  ];
}

export function describeMicro(micro: readonly MicroResult[]): string[] {
  const rows = micro.map(({ id, per, samples }) => [
    id,
    per,
    median(samples).toFixed(1),
    rangeText(samples, 1),
  ]);
  return [
    'Inner loops, ns each',
    ...tableText([['what', 'per', 'median ns', 'min–max ns'], ...rows], 2),
    '',
  ];
}

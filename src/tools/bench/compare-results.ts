/**
 * Compares two benchmark results by row name: paxcheck's tasks and the microbenchmarks. New rows
 * without an old counterpart are omitted and counted in a note.
 */
import { PAXCHECK_NAME } from './peers/paxcheck.js';
import type { BenchResults } from './results.js';
import { median } from './statistics.js';
import { formatTable } from './results-text.js';

interface Timing {
  readonly value: number;
  readonly unit: 's' | 'ns';
}

function timingsByName({
  tasks,
  micro,
}: Pick<BenchResults, 'tasks' | 'micro'>): Map<string, Timing> {
  const paxcheckTimings = tasks.flatMap(({ id, results }) =>
    results.flatMap(({ who, mode, status, times }) =>
      who === PAXCHECK_NAME && status === 'measured'
        ? [[`${id}, ${mode}`, { value: median(times), unit: 's' }] as const]
        : [],
    ),
  );
  return new Map<string, Timing>([
    ...paxcheckTimings,
    ...micro.map(({ id, samples }) => [id, { value: median(samples), unit: 'ns' }] as const),
  ]);
}

const formatTiming = ({ value, unit }: Timing): string =>
  `${value.toFixed(unit === 's' ? 2 : 1)} ${unit}`;

export function describeChange(baseline: BenchResults, current: BenchResults): string[] {
  const [oldTimings, newTimings] = [timingsByName(baseline), timingsByName(current)];
  const commonRows = [...newTimings].filter(([name]) => oldTimings.has(name));
  const rows = commonRows.map(([name, row]) => [
    name,
    formatTiming(oldTimings.get(name)!),
    formatTiming(row),
    (oldTimings.get(name)!.value / row.value).toFixed(2),
  ]);
  const unmatchedCount = newTimings.size - commonRows.length;
  const machineWarning =
    baseline.machine.cpu === current.machine.cpu && baseline.machine.node === current.machine.node
      ? []
      : [
          '  warning: the old results are of another machine or Node: ' +
            `${baseline.machine.cpu}, ${baseline.machine.node}`,
        ];
  const unmatchedNote =
    unmatchedCount === 0 ? [] : [`  ${unmatchedCount} rows have no counterpart in the old results`];
  return [
    `Against ${baseline.startedAt} (above 1: faster now)`,
    ...formatTable([['what', 'old', 'new', 'old/new'], ...rows], 1),
    ...machineWarning,
    ...unmatchedNote,
    '',
  ];
}

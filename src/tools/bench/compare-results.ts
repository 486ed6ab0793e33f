/**
 * Compares the timings of paxcheck's tasks and microbenchmarks in two benchmark results, matching
 * them by name. New timings without an old counterpart are left out of the table, and a note says
 * how many there are.
 */

import { PAXCHECK_NAME } from './peers/paxcheck.js';
import { formatTable } from './results-text.js';
import type { BenchResults } from './results.js';
import { median } from './statistics.js';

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

export function describeChange(
  baselineResults: BenchResults,
  currentResults: BenchResults,
): string[] {
  const [oldTimings, newTimings] = [timingsByName(baselineResults), timingsByName(currentResults)];
  const commonRows = [...newTimings].filter(([name]) => oldTimings.has(name));
  const rows = commonRows.map(([name, row]) => [
    name,
    formatTiming(oldTimings.get(name)!),
    formatTiming(row),
    (oldTimings.get(name)!.value / row.value).toFixed(2),
  ]);
  const unmatchedCount = newTimings.size - commonRows.length;
  const machineWarning =
    baselineResults.machine.cpu === currentResults.machine.cpu &&
    baselineResults.machine.node === currentResults.machine.node
      ? []
      : [
          '  warning: the old results come from a different machine or Node version: ' +
            `${baselineResults.machine.cpu}, ${baselineResults.machine.node}`,
        ];
  const unmatchedNote =
    unmatchedCount === 0 ? [] : [`  ${unmatchedCount} rows have no counterpart in the old results`];
  return [
    `Speed-up over the results of ${baselineResults.startedAt} (above 1 means faster now)`,
    ...formatTable([['what', 'old', 'new', 'old/new'], ...rows], 1),
    ...machineWarning,
    ...unmatchedNote,
    '',
  ];
}

/** The part of the text report that counts operations: overall, and after each fault healed. */

import { count, plural } from '../../../base/base.js';
import { labelledLines } from '../../../report/text/drive-layout.js';
import { indent } from '../../../report/text/lines.js';
import type { MaelstromFault, MaelstromRound, OperationCounts } from '../types.js';
import { alignColumns, formatCounts, formatPeriod } from './phrases.js';
import type { MaelstromReport } from './report.js';

const sumCounts = (list: readonly OperationCounts[]): OperationCounts => {
  const sum = (name: keyof OperationCounts): number =>
    list.reduce((total, counts) => total + counts[name], 0);
  return {
    succeeded: sum('succeeded'),
    failed: sum('failed'),
    timedOut: sum('timedOut'),
    indefinite: sum('indefinite'),
  };
};

const isHealed = ({ endMs }: MaelstromFault): boolean => endMs !== null;

/** Gives one line for each kind of fault, so that the length does not grow with the time limit. */
function linesByFaultKind(healedFaults: readonly MaelstromFault[]): string[] {
  const kinds = [...new Set(healedFaults.map(({ kind }) => kind))];
  return alignColumns(
    kinds.map((kind) => {
      const faults = healedFaults.filter((fault) => fault.kind === kind);
      const stalledCount = faults.filter(({ afterHealing }) => afterHealing.succeeded === 0).length;
      return [
        `after ${kind}${faults.length === 1 ? '' : ` (${count(faults.length)} times)`}:`,
        formatCounts(sumCounts(faults.map(({ afterHealing }) => afterHealing))) +
          (stalledCount === 0 || faults.length === 1
            ? ''
            : `; no success after ${count(stalledCount)} of them`),
      ];
    }),
  );
}

const roundLines = ({ round, nodes, counts, beforeFaults, faults }: MaelstromRound): string[] => [
  '',
  `Round ${round}, ${plural(nodes.length, 'node')}: ${formatCounts(counts)}`,
  ...indent([
    `before any fault: ${formatCounts(beforeFaults)}`,
    ...faults.flatMap((fault) => [
      `${formatPeriod(fault)}  ${fault.kind}: ${fault.description}`,
      ...indent([
        `while active:  ${formatCounts(fault.during)}`,
        ...(isHealed(fault) ? [`after healing: ${formatCounts(fault.afterHealing)}`] : []),
      ]),
    ]),
  ]),
];

export const describeCounts = ({ counts, rounds }: MaelstromReport): string[] => [
  ...labelledLines('Requests', [formatCounts(counts)]),
  ...labelledLines(
    'Healed',
    linesByFaultKind(rounds.flatMap(({ faults }) => faults).filter(isHealed)),
  ),
];

export const describeRounds = ({ rounds }: MaelstromReport): string[] => rounds.flatMap(roundLines);

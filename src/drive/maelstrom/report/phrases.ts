/** The wording of times, operations and counts that the text report and the timeline share. */

import { count } from '../../../base/base.js';
import { truncateText } from '../../../base/truncate-text.js';
import type { MaelstromFault, MaelstromOperation, OperationCounts } from '../types.js';

const MAX_VALUE_LENGTH = 40;
const MAX_ERROR_TEXT_LENGTH = 60;

export const formatTime = (timeMs: number): string => `${(timeMs / 1000).toFixed(3)} s`;

export const formatDuration = (durationMs: number): string =>
  durationMs < 1
    ? 'less than 1 ms'
    : durationMs < 1000
      ? `${Math.round(durationMs)} ms`
      : `${(durationMs / 1000).toFixed(1)} s`;

export const formatPeriod = ({ startMs, endMs }: MaelstromFault | MaelstromOperation): string =>
  endMs === null
    ? `from ${formatTime(startMs)}`
    : `${(startMs / 1000).toFixed(3)}-${formatTime(endMs)}`;

export const formatValue = (value: unknown): string =>
  truncateText(JSON.stringify(value ?? null), MAX_VALUE_LENGTH);

export function formatRequest({ type, from, value }: MaelstromOperation): string {
  if (type === 'read') return 'read';
  return type === 'write'
    ? `write ${formatValue(value)}`
    : `cas ${formatValue(from)} to ${formatValue(value)}`;
}

export function formatOutcome({ type, outcome, value, error }: MaelstromOperation): string {
  if (outcome === 'ok') {
    if (type !== 'read') return 'succeeded';
    return value === null ? 'found no such key' : `returned ${formatValue(value)}`;
  }
  const result = outcome === 'fail' ? 'failed' : 'outcome unknown';
  if (error === undefined) return result;
  const errorText =
    error.text === undefined
      ? ''
      : ` ${JSON.stringify(truncateText(error.text, MAX_ERROR_TEXT_LENGTH))}`;
  return `${result}: error ${error.code}${errorText}`;
}

export const formatCounts = ({
  succeeded,
  failed,
  timedOut,
  indefinite,
}: OperationCounts): string =>
  `${count(succeeded)} succeeded, ${count(failed)} failed, ${count(timedOut)} timed out` +
  (indefinite === 0 ? '' : `, ${count(indefinite)} indefinite`);

/** Pads the cells so that the columns line up. */
export function alignColumns(rows: readonly (readonly string[])[]): string[] {
  const widthOf = (column: number): number =>
    rows.reduce((width, row) => Math.max(width, row[column]?.length ?? 0), 0);
  const widths = (rows[0] ?? []).map((_, column) => widthOf(column));
  return rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widths[column] ?? 0))
      .join('  ')
      .trimEnd(),
  );
}

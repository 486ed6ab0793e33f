/** Builds the report rows that list the files that a `check` run read or skipped. */

import { plural } from '../../base/base.js';
import { type EvidenceRow, formatFileList, labelNotes } from '../check/evidence-rows.js';
import type { EvidenceNote } from '../check/evidence.js';
import type { InputSummary, ReadFile, SkippedFile } from './inputs.js';

function describeReadMode(file: ReadFile): string {
  switch (file.as) {
    case 'trace':
      return 'as traces';
    case 'wrapped-trace':
      return 'as traces embedded in log files';
    case 'mapped':
      return `through the map "${file.map}"`;
    case 'history':
      return 'as client histories';
  }
}

/**
 * Returns report rows that list the files read, grouped by how they were interpreted (for example
 * as traces or through a map).
 */
export function readRows({ read }: InputSummary): EvidenceRow[] {
  const nameOf = ({ file, continues }: ReadFile): string =>
    continues === undefined ? file : `${file} (continues ${continues})`;
  return labelNotes(
    'read',
    [...Map.groupBy(read, describeReadMode)].map(([readMode, files]) => ({
      text: `${readMode}, ${formatFileList(files.map(nameOf))}`,
    })),
  );
}

export const skippedNote = ({ file, reason, hasEvents, remedy }: SkippedFile): EvidenceNote =>
  hasEvents
    ? {
        text: `${file}: ${reason}; it contains events, so the check cannot pass`,
        remedy: remedy ?? 'supply its header or a map that reads it, or move it out of the folder',
      }
    : { text: `${file}: ${reason}` };

/** Returns the skipped files that contain events, which make the run inconclusive. */
export const skippedWithEvents = ({ skipped }: InputSummary): SkippedFile[] =>
  skipped.filter(({ hasEvents }) => hasEvents);

/**
 * Returns the report rows about input that was not checked. Skipped files come first, starting with
 * those that contain events, followed by skipped lines and other notes about the input.
 */
export function omissionRows(summary: InputSummary): EvidenceRow[] {
  const files = [
    ...skippedWithEvents(summary),
    ...summary.skipped.filter(({ hasEvents }) => !hasEvents),
  ].map(skippedNote);
  const lines = summary.read.flatMap((readFile) =>
    readFile.as === 'wrapped-trace' && readFile.passedOver > 0
      ? { text: `${readFile.file}: ${plural(readFile.passedOver, 'line')} without an event` }
      : [],
  );
  const notes = summary.notes.map(({ file, line, message, hint }) => ({
    text: `${file}${line === undefined ? '' : `:${line}`}: ${message}`,
    ...(hint !== undefined && { remedy: hint }),
  }));
  return [...labelNotes('skipped', [...files, ...lines]), ...labelNotes('note', notes)];
}

export const inputRows = (summary: InputSummary): EvidenceRow[] => [
  ...readRows(summary),
  ...omissionRows(summary),
];

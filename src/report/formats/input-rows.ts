/** The wording of the files that a whole `check` run read or skipped. */
import { plural } from '../../base/base.js';
import type { InputSummary, ReadFile, SkippedFile } from './inputs.js';
import type { Note } from '../check/evidence.js';
import type { EvidenceRow } from '../check/evidence-rows.js';
import { filesText, labelled } from '../check/evidence-rows.js';

function readingText(file: ReadFile): string {
  switch (file.as) {
    case 'trace':
      return 'as traces';
    case 'wrapped-trace':
      return 'as traces within program logs';
    case 'mapped':
      return `through the map "${file.map}"`;
    case 'history':
      return 'as client histories';
  }
}

/** Returns one row for each way in which files were read. */
export function readRows({ read }: InputSummary): EvidenceRow[] {
  const groups = new Map<string, string[]>();
  for (const each of read) {
    const reading = readingText(each);
    const continues = each.continues === undefined ? '' : ` (continues ${each.continues})`;
    if (!groups.has(reading)) groups.set(reading, []);
    groups.get(reading)!.push(`${each.file}${continues}`);
  }
  return labelled(
    'read',
    [...groups].map(([reading, files]) => ({ text: `${reading}, ${filesText(files)}` })),
  );
}

export const skippedNote = ({ file, reason, hasEvents }: SkippedFile): Note =>
  hasEvents
    ? {
        text: `${file}: ${reason}; it contains events, so the check cannot pass`,
        remedy: 'supply its header or a map that reads it, or move it out of the folder',
      }
    : { text: `${file}: ${reason}` };

/** The skipped files that make the run inconclusive. */
export const skippedWithEvents = ({ skipped }: InputSummary): SkippedFile[] =>
  skipped.filter(({ hasEvents }) => hasEvents);

/** Returns the skipped files, those with events first, then the skipped lines and the other notes. */
export function omissionRows(summary: InputSummary): EvidenceRow[] {
  const files = [
    ...skippedWithEvents(summary),
    ...summary.skipped.filter(({ hasEvents }) => !hasEvents),
  ].map(skippedNote);
  const lines = summary.read.flatMap((each) =>
    each.as === 'wrapped-trace' && each.passedOver > 0
      ? { text: `${each.file}: ${plural(each.passedOver, 'line')} without an event` }
      : [],
  );
  const notes = summary.notes.map(({ file, line, message, hint }) => ({
    text: `${file}${line === undefined ? '' : `:${line}`}: ${message}`,
    ...(hint !== undefined && { remedy: hint }),
  }));
  return [...labelled('skipped', [...files, ...lines]), ...labelled('note', notes)];
}

export const inputRows = (summary: InputSummary): EvidenceRow[] => [
  ...readRows(summary),
  ...omissionRows(summary),
];

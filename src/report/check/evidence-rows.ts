/** The evidence behind a verdict as labelled rows, which the text, XML, Markdown and HTML formats share. */
import { plural } from '../../base/base.js';
import type { CheckResult } from '../../check/pipeline.js';
import type { Note } from './evidence.js';
import {
  blindSpotNotes,
  coverageText,
  describeAssumption,
  describeGap,
  listText,
  untestedRuleText,
} from './evidence.js';

export interface EvidenceRow extends Note {
  /** `gap`: prevents a pass. `unseen`: a blind spot, which only limits what a pass means. */
  readonly label:
    'read' | 'checked' | 'gap' | 'assumed' | 'unseen' | 'untested' | 'skipped' | 'note';
}

/** The most files, gaps or assumptions that a report lists. JSON output has all of them. */
export const MAX_ROWS = 20;

/** Labels the notes, and replaces those beyond `MAX_ROWS` with their count. */
export function labelled(label: EvidenceRow['label'], notes: readonly Note[]): EvidenceRow[] {
  const omitted = notes.length - MAX_ROWS;
  return [
    ...notes.slice(0, MAX_ROWS).map((note) => ({ label, ...note })),
    ...(omitted > 0 ? [{ label, text: `${omitted} more; --format json lists all` }] : []),
  ];
}

export const filesText = (files: readonly string[]): string =>
  `${plural(files.length, 'file')}${files.length === 0 ? '' : `: ${listText(files, MAX_ROWS)}`}`;

/** Returns the gaps, assumptions and blind spots. A remedy appears only with the first that it closes. */
export function limitRows(result: CheckResult): EvidenceRow[] {
  const { gaps = [], assumptions = [], blindSpots = [] } = result.evidence ?? {};
  const gapNotes = gaps.map((gap) => describeGap(gap, result));
  const unseen = blindSpotNotes(blindSpots, result).filter(
    ({ text }) => !gapNotes.some((gap) => gap.text.includes(text)),
  );
  const rows = [
    ...labelled('gap', gapNotes),
    ...labelled(
      'assumed',
      assumptions.map((assumption) => describeAssumption(assumption, result)),
    ),
    ...labelled('unseen', unseen),
  ];
  return rows.map((row, index) =>
    rows.findIndex(({ remedy }) => remedy === row.remedy) === index
      ? row
      : { label: row.label, text: row.text },
  );
}

/** Returns the files that were read and how much of them was checked. */
export function scopeRows(result: CheckResult): EvidenceRow[] {
  const { files = [result.trace.file], map } = result.evidence ?? {};
  const through = map === undefined ? '' : ` (map "${map}")`;
  return [
    { label: 'read', text: `${filesText(files)}${through}` },
    { label: 'checked', text: coverageText(result) },
  ];
}

/** Returns all the evidence, for the formats that have room for it. */
export function evidenceRows(result: CheckResult): EvidenceRow[] {
  const untested = result.notTested.map((rule) => untestedRuleText(rule, result));
  return [
    ...scopeRows(result),
    ...limitRows(result),
    ...labelled('untested', untested.length === 0 ? [] : [{ text: untested.join(', ') }]),
  ];
}

export const noteText = ({ text, remedy }: Note): string =>
  remedy === undefined ? text : `${text}. To fix: ${remedy}`;

export const rowText = (row: EvidenceRow): string => `${row.label}: ${noteText(row)}`;

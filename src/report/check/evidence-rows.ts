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
  /**
   * The row's heading. A `gap` prevents a pass, whereas `unseen` marks a blind spot that only
   * limits what a pass means.
   */
  readonly label:
    'read' | 'checked' | 'gap' | 'assumed' | 'unseen' | 'untested' | 'skipped' | 'note';
}

/**
 * The maximum number of files, gaps or assumptions that a report lists. JSON output has all of
 * them.
 */
export const MAX_ROWS = 20;

/** Labels the notes, and replaces those beyond `MAX_ROWS` with their count. */
export function labelled(label: EvidenceRow['label'], notes: readonly Note[]): EvidenceRow[] {
  const omittedCount = notes.length - MAX_ROWS;
  return [
    ...notes.slice(0, MAX_ROWS).map((note) => ({ label, ...note })),
    ...(omittedCount > 0 ? [{ label, text: `${omittedCount} more; --format json lists all` }] : []),
  ];
}

export const filesText = (files: readonly string[]): string =>
  `${plural(files.length, 'file')}${files.length === 0 ? '' : `: ${listText(files, MAX_ROWS)}`}`;

/**
 * Returns rows for the gaps, assumptions and blind spots. A remedy that several rows share appears
 * only in the first.
 */
export function limitRows(result: CheckResult): EvidenceRow[] {
  const { gaps = [], assumptions = [], blindSpots = [] } = result.evidence ?? {};
  const gapNotes = gaps.map((gap) => describeGap(gap, result));
  const blindSpotRows = blindSpotNotes(blindSpots, result).filter(
    ({ text }) => !gapNotes.some((gap) => gap.text.includes(text)),
  );
  const rows = [
    ...labelled('gap', gapNotes),
    ...labelled(
      'assumed',
      assumptions.map((assumption) => describeAssumption(assumption, result)),
    ),
    ...labelled('unseen', blindSpotRows),
  ];
  return rows.map((row, index) =>
    rows.findIndex(({ remedy }) => remedy === row.remedy) === index
      ? row
      : { label: row.label, text: row.text },
  );
}

/** Returns rows that name the files that were read and the rule coverage. */
export function scopeRows(result: CheckResult): EvidenceRow[] {
  const { files = [result.trace.file], map } = result.evidence ?? {};
  const mapSuffix = map === undefined ? '' : ` (map "${map}")`;
  return [
    { label: 'read', text: `${filesText(files)}${mapSuffix}` },
    { label: 'checked', text: coverageText(result) },
  ];
}

/** Returns all evidence rows of a result, for formats that do not need to be brief. */
export function evidenceRows(result: CheckResult): EvidenceRow[] {
  const untestedRules = result.notTested.map((rule) => untestedRuleText(rule, result));
  return [
    ...scopeRows(result),
    ...limitRows(result),
    ...labelled('untested', untestedRules.length === 0 ? [] : [{ text: untestedRules.join(', ') }]),
  ];
}

export const noteText = ({ text, remedy }: Note): string =>
  remedy === undefined ? text : `${text}. To fix: ${remedy}`;

export const rowText = (row: EvidenceRow): string => `${row.label}: ${noteText(row)}`;

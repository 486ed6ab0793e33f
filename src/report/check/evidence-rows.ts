/** The evidence behind a verdict as labelled rows, which the text, XML, Markdown and HTML formats share. */
import { plural } from '../../base/base.js';
import type { CheckResult } from '../../check/pipeline.js';
import type { EvidenceNote } from './evidence.js';
import {
  blindSpotNotes,
  describeCoverage,
  describeAssumption,
  describeGap,
  formatList,
  describeUntestedRule,
} from './evidence.js';

export interface EvidenceRow extends EvidenceNote {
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
export const MAX_EVIDENCE_ROWS = 20;

/** Labels the notes, and replaces those beyond `MAX_ROWS` with their count. */
export function labelNotes(
  label: EvidenceRow['label'],
  notes: readonly EvidenceNote[],
): EvidenceRow[] {
  const omittedCount = notes.length - MAX_EVIDENCE_ROWS;
  return [
    ...notes.slice(0, MAX_EVIDENCE_ROWS).map((note) => ({ label, ...note })),
    ...(omittedCount > 0 ? [{ label, text: `${omittedCount} more; --format json lists all` }] : []),
  ];
}

export const formatFileList = (files: readonly string[]): string =>
  `${plural(files.length, 'file')}${files.length === 0 ? '' : `: ${formatList(files, MAX_EVIDENCE_ROWS)}`}`;

/**
 * Returns rows for the gaps, assumptions and blind spots. A remedy that several rows share appears
 * only in the first.
 */
export function limitationRows(result: CheckResult): EvidenceRow[] {
  const { gaps = [], assumptions = [], blindSpots = [] } = result.evidence ?? {};
  const gapNotes = gaps.map((gap) => describeGap(gap, result));
  const blindSpotRows = blindSpotNotes(blindSpots, result).filter(
    ({ text }) => !gapNotes.some((gap) => gap.text.includes(text)),
  );
  const rows = [
    ...labelNotes('gap', gapNotes),
    ...labelNotes(
      'assumed',
      assumptions.map((assumption) => describeAssumption(assumption, result)),
    ),
    ...labelNotes('unseen', blindSpotRows),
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
    { label: 'read', text: `${formatFileList(files)}${mapSuffix}` },
    { label: 'checked', text: describeCoverage(result) },
  ];
}

/** Returns all evidence rows of a result, for formats that do not need to be brief. */
export function evidenceRows(result: CheckResult): EvidenceRow[] {
  const untestedRules = result.notTested.map((rule) => describeUntestedRule(rule, result));
  return [
    ...scopeRows(result),
    ...limitationRows(result),
    ...labelNotes(
      'untested',
      untestedRules.length === 0 ? [] : [{ text: untestedRules.join(', ') }],
    ),
  ];
}

export const formatNote = ({ text, remedy }: EvidenceNote): string =>
  remedy === undefined ? text : `${text}. To fix: ${remedy}`;

export const formatEvidenceRow = (row: EvidenceRow): string => `${row.label}: ${formatNote(row)}`;

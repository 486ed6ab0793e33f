/**
 * Builds the labelled report rows that explain what a verdict is based on: the files read, the rule
 * coverage, the assumptions and any missing data. The text, XML, Markdown and HTML formats share
 * these rows.
 */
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
   * The label printed before this line of the report. `gap` marks missing evidence that prevents a
   * `conforms` verdict. `unseen` marks a part of the run that the log files do not show but that
   * does not change the verdict.
   */
  readonly label:
    'read' | 'checked' | 'gap' | 'assumed' | 'unseen' | 'untested' | 'skipped' | 'note';
}

/**
 * The maximum number of files, evidence gaps or assumptions that a report lists. JSON output is not
 * limited.
 */
export const MAX_EVIDENCE_ROWS = 20;

/**
 * Converts notes about missing data or assumptions to labelled report lines. Notes beyond
 * `MAX_EVIDENCE_ROWS` are replaced by one line that says how many were omitted.
 */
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
 * Returns the report rows that list what limits a verdict: missing evidence, assumptions and parts
 * of the run that the logs do not show. If several rows suggest the same fix, only the first one
 * shows it.
 */
export function limitationRows(result: CheckResult): EvidenceRow[] {
  const { gaps = [], assumptions = [], blindSpots = [] } = result.evidence ?? {};
  const gapNotes = gaps.map((gap) => describeGap(gap, result));
  const unmentionedBlindSpotNotes = blindSpotNotes(blindSpots, result).filter(
    ({ text }) => !gapNotes.some((gap) => gap.text.includes(text)),
  );
  const rows = [
    ...labelNotes('gap', gapNotes),
    ...labelNotes(
      'assumed',
      assumptions.map((assumption) => describeAssumption(assumption, result)),
    ),
    ...labelNotes('unseen', unmentionedBlindSpotNotes),
  ];
  return rows.map((row, index) =>
    rows.findIndex(({ remedy }) => remedy === row.remedy) === index
      ? row
      : { label: row.label, text: row.text },
  );
}

/**
 * Returns two report rows: one lists the files that were read, and one says how many rules were
 * exercised.
 */
export function scopeRows(result: CheckResult): EvidenceRow[] {
  const { files = [result.trace.file], map } = result.evidence ?? {};
  const mapSuffix = map === undefined ? '' : ` (map "${map}")`;
  return [
    { label: 'read', text: `${formatFileList(files)}${mapSuffix}` },
    { label: 'checked', text: describeCoverage(result) },
  ];
}

/**
 * Returns every report row about the evidence behind a verdict, for output formats that have room
 * for all details.
 */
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

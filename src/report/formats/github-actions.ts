/** Builds GitHub Actions annotations and the Markdown step summary. */

import { count } from '../../base/base.js';
import type { SourcePosition } from '../../trace/parse/errors.js';
import { escapeControls } from '../../trace/parse/show.js';
import type { Level } from '../check/levels.js';

/**
 * GitHub shows ten annotations per step. One of the ten is reserved for paxcheck's final summary
 * notice.
 */
export const MAX_ANNOTATIONS = 9;

const LEVELS = ['error', 'warning', 'notice'] as const;

const escapeData = (rawText: string): string =>
  escapeControls(rawText.replace(/[%\r\n]/g, encodeURIComponent)).replaceAll('##[', '##\\u005b');
const escapeProperty = (rawText: string): string =>
  escapeData(rawText).replaceAll(':', '%3A').replaceAll(',', '%2C');

export interface Annotation {
  readonly level: Level;
  readonly text: string;
}

/**
 * Builds a GitHub Actions annotation command. `position` is null if the annotation does not refer
 * to a file.
 */
export function createAnnotation(
  level: Level,
  position: SourcePosition | null,
  title: string,
  message: string,
): Annotation {
  const locationProperties =
    position === null
      ? []
      : [
          `file=${escapeProperty(position.file)}`,
          ...(position.line === undefined ? [] : [`line=${position.line}`]),
        ];
  return {
    level,
    text:
      `::${LEVELS[level]} ` +
      [...locationProperties, `title=${escapeProperty(title)}`].join(',') +
      `::${escapeData(message)}`,
  };
}

/**
 * Returns the most severe annotations, followed by one notice. The notice says how many annotations
 * were omitted and contains `closingLines`.
 */
export function selectAnnotations(
  annotations: readonly Annotation[],
  closingLines: readonly string[] = [],
): string[] {
  const annotationsBySeverity = [...annotations].sort((a, b) => a.level - b.level);
  const omittedCount = annotationsBySeverity.length - MAX_ANNOTATIONS;
  const notice = [
    ...(omittedCount > 0 ? [`The job summary lists ${omittedCount} more.`] : []),
    ...closingLines,
  ];
  return [
    ...annotationsBySeverity.slice(0, MAX_ANNOTATIONS).map((item) => item.text),
    ...(notice.length > 0 ? [createAnnotation(2, null, 'paxcheck', notice.join('\n')).text] : []),
  ];
}

/** Escapes text for a Markdown table cell, so that it cannot become a link, an image or markup. */
export const escapeMarkdownCell = (rawText: string): string =>
  escapeControls(
    rawText
      .replace(/[\\|`*~[]|(?<![a-z\d])_|&(?=#?\w+;)/gi, '\\$&')
      .replaceAll('<', '&lt;')
      .replace(/[\t\r\n]/g, ' '),
  );

/** The GitHub Actions runner drops a step summary that exceeds this size. */
export const MAX_SUMMARY_BYTES = 2 ** 20;

/**
 * One row of the Markdown table in the GitHub Actions step summary. If the summary is too large,
 * the rows with the lowest `priorityRank` are kept.
 */
export interface SummaryRow {
  readonly priorityRank: number;
  readonly text: string;
}

/**
 * Renders the Markdown summary table within `maxBytes`. If the table is too large, the least
 * important rows are dropped and a footer gives their number. Returns an empty string if even the
 * heading does not fit.
 */
export function summaryTable(
  firstColumn: string,
  rows: readonly SummaryRow[],
  maxBytes = MAX_SUMMARY_BYTES,
): string {
  const headingLines = ['## paxcheck', '', `| ${firstColumn} | verdict | |`, '|---|---|---|'];
  const fullTable = [...headingLines, ...rows.map(({ text }) => text), ''].join('\n');
  if (byteLength(fullTable) <= maxBytes) return fullTable;
  let remainingBytes = maxBytes - byteLength(headingLines.join('\n')) - FOOTER_RESERVE_BYTES;
  if (remainingBytes < 0) return '';
  const keptRows = new Set<SummaryRow>();
  for (const row of [...rows].sort((a, b) => a.priorityRank - b.priorityRank)) {
    remainingBytes -= byteLength(row.text) + 1;
    if (remainingBytes < 0) break;
    keptRows.add(row);
  }
  return [
    ...headingLines,
    ...rows.filter((row) => keptRows.has(row)).map(({ text }) => text),
    '',
    `${count(rows.length - keptRows.size)} more rows are omitted, because ` +
      'GitHub limits the size of a summary. --format json lists all.',
    '',
  ].join('\n');
}

const FOOTER_RESERVE_BYTES = 200;

const encoder = new TextEncoder();
const byteLength = (text: string): number => encoder.encode(text).length;

/** Builds GitHub Actions annotations and the Markdown step summary. */
import type { SeverityRank } from '../../../model/rules/rules.js';
import { count } from '../../base/base.js';
import type { SourcePosition } from '../../trace/parse/errors.js';

/** GitHub shows ten annotations per step, and one is reserved for the closing notice. */
export const MAX_ANNOTATIONS = 9;

const LEVELS = ['error', 'warning', 'notice'] as const;

const escapeData = (raw: string): string =>
  raw.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
const escapeProperty = (raw: string): string =>
  escapeData(raw).replaceAll(':', '%3A').replaceAll(',', '%2C');

export interface Annotation {
  readonly gravity: SeverityRank;
  readonly text: string;
}

/** Builds an annotation command. `place` is null if the annotation concerns no file. */
export function createAnnotation(
  gravity: SeverityRank,
  place: SourcePosition | null,
  title: string,
  message: string,
): Annotation {
  const locationProperties =
    place === null
      ? []
      : [
          `file=${escapeProperty(place.file)}`,
          ...(place.line === undefined ? [] : [`line=${place.line}`]),
        ];
  return {
    gravity,
    text:
      `::${LEVELS[gravity]} ` +
      `${[...locationProperties, `title=${escapeProperty(title)}`].join(',')}` +
      `::${escapeData(message)}`,
  };
}

/**
 * Returns the most severe annotations, then one notice that counts the others and holds the
 * `closing` lines.
 */
export function selectAnnotations(
  annotations: readonly Annotation[],
  closing: readonly string[] = [],
): string[] {
  const sorted = annotations
    .map((item, index) => ({ ...item, index }))
    .sort((a, b) => a.gravity - b.gravity || a.index - b.index);
  const omittedCount = sorted.length - MAX_ANNOTATIONS;
  const notice = [
    ...(omittedCount > 0 ? [`${omittedCount} more in the summary of this run`] : []),
    ...closing,
  ];
  return [
    ...sorted.slice(0, MAX_ANNOTATIONS).map((item) => item.text),
    ...(notice.length > 0 ? [createAnnotation(2, null, 'paxcheck', notice.join('\n')).text] : []),
  ];
}

/** Escapes text for a Markdown table cell, so that it cannot become a link, an image or markup. */
export const escapeMarkdownCell = (raw: string): string =>
  raw
    .replace(/[\\|`*~[]|(?<![a-z\d])_|&(?=#?\w+;)/gi, '\\$&')
    .replaceAll('<', '&lt;')
    .replace(/[\r\n]/g, ' ');

/** The GitHub Actions runner drops a step summary that exceeds this size. */
export const MAX_SUMMARY_BYTES = 2 ** 20;

/**
 * A Markdown row of the step summary. Rows with a lower `weight` are kept first when the summary is
 * too large.
 */
export interface SummaryRow {
  readonly weight: number;
  readonly text: string;
}

/**
 * Renders the summary table within `maxBytes`, dropping and counting the least important rows.
 * Returns an empty string if even the heading does not fit.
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
  for (const row of [...rows].sort((a, b) => a.weight - b.weight)) {
    remainingBytes -= byteLength(row.text) + 1;
    if (remainingBytes < 0) break;
    keptRows.add(row);
  }
  return [
    ...headingLines,
    ...rows.filter((row) => keptRows.has(row)).map(({ text }) => text),
    '',
    `${count(rows.length - keptRows.size)} more rows have no room here: ` +
      'the log of this step, or another format, has all.',
    '',
  ].join('\n');
}

const FOOTER_RESERVE_BYTES = 200;

const encoder = new TextEncoder();
const byteLength = (text: string): number => encoder.encode(text).length;

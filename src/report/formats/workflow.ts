/** Annotations of a GitHub workflow, and Markdown for the page of its run. */
import type { Gravity } from '../../../model/rules/rules.js';
import { count } from '../../base/base.js';
import type { Place } from '../../trace/parse/errors.js';

/** GitHub shows ten annotations of a step: these, and how many more there are. */
export const MAX_ANNOTATIONS = 9;

const LEVELS = ['error', 'warning', 'notice'] as const;

const escapeData = (raw: string): string =>
  raw.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
const escapeProperty = (raw: string): string =>
  escapeData(raw).replaceAll(':', '%3A').replaceAll(',', '%2C');

export interface Annotation {
  readonly gravity: Gravity;
  readonly text: string;
}

/** `place`: null if it is about no file. */
export function annotation(
  gravity: Gravity,
  place: Place | null,
  title: string,
  message: string,
): Annotation {
  const where =
    place === null
      ? []
      : [
          `file=${escapeProperty(place.file)}`,
          ...(place.line === undefined ? [] : [`line=${place.line}`]),
        ];
  return {
    gravity,
    text: `::${LEVELS[gravity]} ${[...where, `title=${escapeProperty(title)}`].join(',')}::${escapeData(message)}`,
  };
}

/** Returns the gravest annotations, then one notice that counts the others and holds the `closing` lines. */
export function shownAnnotations(
  annotations: readonly Annotation[],
  closing: readonly string[] = [],
): string[] {
  const sorted = annotations
    .map((each, at) => ({ ...each, at }))
    .sort((one, other) => one.gravity - other.gravity || one.at - other.at);
  const more = sorted.length - MAX_ANNOTATIONS;
  const notice = [...(more > 0 ? [`${more} more in the summary of this run`] : []), ...closing];
  return [
    ...sorted.slice(0, MAX_ANNOTATIONS).map((each) => each.text),
    ...(notice.length > 0 ? [annotation(2, null, 'paxcheck', notice.join('\n')).text] : []),
  ];
}

/** Escapes text for a Markdown table cell, so that it cannot become a link, an image or markup. */
export const cell = (raw: string): string =>
  raw
    .replace(/[\\|`*~[]|(?<![a-z\d])_|&(?=#?\w+;)/gi, '\\$&')
    .replaceAll('<', '&lt;')
    .replace(/[\r\n]/g, ' ');

/** The runner drops the summary of a step that has more bytes than this. */
export const MAX_SUMMARY = 2 ** 20;

/** A row of the summary, in Markdown; the lightest matter most. */
export interface Row {
  readonly weight: number;
  readonly text: string;
}

/** A table; with a last line for what it has no room for, the rows that matter least. Empty if there is no room at all. */
export function summaryTable(what: string, rows: readonly Row[], mostBytes = MAX_SUMMARY): string {
  const head = ['## paxcheck', '', `| ${what} | verdict | |`, '|---|---|---|'];
  const whole = [...head, ...rows.map(({ text }) => text), ''].join('\n');
  if (bytesOf(whole) <= mostBytes) return whole;
  let left = mostBytes - bytesOf(head.join('\n')) - ROOM_FOR_REST;
  if (left < 0) return '';
  const kept = new Set<Row>();
  for (const row of [...rows].sort((one, other) => one.weight - other.weight)) {
    left -= bytesOf(row.text) + 1;
    if (left < 0) break;
    kept.add(row);
  }
  return [
    ...head,
    ...rows.filter((row) => kept.has(row)).map(({ text }) => text),
    '',
    `${count(rows.length - kept.size)} more rows have no room here: the log of this step, or another format, has all.`,
    '',
  ].join('\n');
}

const ROOM_FOR_REST = 200;

const encoder = new TextEncoder();
const bytesOf = (text: string): number => encoder.encode(text).length;

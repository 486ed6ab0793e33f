/** Matches log records against a map's patterns. Matching needs no state from other records. */

import { traceError } from '../trace/parse/errors.js';
import { showJson } from '../trace/parse/show.js';
import type { LineRule, LogMap } from './map-file.js';
import { type LogRecord, MAX_RECORD_LENGTH } from './records.js';
import type { Captures, ListCaptures } from './syntax/templates.js';
import { runWithTimeout } from './syntax/timeout.nodejs.js';

export interface RuleMatch {
  /** The rule's position in the map's `lines`. */
  readonly ruleIndex: number;
  readonly matchCaptures: Captures;
  readonly lists: ListCaptures;
  /** The first text in a list that begins like an item, but does not match its pattern. */
  readonly unreadableItem?: { readonly list: string; readonly text: string } | undefined;
}

/** A log record with the result of matching it. It is plain JSON, so that it can wait on disk. */
export interface MatchedRecord {
  readonly record: LogRecord;
  /**
   * The rules whose patterns match, in map order. Matching stops early at a rule that is certain to
   * be the last one applied: a rule without `when`, `known` or `continue`.
   */
  readonly matches: readonly RuleMatch[];
  readonly prefixCaptures: Captures;
  /** True if the record is malformed, for example truncated, and might have matched a rule. */
  readonly isDamaged: boolean;
}

/**
 * The time limit for matching a batch of log records against a map's patterns. Patterns without
 * catastrophic backtracking handle thousands of lines in this time.
 */
const MATCH_TIMEOUT_MS = 1000;
const NO_LISTS: ListCaptures = {};

/**
 * Returns the match of each record, or undefined for a record that the map ignores. Throws a
 * TraceError if matching one record takes more than a second.
 */
export function matchRecords(
  records: readonly LogRecord[],
  map: LogMap,
  file: string,
): readonly (MatchedRecord | undefined)[] {
  const matches: (MatchedRecord | undefined)[] = [];
  // Matching has no side effects, so it is safe to interrupt and repeat.
  const matchUpTo = (endIndex: number) => (): void => {
    for (let recordIndex = matches.length; recordIndex < endIndex; recordIndex++)
      matches[recordIndex] = matchRecord(records[recordIndex]!, map);
  };
  while (matches.length < records.length) {
    if (runWithTimeout(matchUpTo(records.length), MATCH_TIMEOUT_MS)) break;
    // The machine may just have been busy, so retry the interrupted record with the full time
    // limit.
    const recordIndex = matches.length;
    if (
      recordIndex === records.length ||
      runWithTimeout(matchUpTo(recordIndex + 1), MATCH_TIMEOUT_MS)
    )
      continue;
    const { line, text } = records[recordIndex]!;
    throw traceError(
      'LIMIT',
      { file, line },
      {
        expected: `a line that the map ${map.name} can match within one second`,
        got: showJson(text.slice(0, 80)),
        hint:
          'Nested repetition, such as (a+)+, causes catastrophic backtracking. ' +
          'Rewrite the pattern without it.',
      },
    );
  }
  return matches;
}

function matchRecord(record: LogRecord, map: LogMap): MatchedRecord | undefined {
  const { fields, parseFailure } = record;
  const matches: RuleMatch[] = [];
  let hasCutCapture = false;
  for (let ruleIndex = 0; ruleIndex < map.lines.length; ruleIndex++) {
    const rule = map.lines[ruleIndex]!;
    const match = matchText(rule.pattern, record);
    if (match === null) continue;
    hasCutCapture ||= parseFailure !== undefined && capturesUpToCut(match, map);
    const matchCaptures = groupsOf(match);
    if (rule.strip !== undefined) stripCaptures(rule.strip, matchCaptures);
    const lists =
      rule.lists === undefined ? NO_LISTS : matchLists(rule.lists, { ...fields, ...matchCaptures });
    const unreadableItem = rule.lists && findUnreadableItem(rule, { ...fields, ...matchCaptures });
    matches.push({ ruleIndex, matchCaptures, lists, unreadableItem });
    if ((rule.when ?? rule.known) === undefined && rule.continue !== true) break;
  }
  const isDamaged =
    hasCutCapture || (parseFailure !== undefined && mayMatchAnyRule(parseFailure.messages, map));
  if (matches.length === 0 && !isDamaged) return undefined;
  return {
    record,
    matches: hasCutCapture ? [] : matches,
    prefixCaptures: groupsOf(map.prefix && matchText(map.prefix, record)),
    isDamaged,
  };
}

/** Returns true if a capture that the map uses ends where a long record was truncated. */
const capturesUpToCut = (match: RegExpExecArray, { referencedNames }: LogMap): boolean =>
  match.index + match[0].length === MAX_RECORD_LENGTH &&
  Object.entries(groupsOf(match)).some(
    ([name, text]) => referencedNames.has(name) && match[0].endsWith(text),
  );

/** Matches a record's text, or else its other reading, such as the line with its wrapper. */
const matchText = (pattern: RegExp, { text, alternativeText }: LogRecord): RegExpExecArray | null =>
  pattern.exec(text) ?? (alternativeText === undefined ? null : pattern.exec(alternativeText));

const mayMatchAnyRule = (messages: readonly string[], { lines }: LogMap): boolean =>
  messages.length === 0 ||
  lines.some(({ pattern }) => messages.some((message) => pattern.test(message)));

function stripCaptures(
  patterns: NonNullable<LineRule['strip']>,
  captures: Record<string, string>,
): void {
  for (const [name, pattern] of Object.entries(patterns))
    if (Object.hasOwn(captures, name)) captures[name] = captures[name]!.replace(pattern, '');
}

/**
 * Splits each list in a log line into items, and returns the values captured from each item, by
 * list name.
 */
const matchLists = (patterns: NonNullable<LineRule['lists']>, captures: Captures): ListCaptures =>
  Object.fromEntries(
    Object.entries(patterns).map(([name, pattern]) => [
      name,
      [...(captures[name] ?? '').matchAll(pattern)].map(groupsOf),
    ]),
  );

function findUnreadableItem(
  { lists, itemStarts = {} }: LineRule,
  captures: Captures,
): RuleMatch['unreadableItem'] {
  for (const [list, itemStart] of Object.entries(itemStarts))
    for (const ignored of (captures[list] ?? '').replace(lists![list]!, '\n').split('\n')) {
      const start = ignored.search(itemStart);
      if (start >= 0) return { list, text: ignored.slice(start) };
    }
  return undefined;
}

/** Returns the named groups of a match, omitting those that did not participate. */
export function groupsOf(match: RegExpExecArray | null | undefined): Record<string, string> {
  const groups: Record<string, string> = {};
  const matchCaptures = match?.groups as Readonly<Record<string, string | undefined>> | undefined;
  if (matchCaptures === undefined) return groups;
  for (const name of Object.keys(matchCaptures))
    if (matchCaptures[name] !== undefined) groups[name] = matchCaptures[name];
  return groups;
}

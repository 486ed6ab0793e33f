/** Writes the pattern that matches one shape of message. */

import { compilePattern } from '../syntax/patterns.js';
import { type MessageShape, fixedTextOf } from './shapes.js';
import { DRAFT_PATTERNS, PHRASE } from './tokens.js';

interface PatternNeeds {
  /** The name of each capture, or of each of its parts, by the index of its token. */
  readonly captures: ReadonlyMap<number, string | readonly string[]>;
  readonly hasKeyword: (messageStart: string) => boolean;
  /** The messages that the pattern must not match. */
  readonly otherShapes: readonly MessageShape[];
}

/**
 * Returns the shortest start of the message that meets the needs. The rest of a message often holds
 * data that differs between runs.
 */
export function shortestPattern(
  { tokens }: MessageShape,
  { captures, hasKeyword, otherShapes }: PatternNeeds,
): string {
  const parts = tokens.map(({ pattern }, index) => {
    const names = [captures.get(index) ?? []].flat();
    return pattern.replace(/%\{(\w+)\}/g, (whole, name: string) =>
      names.length === 0 ? whole : `%{${name}:${names.shift()!}}`,
    );
  });
  for (let length = Math.max(0, ...captures.keys()) + 1; length <= tokens.length; length++) {
    if (!hasKeyword(fixedTextOf(tokens.slice(0, length)))) continue;
    // Only the field after a phrase, or the end of the line, shows where the phrase ends.
    const lastVariable = tokens.slice(0, length).findLast(({ type }) => type !== undefined);
    if (lastVariable?.pattern === PHRASE) continue;
    const end = /\w$/.test(parts[length - 1]!) ? '\\b' : '';
    const pattern = parts.slice(0, length).join('') + end;
    const expression = compilePattern(`^${pattern}`, DRAFT_PATTERNS);
    if (!otherShapes.some(({ sample }) => expression.test(sample))) return pattern;
  }
  return `${parts.join('')}\\s*$`;
}

/** Writes the pattern that matches one shape of message. */

import { compilePattern } from '../syntax/patterns.js';
import { type MessageShape, fixedTextOf } from './shapes.js';
import { DRAFT_PATTERNS } from './tokens.js';

interface PatternNeeds {
  /** The name of each capture, by the index of its token. */
  readonly captures: ReadonlyMap<number, string>;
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
  const parts = tokens.map(({ pattern }, index) =>
    captures.has(index) ? pattern.replace('}', `:${captures.get(index)!}}`) : pattern,
  );
  for (let length = Math.max(0, ...captures.keys()) + 1; length <= tokens.length; length++) {
    if (!hasKeyword(fixedTextOf(tokens.slice(0, length)))) continue;
    const end = /\w$/.test(parts[length - 1]!) ? '\\b' : '';
    const pattern = parts.slice(0, length).join('') + end;
    const expression = compilePattern(`^${pattern}`, DRAFT_PATTERNS);
    if (!otherShapes.some(({ sample }) => expression.test(sample))) return pattern;
  }
  return `${parts.join('')}\\s*$`;
}

/** Skips irrelevant lines in bulk, without parsing them. Requires Node. */
import type { Skip } from '../parse/lines.js';
import { Marks, newlinesIn } from './marks.js';

const NEWLINE = 0x0a;

/**
 * Lines with these strings are never skipped: `format` marks a header, and an escape could hide any
 * marker.
 */
const BUILT_IN_MARKERS = ['format', '\\u'];

/**
 * Returns a function that skips all consecutive lines that contain none of `markers`. That function
 * returns null if the first line contains one or is unterminated.
 */
export function skipLines(markers: readonly string[]): Skip {
  const finder = new Marks([...BUILT_IN_MARKERS, ...markers]);
  return (bytes, start) => {
    const markerOffset = finder.next(bytes, start);
    if (markerOffset <= start) return null;
    const lastNewline = bytes.lastIndexOf(NEWLINE, markerOffset - 1);
    if (lastNewline < start) return null;
    return { lines: newlinesIn(bytes, start, lastNewline + 1), next: lastNewline + 1 };
  };
}

/** Skips irrelevant lines in bulk, without parsing them. Requires Node. */

import { MarkerFinder, countNewlines } from '../log-lines/markers.js';
import type { LineSkipper } from '../parse/lines.js';

const NEWLINE = 0x0a;

/**
 * Lines that contain these strings are never skipped. `format` indicates a trace header, and an
 * escaped letter could disguise any of the strings being searched for.
 */
const BUILT_IN_MARKERS = ['format', 'Format', 'u004', 'u005', 'u006', 'u007'];

/**
 * Returns a function that skips consecutive lines up to the first line that contains one of
 * `markers`. That function returns null if it can skip nothing, because the first line contains a
 * marker or is unterminated.
 */
export function createLineSkipper(markers: readonly string[]): LineSkipper {
  const finder = new MarkerFinder([...BUILT_IN_MARKERS, ...markers]);
  return (bytes, start) => {
    const markerOffset = finder.findNext(bytes, start);
    if (markerOffset <= start) return null;
    const lastNewline = bytes.lastIndexOf(NEWLINE, markerOffset - 1);
    if (lastNewline < start) return null;
    return { lines: countNewlines(bytes, start, lastNewline + 1), next: lastNewline + 1 };
  };
}

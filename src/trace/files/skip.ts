/** Skips irrelevant lines in bulk, without parsing them. Requires Node. */
import type { LineSkipper } from '../parse/lines.js';
import { MarkerFinder, countNewlines } from './markers.js';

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

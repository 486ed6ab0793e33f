/**
 * Prepares report lines for a terminal or CI log, by wrapping them and escaping workflow commands.
 */

import { stringifyExactJson } from '../../base/exact-json.js';
import { escapeControls, toPrintable } from '../../trace/parse/show.js';

/** Matches the prefix of a line: its indentation and an optional label, number or arrow. */
const LINE_PREFIX = /^ *(?:[a-z]+ {2,}|\d+\. |=> )?/;

/**
 * Wraps a line at spaces to at most `width` columns. Continuation lines are indented past the
 * line's label or number, or by `prefixLength` if it is given. A word longer than the width is not split.
 */
export function wrapLine(line: string, width: number, prefixLength?: number): string[] {
  const prefix = LINE_PREFIX.exec(line)![0];
  const hangingIndent = Math.min(
    prefixLength ?? (prefix.trim() === '' ? prefix.length + 2 : prefix.length),
    width >> 1,
  );
  const wrappedLines: string[] = [];
  let [remainingText, textStart] = [line, prefixLength ?? prefix.length];
  while (remainingText.length > width) {
    const lastFittingSpace = remainingText.lastIndexOf(' ', width);
    const breakIndex =
      lastFittingSpace > textStart
        ? lastFittingSpace
        : remainingText.indexOf(' ', Math.max(width, textStart));
    if (breakIndex < 0) break;
    wrappedLines.push(remainingText.slice(0, breakIndex).trimEnd());
    [remainingText, textStart] = [
      ' '.repeat(hangingIndent) + remainingText.slice(breakIndex).trimStart(),
      hangingIndent,
    ];
  }
  return [...wrappedLines, remainingText];
}

/**
 * Escapes text that a GitHub Actions runner would execute as a workflow command: `::` at the start
 * of a line, even after indentation, and `##[` anywhere. This is needed because reports quote the
 * user's logs and are often printed in CI.
 */
export const escapeWorkflowCommands = (line: string): string =>
  line.replace(/^(\s*)::/gm, '$1\\u003a:').replaceAll('##[', '##\\u005b');

/** Makes a line that quotes the user's text safe for terminals and CI runners. */
export const toReportLine = (line: string): string => escapeWorkflowCommands(toPrintable(line));

/**
 * Serializes JSON that is safe to print: control characters and `##[` are written as escapes,
 * which leave the parsed value unchanged.
 */
export const toPrintableJson = (value: unknown): string =>
  escapeWorkflowCommands(escapeControls(stringifyExactJson(value)));

/**
 * Reads EDN or JSON history entries from a log file, in which each entry has its own line and may
 * follow a prefix, such as a timestamp.
 */

import { EdnStepReader, entrySyntaxOf } from './edn-steps.js';
import { type Syntax, parseEdnValue } from './edn.js';
import { type ParsedHistory, markUnreadable } from './step.js';

const INVOCATION = /:type\s+:invoke\b|"type"\s*:\s*":?invoke"/;
/** Matches the start of an entry, or one of its fields. */
const ENTRY_FRAGMENT = /\{\s*(?:[:"]|$)|:(?:process|type|f|value)\s|"(?:process|type|f|value)"\s*:/;

/** Returns the line from its first brace on, if that is exactly one map. */
function mapIn(text: string): string | undefined {
  const start = text.indexOf('{');
  return start >= 0 && parseEdnValue(text.slice(start)) !== undefined
    ? text.slice(start)
    : undefined;
}

/** Returns the entries' syntax if the text is the start of such a log file, or else undefined. */
export function prefixedSyntaxOf(leadingText: string): Syntax | undefined {
  // A document, such as Jepsen's results.edn, may quote entries.
  if (/^\s*\[?\s*\{/.test(leadingText) || !INVOCATION.test(leadingText)) return undefined;
  const map = mapIn(leadingText.split('\n').find((line) => INVOCATION.test(line)) ?? '');
  return map === undefined ? undefined : entrySyntaxOf(map);
}

export class PrefixedStepReader {
  constructor(
    private readonly file: string,
    private readonly syntax: Syntax,
    private readonly history: ParsedHistory,
  ) {}

  pushLine(text: string, line: number): void {
    const map = mapIn(text);
    if (map === undefined) {
      if (ENTRY_FRAGMENT.test(text)) markUnreadable(this.history, line);
    } else if (entrySyntaxOf(map) === this.syntax)
      new EdnStepReader(this.file, this.syntax, this.history, line).push(map);
  }
}

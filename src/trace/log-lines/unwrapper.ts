/** Removes wrappers and colour codes from log lines, and joins the lines that a wrapper split. */

import type { LogLine } from './log-line.js';
import { parseWrapper } from './wrappers.js';

const ESCAPE = '\x1b';
/**
 * Matches a terminal's control sequences: colours and cursor movement, character set selection
 * (which `tput sgr0` writes), and hyperlinks. rsyslog writes the escape character as `#033`.
 */
const TERMINAL_CODE =
  // oxlint-disable-next-line no-control-regex -- The sequences start with a control character.
  /\x1b(?:\[[0-?]*[ -/]*[@-~]|\([0-B]|\][^\x07\x1b]*(?:\x07|\x1b\\))|#033\[[0-9;]*m/g;
export const TERMINAL_CODE_MARKERS = [ESCAPE, '#033['];

const hasTerminalCode = (text: string): boolean => text.includes(ESCAPE) || text.includes('#033[');

const MAX_NESTED_WRAPPERS = 4;

export class Unwrapper {
  /** True once a line had a wrapper. */
  hasSeenWrapper = false;
  /** The fragments so far of each output stream's unfinished line. */
  private readonly unfinishedByStream = new Map<string, LogLine>();

  /** A split line that grows beyond `maxLength` characters is returned as damaged. */
  constructor(private readonly maxLength: number) {}

  get hasUnfinishedLine(): boolean {
    return this.unfinishedByStream.size > 0;
  }

  /** Returns the line that the program wrote, or null if more fragments are expected. */
  unwrap(line: number, wrappedText: string): LogLine | null {
    let text = wrappedText;
    let fields: LogLine['fields'];
    let stream = '';
    let wasSplit = false;
    for (let depth = 0; depth < MAX_NESTED_WRAPPERS; depth++) {
      const record = parseWrapper(text);
      if (record === null) break;
      this.hasSeenWrapper = true;
      if ('damage' in record) return { line, text, damage: record.damage };
      stream += `/${record.stream}`;
      if (record.fields !== undefined) fields = { ...record.fields, ...fields };
      text = (this.unfinishedByStream.get(stream)?.text ?? record.prefix ?? '') + record.text;
      wasSplit = this.unfinishedByStream.delete(stream) || wasSplit;
      if (record.isPartial) {
        if (text.length > this.maxLength)
          return { line, text, damage: `The line is longer than ${this.maxLength} characters.` };
        this.unfinishedByStream.set(stream, { line, text, ...(fields && { fields }) });
        return null;
      }
      text = withoutLineEnding(text);
    }
    if (hasTerminalCode(text)) text = text.replace(TERMINAL_CODE, '');
    if (text === wrappedText) return { line, text };
    return { line, text, ...(!wasSplit && { wrappedText }), ...(fields && { fields }) };
  }

  /** Ends the input, and returns the split lines whose last fragment is missing. */
  end(): LogLine[] {
    return [...this.unfinishedByStream.values()].map((fragment) => ({
      ...fragment,
      damage: 'The line was split by the logging system, and its last part is missing.',
    }));
  }
}

function withoutLineEnding(text: string): string {
  const line = text.endsWith('\n') ? text.slice(0, -1) : text;
  return line.endsWith('\r') ? line.slice(0, -1) : line;
}

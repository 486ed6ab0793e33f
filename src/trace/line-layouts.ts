/**
 * Matches lines against the layouts of earlier lines. A program writes its events with a few
 * statements, so its lines differ only in their values. A *layout* is a regular expression for the
 * lines of one statement, and matching it is several times faster than parsing.
 *
 * Layouts match *byte text*, which has one character for each byte, because decoding UTF-8 would
 * cost more than the match.
 */

import type { RawMember } from './parse/members.js';

export interface Layout {
  /** A sticky expression that ends with the newline. */
  readonly pattern: RegExp;
}

/** Browsers have no `Buffer`, and parse every line. */
const HAS_BUFFER = typeof Buffer !== 'undefined';

export const bytesOfByteText = (text: string): Uint8Array => Buffer.from(text, 'latin1');

export const byteTextOf = (text: string): string =>
  /[\x80-\uffff]/.test(text) ? Buffer.from(text).toString('latin1') : text;

export const STRING_PATTERN = String.raw`"[^"\\\0-\x1f]*(?:\\[ -~][^"\\\0-\x1f]*)*"`;
export const SCALAR_PATTERN = String.raw`[-+.\w]+`;

const MAX_VALUE_DEPTH = 8;

function nestedPattern(depth: number): string {
  const filler = String.raw`[-+.\w,: ]*`;
  const item = depth === 1 ? STRING_PATTERN : `${STRING_PATTERN}|${nestedPattern(depth - 1)}`;
  return String.raw`(?:\[|\{(?= ?["}]))${filler}(?:(?:${item})${filler})*[\]}]`;
}

/** Returns a pattern that finds the end of a value like this one, but does not validate it. */
export function valuePattern(rawValue: string): string {
  if (rawValue.startsWith('"')) return STRING_PATTERN;
  const bracketCount = rawValue.match(/[[{]/g)?.length;
  return bracketCount === undefined
    ? SCALAR_PATTERN
    : nestedPattern(Math.min(bracketCount, MAX_VALUE_DEPTH));
}

/** Returns the pattern of an object with these keys, with or without spaces after separators. */
export function objectPattern(
  members: readonly RawMember[],
  patternOf: (member: RawMember) => string,
): string {
  const patterns = members.map(
    (member) => `${RegExp.escape(JSON.stringify(member.name))}: ?${patternOf(member)}`,
  );
  return String.raw`\{${patterns.join(', ?')}\}`;
}

export const NO_MATCH = '(?!)';
/** The engine may refuse to compile a much longer pattern. */
const MAX_PATTERN_LENGTH = 2 ** 13;

export const linePattern = (source: string): RegExp =>
  new RegExp(source.length > MAX_PATTERN_LENGTH ? NO_MATCH : String.raw`${source}\r?\n`, 'y');

const NEWLINE = 0x0a;
const WINDOW_BYTES = 2 ** 13;
/** A longer line could exhaust the stack of a regular expression. */
const MAX_WINDOW_BYTES = 2 ** 17;
const MAX_LAYOUTS = 48;
const MISSES_BEFORE_FIRST_LAYOUT = 32;

export class LineLayouts<Entry extends Layout> {
  /** The offset after the line that matched last. */
  nextLineStart = 0;
  /** The most recently used comes first. */
  private readonly layouts: Entry[] = [];
  private bytes: Uint8Array | undefined;
  private windowStart = 0;
  private windowText = '';
  private missCount = 0;
  private missesPerLayout = MISSES_BEFORE_FIRST_LAYOUT;

  /** Returns the first result of `convert` for a layout that matches the line at `start`. */
  read<Result>(
    bytes: Uint8Array,
    start: number,
    convert: (layout: Entry, match: RegExpExecArray) => Result | null,
  ): Result | null {
    const { layouts } = this;
    if (layouts.length === 0) return null;
    this.moveWindow(bytes, start);
    for (let index = 0; index < layouts.length; index++) {
      const layout = layouts[index]!;
      const { pattern } = layout;
      pattern.lastIndex = start - this.windowStart;
      const match = pattern.exec(this.windowText);
      const result = match === null ? null : convert(layout, match);
      if (result === null) continue;
      for (let later = index; later > 0; later--) layouts[later] = layouts[later - 1]!;
      layouts[0] = layout;
      this.nextLineStart = this.windowStart + pattern.lastIndex;
      return result;
    }
    return null;
  }

  /**
   * Counts a line that no layout has read, and sometimes adds its layout. Compiling is costly, so
   * the intervals grow, in case the lines have no regular form.
   */
  recordMiss(createLayout: () => Entry | null): void {
    if (++this.missCount < this.missesPerLayout || !HAS_BUFFER) return;
    this.missCount = 0;
    this.missesPerLayout += 1;
    const layout = createLayout();
    if (layout === null) return;
    if (this.layouts.unshift(layout) > MAX_LAYOUTS) this.layouts.pop();
  }

  private moveWindow(bytes: Uint8Array, start: number): void {
    const offset = start - this.windowStart;
    if (bytes === this.bytes && offset >= 0 && offset < this.windowText.length) return;
    const end = bytes.indexOf(NEWLINE, start + WINDOW_BYTES) + 1 || bytes.length;
    const length = Math.min(end - start, MAX_WINDOW_BYTES);
    this.bytes = bytes;
    this.windowStart = start;
    this.windowText = Buffer.from(bytes.buffer, bytes.byteOffset + start, length).toString(
      'latin1',
    );
  }
}

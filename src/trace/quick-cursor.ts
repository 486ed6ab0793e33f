/**
 * A byte-level JSON tokenizer for the fast path. It accepts only simple lines: ASCII without
 * escapes, non-negative 31-bit integers, and spaces as the only white space.
 */
import { QuickStrings } from './quick-strings.js';

export const QUOTE = 0x22;
export const COMMA = 0x2c;
export const COLON = 0x3a;
export const NEWLINE = 0x0a;
export const RETURN = 0x0d;
export const [OPEN, CLOSE, BEGIN, END] = [0x5b, 0x5d, 0x7b, 0x7d] as const;
const SPACE = 0x20;
const [ZERO, NINE] = [0x30, 0x39];

const MAX_INTEGER = 0x7fffffff;
/** Values nested more deeply than this are rare and are left to the full parser. */
const MAX_DEPTH = 8;

/**
 * Thrown to abandon the fast path for one line. It is allocated once, because creating an Error
 * costs more than reading a line.
 */
export const NOT_MINE = new Error('not a plain line');

export class QuickCursor {
  protected bytes: Uint8Array = new Uint8Array(0);
  protected at = 0;
  private readonly strings = new QuickStrings((text) => text);
  /**
   * Interns strings as property keys, as the engine does for literals, so that comparing two of
   * them compares pointers.
   */
  private readonly names = new QuickStrings((text) => Object.keys({ [text]: 0 })[0]!);

  /** Skips spaces, then consumes and returns one byte. */
  protected step(): number {
    const byte = this.peek();
    this.at += 1;
    return byte;
  }

  protected peek(): number {
    let byte = this.bytes[this.at];
    while (byte === SPACE) byte = this.bytes[++this.at];
    return byte ?? 0;
  }

  protected string(): string {
    return this.stringFrom(this.strings);
  }

  /** Reads and interns a string from a small set, such as a key, a node ID or an event kind. */
  protected name(): string {
    return this.stringFrom(this.names);
  }

  private stringFrom(strings: QuickStrings): string {
    if (this.step() !== QUOTE) throw NOT_MINE;
    const text = strings.read(this.bytes, this.at);
    if (text === null) throw NOT_MINE;
    this.at = strings.next;
    return text;
  }

  /** Reads an integer from 0 to 2147483647. */
  protected count(): number {
    const firstDigit = this.peek();
    if (firstDigit < ZERO || firstDigit > NINE) throw NOT_MINE;
    const { bytes } = this;
    const start = this.at;
    let at = start;
    let number = 0;
    let digit = firstDigit;
    do {
      number = 10 * number + digit - ZERO;
      digit = bytes[++at] ?? 0;
    } while (digit >= ZERO && digit <= NINE && number <= MAX_INTEGER);
    if (number > MAX_INTEGER || (firstDigit === ZERO && at - start > 1)) throw NOT_MINE;
    if (digit !== COMMA && digit !== END && digit !== CLOSE && digit !== SPACE) throw NOT_MINE;
    this.at = at;
    return number;
  }

  /** Reads a string, an integer, or an object or array of these up to MAX_DEPTH levels deep. */
  protected value(depth: number): unknown {
    const nextByte = this.peek();
    if (nextByte === QUOTE) return this.string();
    if (depth > MAX_DEPTH) throw NOT_MINE;
    if (nextByte === BEGIN) return this.object(depth);
    return nextByte === OPEN ? this.array(depth) : this.count();
  }

  private array(depth: number): unknown[] {
    this.at += 1;
    const items: unknown[] = [];
    if (this.peek() === CLOSE) {
      this.at += 1;
      return items;
    }
    for (;;) {
      items.push(this.value(depth + 1));
      const nextByte = this.step();
      if (nextByte === CLOSE) return items;
      if (nextByte !== COMMA) throw NOT_MINE;
    }
  }

  protected object(depth: number): object {
    this.at += 1;
    const result: Record<string, unknown> = {};
    if (this.peek() === END) {
      this.at += 1;
      return result;
    }
    for (;;) {
      const key = this.name();
      // `in` rejects duplicate keys and also inherited ones such as `__proto__`.
      if (key in result || this.step() !== COLON) throw NOT_MINE;
      result[key] = this.value(depth + 1);
      const nextByte = this.step();
      if (nextByte === END) return result;
      if (nextByte !== COMMA) throw NOT_MINE;
    }
  }
}

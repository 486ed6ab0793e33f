/**
 * A byte-level JSON tokenizer for the fast trace parser (fast-path-reader.ts). It accepts only
 * simple lines: ASCII without escapes, non-negative 31-bit integers, and spaces as the only white
 * space.
 */
import { StringCache } from './string-cache.js';

export const QUOTE = 0x22;
export const COMMA = 0x2c;
export const COLON = 0x3a;
export const NEWLINE = 0x0a;
export const CARRIAGE_RETURN = 0x0d;
export const [OPEN_BRACKET, CLOSE_BRACKET, OPEN_BRACE, CLOSE_BRACE] = [
  0x5b, 0x5d, 0x7b, 0x7d,
] as const;
const SPACE = 0x20;
const [ZERO, NINE] = [0x30, 0x39];

const MAX_INTEGER = 0x7fffffff;
/** Values nested more deeply than this are rare and are left to the full parser. */
const MAX_DEPTH = 8;

/**
 * Thrown to hand a line over from the fast parser to the full JSON parser. It is allocated once,
 * because creating an Error costs more than reading a line.
 */
export const FAST_PATH_BAILOUT = new Error('not a plain line');

export class FastPathCursor {
  protected bytes: Uint8Array = new Uint8Array(0);
  protected offset = 0;
  private readonly strings = new StringCache((text) => text);
  /**
   * A cache that interns each string by using it as a property key. The JavaScript engine can then
   * compare two such strings by pointer, as it does for literals.
   */
  private readonly internedNames = new StringCache((text) => Object.keys({ [text]: 0 })[0]!);

  /** Skips spaces, then consumes and returns one byte. */
  protected readByte(): number {
    const byte = this.peek();
    this.offset += 1;
    return byte;
  }

  protected peek(): number {
    let byte = this.bytes[this.offset];
    while (byte === SPACE) byte = this.bytes[++this.offset];
    return byte ?? 0;
  }

  protected readString(): string {
    return this.readCachedString(this.strings);
  }

  /** Reads and interns a string from a small set, such as a key, a node ID or an event kind. */
  protected readName(): string {
    return this.readCachedString(this.internedNames);
  }

  private readCachedString(strings: StringCache): string {
    if (this.readByte() !== QUOTE) throw FAST_PATH_BAILOUT;
    const text = strings.read(this.bytes, this.offset);
    if (text === null) throw FAST_PATH_BAILOUT;
    this.offset = strings.endOffset;
    return text;
  }

  /** Reads an integer from 0 to 2147483647. */
  protected readInteger(): number {
    const firstDigit = this.peek();
    if (firstDigit < ZERO || firstDigit > NINE) throw FAST_PATH_BAILOUT;
    const { bytes } = this;
    const start = this.offset;
    let digitOffset = start;
    let number = 0;
    let digit = firstDigit;
    do {
      number = 10 * number + digit - ZERO;
      digit = bytes[++digitOffset] ?? 0;
    } while (digit >= ZERO && digit <= NINE && number <= MAX_INTEGER);
    if (number > MAX_INTEGER || (firstDigit === ZERO && digitOffset - start > 1))
      throw FAST_PATH_BAILOUT;
    if (digit !== COMMA && digit !== CLOSE_BRACE && digit !== CLOSE_BRACKET && digit !== SPACE)
      throw FAST_PATH_BAILOUT;
    this.offset = digitOffset;
    return number;
  }

  /** Reads a string, an integer, or an object or array of these up to MAX_DEPTH levels deep. */
  protected readValue(depth: number): unknown {
    const nextByte = this.peek();
    if (nextByte === QUOTE) return this.readString();
    if (depth > MAX_DEPTH) throw FAST_PATH_BAILOUT;
    if (nextByte === OPEN_BRACE) return this.readObject(depth);
    return nextByte === OPEN_BRACKET ? this.readArray(depth) : this.readInteger();
  }

  private readArray(depth: number): unknown[] {
    this.offset += 1;
    const items: unknown[] = [];
    if (this.peek() === CLOSE_BRACKET) {
      this.offset += 1;
      return items;
    }
    for (;;) {
      items.push(this.readValue(depth + 1));
      const nextByte = this.readByte();
      if (nextByte === CLOSE_BRACKET) return items;
      if (nextByte !== COMMA) throw FAST_PATH_BAILOUT;
    }
  }

  protected readObject(depth: number): object {
    this.offset += 1;
    const result: Record<string, unknown> = {};
    if (this.peek() === CLOSE_BRACE) {
      this.offset += 1;
      return result;
    }
    for (;;) {
      const key = this.readName();
      // `in` rejects duplicate keys and also inherited ones such as `__proto__`.
      if (key in result || this.readByte() !== COLON) throw FAST_PATH_BAILOUT;
      result[key] = this.readValue(depth + 1);
      const nextByte = this.readByte();
      if (nextByte === CLOSE_BRACE) return result;
      if (nextByte !== COMMA) throw FAST_PATH_BAILOUT;
    }
  }
}

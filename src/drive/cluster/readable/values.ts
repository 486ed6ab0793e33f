/** What the decoders share. Each throws on bytes that are not wholly in its format. */

import { isUtf8 } from 'node:buffer';
import { truncateText } from '../../../base/truncate-text.js';

export const MAX_TEXT_LENGTH = 300;
export const MAX_PAYLOAD_BYTES = 65_536;
export const MAX_DEPTH = 24;
const MAX_VALUES = 20_000;
const MAX_STRING_LENGTH = 100;
const MAX_HEX_BYTES = 12;

export function ensure(condition: boolean): asserts condition {
  if (!condition) throw new Error('The bytes are not in this format');
}

export function attempt<T>(decode: () => T): T | undefined {
  try {
    return decode();
  } catch {
    return undefined;
  }
}

export class Reader {
  rest: Buffer;

  constructor(bytes: Buffer) {
    this.rest = bytes;
  }

  get isDone(): boolean {
    return this.rest.length === 0;
  }

  take(count: number): Buffer {
    ensure(count >= 0 && count <= this.rest.length);
    const taken = this.rest.subarray(0, count);
    this.rest = this.rest.subarray(count);
    return taken;
  }

  unsigned(size: number, order: 'big' | 'little' = 'little'): number {
    const bytes = [...this.take(size)];
    return (order === 'big' ? bytes : bytes.reverse()).reduce((sum, byte) => sum * 256 + byte, 0);
  }

  /** Refuses padding, which no encoder writes. */
  varint(): bigint {
    for (let value = 0n, shift = 0n; ; shift += 7n) {
      const byte = this.unsigned(1);
      ensure(shift < 64n && (byte > 0 || shift === 0n));
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
  }

  line(): string {
    return this.take(this.rest.indexOf('\n') + 1 || -1)
      .toString()
      .trimEnd();
  }

  /** Repeats `read` until no byte is left. */
  all<T>(read: (reader: Reader) => T): T[] {
    const values: T[] = [];
    while (!this.isDone) values.push(read(this));
    return values;
  }
}

/** A collection or an object. One without brackets is a bare name. */
export class Group {
  readonly name: string;
  readonly brackets: string;
  readonly items: unknown[];
  readonly fields: (readonly [key: unknown, value: unknown])[] = [];

  constructor(name: string, brackets: '' | '()' | '[]' | '{}', items: unknown[] = []) {
    this.name = name;
    this.brackets = brackets;
    this.items = items;
  }
}

export function textOf(bytes: Buffer): string | undefined {
  const text = isUtf8(bytes) ? bytes.toString() : undefined;
  return text === undefined || /[^\P{Cc}\t\n\r]/u.test(text) ? undefined : text;
}

export const quote = (text: string): string =>
  JSON.stringify(truncateText(text, MAX_STRING_LENGTH));

export function showBytes(bytes: Buffer): string {
  if (bytes.length > MAX_HEX_BYTES * 100) return `<${bytes.length} bytes>`;
  const text = textOf(bytes);
  if (text !== undefined) return quote(text);
  return bytes.length > MAX_HEX_BYTES ? `<${bytes.length} bytes>` : `0x${bytes.toString('hex')}`;
}

/** Throws if the values are too deep or too many, as in a cycle or an exponential tree. */
export function showValues(values: readonly unknown[]): string[] {
  let count = 0;
  function show(value: unknown, depth: number): string {
    ensure(depth < MAX_DEPTH && ++count < MAX_VALUES);
    if (typeof value === 'string') return quote(value);
    if (value instanceof Uint8Array)
      return showBytes(Buffer.from(value.buffer, value.byteOffset, value.length));
    if (!(value instanceof Group)) return String(value);
    const { name, brackets, items, fields } = value;
    const showKey = (key: unknown): string =>
      typeof key === 'string' && /^[A-Za-z_]\w{0,99}$/.test(key) ? key : show(key, depth + 1);
    const shown = [
      ...items.map((item) => show(item, depth + 1)),
      ...fields.map(([key, field]) => `${showKey(key)}: ${show(field, depth + 1)}`),
    ];
    const text = `${name}${brackets.charAt(0)}${shown.join(', ')}${brackets.charAt(1)}`;
    return truncateText(text, MAX_TEXT_LENGTH);
  }
  return values.map((value) => show(value, 0));
}

/**
 * Lines of a log of single nodes: each has its index, and is like others but for that. So the index is read apart, and the line as if it were 0.
 * What such a line means is known without reading it: alike-lines.test.ts compares that with reading it.
 */
import { AlikeLines, copyBytes, lengthAt } from './alike-lines.js';
import { COMMA, END, NEWLINE } from './quick-cursor.js';
import type { TraceEvent } from './wire/wire.js';

/** `"i":` */
const NAME = 0x22_69_22_3a;
const ZERO = 0x30;
/** Longer lines are not looked at. */
const MOST_BYTES = 512;
/** An index that is not the last member is looked for among so many bytes. */
const EARLY = 64;
/** Of an index. */
const MOST_DIGITS = 9;

const isDigit = (byte: number): boolean => byte >= ZERO && byte <= ZERO + 9;

export class CountedLines<About> {
  /** Of the line that was read last. */
  index = 0;
  /** Where the next one begins. */
  next = 0;
  private readonly lines = new AlikeLines<About>(true);
  private readonly copy = new Uint8Array(MOST_BYTES + 4);
  private readonly copied = new DataView(this.copy.buffer);
  private bytes: Uint8Array = new Uint8Array(0);
  private view = new DataView(this.bytes.buffer);
  /** Where the digits of its index begin; 0 if the index is its last member. */
  private early = 0;

  get slot(): number {
    return this.lines.slot;
  }

  get said(): unknown {
    return this.lines.said;
  }

  get isKnown(): boolean {
    return this.lines.isKnown;
  }

  /** See AlikeLines. */
  read(bytes: Uint8Array, start: number): About | undefined {
    if (!this.take(bytes, start)) return undefined;
    const about = this.lines.read(this.copy, 0);
    // Further on it may be part of a value.
    return this.early >= this.lines.second ? undefined : about;
  }

  keep(): void {
    this.lines.keep();
  }

  learn(bytes: Uint8Array, start: number, event: TraceEvent, about: () => About): void {
    if (this.take(bytes, start)) this.lines.learn(this.copy, 0, event, about);
  }

  /** Copies the line, with 0 for its index; false if that is not found, or the line is long. */
  private take(bytes: Uint8Array, start: number): boolean {
    if (start >= bytes.length) return false;
    if (bytes !== this.bytes) {
      this.bytes = bytes;
      this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    }
    const length = lengthAt(this.view, start);
    if (length > MOST_BYTES) return false;
    const digits = this.digitsIn(start, length);
    if (digits === 0) return false;
    let at = start + digits;
    let index = 0;
    for (; isDigit(bytes[at]!); at++) index = 10 * index + bytes[at]! - ZERO;
    const count = at - start - digits;
    if (
      count === 0 ||
      count > MOST_DIGITS ||
      (count > 1 && bytes[start + digits] === ZERO) ||
      (bytes[at] !== COMMA && bytes[at] !== END)
    )
      return false;
    this.index = index;
    this.next = start + length;
    copyBytes(this.view, start, this.copied, 0, digits);
    this.copy[digits] = ZERO;
    copyBytes(this.view, at, this.copied, digits + 1, start + length - at);
    return true;
  }

  /** Where its digits are, counted from the beginning of the line; 0 if that is not clear. */
  private digitsIn(start: number, length: number): number {
    const { bytes, view } = this;
    let at = start + length - 2;
    if (bytes[at] === END && bytes[at + 1] === NEWLINE) {
      while (isDigit(bytes[at - 1]!)) at--;
      this.early = 0;
      if (at - 4 > start && view.getInt32(at - 4) === NAME) return at - start;
    }
    const end = start + Math.min(EARLY, length - 4);
    for (at = start + 1; at < end; at++)
      if (view.getInt32(at) === NAME) return (this.early = at + 4 - start);
    return 0;
  }
}

/**
 * Most lines of a long log are made of two parts that were there before: one says who does what, as in other slots, and one says which slot and which value, as others
 * do. What such a line means is known without reading it: alike-lines.test.ts compares that with reading it.
 */
import { NEWLINE, NOT_MINE, QuickCursor, RETURN } from './quick-cursor.js';
import { QuickHeads } from './quick-heads.js';
import type { Head } from './quick-heads.js';
import type { TraceEvent } from './wire/wire.js';

/** The first part ends where the slot or the value is named. */
const FIRST = /^\{.*?(?="(?:slot|value)")/;
const FIRST_FIELDS: ReadonlySet<string> = new Set(['at', 'kind', 'ballot', 'loc']);

interface First<About> extends Head {
  readonly about: About;
  readonly hasIndex: boolean;
  /** False after a line that said something else than a slot and a value in its second part. */
  isUsual: boolean;
}

/** So many second parts are kept, a power of two: nodes that are read one after the other say the same much later. Longer ones are not. */
const [FEW, MANY] = [1024, 8192];
const MOST_BYTES = 256;
const MIX = 0x9e3779b1;

/** After so many lines in a row from which nothing was learned, no other one is looked at. */
const MOST_FAILURES = 1000;

export class AlikeLines<About> extends QuickCursor {
  /** Of the line that was read last: its slot and its value, and where the next line begins. */
  slot = 0;
  said: unknown;
  next = 0;
  /** True if its second part was kept. */
  isKnown = false;
  private readonly firsts = new QuickHeads<First<About>>();
  /** The second parts, with their newlines. */
  private readonly kept: DataView;
  private readonly lengths: Int32Array;
  private readonly slots: Int32Array;
  private readonly values: unknown[];
  private readonly indexed: Uint8Array;
  private view = new DataView(this.bytes.buffer);
  /** Where the second part of the line begins. */
  second = 0;
  /** Its place among those that are kept. */
  private place = 0;
  /** Its index is in its second part. */
  private hasIndex = false;
  private failures = 0;

  /** `isCounted`: lines have an index, too, which is not looked at: counted-lines.ts. */
  constructor(private readonly isCounted = false) {
    super();
    const places = isCounted ? MANY : FEW;
    this.kept = new DataView(new ArrayBuffer(places * MOST_BYTES));
    this.lengths = new Int32Array(places);
    this.slots = new Int32Array(places);
    this.values = new Array<unknown>(places).fill(undefined);
    this.indexed = new Uint8Array(places);
  }

  /** What the line that begins here is about by its first part; undefined if that is not known, or the second one unusual. */
  read(bytes: Uint8Array, start: number): About | undefined {
    const first = this.firsts.find(bytes, start);
    if (first?.isUsual !== true) return undefined;
    if (bytes !== this.bytes) {
      this.bytes = bytes;
      this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    }
    this.second = start + first.length;
    this.isKnown = this.find();
    if (!this.isKnown) first.isUsual = this.parse();
    const indices = Number(first.hasIndex) + Number(this.hasIndex);
    return first.isUsual && indices === Number(this.isCounted) ? first.about : undefined;
  }

  /** Looks for the second part among those that are kept. */
  private find(): boolean {
    const { view, kept, second } = this;
    const length = lengthAt(view, second);
    // Four bytes at a time; of the last four some were taken before.
    const last = length - 4;
    if (last < 0 || length > MOST_BYTES) return false;
    let hash = view.getInt32(second + last);
    for (let at = 0; at < last; at += 4) {
      hash = Math.imul(hash ^ view.getInt32(second + at), MIX);
      hash ^= hash >>> 15;
    }
    const place = (this.place = (hash ^ (hash >>> 15)) & (this.lengths.length - 1));
    if (this.lengths[place] !== length) return false;
    const start = place * MOST_BYTES;
    for (let at = 0; at < last; at += 4)
      if (view.getInt32(second + at) !== kept.getInt32(start + at)) return false;
    if (view.getInt32(second + last) !== kept.getInt32(start + last)) return false;
    this.slot = this.slots[place]!;
    this.said = this.values[place];
    this.hasIndex = this.indexed[place] === 1;
    this.next = second + length;
    return true;
  }

  /** Reads the second part; false if it says anything but a slot and a value, or is not plain. */
  private parse(): boolean {
    // As an object that begins here.
    this.at = this.second - 1;
    try {
      const { slot, value, i, ...others } = this.object(0) as {
        slot?: unknown;
        value?: unknown;
        i?: unknown;
      };
      if (typeof slot !== 'number' || value === undefined || Object.keys(others).length > 0)
        return false;
      [this.slot, this.said, this.hasIndex] = [slot, value, i !== undefined];
    } catch (error) {
      if (error === NOT_MINE) return false;
      throw error;
    }
    if (this.bytes[this.at] === RETURN) this.at += 1;
    this.next = this.at + 1;
    return this.bytes[this.at] === NEWLINE;
  }

  /** Keeps the second part of the line that was read last: others will say the same. */
  keep(): void {
    const { place, second, next, view } = this;
    const length = next - second;
    if (length > MOST_BYTES) return;
    this.lengths[place] = length;
    this.slots[place] = this.slot;
    this.values[place] = this.said;
    this.indexed[place] = Number(this.hasIndex);
    copyBytes(view, second, this.kept, place * MOST_BYTES, length);
  }

  /** Keeps the first part of a line that was read in another way, if its second part says but a slot and a value. `about`: what such lines are about. */
  learn(bytes: Uint8Array, start: number, event: TraceEvent, about: () => About): void {
    if (
      this.failures > MOST_FAILURES ||
      !('slot' in event && 'value' in event) ||
      this.firsts.find(bytes, start) !== undefined
    )
      return;
    const [first] =
      FIRST.exec(String.fromCharCode(...bytes.subarray(start, start + MOST_BYTES))) ?? [];
    const fields = first === undefined ? [] : fieldsOf(`${first}"slot":0}`);
    const hasIndex = fields.includes('i');
    const isPlain =
      fields.length > 0 &&
      fields.every(
        (field) => field === 'slot' || FIRST_FIELDS.has(field) || (this.isCounted && field === 'i'),
      ) &&
      Object.keys(event).length === fields.length + 1 + Number(this.isCounted && !hasIndex);
    const kept = isPlain
      ? this.firsts.keep(bytes, start, start + first!.length, {
          about: about(),
          hasIndex,
          isUsual: true,
        })
      : undefined;
    this.failures = kept === undefined ? this.failures + 1 : 0;
  }
}

const [NEWLINES, ONES, TOPS] = [0x0a0a0a0a, 0x01010101, 0x80808080];

/** How long the rest of the line is, with its newline: four bytes at a time, for most have none. */
export function lengthAt(view: DataView, start: number): number {
  let at = start;
  for (; at + 4 <= view.byteLength; at += 4) {
    const zeroed = view.getInt32(at) ^ NEWLINES;
    if (((zeroed - ONES) & ~zeroed & TOPS) !== 0) break;
  }
  while (view.getUint8(at) !== NEWLINE) at++;
  return at + 1 - start;
}

/** Quicker than what there is for whole arrays, for few bytes. */
export function copyBytes(
  from: DataView,
  start: number,
  to: DataView,
  place: number,
  length: number,
): void {
  let at = 0;
  for (; at + 4 <= length; at += 4) to.setInt32(place + at, from.getInt32(start + at));
  for (; at < length; at++) to.setUint8(place + at, from.getUint8(start + at));
}

/** None if it is no object. */
function fieldsOf(text: string): string[] {
  try {
    return Object.keys(JSON.parse(text) as object);
  } catch {
    return [];
  }
}

/** How lines begin, and what was made of it: a node says the same in slot after slot. */

export interface Head {
  /** The bytes that a line begins with, four in each number; of the last four some are in the one before, too. */
  readonly words: readonly number[];
  readonly length: number;
}

/** Places for heads, a power of two. */
const SIZE = 1024;
/** The place is that of these bytes: who, what, and no number of a slot. */
const [FROM, TO] = [6, 34];
const MIX = 0x9e3779b1;

export class QuickHeads<Known extends Head> {
  private readonly kept = new Array<Known | undefined>(SIZE).fill(undefined);
  /** By place, the hash of the last one that was not known. */
  private readonly met = new Int32Array(SIZE);
  private hash = 0;
  private bytes: Uint8Array = new Uint8Array(0);
  private view = new DataView(this.bytes.buffer);

  /** The one that the line begins with, if it is known. */
  find(bytes: Uint8Array, start: number): Known | undefined {
    const place = this.placeOf(bytes, start);
    if (place < 0) return undefined;
    const head = this.kept[place];
    if (head !== undefined && this.isAt(head, start)) return head;
    // Two that have the same place would drive each other out.
    const other = this.kept[place ^ 1];
    return other !== undefined && this.isAt(other, start) ? other : undefined;
  }

  private isAt({ words, length }: Head, start: number): boolean {
    const { view } = this;
    if (start + length > view.byteLength) return false;
    const last = words.length - 1;
    for (let index = 0; index < last; index++)
      if (view.getInt32(start + 4 * index) !== words[index]) return false;
    return view.getInt32(start + length - 4) === words[last];
  }

  /** Keeps what is known of lines that begin with these bytes, when they come for the second time: many ballots are promised once. */
  keep(
    bytes: Uint8Array,
    start: number,
    end: number,
    known: Omit<Known, keyof Head>,
  ): Known | undefined {
    const place = this.placeOf(bytes, start);
    if (place < 0) return undefined;
    if (this.met[place] !== this.hash) {
      this.met[place] = this.hash;
      return undefined;
    }
    const length = end - start;
    const words: number[] = [];
    for (let offset = 0; offset < length; offset += 4)
      words.push(this.view.getInt32(start + Math.min(offset, length - 4)));
    this.kept[place ^ 1] = this.kept[place];
    return (this.kept[place] = { ...known, words, length } as unknown as Known);
  }

  /** Below 0 if there are too few bytes. */
  private placeOf(bytes: Uint8Array, start: number): number {
    if (start + TO > bytes.length) return -1;
    if (bytes !== this.bytes) {
      this.bytes = bytes;
      this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    }
    let hash = 0;
    for (let at = start + FROM; at < start + TO; at += 4)
      hash = Math.imul(hash ^ this.view.getInt32(at), MIX) ^ (hash >>> 15);
    this.hash = hash;
    return (hash ^ (hash >>> 16)) & (SIZE - 1);
  }
}

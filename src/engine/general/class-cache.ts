/** A cache from a state's fingerprint to the fingerprint of its symmetry class. */

const WORDS_PER_SLOT = 4;
const INITIAL_SLOTS = 1 << 10;
/** 64 MB, which holds the largest supported symmetry class several times. */
const MAX_SLOTS = 1 << 22;

/** An open-addressing hash table that is emptied when it is half full at its maximum size. */
export class ClassCache {
  private table = new Int32Array(WORDS_PER_SLOT * INITIAL_SLOTS);
  private size = 0;

  get bytes(): number {
    return this.table.byteLength;
  }

  /** Replaces the fingerprint in `words` by that of its class. Returns false on a cache miss. */
  replace(words: Int32Array): boolean {
    const index = this.slotOf(words[0]!, words[1]!);
    if (this.isEmpty(index)) return false;
    words[0] = this.table[index + 2]!;
    words[1] = this.table[index + 3]!;
    return true;
  }

  set(low: number, high: number, classLow: number, classHigh: number): void {
    if (2 * this.size * WORDS_PER_SLOT >= this.table.length) this.makeRoom();
    const index = this.slotOf(low, high);
    if (this.isEmpty(index)) this.size++;
    this.table[index] = low;
    this.table[index + 1] = high;
    this.table[index + 2] = classLow;
    this.table[index + 3] = classHigh;
  }

  private isEmpty(index: number): boolean {
    return (this.table[index]! | this.table[index + 1]!) === 0;
  }

  private slotOf(low: number, high: number): number {
    const { table } = this;
    const mask = table.length - 1;
    let index = (low << 2) & mask;
    while (!this.isEmpty(index) && (table[index] !== low || table[index + 1] !== high))
      index = (index + WORDS_PER_SLOT) & mask;
    return index;
  }

  private makeRoom(): void {
    const old = this.table;
    this.size = 0;
    if (old.length === WORDS_PER_SLOT * MAX_SLOTS) {
      old.fill(0);
      return;
    }
    this.table = new Int32Array(2 * old.length);
    for (let index = 0; index < old.length; index += WORDS_PER_SLOT)
      if ((old[index]! | old[index + 1]!) !== 0)
        this.set(old[index]!, old[index + 1]!, old[index + 2]!, old[index + 3]!);
  }
}

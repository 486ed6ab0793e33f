/** The set of visited fingerprints, with the step by which each state was first reached. */

const INITIAL_SLOTS = 1 << 12;
const MAX_LOAD = 0.75;
const LINK_CHUNK_BITS = 14;
const LINKS_PER_CHUNK = 1 << LINK_CHUNK_BITS;
/** Keeps every index into the table below 2^31. */
const MAX_TABLE_WORDS = 2 ** 30;

/** States are numbered from 0 in the order in which they are added. */
export class VisitedStates {
  size = 0;
  /** An open-addressing hash table with two words for each slot. Two zeros mark an empty slot. */
  private table = new Int32Array(2 * INITIAL_SLOTS);
  private capacity = INITIAL_SLOTS * MAX_LOAD;
  /** Pairs of a parent's number and a step index, in chunks that are never copied. */
  private readonly linkChunks: Int32Array[] = [];

  get bytes(): number {
    return this.table.byteLength + this.linkChunks.length * LINKS_PER_CHUNK * 8;
  }

  /** If true, the caller must call `grow` before the next `add`. */
  get isFull(): boolean {
    return this.size >= this.capacity;
  }

  /** The memory that `grow` allocates; Infinity if the table cannot grow. */
  get growthBytes(): number {
    return this.table.length < MAX_TABLE_WORDS ? 2 * this.table.byteLength : Infinity;
  }

  /** Returns true if the fingerprint is new. */
  add(low: number, high: number, parent: number, stepIndex: number): boolean {
    if (!insert(this.table, low, (low | high) === 0 ? 1 : high)) return false;
    const offset = 2 * (this.size & (LINKS_PER_CHUNK - 1));
    if (offset === 0) this.linkChunks.push(new Int32Array(2 * LINKS_PER_CHUNK));
    const links = this.linkChunks[this.size >>> LINK_CHUNK_BITS]!;
    links[offset] = parent;
    links[offset + 1] = stepIndex;
    this.size++;
    return true;
  }

  grow(): void {
    const oldTable = this.table;
    const table = new Int32Array(2 * oldTable.length);
    for (let index = 0; index < oldTable.length; index += 2) {
      const low = oldTable[index]!;
      const high = oldTable[index + 1]!;
      if ((low | high) !== 0) insert(table, low, high);
    }
    this.table = table;
    this.capacity *= 2;
  }

  /** Returns the indices of the steps that lead from the initial state to `state`. */
  stepIndicesTo(state: number): number[] {
    const stepIndices: number[] = [];
    for (let current = state; current > 0;) {
      const links = this.linkChunks[current >>> LINK_CHUNK_BITS]!;
      const offset = 2 * (current & (LINKS_PER_CHUNK - 1));
      stepIndices.push(links[offset + 1]!);
      current = links[offset]!;
    }
    return stepIndices.reverse();
  }
}

function insert(table: Int32Array, low: number, high: number): boolean {
  const mask = table.length - 1;
  for (let index = (low << 1) & mask; ; index = (index + 2) & mask) {
    const storedLow = table[index]!;
    const storedHigh = table[index + 1]!;
    if (storedLow === low && storedHigh === high) return false;
    if ((storedLow | storedHigh) === 0) {
      table[index] = low;
      table[index + 1] = high;
      return true;
    }
  }
}

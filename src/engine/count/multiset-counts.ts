/**
 * Counts states by the row classes of their acceptors and by the number of messages sent. Acceptors
 * are interchangeable, so a list of classes is sorted and encoded as one number, which represents
 * all its orders. One list element can stand for a cycle of several acceptors (see cycles.ts).
 */

/** The number of acceptors that each list element stands for. Equal lengths are adjacent. */
export type CycleLengths = readonly number[];

/**
 * Receives one outcome of a stage: the source slot, the new classes, the number of messages added,
 * and the number of symmetric ways to get there.
 */
export type OutcomeVisitor = (
  slot: number,
  classes: Int32Array,
  addedMessages: number,
  multiplicity: number,
) => void;

export class MultisetCounts {
  private readonly slots = new Map<number, number>();
  /** For each slot, the state counts by number of messages. */
  private sums = new Float64Array(0);
  private readonly sorted: Int32Array;

  /** `classCount` is the number of classes. Every message count is less than `lengthCount`. */
  constructor(
    private readonly cycleLengths: CycleLengths,
    private readonly classCount: number,
    readonly lengthCount: number,
  ) {
    this.sorted = new Int32Array(cycleLengths.length);
  }

  /** Returns the offset in `sums` of this list's counts, and allocates it if needed. */
  private slotOf(classList: Int32Array): number {
    const { cycleLengths, classCount, lengthCount, slots, sorted } = this;
    for (let position = 0; position < classList.length; position++) {
      const classId = classList[position]!;
      let index = position;
      for (
        ;
        index > 0 &&
        cycleLengths[index] === cycleLengths[index - 1] &&
        classId < sorted[index - 1]!;
        index--
      )
        sorted[index] = sorted[index - 1]!;
      sorted[index] = classId;
    }
    let key = 0;
    for (let position = 0; position < classList.length; position++)
      key = key * classCount + sorted[position]!;
    let slot = slots.get(key);
    if (slot === undefined) {
      slots.set(key, (slot = slots.size * lengthCount));
      if (slot >= this.sums.length) {
        const enlarged = new Float64Array(Math.max(16 * lengthCount, 2 * this.sums.length));
        enlarged.set(this.sums);
        this.sums = enlarged;
      }
    }
    return slot;
  }

  add(classList: Int32Array, messageCount: number, states: number): void {
    const target = this.slotOf(classList) + messageCount;
    this.sums[target]! += states;
  }

  /**
   * Adds the counts at `sourceSlot` of another table, shifted by `addedMessages` and multiplied by
   * `multiplicity`.
   */
  addFrom(
    source: MultisetCounts,
    sourceSlot: number,
    classList: Int32Array,
    addedMessages: number,
    multiplicity: number,
  ): void {
    const target = this.slotOf(classList) + addedMessages;
    const { sums } = this;
    const { sums: states, lengthCount } = source;
    for (let length = 0; length < lengthCount; length++)
      sums[target + length]! += states[sourceSlot + length]! * multiplicity;
  }

  /** Calls `visit` with each list of classes and the slot of its counts. */
  forEach(visit: (classList: Int32Array, slot: number) => void): void {
    const classList = new Int32Array(this.cycleLengths.length);
    this.slots.forEach((slot, key) => {
      let remainingDigits = key;
      for (let position = classList.length - 1; position >= 0; position--) {
        classList[position] = remainingDigits % this.classCount;
        remainingDigits = Math.floor(remainingDigits / this.classCount);
      }
      visit(classList, slot);
    });
  }

  /**
   * Adds a slot's counts to the histogram `states`, shifted by `extraMessages`. Returns their
   * total.
   */
  addTo(states: Float64Array, slot: number, extraMessages: number): number {
    const { sums, lengthCount } = this;
    let slotTotal = 0;
    for (let messageCount = 0; messageCount < lengthCount; messageCount++) {
      states[extraMessages + messageCount]! += sums[slot + messageCount]!;
      slotTotal += sums[slot + messageCount]!;
    }
    return slotTotal;
  }

  /** The approximate memory use. */
  get bytes(): number {
    return this.sums.byteLength + this.slots.size * 32;
  }

  get total(): number {
    let total = 0;
    for (let index = 0; index < this.slots.size * this.lengthCount; index++)
      total += this.sums[index]!;
    return total;
  }
}

/**
 * Returns a function that visits, for a list of classes, every way in which some acceptors take a
 * step and the others do not.
 */
export function createStageBrancher(
  cycleLengths: CycleLengths,
  classIfSkipped: readonly number[],
  classIfTaken: readonly number[],
  visit: OutcomeVisitor,
): (classList: Int32Array, slot: number) => void {
  const nextClasses = new Int32Array(cycleLengths.length);
  /**
   * `runLength` counts the preceding elements of the same class, and `steppedCount` those of them
   * that take the step. Stepping elements always come first.
   */
  const branch = (
    classList: Int32Array,
    slot: number,
    firstPosition: number,
    addedMessages: number,
    multiplicity: number,
    runLength: number,
    steppedCount: number,
  ): void => {
    for (let position = firstPosition; position < cycleLengths.length; position++, runLength++) {
      const classId = classList[position]!;
      if (
        position === 0 ||
        classId !== classList[position - 1] ||
        cycleLengths[position] !== cycleLengths[position - 1]
      )
        runLength = steppedCount = 0;
      if (classIfTaken[classId]! >= 0 && steppedCount === runLength) {
        nextClasses[position] = classIfTaken[classId]!;
        branch(
          classList,
          slot,
          position + 1,
          addedMessages + cycleLengths[position]!,
          multiplicity,
          runLength + 1,
          steppedCount + 1,
        );
      }
      nextClasses[position] = classIfSkipped[classId]!;
      // k of n identical elements can step in n! / (k! (n - k)!) ways. Each element that does not
      // step contributes one factor.
      multiplicity = (multiplicity * (runLength + 1)) / (runLength + 1 - steppedCount);
    }
    visit(slot, nextClasses, addedMessages, multiplicity);
  };
  return (classList, slot) => branch(classList, slot, 0, 0, 1, 0, 0);
}

/**
 * Counts cluster states by the equivalence classes of their acceptors' local states and by the
 * number of messages sent. Acceptors are interchangeable, so a list of classes is sorted and
 * encoded as one number, which represents all orderings of the list. One list element can stand for
 * a permutation cycle of several acceptors (see cycles.ts).
 */

/**
 * The sizes of the groups of acceptors that must share a local state. Each group is one cycle of an
 * acceptor permutation (see cycles.ts). Equal sizes are adjacent.
 */
export type CycleLengths = readonly number[];

/**
 * A callback for one outcome of delivering a message to some acceptors. `slot` is the offset of the
 * state counts before the delivery. `classes` holds the equivalence classes of the acceptors' new
 * states. `multiplicity` is the number of symmetric ways to reach the outcome.
 */
export type OutcomeVisitor = (
  slot: number,
  classes: Int32Array,
  addedMessages: number,
  multiplicity: number,
) => void;

export class MultisetCounts {
  private readonly slots = new Map<number, number>();
  /**
   * Histograms of cluster states by number of messages sent, stored consecutively. There is one
   * histogram for each combination of acceptor states, up to equivalence.
   */
  private sums = new Float64Array(0);
  private readonly sortedClassIds: Int32Array;

  /**
   * `classCount` is the number of equivalence classes of acceptor states. `lengthCount` is an
   * exclusive upper bound on the number of messages in a state.
   */
  constructor(
    private readonly cycleLengths: CycleLengths,
    private readonly classCount: number,
    readonly lengthCount: number,
  ) {
    this.sortedClassIds = new Int32Array(cycleLengths.length);
  }

  /**
   * Returns the offset in `sums` of the histogram for `classList`, which holds the equivalence
   * class of each acceptor's state. Allocates the histogram if needed.
   */
  private histogramOffsetOf(classList: Int32Array): number {
    const { cycleLengths, classCount, lengthCount, slots, sortedClassIds } = this;
    for (let position = 0; position < classList.length; position++) {
      const classId = classList[position]!;
      let index = position;
      for (
        ;
        index > 0 &&
        cycleLengths[index] === cycleLengths[index - 1] &&
        classId < sortedClassIds[index - 1]!;
        index--
      )
        sortedClassIds[index] = sortedClassIds[index - 1]!;
      sortedClassIds[index] = classId;
    }
    let key = 0;
    for (let position = 0; position < classList.length; position++)
      key = key * classCount + sortedClassIds[position]!;
    let slot = slots.get(key);
    if (slot === undefined) {
      slots.set(key, (slot = slots.size * lengthCount));
      if (slot >= this.sums.length) {
        const enlargedSums = new Float64Array(Math.max(16 * lengthCount, 2 * this.sums.length));
        enlargedSums.set(this.sums);
        this.sums = enlargedSums;
      }
    }
    return slot;
  }

  add(classList: Int32Array, messageCount: number, states: number): void {
    const target = this.histogramOffsetOf(classList) + messageCount;
    this.sums[target]! += states;
  }

  /**
   * Adds the histogram at `sourceSlot` of another table to the histogram of `classList`, shifted by
   * `addedMessages` and multiplied by `multiplicity`.
   */
  addHistogramFrom(
    source: MultisetCounts,
    sourceSlot: number,
    classList: Int32Array,
    addedMessages: number,
    multiplicity: number,
  ): void {
    const target = this.histogramOffsetOf(classList) + addedMessages;
    const { sums } = this;
    const { sums: states, lengthCount } = source;
    for (let length = 0; length < lengthCount; length++)
      sums[target + length]! += states[sourceSlot + length]! * multiplicity;
  }

  /**
   * Calls `visit` for each stored histogram, with the equivalence classes of its acceptor states
   * and with its offset in `sums`.
   */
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
   * Adds the histogram at offset `slot` to the histogram `states`, shifted by `extraMessages`.
   * Returns the number of states added.
   */
  addToHistogram(states: Float64Array, slot: number, extraMessages: number): number {
    const { sums, lengthCount } = this;
    let slotTotal = 0;
    for (let messageCount = 0; messageCount < lengthCount; messageCount++) {
      states[extraMessages + messageCount]! += sums[slot + messageCount]!;
      slotTotal += sums[slot + messageCount]!;
    }
    return slotTotal;
  }

  /** The approximate memory use, in bytes. */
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
 * Returns a function that enumerates the ways to deliver one message to a subset of the acceptors,
 * and calls `visit` with each outcome.
 */
export function createStageBrancher(
  cycleLengths: CycleLengths,
  classIfSkipped: readonly number[],
  classIfTaken: readonly number[],
  visit: OutcomeVisitor,
): (classList: Int32Array, slot: number) => void {
  const nextClasses = new Int32Array(cycleLengths.length);
  /**
   * Recursively chooses which acceptors receive the message. `runLength` counts the preceding
   * acceptors that are in an equivalent state, and `steppedCount` counts how many of those receive
   * the message. To avoid symmetric duplicates, the receivers always come first among equivalent
   * acceptors.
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
      // There are n! / (k! (n - k)!) ways to choose which k of n identical acceptors receive the
      // message. Each acceptor that does not receive it contributes one factor of this binomial
      // coefficient.
      multiplicity = (multiplicity * (runLength + 1)) / (runLength + 1 - steppedCount);
    }
    visit(slot, nextClasses, addedMessages, multiplicity);
  };
  return (classList, slot) => branch(classList, slot, 0, 0, 1, 0, 0);
}

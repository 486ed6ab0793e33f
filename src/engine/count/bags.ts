/**
 * How many states there are, by which classes their acceptors are in and by how much was said. Acceptors may be exchanged, so classes are
 * kept in order; a *bag* is such a list of them as one number, and stands for all its orders. Some count for several: see cycles.ts.
 */

/** The parts of a cluster that go together: how many acceptors each is. Equal ones follow each other. */
export type Weights = readonly number[];

/** A way in which a step leads from the list of classes in a slot to another: how many messages it adds, and for how many orders it stands. */
export type Visit = (slot: number, classes: Int32Array, said: number, ways: number) => void;

export class Bags {
  private readonly slots = new Map<number, number>();
  /** For each slot the states by how much was said. */
  private sums = new Float64Array(0);
  private readonly sorted: Int32Array;

  /** `classes`: how many there are; `lengths`: no more can be said. */
  constructor(
    private readonly weights: Weights,
    private readonly classes: number,
    readonly lengths: number,
  ) {
    this.sorted = new Int32Array(weights.length);
  }

  /** The states of this list, to be added to. */
  private slotOf(list: Int32Array): number {
    const { weights, classes, lengths, slots, sorted } = this;
    for (let part = 0; part < list.length; part++) {
      const one = list[part]!;
      let at = part;
      for (; at > 0 && weights[at] === weights[at - 1] && one < sorted[at - 1]!; at--)
        sorted[at] = sorted[at - 1]!;
      sorted[at] = one;
    }
    let key = 0;
    for (let part = 0; part < list.length; part++) key = key * classes + sorted[part]!;
    let slot = slots.get(key);
    if (slot === undefined) {
      slots.set(key, (slot = slots.size * lengths));
      if (slot >= this.sums.length) {
        const more = new Float64Array(Math.max(16 * lengths, 2 * this.sums.length));
        more.set(this.sums);
        this.sums = more;
      }
    }
    return slot;
  }

  add(list: Int32Array, said: number, states: number): void {
    const to = this.slotOf(list) + said;
    this.sums[to]! += states;
  }

  /** Adds the states of a bag of others, after so much more was said in so many ways. */
  addFrom(others: Bags, from: number, list: Int32Array, said: number, ways: number): void {
    const to = this.slotOf(list) + said;
    const { sums } = this;
    const { sums: states, lengths } = others;
    for (let length = 0; length < lengths; length++)
      sums[to + length]! += states[from + length]! * ways;
  }

  /** Calls back with each list of classes, and the slot of its states. */
  forEach(visit: (list: Int32Array, slot: number) => void): void {
    const list = new Int32Array(this.weights.length);
    this.slots.forEach((slot, key) => {
      let rest = key;
      for (let part = list.length - 1; part >= 0; part--) {
        list[part] = rest % this.classes;
        rest = Math.floor(rest / this.classes);
      }
      visit(list, slot);
    });
  }

  /** Adds the states of a slot to others, by how much was said, and so much more; returns how many they are. */
  addTo(states: Float64Array, slot: number, more: number): number {
    const { sums, lengths } = this;
    let all = 0;
    for (let said = 0; said < lengths; said++) {
      states[more + said]! += sums[slot + said]!;
      all += sums[slot + said]!;
    }
    return all;
  }

  /** Memory, more or less. */
  get bytes(): number {
    return this.sums.byteLength + this.slots.size * 32;
  }

  get total(): number {
    let total = 0;
    for (let at = 0; at < this.slots.size * this.lengths; at++) total += this.sums[at]!;
    return total;
  }
}

/** Makes what visits, for a list of classes, all ways in which some of its acceptors take a step and the others do not. */
export function branching(
  weights: Weights,
  stays: readonly number[],
  takes: readonly number[],
  visit: Visit,
): (list: Int32Array, slot: number) => void {
  const after = new Int32Array(weights.length);
  /** `taken`: how many before this part, in the same class, take the step: those that do come first. */
  const go = (
    list: Int32Array,
    slot: number,
    first: number,
    said: number,
    ways: number,
    run: number,
    taken: number,
  ): void => {
    for (let part = first; part < weights.length; part++, run++) {
      const one = list[part]!;
      if (part === 0 || one !== list[part - 1] || weights[part] !== weights[part - 1])
        run = taken = 0;
      if (takes[one]! >= 0 && taken === run) {
        after[part] = takes[one]!;
        go(list, slot, part + 1, said + weights[part]!, ways, run + 1, taken + 1);
      }
      after[part] = stays[one]!;
      // Of n alike, k can take the step in n! / (k! (n - k)!) ways: one factor for each that does not.
      ways = (ways * (run + 1)) / (run + 1 - taken);
    }
    visit(slot, after, said, ways);
  };
  return (list, slot) => go(list, slot, 0, 0, 1, 0, 0);
}

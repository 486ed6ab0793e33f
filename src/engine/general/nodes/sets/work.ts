/** Estimates the cost of both searches without a clock, so that all machines take the same turns. */

/** Multiples of the time to process one edge of a diagram, measured on the benchmark's models. */
export const COSTS = {
  /** Applying an operation to a set, or expanding a cell, apart from the edges. */
  operation: 8,
  /** Translating a handler's result, or an inbox, for the sets. */
  translation: 30,
  /** Running a handler or a property. */
  call: 30,
  /** The ordinary search visits states, or classes under symmetry, and learns the moves of views. */
  state: 30,
  class: 80,
  view: 300,
} as const;

/** A few milliseconds. */
const SLICE = 30_000;

export class WorkMeter {
  work = 0;
  private sliceEnd = SLICE;

  /** True once for each slice of work. */
  shouldYield(): boolean {
    if (this.work < this.sliceEnd) return false;
    this.sliceEnd = this.work + SLICE;
    return true;
  }
}

/** Records the step by which a thread first reached each of its states. */

import { IntList } from '../tables.js';

const CHUNK_BITS = 12;
const CHUNK_LENGTH = 1 << CHUNK_BITS;

/** A list of integers. It stores each full chunk as offsets from its minimum, in few bytes. */
class PackedList {
  length = 0;
  bytes = 0;
  private readonly tail = new Int32Array(CHUNK_LENGTH);
  private readonly chunks: { minimum: number; offsets: ArrayLike<number> }[] = [];

  push(value: number): void {
    const position = this.length++ & (CHUNK_LENGTH - 1);
    this.tail[position] = value;
    if (position === CHUNK_LENGTH - 1) this.packTail();
  }

  at(index: number): number {
    const position = index & (CHUNK_LENGTH - 1);
    if (index >>> CHUNK_BITS === this.chunks.length) return this.tail[position]!;
    const { minimum, offsets } = this.chunks[index >>> CHUNK_BITS]!;
    return minimum + offsets[position]!;
  }

  private packTail(): void {
    const { tail } = this;
    let minimum = tail[0]!;
    for (let index = 1; index < CHUNK_LENGTH; index++) minimum = Math.min(minimum, tail[index]!);
    let bits = 0;
    for (let index = 0; index < CHUNK_LENGTH; index++) bits |= tail[index]! -= minimum;
    const Offsets = bits >>> 8 === 0 ? Uint8Array : bits >>> 16 === 0 ? Uint16Array : Uint32Array;
    const offsets = new Offsets(tail);
    this.chunks.push({ minimum, offsets });
    this.bytes += offsets.byteLength;
  }
}

/**
 * Paths of equal length from the initial state, as pairs of a position in the path and a step index.
 * A path omits the steps that it shares with the path before it.
 */
export type StepPaths = Int32Array;

/**
 * The thread's own states are numbered from 0 in the order of its queue. The ancestors of states
 * that it took over from other threads have negative numbers.
 */
export class SearchTree {
  private readonly parents = new PackedList();
  private readonly steps = new PackedList();
  private readonly ancestorParents = new PackedList();
  private readonly ancestorSteps = new PackedList();

  get size(): number {
    return this.parents.length;
  }

  get bytes(): number {
    const ancestorBytes = this.ancestorParents.bytes + this.ancestorSteps.bytes;
    return this.parents.bytes + this.steps.bytes + ancestorBytes;
  }

  add(parent: number, stepIndex: number): void {
    this.parents.push(parent);
    this.steps.push(stepIndex);
  }

  /** Returns the ancestor's number. */
  addAncestor(parent: number, stepIndex: number): number {
    this.ancestorParents.push(parent);
    this.ancestorSteps.push(stepIndex);
    return -this.ancestorSteps.length;
  }

  /** Returns the indices of the `length` steps that lead from the initial state to `state`. */
  stepIndicesTo(state: number, length: number): number[] {
    return [...this.pathsTo([state], length)].filter((_, index) => index % 2 === 1);
  }

  /** Returns the paths to distinct states that are `length` steps from the initial state. */
  pathsTo(states: Iterable<number>, length: number): StepPaths {
    // The paths to a wide level could fill the JavaScript heap between two checks of its limit.
    const pairs = new IntList();
    const path = new Int32Array(length).fill(this.size);
    for (let state of states) {
      let position = length;
      while (position > 0 && path[position - 1] !== state) {
        path[--position] = state;
        state = state < 0 ? this.ancestorParents.at(~state) : this.parents.at(state);
      }
      for (; position < length; position++) pairs.push(position, this.stepTo(path[position]!));
    }
    return pairs.items.slice(0, pairs.length);
  }

  private stepTo(state: number): number {
    return state < 0 ? this.ancestorSteps.at(~state) : this.steps.at(state);
  }
}

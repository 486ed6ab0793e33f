/**
 * Sets of integer vectors, as multi-valued decision diagrams. Each position of the vectors is a
 * *level*. A diagram has an edge for each value at its level, whose *child* is the set of the
 * remainders. Equal sets are the same number. diagrams.test.ts compares them with lists of vectors.
 */

import { ABSENT } from '../../tables.js';
import type { WorkMeter } from './work.js';

/** `EMPTY`, `UNIT`, or an offset in `Diagrams.words`. */
export type Diagram = number;
export const EMPTY: Diagram = 0;
/** The set that holds only the vector without levels. */
export const UNIT: Diagram = 1;

/** The columns of a diagram. Its edges are pairs of a value and a child, sorted by value. */
export const LEVEL = 0;
export const END = 1;
const ROUGH_SIZE = 2;
export const EDGES = 3;

const FIRST_DIAGRAM = 2;
/** The level of a plain set of numbers. */
const NO_LEVEL = -1;
const AFTER_ALL_VALUES = 2 ** 30 - 1;
const CACHE_ENTRY_WORDS = 3;
const WORDS_PER_CACHE_ENTRY = 8;
/** Each diagram has at least five words, so the hash table stays less than half full. */
const WORDS_PER_SLOT = 2;
const INITIAL_WORDS = 1 << 15;

/** A function of the values of some levels. It must not change, because results are cached. */
export interface ByLevel<T> {
  readonly key: number;
  /** Ends with the last level that has a function. */
  readonly at: readonly (((value: number) => T) | undefined)[];
}

/** Replaces the values at one level and further down. An image of `ABSENT` removes the vector. */
export interface Edit {
  readonly key: number;
  readonly level: number;
  readonly imageOf: (value: number) => number;
  readonly next: Edit | undefined;
}

function hashOf(level: number, words: Int32Array, start: number, end: number): number {
  let hash = level;
  for (let index = start; index < end; index++) {
    hash = Math.imul(hash ^ words[index]!, 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  return hash & 0x3fffffff;
}

export class Diagrams {
  /** Is replaced when it grows. Diagrams never change, so an old array stays valid for its own. */
  words = new Int32Array(INITIAL_WORDS);
  private floats = new Float32Array(this.words.buffer);
  private wordCount = FIRST_DIAGRAM;
  private slots = new Int32Array(INITIAL_WORDS / WORDS_PER_SLOT);
  /** Holds the latest result for each hash of two operands. Their signs tell the operation. */
  private cache = new Int32Array((INITIAL_WORDS / WORDS_PER_CACHE_ENTRY) * CACHE_ENTRY_WORDS);
  private cacheMask = INITIAL_WORDS / WORDS_PER_CACHE_ENTRY - 1;
  private keyCount = 0;
  /** The edges of the unfinished diagrams. */
  private readonly stack: number[] = [];
  private top = 0;

  constructor(private readonly meter: WorkMeter) {}

  get bytes(): number {
    return this.words.byteLength + this.slots.byteLength + this.cache.byteLength;
  }

  /** Names an operation on one set, for `recall` and `remember`. */
  newKey(): number {
    return -++this.keyCount;
  }

  byLevel<T>(functions: readonly (readonly [level: number, (value: number) => T])[]): ByLevel<T> {
    const byIndex = new Map(functions);
    const length = Math.max(-1, ...byIndex.keys()) + 1;
    return { key: this.newKey(), at: Array.from({ length }, (_, level) => byIndex.get(level)) };
  }

  /** Returns `ABSENT` if the result is unknown or forgotten. */
  recall(first: number, second: number): Diagram {
    const { cache } = this;
    const entry = this.entryOf(first, second);
    return cache[entry] === first && cache[entry + 1] === second ? cache[entry + 2]! : ABSENT;
  }

  remember(first: number, second: number, result: Diagram): Diagram {
    const { cache } = this;
    const entry = this.entryOf(first, second);
    cache[entry] = first;
    cache[entry + 1] = second;
    return (cache[entry + 2] = result);
  }

  /** Begins a diagram. Pass the result to `addEdge` and `finish`, and do not yield in between. */
  begin(): number {
    return this.top;
  }

  /** Unites the children of equal values. Is fastest if the values ascend. */
  addEdge(start: number, value: number, child: Diagram): void {
    if (child === EMPTY) return;
    const { stack, top } = this;
    let place = top;
    while (place > start && stack[place - 2]! > value) place -= 2;
    this.meter.work += (top - place) >> 4;
    if (place > start && stack[place - 2] === value) {
      stack[place - 1] = this.union(stack[place - 1]!, child);
      return;
    }
    this.push(value, child);
    for (let index = top - 1; index >= place; index--) stack[index + 2] = stack[index]!;
    stack[place] = value;
    stack[place + 1] = child;
  }

  finish(start: number, level: number): Diagram {
    const length = this.top - start;
    this.meter.work += 2 + (length >> 1);
    if (length === 0) return EMPTY;
    this.top = start;
    const set = this.wordCount;
    const end = set + EDGES + length;
    while (end > this.words.length) this.grow();
    const { words, stack } = this;
    words[set + LEVEL] = level;
    words[set + END] = end;
    for (let index = 0; index < length; index++) words[set + EDGES + index] = stack[start + index]!;
    const known = this.intern(set);
    if (known === set) this.wordCount = end;
    return known;
  }

  /** The vectors that begin with the value and go on as in `child`. */
  prefixed(level: number, value: number, child: Diagram): Diagram {
    const start = this.begin();
    this.addEdge(start, value, child);
    return this.finish(start, level);
  }

  setOfNumbers(numbers: readonly number[]): Diagram {
    const start = this.begin();
    for (const number of numbers) this.addEdge(start, number, UNIT);
    return this.finish(start, NO_LEVEL);
  }

  numbersIn(set: Diagram): number[] {
    const { words } = this;
    const numbers: number[] = [];
    for (let edge = set + EDGES; edge < words[set + END]!; edge += 2) numbers.push(words[edge]!);
    return numbers;
  }

  union(first: Diagram, second: Diagram): Diagram {
    if (first === second || second === EMPTY) return first;
    if (first === EMPTY) return second;
    return first < second ? this.merge(first, second) : this.merge(second, first);
  }

  difference(set: Diagram, removed: Diagram): Diagram {
    if (set === removed || set === EMPTY) return EMPTY;
    if (removed === EMPTY) return set;
    const known = this.recall(-set, removed);
    if (known !== ABSENT) return known;
    const { words, top: start } = this;
    for (let edge = set + EDGES; edge < words[set + END]!; edge += 2) {
      const value = words[edge]!;
      this.addEdge(start, value, this.difference(words[edge + 1]!, this.childOf(removed, value)));
    }
    return this.remember(-set, removed, this.finish(start, words[set + LEVEL]!));
  }

  /** The vectors that agree with one of `guard`, which may lack some of their levels. */
  restrict(set: Diagram, guard: Diagram): Diagram {
    if (set === EMPTY || guard === EMPTY) return EMPTY;
    if (guard === UNIT) return set;
    const known = this.recall(-set, -guard);
    if (known !== ABSENT) return known;
    const { words, top: start } = this;
    const level = words[set + LEVEL]!;
    for (let edge = set + EDGES; edge < words[set + END]!; edge += 2) {
      const rest = level === words[guard + LEVEL] ? this.childOf(guard, words[edge]!) : guard;
      this.addEdge(start, words[edge]!, this.restrict(words[edge + 1]!, rest));
    }
    return this.remember(-set, -guard, this.finish(start, level));
  }

  rewrite(set: Diagram, edit: Edit | undefined): Diagram {
    if (edit === undefined) return set;
    const known = this.recall(set, edit.key);
    if (known !== ABSENT) return known;
    const { words, top: start } = this;
    const level = words[set + LEVEL]!;
    const isHere = level === edit.level;
    for (let edge = set + EDGES; edge < words[set + END]!; edge += 2) {
      const value = isHere ? edit.imageOf(words[edge]!) : words[edge]!;
      if (value !== ABSENT)
        this.addEdge(start, value, this.rewrite(words[edge + 1]!, isHere ? edit.next : edit));
    }
    return this.remember(set, edit.key, this.finish(start, level));
  }

  /** Replaces the values at some levels, and removes the other levels. */
  project(set: Diagram, images: ByLevel<number>): Diagram {
    if (set <= UNIT) return set;
    const { words, top: start } = this;
    const level = words[set + LEVEL]!;
    if (level >= images.at.length) return UNIT;
    const known = this.recall(set, images.key);
    if (known !== ABSENT) return known;
    const imageOf = images.at[level];
    let children = EMPTY;
    for (let edge = set + EDGES; edge < words[set + END]!; edge += 2) {
      const child = this.project(words[edge + 1]!, images);
      if (imageOf === undefined) children = this.union(children, child);
      else this.addEdge(start, imageOf(words[edge]!), child);
      this.meter.work++;
    }
    return this.remember(set, images.key, imageOf ? this.finish(start, level) : children);
  }

  /** Unites the sets that belong to the values which occur at some levels. */
  collect(set: Diagram, parts: ByLevel<Diagram>): Diagram {
    const { words } = this;
    const level = words[set + LEVEL]!;
    if (set <= UNIT || level >= parts.at.length) return EMPTY;
    const known = this.recall(set, parts.key);
    if (known !== ABSENT) return known;
    const partOf = parts.at[level];
    let all = EMPTY;
    for (let edge = set + EDGES; edge < words[set + END]!; edge += 2) {
      all = this.union(all, this.collect(words[edge + 1]!, parts));
      if (partOf !== undefined) all = this.union(all, partOf(words[edge]!));
      this.meter.work++;
    }
    return this.remember(set, parts.key, all);
  }

  /** Writes each vector in turn into `row`, by level. */
  *vectorsOf(set: Diagram, row: Int32Array): Generator<Int32Array, void> {
    if (set === UNIT) yield row;
    if (set <= UNIT) return;
    const { words } = this;
    for (let edge = set + EDGES; edge < words[set + END]!; edge += 2) {
      row[words[set + LEVEL]!] = words[edge]!;
      if (words[edge + 1] === UNIT) yield row;
      else yield* this.vectorsOf(words[edge + 1]!, row);
    }
  }

  /** Returns the vector with the least sum of costs, which must be finite. */
  cheapestVectorOf(root: Diagram, costOf: (level: number, value: number) => number): Int32Array {
    const { words } = this;
    const choices = new Map([[UNIT, { cost: 0, edge: ABSENT }]]);
    const choose = (set: Diagram): { cost: number; edge: number } => {
      let best = choices.get(set);
      if (best !== undefined) return best;
      best = { cost: Infinity, edge: ABSENT };
      for (let edge = set + EDGES; edge < words[set + END]!; edge += 2) {
        let cost = costOf(words[set + LEVEL]!, words[edge]!);
        if (cost < best.cost) cost += choose(words[edge + 1]!).cost;
        if (cost < best.cost) best = { cost, edge };
      }
      choices.set(set, best);
      return best;
    };
    const vector: number[] = [];
    for (let { edge } = choose(root); edge !== ABSENT; { edge } = choose(words[edge + 1]!))
      vector.push(words[edge]!);
    return Int32Array.from(vector);
  }

  /** Is exact up to `Number.MAX_SAFE_INTEGER`. */
  sizeOf(set: Diagram, sizes = new Map<Diagram, number>()): number {
    let size = set <= UNIT ? set : sizes.get(set);
    if (size !== undefined) return size;
    size = 0;
    const { words } = this;
    for (let edge = set + EDGES; edge < words[set + END]!; edge += 2)
      size += this.sizeOf(words[edge + 1]!, sizes);
    sizes.set(set, size);
    return size;
  }

  /** Has seven correct digits, and is stored, so that asking often costs little. */
  roughSizeOf(set: Diagram): number {
    if (set <= UNIT) return set;
    const { words, floats } = this;
    if (floats[set + ROUGH_SIZE] === 0)
      for (let edge = set + EDGES; edge < words[set + END]!; edge += 2)
        floats[set + ROUGH_SIZE]! += this.roughSizeOf(words[edge + 1]!);
    return floats[set + ROUGH_SIZE]!;
  }

  private merge(first: Diagram, second: Diagram): Diagram {
    const known = this.recall(first, second);
    if (known !== ABSENT) return known;
    const { words, top: start } = this;
    const leftEnd = words[first + END]!;
    const rightEnd = words[second + END]!;
    for (let left = first + EDGES, right = second + EDGES; left < leftEnd || right < rightEnd;) {
      const leftValue = left < leftEnd ? words[left]! : AFTER_ALL_VALUES;
      const rightValue = right < rightEnd ? words[right]! : AFTER_ALL_VALUES;
      const leftChild = leftValue <= rightValue ? words[left + 1]! : EMPTY;
      const rightChild = rightValue <= leftValue ? words[right + 1]! : EMPTY;
      this.push(Math.min(leftValue, rightValue), this.union(leftChild, rightChild));
      if (leftChild !== EMPTY) left += 2;
      if (rightChild !== EMPTY) right += 2;
    }
    return this.remember(first, second, this.finish(start, words[first + LEVEL]!));
  }

  private childOf(set: Diagram, value: number): Diagram {
    const { words } = this;
    for (let low = set + EDGES, high = words[set + END]!; low < high;) {
      const edge = low + 2 * ((high - low) >> 2);
      if (words[edge] === value) return words[edge + 1]!;
      if (words[edge]! < value) low = edge + 2;
      else high = edge;
    }
    return EMPTY;
  }

  private push(value: number, child: Diagram): void {
    this.stack[this.top++] = value;
    this.stack[this.top++] = child;
  }

  private entryOf(first: number, second: number): number {
    const hash = Math.imul(Math.imul(first, 0x9e3779b1) ^ second, 0x85ebca6b);
    return ((hash ^ (hash >>> 15)) & this.cacheMask) * CACHE_ENTRY_WORDS;
  }

  /** Returns the diagram in the hash table that equals this one, which it adds if there is none. */
  private intern(set: Diagram): Diagram {
    const { words, slots } = this;
    const level = words[set + LEVEL]!;
    const length = words[set + END]! - set;
    const mask = slots.length - 1;
    let slot = hashOf(level, words, set + EDGES, set + length) & mask;
    for (; slots[slot] !== EMPTY; slot = (slot + 1) & mask) {
      const other = slots[slot]!;
      if (words[other + LEVEL] !== level || words[other + END]! - other !== length) continue;
      let index = EDGES;
      while (index < length && words[other + index] === words[set + index]) index++;
      if (index === length) return other;
    }
    words[set + ROUGH_SIZE] = 0;
    return (slots[slot] = set);
  }

  private grow(): void {
    const { words, cache } = this;
    this.words = new Int32Array(2 * words.length);
    this.words.set(words);
    this.floats = new Float32Array(this.words.buffer);
    const slots = (this.slots = new Int32Array(2 * this.slots.length));
    const mask = slots.length - 1;
    for (let set = FIRST_DIAGRAM; set < this.wordCount; set = words[set + END]!) {
      let slot = hashOf(words[set + LEVEL]!, words, set + EDGES, words[set + END]!) & mask;
      while (slots[slot] !== EMPTY) slot = (slot + 1) & mask;
      slots[slot] = set;
    }
    // An entry now belongs at its old place in one of the two halves.
    this.cache = new Int32Array(2 * cache.length);
    this.cache.set(cache);
    this.cache.set(cache, cache.length);
    this.cacheMask = 2 * this.cacheMask + 1;
  }
}

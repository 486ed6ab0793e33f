/**
 * Which states of a line were reached is its *shape*: a set of rows of the first seat. A sheet has many lines and few
 * shapes, so whatever follows from the shape alone is worked out once for all lines that have it.
 */
import { readBits } from './bits.js';
import { lowestBit } from '../space/inputs.js';
import type { RowFacts } from './pass-tables.js';

export interface Shape {
  /** Bit i stands for row `first` + i: those that were found, and the same with those that the first seat's own steps lead to. */
  readonly first: number;
  readonly found: Uint32Array;
  readonly rows: Uint32Array;
  /** How many rows a line has that can have this shape. */
  readonly width: number;
  /** Rows beyond the line: where acceptors may be exchanged, the first overtakes the second there. */
  readonly beyond: readonly number[];
  /** How many rows are in it; and how many of them go with each number of messages that the first seat has said, from `said` on. */
  readonly size: number;
  readonly said: number;
  readonly states: readonly number[];
  /** Rows alike, three numbers each: messages that the first seat has said, its steps, and how many there are. */
  readonly steps: readonly number[];
  /** What the first seat has voted for in some row, and what it has settled in every one. */
  readonly votes: number;
  readonly settled: number;
  /** A step from one of the rows breaks a step invariant. */
  readonly isBroken: boolean;
  /** To be counted: lines, by what all other seats have said. */
  readonly lines: number[];
}

/** Words of one piece of memory, which many sets share. */
const PIECE = 1 << 12;

export class Shapes {
  private piece = new Uint32Array(0);
  private readonly byHash = new Map<number, Shape[]>();
  private readonly line: Uint32Array;
  private last: Shape | null = null;

  /** `facts`: of the first seat; `lengths`: how many lengths of runs there are. */
  constructor(
    private readonly facts: RowFacts,
    private readonly lengths: number,
  ) {
    this.line = new Uint32Array((facts.entry.length >>> 5) + 1);
  }

  /** The shape of the line that begins at number `start`, of so many states, none of which is in it before row `first`. */
  at(bits: Uint32Array, start: number, width: number, first: number): Shape {
    const words = (width - first + 31) >>> 5;
    readBits(bits, start + first, width - first, this.line);
    if (this.last !== null && this.isLine(this.last, width, first)) return this.last;
    let hash = width * 0x10001 + first;
    for (let word = 0; word < words; word++)
      hash = Math.imul(hash ^ this.line[word]!, 0x9e3779b1) ^ (hash >>> 15);
    const alike = this.byHash.get(hash);
    const known = alike?.find((shape) => this.isLine(shape, width, first));
    this.last = known ?? this.shapeOf(this.copy(this.line, words), width, first);
    if (alike === undefined) this.byHash.set(hash, [this.last]);
    else if (known === undefined) alike.push(this.last);
    return this.last;
  }

  all(): Shape[] {
    return [...this.byHash.values()].flat();
  }

  private isLine(
    { found, width, first }: Shape,
    wantedWidth: number,
    wantedFirst: number,
  ): boolean {
    if (width !== wantedWidth || first !== wantedFirst) return false;
    for (let word = 0; word < found.length; word++)
      if (found[word] !== this.line[word]) return false;
    return true;
  }

  private copy(words: Uint32Array, count: number): Uint32Array {
    if (this.piece.length < count) this.piece = new Uint32Array(Math.max(PIECE, count));
    const copy = this.piece.subarray(0, count);
    this.piece = this.piece.subarray(count);
    for (let word = 0; word < count; word++) copy[word] = words[word]!;
    return copy;
  }

  private shapeOf(found: Uint32Array, width: number, first: number): Shape {
    const { from, to, said, votes, settled, broken } = this.facts;
    let rows = found;
    const beyond: number[] = [];
    const states: number[] = [];
    const steps: number[] = [];
    let size = 0;
    let least = 0;
    let cast = 0;
    let agreed = -1;
    let isBroken = false;
    for (let bit = 0; bit < width - first; bit++) {
      const rest = rows[bit >>> 5]! >> (bit & 31);
      if (rest === 0) {
        bit |= 31;
        continue;
      }
      bit += lowestBit(rest);
      const row = first + bit;
      if (size++ === 0) least = said[row]!;
      while (states.length <= said[row]! - least) states.push(0);
      states[said[row]! - least]!++;
      let alike = 0;
      while (
        alike < steps.length &&
        (steps[alike] !== said[row] || steps[alike + 1] !== from[row + 1]! - from[row]!)
      )
        alike += 3;
      if (alike === steps.length) steps.push(said[row]!, from[row + 1]! - from[row]!, 0);
      steps[alike + 2]!++;
      cast |= votes[row]!;
      agreed &= settled[row]!;
      isBroken ||= broken[row] !== 0;
      for (let step = from[row]!; step < from[row + 1]!; step++) {
        const next = to[step]! - first;
        // Steps lead to higher rows.
        if (next >= width - first) {
          if (!beyond.includes(next + first)) beyond.push(next + first);
        } else if (((rows[next >>> 5]! >>> (next & 31)) & 1) === 0) {
          if (rows === found) rows = this.copy(found, found.length);
          rows[next >>> 5]! |= 1 << (next & 31);
        }
      }
    }
    return {
      first,
      found,
      rows,
      width,
      beyond,
      size,
      said: least,
      states,
      steps,
      votes: cast,
      settled: agreed,
      isBroken,
      lines: new Array<number>(this.lengths).fill(0),
    };
  }
}

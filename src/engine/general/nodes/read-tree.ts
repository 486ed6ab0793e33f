/**
 * Memoises a predicate by the inputs that it reads. A deterministic predicate that has read the same
 * values so far must read the same input next, or return the same answer. Its evaluations therefore
 * form a decision tree, and no declaration of what it reads has to be trusted.
 */

import { notDeterministic } from '../properties.js';
import { ABSENT, IntList, PairMap } from '../tables.js';

const FALSE_LEAF = -2;
const TRUE_LEAF = -3;
/** A predicate that reads the whole state would otherwise need memory for every state. */
const MAX_EDGES = 1 << 18;
/** A branch stores its children for this many smallest value ids, which saves hashing them. */
const INLINE_CHILDREN = 7;
const NO_CHILDREN = Array.from({ length: INLINE_CHILDREN }, () => ABSENT);

export interface NumberedInputs {
  /** Returns the id of the input's current value. Equal ids mean equal values. */
  valueIdOf(input: number): number;
}

export class ReadTree {
  /**
   * Each branch is the input that it reads, followed by its inline children; its id is its offset.
   * Branch 0 reads nothing, and its only child is the root.
   */
  private readonly branches = new IntList();
  private readonly otherChildren = new PairMap();
  private edgeCount = 0;

  constructor(
    private readonly name: string,
    private readonly current: NumberedInputs,
  ) {
    this.clear();
  }

  get bytes(): number {
    return this.otherChildren.bytes + this.branches.items.byteLength;
  }

  /** Returns the answer for the current inputs, if it is known. */
  lookUp(): boolean | undefined {
    const branches = this.branches.items;
    let branch = this.childOf(0, 0);
    while (branch > 0) branch = this.childOf(branch, this.current.valueIdOf(branches[branch]!));
    return branch === ABSENT ? undefined : branch === TRUE_LEAF;
  }

  /** Like `lookUp`, but appends the inputs on the way to `reads`. */
  trace(reads: number[]): boolean | undefined {
    const branches = this.branches.items;
    let branch = this.childOf(0, 0);
    for (; branch > 0; branch = this.childOf(branch, this.current.valueIdOf(branches[branch]!)))
      reads.push(branches[branch]!);
    return branch === ABSENT ? undefined : branch === TRUE_LEAF;
  }

  /** Records an evaluation on the current inputs. `reads` is in the order of first reading. */
  record(reads: Iterable<number>, answer: boolean): void {
    if (this.edgeCount >= MAX_EDGES) this.clear();
    let [branch, value] = [0, 0];
    for (const input of reads) {
      if (this.childOf(branch, value) === ABSENT) {
        this.addChild(branch, value, this.branches.length);
        this.branches.push(input, ...NO_CHILDREN);
      }
      branch = this.childOf(branch, value);
      if (this.branches.items[branch] !== input) this.refuse();
      value = this.current.valueIdOf(input);
    }
    if (this.childOf(branch, value) !== ABSENT) this.refuse();
    this.addChild(branch, value, answer ? TRUE_LEAF : FALSE_LEAF);
  }

  private childOf(branch: number, value: number): number {
    return value < INLINE_CHILDREN
      ? this.branches.items[branch + 1 + value]!
      : this.otherChildren.get(branch, value);
  }

  private addChild(branch: number, value: number, child: number): void {
    if (value < INLINE_CHILDREN) this.branches.items[branch + 1 + value] = child;
    else this.otherChildren.add(branch, value, child);
    this.edgeCount++;
  }

  clear(): void {
    this.otherChildren.clear();
    this.branches.length = 0;
    this.branches.push(ABSENT, ...NO_CHILDREN);
    this.edgeCount = 0;
  }

  private refuse(): never {
    throw notDeterministic(`Property ${this.name} behaved differently on equal values`);
  }
}

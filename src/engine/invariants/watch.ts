/**
 * Monitors the properties during an exploration: tracks which have no finding yet, and where each
 * was first violated or, for a possibility, reached.
 */
import type { Property } from '../../../model/properties/properties.js';
import type { Check } from './invariants.js';
import {
  ALWAYS,
  allHold,
  isAnsweredTogether,
  mark,
  noMarks,
  monitorChecksOf,
} from './invariants.js';
import type { Marks, MarksCheck } from './masks.js';
import { lowestBit } from '../space/inputs.js';
import type { Space } from '../space/space.js';

interface MonitoredProperty {
  readonly index: number;
  readonly property: Property;
  readonly check: Check;
  readonly canSkip: MarksCheck;
}

/** Gives lazy access to the packed form of the state that is being checked. */
export interface Seen {
  /** Returns a copy of the packed state. */
  readonly key: () => Uint32Array;
}

export class Watch {
  /**
   * By property index, the finding closest to the start since the last call of `retire`. Ties go to
   * the largest state, so every strategy finds the same one, and its run is more often in ballot
   * order.
   */
  readonly found: Map<number, Uint32Array> = new Map<number, Uint32Array>();
  /** By property index, the number of actions from the start to its finding, or Infinity. */
  readonly lengths: Float64Array;
  /** The properties that the combined check covers. The others are in `individualProperties`. */
  private joint: MonitoredProperty[];
  private single: MonitoredProperty[];
  /** The largest run length at which a finding for the group can still matter. */
  private jointUpTo = Infinity;
  private singleUpTo = Infinity;
  private readonly together: MarksCheck;
  private readonly marks: Marks;
  private readonly rows: Int32Array;
  /** Maps the index of each pending step invariant in the space to its property index. */
  private readonly openSteps: Map<number, number>;

  constructor(
    private readonly space: Space,
    readonly properties: readonly Property[],
  ) {
    const monitored = properties.flatMap((property, index) =>
      property.kind === 'step' ? [] : [{ index, property, ...monitorChecksOf(space, property) }],
    );
    this.lengths = new Float64Array(properties.length).fill(Infinity);
    this.joint = monitored.filter(({ property }) => isAnsweredTogether(space, property));
    this.single = monitored.filter(
      (candidate) => !this.joint.includes(candidate) && candidate.check !== ALWAYS,
    );
    this.together = allHold(space);
    this.marks = noMarks(space);
    this.rows = new Int32Array(space.tables.length);
    this.openSteps = new Map(
      space.steps.flatMap(({ name }, invariantIndex) =>
        properties.flatMap((property, index) =>
          property.name === name ? [[invariantIndex, index] as const] : [],
        ),
      ),
    );
    this.limit();
  }

  /**
   * Returns true if a group of states needs no individual checks. The states differ only in
   * `acceptor`: `votes` is the union of its votes in them, and `settled` the intersection of its
   * settled masks. `length` is the shortest distance to any of them.
   */
  isFine(
    sentMessages: number,
    entries: Int32Array,
    acceptor: number,
    votes: number,
    settled: number,
    length: number,
  ): boolean {
    mark(this.space, entries, this.marks);
    this.marks.votes[acceptor] = votes;
    this.marks.settled[acceptor] = settled;
    for (const candidate of this.single)
      if (length <= this.lengths[candidate.index]! && !candidate.canSkip(sentMessages, this.marks))
        return false;
    return length > this.jointUpTo || this.together(sentMessages, this.marks);
  }

  /** Checks a new state that is `length` actions from the start. */
  look(sentMessages: number, entries: Int32Array, length: number, currentState: Seen): void {
    const passesCombinedCheck =
      length > this.jointUpTo || this.together(sentMessages, mark(this.space, entries, this.marks));
    if (passesCombinedCheck && length > this.singleUpTo) return;
    const { row } = this.space.blocks;
    for (let acceptor = 0; acceptor < entries.length; acceptor++)
      this.rows[acceptor] = row[entries[acceptor]!]!;
    if (!passesCombinedCheck) this.ask(this.joint, sentMessages, length, currentState);
    this.ask(this.single, sentMessages, length, currentState);
  }

  private ask(
    monitored: readonly MonitoredProperty[],
    sentMessages: number,
    length: number,
    currentState: Seen,
  ): void {
    for (const { index, property, check } of monitored) {
      if (
        length <= this.lengths[index]! &&
        check(sentMessages, this.rows) === (property.kind === 'possibility')
      )
        this.note(index, length, currentState);
    }
  }

  /**
   * Records the violations of step invariants by these inputs. `length` includes the violating
   * step.
   */
  lookAtSteps(
    acceptor: number,
    row: number,
    inputs: number,
    length: number,
    currentState: Seen,
  ): void {
    const {
      tables,
      inputs: { actions },
    } = this.space;
    for (; inputs !== 0; inputs &= inputs - 1) {
      const violatedMask = tables[acceptor]!.breaks[row * actions.length + lowestBit(inputs)]!;
      for (const [invariantIndex, index] of this.openSteps)
        if (((violatedMask >>> invariantIndex) & 1) === 1) this.note(index, length, currentState);
    }
  }

  private note(index: number, length: number, currentState: Seen): void {
    if (length > this.lengths[index]!) return;
    const previousKey = this.found.get(index);
    const key = currentState.key();
    if (
      previousKey !== undefined &&
      length === this.lengths[index] &&
      !isAfter(key, 0, previousKey)
    )
      return;
    this.found.set(index, key);
    this.lengths[index] = length;
    this.limit();
  }

  private limit(): void {
    this.jointUpTo = this.longest(this.joint);
    this.singleUpTo = this.longest(this.single);
  }

  private longest(monitored: readonly MonitoredProperty[]): number {
    return monitored.reduce((length, { index }) => Math.max(length, this.lengths[index]!), -1);
  }

  /** Stops monitoring these properties, and clears the current findings. */
  settle(indices: Iterable<number>): void {
    const retired = new Set(indices);
    this.joint = this.joint.filter(({ index }) => !retired.has(index));
    this.single = this.single.filter(({ index }) => !retired.has(index));
    for (const [invariantIndex, index] of this.openSteps)
      if (retired.has(index)) this.openSteps.delete(invariantIndex);
    this.found.clear();
    this.lengths.fill(Infinity);
    this.limit();
  }
}

/** Returns whether the packed state at `offset` is lexicographically greater than `other`. */
export function isAfter(keys: Uint32Array, offset: number, other: Uint32Array): boolean {
  for (let word = 0; word < other.length; word++)
    if (keys[offset + word] !== other[word]) return keys[offset + word]! > other[word]!;
  return false;
}

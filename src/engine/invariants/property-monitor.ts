/**
 * Monitors the properties during an exploration: tracks which have no finding yet, and where each
 * was first violated or, for a possibility, reached.
 */
import type { Property } from '../../../model/properties/properties.js';
import type { StateCheck } from './invariants.js';
import {
  ALWAYS_HOLDS,
  createCombinedCheck,
  isInCombinedCheck,
  loadAcceptorMasks,
  createAcceptorMasks,
  monitorChecksOf,
} from './invariants.js';
import type { AcceptorMasks, MaskCheck } from './masks.js';
import { lowestBit } from '../space/inputs.js';
import type { StateSpace } from '../space/space.js';

interface MonitoredProperty {
  readonly index: number;
  readonly property: Property;
  readonly check: StateCheck;
  readonly canSkip: MaskCheck;
}

/** Gives lazy access to the packed form of the state that is being checked. */
export interface CurrentState {
  /** Returns a copy of the packed state. */
  readonly key: () => Uint32Array;
}

export class PropertyMonitor {
  /**
   * By property index, the finding closest to the start since the last call of `retire`. Ties go to
   * the largest state, so every strategy finds the same one, and its run is more often in ballot
   * order.
   */
  readonly findingKeys: Map<number, Uint32Array> = new Map<number, Uint32Array>();
  /** By property index, the number of actions from the start to its finding, or Infinity. */
  readonly findingLengths: Float64Array;
  /** The properties that the combined check covers. The others are in `individualProperties`. */
  private combinedProperties: MonitoredProperty[];
  private individualProperties: MonitoredProperty[];
  /** The largest run length at which a finding for the group can still matter. */
  private combinedMaxLength = Infinity;
  private individualMaxLength = Infinity;
  private readonly combinedCheck: MaskCheck;
  private readonly masks: AcceptorMasks;
  private readonly rows: Int32Array;
  /** Maps the index of each pending step invariant in the space to its property index. */
  private readonly pendingStepInvariants: Map<number, number>;

  constructor(
    private readonly space: StateSpace,
    readonly properties: readonly Property[],
  ) {
    const monitored = properties.flatMap((property, index) =>
      property.kind === 'step' ? [] : [{ index, property, ...monitorChecksOf(space, property) }],
    );
    this.findingLengths = new Float64Array(properties.length).fill(Infinity);
    this.combinedProperties = monitored.filter(({ property }) =>
      isInCombinedCheck(space, property),
    );
    this.individualProperties = monitored.filter(
      (candidate) =>
        !this.combinedProperties.includes(candidate) && candidate.check !== ALWAYS_HOLDS,
    );
    this.combinedCheck = createCombinedCheck(space);
    this.masks = createAcceptorMasks(space);
    this.rows = new Int32Array(space.tables.length);
    this.pendingStepInvariants = new Map(
      space.stepInvariants.flatMap(({ name }, invariantIndex) =>
        properties.flatMap((property, index) =>
          property.name === name ? [[invariantIndex, index] as const] : [],
        ),
      ),
    );
    this.updateMaxLengths();
  }

  /**
   * Returns true if a group of states needs no individual checks. The states differ only in
   * `acceptor`: `votes` is the union of its votes in them, and `settled` the intersection of its
   * settled masks. `length` is the shortest distance to any of them.
   */
  canSkipGroup(
    sentMessages: number,
    entries: Int32Array,
    acceptor: number,
    votes: number,
    settled: number,
    length: number,
  ): boolean {
    loadAcceptorMasks(this.space, entries, this.masks);
    this.masks.votes[acceptor] = votes;
    this.masks.settled[acceptor] = settled;
    for (const candidate of this.individualProperties)
      if (
        length <= this.findingLengths[candidate.index]! &&
        !candidate.canSkip(sentMessages, this.masks)
      )
        return false;
    return length > this.combinedMaxLength || this.combinedCheck(sentMessages, this.masks);
  }

  /** Checks a new state that is `length` actions from the start. */
  checkState(
    sentMessages: number,
    entries: Int32Array,
    length: number,
    currentState: CurrentState,
  ): void {
    const passesCombinedCheck =
      length > this.combinedMaxLength ||
      this.combinedCheck(sentMessages, loadAcceptorMasks(this.space, entries, this.masks));
    if (passesCombinedCheck && length > this.individualMaxLength) return;
    const { row } = this.space.blocks;
    for (let acceptor = 0; acceptor < entries.length; acceptor++)
      this.rows[acceptor] = row[entries[acceptor]!]!;
    if (!passesCombinedCheck)
      this.runChecks(this.combinedProperties, sentMessages, length, currentState);
    this.runChecks(this.individualProperties, sentMessages, length, currentState);
  }

  private runChecks(
    monitored: readonly MonitoredProperty[],
    sentMessages: number,
    length: number,
    currentState: CurrentState,
  ): void {
    for (const { index, property, check } of monitored) {
      if (
        length <= this.findingLengths[index]! &&
        check(sentMessages, this.rows) === (property.kind === 'possibility')
      )
        this.recordFinding(index, length, currentState);
    }
  }

  /**
   * Records the violations of step invariants by these inputs. `length` includes the violating
   * step.
   */
  checkSteps(
    acceptor: number,
    row: number,
    inputs: number,
    length: number,
    currentState: CurrentState,
  ): void {
    const {
      tables,
      inputs: { actions },
    } = this.space;
    for (; inputs !== 0; inputs &= inputs - 1) {
      const violatedMask =
        tables[acceptor]!.stepViolations[row * actions.length + lowestBit(inputs)]!;
      for (const [invariantIndex, index] of this.pendingStepInvariants)
        if (((violatedMask >>> invariantIndex) & 1) === 1)
          this.recordFinding(index, length, currentState);
    }
  }

  private recordFinding(index: number, length: number, currentState: CurrentState): void {
    if (length > this.findingLengths[index]!) return;
    const previousKey = this.findingKeys.get(index);
    const key = currentState.key();
    if (
      previousKey !== undefined &&
      length === this.findingLengths[index] &&
      !isKeyGreater(key, 0, previousKey)
    )
      return;
    this.findingKeys.set(index, key);
    this.findingLengths[index] = length;
    this.updateMaxLengths();
  }

  private updateMaxLengths(): void {
    this.combinedMaxLength = this.maxFindingLength(this.combinedProperties);
    this.individualMaxLength = this.maxFindingLength(this.individualProperties);
  }

  private maxFindingLength(monitored: readonly MonitoredProperty[]): number {
    return monitored.reduce(
      (length, { index }) => Math.max(length, this.findingLengths[index]!),
      -1,
    );
  }

  /** Stops monitoring these properties, and clears the current findings. */
  retire(indices: Iterable<number>): void {
    const retired = new Set(indices);
    this.combinedProperties = this.combinedProperties.filter(({ index }) => !retired.has(index));
    this.individualProperties = this.individualProperties.filter(
      ({ index }) => !retired.has(index),
    );
    for (const [invariantIndex, index] of this.pendingStepInvariants)
      if (retired.has(index)) this.pendingStepInvariants.delete(invariantIndex);
    this.findingKeys.clear();
    this.findingLengths.fill(Infinity);
    this.updateMaxLengths();
  }
}

/** Returns whether the packed state at `offset` is lexicographically greater than `other`. */
export function isKeyGreater(keys: Uint32Array, offset: number, other: Uint32Array): boolean {
  for (let word = 0; word < other.length; word++)
    if (keys[offset + word] !== other[word]) return keys[offset + word]! > other[word]!;
  return false;
}

/**
 * Monitors the properties during an exploration. Records the state in which each invariant was
 * first violated and each reachability property first held (a "finding"), and tracks which
 * properties have no finding yet.
 */

import type { Property } from '../../../../model/properties/properties.js';
import { lowestBit } from '../space/inputs.js';
import type { StateSpace } from '../space/space.js';
import {
  type StateCheck,
  ALWAYS_HOLDS,
  createCombinedCheck,
  isInCombinedCheck,
  loadAcceptorMasks,
  createAcceptorMasks,
  monitorChecksOf,
} from './invariants.js';
import type { AcceptorMasks, MaskCheck } from './masks.js';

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
   * Maps each property index to the violating or witnessing state that is closest to the start
   * state. Ties go to the largest packed state, so that every exploration strategy reports the same
   * state. That choice also favours runs in ballot order. `stopMonitoring` clears the map.
   */
  readonly findingKeys: Map<number, Uint32Array> = new Map<number, Uint32Array>();
  /**
   * For each property index, the length of the shortest counterexample or witness found so far, or
   * Infinity if there is none.
   */
  readonly findingLengths: Float64Array;
  /**
   * The properties that `combinedCheck` checks together in one pass. All remaining properties are
   * in `individualProperties`.
   */
  private combinedProperties: MonitoredProperty[];
  private individualProperties: MonitoredProperty[];
  /**
   * The largest distance from the start state at which `combinedProperties` still need checking.
   * Beyond that distance, each of these properties already has a shorter counterexample or witness.
   * `individualMaxLength` is the same limit for `individualProperties`.
   */
  private combinedMaxLength = Infinity;
  private individualMaxLength = Infinity;
  private readonly combinedCheck: MaskCheck;
  private readonly masks: AcceptorMasks;
  private readonly rows: Int32Array;
  /**
   * For each step invariant that is still monitored, maps its index in `space.stepInvariants` to
   * its index in `properties`.
   */
  private readonly pendingStepInvariants: Map<number, number>;

  constructor(
    private readonly space: StateSpace,
    readonly properties: readonly Property[],
  ) {
    const monitoredProperties = properties.flatMap((property, index) =>
      property.kind === 'step' ? [] : [{ index, property, ...monitorChecksOf(space, property) }],
    );
    this.findingLengths = new Float64Array(properties.length).fill(Infinity);
    this.combinedProperties = monitoredProperties.filter(({ property }) =>
      isInCombinedCheck(space, property),
    );
    this.individualProperties = monitoredProperties.filter(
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
   * Returns true if a group of states needs no state-by-state checks. The states differ only in the
   * local state of `acceptor`. `votes` has the proposals that this acceptor voted for in any of the
   * states. `settledProposals` has those that, in every state, it voted for or can no longer vote
   * for. `length` is the group's shortest distance from the start state.
   */
  canSkipGroup(
    sentMessages: number,
    entries: Int32Array,
    acceptor: number,
    votes: number,
    settledProposals: number,
    length: number,
  ): boolean {
    // Changing quorums depend on the votes, so a bound on the votes does not cover the group.
    if (this.space.leader.quorumsInForce !== null) return false;
    loadAcceptorMasks(this.space, entries, this.masks);
    this.masks.votes[acceptor] = votes;
    this.masks.settled[acceptor] = settledProposals;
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
    const { originalStateIndices } = this.space.blocks;
    for (let acceptor = 0; acceptor < entries.length; acceptor++)
      this.rows[acceptor] = originalStateIndices[entries[acceptor]!]!;
    if (!passesCombinedCheck)
      this.runChecks(this.combinedProperties, sentMessages, length, currentState);
    this.runChecks(this.individualProperties, sentMessages, length, currentState);
  }

  private runChecks(
    monitoredProperties: readonly MonitoredProperty[],
    sentMessages: number,
    length: number,
    currentState: CurrentState,
  ): void {
    for (const { index, property, check } of monitoredProperties) {
      if (
        length <= this.findingLengths[index]! &&
        check(sentMessages, this.rows) === (property.kind === 'possibility')
      )
        this.recordFinding(index, length, currentState);
    }
  }

  /**
   * Records the step invariants that the acceptor violates when it receives one of `inputs`.
   * `length` is the length of the run, including the violating step.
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

  private maxFindingLength(monitoredProperties: readonly MonitoredProperty[]): number {
    return monitoredProperties.reduce(
      (length, { index }) => Math.max(length, this.findingLengths[index]!),
      -1,
    );
  }

  /**
   * Stops monitoring the properties with these indices, and clears the recorded violating and
   * witnessing states.
   */
  stopMonitoring(indices: Iterable<number>): void {
    const retiredIndices = new Set(indices);
    this.combinedProperties = this.combinedProperties.filter(
      ({ index }) => !retiredIndices.has(index),
    );
    this.individualProperties = this.individualProperties.filter(
      ({ index }) => !retiredIndices.has(index),
    );
    for (const [invariantIndex, index] of this.pendingStepInvariants)
      if (retiredIndices.has(index)) this.pendingStepInvariants.delete(invariantIndex);
    this.findingKeys.clear();
    this.findingLengths.fill(Infinity);
    this.updateMaxLengths();
  }
}

/** Returns whether the packed state at `offset` is lexicographically greater than `otherKey`. */
export function isKeyGreater(keys: Uint32Array, offset: number, otherKey: Uint32Array): boolean {
  for (let word = 0; word < otherKey.length; word++)
    if (keys[offset + word] !== otherKey[word]) return keys[offset + word]! > otherKey[word]!;
  return false;
}

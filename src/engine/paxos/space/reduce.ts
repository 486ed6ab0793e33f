/**
 * State-space reductions that preserve every violation. Each is proved from the tables and the
 * guard of the protocol at hand, so it is sound for any acceptor or leader. A reduction that cannot
 * be proved is not applied. reduce.slow.test.ts compares reduced and full explorations, including those
 * of random machines.
 *
 * Prepares first. If a leader may do nothing before its prepare that it may not do afterwards,
 * sending a prepare disables nothing. Only FreshBallotDecides reads prepares. So any run can be
 * replayed with all prepares sent first, and reaches the same acceptor states and proposals.
 *
 * Redundant steps, by a simulation preorder. Given the proposals P, row r dominates row d if an
 * acceptor in r can contribute to every violation that one in d can. Dominance is the greatest
 * relation in which:
 *
 * - d and r have cast the same votes, and r has settled no more than d (settling less makes
 *   VotesSafe and SafeAt easier to violate);
 * - if d violates TypeOK, or a step invariant on an input of P, so does r;
 * - every leader whose next proposal depends on promises sees the same promises from both;
 * - after any input of P, d's next row is dominated by r or by r's next row;
 * - the same holds after any further proposal that a leader may still make.
 *
 * Then r can follow d through any run, with the same enabled actions and violations. A step from r
 * to d is therefore redundant: whatever follows it also follows without it, in a shorter run. By
 * induction on length, the search still finds a shortest path from every state to each violation.
 *
 * Equivalent rows, by bisimulation. Given P, two rows are merged if they agree on all the
 * observations above, and still do after any input and any proposal. Clusters that differ only in
 * such rows have the same future, so one representative is enough. The classes are computed by
 * partition refinement. This also preserves CanChoose, which reads only votes, but not learners
 * that read promises.
 *
 * Dominance examines at most all pairs of one machine's rows per set of proposals. The cost of both
 * relations is independent of the number of cluster states.
 */

import { referenceLearner } from '../../../../model/learner.js';
import { registerLearner } from '../../../../model/register.js';
import type { Cluster, Synod } from '../../../../model/synod.js';
import type { MachineTable } from './acceptor-table.js';
import type { Reduction } from './blocks.js';
import { type InputAlphabet, lowestBit } from './inputs.js';
import { evaluateWithoutPromises, valuesInMask } from './partial-guard.js';
import { classifyByJson } from './symmetry.js';

/** The reductions that were applied. */
export interface AppliedReductions {
  /** Whether all prepares were sent before the exploration started. */
  readonly prepares: boolean;
  /** Whether the search skipped redundant acceptor steps and merged equivalent acceptor states. */
  readonly steps: boolean;
}

/** The properties that a reduced exploration cannot check. */
export const IRREDUCIBLE_PROPERTIES: ReadonlySet<string> = new Set(['FreshBallotDecides']);

/**
 * Returns whether sending a prepare never disables a proposal: each value is either forbidden
 * before the prepare or always allowed after it.
 */
export function canSendPreparesFirst(protocol: Synod): boolean {
  const { ballots, values } = protocol;
  for (let ballot = 1; ballot <= ballots; ballot++) {
    for (let mask = 0; mask < 1 << values; mask++) {
      for (let value = 0; value < values; value++) {
        const proposedValues = valuesInMask(mask, values);
        if (
          evaluateWithoutPromises(protocol, ballot, value, proposedValues, false) !== 'never' &&
          evaluateWithoutPromises(protocol, ballot, value, proposedValues, true) !== 'always'
        )
          return false;
      }
    }
  }
  return true;
}

/**
 * Returns whether the protocol uses a reference learner, which reads only votes. A custom learner
 * may read any message.
 */
export const hasReferenceLearner = ({ learner }: Synod): boolean =>
  learner === referenceLearner || learner === registerLearner;

/** Returns the same state with all prepares sent. */
export const withAllPrepares = ({ ballots }: Synod, cluster: Cluster): Cluster => ({
  ...cluster,
  prepares: Array.from({ length: ballots }, (_, index) => index + 1),
});

/**
 * The inputs and proposals that are still possible after a given set of proposals, with a cache of
 * the acceptor states that the reduction may replace by others under that set.
 */
interface ProposalEnvironment {
  /** The mask of the inputs that an acceptor can receive. */
  readonly availableInputs: number;
  /** The proposals that may still be made, each as a one-bit mask. */
  readonly futureProposals: readonly number[];
  /**
   * The zero-based indices of the ballots in which the leader's next proposal depends on the
   * promises it has received.
   */
  readonly promiseDependentBallots: readonly number[];
  /**
   * For each encoded pair of acceptor states, whether the second state dominates (can simulate) the
   * first.
   */
  readonly dominanceCache: Map<number, boolean>;
}

/**
 * The most pairs of acceptor states that one dominance query may hold. Beyond it, proving dominance
 * costs more than it saves, and an unproved pair only makes the reduction smaller.
 */
const MAX_ASSUMED_PAIRS = 1 << 19;

/**
 * Computes dominance (a simulation preorder) and equivalence (a bisimulation) between the local
 * states of one acceptor implementation.
 */
class Dominance {
  private readonly environments = new Map<number, ProposalEnvironment>();
  /**
   * For each set of proposals, maps each acceptor state to the representative of its equivalence
   * class.
   */
  private readonly representativeCache = new Map<number, Int32Array>();
  private readonly voteClasses: Int32Array;
  private readonly promiseClasses: readonly Int32Array[];
  /** One flag per acceptor state: 1 if the invariant TypeOK holds in it. */
  private readonly typeOkByRow: Uint8Array;
  private readonly inputCount: number;
  /** Whether a query exceeded MAX_ASSUMED_PAIRS. Later queries then use only cached results. */
  private hasGivenUp = false;

  constructor(
    private readonly table: MachineTable,
    private readonly inputs: InputAlphabet,
    private readonly protocol: Synod,
    private readonly possiblePrepareSentFlags: readonly boolean[],
  ) {
    const { rows } = table;
    this.inputCount = inputs.actions.length;
    this.voteClasses = classifyByJson(rows.map(({ history }) => history.votes));
    this.promiseClasses = Array.from({ length: inputs.ballots }, (_, ballotIndex) =>
      classifyByJson(rows.map(({ history }) => protocol.leader.hears(history, ballotIndex + 1))),
    );
    this.typeOkByRow = table.typeOkByRow();
  }

  /**
   * Returns the bit mask of the inputs that are redundant in acceptor state `row`, because `row`
   * can simulate the state that they lead to.
   */
  redundantInputs(row: number, proposals: number): number {
    let redundantMask = 0;
    for (
      let pendingInputs =
        this.table.stateChangingInputs[row]! & this.environmentFor(proposals).availableInputs;
      pendingInputs !== 0;
      pendingInputs &= pendingInputs - 1
    ) {
      const input = pendingInputs & -pendingInputs;
      if (this.dominates(proposals, this.nextRow(row, input), row)) redundantMask |= input;
    }
    return redundantMask;
  }

  /**
   * Maps each acceptor state reachable from `rows` to the smallest equivalent state, and maps
   * unreachable states to -1.
   */
  mergeRows(rows: Iterable<number>, proposals: number): Int32Array {
    const cachedRepresentatives = this.representativeCache.get(proposals);
    if (cachedRepresentatives !== undefined) return cachedRepresentatives;
    const { availableInputs, futureProposals } = this.environmentFor(proposals);
    const inputs = this.inputs.actions
      .map((_, input) => 1 << input)
      .filter((input) => (availableInputs & input) !== 0);
    const memberRows = this.reachableRows(rows, inputs);
    const futureRepresentatives = futureProposals.map((proposalBit) =>
      this.mergeRows(memberRows, proposals | proposalBit),
    );
    // Partition the acceptor states by what the properties and leaders can observe. Then refine the
    // partition by the classes of their successors until nothing changes.
    let classIds = this.classifyRows(memberRows, (row) =>
      [
        this.observationKey(row, proposals, inputs),
        ...futureRepresentatives.map((representatives) => representatives[row]!),
      ].join(),
    );
    for (
      let previousCount = -1, count = maxClassId(classIds);
      count > previousCount;
      [previousCount, count] = [count, maxClassId(classIds)]
    ) {
      const previousIds = classIds;
      const previousClassOf = (row: number): number => previousIds[row] ?? -row;
      classIds = this.classifyRows(memberRows, (row) =>
        [
          previousIds[row]!,
          ...inputs.map((input) => previousClassOf(this.nextRow(row, input))),
        ].join(),
      );
    }
    const smallestRowByClass = new Map<number, number>();
    for (const row of memberRows)
      if (!smallestRowByClass.has(classIds[row]!)) smallestRowByClass.set(classIds[row]!, row);
    const representatives = classIds.map((classId) => smallestRowByClass.get(classId) ?? -1);
    this.representativeCache.set(proposals, representatives);
    return representatives;
  }

  private observationKey(row: number, proposals: number, inputs: readonly number[]): string {
    const { settled, stepViolations } = this.table;
    const violations = inputs.map(
      (input) => stepViolations[row * this.inputCount + lowestBit(input)]!,
    );
    return [
      this.voteClasses[row]!,
      settled[row]!,
      this.typeOkByRow[row]!,
      ...this.environmentFor(proposals).promiseDependentBallots.map(
        (ballotIndex) => this.promiseClasses[ballotIndex]![row]!,
      ),
      ...violations,
    ].join();
  }

  /** Returns all acceptor states that are reachable from `rows`, in ascending order. */
  private reachableRows(rows: Iterable<number>, inputs: readonly number[]): Int32Array {
    const reachedRows = new Set(rows);
    for (const row of reachedRows) {
      for (const input of inputs)
        if (this.nextRow(row, input) < this.table.rows.length)
          reachedRows.add(this.nextRow(row, input));
    }
    return Int32Array.from(reachedRows).sort();
  }

  private classifyRows(memberRows: Int32Array, keyOf: (row: number) => string): Int32Array {
    const ids = new Map<string, number>();
    const classIds = new Int32Array(this.table.rows.length).fill(-1);
    for (const row of memberRows) {
      const key = keyOf(row);
      if (!ids.has(key)) ids.set(key, ids.size);
      classIds[row] = ids.get(key)!;
    }
    return classIds;
  }

  private nextRow = (row: number, input: number): number =>
    this.table.transitionTargets[row * this.inputCount + lowestBit(input)]!;

  private environmentFor(proposals: number): ProposalEnvironment {
    const cachedEnvironment = this.environments.get(proposals);
    if (cachedEnvironment !== undefined) return cachedEnvironment;
    const { ballots, values, prepareMask, spontaneousInputMask } = this.inputs;
    const [futureProposals, promiseDependentBallots]: [number[], number[]] = [[], []];
    for (let ballotIndex = 0; ballotIndex < ballots; ballotIndex++) {
      const mask = (proposals >>> (ballotIndex * values)) & ((1 << values) - 1);
      const unproposedValues = valuesInMask(~mask, values);
      const outcomes = unproposedValues.map((value) =>
        this.possiblePrepareSentFlags.map((isPrepareSent) =>
          evaluateWithoutPromises(
            this.protocol,
            ballotIndex + 1,
            value,
            valuesInMask(mask, values),
            isPrepareSent,
          ),
        ),
      );
      if (outcomes.flat().includes('depends')) promiseDependentBallots.push(ballotIndex);
      futureProposals.push(
        ...unproposedValues
          .filter((_, i) => outcomes[i]!.some((outcome) => outcome !== 'never'))
          .map((value) => 1 << (ballotIndex * values + value)),
      );
    }
    const environment: ProposalEnvironment = {
      availableInputs: prepareMask | (proposals << ballots) | spontaneousInputMask,
      futureProposals,
      promiseDependentBallots,
      dominanceCache: new Map(),
    };
    this.environments.set(proposals, environment);
    return environment;
  }

  /**
   * Returns whether acceptor state `dominantRow` can simulate `dominatedRow`. Computes a greatest
   * fixed point: it first assumes that every pair of states it encounters is in the relation, then
   * removes pairs that fail until no pair fails.
   */
  private dominates(proposals: number, dominatedRow: number, dominantRow: number): boolean {
    if (dominatedRow === dominantRow) return true;
    const { dominanceCache } = this.environmentFor(proposals);
    const rowCount = this.table.rows.length;
    const queriedPair = dominatedRow * rowCount + dominantRow;
    if (dominanceCache.has(queriedPair)) return dominanceCache.get(queriedPair)!;
    const assumedPairs = new Set<number>();
    const pendingPairs = [queriedPair];
    for (let pair = pendingPairs.pop(); pair !== undefined; pair = pendingPairs.pop()) {
      this.hasGivenUp ||= assumedPairs.size > MAX_ASSUMED_PAIRS;
      if (this.hasGivenUp) return false;
      if (dominanceCache.has(pair) || assumedPairs.has(pair)) continue;
      const [weakerRow, strongerRow] = [Math.floor(pair / rowCount), pair % rowCount];
      if (!this.dominatesLocally(proposals, weakerRow, strongerRow))
        dominanceCache.set(pair, false);
      else {
        assumedPairs.add(pair);
        for (const alternatives of this.simulationObligations(proposals, weakerRow, strongerRow))
          pendingPairs.push(...alternatives);
      }
    }
    const holds = (pair: number): boolean =>
      Math.floor(pair / rowCount) === pair % rowCount ||
      assumedPairs.has(pair) ||
      dominanceCache.get(pair) === true;
    const meetsObligations = (pair: number): boolean =>
      this.simulationObligations(proposals, Math.floor(pair / rowCount), pair % rowCount).every(
        (alternatives) => alternatives.some(holds),
      );
    let failedPairs: number[];
    do {
      failedPairs = [...assumedPairs].filter((pair) => !meetsObligations(pair));
      for (const pair of failedPairs) {
        assumedPairs.delete(pair);
        dominanceCache.set(pair, false);
      }
    } while (failedPairs.length > 0);
    for (const pair of assumedPairs) dominanceCache.set(pair, true);
    return dominanceCache.get(queriedPair)!;
  }

  /**
   * For each input that changes `dominatedRow`, returns a list of state pairs. For the simulation
   * to hold, at least one pair of each list must be in the dominance relation.
   */
  private simulationObligations(
    proposals: number,
    dominatedRow: number,
    dominantRow: number,
  ): number[][] {
    const rowCount = this.table.rows.length;
    const obligations: number[][] = [];
    for (
      let pendingInputs =
        this.table.stateChangingInputs[dominatedRow]! &
        this.environmentFor(proposals).availableInputs;
      pendingInputs !== 0;
      pendingInputs &= pendingInputs - 1
    ) {
      const input = pendingInputs & -pendingInputs;
      const [nextDominatedRow, nextDominantRow] = [
        this.nextRow(dominatedRow, input),
        this.nextRow(dominantRow, input),
      ];
      if (nextDominatedRow === nextDominantRow) continue;
      // A successor state is missing from the transition table only if a ballot carries two values.
      // Nothing is known about a missing state, so it cannot be used to prove that one state
      // simulates another.
      obligations.push(
        nextDominatedRow >= rowCount
          ? []
          : nextDominantRow >= rowCount || nextDominantRow === dominantRow
            ? [nextDominatedRow * rowCount + dominantRow]
            : [
                nextDominatedRow * rowCount + nextDominantRow,
                nextDominatedRow * rowCount + dominantRow,
              ],
      );
    }
    return obligations;
  }

  /**
   * Checks the conditions under which one acceptor state can simulate another, apart from those on
   * acceptor steps. The two states' votes, promises and violations must be compatible, and the
   * simulation must still hold after one more proposal.
   */
  private dominatesLocally(proposals: number, dominatedRow: number, dominantRow: number): boolean {
    const { settled, violatingInputs, stepViolations } = this.table;
    if (
      this.voteClasses[dominatedRow] !== this.voteClasses[dominantRow] ||
      (settled[dominantRow]! & ~settled[dominatedRow]!) !== 0 ||
      this.typeOkByRow[dominatedRow]! < this.typeOkByRow[dominantRow]!
    )
      return false;
    const { availableInputs, futureProposals, promiseDependentBallots } =
      this.environmentFor(proposals);
    if (
      promiseDependentBallots.some(
        (ballotIndex) =>
          this.promiseClasses[ballotIndex]![dominatedRow] !==
          this.promiseClasses[ballotIndex]![dominantRow],
      )
    )
      return false;
    for (
      let pendingInputs = violatingInputs[dominatedRow]! & availableInputs;
      pendingInputs !== 0;
      pendingInputs &= pendingInputs - 1
    ) {
      const input = lowestBit(pendingInputs);
      if (
        (stepViolations[dominatedRow * this.inputCount + input]! &
          ~stepViolations[dominantRow * this.inputCount + input]!) !==
        0
      )
        return false;
    }
    return futureProposals.every((proposalBit) =>
      this.dominates(proposals | proposalBit, dominatedRow, dominantRow),
    );
  }
}

const maxClassId = (classIds: Int32Array): number =>
  classIds.reduce((max, classId) => Math.max(max, classId), -1);

/**
 * Returns the reductions that skip redundant acceptor steps and merge equivalent acceptor states.
 */
export function createReduction(
  protocol: Synod,
  inputs: InputAlphabet,
  sendsPreparesFirst: boolean,
): Reduction {
  const dominanceByTable = new Map<MachineTable, Dominance>();
  const dominanceFor = (table: MachineTable): Dominance => {
    const dominance =
      dominanceByTable.get(table) ??
      new Dominance(table, inputs, protocol, sendsPreparesFirst ? [true] : [false, true]);
    dominanceByTable.set(table, dominance);
    return dominance;
  };
  return {
    redundantInputs: (table, row, proposals) => dominanceFor(table).redundantInputs(row, proposals),
    mergeRows: (table, rows, proposals) => dominanceFor(table).mergeRows(rows, proposals),
  };
}

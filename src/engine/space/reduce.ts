/**
 * State-space reductions that preserve every violation. Each is proved from the tables and the
 * guard of the protocol at hand, so it is sound for any acceptor or leader. A reduction that cannot
 * be proved is not applied. reduce.test.ts compares reduced and full explorations, including those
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
import { referenceLearner } from '../../../model/learner.js';
import { registerLearner } from '../../../model/register.js';
import type { Cluster, Synod } from '../../../model/synod.js';
import { answerOf, valuesOf } from './blind-guard.js';
import type { Reduction } from './blocks.js';
import type { Inputs } from './inputs.js';
import { lowestBit } from './inputs.js';
import type { MachineTable } from './acceptor-table.js';
import { classes } from './symmetry.js';

/** The reductions that were applied. */
export interface Reduced {
  /** Whether all prepares were sent before the exploration started. */
  readonly prepares: boolean;
  /** Whether redundant steps were skipped and equivalent rows merged. */
  readonly steps: boolean;
}

/** The properties that a reduced exploration cannot check. */
export const NOT_REDUCIBLE: ReadonlySet<string> = new Set(['FreshBallotDecides']);

/**
 * Returns whether sending a prepare never disables a proposal: each value is either forbidden
 * before the prepare or always allowed after it.
 */
export function prepareTakesNothing(protocol: Synod): boolean {
  const { ballots, values } = protocol;
  for (let ballot = 1; ballot <= ballots; ballot++) {
    for (let mask = 0; mask < 1 << values; mask++) {
      for (let value = 0; value < values; value++) {
        const proposed = valuesOf(mask, values);
        if (
          answerOf(protocol, ballot, value, proposed, false) !== 'never' &&
          answerOf(protocol, ballot, value, proposed, true) !== 'always'
        )
          return false;
      }
    }
  }
  return true;
}

/**
 * Returns whether the learner is a reference learner, which reads only votes. Others may read any
 * message.
 */
export const knowsLearner = ({ learner }: Synod): boolean =>
  learner === referenceLearner || learner === registerLearner;

/** Returns the same state with all prepares sent. */
export const allPrepared = ({ ballots }: Synod, cluster: Cluster): Cluster => ({
  ...cluster,
  prepares: Array.from({ length: ballots }, (_, index) => index + 1),
});

/** What can still happen under one set of proposals, with the dominance results for that set. */
interface ProposalEnvironment {
  /** The mask of the inputs that an acceptor can receive. */
  readonly available: number;
  /** The proposals that may still be made, each as a one-bit mask. */
  readonly moves: readonly number[];
  /** The 0-based ballots whose next proposal depends on promises. */
  readonly listening: readonly number[];
  /** For each encoded pair of rows, whether the second row dominates the first. */
  readonly known: Map<number, boolean>;
}

/** Computes dominance and equivalence between the rows of one machine. */
class Dominance {
  private readonly outlooks = new Map<number, ProposalEnvironment>();
  /** By set of proposals, the map from each row to its representative. */
  private readonly alike = new Map<number, Int32Array>();
  private readonly votes: Int32Array;
  private readonly hears: readonly Int32Array[];
  /** Per row, 1 if TypeOK holds. */
  private readonly typed: Uint8Array;
  private readonly width: number;

  constructor(
    private readonly table: MachineTable,
    private readonly inputs: Inputs,
    private readonly protocol: Synod,
    private readonly opened: readonly boolean[],
  ) {
    const { rows } = table;
    this.width = inputs.actions.length;
    this.votes = classes(rows.map(({ history }) => history.votes));
    this.hears = Array.from({ length: inputs.ballots }, (_, ballotIndex) =>
      classes(rows.map(({ history }) => protocol.leader.hears(history, ballotIndex + 1))),
    );
    this.typed = table.typed();
  }

  /** Returns the mask of the inputs that lead from this row to a row that it dominates. */
  needless(row: number, proposals: number): number {
    let redundantMask = 0;
    for (
      let pendingInputs = this.table.changes[row]! & this.outlook(proposals).available;
      pendingInputs !== 0;
      pendingInputs &= pendingInputs - 1
    ) {
      const input = pendingInputs & -pendingInputs;
      if (this.dominates(proposals, this.after(row, input), row)) redundantMask |= input;
    }
    return redundantMask;
  }

  /** Maps each row reachable from `rows` to the smallest equivalent row, and all others to -1. */
  merged(rows: Iterable<number>, proposals: number): Int32Array {
    const cached = this.alike.get(proposals);
    if (cached !== undefined) return cached;
    const { available: availableInputs, moves: futureProposals } = this.outlook(proposals);
    const inputs = this.inputs.actions
      .map((_, input) => 1 << input)
      .filter((input) => (availableInputs & input) !== 0);
    const members = this.closure(rows, inputs);
    const futureRepresentatives = futureProposals.map((proposalBit) =>
      this.merged(members, proposals | proposalBit),
    );
    // Partition by direct observations, then refine by successor classes until nothing changes.
    let classIds = this.numbered(members, (row) =>
      [
        this.shows(row, proposals, inputs),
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
      classIds = this.numbered(members, (row) =>
        [
          previousIds[row]!,
          ...inputs.map((input) => previousClassOf(this.after(row, input))),
        ].join(),
      );
    }
    const smallestRowByClass = new Map<number, number>();
    for (const row of members)
      if (!smallestRowByClass.has(classIds[row]!)) smallestRowByClass.set(classIds[row]!, row);
    const representatives = classIds.map((classId) => smallestRowByClass.get(classId) ?? -1);
    this.alike.set(proposals, representatives);
    return representatives;
  }

  private shows(row: number, proposals: number, inputs: readonly number[]): string {
    const { settled, breaks } = this.table;
    const violations = inputs.map((input) => breaks[row * this.width + lowestBit(input)]!);
    return [
      this.votes[row]!,
      settled[row]!,
      this.typed[row]!,
      ...this.outlook(proposals).listening.map((ballotIndex) => this.hears[ballotIndex]![row]!),
      ...violations,
    ].join();
  }

  /** Returns all rows reachable from `rows`, in ascending order. */
  private closure(rows: Iterable<number>, inputs: readonly number[]): Int32Array {
    const reachedRows = new Set(rows);
    for (const row of reachedRows) {
      for (const input of inputs)
        if (this.after(row, input) < this.table.rows.length)
          reachedRows.add(this.after(row, input));
    }
    return Int32Array.from(reachedRows).sort();
  }

  private numbered(members: Int32Array, keyOf: (row: number) => string): Int32Array {
    const ids = new Map<string, number>();
    const classIds = new Int32Array(this.table.rows.length).fill(-1);
    for (const row of members) {
      const key = keyOf(row);
      if (!ids.has(key)) ids.set(key, ids.size);
      classIds[row] = ids.get(key)!;
    }
    return classIds;
  }

  private after = (row: number, input: number): number =>
    this.table.next[row * this.width + lowestBit(input)]!;

  private outlook(proposals: number): ProposalEnvironment {
    const cached = this.outlooks.get(proposals);
    if (cached !== undefined) return cached;
    const { ballots, values, prepares, spontaneous } = this.inputs;
    const [futureProposals, promiseDependentBallots]: [number[], number[]] = [[], []];
    for (let ballotIndex = 0; ballotIndex < ballots; ballotIndex++) {
      const mask = (proposals >>> (ballotIndex * values)) & ((1 << values) - 1);
      const unproposedValues = valuesOf(~mask, values);
      const outcomes = unproposedValues.map((value) =>
        this.opened.map((opened) =>
          answerOf(this.protocol, ballotIndex + 1, value, valuesOf(mask, values), opened),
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
      available: prepares | (proposals << ballots) | spontaneous,
      moves: futureProposals,
      listening: promiseDependentBallots,
      known: new Map(),
    };
    this.outlooks.set(proposals, environment);
    return environment;
  }

  /**
   * Returns whether `dominant` dominates `dominated`. Computes a greatest fixed point: assumes
   * every pair that comes up, then removes failing pairs until none is left.
   */
  private dominates(proposals: number, dominated: number, dominant: number): boolean {
    if (dominated === dominant) return true;
    const { known: dominanceCache } = this.outlook(proposals);
    const rowCount = this.table.rows.length;
    const queriedPair = dominated * rowCount + dominant;
    if (dominanceCache.has(queriedPair)) return dominanceCache.get(queriedPair)!;
    const assumedPairs = new Set<number>();
    const pendingPairs = [queriedPair];
    for (let pair = pendingPairs.pop(); pair !== undefined; pair = pendingPairs.pop()) {
      if (dominanceCache.has(pair) || assumedPairs.has(pair)) continue;
      const [weakerRow, strongerRow] = [Math.floor(pair / rowCount), pair % rowCount];
      if (!this.agree(proposals, weakerRow, strongerRow)) dominanceCache.set(pair, false);
      else {
        assumedPairs.add(pair);
        for (const alternatives of this.answers(proposals, weakerRow, strongerRow))
          pendingPairs.push(...alternatives);
      }
    }
    const holds = (pair: number): boolean =>
      Math.floor(pair / rowCount) === pair % rowCount ||
      assumedPairs.has(pair) ||
      dominanceCache.get(pair) === true;
    const meetsObligations = (pair: number): boolean =>
      this.answers(proposals, Math.floor(pair / rowCount), pair % rowCount).every((alternatives) =>
        alternatives.some(holds),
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

  /** For each input that changes `dominated`, returns the pairs of which at least one must hold. */
  private answers(proposals: number, dominated: number, dominant: number): number[][] {
    const rowCount = this.table.rows.length;
    const obligations: number[][] = [];
    for (
      let pendingInputs = this.table.changes[dominated]! & this.outlook(proposals).available;
      pendingInputs !== 0;
      pendingInputs &= pendingInputs - 1
    ) {
      const input = pendingInputs & -pendingInputs;
      const [dominatedNext, dominantNext] = [
        this.after(dominated, input),
        this.after(dominant, input),
      ];
      if (dominatedNext === dominantNext) continue;
      // A step leaves the table only if a ballot carries two values. Nothing is known about its
      // target.
      obligations.push(
        dominatedNext >= rowCount
          ? []
          : dominantNext >= rowCount || dominantNext === dominant
            ? [dominatedNext * rowCount + dominant]
            : [dominatedNext * rowCount + dominantNext, dominatedNext * rowCount + dominant],
      );
    }
    return obligations;
  }

  /**
   * Checks the dominance conditions that need no acceptor step: direct observations, and dominance
   * after one more proposal.
   */
  private agree(proposals: number, dominated: number, dominant: number): boolean {
    const { settled, broken, breaks } = this.table;
    if (
      this.votes[dominated] !== this.votes[dominant] ||
      (settled[dominant]! & ~settled[dominated]!) !== 0 ||
      this.typed[dominated]! < this.typed[dominant]!
    )
      return false;
    const {
      available: availableInputs,
      moves: futureProposals,
      listening: promiseDependentBallots,
    } = this.outlook(proposals);
    if (
      promiseDependentBallots.some(
        (ballotIndex) => this.hears[ballotIndex]![dominated] !== this.hears[ballotIndex]![dominant],
      )
    )
      return false;
    for (
      let pendingInputs = broken[dominated]! & availableInputs;
      pendingInputs !== 0;
      pendingInputs &= pendingInputs - 1
    ) {
      const input = lowestBit(pendingInputs);
      if ((breaks[dominated * this.width + input]! & ~breaks[dominant * this.width + input]!) !== 0)
        return false;
    }
    return futureProposals.every((proposalBit) =>
      this.dominates(proposals | proposalBit, dominated, dominant),
    );
  }
}

const maxClassId = (classIds: Int32Array): number =>
  classIds.reduce((max, classId) => Math.max(max, classId), -1);

/** Returns the step and row reductions for the protocol's blocks. */
export function reductionOf(
  protocol: Synod,
  inputs: Inputs,
  sendsPreparesFirst: boolean,
): Reduction {
  const byTable = new Map<MachineTable, Dominance>();
  const dominanceFor = (table: MachineTable): Dominance => {
    const cached =
      byTable.get(table) ??
      new Dominance(table, inputs, protocol, sendsPreparesFirst ? [true] : [false, true]);
    byTable.set(table, cached);
    return cached;
  };
  return {
    needless: (table, row, proposals) => dominanceFor(table).needless(row, proposals),
    merged: (table, rows, proposals) => dominanceFor(table).merged(rows, proposals),
  };
}

/**
 * Counts states ballot by ballot, recursing over the messages that each ballot's leader may send.
 * Branches that agree on the lower ballots share the work for those ballots.
 */

import { sizeOf } from '../../../../model/quorum.js';
import type { StateCheck } from '../invariants/invariants.js';
import { lowestBit } from '../space/inputs.js';
import type { StateSpace } from '../space/space.js';
import type { BallotOrder } from './ballot-order.js';
import { MultisetCounts, createStageBrancher, type CycleLengths } from './multiset-counts.js';
import { type ProposalOracle, UncountableError } from './proposal-oracle.js';

export interface CountTotals {
  /** A histogram of states by the number of messages sent. */
  readonly states: Float64Array;
  /**
   * The number of steps for each acceptor input. The last two entries count the prepare and accept
   * messages that leaders send.
   */
  readonly counts: Float64Array;
  /** A histogram of states by out-degree. */
  readonly degrees: Float64Array;
}

/**
 * The progress of counting. `done` is the completed fraction of the work, from 0 to 1, and `bytes`
 * is the memory in use.
 */
export interface CountProgress {
  readonly done: number;
  readonly bytes: number;
}

/**
 * Returns whether this thread should count the next work item. All threads call it for the same
 * items in the same order.
 */
export type ClaimWork = () => boolean;

/** The messages that leaders have sent in the ballots counted so far. */
interface LeaderChoices {
  readonly sentMessageMask: number;
  /** The number of distinct values proposed. */
  readonly distinctValues: number;
  /** The number of enabled proposals, summed over all ballots. */
  readonly enabledProposals: number;
}

/**
 * Progress and memory accounting for one branch of the recursion: the branch's fraction of the
 * total work, and the bytes that its ancestor branches hold.
 */
interface BranchBudget {
  readonly workFraction: number;
  readonly bytes: number;
}

export class BallotCounter {
  private readonly result: CountTotals;
  private readonly usesValueSymmetry: boolean;
  private doneFraction = 0;
  /** The number of states counted so far, without acceptor symmetry. */
  statesSoFar = 0;

  /**
   * `cycleLengths` gives the sizes of the groups of acceptors that must share a local state.
   * `checks` are evaluated on the states in which the highest ballot has not started.
   */
  constructor(
    private readonly space: StateSpace,
    private readonly ballotOrder: BallotOrder,
    private readonly proposalOracles: readonly ProposalOracle[],
    private readonly checks: readonly StateCheck[],
    private readonly cycleLengths: CycleLengths,
    private readonly claimWork: ClaimWork,
  ) {
    const { ballots, actions, values } = space.inputs;
    // A cluster state is encoded as one number with a digit per acceptor, which is the equivalence
    // class of that acceptor's state. Give up if the number could exceed the range of exact
    // integers.
    if (
      Math.max(...ballotOrder.stages.map(({ rows }) => rows.length)) ** cycleLengths.length >
      Number.MAX_SAFE_INTEGER
    )
      throw new UncountableError();
    const lengthCount = 2 * ballots * space.tables.length + 1;
    this.usesValueSymmetry = space.canonicalizer.appliedSymmetries.values;
    const maxDegree = actions.length * space.tables.length + ballots * (values + 1);
    this.result = {
      states: new Float64Array(lengthCount + 2 * ballots),
      counts: new Float64Array(actions.length + 2),
      degrees: new Float64Array(maxDegree + 1),
    };
  }

  /**
   * Counts all states, yielding periodically. Throws UncountableError if the state space cannot be
   * counted.
   */
  *totals(): Generator<CountProgress, CountTotals> {
    const initialCounts = this.createCounts(0, 1);
    initialCounts.add(new Int32Array(this.cycleLengths.length).fill(this.ballotOrder.start), 0, 1);
    yield* this.countFromBallot(
      0,
      initialCounts,
      { sentMessageMask: 0, distinctValues: 0, enabledProposals: 0 },
      { workFraction: 1, bytes: 0 },
    );
    return this.result;
  }

  private createCounts(stage: number, lengthCount: number): MultisetCounts {
    return new MultisetCounts(
      this.cycleLengths,
      this.ballotOrder.stages[stage]!.rows.length,
      lengthCount,
    );
  }

  private *countFromBallot(
    ballot: number,
    stateCounts: MultisetCounts,
    leaderChoices: LeaderChoices,
    budget: BranchBudget,
  ): Generator<CountProgress, void> {
    const { ballots, values } = this.space.inputs;
    const bytes = budget.bytes + stateCounts.bytes;
    // Threads divide the counting into work items, each of which covers the last two ballots. Every
    // thread recomputes the lower ballots, which are cheap in comparison.
    if (ballot === ballots || (ballot === Math.max(0, ballots - 2) && !this.claimWork())) {
      if (ballot === ballots) this.addToTotals(stateCounts, leaderChoices);
      this.doneFraction += budget.workFraction;
      yield { done: this.doneFraction, bytes };
      return;
    }
    if (ballot === ballots - 1) this.runChecks(stateCounts, leaderChoices.sentMessageMask);
    const [prepare, accept] = [2 * ballot, 2 * ballot + 1];
    const valueOptions = this.usesValueSymmetry
      ? Math.min(leaderChoices.distinctValues + 1, values)
      : values;
    const childBudget = (extraBytes: number, branchCount = 1): BranchBudget => ({
      workFraction: budget.workFraction / (valueOptions + 2) / branchCount,
      bytes: bytes + extraBytes,
    });
    yield* this.countFromBallot(
      ballot + 1,
      this.deliverToAcceptorSubsets(
        accept,
        this.deliverToAcceptorSubsets(prepare, stateCounts, null),
        null,
      ),
      leaderChoices,
      childBudget(0),
    );
    const preparedCounts = this.deliverToAcceptorSubsets(prepare, stateCounts, 0);
    if (preparedCounts.total > Number.MAX_SAFE_INTEGER) throw new UncountableError();
    const bitsWithPrepare = leaderChoices.sentMessageMask | (1 << ballot);
    const proposableMasks = this.proposableValues(
      ballot,
      preparedCounts,
      leaderChoices.sentMessageMask >>> ballots,
    );
    const proposalCounts = [...new Set(proposableMasks.map(sizeOf))];
    for (const enabledProposals of proposalCounts) {
      const nextCounts = this.deliverToAcceptorSubsets(
        accept,
        preparedCounts,
        null,
        (index) => sizeOf(proposableMasks[index]!) === enabledProposals,
      );
      yield* this.countFromBallot(
        ballot + 1,
        nextCounts,
        {
          ...leaderChoices,
          sentMessageMask: bitsWithPrepare,
          enabledProposals: leaderChoices.enabledProposals + enabledProposals,
        },
        childBudget(preparedCounts.bytes, proposalCounts.length),
      );
    }
    for (let value = 0; value < valueOptions; value++) {
      const nextCounts = this.deliverToAcceptorSubsets(
        accept,
        preparedCounts,
        value,
        (index) => ((proposableMasks[index]! >>> value) & 1) === 1,
      );
      yield* this.countFromBallot(
        ballot + 1,
        nextCounts,
        {
          ...leaderChoices,
          sentMessageMask: bitsWithPrepare | (1 << (ballots + ballot * values + value)),
          distinctValues: Math.max(leaderChoices.distinctValues, value + 1),
        },
        childBudget(preparedCounts.bytes),
      );
    }
  }

  /**
   * Returns the state counts after a ballot's prepare or accept message (`input`) is delivered to
   * every possible subset of the acceptors. If `input` is null, no message is delivered.
   * `isFollowed` selects, by index, the entries of `stateCounts` to include.
   */
  private deliverToAcceptorSubsets(
    stage: number,
    stateCounts: MultisetCounts,
    input: number | null,
    isFollowed?: (index: number) => boolean,
  ): MultisetCounts {
    const { classIfSkipped, classIfTaken } = this.ballotOrder.stages[stage]!;
    const classIfReceived = classIfTaken.map((targets) => (input === null ? -1 : targets[input]!));
    const nextCounts = this.createCounts(
      stage + 1,
      stateCounts.lengthCount + (input === null ? 0 : this.space.tables.length),
    );
    const branch = createStageBrancher(
      this.cycleLengths,
      classIfSkipped,
      classIfReceived,
      (slot, classes, addedMessages, multiplicity) =>
        nextCounts.addHistogramFrom(stateCounts, slot, classes, addedMessages, multiplicity),
    );
    let index = 0;
    stateCounts.forEach((classList, slot) => {
      if (isFollowed?.(index++) !== false) branch(classList, slot);
    });
    return nextCounts;
  }

  /**
   * Returns, for each entry of `stateCounts`, the bit mask of the values that the leader may
   * propose. Throws UncountableError if a proposable value is unsafe.
   */
  private proposableValues(
    ballot: number,
    stateCounts: MultisetCounts,
    proposals: number,
  ): number[] {
    const { rows } = this.ballotOrder.stages[2 * ballot + 1]!;
    const oracle = this.proposalOracles[ballot]!;
    const promiseCounts = new Int32Array(oracle.classCount);
    const proposableMasks: number[] = [];
    stateCounts.forEach((classList) => {
      promiseCounts.fill(0);
      for (let position = 0; position < classList.length; position++)
        promiseCounts[oracle.promiseClassByRow[rows[classList[position]!]!]!]! +=
          this.cycleLengths[position]!;
      const values = oracle.allowedValues(promiseCounts);
      for (let remainingBits = values; remainingBits !== 0; remainingBits &= remainingBits - 1)
        oracle.assertSafe(promiseCounts, lowestBit(remainingBits), proposals);
      proposableMasks.push(values);
    });
    return proposableMasks;
  }

  private runChecks(stateCounts: MultisetCounts, sentMessages: number): void {
    const { rows } = this.ballotOrder.stages[2 * this.space.inputs.ballots - 2]!;
    if (this.checks.length === 0) return;
    stateCounts.forEach((classList) => {
      if (
        !this.checks.every((check) =>
          check(
            sentMessages,
            classList.map((classId) => rows[classId]!),
          ),
        )
      )
        throw new UncountableError();
    });
  }

  private addToTotals(
    stateCounts: MultisetCounts,
    { sentMessageMask: sentMessages, enabledProposals }: LeaderChoices,
  ): void {
    const {
      cycleLengths,
      ballotOrder: { stages },
      space: { tables, inputs },
      result: { states, counts, degrees },
    } = this;
    const { rows } = stages.at(-1)!;
    const messages = sizeOf(sentMessages);
    const unsentPrepares = inputs.ballots - sizeOf(sentMessages & inputs.prepareMask);
    stateCounts.forEach((classList, slot) => {
      const stateCount = stateCounts.addToHistogram(states, slot, messages);
      let degree = unsentPrepares + enabledProposals;
      for (let position = 0; position < classList.length; position++) {
        for (
          let pendingInputs =
            tables[0]!.stateChangingInputs[rows[classList[position]!]!]! & sentMessages;
          pendingInputs !== 0;
          pendingInputs &= pendingInputs - 1
        ) {
          counts[lowestBit(pendingInputs)]! += cycleLengths[position]! * stateCount;
          degree += cycleLengths[position]!;
        }
      }
      this.statesSoFar += stateCount;
      counts[counts.length - 2]! += unsentPrepares * stateCount;
      counts[counts.length - 1]! += enabledProposals * stateCount;
      degrees[degree]! += stateCount;
    });
  }
}

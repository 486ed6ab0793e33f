/**
 * Counts states ballot by ballot, recursing over what each leader sends. Choices that share a
 * prefix of ballots share its work.
 */
import type { Check } from '../invariants/invariants.js';
import { bitsIn, lowestBit } from '../space/inputs.js';
import type { Space } from '../space/space.js';
import type { BallotOrder } from './ballot-order.js';
import { Bags, branching } from './bags.js';
import type { Weights } from './bags.js';
import type { Offers } from './offers.js';
import { Uncountable } from './offers.js';

export interface Totals {
  /** The state counts by number of messages. */
  readonly states: Float64Array;
  /** The step counts by input. The last two entries count prepares and accepts. */
  readonly counts: Float64Array;
  /** A histogram of states by out-degree. */
  readonly degrees: Float64Array;
}

/** The fraction of the leaders' choices that is done, from 0 to 1, and the memory in use. */
export interface Counted {
  readonly done: number;
  readonly bytes: number;
}

/**
 * Returns whether this thread should count the next work item. All threads call it for the same
 * items in the same order.
 */
export type Takes = () => boolean;

/** The messages that leaders have sent in the ballots counted so far. */
interface LeaderChoices {
  readonly bits: number;
  /** The number of distinct values proposed. */
  readonly values: number;
  /** The number of enabled proposals, summed over all ballots. */
  readonly choices: number;
}

/** A branch's fraction of the total work, and the memory that its ancestors hold. */
interface BranchBudget {
  readonly part: number;
  readonly bytes: number;
}

export class SheetCounter {
  private readonly result: Totals;
  private readonly mergesValues: boolean;
  private done = 0;
  /** The number of states counted so far, without acceptor symmetry. */
  met = 0;

  /**
   * `cycleLengths` groups the acceptors that must be in the same row. `checks` are evaluated while
   * the highest ballot is unused.
   */
  constructor(
    private readonly space: Space,
    private readonly order: BallotOrder,
    private readonly offers: readonly Offers[],
    private readonly checks: readonly Check[],
    private readonly weights: Weights,
    private readonly takes: Takes,
  ) {
    const { ballots, actions, values } = space.inputs;
    // A list of classes is encoded as one number, which must be exact.
    if (
      Math.max(...order.cuts.map(({ rows }) => rows.length)) ** weights.length >
      Number.MAX_SAFE_INTEGER
    )
      throw new Uncountable();
    const lengthCount = 2 * ballots * space.tables.length + 1;
    this.mergesValues = space.canonical.applied.values;
    const maxDegree = actions.length * space.tables.length + ballots * (values + 1);
    this.result = {
      states: new Float64Array(lengthCount + 2 * ballots),
      counts: new Float64Array(actions.length + 2),
      degrees: new Float64Array(maxDegree + 1),
    };
  }

  /** Counts all states, yielding periodically. Throws UncountableError. */
  *totals(): Generator<Counted, Totals> {
    const initialCounts = this.bags(0, 1);
    initialCounts.add(new Int32Array(this.weights.length).fill(this.order.start), 0, 1);
    yield* this.goOn(0, initialCounts, { bits: 0, values: 0, choices: 0 }, { part: 1, bytes: 0 });
    return this.result;
  }

  private bags(stage: number, lengthCount: number): Bags {
    return new Bags(this.weights, this.order.cuts[stage]!.rows.length, lengthCount);
  }

  private *goOn(
    ballot: number,
    stateCounts: Bags,
    leaderChoices: LeaderChoices,
    budget: BranchBudget,
  ): Generator<Counted, void> {
    const { ballots, values } = this.space.inputs;
    const bytes = budget.bytes + stateCounts.bytes;
    // A work item covers the last two ballots. Every thread repeats the earlier ones, which are
    // cheap in comparison.
    if (ballot === ballots || (ballot === Math.max(0, ballots - 2) && !this.takes())) {
      if (ballot === ballots) this.sumUp(stateCounts, leaderChoices);
      this.done += budget.part;
      yield { done: this.done, bytes };
      return;
    }
    if (ballot === ballots - 1) this.check(stateCounts, leaderChoices.bits);
    const [prepare, accept] = [2 * ballot, 2 * ballot + 1];
    const valueOptions = this.mergesValues ? Math.min(leaderChoices.values + 1, values) : values;
    const childBudget = (extraBytes: number, branchCount = 1): BranchBudget => ({
      part: budget.part / (valueOptions + 2) / branchCount,
      bytes: bytes + extraBytes,
    });
    yield* this.goOn(
      ballot + 1,
      this.after(accept, this.after(prepare, stateCounts, null), null),
      leaderChoices,
      childBudget(0),
    );
    const preparedCounts = this.after(prepare, stateCounts, 0);
    if (preparedCounts.total > Number.MAX_SAFE_INTEGER) throw new Uncountable();
    const bitsWithPrepare = leaderChoices.bits | (1 << ballot);
    const proposableMasks = this.offersIn(ballot, preparedCounts, leaderChoices.bits >>> ballots);
    const proposalCounts = [...new Set(proposableMasks.map(bitsIn))];
    for (const enabledProposals of proposalCounts) {
      const nextCounts = this.after(
        accept,
        preparedCounts,
        null,
        (index) => bitsIn(proposableMasks[index]!) === enabledProposals,
      );
      yield* this.goOn(
        ballot + 1,
        nextCounts,
        {
          ...leaderChoices,
          bits: bitsWithPrepare,
          choices: leaderChoices.choices + enabledProposals,
        },
        childBudget(preparedCounts.bytes, proposalCounts.length),
      );
    }
    for (let value = 0; value < valueOptions; value++) {
      const nextCounts = this.after(
        accept,
        preparedCounts,
        value,
        (index) => ((proposableMasks[index]! >>> value) & 1) === 1,
      );
      yield* this.goOn(
        ballot + 1,
        nextCounts,
        {
          ...leaderChoices,
          bits: bitsWithPrepare | (1 << (ballots + ballot * values + value)),
          values: Math.max(leaderChoices.values, value + 1),
        },
        childBudget(preparedCounts.bytes),
      );
    }
  }

  /**
   * Returns the counts after a stage in which acceptors may receive `input` (null for no message).
   * `isFollowed` selects class lists by index.
   */
  private after(
    stage: number,
    stateCounts: Bags,
    input: number | null,
    isFollowed?: (index: number) => boolean,
  ): Bags {
    const { classIfSkipped, classIfTaken } = this.order.cuts[stage]!;
    const classIfReceived = classIfTaken.map((targets) => (input === null ? -1 : targets[input]!));
    const nextCounts = this.bags(
      stage + 1,
      stateCounts.lengths + (input === null ? 0 : this.space.tables.length),
    );
    const branch = branching(
      this.weights,
      classIfSkipped,
      classIfReceived,
      (slot, classes, addedMessages, multiplicity) =>
        nextCounts.addFrom(stateCounts, slot, classes, addedMessages, multiplicity),
    );
    let index = 0;
    stateCounts.forEach((classList, slot) => {
      if (isFollowed?.(index++) !== false) branch(classList, slot);
    });
    return nextCounts;
  }

  /**
   * Returns the mask of proposable values for each class list. Throws UncountableError if one of
   * them is unsafe.
   */
  private offersIn(ballot: number, stateCounts: Bags, proposals: number): number[] {
    const { rows } = this.order.cuts[2 * ballot + 1]!;
    const oracle = this.offers[ballot]!;
    const promiseCounts = new Int32Array(oracle.things);
    const proposableMasks: number[] = [];
    stateCounts.forEach((classList) => {
      promiseCounts.fill(0);
      for (let position = 0; position < classList.length; position++)
        promiseCounts[oracle.heardFrom[rows[classList[position]!]!]!]! += this.weights[position]!;
      const values = oracle.at(promiseCounts);
      for (let remainingBits = values; remainingBits !== 0; remainingBits &= remainingBits - 1)
        oracle.expectSafe(promiseCounts, lowestBit(remainingBits), proposals);
      proposableMasks.push(values);
    });
    return proposableMasks;
  }

  private check(stateCounts: Bags, sentMessages: number): void {
    const { rows } = this.order.cuts[2 * this.space.inputs.ballots - 2]!;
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
        throw new Uncountable();
    });
  }

  private sumUp(
    stateCounts: Bags,
    { bits: sentMessages, choices: enabledProposals }: LeaderChoices,
  ): void {
    const {
      weights,
      order: { cuts },
      space: { tables, inputs },
      result: { states, counts, degrees },
    } = this;
    const { rows } = cuts.at(-1)!;
    const messages = bitsIn(sentMessages);
    const unsentPrepares = inputs.ballots - bitsIn(sentMessages & inputs.prepares);
    stateCounts.forEach((classList, slot) => {
      const stateCount = stateCounts.addTo(states, slot, messages);
      let degree = unsentPrepares + enabledProposals;
      for (let position = 0; position < classList.length; position++) {
        for (
          let pendingInputs = tables[0]!.changes[rows[classList[position]!]!]! & sentMessages;
          pendingInputs !== 0;
          pendingInputs &= pendingInputs - 1
        ) {
          counts[lowestBit(pendingInputs)]! += weights[position]! * stateCount;
          degree += weights[position]!;
        }
      }
      this.met += stateCount;
      counts[counts.length - 2]! += unsentPrepares * stateCount;
      counts[counts.length - 1]! += enabledProposals * stateCount;
      degrees[degree]! += stateCount;
    });
  }
}

/** Counts the states ballot by ballot, for every choice of what leaders send: what is the same up to a ballot is counted once. */
import type { Check } from '../invariants/invariants.js';
import { bitsIn, lowestBit } from '../space/inputs.js';
import type { Space } from '../space/space.js';
import type { BallotOrder } from './ballot-order.js';
import { Bags, branching } from './bags.js';
import type { Weights } from './bags.js';
import type { Offers } from './offers.js';
import { Uncountable } from './offers.js';

export interface Totals {
  /** By messages. */
  readonly states: Float64Array;
  /** Steps by input; the last two are prepare and accept. */
  readonly counts: Float64Array;
  /** States by their steps out. */
  readonly degrees: Float64Array;
}

/** Part of all choices of what leaders send that are done, from 0 to 1; and the memory held. */
export interface Counted {
  readonly done: number;
  readonly bytes: number;
}

/** Asked before each piece of the work, in the same order by all who share it: whether it is to be counted here. */
export type Takes = () => boolean;

/** What leaders have sent so far. */
interface Sent {
  readonly bits: number;
  /** Different values proposed. */
  readonly values: number;
  /** Values that leaders may still propose, all together. */
  readonly choices: number;
}

/** Of the work what lies ahead, and the memory held meanwhile. */
interface Ahead {
  readonly part: number;
  readonly bytes: number;
}

export class SheetCounter {
  private readonly result: Totals;
  private readonly mergesValues: boolean;
  private done = 0;
  /** States so far, those that differ in the names of acceptors counted one by one. */
  met = 0;

  /** `weights`: acceptors that count as one; `checks`: asked where nothing was sent in the highest ballot. */
  constructor(
    private readonly space: Space,
    private readonly order: BallotOrder,
    private readonly offers: readonly Offers[],
    private readonly checks: readonly Check[],
    private readonly weights: Weights,
    private readonly takes: Takes,
  ) {
    const { ballots, actions, values } = space.inputs;
    // A list of classes is one number, which must be exact.
    if (
      Math.max(...order.cuts.map(({ rows }) => rows.length)) ** weights.length >
      Number.MAX_SAFE_INTEGER
    )
      throw new Uncountable();
    const lengths = 2 * ballots * space.tables.length + 1;
    this.mergesValues = space.canonical.applied.values;
    const most = actions.length * space.tables.length + ballots * (values + 1);
    this.result = {
      states: new Float64Array(lengths + 2 * ballots),
      counts: new Float64Array(actions.length + 2),
      degrees: new Float64Array(most + 1),
    };
  }

  /** Yields now and then. Throws Uncountable. */
  *totals(): Generator<Counted, Totals> {
    const first = this.bags(0, 1);
    first.add(new Int32Array(this.weights.length).fill(this.order.start), 0, 1);
    yield* this.goOn(0, first, { bits: 0, values: 0, choices: 0 }, { part: 1, bytes: 0 });
    return this.result;
  }

  private bags(stage: number, lengths: number): Bags {
    return new Bags(this.weights, this.order.cuts[stage]!.rows.length, lengths);
  }

  private *goOn(ballot: number, bags: Bags, sent: Sent, ahead: Ahead): Generator<Counted, void> {
    const { ballots, values } = this.space.inputs;
    const bytes = ahead.bytes + bags.bytes;
    // A piece is the last two ballots: all must go through those before, which is little beside them.
    if (ballot === ballots || (ballot === Math.max(0, ballots - 2) && !this.takes())) {
      if (ballot === ballots) this.sumUp(bags, sent);
      this.done += ahead.part;
      yield { done: this.done, bytes };
      return;
    }
    if (ballot === ballots - 1) this.check(bags, sent.bits);
    const [prepare, accept] = [2 * ballot, 2 * ballot + 1];
    const options = this.mergesValues ? Math.min(sent.values + 1, values) : values;
    const next = (more: number, ways = 1): Ahead => ({
      part: ahead.part / (options + 2) / ways,
      bytes: bytes + more,
    });
    yield* this.goOn(
      ballot + 1,
      this.after(accept, this.after(prepare, bags, null), null),
      sent,
      next(0),
    );
    const prepared = this.after(prepare, bags, 0);
    if (prepared.total > Number.MAX_SAFE_INTEGER) throw new Uncountable();
    const opened = sent.bits | (1 << ballot);
    const offers = this.offersIn(ballot, prepared, sent.bits >>> ballots);
    const counts = [...new Set(offers.map(bitsIn))];
    for (const choices of counts) {
      const after = this.after(accept, prepared, null, (at) => bitsIn(offers[at]!) === choices);
      yield* this.goOn(
        ballot + 1,
        after,
        { ...sent, bits: opened, choices: sent.choices + choices },
        next(prepared.bytes, counts.length),
      );
    }
    for (let value = 0; value < options; value++) {
      const after = this.after(
        accept,
        prepared,
        value,
        (at) => ((offers[at]! >>> value) & 1) === 1,
      );
      yield* this.goOn(
        ballot + 1,
        after,
        {
          ...sent,
          bits: opened | (1 << (ballots + ballot * values + value)),
          values: Math.max(sent.values, value + 1),
        },
        next(prepared.bytes),
      );
    }
  }

  /** The states after a stage in which acceptors may take this input; null: none. Only the lists with these numbers are followed. */
  private after(
    stage: number,
    bags: Bags,
    input: number | null,
    isFollowed?: (at: number) => boolean,
  ): Bags {
    const { stays, takes } = this.order.cuts[stage]!;
    const taken = takes.map((ways) => (input === null ? -1 : ways[input]!));
    const after = this.bags(
      stage + 1,
      bags.lengths + (input === null ? 0 : this.space.tables.length),
    );
    const branch = branching(this.weights, stays, taken, (slot, classes, said, ways) =>
      after.addFrom(bags, slot, classes, said, ways),
    );
    let at = 0;
    bags.forEach((list, slot) => {
      if (isFollowed?.(at++) !== false) branch(list, slot);
    });
    return after;
  }

  /** For each list of classes the values that the leader may propose; each of these is safe, or there is no count. */
  private offersIn(ballot: number, bags: Bags, proposals: number): number[] {
    const { rows } = this.order.cuts[2 * ballot + 1]!;
    const offers = this.offers[ballot]!;
    const heard = new Int32Array(offers.things);
    const found: number[] = [];
    bags.forEach((list) => {
      heard.fill(0);
      for (let part = 0; part < list.length; part++)
        heard[offers.heardFrom[rows[list[part]!]!]!]! += this.weights[part]!;
      const values = offers.at(heard);
      for (let rest = values; rest !== 0; rest &= rest - 1)
        offers.expectSafe(heard, lowestBit(rest), proposals);
      found.push(values);
    });
    return found;
  }

  private check(bags: Bags, sent: number): void {
    const { rows } = this.order.cuts[2 * this.space.inputs.ballots - 2]!;
    if (this.checks.length === 0) return;
    bags.forEach((list) => {
      if (
        !this.checks.every((check) =>
          check(
            sent,
            list.map((one) => rows[one]!),
          ),
        )
      )
        throw new Uncountable();
    });
  }

  private sumUp(bags: Bags, { bits: sent, choices }: Sent): void {
    const {
      weights,
      order: { cuts },
      space: { tables, inputs },
      result: { states, counts, degrees },
    } = this;
    const { rows } = cuts.at(-1)!;
    const messages = bitsIn(sent);
    const unsent = inputs.ballots - bitsIn(sent & inputs.prepares);
    bags.forEach((list, slot) => {
      const all = bags.addTo(states, slot, messages);
      let degree = unsent + choices;
      for (let part = 0; part < list.length; part++) {
        for (
          let open = tables[0]!.changes[rows[list[part]!]!]! & sent;
          open !== 0;
          open &= open - 1
        ) {
          counts[lowestBit(open)]! += weights[part]! * all;
          degree += weights[part]!;
        }
      }
      this.met += all;
      counts[counts.length - 2]! += unsent * all;
      counts[counts.length - 1]! += choices * all;
      degrees[degree]! += all;
    });
  }
}

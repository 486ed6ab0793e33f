/**
 * The model cluster around the leader under test. Every Paxos run can be reordered so that ballots
 * take place one after another and only replies are late. In that order every acceptor can promise
 * every ballot, so the cluster's state consists of the votes cast and the slots trimmed.
 */

import { referenceAcceptor } from '../../../../model/acceptor.js';
import { allows } from '../../../../model/guard.js';
import { referenceLeader } from '../../../../model/leader.js';
import { type Quorums, includesQuorum, majorities, setOf } from '../../../../model/quorum.js';
import type { Ballot, PromiseMessage } from '../../../../model/types.js';
import { range } from '../../../../model/util/lists.js';
import { valueIndex } from '../../table/role.js';
import type { ClusterShape, Input, Slot, SlotVote } from '../../table/steps.js';

export type PromiseInput = Extract<Input, { kind: 'promise' }>;

interface Trim {
  readonly acceptor: number;
  /** The first ballot whose promise shows the floor. */
  readonly ballot: Ballot;
  readonly floor: number;
}

export const slotVote = (slot: Slot, ballot: Ballot, value: string): SlotVote => ({
  ...(slot !== undefined && { slot }),
  ballot,
  value,
});

export class Cluster {
  readonly acceptors: readonly number[];
  readonly majority: number;

  private constructor(
    readonly slots: readonly Slot[],
    private readonly quorums: Quorums,
    /** Each acceptor's votes, in ballot order. */
    readonly votes: readonly (readonly SlotVote[])[],
    private readonly trims: readonly Trim[],
  ) {
    this.acceptors = votes.map((_, acceptor) => acceptor);
    this.majority = Math.floor(votes.length / 2) + 1;
  }

  static initial({ acceptors, slots }: ClusterShape): Cluster {
    const noVotes = range(1, acceptors).map(() => []);
    return new Cluster(slots ? range(1, slots) : [undefined], majorities(acceptors), noVotes, []);
  }

  hasVoted(acceptor: number, { slot, ballot }: SlotVote): boolean {
    return this.votes[acceptor]!.some((vote) => vote.slot === slot && vote.ballot === ballot);
  }

  withVotes(vote: SlotVote, voters: readonly number[]): Cluster {
    const votes = this.votes.map((castVotes, acceptor) =>
      voters.includes(acceptor) && !this.hasVoted(acceptor, vote)
        ? [...castVotes, vote]
        : castVotes,
    );
    return new Cluster(this.slots, this.quorums, votes, this.trims);
  }

  withTrim(trim: Trim): Cluster {
    return new Cluster(this.slots, this.quorums, this.votes, [...this.trims, trim]);
  }

  /** Returns the first slot that the acceptor has not trimmed when it promises the ballot. */
  floorOf(acceptor: number, ballot: Ballot): number {
    const trims = this.trims.filter((trim) => trim.acceptor === acceptor && trim.ballot <= ballot);
    return Math.max(1, ...trims.map(({ floor }) => floor));
  }

  isChosen(slot: Slot): boolean {
    const votersOf = (vote: SlotVote): number[] =>
      this.acceptors.filter((acceptor) => this.hasVoted(acceptor, vote));
    return this.votes
      .flat()
      .some(
        (vote) => vote.slot === slot && includesQuorum(this.quorums.phase2, setOf(votersOf(vote))),
      );
  }

  /** Returns the acceptor's answer to a prepare that arrives after its votes up to `lastBallot`. */
  promise(acceptor: number, ballot: Ballot, lastBallot = ballot - 1): PromiseInput {
    const floor = this.floorOf(acceptor, ballot);
    const votes = this.slots.flatMap((slot) => {
      const report = this.modelPromise(acceptor, slot, lastBallot + 1).vote;
      if (report === null || (slot ?? floor) < floor) return [];
      return this.votes[acceptor]!.find(
        (vote) => vote.slot === slot && vote.ballot === report.ballot,
      )!;
    });
    return { kind: 'promise', acceptor, ballot, votes, ...(floor > 1 && { floor }) };
  }

  /** Returns the values that the model's leader may propose once it has these acceptors' promises. */
  proposable(
    slot: Slot,
    ballot: Ballot,
    promisers: readonly number[],
    values: readonly string[],
  ): string[] {
    const heard = this.acceptors.map((acceptor) =>
      promisers.includes(acceptor) && (slot ?? 1) >= this.floorOf(acceptor, ballot)
        ? [this.modelPromise(acceptor, slot, ballot)]
        : [],
    );
    const context = { ballot, opened: true, proposed: [], heard, quorums: this.quorums };
    return [...new Set(values)].filter((value) =>
      allows(referenceLeader.mayAccept, { ...context, value: valueIndex(value) }),
    );
  }

  private modelPromise(acceptor: number, slot: Slot, ballot: Ballot): PromiseMessage {
    let state = referenceAcceptor.initial;
    for (const vote of this.votes[acceptor]!)
      if (vote.slot === slot && vote.ballot < ballot)
        state = referenceAcceptor.accept(state, vote.ballot, valueIndex(vote.value)).state;
    return referenceAcceptor.prepare(state, ballot).replies[0] as PromiseMessage;
  }
}

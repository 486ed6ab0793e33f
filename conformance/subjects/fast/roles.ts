/** Correct and faulty Fast Paxos leaders and learners, written independently of the model. */

import type { Announced, NodeModule } from '../../../src/drive/adapter/module/module.js';
import type { DriveVote } from '../../../src/trace/wire/wire.js';

export const majority = (acceptorCount: number): number => Math.floor(acceptorCount / 2) + 1;

/**
 * Returns the number of votes needed in a ballot. `fastQuorumSize` is the size that the `init`
 * command declares.
 */
export type QuorumSizeRule = (
  isFast: boolean,
  acceptorCount: number,
  fastQuorumSize: number,
) => number;

export const fastLearner = (quorumSize: QuorumSizeRule): NodeModule => ({
  profiles: ['fast'],
  createLearner({ nodes, fastQuorums }) {
    const voters = new Map<string, Set<string>>();
    const fastQuorumSize = fastQuorums?.kind === 'flexible' ? fastQuorums.phase2 : NaN;
    return {
      deliver(message, from) {
        if (message.kind !== 'accepted') return [];
        const key = JSON.stringify([message.ballot, message.value]);
        const valueVoters = (voters.get(key) ?? new Set()).add(from);
        voters.set(key, valueVoters);
        return valueVoters.size >= quorumSize(message.fast === true, nodes.length, fastQuorumSize)
          ? { kind: 'decided', value: message.value }
          : [];
      },
    };
  },
});

/** The behaviours in which Fast Paxos leaders differ. */
export interface FastLeaderOptions {
  /** If true, the leader opens a fast ballot when the promises do not force it to adopt a value. */
  readonly opensFastBallots?: boolean;
  /**
   * If true, and the promises do not force a value, the leader prefers a reported value to its own
   * client's value.
   */
  readonly prefersReportedValue?: boolean;
  /** If true, the leader waits for promises from all acceptors, not just a majority. */
  readonly waitsForAllPromises?: boolean;
  /**
   * If true, the leader also uses votes that it received in earlier ballots to decide which values
   * may have been chosen.
   */
  readonly remembersEarlierVotes?: boolean;
  /**
   * If true, the leader has bug F2: after a collision in a fast ballot, it adopts an arbitrary
   * reported value instead of the one that may have been chosen.
   */
  readonly adoptsArbitraryValue?: boolean;
  /**
   * If true, the leader has a bug: among the votes reported for the highest ballot, it adopts the
   * last one received instead of the value that may have been chosen. This is a variant of bug F2.
   */
  readonly adoptsLastReportedValue?: boolean;
  /**
   * If true, the leader has a bug: it opens a fast ballot even when it must adopt a reported value.
   */
  readonly alwaysOpensFastBallot?: boolean;
  /** If true, the leader has bug F1: it treats a simple majority as a quorum in a fast ballot. */
  readonly usesMajorityAsFastQuorum?: boolean;
}

export const fastLeader = ({
  opensFastBallots = false,
  prefersReportedValue = false,
  waitsForAllPromises = false,
  remembersEarlierVotes = false,
  adoptsArbitraryValue = false,
  adoptsLastReportedValue = false,
  alwaysOpensFastBallot = false,
  usesMajorityAsFastQuorum = false,
}: FastLeaderOptions): NodeModule => ({
  profiles: ['fast'],
  createLeader({ node, nodes, leaders, fastQuorums }) {
    const leaderIndex = leaders!.indexOf(node);
    const fastQuorumSize = fastQuorums?.kind === 'flexible' ? fastQuorums.phase2 : NaN;
    let [ballot, highestSeenBallot, hasProposed]: [number, number, boolean] = [0, 0, false];
    let clientValue: unknown;
    let promises = new Map<string, readonly DriveVote[]>();
    let votes = new Map<unknown, Set<string>>();
    /** The value of every known vote, keyed by acceptor and ballot. */
    const knownVotes = new Map<string, unknown>();
    const startBallot = (): Announced => {
      if (clientValue === undefined) return [];
      do highestSeenBallot++;
      while ((highestSeenBallot - 1) % leaders!.length !== leaderIndex);
      [ballot, hasProposed] = [highestSeenBallot, false];
      promises = new Map();
      votes = new Map();
      return { kind: 'prepare', ballot };
    };
    const chooseProposal = (): { readonly value: unknown } | { readonly any: true } => {
      const reportedVotes = [...promises.values()].flat();
      const highestVotes = reportedVotes.filter(
        (vote) =>
          Number(vote.ballot) ===
          Math.max(...reportedVotes.map((otherVote) => Number(otherVote.ballot))),
      );
      const values = [...new Set(highestVotes.map(({ value }) => value))];
      if (alwaysOpensFastBallot) return { any: true };
      if (adoptsArbitraryValue && values.length > 0)
        return { value: values.includes(clientValue) ? clientValue : values[0] };
      if (adoptsLastReportedValue && values.length > 0)
        return { value: highestVotes.at(-1)!.value };
      const mayHaveVotedFor = (value: unknown, silentAcceptor: string): boolean =>
        !remembersEarlierVotes ||
        (knownVotes.get(`${silentAcceptor} ${Number(highestVotes[0]?.ballot)}`) ?? value) === value;
      const mayBeChosen = (value: unknown): boolean =>
        highestVotes.filter((vote) => vote.value === value).length +
          nodes.filter((acceptor) => !promises.has(acceptor) && mayHaveVotedFor(value, acceptor))
            .length >=
        fastQuorumSize;
      const [valueToAdopt] = highestVotes.some(({ fast }) => fast === true)
        ? values.filter(mayBeChosen)
        : values;
      if (valueToAdopt !== undefined) return { value: valueToAdopt };
      return opensFastBallots
        ? { any: true }
        : { value: prefersReportedValue ? (values.at(-1) ?? clientValue) : clientValue };
    };
    return {
      propose: (value) => ((clientValue ??= value), ballot > 0 ? [] : startBallot()),
      fire: startBallot,
      deliver(message, from) {
        if (message.kind === 'nack')
          highestSeenBallot = Math.max(highestSeenBallot, Number(message.promised ?? 0));
        for (const vote of message.kind === 'promise'
          ? message.votes
          : message.kind === 'accepted'
            ? [message]
            : [])
          knownVotes.set(`${from} ${Number(vote.ballot)}`, vote.value);
        if (message.kind === 'nack' || message.ballot !== ballot) return [];
        if (message.kind === 'accepted') {
          const valueVoters = (votes.get(message.value) ?? new Set()).add(from);
          votes.set(message.value, valueVoters);
          return valueVoters.size >=
            (message.fast === true && !usesMajorityAsFastQuorum
              ? fastQuorumSize
              : majority(nodes.length))
            ? { kind: 'chosen', value: message.value }
            : [];
        }
        if (hasProposed) return [];
        promises.set(from, message.votes);
        if (promises.size < (waitsForAllPromises ? nodes.length : majority(nodes.length)))
          return [];
        hasProposed = true;
        return { kind: 'accept', ballot, ...chooseProposal() };
      },
    };
  },
});

/**
 * The rules of membership changes in whole-log protocols. A change is an entry of the replicated
 * log, and a leader counts quorums of the configuration that is in force at that leader.
 *
 * Nodes switch at different times, so several configurations are in use at once. Single-server
 * changes and joint consensus (Ongaro's thesis, chapter 4) keep all configurations that can still
 * form a quorum within one change of each other, and make the quorums of such neighbors intersect.
 * A stop-sign (Sequence Paxos) instead ends one configuration before the next begins.
 */

import type { Guard } from '../guard.js';
import {
  type AcceptorSet,
  type Quorums,
  disjointQuorums,
  formatAcceptors,
  membersOf,
  sizeOf,
} from '../quorum.js';
import type { Names } from '../types.js';

/**
 * Determines when a change takes effect at a node.
 * - `append`: as soon as the entry is in the node's log, and until it is truncated (Raft).
 * - `commit`: when the node applies the committed entry (etcd, TiKV).
 * - `stop-sign`: in a later ballot, once the entry is chosen (Sequence Paxos).
 */
export type Activation = 'append' | 'commit' | 'stop-sign';

/** The voters of a configuration. Every other node is a learner. */
export interface Voters {
  readonly members: AcceptorSet;
  /** The previous members, in a joint configuration. Otherwise 0 or absent. */
  readonly outgoing?: AcceptorSet;
  readonly quorums: Pick<Quorums, 'phase1' | 'phase2'>;
}

/**
 * Returns the position whose configuration a node uses: pass it to `configurationInForce` with the
 * changes in the node's log. `activated` is the position of the last change that the node applied.
 */
export const activePosition = (
  activation: Activation,
  { length, activated }: { readonly length: number; readonly activated: number },
): number => (activation === 'append' ? length : activated);

/**
 * Returns the voters whose quorums are the majorities of `members`. In a joint configuration, a
 * quorum must also contain a majority of `outgoing`.
 */
export function majorityVoters(members: AcceptorSet, outgoing: AcceptorSet = 0): Voters {
  const hasMajority = (set: AcceptorSet, voters: AcceptorSet): boolean =>
    2 * sizeOf(set & voters) > sizeOf(voters);
  const isQuorum = (set: AcceptorSet): boolean =>
    hasMajority(set, members) && (outgoing === 0 || hasMajority(set, outgoing));
  const everyVoter = members | outgoing;
  const minimalQuorums: AcceptorSet[] = [];
  for (let set = everyVoter; set !== 0; set = (set - 1) & everyVoter)
    if (isQuorum(set) && !membersOf(set).some((voter) => isQuorum(set & ~(1 << voter))))
      minimalQuorums.push(set);
  minimalQuorums.reverse();
  return { members, outgoing, quorums: { phase1: minimalQuorums, phase2: minimalQuorums } };
}

export const formatVoters = (
  { members, outgoing = 0 }: { readonly members: AcceptorSet; readonly outgoing?: AcceptorSet },
  names: Names,
): string =>
  formatAcceptors(members, names) +
  (outgoing === 0 ? '' : ` jointly with ${formatAcceptors(outgoing, names)}`);

/** Two consecutive configurations of one replicated log. */
export interface Change {
  readonly activation: Activation;
  readonly previous: Voters;
  readonly next: Voters;
}

/**
 * Two changes in progress would let the configurations before and after them form disjoint quorums.
 * `previousFrom` is the position of the previous change in the leader's log, or 0.
 */
export const oneChangeAtATime: Guard<{
  readonly previousFrom: number;
  readonly committed: number;
}> = {
  'one-change-at-a-time': {
    formula: "the previous change in the leader's replicated log is committed",
    holds: ({ previousFrom, committed }) => previousFrom <= committed,
    numbers: ({ previousFrom, committed }) =>
      `the previous change is entry ${previousFrom}, but the committed length is ${committed}`,
  },
};

/**
 * Returns true if a change keeps the voters, or enters or leaves a joint configuration. Every quorum
 * then contains a quorum of the previous configuration, or follows from a joint one that does.
 */
const isJointConsensusStep = ({ previous, next }: Change): boolean =>
  next.members === previous.members || next.outgoing === previous.members;

/**
 * The 2015 correction to single-server changes. An earlier leader may have left a different change
 * on a few nodes, and the two changes can have disjoint quorums. A commit in the new ballot makes
 * those nodes unelectable. A change that takes effect only once it is committed is itself that commit.
 */
export const commitBeforeChange: Guard<Change & { readonly hasCommittedInBallot: boolean }> = {
  'commit-before-change': {
    formula: 'the leader of b committed in b before it uses a single-server change',
    holds: (change) =>
      change.hasCommittedInBallot || change.activation !== 'append' || isJointConsensusStep(change),
    numbers: ({ previous, next }, names) =>
      `the leader changes the voters from ${formatAcceptors(previous.members, names)} to ` +
      `${formatAcceptors(next.members, names)}, but has committed nothing in its own ballot`,
  },
};

/** Returns a quorum of each configuration such that the two are disjoint, or null. */
function disjointQuorumsAcross({
  previous,
  next,
}: Change): readonly [AcceptorSet, AcceptorSet] | null {
  return (
    disjointQuorums({ phase1: previous.quorums.phase1, phase2: next.quorums.phase2 }) ??
    disjointQuorums({ phase1: previous.quorums.phase2, phase2: next.quorums.phase1 })
  );
}

/**
 * During a change, an election in either configuration must see what the other has chosen. Adding or
 * removing one voter ensures that for majorities, and so does a joint configuration.
 */
export const configurationsIntersect: Guard<Change> = {
  'configurations-intersect': {
    formula: 'every quorum of the new configuration intersects every quorum of the previous one',
    holds: (change) => change.activation === 'stop-sign' || disjointQuorumsAcross(change) === null,
    numbers: (change, names) => {
      const [previousQuorum, nextQuorum] = disjointQuorumsAcross(change) ?? [0, 0];
      return (
        `${formatAcceptors(previousQuorum, names)} is a quorum before the change, and ` +
        `${formatAcceptors(nextQuorum, names)} is one after it`
      );
    },
  },
};

/**
 * Only neighboring configurations have intersecting quorums, so a leader
 * must have applied all changes in its log but the last. etcd ensures that by not campaigning while
 * a committed change is unapplied.
 */
export const configurationIsCurrent: Guard<{ readonly inactiveChanges: number }> = {
  'configuration-is-current': {
    formula: "at most one change in the leader's replicated log is not in force yet",
    holds: ({ inactiveChanges }) => inactiveChanges <= 1,
    numbers: ({ inactiveChanges }) => `the leader has not applied ${inactiveChanges} changes`,
  },
};

/**
 * The next configuration continues the log right after the stop-sign, so the old one must choose
 * nothing there. `stopSignAt` is the position of the stop-sign that ends the leader's configuration,
 * if the leader's log has one.
 */
export const stopSignIsLast: Guard<{
  readonly stopSignAt: number | undefined;
  readonly length: number;
}> = {
  'stop-sign-is-last': {
    formula: "the leader's replicated log ends at the stop-sign of its configuration",
    holds: ({ stopSignAt, length }) => stopSignAt === undefined || length <= stopSignAt,
    numbers: ({ stopSignAt, length }) =>
      `the stop-sign is entry ${stopSignAt ?? 'none'}, but the leader has ${length} entries`,
  },
};

/**
 * A node may use the change at position `from` once the entry is in its log (`append`), or once the
 * entry is chosen (`commit` and `stop-sign`). `committed` is the chosen length of the node's log.
 */
export const activationIsDue: Guard<{
  readonly activation: Activation;
  readonly from: number;
  readonly length: number;
  readonly committed: number;
}> = {
  'activation-is-due': {
    formula: 'the node has the entry of the change, which is chosen unless activation is "append"',
    holds: ({ activation, from, length, committed }) =>
      from <= (activation === 'append' ? length : committed),
    numbers: ({ activation, from, length, committed }) =>
      `the change is entry ${from}, but ` +
      (activation === 'append'
        ? `the node's replicated log has length ${length}`
        : `the committed length is ${committed}`),
  },
};

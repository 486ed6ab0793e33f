/**
 * A model of a whole-log cluster whose membership changes. The guards in membership.ts decide
 * which changes a leader may make.
 *
 * The model stays small because its ballots run one after another. That loses no behavior: a node
 * ignores a ballot once it has seen a higher one, so the steps of any run can be sorted by ballot
 * without changing what a node does. An election is then one step, and promises need no state. As in
 * cluster.ts, each ballot has one candidate.
 *
 * In the last ballot, no election will read the followers' logs, and further votes only enable
 * commits. All followers therefore take that leader's log as part of each step.
 */

import { configurationInForce } from '../configuration.js';
import { type Guard, allows } from '../guard.js';
import { withProvenSymmetry } from '../properties/proven-symmetry.js';
import type { Protocol, ProtocolStep } from '../protocol.js';
import { type AcceptorSet, sizeOf } from '../quorum.js';
import { type Ballot, NO_BALLOT } from '../types.js';
import { swapWithNext } from '../util/lists.js';
import { longestQuorumPrefix } from './cluster.js';
import {
  type Activation,
  type Voters,
  activationIsDue,
  activePosition,
  commitBeforeChange,
  configurationIsCurrent,
  configurationsIntersect,
  majorityVoters,
  oneChangeAtATime,
  stopSignIsLast,
} from './membership.js';
import { type LogEnd, type Stamp, compareEnds } from './whole-log.js';

/** The configuration that the entry at position `from` holds. The initial one has position 0. */
export interface LoggedConfiguration {
  readonly from: number;
  readonly members: AcceptorSet;
  readonly outgoing: AcceptorSet;
}

export interface MembershipNode {
  /** The ballot in which each entry was written. */
  readonly entries: readonly Ballot[];
  /** The initial configuration, followed by the changes among the entries. */
  readonly configurations: readonly LoggedConfiguration[];
  /** The ballot by which elections compare this node's log. */
  readonly lastBallot: Ballot;
  readonly isLeader: boolean;
}

export interface MembershipState {
  readonly nodes: readonly MembershipNode[];
  readonly ballot: Ballot;
  /**
   * The position of the change that the leader applied last. Only a leader counts quorums, so the
   * other nodes apply changes when they campaign.
   */
  readonly activated: number;
  /** The longest committed log. */
  readonly chosen: readonly Ballot[];
  readonly hasConflict: boolean;
}

export type MembershipEvent =
  | { readonly kind: 'elect'; readonly node: number; readonly quorum: AcceptorSet }
  | { readonly kind: 'append'; readonly change?: LoggedConfiguration }
  | { readonly kind: 'vote'; readonly voters: AcceptorSet; readonly upto: number }
  | { readonly kind: 'commit'; readonly upto: number; readonly quorum: AcceptorSet }
  | { readonly kind: 'activate' };

/** One event. In the last ballot, the followers' vote comes with it. */
export type MembershipAction = readonly MembershipEvent[];

export interface MembershipBounds {
  readonly acceptors: number;
  /** The number of acceptors that are voters at the start. Default: all. */
  readonly members?: number | undefined;
  readonly ballots: number;
  /** The maximum number of entries in a log. */
  readonly length: number;
  readonly activation: Activation;
  /**
   * The changes that a leader tries: adding or removing one voter, moving to any members through a
   * joint configuration, or also moving to any members directly.
   */
  readonly changes: 'single' | 'joint' | 'any';
  /** The id of a rule to disable, which turns the model into a mutant. */
  readonly without?: string | undefined;
}

type Step = ProtocolStep<MembershipState, MembershipEvent>;

/**
 * A new leader cannot append after a stop-sign, so it could never commit one under Raft's `entry`
 * stamp.
 */
export const stampFor = (activation: Activation): Stamp =>
  activation === 'stop-sign' ? 'history' : 'entry';

const logEndOfNode = ({ lastBallot, entries }: MembershipNode): LogEnd => ({
  ballot: lastBallot,
  length: entries.length,
});

function commonLength(entries: readonly Ballot[], otherEntries: readonly Ballot[]): number {
  const difference = entries.findIndex((ballot, index) => ballot !== otherEntries[index]);
  return difference === -1 ? entries.length : difference;
}

/** Returns the number of a node's entries that are chosen. Any node may have learned that. */
export const committedAt = ({ entries }: MembershipNode, { chosen }: MembershipState): number =>
  commonLength(entries, chosen);

export const configurationAt = (
  { entries, configurations }: MembershipNode,
  activation: Activation,
  activated: number,
): LoggedConfiguration =>
  configurationInForce(
    activePosition(activation, { length: entries.length, activated }),
    configurations,
  )!;

export const leaderIn = ({ nodes }: MembershipState): MembershipNode | undefined =>
  nodes.find(({ isLeader }) => isLeader);

const changesAfter = (node: MembershipNode, position: number): LoggedConfiguration[] =>
  node.configurations.filter(({ from }) => from > position);

const withNode = (
  state: MembershipState,
  index: number,
  node: MembershipNode,
): MembershipState => ({
  ...state,
  nodes: state.nodes.map((other, otherIndex) => (otherIndex === index ? node : other)),
});

const nodesWhere = (
  { nodes }: MembershipState,
  condition: (node: MembershipNode) => boolean,
): AcceptorSet =>
  nodes.reduce((set, node, index) => (condition(node) ? set | (1 << index) : set), 0);

const quorumWithin = (quorums: readonly AcceptorSet[], set: AcceptorSet): AcceptorSet | undefined =>
  quorums.find((quorum) => (quorum & set) === quorum);

/** Lists the steps that the rules allow in a state. */
class MembershipSteps {
  private readonly memberSets: readonly AcceptorSet[];
  private readonly votersByMembers = new Map<number, Voters>();
  private readonly stamp: Stamp;

  constructor(private readonly bounds: MembershipBounds) {
    this.memberSets = Array.from({ length: 2 ** bounds.acceptors - 1 }, (_, index) => index + 1);
    this.stamp = stampFor(bounds.activation);
  }

  from(state: MembershipState): ProtocolStep<MembershipState, MembershipAction>[] {
    return this.eventsFrom(state).map(({ action, next }) => {
      const fullVote = next.ballot === this.bounds.ballots ? this.fullVote(next) : undefined;
      return fullVote === undefined
        ? { action: [action], next }
        : { action: [action, fullVote.action], next: fullVote.next };
    });
  }

  private eventsFrom(state: MembershipState): Step[] {
    const leader = leaderIn(state);
    if (leader === undefined) return this.elections(state);
    return [
      ...this.appends(state, leader),
      ...this.votes(state, leader),
      ...this.commits(state, leader),
      ...this.activations(state, leader),
      ...this.elections(state),
    ];
  }

  private obeys<C>(guard: Guard<C>, context: C): boolean {
    const { without } = this.bounds;
    return (without !== undefined && without in guard) || allows(guard, context);
  }

  private votersOf({ members, outgoing }: LoggedConfiguration): Voters {
    const key = (outgoing << this.bounds.acceptors) | members;
    const voters = this.votersByMembers.get(key) ?? majorityVoters(members, outgoing);
    this.votersByMembers.set(key, voters);
    return voters;
  }

  private mayActivate(state: MembershipState, node: MembershipNode, from: number): boolean {
    return this.obeys(activationIsDue, {
      activation: this.bounds.activation,
      from,
      length: node.entries.length,
      committed: committedAt(node, state),
    });
  }

  private quorumsAt(node: MembershipNode, activated: number): Voters['quorums'] {
    return this.votersOf(configurationAt(node, this.bounds.activation, activated)).quorums;
  }

  /** Returns true if a node may lead with its log and the last change that it applied. */
  private isCurrent(node: MembershipNode, activated: number): boolean {
    const { from } = configurationAt(node, this.bounds.activation, activated);
    return this.obeys(configurationIsCurrent, { inactiveChanges: changesAfter(node, from).length });
  }

  /** Returns the positions of the changes that a candidate may have applied last. */
  private activatedPositions(state: MembershipState, candidate: MembershipNode): number[] {
    const { activation } = this.bounds;
    if (activation === 'append') return [0];
    // The ballots of a stop-sign's configuration are above all ballots of earlier configurations.
    const earliest = activation === 'stop-sign' ? state.activated : 0;
    return candidate.configurations
      .map(({ from }) => from)
      .filter(
        (from) =>
          from >= earliest &&
          this.mayActivate(state, candidate, from) &&
          this.isCurrent(candidate, from),
      );
  }

  /** A candidate wins if no log in some quorum is more up to date than its own. */
  private elections(state: MembershipState): Step[] {
    if (state.ballot >= this.bounds.ballots) return [];
    const ballot = state.ballot + 1;
    return state.nodes.flatMap((candidate, index) =>
      this.activatedPositions(state, candidate).flatMap((activated): Step[] => {
        const quorum = quorumWithin(
          this.quorumsAt(candidate, activated).phase1,
          nodesWhere(
            state,
            (node) => compareEnds(logEndOfNode(node), logEndOfNode(candidate)) <= 0,
          ),
        );
        if (quorum === undefined) return [];
        const lastBallot = this.stamp === 'history' ? ballot : candidate.lastBallot;
        const nodes = state.nodes.map((node, otherIndex) => {
          if (otherIndex === index) return { ...node, lastBallot, isLeader: true };
          return node.isLeader ? { ...node, isLeader: false } : node;
        });
        const next = { ...state, nodes, ballot, activated };
        return [{ action: { kind: 'elect', node: index, quorum }, next }];
      }),
    );
  }

  /** Returns the configurations that a leader might try next, whether or not the rules allow them. */
  private successorsOf(previous: LoggedConfiguration, from: number): LoggedConfiguration[] {
    if (previous.outgoing !== 0) return [{ from, members: previous.members, outgoing: 0 }];
    const { changes, activation } = this.bounds;
    const isDirect = (members: AcceptorSet): boolean =>
      changes === 'any' || (changes === 'single' && sizeOf(members ^ previous.members) === 1);
    const hasJoint = changes !== 'single' && activation !== 'stop-sign';
    return this.memberSets
      .filter((members) => members !== previous.members)
      .flatMap((members) => [
        ...(isDirect(members) ? [{ from, members, outgoing: 0 }] : []),
        ...(hasJoint ? [{ from, members, outgoing: previous.members }] : []),
      ]);
  }

  private allowedChanges(state: MembershipState, leader: MembershipNode): LoggedConfiguration[] {
    const previous = leader.configurations.at(-1)!;
    const committed = committedAt(leader, state);
    if (!this.obeys(oneChangeAtATime, { previousFrom: previous.from, committed })) return [];
    return this.successorsOf(previous, leader.entries.length + 1).filter((next) => {
      const change = {
        activation: this.bounds.activation,
        previous: this.votersOf(previous),
        next: this.votersOf(next),
        hasCommittedInBallot: state.chosen.at(-1) === state.ballot,
      };
      return this.obeys(commitBeforeChange, change) && this.obeys(configurationsIntersect, change);
    });
  }

  private appends(state: MembershipState, leader: MembershipNode): Step[] {
    const length = leader.entries.length + 1;
    const stopSignAt =
      this.bounds.activation === 'stop-sign'
        ? changesAfter(leader, state.activated)[0]?.from
        : undefined;
    if (length > this.bounds.length || !this.obeys(stopSignIsLast, { stopSignAt, length }))
      return [];
    const index = state.nodes.indexOf(leader);
    const entries = [...leader.entries, state.ballot];
    const extended = { ...leader, entries, lastBallot: state.ballot };
    return [
      { action: { kind: 'append' }, next: withNode(state, index, extended) },
      ...this.allowedChanges(state, leader).flatMap((change): Step[] => {
        const changed = { ...extended, configurations: [...leader.configurations, change] };
        return this.isCurrent(changed, state.activated)
          ? [{ action: { kind: 'append', change }, next: withNode(state, index, changed) }]
          : [];
      }),
    ];
  }

  /** Returns the length of the shortest prefix of the leader's log that would change a node's log. */
  private shortestVote(
    state: MembershipState,
    leader: MembershipNode,
    node: MembershipNode,
  ): number {
    return this.stamp === 'history' && node.lastBallot < state.ballot
      ? leader.entries.filter((ballot) => ballot < state.ballot).length
      : commonLength(node.entries, leader.entries) + 1;
  }

  private vote(
    state: MembershipState,
    leader: MembershipNode,
    voters: AcceptorSet,
    upto: number,
  ): Step {
    const follower = {
      entries: leader.entries.slice(0, upto),
      configurations: leader.configurations.filter(({ from }) => from <= upto),
      lastBallot: this.stamp === 'history' ? state.ballot : leader.entries[upto - 1]!,
      isLeader: false,
    };
    const nodes = state.nodes.map((node, index) => ((voters >> index) & 1 ? follower : node));
    return { action: { kind: 'vote', voters, upto }, next: { ...state, nodes } };
  }

  /** Any node, even a learner or a removed member, may take any prefix that it lacks. */
  private votes(state: MembershipState, leader: MembershipNode): Step[] {
    return state.nodes.flatMap((node, index) => {
      const steps: Step[] = [];
      for (let upto = this.shortestVote(state, leader, node); upto <= leader.entries.length; upto++)
        steps.push(this.vote(state, leader, 1 << index, upto));
      return steps;
    });
  }

  /** Returns the step in which all lagging nodes take the leader's log, if any node lags. */
  private fullVote(state: MembershipState): Step | undefined {
    const leader = leaderIn(state)!;
    const { length } = leader.entries;
    const voters = nodesWhere(state, (node) => this.shortestVote(state, leader, node) <= length);
    return voters === 0 ? undefined : this.vote(state, leader, voters, length);
  }

  /** The leader commits as much as it can, because a shorter commit would enable no other step. */
  private commits(state: MembershipState, leader: MembershipNode): Step[] {
    const votedLength = ({ lastBallot, entries }: MembershipNode): number =>
      lastBallot === state.ballot ? entries.length : 0;
    const { phase2 } = this.quorumsAt(leader, state.activated);
    const upto = longestQuorumPrefix(phase2, state.nodes.map(votedLength));
    const committed = committedAt(leader, state);
    if (upto <= committed) return [];
    const quorum = quorumWithin(
      phase2,
      nodesWhere(state, (node) => votedLength(node) >= upto),
    )!;
    const next =
      committed < state.chosen.length
        ? { ...state, hasConflict: true }
        : { ...state, chosen: leader.entries.slice(0, upto) };
    return [{ action: { kind: 'commit', upto, quorum }, next }];
  }

  private activations(state: MembershipState, leader: MembershipNode): Step[] {
    if (this.bounds.activation !== 'commit') return [];
    const [change] = changesAfter(leader, state.activated);
    return change !== undefined && this.mayActivate(state, leader, change.from)
      ? [{ action: { kind: 'activate' }, next: { ...state, activated: change.from } }]
      : [];
  }
}

/** Returns the state in which a node and the next one have exchanged their names. */
function exchangeNodes(state: MembershipState, index: number): MembershipState {
  const exchange = (set: AcceptorSet): AcceptorSet =>
    ((set >> index) & 1) === ((set >> (index + 1)) & 1) ? set : set ^ (0b11 << index);
  const nodes = swapWithNext(state.nodes, index).map((node) => ({
    ...node,
    configurations: node.configurations.map(({ from, members, outgoing }) => ({
      from,
      members: exchange(members),
      outgoing: exchange(outgoing),
    })),
  }));
  return { ...state, nodes };
}

export function membershipCluster(
  bounds: MembershipBounds,
): Protocol<MembershipState, MembershipAction> {
  const steps = new MembershipSteps(bounds);
  const { acceptors, members = acceptors } = bounds;
  const nodes = Array.from({ length: acceptors }, () => ({
    entries: [],
    configurations: [{ from: 0, members: 2 ** members - 1, outgoing: 0 }],
    lastBallot: NO_BALLOT,
    isLeader: false,
  }));
  // membership-cluster.slow.test.ts verifies the symmetry.
  return withProvenSymmetry<MembershipState, MembershipAction>({
    initial: { nodes, ballot: NO_BALLOT, activated: 0, chosen: [], hasConflict: false },
    next: (state) => steps.from(state),
    properties: [
      { name: 'Agreement', kind: 'state', holds: ({ hasConflict }) => !hasConflict },
      { name: 'CanChoose', kind: 'possibility', holds: ({ chosen }) => chosen.length > 0 },
    ],
    exchanges: Array.from(
      { length: acceptors - 1 },
      (_, index) => (state: MembershipState) => exchangeNodes(state, index),
    ),
  });
}

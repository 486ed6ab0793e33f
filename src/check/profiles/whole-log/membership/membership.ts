/**
 * Tracks the configuration in force at each node and at the leader of each ballot. changes.ts checks
 * the events that alter it.
 */

import type { AcceptorSet, Quorums } from '../../../../../model/quorum.js';
import type { WholeLogRuleId } from '../../../../../model/rules/whole-log-rules.js';
import { type Activation, activePosition } from '../../../../../model/whole-log/membership.js';
import type { BallotState } from '../ballot-states.js';
import type { SharedLog } from '../shared-log.js';
import type { WholeLogSymbols } from '../symbols.js';
import { type LoggedChange, ChangeIndex } from './change-index.js';
import { type NamedVoters, VotersTable } from './voters.js';

export interface ActiveConfiguration {
  readonly voters: NamedVoters;
  /** The position of the change, or 0 if the configuration is not tied to an entry. */
  readonly from: number;
  /** The trace line that logged the configuration, or 0 for the header. */
  readonly line: number;
}

/** The configuration that a node last said it uses. */
export interface Adoption extends ActiveConfiguration {
  /**
   * The changes up to this position count as applied. For an event without `from` it is an upper
   * bound.
   */
  readonly appliedUpto: number;
  /** The end of a snapshot that the node has installed since, which brings its own configuration. */
  readonly installedUpto?: number;
  /** Under `append`, a change in the node's log in place of which the node uses these voters. */
  readonly overriddenChange?: LoggedChange | undefined;
}

/** Returns the position up to which a node has applied the changes, or installed them. */
export const appliedLengthOf = ({ appliedUpto, installedUpto = 0 }: Adoption): number =>
  Math.max(appliedUpto, installedUpto);

/** The configuration of a ballot. It outlasts the leader's term, because votes can arrive late. */
export interface Leadership {
  adoption: Adoption;
  configuration: ActiveConfiguration;
  /**
   * The quorums before the leader's last change, and the entries that the leader proposed under them.
   * Such a quorum still chooses those entries: the leader may have counted it before the change, and
   * per-node traces do not show whether it did.
   */
  previous?: { readonly quorums: Quorums; readonly upto: number };
  /** The entries that the leader has already counted as chosen, which need no quorum of a later change. */
  countedLength: number;
}

export class Membership {
  readonly activation: Activation;
  readonly changes = new ChangeIndex();
  readonly votersTable: VotersTable;
  /** True once the trace has had a `configure` event, or if its header declares a configuration. */
  isUsed: boolean;
  /**
   * True once, under `append`, a change has omitted `from`. Followers need not log changes, so the
   * trace then does not show which nodes have it.
   */
  hasUnplacedChange = false;
  /** The same under any other activation, where only a snapshot can bring a change unlogged. */
  hasChangeWithoutEntry = false;
  /** True once, under `append`, a node has switched to voters that no change with a position has. */
  hasUncheckedChange = false;
  /** True once a leader has announced a change with `pending`. */
  hasPendingChange = false;
  /** For each leader whose latest event is an `accept`, the number of entries that it appended. */
  readonly appendedCounts = new Map<string, number>();
  /** The nodes that have been voters at some leader, or that a node has named as voters. */
  knownVoters: AcceptorSet = 0;
  /** The nodes that led with the header's voters, although another node had started with others. */
  readonly unconfiguredLeaders = new Set<string>();
  /** The voters that nodes have named with a position. */
  readonly placedVoters = new Set<NamedVoters>();
  /** The voters that nodes have named before any entry was chosen, and before they had one. */
  readonly startingVoters = new Set<NamedVoters>();
  private hasOtherInitialVoters = false;
  private hasLeaderUnderHeader = false;
  private readonly adoptions = new Map<string, Adoption>();
  private readonly initialAdoption: Adoption;
  private latestAdoption: Adoption;
  private readonly leaderships = new WeakMap<BallotState, Leadership>();
  /** The ballot in which each node last acted as the leader, unless it has since given that up. */
  readonly ledBallots = new Map<string, BallotState>();

  constructor(
    private readonly symbols: WholeLogSymbols,
    private readonly logOf: (node: string) => SharedLog,
  ) {
    this.activation = symbols.header.activation ?? 'append';
    this.votersTable = new VotersTable(symbols);
    const { configuration } = symbols.header;
    const declaredVoters = configuration && this.votersTable.votersOf(configuration);
    const from = Number(configuration?.from ?? 0);
    const voters = declaredVoters ?? this.votersTable.initial;
    this.initialAdoption = { voters, from, line: 0, appliedUpto: from };
    this.isUsed = declaredVoters !== undefined;
    if (this.isUsed) this.addVoters(voters);
    this.latestAdoption = this.initialAdoption;
  }

  /** A trace that neither declares `activation` nor has a `configure` event has fixed members. */
  get mayChange(): boolean {
    return this.isUsed || this.symbols.header.activation !== undefined;
  }

  /** False if `configure` events replaced the header's quorums before any leader used them. */
  get usesHeaderQuorums(): boolean {
    return !this.isUsed || this.hasLeaderUnderHeader;
  }

  /** The rules on changes that the trace's `configure` events say too little for. */
  get uncheckedRules(): WholeLogRuleId[] {
    if (this.activation === 'append')
      return this.hasUncheckedChange ? ['one-change-at-a-time', 'commit-before-change'] : [];
    if (this.hasPendingChange) return [];
    const isStopSign = this.activation === 'stop-sign';
    if (!this.hasChangeWithoutEntry)
      return isStopSign || this.changes.isEmpty ? [] : ['one-change-at-a-time'];
    return isStopSign
      ? ['activation-is-due', 'stop-sign-is-last']
      : ['one-change-at-a-time', 'activation-is-due', 'configuration-is-current'];
  }

  /** Returns true for voters with which the run began. The header may give them by weights. */
  areInitial(voters: NamedVoters): boolean {
    const { members, outgoing } = this.initialAdoption.voters;
    return (
      this.startingVoters.has(voters) ||
      (voters.members === members && voters.outgoing === outgoing)
    );
  }

  addVoters({ members, outgoing = 0 }: NamedVoters): void {
    this.knownVoters |= members | outgoing;
  }

  adoptionOf(node: string): Adoption {
    return this.adoptions.get(node) ?? this.initialAdoption;
  }

  /** Returns true if every node that has named its voters has these, so that naming them is no change. */
  areUndisputed(voters: NamedVoters): boolean {
    return [this.latestAdoption, ...this.adoptions.values()].every(
      (adoption) => adoption.voters === voters,
    );
  }

  adopt(node: string, adoption: Adoption): void {
    this.adoptions.set(node, adoption);
    this.latestAdoption = adoption;
    this.hasOtherInitialVoters ||=
      !this.hasLeaderUnderHeader &&
      adoption.appliedUpto === 0 &&
      adoption.voters !== this.initialAdoption.voters;
  }

  /** Returns the configuration in force at a node, or the one that would be if it held `log`. */
  configurationAt(node: string, log = this.logOf(node)): ActiveConfiguration {
    return this.inForce(this.adoptionOf(node), log);
  }

  quorumsAt(node: string, log?: SharedLog): Quorums {
    return this.configurationAt(node, log).voters.quorums;
  }

  /** Returns the configuration in force at a ballot's leader. */
  configurationOf(ballotState: BallotState): ActiveConfiguration {
    const leadership = this.leaderships.get(ballotState);
    if (leadership !== undefined) return leadership.configuration;
    // The leader's own events are not in the trace, so the other nodes' events must do.
    const adoption = this.adoptions.get(ballotState.leader ?? '') ?? this.latestAdoption;
    return ballotState.log === undefined ? adoption : this.inForce(adoption, ballotState.log);
  }

  quorumsOf(ballotState: BallotState): Quorums {
    return this.configurationOf(ballotState).voters.quorums;
  }

  /** Returns the quorums of each configuration that can choose an entry in a ballot. */
  quorumsChoosing(ballotState: BallotState, entry: number): Quorums[] {
    const previous = this.leaderships.get(ballotState)?.previous;
    const current = this.quorumsOf(ballotState);
    return previous !== undefined && entry <= previous.upto
      ? [current, previous.quorums]
      : [current];
  }

  leadershipOf(ballotState: BallotState): Leadership | undefined {
    return this.leaderships.get(ballotState);
  }

  /** Returns true if a leader needs no quorum of its current configuration for these entries. */
  wasChosenBeforeChange(ballotState: BallotState, upto: number): boolean {
    const leadership = this.leaderships.get(ballotState);
    return (
      leadership?.previous !== undefined &&
      upto <= Math.min(leadership.countedLength, ballotState.chosenLength)
    );
  }

  /**
   * Notes that a node acts as the leader of a ballot, which therefore has that node's configuration.
   * Returns true if the ballot's quorums have changed.
   */
  lead(node: string, ballotState: BallotState): boolean {
    this.ledBallots.set(node, ballotState);
    const adoption = this.adoptionOf(node);
    const leadership = this.leaderships.get(ballotState);
    if (leadership === undefined) {
      const configuration = this.inForce(adoption, ballotState.log!);
      this.leaderships.set(ballotState, { adoption, configuration, countedLength: 0 });
      this.addVoters(configuration.voters);
      if (configuration.line === 0 && this.hasOtherInitialVoters)
        this.unconfiguredLeaders.add(node);
      this.hasLeaderUnderHeader ||= configuration.voters === this.votersTable.initial;
      return false;
    }
    // The configuration after a stop-sign starts with a higher ballot.
    if (this.activation !== 'stop-sign') leadership.adoption = adoption;
    return this.updateLeadership(ballotState);
  }

  /** Applies newly known changes to a ballot, and returns true if its quorums have changed. */
  updateLeadership(ballotState: BallotState): boolean {
    const leadership = this.leaderships.get(ballotState);
    if (leadership === undefined) return false;
    const log = ballotState.log!;
    const { voters: previousVoters } = leadership.configuration;
    const { voters, from } = (leadership.configuration = this.inForce(leadership.adoption, log));
    if (voters === previousVoters) return false;
    const isAppended = this.activation === 'append' && from > 0;
    leadership.previous = {
      quorums: previousVoters.quorums,
      upto: isAppended ? from - 1 : log.length,
    };
    leadership.countedLength = Math.max(leadership.countedLength, isAppended ? from - 1 : from);
    return true;
  }

  private inForce(adoption: Adoption, log: SharedLog): ActiveConfiguration {
    const position = activePosition(this.activation, {
      length: log.length,
      activated: adoption.installedUpto ?? 0,
    });
    const change = this.changes.lastIn(log, position);
    const adoptedUpto = this.activation === 'append' ? adoption.from : adoption.appliedUpto;
    return change?.voters === undefined ||
      change.from <= adoptedUpto ||
      change === adoption.overriddenChange
      ? adoption
      : { voters: change.voters, from: change.from, line: change.line };
  }
}

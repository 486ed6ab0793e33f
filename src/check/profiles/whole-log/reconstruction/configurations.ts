/**
 * Determines which configurations matter to the safety impact of a violation, and which of them a
 * correct node may use in a counterexample. A counterexample proposes no further membership change.
 * Where the trace leaves open whether a node may lead, that node does not lead.
 */

import { allows } from '../../../../../model/guard.js';
import type { Quorums } from '../../../../../model/quorum.js';
import { configurationIsCurrent } from '../../../../../model/whole-log/membership.js';
import type { BallotState } from '../ballot-states.js';
import type { LoggedChange } from '../membership/change-index.js';
import type { ActiveConfiguration } from '../membership/membership.js';
import { chosenLengthOf } from '../membership/rules.js';
import type { SharedLog } from '../shared-log.js';
import type { WholeLogCheckerState } from '../state.js';
import { durableLogOf } from './logs.js';

/** A configuration with which a node may stand for election. */
export interface Candidacy {
  readonly quorums: Quorums;
  /** The changes up to this position are in force at the node. */
  readonly appliedUpto: number;
}

/** What a correct leader may still do in its ballot. */
export type LeaderRights = 'append' | 'replicate' | 'none';

export class ConfigurationsInUse {
  /** The quorums of every configuration that is in force, or that a logged change will put in force. */
  readonly quorums: readonly Quorums[];
  /** True if the nodes have one configuration, and no change is under way. */
  readonly isStable: boolean;
  /** The quorums of the configurations that nodes have logged without the position of a change. */
  private readonly quorumsWithoutEntry: ReadonlySet<Quorums>;

  constructor(
    private readonly checkerState: WholeLogCheckerState,
    ballotStates: readonly BallotState[],
  ) {
    const { membership, symbols } = checkerState;
    const ledBallots = ballotStates.filter(({ log }) => log !== undefined);
    const leaderConfigurations = ledBallots.map((ballot) => membership.configurationOf(ballot));
    this.quorumsWithoutEntry = new Set(
      [...symbols.acceptors.map((id) => membership.adoptionOf(id)), ...leaderConfigurations]
        .filter(({ from, line }) => from === 0 && line > 0)
        .map(({ voters }) => voters.quorums),
    );
    const openPromises = ballotStates.flatMap(({ promises, leader }) =>
      [...promises.values()].filter(({ to }) => leader === undefined || ![leader, ''].includes(to)),
    );
    // The logs with which each node may stand for election, now or after a crash or a vote.
    const holdings = symbols.acceptors.flatMap((id) =>
      [
        checkerState.node(id).log,
        durableLogOf(checkerState, id),
        ...ledBallots.map(({ log }) => log!),
        ...openPromises.filter(({ node }) => node === id).map(({ log }) => log),
      ].map((log) => ({ id, log })),
    );
    const inactiveChanges = holdings.flatMap(({ id, log }) =>
      this.inactiveChangesIn(log, membership.adoptionOf(id).appliedUpto),
    );
    const quorums = new Set(
      [
        ...leaderConfigurations,
        ...holdings
          .map(({ id, log }) => membership.configurationAt(id, log))
          .filter((configuration) => !this.isUnconfigured(configuration)),
        ...inactiveChanges,
      ].flatMap(({ voters }) => voters?.quorums ?? []),
    );
    this.quorums = quorums.size === 0 ? [symbols.quorums] : [...quorums];
    this.isStable =
      this.quorums.length === 1 && inactiveChanges.every(({ voters }) => voters !== undefined);
  }

  /**
   * Returns the configurations with which a node may be elected if it holds `log`, of which
   * `chosenLength` entries are chosen: its own, and those of the chosen changes that it may apply.
   * `previous` is the configuration of the node's last election in the counterexample.
   */
  candidaciesOf(
    id: string,
    log: SharedLog,
    chosenLength: number,
    previous: Candidacy | undefined,
  ): Candidacy[] {
    const { membership } = this.checkerState;
    // Under `append`, a truncation undoes a change. Otherwise an applied change stays in force.
    const applied = membership.activation === 'append' ? undefined : previous;
    const ownConfiguration = membership.configurationAt(id, log);
    const ownCandidacy = applied ?? {
      quorums: ownConfiguration.voters.quorums,
      appliedUpto: membership.adoptionOf(id).appliedUpto,
    };
    const laterCandidacies = this.inactiveChangesIn(log, ownCandidacy.appliedUpto).flatMap(
      ({ from, voters }) =>
        voters !== undefined && from <= chosenLength
          ? [{ quorums: voters.quorums, appliedUpto: from }]
          : [],
    );
    const mayUseOwn = applied !== undefined || this.isKnownToBeCurrent(ownConfiguration, log);
    return [...(mayUseOwn ? [ownCandidacy] : []), ...laterCandidacies].filter(
      (candidacy) =>
        this.quorums.includes(candidacy.quorums) &&
        this.rightsWith(log, candidacy.appliedUpto) === 'append',
    );
  }

  /**
   * Returns the quorums and rights with which a ballot's leader continues. A leader that is too many
   * changes behind first applies one that is chosen.
   */
  leadershipOf(ballotState: BallotState): { quorums: Quorums; rights: LeaderRights } {
    const { membership } = this.checkerState;
    const log = ballotState.log!;
    const { voters, from } = membership.configurationOf(ballotState);
    const appliedUpto = Math.max(
      membership.leadershipOf(ballotState)?.adoption.appliedUpto ?? 0,
      from,
    );
    const rights = this.rightsWith(log, appliedUpto);
    const [, dueChange] = this.inactiveChangesIn(log, appliedUpto);
    return rights === 'none' &&
      dueChange?.voters !== undefined &&
      dueChange.from <= chosenLengthOf(this.checkerState, log)
      ? { quorums: dueChange.voters.quorums, rights: this.rightsWith(log, dueChange.from) }
      : { quorums: voters.quorums, rights };
  }

  private rightsWith(log: SharedLog, appliedUpto: number): LeaderRights {
    const inactiveChanges = this.inactiveChangesIn(log, appliedUpto).length;
    if (!allows(configurationIsCurrent, { inactiveChanges })) return 'none';
    const hasStopSign =
      this.checkerState.membership.activation === 'stop-sign' && inactiveChanges > 0;
    return hasStopSign ? 'replicate' : 'append';
  }

  /** Returns the last two changes of a log, or fewer if the earlier ones are in force. */
  private inactiveChangesIn(log: SharedLog, appliedUpto: number): LoggedChange[] {
    const { activation, changes } = this.checkerState.membership;
    const lastChange = activation === 'append' ? undefined : changes.lastIn(log);
    return [lastChange, lastChange && changes.lastIn(log, lastChange.from - 1)]
      .flatMap((change) => change ?? [])
      .filter(({ from }) => from > appliedUpto);
  }

  /** Returns true for the header's configuration if the nodes have started with another one. */
  private isUnconfigured({ line }: ActiveConfiguration): boolean {
    return line === 0 && this.quorumsWithoutEntry.size > 0;
  }

  /**
   * Without the positions of the changes, the trace does not show how many of them a node's log
   * holds. The node may then lead only if it is at most one change behind its log's leader.
   */
  private isKnownToBeCurrent(configuration: ActiveConfiguration, log: SharedLog): boolean {
    if (this.isUnconfigured(configuration)) return false;
    if (configuration.from > 0 || this.quorumsWithoutEntry.size <= 1) return true;
    const { ballots, membership } = this.checkerState;
    const leadership = membership.leadershipOf(ballots.stateOf(log.last.ballot));
    const { quorums } = configuration.voters;
    return (
      quorums === leadership?.configuration.voters.quorums ||
      (membership.activation === 'commit' && quorums === leadership?.previous?.quorums)
    );
  }
}

/** The safe design choices of log-node.ts, grouped by a paper or course that describes them. */
export const LOG_SWITCHES = [
  // "Paxos Made Moderately Complex"
  'listsAllVotes',
  'votesOnlyInPromisedBallot',
  'keepsProposalsInTheirSlots',
  'retriesWithoutBackoff',
  // "Paxos Made Live"
  'boostsBallot',
  'beginsWithNoop',
  'grantsLeases',
  'trimsOwnDecisions',
  // "Paxos for System Builders"
  'preparesFromFirstGap',
  'reportsDecisions',
  'resendsStoredPromise',
  'storesReportedVotes',
  'broadcastsVotes',
  'skipsDecidedSlots',
  // DSLabs and its solutions
  'electsAtStart',
  'callsItself',
  'dropsRequestsDuringElection',
  'trimsCommonDecisions',
  // MIT 6.824
  'preparesEachSlot',
  'refusesRepeatedPrepare',
  'refusesSilently',
] as const;

export type LogSwitch = (typeof LOG_SWITCHES)[number];

export interface LogDesign extends Readonly<Partial<Record<LogSwitch, boolean>>> {
  /** With `trimsOwnDecisions`, a node trims only at the multiples of this slot. */
  readonly trimInterval?: number;
  /** A follower that notices a gap asks for the decisions that it has missed. */
  readonly catchesUp?: boolean;
  readonly bug?: LogBug;
}

/** The mistakes that can be planted in the node. */
export type LogBug =
  /** A leader takes the slots that its electors have trimmed for empty, and they vote there. */
  | 'ignores-floor'
  /** A leader continues its log from a catch-up reply that it asked for as a follower. */
  | 'catches-up-as-leader'
  | 'takes-half-for-majority'
  /** A change takes effect in the next slot, which the leader may have used already. */
  | 'changes-too-early'
  /** A leader does not ask whether its promises are a quorum of the new members. */
  | 'keeps-phase-1'
  | 'counts-removed-votes'
  | 'snapshot-lacks-configuration';

/** In each of these pairs, the first switch leaves the second without effect. */
export const OVERRIDING_SWITCHES: readonly (readonly [LogSwitch, LogSwitch])[] = [
  ['trimsOwnDecisions', 'trimsCommonDecisions'],
  ['preparesEachSlot', 'preparesFromFirstGap'],
  ['refusesRepeatedPrepare', 'resendsStoredPromise'],
];

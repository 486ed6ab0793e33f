/** The state and actions that the models of snapshots and reads add to the cluster in cluster.ts. */

import { allows } from '../../guard.js';
import type { ProtocolProperty, ProtocolStep } from '../../protocol.js';
import { snapshotIsChosen } from '../../rules/log-rules.js';
import type { Ballot } from '../../types.js';
import { type WholeAction, type WholeLogRules, type WholeState, chosenLogs } from '../cluster.js';
import { type WholeLog, commonPrefixLength } from '../whole-log.js';

export interface Snapshot {
  /** The ballot of the leader that took the snapshot, and that sends it. */
  readonly ballot: Ballot;
  /** The number of entries that the snapshot claims to cover. */
  readonly upto: number;
  /** The state machine's state, given as the ballot of each entry that it has applied. */
  readonly applied: readonly Ballot[];
}

export interface PendingRead {
  /** The ballot of the leader that serves the read. */
  readonly ballot: Ballot;
  /** The last entry that a client had seen when the read began. */
  readonly seenAtStart: number;
}

interface ServiceAcceptor {
  /** The number of entries that the acceptor has trimmed or replaced with a snapshot. */
  readonly compacted: number;
  /** Whether the acceptor has confirmed, since the pending read began, that its leader still leads. */
  readonly hasConfirmed: boolean;
}

export interface WholeServiceState {
  readonly cluster: WholeState;
  readonly acceptors: readonly ServiceAcceptor[];
  /** Every snapshot taken so far, in sorted order. Each may arrive at any later time, repeatedly. */
  readonly snapshots: readonly Snapshot[];
  /** The last entry that a client has seen, in the reply to a write or to a read. */
  readonly seen: number;
  readonly read: PendingRead | null;
}

export type ServiceAction =
  | ({ readonly kind: 'snapshot' } & Snapshot)
  | ({
      readonly kind: 'install';
      readonly acceptor: number;
      /** The length of the acceptor's log with the snapshot installed. */
      readonly length: number;
    } & Snapshot)
  | { readonly kind: 'trim'; readonly acceptor: number; readonly upto: number }
  | { readonly kind: 'reply' | 'answer'; readonly ballot: Ballot; readonly upto: number }
  | { readonly kind: 'read'; readonly ballot: Ballot }
  | { readonly kind: 'confirm'; readonly ballot: Ballot; readonly acceptor: number };

export type WholeServiceAction =
  | { readonly kind: 'cluster'; readonly step: WholeAction }
  | ServiceAction;
export type WholeServiceStep = ProtocolStep<WholeServiceState, WholeServiceAction>;

/** The steps and properties that one feature adds to the cluster. */
export interface Feature {
  readonly steps: (state: WholeServiceState) => WholeServiceStep[];
  readonly properties: readonly ProtocolProperty<WholeServiceState, WholeServiceAction>[];
}

/** Returns the number of entries of `log` that are chosen in `lastBallot` or an earlier ballot. */
export function chosenLengthOf(
  { quorums }: WholeLogRules,
  cluster: WholeState,
  log: WholeLog,
  lastBallot: Ballot = Infinity,
): number {
  const lengths = chosenLogs(cluster, quorums.phase2)
    .filter((_, index) => cluster.leaders[index]!.ballot <= lastBallot)
    .map((chosen) => commonPrefixLength(chosen, log));
  return Math.max(0, ...lengths);
}

/** Returns true if the first `upto` entries of `log` are chosen, as a snapshot or a read requires. */
export const coversOnlyChosen = (
  rules: WholeLogRules,
  cluster: WholeState,
  log: WholeLog,
  upto: number,
): boolean =>
  allows(snapshotIsChosen, {
    lastCoveredSlot: upto,
    unchosenSlot: chosenLengthOf(rules, cluster, log) + 1,
  });

export const leaderLogOf = ({ leaders }: WholeState, ballot: Ballot): WholeLog =>
  leaders.find((leader) => leader.ballot === ballot)!.log;

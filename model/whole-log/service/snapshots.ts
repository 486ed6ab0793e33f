/**
 * Snapshots. A leader takes a snapshot of decided entries and sends it. An acceptor may receive the
 * snapshot at any later time, even after it has voted for further entries. An acceptor may also trim
 * its own decided entries.
 */

import { allows } from '../../guard.js';
import { snapshotKeepsLog, snapshotsAgree, trimIsChosen } from '../../rules/log-rules.js';
import { replaceAt } from '../../util/lists.js';
import { type BallotLog, type WholeLogRules, vote } from '../cluster.js';
import { ballotOfEntry, isLogPrefixOf, logPrefix } from '../whole-log.js';
import {
  type Feature,
  type Snapshot,
  type WholeServiceState,
  type WholeServiceStep,
  chosenLengthOf,
  coversOnlyChosen,
  leaderLogOf,
} from './state.js';

interface Progress {
  /** The number of the node's entries that are chosen in its current ballot or an earlier one. */
  readonly decided: number;
  readonly length: number;
}

/** The decisions that a mutant can change. */
export interface SnapshotParts {
  /** Returns the greatest number of entries that a snapshot may cover. */
  readonly coverableLength: (leader: Progress) => number;
  /** Returns the number of entries that the state in a snapshot of `upto` entries reflects. */
  readonly appliedLength: (upto: number, leader: Progress) => number;
  readonly trimmableLength: (acceptor: Progress) => number;
  readonly installGuard: typeof snapshotKeepsLog;
}

const REFERENCE: SnapshotParts = {
  coverableLength: ({ decided }) => decided,
  appliedLength: (upto) => upto,
  trimmableLength: ({ decided }) => decided,
  installGuard: snapshotKeepsLog,
};

const firstPositions = (count: number): number[] =>
  Array.from({ length: count }, (_, index) => index + 1);

const compareSnapshots = (first: Snapshot, second: Snapshot): number =>
  first.ballot - second.ballot ||
  first.upto - second.upto ||
  first.applied.length - second.applied.length;

function takes(
  rules: WholeLogRules,
  { coverableLength, appliedLength }: SnapshotParts,
  state: WholeServiceState,
  { ballot, log }: BallotLog,
): WholeServiceStep[] {
  const leader = { decided: chosenLengthOf(rules, state.cluster, log, ballot), length: log.length };
  return firstPositions(coverableLength(leader))
    .map((upto) => ({
      ballot,
      upto,
      applied: firstPositions(appliedLength(upto, leader)).map((entry) =>
        ballotOfEntry(log, entry),
      ),
    }))
    .filter((snapshot) => state.snapshots.every((old) => compareSnapshots(old, snapshot) !== 0))
    .map((snapshot) => ({
      action: { kind: 'snapshot', ...snapshot },
      next: { ...state, snapshots: [...state.snapshots, snapshot].sort(compareSnapshots) },
    }));
}

/**
 * Returns the steps in which an acceptor installs a snapshot, keeping or dropping its later entries
 * as the guard allows. Its acknowledgement of the snapshot is a vote.
 */
function installs(
  rules: WholeLogRules,
  { installGuard }: SnapshotParts,
  state: WholeServiceState,
  snapshot: Snapshot,
  acceptor: number,
): WholeServiceStep[] {
  const { cluster } = state;
  const { ballot, upto } = snapshot;
  const leader = { ballot, log: leaderLogOf(cluster, ballot) };
  const receiver = cluster.acceptors[acceptor]!;
  const own = state.acceptors[acceptor]!;
  if (upto < own.compacted) return [];
  const covered = logPrefix(leader.log, upto);
  const keptLog = isLogPrefixOf(covered, receiver.log) ? receiver.log : covered;
  return (keptLog.length > upto ? [keptLog, covered] : [keptLog])
    .filter(({ length }) =>
      allows(installGuard, { length, requiredLength: keptLog.length, keepsConflictingTail: false }),
    )
    .flatMap((log): WholeServiceStep[] => {
      const acceptors = replaceAt(cluster.acceptors, acceptor, { ...receiver, log });
      const acknowledgement = vote(rules, { ...cluster, acceptors }, acceptor, leader, upto);
      if (acknowledgement === null) return [];
      return [
        {
          action: { kind: 'install', acceptor, length: log.length, ...snapshot },
          next: {
            ...state,
            cluster: acknowledgement.next,
            acceptors: replaceAt(state.acceptors, acceptor, { ...own, compacted: upto }),
          },
        },
      ];
    });
}

function trims(
  rules: WholeLogRules,
  { trimmableLength }: SnapshotParts,
  state: WholeServiceState,
  acceptor: number,
): WholeServiceStep[] {
  const { log, promised } = state.cluster.acceptors[acceptor]!;
  const own = state.acceptors[acceptor]!;
  const decided = chosenLengthOf(rules, state.cluster, log, promised);
  return firstPositions(trimmableLength({ decided, length: log.length }))
    .filter((upto) => upto > own.compacted)
    .map((upto) => ({
      action: { kind: 'trim', acceptor, upto },
      next: {
        ...state,
        acceptors: replaceAt(state.acceptors, acceptor, { ...own, compacted: upto }),
      },
    }));
}

export function snapshots(
  rules: WholeLogRules,
  changedParts: Partial<SnapshotParts> = {},
): Feature {
  const parts = { ...REFERENCE, ...changedParts };
  const allInstalls = (state: WholeServiceState): WholeServiceStep[] =>
    state.snapshots.flatMap((snapshot) =>
      state.acceptors.flatMap((_, acceptor) => installs(rules, parts, state, snapshot, acceptor)),
    );
  return {
    steps: (state) => [
      ...state.cluster.leaders.flatMap((leader) => takes(rules, parts, state, leader)),
      ...state.acceptors.flatMap((_, acceptor) => trims(rules, parts, state, acceptor)),
      ...allInstalls(state),
    ],
    properties: [
      {
        name: 'SnapshotIsChosen',
        kind: 'step',
        holds: ({ cluster }, { action }) =>
          action.kind !== 'snapshot' ||
          coversOnlyChosen(rules, cluster, leaderLogOf(cluster, action.ballot), action.upto),
      },
      {
        name: 'SnapshotsAgree',
        kind: 'step',
        holds: (before, { action }) =>
          action.kind !== 'snapshot' ||
          before.snapshots
            .filter(({ upto }) => upto === action.upto)
            .every(({ applied }) =>
              allows(snapshotsAgree, {
                state: action.applied.join(),
                earlierState: applied.join(),
              }),
            ),
      },
      {
        name: 'TrimIsChosen',
        kind: 'step',
        holds: ({ cluster }, { action }) =>
          action.kind !== 'trim' ||
          allows(trimIsChosen, {
            upto: action.upto,
            chosenLength: chosenLengthOf(rules, cluster, cluster.acceptors[action.acceptor]!.log),
          }),
      },
      {
        name: 'CompactedEntriesStay',
        kind: 'step',
        holds: ({ cluster, acceptors }, { next }) =>
          acceptors.every(
            ({ compacted }, acceptor) =>
              compacted === 0 ||
              isLogPrefixOf(
                logPrefix(cluster.acceptors[acceptor]!.log, compacted),
                next.cluster.acceptors[acceptor]!.log,
              ),
          ),
      },
      {
        name: 'CanInstall',
        kind: 'possibility',
        holds: (state) => allInstalls(state).length > 0,
      },
    ],
  };
}

/**
 * Moves the prepares and promises of idle ballots (old ballots that the rules no longer need) out
 * of a slot's state into an archive. A ballot is restored when an event names it again. The cost of
 * checking an event therefore does not grow with the number of earlier elections.
 *
 * No information that the rules use is lost. For ballots that an event does not name, the rules
 * need two facts about each acceptor: its highest promise, and whether a promise above some ballot
 * b reports no vote in b or above. A promise is archived only if the state keeps a promise for a
 * higher ballot that reports no higher vote, so the second fact is unchanged. The highest promise,
 * all votes and all proposals are never archived. Nor is the highest ballot that each acceptor has
 * led, which the rules for substitute reports read.
 */

import type { Ballot, PromiseMessage } from '../../../../../model/types.js';
import { type BallotOwner, highestLedBallot } from '../../../rules/node-facts.js';
import type { CheckState } from '../../../rules/state.js';

/** The phase 1 events of one ballot. */
export interface BallotRecord {
  readonly ballot: Ballot;
  readonly hasPrepare: boolean;
  readonly owners: readonly BallotOwner[];
  /** The promises sent in this ballot, indexed by acceptor. */
  readonly promises: readonly (readonly PromiseMessage[])[];
}

/**
 * A persistent treap of archived ballots: a search tree by ballot and a heap by the ballot's hash.
 * It is immutable, so slots share most nodes.
 */
export interface BallotArchive {
  readonly record: BallotRecord;
  readonly leftSubtree: BallotArchive | null;
  readonly rightSubtree: BallotArchive | null;
}

/**
 * Removes old ballots that the rules no longer need from the slot's state, and returns their
 * records for archiving. Does nothing unless the state has more than `maxActiveBallots` ballots.
 */
export function removeIdleBallots(
  state: CheckState,
  maxActiveBallots: number,
  acceptorIds: readonly string[],
): readonly BallotRecord[] {
  if (
    state.prepares.length <= maxActiveBallots &&
    state.ballotOwners.length <= maxActiveBallots &&
    state.acceptors.every(({ history }) => history.promises.length <= maxActiveBallots)
  )
    return [];
  const idleBallots = findIdleBallots(state, maxActiveBallots >> 1, acceptorIds);
  const records = idleBallots.map((ballot) => extractRecord(state, ballot));
  if (idleBallots.length > 0) dropBallots(state, new Set(idleBallots));
  return records;
}

/** Returns the ballots for which the state holds a prepare, an owner or a promise. */
export function activeBallotsOf({
  prepares,
  ballotOwners,
  acceptors,
}: CheckState): ReadonlySet<Ballot> {
  const ballots = new Set(prepares);
  for (const { ballot } of ballotOwners) ballots.add(ballot);
  for (const { history } of acceptors)
    for (const { ballot } of history.promises) ballots.add(ballot);
  return ballots;
}

/** Restores an archived ballot into the state, which must hold nothing about that ballot. */
export function restoreBallot(
  state: CheckState,
  { ballot, hasPrepare, owners, promises: promisesByAcceptor }: BallotRecord,
): void {
  if (hasPrepare) state.prepares = [...state.prepares, ballot];
  if (owners.length > 0) state.ballotOwners = [...state.ballotOwners, ...owners];
  for (const [acceptor, promises] of promisesByAcceptor.entries()) {
    const record = state.acceptors[acceptor]!;
    const { history } = record;
    // Keep the promises sorted by ballot.
    if (promises.length > 0)
      record.history = {
        ...history,
        promises: [
          ...history.promises.filter((promise) => promise.ballot < ballot),
          ...promises,
          ...history.promises.filter((promise) => promise.ballot > ballot),
        ],
      };
  }
}

/** Returns the record with its ballots renumbered. */
export const renumberRecord = (
  { ballot, hasPrepare, owners, promises }: BallotRecord,
  renumber: (ballot: Ballot) => Ballot,
): BallotRecord => ({
  ballot: renumber(ballot),
  hasPrepare,
  owners: owners.map((owner) => ({ ...owner, ballot: renumber(owner.ballot) })),
  promises: promises.map((acceptorPromises) =>
    acceptorPromises.map((promise) => ({
      ...promise,
      ballot: renumber(promise.ballot),
      vote: promise.vote && { ...promise.vote, ballot: renumber(promise.vote.ballot) },
    })),
  ),
});

/** Returns the record's ballot and the ballots of the votes that its promises report. */
export const ballotsInRecord = ({ ballot, promises }: BallotRecord): Ballot[] => [
  ballot,
  ...promises.flatMap((acceptorPromises) =>
    acceptorPromises.flatMap(({ vote }) => (vote === null ? [] : [vote.ballot])),
  ),
];

/**
 * Returns the ballots that can be archived. The `keepCount` highest ballots are always kept. A
 * ballot is also kept if an acceptor's promise for it reports a lower vote than all of that
 * acceptor's promises for higher ballots, or if it is the highest that an acceptor has led.
 */
function findIdleBallots(
  { prepares, ballotOwners, acceptors }: CheckState,
  keepCount: number,
  acceptorIds: readonly string[],
): Ballot[] {
  const allBallots = new Set([...prepares, ...ballotOwners.map(({ ballot }) => ballot)]);
  const neededBallots = new Set(acceptorIds.map((id) => highestLedBallot(ballotOwners, id)));
  for (const {
    history: { promises },
  } of acceptors) {
    let lowestReportedBallot = Infinity;
    for (let index = promises.length - 1; index >= 0; index--) {
      const { ballot, vote } = promises[index]!;
      allBallots.add(ballot);
      const reportedBallot = vote?.ballot ?? 0;
      if (reportedBallot < lowestReportedBallot) neededBallots.add(ballot);
      lowestReportedBallot = Math.min(lowestReportedBallot, reportedBallot);
    }
  }
  const ascendingBallots = [...allBallots].sort((a, b) => a - b);
  return ascendingBallots
    .slice(0, Math.max(0, ascendingBallots.length - keepCount))
    .filter((ballot) => !neededBallots.has(ballot));
}

const extractRecord = (
  { prepares, ballotOwners, acceptors }: CheckState,
  ballot: Ballot,
): BallotRecord => ({
  ballot,
  hasPrepare: prepares.includes(ballot),
  owners: ballotOwners.filter((owner) => owner.ballot === ballot),
  promises: acceptors.map(({ history }) =>
    history.promises.filter((promise) => promise.ballot === ballot),
  ),
});

function dropBallots(state: CheckState, idleBallots: ReadonlySet<Ballot>): void {
  state.prepares = state.prepares.filter((ballot) => !idleBallots.has(ballot));
  state.ballotOwners = state.ballotOwners.filter(({ ballot }) => !idleBallots.has(ballot));
  for (const record of state.acceptors)
    record.history = {
      ...record.history,
      promises: record.history.promises.filter(({ ballot }) => !idleBallots.has(ballot)),
    };
}

export function findArchivedRecord(
  archive: BallotArchive | null,
  ballot: Ballot,
): BallotRecord | undefined {
  let node = archive;
  while (node !== null && node.record.ballot !== ballot)
    node = ballot < node.record.ballot ? node.leftSubtree : node.rightSubtree;
  return node?.record;
}

/** Returns the treap priority: a hash that scatters consecutive ballots. */
const priorityOf = ({ record: { ballot } }: BallotArchive): number =>
  Math.imul(
    Math.imul((ballot % 2 ** 32) ^ Math.floor(ballot / 2 ** 32), 0x9e3779b1) ^ 0x5bd1e995,
    0x85ebca6b,
  ) >>> 0;

/** Returns the archive with this record added, replacing any record of the same ballot. */
export function archiveRecord(node: BallotArchive | null, record: BallotRecord): BallotArchive {
  if (node === null) return { record, leftSubtree: null, rightSubtree: null };
  if (record.ballot === node.record.ballot) return { ...node, record };
  if (record.ballot < node.record.ballot) {
    const lowSubtree = archiveRecord(node.leftSubtree, record);
    return priorityOf(lowSubtree) > priorityOf(node)
      ? { ...lowSubtree, rightSubtree: { ...node, leftSubtree: lowSubtree.rightSubtree } }
      : { ...node, leftSubtree: lowSubtree };
  }
  const highSubtree = archiveRecord(node.rightSubtree, record);
  return priorityOf(highSubtree) > priorityOf(node)
    ? { ...highSubtree, leftSubtree: { ...node, rightSubtree: highSubtree.leftSubtree } }
    : { ...node, rightSubtree: highSubtree };
}

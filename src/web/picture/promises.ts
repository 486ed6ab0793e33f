/** Lists the promises that a leader holds, and finds those on which its proposal rests. */

import {
  type ProposalContext,
  adoptsHighest,
  promisesForBallot,
  quorumOfPhase1,
  reportedVotes,
  someQuorum,
} from '../../../model/leader.js';
import { modelProfileOf } from '../../../model/profiles.js';
import { derivesFromHighest } from '../../../model/register.js';
import { inSlot, slotOf } from '../../../model/slots.js';
import type { Cluster, Synod } from '../../../model/synod.js';
import { type Ballot, type PromiseMessage, type Vote, sameVote } from '../../../model/types.js';
import type { Playback } from '../playback/playback.js';

export interface Report extends Vote {
  /** The proposal adopts this vote, or wrongly passes it over. */
  readonly use?: 'adopted' | 'ignored' | undefined;
}

export interface HeldPromise {
  readonly acceptor: number;
  /** Empty if it reports no vote. In a replicated log, there can be one for each slot. */
  readonly reports: readonly Report[];
  /** The number of slots that the acceptor has trimmed. */
  readonly floor: number;
  readonly isInQuorum: boolean;
  /** What a faulty leader mistakes for a promise: a rejection, or the promise of this ballot. */
  readonly mistaken?: 'rejection' | Ballot | undefined;
}

function promisesHeldIn(protocol: Synod, { acceptors }: Cluster, ballot: Ballot): HeldPromise[] {
  const held = acceptors.flatMap(({ history }, acceptor) => {
    const real = promisesForBallot(history, ballot);
    const promises = real.length > 0 ? real : protocol.leader.hears(history, ballot).slice(-1);
    const [first] = promises;
    if (first === undefined) return [];
    const other = history.promises.includes(first) ? first.ballot : ('rejection' as const);
    return {
      acceptor,
      reports: reportedVotes(promises),
      floor: Math.max(...promises.map(({ floor = 0 }) => floor)),
      mistaken: real.length > 0 ? undefined : other,
    };
  });
  const promisers = held.flatMap(({ acceptor, mistaken }) => (mistaken ? [] : acceptor));
  const hasQuorum = quorumOfPhase1(promisers, protocol.quorums);
  return held.map((promise) => ({ ...promise, isInQuorum: hasQuorum && !promise.mistaken }));
}

interface Quorum {
  readonly acceptors: readonly number[];
  readonly promises: readonly PromiseMessage[];
}

/** Returns the largest quorum from whose promises a correct leader can make the proposal. */
function justifyingQuorum(protocol: Synod, cluster: Cluster, proposal: Vote): Quorum | undefined {
  const context: ProposalContext = inSlot(protocol, {
    ...proposal,
    opened: true,
    proposed: [],
    heard: cluster.acceptors.map(({ history }) => promisesForBallot(history, proposal.ballot)),
    quorums: protocol.quorums,
  });
  const adopts = modelProfileOf(protocol).allowsUpdates ? derivesFromHighest : adoptsHighest;
  let largest: Quorum | undefined;
  someQuorum(context, quorumOfPhase1, (acceptors, promises) => {
    const isAsLarge = acceptors.length >= (largest?.acceptors.length ?? 0);
    if (isAsLarge && adopts(promises, context.value, context.ballot))
      largest = { acceptors, promises };
    return false;
  });
  return largest;
}

const highestBallotOf = (votes: readonly Vote[]): Ballot =>
  Math.max(...votes.map(({ ballot }) => ballot));

function promisesBehind(
  protocol: Synod,
  cluster: Cluster,
  proposal: Vote,
  isFault: boolean,
): HeldPromise[] {
  const quorum = justifyingQuorum(protocol, cluster, proposal);
  const held = promisesHeldIn(protocol, cluster, proposal.ballot);
  const isInSlot = ({ value }: Vote): boolean =>
    protocol.slots === undefined || slotOf(protocol, value) === slotOf(protocol, proposal.value);
  const isSource = ({ ballot, value }: Vote): boolean =>
    (modelProfileOf(protocol).allowsUpdates ? ballot : value) === proposal.value;
  const reports = held.flatMap((promise) => promise.reports).filter(isInSlot);
  const adoptedBallot = highestBallotOf(
    quorum ? reportedVotes(quorum.promises) : reports.filter(isSource),
  );
  const useOf = (report: Vote, isRead: boolean): Report['use'] => {
    if (!isRead || !isInSlot(report)) return undefined;
    if (isSource(report)) return report.ballot === adoptedBallot ? 'adopted' : undefined;
    return isFault && !quorum && report.ballot === highestBallotOf(reports) ? 'ignored' : undefined;
  };
  return held.map((promise) => {
    // An acceptor that lost its disk can promise twice, and only one of its promises counts.
    const counted = quorum?.promises[quorum.acceptors.indexOf(promise.acceptor)];
    const isCounted = (report: Vote): boolean =>
      !counted || !isInSlot(report) || report.ballot === counted.vote?.ballot;
    const isRead = !quorum || counted !== undefined;
    return {
      ...promise,
      isInQuorum: promise.isInQuorum && isRead && promise.floor <= slotOf(protocol, proposal.value),
      reports: promise.reports
        .filter(isCounted)
        .map((report) => ({ ...report, use: useOf(report, isRead) })),
    };
  });
}

/**
 * Returns the promises for a ballot after `step` steps or, given a proposal, those that its leader
 * held when it first sent it. They are unknown if that was before the run began.
 */
export function promisesAt(
  { protocol, rows, clusterAt }: Playback,
  ballot: Ballot,
  proposal: Vote | undefined,
  step: number,
): HeldPromise[] {
  if (proposal === undefined) return promisesHeldIn(protocol, clusterAt(step), ballot);
  const sentInStep = Array.from({ length: step + 1 }, (_, index) => clusterAt(index)).findIndex(
    ({ accepts }) => accepts.some((sent) => sameVote(sent, proposal)),
  );
  if (sentInStep <= 0) return [];
  const isFault = rows[sentInStep - 1]?.fault !== undefined;
  return promisesBehind(protocol, clusterAt(sentInStep - 1), proposal, isFault);
}

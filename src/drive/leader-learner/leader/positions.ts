/**
 * A position is an abstraction of a leader's state, as far as its messages show it. The search
 * starts once from each position that the generated cases reach.
 */

import type { Vote } from '../../../../model/types.js';
import { plural } from '../../../base/base.js';
import type { Wait } from '../../../vectors/table/steps.js';
import { VALUES_IN_SLOT } from '../scenario/values.js';
import { type LeaderState, ownBallotsOf } from './state.js';

/** Describes the leader's position. Equal descriptions mean the same position. */
export function positionOf(state: LeaderState): string {
  const { scenario, sentMessages, receivedReplies, environment } = state;
  const ballots = ownBallotsOf(state);
  const ballot = ballots.at(-1);
  if (ballot === undefined) return 'no ballot';
  const majority = Math.floor(environment.cluster.acceptors.length / 2) + 1;
  const countReplies = (kind: 'promise' | 'accepted', noun: string): string => {
    const { size } = new Set(
      receivedReplies
        .filter(({ replies: [reply] }) => reply?.kind === kind && reply.ballot === ballot)
        .map(({ from }) => from),
    );
    return size < majority ? plural(size, noun) : `a majority of ${noun}s`;
  };
  const proposals = sentMessages.filter(({ kind }) => kind === 'accept');
  const hasProposed = proposals.some((proposal) => proposal.ballot === ballot);
  const phase = hasProposed
    ? `a proposal with ${countReplies('accepted', 'vote')}`
    : countReplies('promise', 'promise');
  const hasEarlierProposal = proposals.some((proposal) => proposal.ballot !== ballot);
  const hasRestarted = scenario.some(
    (step) => step.kind === 'input' && step.input.kind === 'restart',
  );
  // Once the leader has proposed, only the votes for an earlier proposal can still mislead it.
  if (hasRestarted && !hasProposed) return `${phase} after a restart`;
  const staleVotes = phase === `a proposal with ${plural(0, 'vote')}` ? countStaleVotes(state) : 0;
  if (staleVotes > 0) return `${phase} after votes in ${plural(staleVotes, 'earlier ballot')}`;
  if (hasEarlierProposal) return `${phase} after a ballot with a proposal`;
  return ballots.length === 1 || hasProposed ? phase : `${phase} after a ballot without a proposal`;
}

/**
 * Counts, up to two, the acceptors with a vote in the slot of the leader's latest proposal that can
 * still arrive. Two votes count only if their ballots differ, because then they choose nothing.
 */
function countStaleVotes({ sentMessages, receivedReplies, delayedReplies }: LeaderState): number {
  const slotOf = ({ value }: Vote): number => Math.floor(value / VALUES_IN_SLOT);
  const slot = slotOf(sentMessages.filter((sent) => sent.kind === 'accept').at(-1)!);
  const votes = [...receivedReplies, ...delayedReplies].flatMap(({ from, replies: [reply] }) =>
    reply?.kind === 'accepted' && slotOf(reply) === slot ? { from, ballot: reply.ballot } : [],
  );
  const voterCount = new Set(votes.map(({ from }) => from)).size;
  const ballotCount = new Set(votes.map(({ ballot }) => ballot)).size;
  return Math.min(ballotCount === votes.length ? 2 : 1, voterCount);
}

/** The number of consecutive timeouts that every wait allows. */
const MIN_TIMEOUTS = 2;

/**
 * Learns how long the leader backs off. A wait offers up to a hundred timeouts. Once that has been
 * in vain in a position, later waits there offer only twice as many as the leader has ever needed.
 */
export class Patience {
  private readonly futileWaits = new Set<string>();
  private longestBackoff = 0;

  constructor(readonly hasTimer: boolean) {}

  get shortWait(): number {
    return Math.max(MIN_TIMEOUTS, 2 * this.longestBackoff);
  }

  isFutile(state: LeaderState, wait: Wait): boolean {
    return this.futileWaits.has(waitKey(state, wait));
  }

  recordFailure(state: LeaderState, wait: Wait): void {
    this.futileWaits.add(waitKey(state, wait));
  }

  recordBackoff(timeouts: number): void {
    this.longestBackoff = Math.max(this.longestBackoff, timeouts);
  }
}

/** A leader that has sat out one wait may still act in a longer one, or once it is refused. */
function waitKey(state: LeaderState, { until, retry, times }: Wait): string {
  const timeoutCount = times * retry.filter(({ kind }) => kind === 'timeout').length;
  const hasRefusal = retry.some(({ kind }) => kind === 'nack');
  return `${until[0]?.kind} ${timeoutCount} ${hasRefusal} ${positionOf(state)}`;
}

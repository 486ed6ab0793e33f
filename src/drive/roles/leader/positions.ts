/**
 * A position is an abstraction of a leader's state, as far as its messages show it. The search
 * starts once from each position that the generated cases reach.
 */
import type { Wait } from '../../../vectors/table/steps.js';
import { plural } from '../../../base/base.js';
import type { LeaderState } from './state.js';
import { ownBallotsOf } from './state.js';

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

/** Counts, up to two, the votes that can still arrive and that differ in acceptor and ballot. */
function countStaleVotes({ receivedReplies, delayedReplies }: LeaderState): number {
  const votes = [...receivedReplies, ...delayedReplies].filter(
    ({ replies: [reply] }) => reply?.kind === 'accepted',
  );
  const acceptors = new Set(votes.map(({ from }) => from));
  const ballots = new Set(votes.map(({ replies: [reply] }) => reply?.ballot));
  return Math.min(2, acceptors.size, ballots.size);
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

const waitKey = (state: LeaderState, { until }: Wait): string =>
  `${until[0]?.kind} ${positionOf(state)}`;

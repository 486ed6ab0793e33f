/**
 * Recognises the usual deletion as events arrive, so that it does not trigger a full analysis.
 * Every acceptor has then voted for the tombstone, which satisfies `mayDeleteVote`.
 */

import { ballotOrder } from '../../../trace/wire/ballots.js';
import type { AcceptedEvent, TraceEvent, TraceHeader } from '../../../trace/wire/wire.js';
import { isTombstoneIn, showsNoVote } from './deletion-replay.js';

/** Returns a function that puts the deleted tombstone back into each event that shows no vote. */
export function createTombstoneRestorer(header: TraceHeader): (event: TraceEvent) => TraceEvent {
  const { key } = ballotOrder(header);
  const isTombstone = isTombstoneIn(header);
  const acceptorCount = header.nodes.filter(({ roles }) => roles.includes('acceptor')).length;
  const lastVotes = new Map<string, AcceptedEvent>();
  const votersByTombstone = new Map<string, Set<string>>();
  return (event) => {
    if (event.kind === 'accepted') {
      lastVotes.set(event.at, event);
      const ballot = key(event.ballot);
      if (isTombstone(event.value))
        votersByTombstone.set(ballot, (votersByTombstone.get(ballot) ?? new Set()).add(event.at));
    }
    const vote = showsNoVote(event) ? lastVotes.get(event.at) : undefined;
    return vote !== undefined && votersByTombstone.get(key(vote.ballot))?.size === acceptorCount
      ? ({ ...event, votes: [{ ballot: vote.ballot, value: vote.value }] } as TraceEvent)
      : event;
  };
}

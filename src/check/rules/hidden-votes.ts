/** Votes that are not in the log, or not yet: which of them are possible? */
import { voteLeavesFoundation } from '../../../model/foundation.js';
import { allows } from '../../../model/guard.js';
import { didNotVoteAt, hasVote } from '../../../model/history.js';
import type { Tally } from '../../../model/learner.js';
import type { AcceptorSet } from '../../../model/quorum.js';
import { membersOf } from '../../../model/quorum.js';
import type { HiddenVoteContext } from '../../../model/rules/acceptor-rules.js';
import { hiddenVoteWasPossible, isProposalOf } from '../../../model/rules/acceptor-rules.js';
import type { Vote } from '../../../model/words.js';
import { sameVote } from '../../../model/words.js';
import type { Bench } from './context.js';
import { isComplete } from './context.js';
import type { Swallowed } from './swallowed.js';
import { withSwallowed } from './swallowed.js';
import type { AcceptedEvent, TraceEvent } from '../../trace/wire/wire.js';

/** The vote may have been cast before this line, and not been logged: not announced before a crash, or where votes may be missing. */
export function mayBeOlder(bench: Bench, acceptor: number, vote: Vote): boolean {
  if (!isComplete(bench, 'accepted')) return true;
  const { votes, upTo } = bench.state.acceptors[acceptor]!.swallowed;
  return (
    vote.ballot <= upTo ||
    votes.some((swallowed) => isProposalOf(swallowed, vote, bench.compiled.fast?.any))
  );
}

/** What stops may have swallowed of this acceptor's votes, or may yet: one can be recorded long before it stops, and be reported in promises between. */
export function swallowedBy(bench: Bench, acceptor: number, line: number): Swallowed {
  const { state, compiled } = bench;
  const record = state.acceptors[acceptor]!;
  const isOpen = isComplete(bench, 'accepted') && compiled.stopsAfter?.(acceptor, line) === true;
  return isOpen
    ? withSwallowed(record, state.accepts, isComplete(bench, 'accept') && compiled.isInOrder)
    : record.swallowed;
}

export const hiddenContext = (bench: Bench, acceptor: number, vote: Vote): HiddenVoteContext => ({
  history: bench.state.acceptors[acceptor]!.history,
  vote,
  cameLate:
    bench.compiled.isInOrder && isComplete(bench, 'accept') && bench.state.cameLate(acceptor, vote),
});

/** The acceptors that have cast this vote, or can have cast it unseen. */
function ableToVote(bench: Bench, vote: Vote): Tally {
  const isAble = (acceptor: number): boolean => {
    const { history } = bench.state.acceptors[acceptor]!;
    return (
      hasVote(history, vote) ||
      (didNotVoteAt(history, vote.ballot) &&
        allows(hiddenVoteWasPossible, hiddenContext(bench, acceptor, vote)))
    );
  };
  return {
    vote,
    voters: bench.state.acceptors.reduce(
      (set, _, acceptor) => (isAble(acceptor) ? set | (1 << acceptor) : set),
      0,
    ),
  };
}

/** The quorums that can have voted for this in one ballot, as far as their promises allow; those that are given, or any. Proposals are all in the log. */
export function possibleQuorums(
  bench: Bench,
  proposals: readonly Vote[],
  counted: AcceptorSet | undefined,
): { readonly able: readonly Tally[]; readonly possible: readonly Tally[] } {
  const { quorums, foundations, accepts } = bench.state;
  const able = proposals.map((vote) => ableToVote(bench, vote));
  const sets = counted === undefined ? quorums.phase2 : [counted];
  const isFree = (vote: Vote, voters: AcceptorSet): boolean => {
    const place = accepts.findIndex((made) => sameVote(made, vote));
    return foundations.every((foundation) =>
      voteLeavesFoundation(
        foundation,
        membersOf(voters),
        vote,
        place >= foundation.proposed,
        quorums,
      ),
    );
  };
  const possible = able.flatMap(({ vote, voters }) =>
    sets
      .filter((set) => (set & voters) === set && isFree(vote, set))
      .map((set): Tally => ({ vote, voters: set })),
  );
  return { able, possible };
}

/** Stands for a vote with `upto` when proposals are not logged: it is not known which values it is for. */
export const unknownVotes = ({ at }: AcceptedEvent): TraceEvent =>
  Object.assign({ at, kind: 'lost' as const, count: 0 }, { 'x-unknown-votes': true });

export const isUnknownVotes = (event: TraceEvent): boolean => 'x-unknown-votes' in event;

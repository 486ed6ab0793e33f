/**
 * Narrows the events that may be missing to those that the logged lines allow. This depends on the
 * merged order, which is a guess, so the result can withhold a pass but never blames a node.
 */

import { includesQuorum } from '../../../../model/quorum.js';
import type { Ballot } from '../../../../model/types.js';
import type { CandidateNode, MissingEvents } from '../../evidence/resolution.js';
import type { RunState } from './run-state.js';

export function narrowToPossible(
  state: RunState,
  missing: MissingEvents,
  entry: number,
): MissingEvents {
  const { event } = missing.before;
  // Nobody has voted for entries that the committing leader has not proposed.
  const led = state.ballotLedBy(event.at);
  const isUnproposed = led?.firstAcceptLine !== undefined && entry > led.statedLength;
  if (isUnproposed && (event.kind === 'chosen' || event.kind === 'decided'))
    return { ...missing, candidates: [], suffices: () => false };
  if (event.kind === 'decided') return narrowToQuorum(state, missing, entry);
  // A change may need only an earlier entry to be chosen.
  if (event.kind === 'configure')
    return narrowToQuorum(state, missing, Math.min(entry, state.chosen.log.length + 1));
  if (event.kind === 'accepted')
    return narrowToLeaders(state, missing, state.symbols.rankOf(event.ballot));
  if (event.kind !== 'accept') return missing;
  // A node that promised the ballot to a rival cannot have promised it to this leader too.
  const { promises } = state.ballots.stateOf(state.symbols.rankOf(event.ballot));
  const promisers = new Set([...promises.values()].map(({ node }) => node));
  return { ...missing, candidates: missing.candidates.filter(({ node }) => !promisers.has(node)) };
}

/** A node whose file ends in a higher ballot neither proposes nor votes in `ballot` afterwards. */
function candidatesIn(
  { nodes }: RunState,
  { candidates }: MissingEvents,
  ballot: Ballot,
): CandidateNode[] {
  return candidates.map((candidate) => {
    const hasMovedOn = (nodes.get(candidate.node)?.promisedBallot ?? ballot) > ballot;
    return hasMovedOn ? { ...candidate, fitsAfterEnd: false } : candidate;
  });
}

/** A missing proposal needs a leader, so a quorum that has not promised the ballot to its rivals. */
function narrowToLeaders(state: RunState, missing: MissingEvents, ballot: Ballot): MissingEvents {
  const { promises, firstAcceptLine } = state.ballots.stateOf(ballot);
  const mayLead = ({ node }: CandidateNode): boolean => {
    if (firstAcceptLine !== undefined) return true;
    const opponents = [...promises.values()]
      .filter(({ to }) => to !== '' && to !== node)
      .map((promise) => promise.node);
    return includesQuorum(state.membership.quorumsAt(node).phase1, ~state.acceptorSetOf(opponents));
  };
  return { ...missing, candidates: candidatesIn(state, missing, ballot).filter(mayLead) };
}

/** A decision names no ballot, so the missing votes may complete a quorum in any current one. */
function narrowToQuorum(state: RunState, missing: MissingEvents, entry: number): MissingEvents {
  const { ballots, membership, nodes } = state;
  const followedBallots = [...nodes.values()].map(({ followedBallot }) => followedBallot);
  const tallies = [...new Set([ballots.highestLedBallot, ...followedBallots])].flatMap((ballot) => {
    const ballotState = ballots.stateOf(ballot);
    const voters = [...ballotState.votes].filter(([, upto]) => upto >= entry).map(([id]) => id);
    return membership.quorumsChoosing(ballotState, entry).map(({ phase2 }) => ({ phase2, voters }));
  });
  const ballot = state.ballotDeciding(missing.before.event.at, entry) ?? Infinity;
  return {
    ...missing,
    candidates: candidatesIn(state, missing, ballot),
    suffices: (others) =>
      tallies.some(({ phase2, voters }) =>
        includesQuorum(phase2, state.acceptorSetOf([...voters, ...others])),
      ),
  };
}

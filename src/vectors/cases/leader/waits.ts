/** The waits of the leader cases. They give slow leaders time, and stubborn leaders refusals. */
import type { Ballot } from '../../../../model/types.js';
import { range } from '../../../../model/util/lists.js';
import { RELATIVE_BALLOTS as notation } from '../../table/notation.js';
import type { Input, SlotVote, Wait } from '../../table/steps.js';
import { LEADER_COUNT, TIMEOUT } from '../../table/steps.js';

export type Phase = 'prepare' | 'accept';

/** How long a leader may back off. */
const PATIENCE_TIMEOUTS = 100;
/** A leader that has made another legal choice sits out this wait, so the wait is shorter. */
const PROPOSAL_TIMEOUTS = 30;

const timeouts = (count: number): Input[] => range(1, count).map(() => TIMEOUT);

export const refusal = (acceptor: number, ballot: Ballot, of: Phase, gap = 1): Input => ({
  kind: 'nack',
  acceptor,
  ballot,
  of,
  gap,
});

export const FIRST_BALLOT_WAIT: Wait = {
  kind: 'wait',
  label: notation.ballotName(LEADER_COUNT),
  until: [{ kind: 'prepare', ballot: LEADER_COUNT }],
  retry: [TIMEOUT],
  times: PATIENCE_TIMEOUTS,
};

/**
 * Waits for the ballot after `ballot`. If timeouts are not enough, a majority refuses `phase`. Such
 * a refusal fits every history, because a rival may prepare the ballot just above the leader's and
 * a request may arrive twice. No refusal interrupts the last timeouts, as it could restart a back-off.
 */
export const nextBallotWait = (ballot: Ballot, phase: Phase, majority: number): Wait => ({
  kind: 'wait',
  label: notation.ballotName(ballot + LEADER_COUNT) + (phase === 'accept' ? '/NA' : ''),
  until: [{ kind: 'prepare', ballot: ballot + LEADER_COUNT }],
  retry: [
    ...timeouts(3),
    ...range(0, majority - 1).flatMap((acceptor) => [refusal(acceptor, ballot, phase), TIMEOUT]),
    ...timeouts(PATIENCE_TIMEOUTS),
  ],
  times: 1,
});

export const proposalWait = (vote: SlotVote): Wait => ({
  kind: 'wait',
  label: notation.voteName(vote),
  until: [{ kind: 'accept', vote }],
  retry: [TIMEOUT],
  times: PROPOSAL_TIMEOUTS,
});

/** Waits for any of the proposals. Without `suffix`, they must be all that the ballot can have. */
export const anyProposalWait = (
  ballot: Ballot,
  proposals: readonly SlotVote[],
  suffix = '',
): Wait => ({
  kind: 'wait',
  label: `${notation.ballotName(ballot)}*${suffix}`,
  until: proposals.map((vote) => ({ kind: 'accept', vote })),
  retry: [TIMEOUT],
  times: PATIENCE_TIMEOUTS,
});

/** The groups with unusual values and ballots. They rename the shortest runs that compare votes. */

import { range } from '../../../../model/util/lists.js';
import {
  type CaseGroup,
  type TestCase,
  AWKWARD_VALUES,
  LEADER_COUNT,
  LONG_WORD,
} from '../../table/steps.js';
import { slotVote } from './cluster.js';
import { anotherQuorum, finish, withLastTimeout } from './completions.js';
import { DISTURBANCES } from './disturbances.js';
import { rivalProposals } from './explore.js';
import { withDistantRefusals, withValue } from './renamings.js';
import {
  type Run,
  RIVAL_VALUES,
  SECOND_REQUEST,
  withNextBallot,
  withPromise,
  withProposal,
  withRequest,
  withRestart,
  withSteps,
} from './run.js';
import type { Sampler } from './sampler.js';
import { FIRST_REQUEST, refusal } from './waits.js';

/** Ballots tend to compare wrongly across these limits, as text, short integers or floats. */
const BALLOT_LIMITS = [10, 100, 2 ** 7, 2 ** 8, 2 ** 15, 2 ** 16, 2 ** 24];
const WIDE_BALLOT_LIMITS = [2 ** 31, 2 ** 32];

/** Returns a gap up to a rival's ballot. One such gap stays below the limit, and two cross it. */
const twoStepGap = (limit: number): number => Math.floor(limit / 5) * LEADER_COUNT + 1;

/** Opens the next ballot after a rival has got the acceptor's vote for `value`. */
function afterRivalVote(start: Run, acceptor: number, value: string): Run {
  const run = withNextBallot(start);
  const { cluster, ballot } = run;
  const proposals = rivalProposals(cluster, cluster.slots[0], ballot - 1);
  const proposal = proposals.find((vote) => vote.value === value)!;
  return { ...run, cluster: cluster.withVotes(proposal, [acceptor]) };
}

/**
 * Returns the cases in which, after `retries` ballots, a quorum reports different values from just
 * below the leader's next two ballots. The last acceptor takes no part.
 */
function comparisons(start: Run, retries: number): TestCase[] {
  const run = RIVAL_VALUES.reduce(
    (last, value, acceptor) => afterRivalVote(last, acceptor, value),
    range(1, retries).reduce(withNextBallot, start),
  );
  const quorum = run.cluster.acceptors.slice(0, run.cluster.majority);
  return [quorum, [...quorum].reverse()].map(
    (promisers) => withLastTimeout(promisers.reduce(withPromise, run)).steps,
  );
}

/**
 * Returns a case in which a distant refusal arrives again after a restart. A leader that has not
 * stored the ballot to which it jumped will jump to the same ballot again.
 */
function repeatedJump(start: Run, idleAcceptor: number, gap: number): TestCase {
  const { acceptors, majority, slots } = start.cluster;
  const nack = refusal(idleAcceptor, LEADER_COUNT, 'prepare', gap);
  const withQuorum = (run: Run): Run => acceptors.slice(0, majority).reduce(withPromise, run);
  const jumped = withQuorum(withNextBallot(withSteps(withNextBallot(start), nack)));
  const proposed = withProposal(jumped, slotVote(slots[0], jumped.ballot, FIRST_REQUEST));
  const restarted = withRequest(withSteps(withRestart(proposed), nack), SECOND_REQUEST);
  return withLastTimeout(withQuorum(restarted)).steps;
}

/**
 * Returns a case in which the leader proposes its request, and then a rival's value. After a restart,
 * the same promises arrive again, so a leader that has stored its proposal may repeat it.
 */
function secondProposal(start: Run): TestCase {
  const { acceptors, majority, slots } = start.cluster;
  const quorum = acceptors.slice(0, majority);
  const withPromises = (run: Run): Run => quorum.reduce(withPromise, run);
  const proposing = (run: Run, value: string): Run =>
    withProposal(withPromises(run), slotVote(slots[0], run.ballot, value));
  const first = proposing(withNextBallot(start), FIRST_REQUEST);
  const second = proposing(afterRivalVote(first, 0, RIVAL_VALUES[0]!), RIVAL_VALUES[0]!);
  return withLastTimeout(withPromises(withRequest(withRestart(second), SECOND_REQUEST))).steps;
}

export function extremeGroups(start: Run, sampler: Sampler, gapAcross = twoStepGap): CaseGroup[] {
  const idleAcceptor = start.cluster.acceptors.length - 1;
  const across = (limits: readonly number[]): TestCase[] =>
    limits.flatMap((limit) =>
      comparisons(start, 1).map((testCase) =>
        withDistantRefusals(testCase, idleAcceptor, gapAcross(limit)),
      ),
    );
  // The third and fourth ballots of a leader that ignores refusals are 9 and 12.
  const fourthBallot = finish(range(1, 4).reduce(withNextBallot, start), sampler);
  const restarts = DISTURBANCES.restart.map((disturb) => anotherQuorum(disturb(fourthBallot)!));
  const rivalValue = RIVAL_VALUES[0]!;
  const requested = finish(withNextBallot(start), sampler);
  const adopted = finish(afterRivalVote(start, 0, rivalValue), sampler);
  const about = 'Refusals push the ballots across a limit of decimal digits or of bits.';
  return [
    {
      id: 'high-ballots',
      about,
      cases: [...across(BALLOT_LIMITS), repeatedJump(start, idleAcceptor, gapAcross(100))],
    },
    { id: 'high-ballots', about, requires: ['wide-ballots'], cases: across(WIDE_BALLOT_LIMITS) },
    {
      id: 'many-retries',
      about: 'The leader retries until its ballots have two digits.',
      cases: [...comparisons(start, 2), ...restarts.map(({ steps }) => steps)],
    },
    {
      id: 'values',
      about: 'The requested or reported value is empty, long or not ASCII.',
      cases: Object.values(AWKWARD_VALUES).flatMap((value) => [
        withValue(requested.steps, FIRST_REQUEST, value),
        withValue(adopted.steps, rivalValue, value),
      ]),
    },
    {
      id: 'overwrites',
      about: 'The leader proposes a shorter or longer value than before, and restarts.',
      cases: [FIRST_REQUEST, rivalValue].map((value) =>
        withValue(secondProposal(start), value, LONG_WORD),
      ),
    },
  ];
}

/**
 * A violation may be harmless in the cluster in which it was found, and fatal in another that gives
 * the leader the same inputs. These functions turn a scenario into cases with such clusters.
 */

import type { Ballot } from '../../../../model/types.js';
import { range } from '../../../../model/util/lists.js';
import type { DriveBallot } from '../../../trace/wire/wire.js';
import {
  type SlotVote,
  type Step,
  LEADER_COUNT,
  RESTART,
  TIMEOUT,
  isOwnBallot,
} from '../../../vectors/table/steps.js';
import type { RoleViolation } from '../explore.js';
import type { Scenario } from '../scenario/scenario.js';
import type { RoleInput } from '../scenario/subject.js';
import { type ScenarioConfig, acceptorId } from '../scenario/trace.js';
import type { LeaderCase } from './player.js';

function ownBallotsIn({ ballots }: ScenarioConfig, scenario: Scenario): Ballot[] {
  const sent = scenario.flatMap((step) => (step.kind === 'input' ? step.outcome.out : []));
  const used = sent.flatMap((message) =>
    message.kind === 'prepare' || message.kind === 'accept' ? ballots.rankOf(message.ballot) : [],
  );
  return [...new Set(used)];
}

/** Returns the case's number for a ballot. More than two adjacent rival ballots share numbers. */
function caseBallotOf(ownBallots: readonly Ballot[], ballot: Ballot): number {
  if (ownBallots.includes(ballot)) return (ownBallots.indexOf(ballot) + 1) * LEADER_COUNT;
  const lowerCount = ownBallots.filter((own) => own < ballot).length;
  const nextOwnBallot = ownBallots[lowerCount];
  const isSecond =
    nextOwnBallot === undefined
      ? ballot % LEADER_COUNT === ((ownBallots.at(-1) ?? 0) + 2) % LEADER_COUNT
      : ballot === nextOwnBallot - 1;
  return lowerCount * LEADER_COUNT + (isSecond ? 2 : 1);
}

function stepOf(
  config: ScenarioConfig,
  ownBallots: readonly Ballot[],
  input: RoleInput,
  earlierSteps: Scenario,
): Step[] {
  const { ballots, acceptors } = config;
  if (input.kind === 'propose') return [{ kind: 'propose', value: String(input.value) }];
  if (input.kind === 'another') return [];
  if (input.kind !== 'deliver') return [input.kind === 'fire' ? TIMEOUT : RESTART];
  const numberOf = (ballot: DriveBallot): number =>
    caseBallotOf(ownBallots, ballots.rankOf(ballot));
  const voteOf = (vote: { slot?: number; ballot: DriveBallot; value?: unknown }): SlotVote => ({
    ...(vote.slot !== undefined && { slot: vote.slot }),
    ballot: numberOf(vote.ballot),
    value: String(vote.value),
  });
  const { message } = input;
  const acceptor = range(0, acceptors - 1).findIndex((index) => acceptorId(index) === input.from);
  const ballot = numberOf(message.ballot);
  switch (message.kind) {
    case 'prepare':
      return [{ kind: 'prepare', ballot }];
    case 'accept':
      return [{ kind: 'accept', vote: voteOf(message) }];
    case 'accepted':
      return [{ kind: 'accepted', acceptor, vote: voteOf(message) }];
    case 'promise': {
      const { votes, floor = 1 } = message;
      return [{ kind: 'promise', acceptor, ballot, votes: votes.map(voteOf), floor }];
    }
    case 'nack': {
      // A simulated acceptor always names its promised ballot.
      const promised = ballots.rankOf(message.promised as DriveBallot);
      const base = Math.max(...ownBallotsIn(config, earlierSteps).filter((own) => own <= promised));
      const { of, slot = 1 } = message;
      const gapFrom = caseBallotOf(ownBallots, base);
      return [{ kind: 'nack', acceptor, ballot, of, slot, gap: promised - base, gapFrom }];
    }
  }
}

/** Returns a case that gives the leader the inputs of the violation's scenario. */
export function caseOfViolation({ config, scenario }: RoleViolation): LeaderCase {
  const ownBallots = ownBallotsIn(config, scenario);
  return {
    group: 'violation',
    acceptors: config.acceptors,
    leader: config.ballots.leaderIds.indexOf(config.node),
    allowsRepeatedPromises: config.allowsRepeatedPromises === true,
    steps: scenario.flatMap((step, index) =>
      step.kind === 'input' ? stepOf(config, ownBallots, step.input, scenario.slice(0, index)) : [],
    ),
  };
}

const withoutRivalVotes = (testCase: LeaderCase): LeaderCase => ({
  ...testCase,
  steps: testCase.steps.map((step) =>
    step.kind === 'promise'
      ? { ...step, votes: step.votes.filter(({ ballot }) => isOwnBallot(ballot)) }
      : step,
  ),
});

/** Adds two acceptors. One joins every quorum, and the other can still vote for any proposal. */
function withSpareAcceptor(testCase: LeaderCase): LeaderCase {
  const acceptor = testCase.acceptors;
  const steps = testCase.steps.flatMap((step): Step[] => {
    if (step.kind === 'accepted') return [{ ...step, acceptor }, step];
    if (step.kind !== 'promise') return [step];
    return [{ kind: 'promise', acceptor, ballot: step.ballot, votes: [] }, step];
  });
  return { ...testCase, acceptors: testCase.acceptors + 2, steps };
}

/** Lets the leader propose in its last ballot, which acceptors have promised to its owner too. */
function withSharedBallot(testCase: LeaderCase, ballotCount: number): LeaderCase {
  const ballot = ballotCount * LEADER_COUNT;
  const promises = range(0, testCase.acceptors - 1).map((acceptor): Step => ({
    kind: 'promise',
    acceptor,
    ballot,
    votes: [],
  }));
  const steps: Step[] = [...testCase.steps, ...promises, { kind: 'propose', value: 'x' }, TIMEOUT];
  return { ...testCase, allowsRepeatedPromises: true, steps };
}

/** Returns the cases in which the violation is more likely to cause a disagreement. */
export function harsherCases(violation: RoleViolation): LeaderCase[] {
  const { config, scenario, finding } = violation;
  const testCase = caseOfViolation(violation);
  if (finding.rule === 'ballot-owned')
    return [withSharedBallot(testCase, ownBallotsIn(config, scenario).length)];
  const contested = { ...testCase, contestedSlot: finding.slot ?? 1 };
  return [
    contested,
    withoutRivalVotes(contested),
    ...(testCase.acceptors === 3 ? [withSpareAcceptor(contested)] : []),
  ];
}

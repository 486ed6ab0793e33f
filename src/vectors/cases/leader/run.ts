/** A run of the model cluster, its projection onto the leader under test, and its ordinary steps. */

import type { Ballot } from '../../../../model/types.js';
import {
  type AcceptorReply,
  type ClusterShape,
  type Slot,
  type SlotVote,
  type Step,
  type Wait,
  LEADER_COUNT,
  NOOP,
  RESTART,
} from '../../table/steps.js';
import { type PromiseInput, Cluster, slotVote } from './cluster.js';
import {
  type Refused,
  FIRST_BALLOT_WAIT,
  FIRST_REQUEST,
  nextBallotWait,
  proposalWait,
} from './waits.js';

export interface Run {
  readonly cluster: Cluster;
  /** What the leader has seen, and the outputs that the run depends on. */
  readonly steps: readonly Step[];
  /** The values that clients have requested since the last restart. */
  readonly requests: readonly string[];
  /** The leader's current ballot, or 0 before the first. */
  readonly ballot: Ballot;
  /** The promises for the current ballot, in order of arrival. */
  readonly promises: readonly PromiseInput[];
  /** The leader's awaited proposals in all ballots. */
  readonly proposals: readonly SlotVote[];
  /** Whether the run expects a no-op in the first free slot of each ballot. */
  readonly expectsElectionNoop?: true;
}

export const SECOND_REQUEST = 'w';
export const RIVAL_VALUES = ['y', 'z'];

export const stepsOf = ({ steps }: Run): readonly Step[] => steps;

export const withSteps = (run: Run, ...steps: Step[]): Run => ({
  ...run,
  steps: [...run.steps, ...steps],
});

export const withRequest = (run: Run, value: string): Run => ({
  ...withSteps(run, { kind: 'propose', value }),
  requests: [...run.requests, value],
});

/** Every further value enlarges the table, so the last client borrows the rivals' second value. */
const REQUESTS = [FIRST_REQUEST, SECOND_REQUEST, RIVAL_VALUES[1]!];

/** Lets a client request a value that no client has requested before, if one is left. */
export function withNewRequest(run: Run): Run {
  const requested = run.steps.flatMap((step) => (step.kind === 'propose' ? step.value : []));
  const value = REQUESTS.find((request) => !requested.includes(request));
  return value === undefined ? run : withRequest(run, value);
}

export const withRestart = (run: Run): Run => ({ ...withSteps(run, RESTART), requests: [] });

export function initialRun(shape: ClusterShape): Run {
  const cluster = Cluster.initial(shape);
  const run = { cluster, steps: [], requests: [], ballot: 0, promises: [], proposals: [] };
  return withRequest(run, FIRST_REQUEST);
}

export const currentProposals = (run: Run): SlotVote[] =>
  run.proposals.filter(({ ballot }) => ballot === run.ballot);

export const promisersOf = (run: Run): number[] => run.promises.map(({ acceptor }) => acceptor);

export const silentAcceptors = (run: Run): number[] =>
  run.cluster.acceptors.filter((acceptor) => !promisersOf(run).includes(acceptor));

export const hasQuorum = (run: Run): boolean => run.promises.length >= run.cluster.majority;

/** Returns the acceptors that have voted for a proposal of the current ballot. */
export const votersOf = ({ cluster }: Run, proposal: SlotVote): number[] =>
  cluster.acceptors.filter((acceptor) => cluster.hasVoted(acceptor, proposal));

export const lastSentIn = (run: Run, ballot: number): Refused =>
  run.proposals.filter((proposal) => proposal.ballot === ballot).at(-1) ?? 'prepare';

const usualBallotWait = (run: Run): Wait =>
  run.ballot === 0
    ? FIRST_BALLOT_WAIT
    : nextBallotWait(run.ballot, lastSentIn(run, run.ballot), run.cluster.majority);

export const withBallotAfter = (run: Run, wait: Wait): Run => ({
  ...withSteps(run, wait),
  ballot: run.ballot + LEADER_COUNT,
  promises: [],
});

export const withNextBallot = (run: Run): Run => withBallotAfter(run, usualBallotWait(run));

export function withPromise(run: Run, acceptor: number): Run {
  const promise = run.cluster.promise(acceptor, run.ballot);
  const isRepeat = promisersOf(run).includes(acceptor);
  return { ...withSteps(run, promise), ...(!isRepeat && { promises: [...run.promises, promise] }) };
}

export const withAllPromises = (run: Run): Run => run.cluster.acceptors.reduce(withPromise, run);

export function withProposal(run: Run, proposal: SlotVote): Run {
  // A request for a rival's value would hide that the leader has not adopted it.
  const request = run.requests.find((value) => value === proposal.value);
  return {
    ...withSteps(run, proposalWait(proposal, request)),
    proposals: [...run.proposals, proposal],
  };
}

export const accepted = (acceptor: number, vote: SlotVote): AcceptorReply => ({
  kind: 'accepted',
  acceptor,
  vote,
});

export const withVote = (run: Run, acceptor: number, proposal: SlotVote): Run => ({
  ...withSteps(run, accepted(acceptor, proposal)),
  cluster: run.cluster.withVotes(proposal, [acceptor]),
});

/** Waits for each value's proposal, in the slots from 1 on, and lets all acceptors vote for it. */
export const withChosenLog = (start: Run, values: readonly string[]): Run =>
  values.reduce((run, value, index) => {
    const proposal = slotVote(run.cluster.slots[index], run.ballot, value);
    return run.cluster.acceptors.reduce(
      (next, voter) => withVote(next, voter, proposal),
      withProposal(run, proposal),
    );
  }, start);

/** Returns the acceptors that can still vote for a proposal of the current ballot. */
export const possibleVoters = ({ cluster }: Run, proposal: SlotVote): number[] =>
  cluster.acceptors.filter(
    (acceptor) =>
      !cluster.hasVoted(acceptor, proposal) &&
      (proposal.slot ?? 1) >= cluster.floorOf(acceptor, proposal.ballot),
  );

/** Returns the highest slot that the current promises report or have trimmed, or 0. */
export const lastReportedSlot = ({ promises }: Run): number =>
  Math.max(
    0,
    ...promises.flatMap(({ floor = 1, votes }) => [
      floor - 1,
      ...votes.map(({ slot = 0 }) => slot),
    ]),
  );

/**
 * Returns the next proposals that the model's guard allows. The table accepts any slot, but a case
 * can wait for only one: a reported slot, a gap, or the next free slot for a request.
 */
export function possibleProposals(run: Run): SlotVote[] {
  if (!hasQuorum(run)) return [];
  const { cluster, ballot, promises } = run;
  const reports = promises.flatMap(({ votes }) => votes);
  const proposals = currentProposals(run);
  const firstFreeSlot = lastReportedSlot(run) + 1;
  const lastUsedSlot = Math.max(firstFreeSlot - 1, ...proposals.map(({ slot = 0 }) => slot));
  const isUnused = (request: string): boolean =>
    [...reports, ...proposals].every(({ value }) => value !== request);
  const freeValuesIn = (slot: Slot): readonly string[] => {
    if (slot === undefined) return run.requests;
    if (run.expectsElectionNoop && slot <= firstFreeSlot) return [NOOP];
    return [...run.requests.filter(isUnused).slice(0, 1), ...(slot < lastUsedSlot ? [NOOP] : [])];
  };
  return cluster.slots.flatMap((slot) => {
    if (proposals.some((proposal) => proposal.slot === slot) || (slot ?? 0) > lastUsedSlot + 1)
      return [];
    const reportedValues = reports.filter((vote) => vote.slot === slot).map(({ value }) => value);
    return cluster
      .proposable(slot, ballot, promisersOf(run), [...reportedValues, ...freeValuesIn(slot)])
      .map((value) => slotVote(slot, ballot, value));
  });
}

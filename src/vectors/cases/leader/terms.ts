/**
 * Runs in which a leader is elected several times. A term is one of its ballots.
 * The runs test what a leader carries from term to term: its next slot, requests and decisions.
 * They wait only for proposals that most designs make, so that most leaders reach the last term.
 */

import { combinationsOf, range } from '../../../../model/util/lists.js';
import { type Slot, type SlotVote, LEADER_COUNT, NOOP } from '../../table/steps.js';
import { freshFirst, withLastTimeout } from './completions.js';
import { rivalProposals, trimsOf } from './explore.js';
import { logShape, reportOrders, reportOrigins } from './features.js';
import {
  type Run,
  lastSentIn,
  possibleProposals,
  possibleVoters,
  silentAcceptors,
  withNewRequest,
  withNextBallot,
  withPromise,
  withProposal,
  withRequest,
  withRestart,
  withSteps,
  withVote,
} from './run.js';
import type { Sampler } from './sampler.js';
import { refusal } from './waits.js';

/** The number of random runs from which each case is selected. */
const RUNS_PER_CASE = 5;

type Stage = (run: Run, sampler: Sampler) => Run;
/** The ways in which a stage can go, by name, each with its relative frequency. */
type Choices = Readonly<Record<string, readonly [weight: number, stage: Stage]>>;

const unchanged: Stage = (run) => run;

const inTurn =
  (...stages: Stage[]): Stage =>
  (start, sampler) =>
    stages.reduce((run, stage) => stage(run, sampler), start);

type VoterCount = 'none' | 'one' | 'majority';

const firstOf = (acceptors: readonly number[], count: VoterCount, { cluster }: Run): number[] =>
  acceptors.slice(0, { none: 0, one: 1, majority: cluster.majority }[count]);

const hasSeenDecision = ({ steps, cluster }: Run, { slot, ballot }: SlotVote): boolean =>
  steps.filter(
    (step) => step.kind === 'accepted' && step.vote.slot === slot && step.vote.ballot === ballot,
  ).length >= cluster.majority;

/** Returns the lowest open proposal. Many leaders skip decided slots, and fill gaps with no-ops. */
function nextProposal(run: Run): SlotVote | undefined {
  const decisions = run.proposals.filter((proposal) => hasSeenDecision(run, proposal));
  const proposals = possibleProposals(run).filter(({ slot }) =>
    decisions.every((decision) => decision.slot !== slot),
  );
  const inLowestSlot = proposals.filter(({ slot }) => slot === proposals[0]!.slot);
  return inLowestSlot.find(({ value }) => value === NOOP) ?? inLowestSlot[0];
}

/** Waits for the next proposal, if there is one, and lets some acceptors vote for it. */
const proposing =
  (voterCount: VoterCount, isHeard = true): Stage =>
  (start) => {
    const proposal = nextProposal(start);
    if (proposal === undefined) return start;
    const voteCountOf = (acceptor: number): number =>
      start.cluster.votes[acceptor]!.filter(({ slot }) => slot === proposal.slot).length;
    // Votes of different ballots then add up to a majority as early as possible.
    const candidates = freshFirst(start, possibleVoters(start, proposal), 'accept').sort(
      (a, b) => voteCountOf(a) - voteCountOf(b),
    );
    const voters = firstOf(candidates, voterCount, start);
    const proposed = withProposal(start, proposal);
    if (!isHeard) return { ...proposed, cluster: start.cluster.withVotes(proposal, voters) };
    const run = voters.reduce((last, voter) => withVote(last, voter, proposal), proposed);
    if (!hasSeenDecision(run, proposal)) return run;
    return { ...run, requests: run.requests.filter((value) => value !== proposal.value) };
  };

/** Decides one slot after the other, which even a leader without a pipeline can follow. */
export const decidingAll: Stage = (run, sampler) =>
  nextProposal(run) === undefined ? run : decidingAll(proposing('majority')(run, sampler), sampler);

/** Some leaders drop a request when its term ends, so its client repeats it unless it is reported. */
const repeatedRequest: Stage = (run) => {
  const reported = run.promises.flatMap(({ votes }) => votes.map(({ value }) => value));
  const value = run.requests.find((request) => !reported.includes(request));
  return value === undefined || run.ballot === LEADER_COUNT ? run : withRequest(run, value);
};

const promising =
  (missingCount: number): Stage =>
  (run, sampler) =>
    sampler
      .shuffle(silentAcceptors(run))
      .slice(0, run.cluster.majority - missingCount - run.promises.length)
      .reduce(withPromise, run);

const elected = inTurn(promising(0), repeatedRequest);

function withRivalVotes(run: Run, slot: Slot, voters: readonly number[]): Run {
  const { cluster, ballot } = run;
  const [proposal] = rivalProposals(cluster, slot, ballot - 1);
  // The last slot stays free for a request.
  if (proposal === undefined || (slot ?? 0) >= cluster.slots.length) return run;
  const ableVoters = possibleVoters(run, proposal).filter((voter) => voters.includes(voter));
  return { ...run, cluster: cluster.withVotes(proposal, ableVoters) };
}

/** Lets a rival get votes in the slot that lies `distance` above the last slot with a proposal. */
const rivalVotes =
  (distance: number, voterCount: VoterCount): Stage =>
  (run, sampler) => {
    const usedSlots = [...run.proposals, ...run.cluster.votes.flat()].map(({ slot }) => slot!);
    const slot = Math.max(1, Math.max(0, ...usedSlots) + distance);
    return withRivalVotes(
      run,
      slot,
      firstOf(sampler.shuffle(run.cluster.acceptors), voterCount, run),
    );
  };

/** A rival's term leaves no free slot but the last, whichever slots the leader has used. */
const rivalFillsLog: Stage = (start, sampler) => {
  const { acceptors, slots } = start.cluster;
  const voters = firstOf(sampler.shuffle(acceptors), 'majority', start);
  return slots.reduce((run, slot) => withRivalVotes(run, slot, voters), start);
};

const trimming: Stage = (run, sampler) => sampler.pick(trimsOf(run)) ?? run;

const refused: Stage = (run) => withSteps(run, refusal(0, run.ballot, lastSentIn(run, run.ballot)));

/** What ends a term. Some leaders start another only while a request waits. */
const ENDINGS: Choices = {
  timeout: [2, unchanged],
  request: [3, withNewRequest],
  refusal: [1, refused],
  'refusal and request': [1, inTurn(refused, withNewRequest)],
  restart: [1, inTurn(withRestart, withNewRequest)],
};

/** What the rest of the cluster does before a term. It leaves free slots for the later terms. */
const INTERLUDES: Choices = {
  nothing: [8, unchanged],
  contest: [1, rivalVotes(0, 'one')],
  append: [1, rivalVotes(1, 'majority')],
  gap: [1, rivalVotes(2, 'one')],
};

const LAST_INTERLUDES: Choices = {
  ...INTERLUDES,
  nothing: [3, unchanged],
  overwrite: [1, rivalVotes(0, 'majority')],
  'overwrite below': [1, rivalVotes(-1, 'majority')],
  fill: [3, rivalFillsLog],
  trim: [1, trimming],
  'append and trim': [1, inTurn(rivalVotes(1, 'majority'), trimming)],
};

/** How far a term comes. */
const COURSES: Choices = {
  unanswered: [1, unchanged],
  minority: [1, promising(1)],
  idle: [2, promising(0)],
  'lost proposal': [1, inTurn(elected, proposing('none'))],
  'one vote': [1, inTurn(elected, proposing('one'))],
  'unheard vote': [1, inTurn(elected, proposing('one', false))],
  'unheard choice': [1, inTurn(elected, proposing('majority', false))],
  decided: [4, inTurn(elected, decidingAll)],
  'decided twice': [2, inTurn(elected, decidingAll, withNewRequest, decidingAll)],
  'first decided': [1, inTurn(elected, withNewRequest, proposing('majority'), proposing('one'))],
  'second decided': [1, inTurn(elected, withNewRequest, proposing('one'), proposing('majority'))],
};

/** The last term ends with a request, which shows the slot that the leader takes for free. */
const LAST_COURSES: Choices = {
  probe: [2, inTurn(elected, withNewRequest, withLastTimeout)],
  'early probe': [1, inTurn(promising(1), withNewRequest, elected, withLastTimeout)],
  recover: [1, inTurn(elected, withNewRequest, decidingAll)],
};

/** Returns every run of two terms in which only a timeout lies between the terms. */
export const quietTermRuns = (start: Run, sampler: Sampler): Run[] =>
  Object.values(COURSES).flatMap(([, course]) =>
    Object.values(LAST_COURSES).map(([, lastCourse]) =>
      inTurn(withNextBallot, course, withNextBallot, lastCourse)(start, sampler),
    ),
  );

/**
 * Returns a run for every course of a term whose slots a rival then decides, with and without a trim.
 * The last request and timeout make the re-elected leader send whatever it has kept for those slots.
 */
export const overtakenTermRuns = (start: Run, sampler: Sampler): Run[] =>
  Object.values(COURSES).flatMap(([, course]) => {
    const opened = inTurn(withNextBallot, course, withNextBallot)(start, sampler);
    const slots = opened.proposals.map(({ slot }) => slot!);
    if (slots.length === 0) return [];
    const quorum = firstOf(opened.cluster.acceptors, 'majority', opened);
    const overtaken = slots.reduce((run, slot) => withRivalVotes(run, slot, quorum), opened);
    const { cluster, ballot } = overtaken;
    const floor = cluster.slots.find((slot) => !cluster.isChosen(slot))!;
    const trimmed = quorum.map((acceptor) => ({
      ...overtaken,
      cluster: cluster.withTrim({ acceptor, ballot, floor }),
    }));
    return [overtaken, ...trimmed].map((run) =>
      withLastTimeout(withNewRequest(quorum.reduce(withPromise, run))),
    );
  });

const INTERRUPTIONS = [unchanged, refused, withLastTimeout];

/**
 * Returns runs in which only the promise after the quorum reports a vote, so a leader that finishes
 * phase 1 twice changes its value. Every interruption occurs before the quorum and after it.
 */
export function surplusReportRuns(start: Run, sampler: Sampler): Run[] {
  const { acceptors, majority, slots } = start.cluster;
  const contested = withRivalVotes(withNextBallot(start), slots[0], [majority]);
  const quorum: Stage = (run) => firstOf(acceptors, 'majority', run).reduce(withPromise, run);
  const surplus: Stage = (run) => withPromise(run, majority);
  return combinationsOf([INTERRUPTIONS, INTERRUPTIONS]).map(([before, after]) =>
    inTurn(before!, quorum, after!, surplus, withNewRequest, withLastTimeout)(contested, sampler),
  );
}

/**
 * Returns runs that wait for nothing but the first prepare, so even a leader that behaves oddly stays
 * in them. Its ballot gets several quorums and further requests, between refusals and timeouts.
 */
export function waitFreeRuns(start: Run, sampler: Sampler): Run[] {
  const everyPromise: Stage = (run) => run.cluster.acceptors.reduce(withPromise, run);
  const inReverse: Stage = (run) => run.cluster.acceptors.reduceRight(withPromise, run);
  const opened = withNextBallot(start);
  const contested = withRivalVotes(opened, opened.cluster.slots[0], [0]);
  const triples = combinationsOf([INTERRUPTIONS, INTERRUPTIONS, INTERRUPTIONS]);
  return triples.map(([first, second, third], index) =>
    inTurn(
      inTurn(first!, promising(0), second!, withNewRequest),
      inTurn(everyPromise, third!, withNewRequest, inReverse),
    )(index % 2 === 0 ? opened : contested, sampler),
  );
}

interface Walk {
  readonly run: Run;
  /** The names of the choices that led to the run. */
  readonly choices: readonly string[];
}

function randomWalk(start: Run, termCount: number, sampler: Sampler): Walk {
  const choices: string[] = [];
  const choosing =
    (alternatives: Choices): Stage =>
    (run) => {
      const lots = Object.entries(alternatives).flatMap(([name, [weight, stage]]) =>
        range(1, weight).map(() => ({ name, stage })),
      );
      const { name, stage } = sampler.pick(lots)!;
      choices.push(name);
      return stage(run, sampler);
    };
  const stages = range(1, termCount).flatMap((term) => [
    ...(term === 1 ? [] : [choosing(ENDINGS)]),
    withNextBallot,
    choosing(term === termCount ? LAST_INTERLUDES : INTERLUDES),
    choosing(term === termCount ? LAST_COURSES : COURSES),
  ]);
  return { run: inTurn(...stages)(start, sampler), choices };
}

/** Returns at most `limit` runs with this many terms. They cover the combinations of choices. */
export function termRuns(start: Run, termCount: number, limit: number, sampler: Sampler): Run[] {
  const walks = range(1, limit * RUNS_PER_CASE).map(() => randomWalk(start, termCount, sampler));
  /** Returns the choices at these distances from the end. Every term takes three choices. */
  const combination =
    (...distances: number[]) =>
    ({ choices }: Walk): string =>
      distances.map((distance) => choices.at(-distance)).join();
  const [interlude, ending, course, earlierInterlude, earlierCourse] = [2, 3, 4, 5, 7];
  const slotStates = ({ run }: Walk): string[] =>
    reportOrigins(run).map((origin, index) => `${origin} ${reportOrders(run)[index]}`);
  return sampler
    .cover(
      walks,
      limit,
      combination(earlierCourse, course),
      combination(ending, interlude),
      combination(course, interlude),
      combination(course, ending),
      (walk) => `${combination(course)(walk)} ${logShape(walk.run)}`,
      slotStates,
      combination(course, ending, interlude),
      combination(earlierInterlude, course, interlude),
    )
    .map(({ run }) => run);
}

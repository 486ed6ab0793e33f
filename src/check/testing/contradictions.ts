/** Finds pairs of lines that no correct run can contain, whatever else is missing from the log. */
import type { LogEvent, Profile, SimulatedRun } from './log.js';
import { coversSlot, isDecision, recoveredPromise } from './log.js';

type PairTest = (earlierEvent: LogEvent, laterEvent: LogEvent, profile: Profile) => boolean;

const somePair = ({ events, profile }: SimulatedRun, test: PairTest): boolean =>
  events.some((earlierEvent, index) =>
    events.slice(index + 1).some((laterEvent) => test(earlierEvent, laterEvent, profile)),
  );

const valuesDiffer = (a: LogEvent, b: LogEvent): boolean =>
  a.slot === b.slot && a.value !== undefined && b.value !== undefined && a.value !== b.value;

/**
 * Returns the highest ballot that a promise or restart reports for the slot, or undefined if its
 * report is not logged.
 */
function reportedBallot({ votes }: LogEvent, slot: number | undefined): number | undefined {
  if (votes === undefined) return undefined;
  return Math.max(0, ...votes.filter((vote) => vote.slot === slot).map(({ ballot }) => ballot));
}

const decisionsDiffer: PairTest = (a, b, profile) =>
  isDecision(a) &&
  isDecision(b) &&
  valuesDiffer(a, b) &&
  (profile !== 'register' || a.ballot === b.ballot);

/**
 * Detects two values in one ballot. In Fast Paxos, two votes alone are no contradiction, because
 * acceptors may vote for different values in a fast ballot.
 */
const twoValuesInBallot: PairTest = (a, b, profile) =>
  a.ballot !== undefined &&
  a.ballot === b.ballot &&
  valuesDiffer(a, b) &&
  (profile !== 'fast' || a.kind === 'accept' || b.kind === 'accept');

/**
 * Detects a vote below the same acceptor's earlier promise. Except in whole-log protocols, an
 * acceptor may repeat an old vote, so the promise's report must show that the vote is new.
 */
const voteViolatesPromise: PairTest = (promise, vote, profile) =>
  promise.kind === 'promise' &&
  vote.kind === 'accepted' &&
  promise.at === vote.at &&
  vote.ballot! < promise.ballot! &&
  coversSlot(promise, vote.slot) &&
  (profile === 'whole-log' || (reportedBallot(promise, vote.slot) ?? Infinity) < vote.ballot!);

const promiseOmitsVote: PairTest = (vote, promise, profile) =>
  vote.kind === 'accepted' &&
  promise.kind === 'promise' &&
  vote.at === promise.at &&
  vote.ballot! < promise.ballot! &&
  coversSlot(promise, vote.slot) &&
  (profile === 'whole-log'
    ? vote.upto! > 0 && promise.last?.[1] === 0
    : (reportedBallot(promise, vote.slot) ?? Infinity) < vote.ballot!);

const restartForgetsPromise: PairTest = (promise, restart) =>
  promise.kind === 'promise' &&
  restart.kind === 'restart' &&
  promise.at === restart.at &&
  (recoveredPromise(restart) ?? Infinity) < promise.ballot!;

const leaderLacksChosen = (chosenEvent: LogEvent, accept: LogEvent): boolean =>
  chosenEvent.kind === 'chosen' &&
  accept.kind === 'accept' &&
  accept.ballot! > chosenEvent.ballot! &&
  accept.upto! < chosenEvent.upto!;

const wholeLogLosesEntries: PairTest = (a, b, profile) =>
  profile === 'whole-log' && (leaderLacksChosen(a, b) || leaderLacksChosen(b, a));

const CONTRADICTIONS = [
  decisionsDiffer,
  twoValuesInBallot,
  voteViolatesPromise,
  promiseOmitsVote,
  restartForgetsPromise,
  wholeLogLosesEntries,
];

/**
 * Returns true if the run contains a pair of events that contradict each other. None of the pair
 * tests depends on the order of events between nodes.
 */
export const isContradictory = (run: SimulatedRun): boolean =>
  CONTRADICTIONS.some((test) => somePair(run, test));

export const hasDifferentDecisions = (run: SimulatedRun): boolean => somePair(run, decisionsDiffer);

/** Finds pairs of lines that no correct run can contain, whatever else is missing from the log. */
import type { LogEvent, Profile, Run } from './log.js';
import { coversSlot, isDecision, recoveredPromise } from './log.js';

type PairTest = (earlier: LogEvent, later: LogEvent, profile: Profile) => boolean;

const somePair = ({ events, profile }: Run, test: PairTest): boolean =>
  events.some((earlier, index) =>
    events.slice(index + 1).some((later) => test(earlier, later, profile)),
  );

const valuesDiffer = (one: LogEvent, other: LogEvent): boolean =>
  one.slot === other.slot &&
  one.value !== undefined &&
  other.value !== undefined &&
  one.value !== other.value;

/** The highest ballot that a promise or restart reports for the slot; undefined if not logged. */
function reportedBallot({ votes }: LogEvent, slot: number | undefined): number | undefined {
  if (votes === undefined) return undefined;
  return Math.max(0, ...votes.filter((vote) => vote.slot === slot).map(({ ballot }) => ballot));
}

const decisionsDiffer: PairTest = (one, other, profile) =>
  isDecision(one) &&
  isDecision(other) &&
  valuesDiffer(one, other) &&
  (profile !== 'register' || one.ballot === other.ballot);

/** Different acceptors may vote for different values in a fast ballot. */
const twoValuesInBallot: PairTest = (one, other, profile) =>
  one.ballot !== undefined &&
  one.ballot === other.ballot &&
  valuesDiffer(one, other) &&
  (profile !== 'fast' || one.kind === 'accept' || other.kind === 'accept');

/** Outside whole logs a vote may be repeated, so the promise must show that this one is new. */
const voteBreaksPromise: PairTest = (promise, vote, profile) =>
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

const leaderLacksChosen = (chosen: LogEvent, accept: LogEvent): boolean =>
  chosen.kind === 'chosen' &&
  accept.kind === 'accept' &&
  accept.ballot! > chosen.ballot! &&
  accept.upto! < chosen.upto!;

const wholeLogLosesEntries: PairTest = (one, other, profile) =>
  profile === 'whole-log' && (leaderLacksChosen(one, other) || leaderLacksChosen(other, one));

const CONTRADICTIONS = [
  decisionsDiffer,
  twoValuesInBallot,
  voteBreaksPromise,
  promiseOmitsVote,
  restartForgetsPromise,
  wholeLogLosesEntries,
];

/** None of these contradictions depends on the order between nodes. */
export const isContradictory = (run: Run): boolean =>
  CONTRADICTIONS.some((test) => somePair(run, test));

export const hasDifferentDecisions = (run: Run): boolean => somePair(run, decisionsDiffer);

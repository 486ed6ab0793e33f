/** Finds pairs of lines that no correct run can contain, whatever else is missing from the trace. */

import { type ErasureProfile, profileOf } from './profiles.js';
import { type Run, type RunEvent, type RunHeader, isDecision } from './run.js';

type PairTest = (
  earlier: RunEvent,
  later: RunEvent,
  profile: ErasureProfile & RunHeader & Pick<Run, 'events'>,
) => boolean;

function somePair({ header, events }: Run, test: PairTest): boolean {
  const profile = { ...header, ...profileOf(header), events };
  return events.some((earlier, index) =>
    events.some((later, laterIndex) => laterIndex > index && test(earlier, later, profile)),
  );
}

export const valuesDiffer = (a: RunEvent, b: RunEvent): boolean =>
  a.slot === b.slot &&
  a.value !== undefined &&
  b.value !== undefined &&
  JSON.stringify(a.value) !== JSON.stringify(b.value);

const coversSlot = ({ from = 0, floor = 0 }: RunEvent, slot = 0): boolean =>
  Math.max(from, floor) <= slot;

/** Returns the highest ballot that a promise reports for the slot, or Infinity if not logged. */
export const reportedBallot = ({ votes }: RunEvent, slot: number | undefined): number =>
  votes === undefined
    ? Infinity
    : Math.max(0, ...votes.filter((vote) => vote.slot === slot).map(({ ballot }) => ballot));

const showsDecision = (event: RunEvent): boolean => isDecision(event) || event.kind === 'applied';

const decisionsDiffer: PairTest = (a, b, { decides }) =>
  showsDecision(a) &&
  showsDecision(b) &&
  (decides !== 'ballots' || (a.ballot !== undefined && a.ballot === b.ballot)) &&
  valuesDiffer(a, b);

/** Two votes alone are no contradiction in Fast Paxos, where a fast ballot may have several values. */
const twoValuesInBallot: PairTest = (a, b, { hasFastBallots, decides }) =>
  decides !== 'prefixes' &&
  a.ballot !== undefined &&
  a.ballot === b.ballot &&
  (hasFastBallots !== true || a.kind === 'accept' || b.kind === 'accept') &&
  valuesDiffer(a, b);

const isVoteBelowPromise = (vote: RunEvent, promise: RunEvent): boolean =>
  promise.kind === 'promise' &&
  vote.kind === 'accepted' &&
  promise.at === vote.at &&
  vote.ballot! < promise.ballot! &&
  coversSlot(promise, vote.slot);

/**
 * Except in whole-log protocols, an acceptor may repeat an old vote, so the promise's report must
 * show that the vote is new.
 */
const voteViolatesPromise: PairTest = (promise, vote, { decides }) =>
  isVoteBelowPromise(vote, promise) &&
  (decides === 'prefixes' || reportedBallot(promise, vote.slot) < vote.ballot!);

/** A leader that is also an acceptor may copy a value that others have chosen (spec/synod.md, S1). */
const mayBeCopy: PairTest = (_, vote, { decides, hasFastBallots, nodes, events }) => {
  const isEarlierVote = ({ slot, ballot, value }: Partial<RunEvent>): boolean =>
    slot === vote.slot &&
    JSON.stringify(value) === JSON.stringify(vote.value) &&
    ballot! <= vote.ballot!;
  const voters = events
    .filter((event) =>
      (event.kind === 'accepted' ? [event] : (event.votes ?? [])).some(isEarlierVote),
    )
    .flatMap(({ at }) => (at === vote.at ? [] : at));
  return (
    !(decides === 'prefixes' || decides === 'ballots' || hasFastBallots === true) &&
    nodes.some(({ id, roles }) => id === vote.at && roles.includes('leader')) &&
    (2 * new Set(voters).size > nodes.filter(({ roles }) => roles.includes('acceptor')).length ||
      events.some((event) => showsDecision(event) && isEarlierVote({ ballot: 0, ...event })))
  );
};

const breaksPromise: PairTest = (...pair) => voteViolatesPromise(...pair) && !mayBeCopy(...pair);

/** An acceptor may drop its vote once it and every leader have decided the slot (spec/multi.md). */
const mayFollowSilentTrim: PairTest = ({ slot }, promise, { decides, nodes, events }) => {
  const hasDecided = (node: string, lines: readonly RunEvent[]): boolean =>
    lines.some((event) => event.at === node && event.slot === slot && showsDecision(event));
  return (
    decides === 'slots' &&
    reportedBallot(promise, slot) === 0 &&
    hasDecided(promise.at, events.slice(0, events.indexOf(promise))) &&
    nodes.every(({ id, roles }) => !roles.includes('leader') || hasDecided(id, events))
  );
};

/** Only in Raft does no leader ever make a follower's replicated log empty. */
const promiseOmitsVote: PairTest = (vote, promise, { decides, stamp }) =>
  isVoteBelowPromise(vote, promise) &&
  (decides === 'prefixes'
    ? stamp === 'entry' &&
      vote.upto! > 0 &&
      typeof promise.last === 'object' &&
      promise.last[1] === 0
    : reportedBallot(promise, vote.slot) < vote.ballot!);

/** A copy is no vote, so a promise may leave it out (spec/synod.md, "Stored entries"). */
const mayOmitCopy: PairTest = (entry, _, profile) =>
  profile.events
    .slice(0, profile.events.indexOf(entry))
    .some(
      (promise) =>
        voteViolatesPromise(promise, entry, profile) && mayBeCopy(promise, entry, profile),
    );

const promiseHidesVote: PairTest = (...pair) =>
  promiseOmitsVote(...pair) && !mayFollowSilentTrim(...pair) && !mayOmitCopy(...pair);

const restartForgetsPromise: PairTest = (promise, { kind, at, promised = Infinity }) =>
  promise.kind === 'promise' &&
  kind === 'restart' &&
  promise.at === at &&
  (typeof promised === 'object' || promised < promise.ballot!);

const leaderLacksChosen = (chosen: RunEvent, accept: RunEvent): boolean =>
  chosen.kind === 'chosen' &&
  accept.kind === 'accept' &&
  accept.ballot! > chosen.ballot! &&
  accept.upto! < chosen.upto!;

const losesChosenEntries: PairTest = (a, b, { decides }) =>
  decides === 'prefixes' && (leaderLacksChosen(a, b) || leaderLacksChosen(b, a));

/** A leader that lacks chosen entries may be deposed before it has any of its own chosen. */
function overwritesChosenEntries({ header, events }: Run): boolean {
  const decisions = events.filter(({ kind }) => kind === 'chosen');
  const overwrites = (accept: RunEvent): boolean =>
    decisions.some((chosen) => leaderLacksChosen(chosen, accept)) &&
    decisions.some(({ ballot, upto }) => ballot === accept.ballot && upto! > accept.upto!);
  return profileOf(header).decides === 'prefixes' && events.some(overwrites);
}

const RULE_VIOLATIONS = [
  twoValuesInBallot,
  breaksPromise,
  promiseHidesVote,
  restartForgetsPromise,
  losesChosenEntries,
];

/** Returns true if two lines show that agreement is violated. */
export const hasDisagreement = (run: Run): boolean =>
  somePair(run, decisionsDiffer) || overwritesChosenEntries(run);

/** A register's acceptors may forget a vote for its initial value, which marks a deleted key. */
const mayDeleteVotes = ({ header, events }: Run): boolean =>
  profileOf(header).decides === 'ballots' &&
  events.some(
    (event) =>
      event.ballot !== undefined &&
      [event, ...(event.votes ?? [])].some(({ value }) => value === null),
  );

/**
 * Returns true if two lines contradict each other. Unless they show a disagreement, the violation
 * may have no safety impact. No test depends on the order of events between nodes.
 */
export const isContradictory = (run: Run): boolean =>
  hasDisagreement(run) ||
  (!mayDeleteVotes(run) && RULE_VIOLATIONS.some((test) => somePair(run, test)));

/**
 * Model-checks the exceptions to rules S1 and S2. The engine's acceptors see only their own state,
 * so this test enumerates the states itself, and lets every node know every message.
 */

import { describe, expect, it } from 'vitest';
import { type Guard, allows, without } from '../guard.js';
import { type History, EMPTY_HISTORY, addReply, hasVote, highestVote, maxBal } from '../history.js';
import { type Leader, lenientLeader, promisesForBallot, reportedVotes } from '../leader.js';
import { distinct } from '../learner.js';
import { type Quorums, flexible, includesQuorum, majorities, setOf } from '../quorum.js';
import { type Ballot, type Reply, type Value, type Vote, sameVote } from '../types.js';
import { range } from '../util/lists.js';
import { promiseReportsHighestVote } from './acceptor-rules.js';
import { NO_KNOWLEDGE, usingKnownValues } from './known-values.js';
import { endingPhase1Early, isConclusive } from './report-rules.js';
import { showsStoredEntry, storesDecision, storesReport } from './stored-entries.js';
import { type SubstituteContext, keepsChosenVote, passesOnProposal } from './substitute-reports.js';

/**
 * Tells whether a node can have stored the entry by now. Only a report shows a stored entry, and no
 * source ever dries up, so storing needs no step of its own.
 */
type Source = (entry: Vote, state: State, decided: readonly Value[]) => boolean;

interface Design {
  readonly quorums: Quorums;
  readonly ballots: number;
  readonly leader: Leader;
  readonly exceptions: readonly Guard<SubstituteContext>[];
  readonly sources: readonly Source[];
  readonly showsEntry: typeof showsStoredEntry;
  readonly countsAsVote: (history: History, vote: Vote) => boolean;
}

interface State {
  readonly proposals: readonly Vote[];
  readonly histories: readonly History[];
}

/** Visits every reachable state, and counts the exceptions that allowed an otherwise forbidden reply. */
function modelCheck(design: Design) {
  const { quorums, ballots, leader, exceptions, sources, showsEntry, countsAsVote } = design;
  const withValues = (ballot: Ballot): Vote[] => [0, 1].map((value) => ({ ballot, value }));
  const allVotes = range(1, ballots).flatMap(withValues);
  const allEntries = range(0, ballots + 1).flatMap(withValues);
  const usedExceptions = new Set<Guard<SubstituteContext> | Source>();

  function repliesOf(history: History, state: State, choices: Vote[]): Reply[] {
    const { proposals } = state;
    const ownVote = highestVote(history);
    const decided = choices.map(({ value }) => value);
    const chosenIn = (vote: Vote): Ballot =>
      choices.find(({ value }) => value === vote.value)?.ballot ?? Infinity;
    const storedEntries = allEntries.filter((entry) => {
      if (sameVote(entry, ownVote)) return false;
      if (!allows(showsEntry, { entry, vote: ownVote, chosenIn: chosenIn(entry) })) return false;
      const source = sources.find((mayStore) => mayStore(entry, state, decided));
      if (source !== undefined) usedExceptions.add(source);
      return source !== undefined;
    });
    const isSubstitute = (ballot: Ballot, vote: Vote): boolean => {
      const context: SubstituteContext = {
        history,
        promise: { kind: 'promise', ballot, vote },
        proposals,
        chosenIn: chosenIn(vote),
        ledBallot: Infinity,
        hasDecided: true,
      };
      if (allows(promiseReportsHighestVote, context)) return false;
      const exception = exceptions.find((guard) => allows(guard, context));
      if (exception !== undefined) usedExceptions.add(exception);
      return exception !== undefined;
    };
    return [
      ...range(maxBal(history) + 1, ballots).flatMap((ballot) =>
        [ownVote, ...storedEntries, ...allVotes.filter((vote) => isSubstitute(ballot, vote))].map(
          (vote): Reply => ({ kind: 'promise', ballot, vote }),
        ),
      ),
      ...proposals
        .filter((vote) => !hasVote(history, vote) && vote.ballot >= maxBal(history))
        .map((vote): Reply => ({ kind: 'accepted', ...vote })),
    ];
  }

  function mayPropose({ proposals, histories }: State, chosen: number[], vote: Vote): boolean {
    if (proposals.some(({ ballot }) => ballot === vote.ballot)) return false;
    // The values are interchangeable until one is proposed.
    if (proposals.length === 0 && vote.value > 0) return false;
    const heard = histories.map((history) => promisesForBallot(history, vote.ballot));
    const decision = { value: vote.value, hasSeenVotes: true };
    const known = { ...NO_KNOWLEDGE, proposals, chosen, decision };
    return allows(leader.mayAccept, { ...vote, opened: true, proposed: [], heard, quorums, known });
  }

  /** Acceptors are interchangeable, and a ballot's promises are not read after its proposal. */
  function keyOf({ proposals, histories }: State): string {
    const code = (vote: Vote | null): number => (vote ? vote.ballot * 2 + vote.value : -1);
    const acceptorKeys = histories.map((history) =>
      JSON.stringify([
        maxBal(history),
        proposals.filter((vote) => countsAsVote(history, vote)).map(code),
        history.promises
          .filter(({ ballot }) => proposals.every((vote) => vote.ballot !== ballot))
          .map(({ ballot, vote }) => [ballot, code(vote)]),
      ]),
    );
    return proposals.map(code).join() + acceptorKeys.sort().join();
  }

  const stack: State[] = [
    { proposals: [], histories: range(1, quorums.acceptors).map(() => EMPTY_HISTORY) },
  ];
  const visited = new Set<string>();
  const visit = (state: State): void => {
    if (visited.size < visited.add(keyOf(state)).size) stack.push(state);
  };
  for (let state = stack.pop(); state !== undefined; state = stack.pop()) {
    const { proposals, histories } = state;
    const choices = proposals.filter((vote) =>
      includesQuorum(
        quorums.phase2,
        setOf(histories.flatMap((history, index) => (countsAsVote(history, vote) ? index : []))),
      ),
    );
    const chosen = distinct(choices.map(({ value }) => value));
    if (chosen.length > 1) return { isSafe: false };
    for (const [acceptor, history] of histories.entries())
      for (const reply of repliesOf(history, state, choices))
        visit({
          proposals,
          histories: histories.map((old, index) =>
            index === acceptor ? addReply(old, reply) : old,
          ),
        });
    for (const vote of allVotes)
      if (mayPropose(state, chosen, vote))
        visit({ histories, proposals: [...proposals, vote].sort((a, b) => a.ballot - b.ballot) });
  }
  return { isSafe: true, usedExceptions: usedExceptions.size };
}

const BALLOTS = process.env.PAXCHECK_SLOW === 'all' ? 4 : 3;
const DESIGN: Design = {
  quorums: majorities(3),
  ballots: 3,
  leader: lenientLeader,
  exceptions: [passesOnProposal, keepsChosenVote],
  sources: [],
  showsEntry: showsStoredEntry,
  countsAsVote: hasVote,
};
const INFORMED_LEADER = usingKnownValues(
  endingPhase1Early(lenientLeader, (promise) =>
    isConclusive(promise, promise.vote?.ballot === promise.ballot - 1),
  ),
);

describe.each([
  ['no exception', lenientLeader],
  ['all of their exceptions', INFORMED_LEADER],
])('substitute reports keep agreement if leaders use %s', (_, leader) => {
  it.each([
    [`majorities (A=3 B=${BALLOTS} V=2)`, majorities(3), BALLOTS],
    ['phase 1 quorums of one (A=2 B=4 V=2)', flexible(2, 1, 2), 4],
    ['phase 2 quorums of one (A=2 B=4 V=2)', flexible(2, 2, 1), 4],
  ])('with %s', (_title, quorums, ballots) => {
    expect(modelCheck({ ...DESIGN, quorums, ballots, leader })).toEqual({
      isSafe: true,
      usedExceptions: 2,
    });
  });
});

const fromDecision =
  (guard = storesDecision): Source =>
  (entry, _, decided) =>
    allows(guard, { entry, decided });

/** The node may have stored the entry before it cast any vote. */
const fromReport =
  (guard = storesReport): Source =>
  (entry, { histories }) => {
    const reports = histories.flatMap(({ promises }) => reportedVotes(promises));
    return allows(guard, { entry, reports, vote: null });
  };

/** Covers the promises that `keyOf` forgets: every report is a proposal or a decided value. */
const fromAnyReport: Source = (entry, { proposals }) =>
  allows(storesReport, { entry, reports: proposals, vote: null });

const countingReports: Design['countsAsVote'] = (history, vote) =>
  hasVote(history, vote) || history.promises.some((promise) => sameVote(promise.vote, vote));

// The exceptions only add steps, so this also covers stored entries without them.
it.each([
  ['majorities (A=3 B=3 V=2)', majorities(3), 3],
  [`phase 1 quorums of one (A=2 B=${BALLOTS} V=2)`, flexible(2, 1, 2), BALLOTS],
  [`phase 2 quorums of one (A=2 B=${BALLOTS} V=2)`, flexible(2, 2, 1), BALLOTS],
])('stored entries keep agreement beside all other exceptions, with %s', (_, quorums, ballots) => {
  const sources = [fromDecision(), fromAnyReport];
  expect(modelCheck({ ...DESIGN, quorums, ballots, leader: INFORMED_LEADER, sources })).toEqual({
    isSafe: true,
    usedExceptions: 4,
  });
});

const HIDING_VOTES = without(showsStoredEntry, 'entry-hides-no-vote');

it.each<[string, Partial<Design>]>([
  [
    'the value is undecided',
    { sources: [fromDecision(without(storesDecision, 'value-is-decided'))], ballots: 2 },
  ],
  [
    'no promise reported them',
    { sources: [fromReport(without(storesReport, 'entry-was-reported'))], ballots: 2 },
  ],
  ['a decision hides a higher vote', { sources: [fromDecision()], showsEntry: HIDING_VOTES }],
  [
    'a reported entry replaces a higher vote',
    { sources: [fromReport()], showsEntry: HIDING_VOTES },
  ],
  ['they count toward a quorum', { sources: [fromReport()], countsAsVote: countingReports }],
])('stored entries lose agreement if %s (A=3 B≤3 V=2)', (_, mutation) => {
  expect(modelCheck({ ...DESIGN, exceptions: [], ...mutation }).isSafe).toBe(false);
});

describe('substitute reports lose agreement', () => {
  it.each([
    ['report-was-proposed', 3, passesOnProposal],
    ['no-higher-vote-was-cast', 3, passesOnProposal],
    ['chosen-by-reported-ballot', 4, keepsChosenVote],
  ])('without %s (A=3 B=%i V=2)', (name, ballots, guard) => {
    expect(modelCheck({ ...DESIGN, ballots, exceptions: [without(guard, name)] }).isSafe).toBe(
      false,
    );
  });

  it('if they count as votes (A=3 B=3 V=2)', () => {
    expect(modelCheck({ ...DESIGN, countsAsVote: countingReports }).isSafe).toBe(false);
  });
});

import { describe, expect, it } from 'vitest';
import { allows, blockedBy } from '../guard.js';
import { flexible, majorities } from '../quorum.js';
import type { Vote } from '../types.js';
import {
  choose,
  CONSENSUS_INVARIANTS,
  consensusSuccessors,
  initialConsensus,
  mayChoose,
} from './consensus.js';
import {
  type Voting,
  type VotingState,
  chosenByVotes,
  initialVoting,
  isSafeAt,
  mayIncreaseMaxBal,
  mayVoteFor,
  showsSafeAt,
  VOTING_INVARIANTS,
  votingSuccessors,
} from './voting.js';

const [x, y] = [0, 1];
const votingOf = (acceptors: number, ballots: number, values: number): Voting => ({
  ballots,
  values,
  quorums: majorities(acceptors),
});
const stateOf = (
  maxBal: readonly number[],
  ...votes: readonly (readonly Vote[])[]
): VotingState => ({
  maxBal,
  votes,
});
const vote = (ballot: number, value: number): Vote => ({ ballot, value });

/** Returns all reachable states and the search depth. As in TLC, the initial state has depth 1. */
function exploreReachableStates(voting: Voting): { states: VotingState[]; depth: number } {
  const states = [initialVoting(voting)];
  const seenStates = new Set(states.map((state) => JSON.stringify(state)));
  let depth = 0;
  for (let levelStart = 0; levelStart < states.length; depth++) {
    const levelEnd = states.length;
    for (const state of states.slice(levelStart, levelEnd)) {
      for (const { next } of votingSuccessors(voting, state)) {
        if (seenStates.size < seenStates.add(JSON.stringify(next)).size) states.push(next);
      }
    }
    levelStart = levelEnd;
  }
  return { states, depth };
}

describe('Consensus', () => {
  it('chooses once: V + 1 states, none of which has two values', () => {
    const next = consensusSuccessors(3, initialConsensus).map(({ next: state }) => state);
    expect(next).toEqual([{ chosen: [0] }, { chosen: [1] }, { chosen: [2] }]);
    for (const state of next) {
      expect(consensusSuccessors(3, state)).toEqual([]);
      for (const invariant of CONSENSUS_INVARIANTS) expect(invariant.holds(state)).toBe(true);
    }
  });

  it('explains why it cannot choose a second value', () => {
    expect(
      blockedBy(mayChoose, { state: choose(initialConsensus, x), value: y }).map(
        ({ numbers }) => numbers,
      ),
    ).toEqual(['{x} = {}']);
  });
});

describe('Voting', () => {
  it.each([
    [3, 2, 2, 599, 11],
    [3, 3, 1, 2670, 16],
    [3, 3, 2, 6752, 16],
    [4, 2, 2, 3009, 15],
  ])(
    "has TLC's number of states, and its invariants hold in all of them (A=%i B=%i V=%i: %i states, depth %i)",
    (acceptors, ballots, values, stateCount, depth) => {
      const voting = votingOf(acceptors, ballots, values);
      const stateSpace = exploreReachableStates(voting);
      expect([stateSpace.states.length, stateSpace.depth]).toEqual([stateCount, depth]);
      for (const { name, holds } of VOTING_INVARIANTS)
        expect([name, stateSpace.states.filter((state) => !holds(voting, state)).length]).toEqual([
          name,
          0,
        ]);
    },
  );

  it('violates agreement if quorums do not intersect (A=2 B=2 V=2) [quorums-intersect]', () => {
    const voting = { ...votingOf(2, 2, 2), quorums: flexible(2, 1, 1) };
    expect(
      exploreReachableStates(voting).states.some(
        (state) => chosenByVotes(voting, state).length > 1,
      ),
    ).toBe(true);
  });
});

describe('IncreaseMaxBal and VoteFor (A=3 B=3 V=2)', () => {
  const voting = votingOf(3, 3, 2);
  const falseConjuncts = (
    state: VotingState,
    acceptor: number,
    ballot: number,
    value: number,
  ): string[] =>
    blockedBy(mayVoteFor, { voting, state, acceptor, ballot, value }).map(
      ({ conjunct }) => conjunct,
    );

  it('an acceptor may only move to a strictly higher ballot', () => {
    const state = stateOf([2, 0, 0], [], [], []);
    expect(
      [1, 2, 3].map((ballot) => allows(mayIncreaseMaxBal, { state, acceptor: 0, ballot })),
    ).toEqual([false, false, true]);
  });

  it('no vote below the ballot that an acceptor has reached [promise-kept]', () => {
    expect(falseConjuncts(stateOf([2, 1, 1], [], [], []), 0, 1, x)).toEqual([
      'ballot-not-below-max-ballot',
    ]);
  });

  it('no second vote in a ballot, even for the same value [one-vote-per-ballot]', () => {
    expect(falseConjuncts(stateOf([1, 1, 0], [vote(1, x)], [], []), 0, 1, x)).toEqual([
      'no-vote-in-ballot',
    ]);
  });

  it('no second value in a ballot, whoever voted for the first [one-value-per-ballot]', () => {
    expect(falseConjuncts(stateOf([1, 1, 0], [vote(1, x)], [], []), 1, 1, y)).toEqual([
      'no-other-value-in-ballot',
    ]);
    expect(falseConjuncts(stateOf([1, 1, 0], [vote(1, x)], [], []), 1, 1, x)).toEqual([]);
  });

  it('no vote before a quorum has reached the ballot [accept-has-quorum]', () => {
    expect(falseConjuncts(stateOf([1, 0, 0], [], [], []), 0, 1, x)).toEqual([
      'some-quorum-shows-it-safe',
    ]);
  });

  it("the quorum's highest vote determines the value [accept-takes-highest-vote]", () => {
    const state = stateOf([3, 3, 2], [vote(1, x)], [vote(2, y)], []);
    expect([falseConjuncts(state, 0, 3, y), falseConjuncts(state, 0, 3, x)]).toEqual([
      [],
      ['some-quorum-shows-it-safe'],
    ]);
  });

  it('ShowsSafeAt implies SafeAt, but not the reverse (all states, A=3 B=3 V=2)', () => {
    let safeButNotShownCount = 0;
    for (const state of exploreReachableStates(voting).states) {
      for (const proposal of [1, 2, 3].flatMap((ballot) => [vote(ballot, x), vote(ballot, y)])) {
        const isShownSafe = voting.quorums.phase1.some((quorum) =>
          showsSafeAt(state, quorum, proposal),
        );
        const isSafe = isSafeAt(voting, state, proposal);
        if (isShownSafe) expect(isSafe).toBe(true);
        if (isSafe && !isShownSafe) safeButNotShownCount++;
      }
    }
    expect(safeButNotShownCount).toBeGreaterThan(0);
  });
});

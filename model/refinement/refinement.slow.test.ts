import { describe, expect, it } from 'vitest';
import { explore } from '../../src/index.js';
import { chosenValues } from '../learner.js';
import { synodWith } from '../mutants/mutant.js';
import { mutantNamed } from '../mutants/mutants.js';
import { safeAt } from '../properties/invariants.js';
import { majorities } from '../quorum.js';
import {
  type Cluster,
  type Synod,
  initialCluster,
  messageHistoryOf,
  successors,
  synod,
} from '../synod.js';
import {
  type MappedStep,
  asConsensus,
  asVoting,
  consensusStep,
  synodStep,
  votingOf,
  votingStep,
} from './refinement.js';
import {
  type Voting,
  type VotingState,
  initialVoting,
  isSafeAt,
  takeVoting,
  votingSuccessors,
} from './voting.js';

type Bounds = readonly [acceptors: number, ballots: number, values: number, states: number];

/**
 * Applies the refinement mapping to every reachable step. Counts the states, the steps that change
 * the abstract state, and the stuttering steps. Stops at the first step that the abstract
 * specification does not allow.
 */
function mapAll<S>(
  initialState: S,
  successorsOf: (state: S) => readonly S[],
  step: (stateBefore: S, stateAfter: S) => MappedStep<unknown>,
): { states: number; step: number; stutters: number; impossible: string[] } {
  const pendingStates = [initialState];
  const seenStates = new Set([JSON.stringify(initialState)]);
  const counts = { step: 0, stutters: 0 };
  for (const state of pendingStates) {
    for (const stateAfter of successorsOf(state)) {
      const mappingResult = step(state, stateAfter);
      if (mappingResult.kind === 'impossible')
        return {
          states: seenStates.size,
          ...counts,
          impossible: mappingResult.why.map(({ conjunct }) => conjunct),
        };
      counts[mappingResult.kind]++;
      if (seenStates.size < seenStates.add(JSON.stringify(stateAfter)).size)
        pendingStates.push(stateAfter);
    }
  }
  return { states: seenStates.size, ...counts, impossible: [] };
}

const mapSynod = (protocol: Synod) =>
  mapAll<Cluster>(
    initialCluster(protocol),
    (state) => successors(protocol, state).map(({ next }) => next),
    (stateBefore, stateAfter) => synodStep(protocol, stateBefore, stateAfter),
  );

describe('Synod refines Voting', () => {
  it.each<Bounds>([
    [1, 3, 2, 275],
    [2, 3, 2, 1501],
    [3, 2, 2, 3921],
  ])('for the reference (A=%i B=%i V=%i: all %i states)', (acceptors, ballots, values, states) => {
    const mappingResult = mapSynod(synod(acceptors, ballots, values));
    expect(mappingResult).toMatchObject({ states, impossible: [] });
    expect(mappingResult.step).toBeGreaterThan(0);
  });

  it.each(['H1', 'H3', 'H4', 'H8', 'H9'])('for the safe variant %s (A=2 B=2 V=2)', (id) => {
    expect(mapSynod(synodWith(mutantNamed(id)!, 2, 2, 2)).impossible).toEqual([]);
  });

  it('except for H6, which safely skips phase 1 in the lowest ballot (A=3 B=2 V=2)', () => {
    expect(mapSynod(synodWith(mutantNamed('H6')!, 3, 2, 2)).impossible).toEqual([
      'some-quorum-shows-it-safe',
    ]);
  });
});

describe('Voting refines Consensus', () => {
  it.each<Bounds>([
    [2, 3, 2, 262],
    [3, 2, 2, 599],
    [3, 3, 2, 6752],
  ])('in every step (A=%i B=%i V=%i: all %i states)', (acceptors, ballots, values, states) => {
    const votingModel: Voting = { ballots, values, quorums: majorities(acceptors) };
    const mappingResult = mapAll<VotingState>(
      initialVoting(votingModel),
      (state) => votingSuccessors(votingModel, state).map(({ next }) => next),
      (stateBefore, stateAfter) => consensusStep(votingModel, stateBefore, stateAfter),
    );
    expect(mappingResult).toMatchObject({ states, impossible: [] });
    expect(mappingResult.step).toBeGreaterThan(0);
  });
});

describe('definitions shared by Synod and Voting (A=2 B=3 V=2, all states)', () => {
  it('SafeAt and chosen agree under the refinement mapping', () => {
    const protocol = synod(2, 3, 2);
    const votingModel = votingOf(protocol);
    const proposals = [1, 2, 3].flatMap((ballot) => [0, 1].map((value) => ({ ballot, value })));
    const definitionsAt = (state: Cluster) => {
      const [messages, above] = [messageHistoryOf(protocol, state), asVoting(state)];
      return {
        here: {
          chosen: chosenValues(messages),
          safe: proposals.filter((proposal) => safeAt(messages, proposal)),
        },
        above: {
          chosen: asConsensus(votingModel, above).chosen,
          safe: proposals.filter((proposal) => isSafeAt(votingModel, above, proposal)),
        },
      };
    };
    const compareAndExpand = (state: Cluster): Cluster[] => {
      const { here, above } = definitionsAt(state);
      expect(here).toEqual(above);
      return successors(protocol, state).map(({ next }) => next);
    };
    const { states } = mapAll<Cluster>(initialCluster(protocol), compareAndExpand, () => ({
      kind: 'stutters',
    }));
    expect(states).toBe(1501);
  });
});

/**
 * Finds the mutant's shortest agreement violation and maps it to Voting and to Consensus. For each
 * of the two specifications, returns the preconditions that fail at the first step it does not
 * allow.
 */
function firstImpossible(id: string, ballots: number): { voting: string[]; consensus: string[] } {
  const protocol = synodWith(mutantNamed(id)!, 3, ballots, 2);
  const run = explore(protocol).properties.find(({ name }) => name === 'Agreement')!.run!;
  const states = [run.start, ...run.transitions.map(({ next }) => next)];
  const firstFailure = (
    step: (stateBefore: Cluster, stateAfter: Cluster) => MappedStep<unknown>,
  ): string[] => {
    const mappingResult = states
      .slice(1)
      .map((stateAfter, index) => step(states[index]!, stateAfter))
      .find(({ kind }) => kind === 'impossible');
    return mappingResult?.kind === 'impossible'
      ? mappingResult.why.map(({ conjunct }) => conjunct)
      : [];
  };
  return {
    voting: firstFailure((stateBefore, stateAfter) => synodStep(protocol, stateBefore, stateAfter)),
    consensus: firstFailure((stateBefore, stateAfter) =>
      consensusStep(votingOf(protocol), asVoting(stateBefore), asVoting(stateAfter)),
    ),
  };
}

describe('a counterexample to agreement contains a step that is impossible in Voting', () => {
  it.each([
    ['A1', 3, 'ballot-not-below-max-ballot', 'promise-reports-highest-vote'],
    ['A2', 2, 'ballot-not-below-max-ballot', 'promise-kept'],
    ['A7', 2, 'some-quorum-shows-it-safe', 'promise-reports-highest-vote'],
    ['P1', 2, 'some-quorum-shows-it-safe', 'accept-takes-highest-vote'],
    ['P9', 2, 'some-quorum-shows-it-safe', 'accept-has-quorum'],
    ['D2', 2, 'some-quorum-shows-it-safe', 'restart-remembers'],
  ])('%s (A=3 B=%i V=2): the step fails the conjunct %s [%s]', (id, ballots, conjunct) => {
    expect(firstImpossible(id, ballots)).toEqual({
      voting: [conjunct],
      consensus: ['nothing-chosen-yet'],
    });
  });

  it('P10 (A=3 B=1 V=2): two values in a ballot [one-value-per-ballot]', () => {
    expect(firstImpossible('P10', 1).voting.at(-1)).toBe('no-other-value-in-ballot');
  });

  it(
    'except for Q3 (A=3 B=2 V=2), whose disjoint quorums break only ' +
      'the mapping to Consensus [quorums-intersect]',
    () => {
      expect(firstImpossible('Q3', 2)).toEqual({ voting: [], consensus: ['nothing-chosen-yet'] });
    },
  );
});

describe('state changes that are not Voting steps (A=2 B=2 V=2)', () => {
  const votingModel: Voting = { ballots: 2, values: 2, quorums: majorities(2) };
  const initialState = initialVoting(votingModel);
  const bothInBallot1: VotingState = { ...initialState, maxBal: [1, 1] };
  const stateAfterVote = takeVoting(bothInBallot1, {
    kind: 'voteFor',
    acceptor: 0,
    ballot: 1,
    value: 0,
  });

  it.each<[string, VotingState, VotingState, string]>([
    ['two acceptors at once', initialState, bothInBallot1, '2 = 1'],
    ['a vote taken back', stateAfterVote, bothInBallot1, '1 = 0'],
    [
      'two votes at once',
      bothInBallot1,
      {
        maxBal: [2, 1],
        votes: [
          [
            { ballot: 1, value: 0 },
            { ballot: 2, value: 0 },
          ],
          [],
        ],
      },
      '2 = 1',
    ],
    ['a ballot given up', bothInBallot1, { ...bothInBallot1, maxBal: [0, 1] }, '0 > 1'],
    [
      'a vote that does not take its acceptor to the ballot',
      bothInBallot1,
      { ...stateAfterVote, maxBal: [2, 1] },
      '2 = 1',
    ],
  ])('rejects %s', (_description, stateBefore, stateAfter, numbers) => {
    const mappingResult = votingStep(votingModel, stateBefore, stateAfter);
    expect(
      mappingResult.kind === 'impossible' && mappingResult.why.map((failure) => failure.numbers),
    ).toEqual([numbers]);
  });

  it('treats an unchanged state as a stuttering step', () => {
    expect(votingStep(votingModel, stateAfterVote, stateAfterVote)).toEqual({ kind: 'stutters' });
  });
});

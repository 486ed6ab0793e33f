import { describe, expect, it } from 'vitest';
import {
  type AcceptorMachine,
  type AcceptorState,
  referenceAcceptor,
} from '../../../model/acceptor.js';
import { fastPaxos } from '../../../model/fast.js';
import type { ProposalContext } from '../../../model/leader.js';
import { chosenValues, distinct } from '../../../model/learner.js';
import {
  BALLOTS_OF_FAST_MUTANTS,
  FAST_MUTANTS,
  fastWith,
} from '../../../model/mutants/fast-mutants.js';
import { propertiesOf } from '../../../model/properties/invariants.js';
import type { StateInvariant } from '../../../model/properties/properties.js';
import { majorities, membersOf, setsOfSize } from '../../../model/quorum.js';
import { type Synod, messageHistoryOf } from '../../../model/synod.js';
import { explore as exploreReference } from '../reference-explorer.js';
import { walk } from '../testing/walk.js';
import { explore } from './engine.js';

const counterexampleLengths = (protocol: Synod): Map<string, number> =>
  new Map(
    explore(protocol, { symmetry: 'none', exhaust: true }).properties.flatMap(({ name, run }) =>
      run === undefined ? [] : [[name, run.transitions.length]],
    ),
  );

/**
 * Builds SimplifiedFastPaxos from the TLA+ examples. It has no phase 1, and its coordinator picks a
 * value from the votes of a fast ballot.
 */
function simplifiedFastPaxos(ballots: number, fastBallots: readonly number[]): Synod {
  const anyValue = 2;
  const fastQuorums = setsOfSize(4, 3);
  const machine: AcceptorMachine<AcceptorState> = {
    ...referenceAcceptor,
    prepare: (state) => ({ state, replies: [] }),
    accept: (state, ballot, value) =>
      value === anyValue ||
      (fastBallots.includes(ballot) &&
        state.vote !== null &&
        (state.vote.value !== value || state.vote.ballot === ballot))
        ? { state, replies: [] }
        : referenceAcceptor.accept(state, ballot, value),
  };
  const mayAccept = ({ ballot, value, heard, proposed }: ProposalContext): boolean => {
    if (fastBallots.includes(ballot)) return value === anyValue;
    if (value === anyValue || proposed.some((otherValue) => otherValue !== value)) return false;
    return fastBallots
      .filter((lowerBallot) => lowerBallot < ballot)
      .some((lowerBallot) =>
        fastQuorums.some((quorum) => {
          const votes = membersOf(quorum).map(
            (acceptor) =>
              heard[acceptor]!.find(({ vote }) => vote!.ballot === lowerBallot)?.vote?.value,
          );
          const repeatedValues = distinct(votes.flatMap((candidate) => candidate ?? [])).filter(
            (candidate) => votes.filter((otherValue) => otherValue === candidate).length > 1,
          );
          return (
            !votes.includes(undefined) &&
            distinct(votes as number[]).length > 1 &&
            (repeatedValues.length > 0 ? repeatedValues.includes(value) : votes.includes(value))
          );
        }),
      );
  };
  return fastPaxos(4, ballots, 2, {
    fast: { ballots: fastBallots, sets: fastQuorums },
    quorums: majorities(4),
    machines: Array.from({ length: 4 }, () => machine),
    // The coordinator receives votes and treats them as promises that report those votes.
    leader: {
      hears: ({ votes }, ballot) => votes.map((vote) => ({ kind: 'promise', ballot, vote })),
      mayAccept: { rule: { formula: '', numbers: () => '', holds: mayAccept } },
    },
  });
}

/**
 * Returns the counterexample length of each violated invariant, from the reference implementation.
 */
const referenceLengths = (protocol: Synod): ReadonlyMap<string, number> =>
  exploreReference(
    protocol,
    propertiesOf(protocol).filter(({ kind }) => kind !== 'possibility'),
  ).shortestLengths;
const PUBLISHED_STATE_COUNTS: readonly (readonly [
  ballots: number,
  fastBallots: readonly number[],
  states: number,
])[] = [
  [2, [1], 1112],
  [3, [1, 3], 23_254],
];

describe('Fast Paxos', () => {
  it.each(PUBLISHED_STATE_COUNTS)(
    'has as many states as the published specification (A=4 V=2, ballots 0..%i)',
    (ballots, fastBallots, publishedCount) => {
      let stateCount = 0;
      // The published TLA+ specification has an extra variable, which is either unset or holds a
      // chosen value. To match its state count, count each state of this model once, plus once per
      // chosen value.
      const countingInvariant: StateInvariant = {
        name: 'count',
        kind: 'state',
        formula: '',
        sentence: '',
        source: '',
        because: () => '',
        holds: (protocol, cluster) =>
          (stateCount += 1 + chosenValues(messageHistoryOf(protocol, cluster)).length) > 0,
      };
      exploreReference(
        simplifiedFastPaxos(ballots, fastBallots),
        [countingInvariant],
        ({ accepts, acceptors }) => JSON.stringify([accepts, acceptors]),
      );
      expect(stateCount).toBe(publishedCount);
    },
  );

  it.each([
    [3, 2, 2],
    [4, 1, 2],
    [2, 2, 2],
  ] as const)(
    'is safe, and the engine agrees with the reference implementation (A=%i B=%i V=%i)',
    (acceptors, ballots, values) => {
      const protocol = fastPaxos(acceptors, ballots, values);
      expect(explore(protocol, { symmetry: 'none' })).toMatchObject({
        verdict: 'conforms',
        distinct: exploreReference(protocol, []).distinct,
      });
      expect(referenceLengths(protocol).size).toBe(0);
      expect(
        walk(protocol, { runs: 50, depth: 60, seed: 1 }).properties.some(
          ({ holds }) => holds === false,
        ),
      ).toBe(false);
    },
  );

  it('is safe when a leader sees several values, one of which may be chosen (A=4 B=2 V=2)', () => {
    expect(explore(fastPaxos(4, 2, 2)).verdict).toBe('conforms');
  });

  it('is safe with a classic ballot between two fast ballots', () => {
    expect(
      explore(fastPaxos(3, 3, 2, { fast: { ballots: [1, 3], sets: setsOfSize(3, 3) } })).verdict,
    ).toBe('conforms');
  });

  it.each([
    ['F1', 13],
    ['F2', 17],
    ['F3', 11],
  ] as const)(
    '%s violates agreement after %i actions, and the reference implementation agrees at A=2',
    (id, length) => {
      const mutant = FAST_MUTANTS.find((candidate) => candidate.id === id)!;
      const protocolWithAcceptors = (acceptors: number): Synod =>
        fastWith(mutant, acceptors, BALLOTS_OF_FAST_MUTANTS, 2);
      expect(counterexampleLengths(protocolWithAcceptors(mutant.acceptors)).get('Agreement')).toBe(
        length,
      );
      const smallProtocol = protocolWithAcceptors(2);
      expect(counterexampleLengths(smallProtocol)).toEqual(referenceLengths(smallProtocol));
    },
  );

  it('chooses two values after 8 actions if two of four acceptors are a fast quorum', () => {
    expect(
      counterexampleLengths(
        fastPaxos(4, 1, 2, { fast: { ballots: [1], sets: setsOfSize(4, 2) } }),
      ).get('Agreement'),
    ).toBe(8);
  });
});

import { describe, expect, it } from 'vitest';
import type { AcceptorMachine, AcceptorState } from '../../model/acceptor.js';
import { referenceAcceptor } from '../../model/acceptor.js';
import { fastPaxos } from '../../model/fast.js';
import type { ProposalContext } from '../../model/leader.js';
import { chosenValues, distinct } from '../../model/learner.js';
import {
  BALLOTS_OF_FAST_MUTANTS,
  FAST_MUTANTS,
  fastWith,
} from '../../model/mutants/fast-mutants.js';
import { propertiesOf } from '../../model/properties/invariants.js';
import type { StateInvariant } from '../../model/properties/properties.js';
import { majorities, membersOf, setsOfSize } from '../../model/quorum.js';
import type { Synod } from '../../model/synod.js';
import { saidIn } from '../../model/synod.js';
import { explore } from './engine.js';
import { walk } from './random-walk.js';
import { explore as toy } from './toy.js';

const lengthsIn = (protocol: Synod): Map<string, number> =>
  new Map(
    explore(protocol, { symmetry: 'none', exhaust: true }).properties.flatMap(({ name, run }) =>
      run === undefined ? [] : [[name, run.transitions.length]],
    ),
  );

/** SimplifiedFastPaxos of the TLA+ examples: no phase 1, and a coordinator that goes by the votes of a fast ballot. */
function simplified(ballots: number, fast: readonly number[]): Synod {
  const any = 2;
  const sets = setsOfSize(4, 3);
  const machine: AcceptorMachine<AcceptorState> = {
    ...referenceAcceptor,
    prepare: (state) => ({ state, replies: [] }),
    accept: (state, ballot, value) =>
      value === any ||
      (fast.includes(ballot) &&
        state.vote !== null &&
        (state.vote.value !== value || state.vote.ballot === ballot))
        ? { state, replies: [] }
        : referenceAcceptor.accept(state, ballot, value),
  };
  const mayAccept = ({ ballot, value, heard, proposed }: ProposalContext): boolean => {
    if (fast.includes(ballot)) return value === any;
    if (value === any || proposed.some((other) => other !== value)) return false;
    return fast
      .filter((lower) => lower < ballot)
      .some((lower) =>
        sets.some((quorum) => {
          const votes = membersOf(quorum).map(
            (a) => heard[a]!.find(({ vote }) => vote!.ballot === lower)?.vote?.value,
          );
          const frequent = distinct(votes.flatMap((one) => one ?? [])).filter(
            (one) => votes.filter((other) => other === one).length > 1,
          );
          return (
            !votes.includes(undefined) &&
            distinct(votes as number[]).length > 1 &&
            (frequent.length > 0 ? frequent.includes(value) : votes.includes(value))
          );
        }),
      );
  };
  return fastPaxos(4, ballots, 2, {
    fast: { ballots: fast, sets },
    quorums: majorities(4),
    machines: Array.from({ length: 4 }, () => machine),
    // It hears votes, and takes them for promises that report them.
    leader: {
      hears: ({ votes }, ballot) => votes.map((vote) => ({ kind: 'promise', ballot, vote })),
      mayAccept: { rule: { formula: '', numbers: () => '', holds: mayAccept } },
    },
  });
}

/** What breaks, and after how many actions, by the slow twin. */
const slowLengths = (protocol: Synod): ReadonlyMap<string, number> =>
  toy(
    protocol,
    propertiesOf(protocol).filter(({ kind }) => kind !== 'possibility'),
  ).shortest;

const SLOW = process.env.PAXCHECK_SLOW !== undefined;
const PUBLISHED: readonly (readonly [ballots: number, fast: readonly number[], states: number])[] =
  [
    [2, [1], 1112],
    [3, [1, 3], 23_254],
  ];

describe('fast ballots', () => {
  it.each(PUBLISHED.filter(([ballots]) => SLOW || ballots === 2))(
    'as many states as the published specification has (A=4 V=2, ballots 0..%i)',
    (ballots, fast, published) => {
      let counted = 0;
      // It has a variable more, which stays as it was or becomes what is chosen.
      const counting: StateInvariant = {
        name: 'count',
        kind: 'state',
        formula: '',
        sentence: '',
        source: '',
        because: () => '',
        holds: (protocol, cluster) =>
          (counted += 1 + chosenValues(saidIn(protocol, cluster)).length) > 0,
      };
      toy(simplified(ballots, fast), [counting], ({ accepts, acceptors }) =>
        JSON.stringify([accepts, acceptors]),
      );
      expect(counted).toBe(published);
    },
  );

  it.each(
    SLOW
      ? ([
          [3, 2, 2],
          [4, 1, 2],
          [2, 2, 2],
        ] as const)
      : ([
          [4, 1, 2],
          [2, 2, 2],
        ] as const),
  )(
    'are safe, and the packed engine finds what the toy does (A=%i B=%i V=%i)',
    (acceptors, ballots, values) => {
      const protocol = fastPaxos(acceptors, ballots, values);
      expect(explore(protocol, { symmetry: 'none' })).toMatchObject({
        verdict: 'conforms',
        distinct: toy(protocol, []).distinct,
      });
      expect(slowLengths(protocol).size).toBe(0);
      expect(
        walk(protocol, { runs: 50, depth: 60, seed: 1 }).properties.some(
          ({ holds }) => holds === false,
        ),
      ).toBe(false);
    },
  );

  it('are safe where a leader hears several values, one of which may be chosen (A=4 B=2 V=2)', () => {
    expect(explore(fastPaxos(4, 2, 2)).verdict).toBe('conforms');
  });

  it('two of them, and another between them', () => {
    expect(
      explore(fastPaxos(3, 3, 2, { fast: { ballots: [1, 3], sets: setsOfSize(3, 3) } })).verdict,
    ).toBe('conforms');
  });

  it.each([
    ['F1', 13],
    ['F2', 17],
    ['F3', 11],
  ] as const)('%s loses agreement after %i actions, in the toy, too', (id, length) => {
    const mutant = FAST_MUTANTS.find((one) => one.id === id)!;
    const inSize = (acceptors: number): Synod =>
      fastWith(mutant, acceptors, BALLOTS_OF_FAST_MUTANTS, 2);
    expect(lengthsIn(inSize(mutant.acceptors)).get('Agreement')).toBe(length);
    const small = inSize(2);
    expect(lengthsIn(small)).toEqual(slowLengths(small));
  });

  it('half of four acceptors as a fast quorum: two values after 8 actions', () => {
    expect(
      lengthsIn(fastPaxos(4, 1, 2, { fast: { ballots: [1], sets: setsOfSize(4, 2) } })).get(
        'Agreement',
      ),
    ).toBe(8);
  });
});

/** The claims of S10 in spec/synod.md. Two ballots of the model stand for one shared ballot. */

import { expect, it } from 'vitest';
import { exceptWhen } from '../../../model/leader.js';
import { synodWith, type Mutant } from '../../../model/mutants/mutant.js';
import { SHARED_BALLOT_VARIANTS, sharedNumberOf } from '../../../model/mutants/shared-ballots.js';
import { propertyNamed } from '../../../model/properties/invariants.js';
import { flexible } from '../../../model/quorum.js';
import { endingPhase1Early } from '../../../model/rules/report-rules.js';
import { sampleOf } from '../../testing/sample.js';
import { explore } from './engine.js';

const [SAFE, PROMISES_AGAIN] = SHARED_BALLOT_VARIANTS as [Mutant, Mutant];

const verdictOf = (variant: Mutant, ballots: number): string =>
  explore(synodWith(variant, 3, ballots, 2), {
    properties: [propertyNamed('Agreement')!],
    until: ['Agreement'],
  }).verdict;

it('shared ballots preserve agreement (A=3 B=4 V=2)', { tags: 'long' }, () =>
  expect(verdictOf(SAFE, 4)).toBe('conforms'),
);

it.each<[string, Partial<Mutant>]>(
  sampleOf(1, [
    ['an acceptor promises it again', PROMISES_AGAIN],
    ['its phase 1 quorums are disjoint', { quorums: () => flexible(3, 1, 3) }],
    [
      'it is the lowest and needs no quorum',
      { leader: exceptWhen(SAFE.leader!, ['accept-has-quorum'], () => true) },
    ],
  ]),
)('a shared ballot is unsafe if %s (A=3 B=2 V=2)', (_, change) =>
  expect(verdictOf({ ...SAFE, ...change }, 2)).toBe('unsafe'),
);

it(
  'one report of the previous ballot cannot elect a leader (A=3 B=4 V=2)',
  { tags: 'long' },
  () => {
    const leader = endingPhase1Early(
      SAFE.leader!,
      ({ ballot, vote }) =>
        vote !== null && sharedNumberOf(vote.ballot) === sharedNumberOf(ballot) - 1,
    );
    expect(verdictOf({ ...SAFE, leader }, 4)).toBe('unsafe');
  },
);

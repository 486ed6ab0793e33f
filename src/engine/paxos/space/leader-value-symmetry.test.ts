import { describe, expect, it } from 'vitest';
import { type Leader, promisesForBallot, referenceLeader } from '../../../../model/leader.js';
import { registerLeader } from '../../../../model/register.js';
import { type Synod, synod } from '../../../../model/synod.js';
import { sampleOf } from '../../../testing/sample.js';
import { explore as exploreReference } from '../../reference-explorer.js';
import { explore } from '../engine.js';
import { VALUE_SYMMETRIC_LEADERS, verifyValueSymmetry } from './leader-value-symmetry.js';
import { buildStateSpace } from './space.js';

const isValueSymmetric = (protocol: Synod): boolean =>
  verifyValueSymmetry(protocol, buildStateSpace(protocol, 'none', []).tables);
const { mayAccept } = referenceLeader;
/** A leader that proposes value 0 only in ballot 1. */
const valueBiasedLeader: Leader = {
  ...referenceLeader,
  mayAccept: {
    ...mayAccept,
    'not-to-my-taste': {
      formula: '',
      holds: ({ value, ballot }) => value !== 0 || ballot === 1,
      numbers: () => '',
    },
  },
};
/** A leader that ignores promises that report value 0. */
const voteIgnoringLeader: Leader = {
  ...referenceLeader,
  hears: (history, ballot) =>
    promisesForBallot(history, ballot).filter(({ vote }) => vote?.value !== 0),
};

describe('value symmetry of leaders', () => {
  it.each(
    sampleOf(
      4,
      [...VALUE_SYMMETRIC_LEADERS].map((leader, index) => [index, leader] as const),
    ),
  )('holds for catalogue leader %i (A=2 B=2 V=2)', (_index, leader) => {
    expect(isValueSymmetric(synod(2, 2, 2, { leader }))).toBe(true);
  });

  it.each([
    ['picky', valueBiasedLeader],
    ['deaf', voteIgnoringLeader],
    ['of a register', registerLeader],
  ] as const)('fails for an asymmetric leader: %s (A=2 B=2 V=2)', (_name, leader) => {
    expect(isValueSymmetric(synod(2, 2, 2, { leader }))).toBe(false);
  });

  it.each(
    sampleOf(1, [
      ['picky', valueBiasedLeader],
      ['deaf', voteIgnoringLeader],
    ] as const),
  )(
    'is not used for an asymmetric leader, and results match the reference implementation: %s (A=2 B=2 V=2)',
    (_name, leader) => {
      const protocol = synod(2, 2, 2, { leader });
      const { merged, properties } = explore(protocol, { exhaust: true });
      const counterexampleLengths = new Map(
        properties.flatMap(({ name, run }) =>
          run === undefined ? [] : [[name, run.transitions.length] as const],
        ),
      );
      const { shortestLengths } = exploreReference(protocol);
      expect([merged.values, counterexampleLengths]).toEqual([
        false,
        new Map([...shortestLengths].filter(([name]) => name !== 'CanChoose')),
      ]);
    },
  );

  it('is verified and used for a symmetric custom leader (A=3 B=3 V=2)', () => {
    expect(
      explore(synod(3, 3, 2, { leader: { ...referenceLeader } }), { maxStates: 1000 }).merged,
    ).toEqual({ acceptors: true, values: true });
  });
});

import { describe, expect, it } from 'vitest';
import type { Leader } from '../../../model/leader.js';
import { hearsOwnBallot, referenceLeader } from '../../../model/leader.js';
import { registerLeader } from '../../../model/register.js';
import type { Synod } from '../../../model/synod.js';
import { synod } from '../../../model/synod.js';
import { explore } from '../engine.js';
import { explore as toy } from '../toy.js';
import { SEEN_TO, isAlike } from './leader-names.js';
import { spaceOf } from './space.js';

const isAlikeIn = (protocol: Synod): boolean =>
  isAlike(protocol, spaceOf(protocol, 'none', []).tables);
const { mayAccept } = referenceLeader;
/** Proposes the first value in ballot 1 only. */
const picky: Leader = {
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
/** Does not hear of the first value. */
const deaf: Leader = {
  ...referenceLeader,
  hears: (said, ballot) => hearsOwnBallot(said, ballot).filter(({ vote }) => vote?.value !== 0),
};

describe('whether leaders treat values alike', () => {
  it.each([...SEEN_TO].map((leader, index) => [index, leader] as const))(
    'those of the catalogue do: %i (A=2 B=2 V=2)',
    (_index, leader) => {
      expect(isAlikeIn(synod(2, 2, 2, { leader }))).toBe(true);
    },
  );

  it.each([
    ['picky', picky],
    ['deaf', deaf],
    ['of a register', registerLeader],
  ] as const)('one that is %s does not (A=2 B=2 V=2)', (_name, leader) => {
    expect(isAlikeIn(synod(2, 2, 2, { leader }))).toBe(false);
  });

  it.each([
    ['picky', picky],
    ['deaf', deaf],
  ] as const)(
    'where they do not, states that differ in values are not merged, and the answers are those of the toy: %s (A=2 B=2 V=2)',
    (_name, leader) => {
      const protocol = synod(2, 2, 2, { leader });
      const { merged, properties } = explore(protocol, { exhaust: true });
      const found = new Map(
        properties.flatMap(({ name, run }) =>
          run === undefined ? [] : [[name, run.transitions.length] as const],
        ),
      );
      const { shortest } = toy(protocol);
      expect([merged.values, found]).toEqual([
        false,
        new Map([...shortest].filter(([name]) => name !== 'CanChoose')),
      ]);
    },
  );

  it("one of somebody's own is asked, and values are merged (A=3 B=3 V=2)", () => {
    expect(
      explore(synod(3, 3, 2, { leader: { ...referenceLeader } }), { maxStates: 1000 }).merged,
    ).toEqual({ acceptors: true, values: true });
  });
});

import { describe, expect, it } from 'vitest';
import type { Leader, ProposalContext } from '../../../model/leader.js';
import { referenceLeader } from '../../../model/leader.js';
import { clusterOf, explore } from '../../index.js';
import { explore as exploreAll } from '../engine.js';
import { mutantsOf, protocolOf } from '../recipe.js';
import { explore as toy } from '../toy.js';
import { doubted } from './leader-favourites.js';

const { mayAccept } = referenceLeader;
const quorum = mayAccept['accept-has-quorum']!;
const trustingIf = (isEnough: (context: ProposalContext) => boolean): Leader => ({
  ...referenceLeader,
  mayAccept: {
    ...mayAccept,
    'accept-has-quorum': {
      ...quorum,
      holds: (context) => quorum.holds(context) || isEnough(context),
    },
  },
});
/** The promise of this acceptor is enough for it. */
const trusting = (acceptor: number): Leader =>
  trustingIf(({ heard }) => heard[acceptor]!.length > 0);

describe('leaders that tell acceptors apart', () => {
  it('are unsafe whomever they trust, in as many states as the toy has (A=3 B=2 V=2)', () => {
    const { distinct } = toy(clusterOf({ ballots: 2, leader: trusting(0) }), []);
    for (const acceptor of [0, 1, 2]) {
      const cluster = clusterOf({ ballots: 2, leader: trusting(acceptor) });
      expect(explore(cluster)).toMatchObject({ verdict: 'unsafe', merged: { acceptors: false } });
      expect(explore(cluster, { symmetry: 'none', exhaust: true })).toMatchObject({
        verdict: 'unsafe',
        distinct,
      });
    }
  });

  it.each([0, 1])('also if only a vote for value %i shows it (A=3 B=2 V=2)', (value) => {
    const leader = trustingIf(({ heard }) => heard[0]!.some(({ vote }) => vote?.value === value));
    expect(explore(clusterOf({ ballots: 2, leader }))).toMatchObject({ verdict: 'unsafe' });
  });

  it("one of somebody's own that does not is explored as the reference is (A=3 B=3 V=2)", () => {
    expect(explore(clusterOf({ leader: trustingIf(() => false) }))).toMatchObject({
      distinct: 17_153,
      merged: { acceptors: true },
    });
  });

  it.each([undefined, 'register', 'multi', 'fast'] as const)(
    'there is none in the catalogue: %s (A=3 B=2 V=2)',
    (protocol) => {
      const recipe = {
        acceptors: 3,
        ballots: 2,
        values: 2,
        slots: 2,
        ...(protocol && { protocol }),
      };
      const byLeader = new Map(
        [recipe, ...mutantsOf(protocol).map(({ id }) => ({ ...recipe, mutant: id }))]
          .reverse()
          .map((one) => [protocolOf(one).leader, one]),
      );
      for (const one of byLeader.values())
        expect(
          () =>
            exploreAll(doubted(protocolOf(one)), {
              properties: [],
              exhaust: true,
              maxStates: 20_000,
            }),
          JSON.stringify(one),
        ).not.toThrow();
    },
  );
});

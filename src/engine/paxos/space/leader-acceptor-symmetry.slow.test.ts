import { describe, expect, it } from 'vitest';
import { type Leader, type ProposalContext, referenceLeader } from '../../../../model/leader.js';
import { clusterOf, explore } from '../../../index.js';
import { explore as exploreReference } from '../../reference-explorer.js';
import { explore as exploreAll } from '../engine.js';
import { mutantsOf, buildProtocol } from '../model-config.js';
import { withSymmetryCheck } from './leader-acceptor-symmetry.js';

const { mayAccept } = referenceLeader;
const quorumConjunct = mayAccept['accept-has-quorum']!;
const leaderTrustingIf = (hasEnoughPromises: (context: ProposalContext) => boolean): Leader => ({
  ...referenceLeader,
  mayAccept: {
    ...mayAccept,
    'accept-has-quorum': {
      ...quorumConjunct,
      holds: (context) => quorumConjunct.holds(context) || hasEnoughPromises(context),
    },
  },
});
/** Returns a leader that treats a promise from this acceptor alone as a quorum. */
const leaderTrusting = (acceptor: number): Leader =>
  leaderTrustingIf(({ heard }) => heard[acceptor]!.length > 0);

describe('leaders that distinguish acceptors', () => {
  it("are unsafe whichever acceptor they trust, with the reference implementation's state count (A=3 B=2 V=2)", () => {
    const { distinct } = exploreReference(clusterOf({ ballots: 2, leader: leaderTrusting(0) }), []);
    for (const acceptor of [0, 1, 2]) {
      const cluster = clusterOf({ ballots: 2, leader: leaderTrusting(acceptor) });
      expect(explore(cluster)).toMatchObject({ verdict: 'unsafe', merged: { acceptors: false } });
      expect(explore(cluster, { symmetry: 'none', exhaust: true })).toMatchObject({
        verdict: 'unsafe',
        distinct,
      });
    }
  });

  it.each([0, 1])(
    'are detected even if only a vote for value %i reveals the asymmetry (A=3 B=2 V=2)',
    (value) => {
      const leader = leaderTrustingIf(({ heard }) =>
        heard[0]!.some(({ vote }) => vote?.value === value),
      );
      expect(explore(clusterOf({ ballots: 2, leader }))).toMatchObject({ verdict: 'unsafe' });
    },
  );

  it('do not include a symmetric custom leader, which keeps acceptor symmetry (A=3 B=3 V=2)', () => {
    expect(explore(clusterOf({ leader: leaderTrustingIf(() => false) }))).toMatchObject({
      distinct: 17_153,
      merged: { acceptors: true },
    });
  });

  it.each([undefined, 'register', 'multi', 'fast'] as const)(
    'do not occur in the mutant catalogue: %s (A=3 B=2 V=2)',
    (protocol) => {
      const baseConfig = {
        acceptors: 3,
        ballots: 2,
        values: 2,
        slots: 2,
        ...(protocol && { protocol }),
      };
      const configByLeader = new Map(
        [baseConfig, ...mutantsOf(protocol).map(({ id }) => ({ ...baseConfig, mutant: id }))]
          .reverse()
          .map((config) => [buildProtocol(config).leader, config]),
      );
      for (const config of configByLeader.values())
        expect(
          () =>
            exploreAll(withSymmetryCheck(buildProtocol(config)), {
              properties: [],
              exhaust: true,
              maxStates: 20_000,
            }),
          JSON.stringify(config),
        ).not.toThrow();
    },
  );
});

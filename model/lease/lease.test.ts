import { describe, expect, it } from 'vitest';
import { exploreProtocol } from '../../src/engine/general/protocol.js';
import { type Leases, leaseProtocol } from './lease.js';
import { LEASE_MUTANTS } from './mutants.js';

const leases = (time: number, slots: number): Leases => ({
  term: 3,
  drift: 1,
  bounds: { time, slots },
});

describe('reads under a lease', () => {
  it(
    'are fresh under bounded drift, across two leases with decisions ' +
      'between them (term 3, drift 1, time 7, 2 slots)',
    { tags: 'long' },
    () => {
      expect(exploreProtocol(leaseProtocol(leases(7, 2)))).toMatchObject({
        verdict: 'conforms',
        complete: true,
      });
    },
  );

  // Acquiring a lease takes the actions `ask`, `grant` and `hear`. A stale read then takes `decide`
  // and `read`. Because clocks drift, a 3-tick grant can expire after 2 ticks of the lease holder's
  // clock.
  it.each([
    ['a majority decides while the lease runs', ['ask', 'grant', 'hear', 'decide', 'read']],
    [
      'the lease is counted from the answer, not from the request',
      ['ask', 'grant', 'hear', 'tick', 'tick', 'decide', 'read'],
    ],
    ['drift is ignored', ['ask', 'grant', 'hear', 'tick', 'tick', 'decide', 'read']],
    ['the grant is forgotten in a restart', ['ask', 'grant', 'hear', 'restart', 'decide', 'read']],
  ] as const)('are stale if %s, after %j', { tags: 'long' }, (mutant, kinds) => {
    const { verdict, properties } = exploreProtocol(
      leaseProtocol(leases(3, 1), LEASE_MUTANTS[mutant]),
      { exhaust: true },
    );
    const run = properties.find(({ name }) => name === 'ReadsAreFresh')!.run!;
    expect(verdict).toBe('unsafe');
    expect(run.transitions.map(({ action }) => action.kind).sort()).toEqual([...kinds].sort());
  });

  it('are fresh without a drift margin if clocks do not drift', () => {
    expect(
      exploreProtocol(
        leaseProtocol({ ...leases(7, 1), drift: 0 }, LEASE_MUTANTS['drift is ignored']),
      ).verdict,
    ).toBe('conforms');
  });
});

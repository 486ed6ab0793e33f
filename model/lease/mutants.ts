/** Lease mutants, each of which replaces one rule of the reference. */

import type { LeaseRules } from './lease.js';

export const LEASE_MUTANTS = {
  /**
   * Ceph's monitors had this bug before pull request 1478: two nodes decided while the third kept
   * serving reads from stale state.
   */
  'a majority decides while the lease runs': { mayDecide: {} },
  'the lease is counted from the answer, not from the request': {
    readsUntil: ({ term, drift }, _requestedAt, now) => now + term - drift,
  },
  'drift is ignored': { readsUntil: ({ term }, requestedAt) => requestedAt + term },
  'the grant is forgotten in a restart': { afterRestart: (_leases, now) => now },
} as const satisfies Readonly<Record<string, Partial<LeaseRules>>>;

/** How reads under a lease go wrong: the reference with one decision made differently. */
import type { LeaseRules } from './lease.js';

export const LEASE_MUTANTS = {
  /** Ceph's monitors, before pull request 1478: the third node still answers reads, from an old state. */
  'a majority decides while the lease runs': { mayDecide: {} },
  'the lease is counted from the answer, not from the request': {
    readsUntil: ({ term, drift }, _asked, now) => now + term - drift,
  },
  'drift is ignored': { readsUntil: ({ term }, asked) => asked + term },
  'the grant is forgotten in a restart': { afterRestart: (_leases, now) => now },
} as const satisfies Readonly<Record<string, Partial<LeaseRules>>>;

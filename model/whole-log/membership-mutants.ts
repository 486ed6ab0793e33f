/** Bugs in membership changes. Each disables one rule and is named after that rule's id. */

import type { MembershipBounds } from './membership-cluster.js';

export interface MembershipMutant {
  readonly id: string;
  readonly title: string;
  /** The bounds and options that expose the bug. */
  readonly bounds: MembershipBounds;
}

const mutant = (
  id: string,
  title: string,
  bounds: Omit<MembershipBounds, 'without'>,
): MembershipMutant => ({ id, title, bounds: { ...bounds, without: id } });

export const MEMBERSHIP_MUTANTS: readonly MembershipMutant[] = [
  mutant(
    'one-change-at-a-time',
    'the leader appends a membership change before the previous one is committed',
    { activation: 'append', changes: 'single', acceptors: 3, ballots: 2, length: 3 },
  ),
  mutant(
    'commit-before-change',
    'a new leader changes the members before it commits in its own ballot (the 2015 Raft bug)',
    { activation: 'append', changes: 'single', acceptors: 4, ballots: 3, length: 2 },
  ),
  mutant(
    'configurations-intersect',
    'the leader changes several voters at once without a joint configuration',
    { activation: 'append', changes: 'any', acceptors: 3, ballots: 2, length: 2 },
  ),
  mutant(
    'configuration-is-current',
    'a node leads although it has not applied a committed membership change',
    { activation: 'commit', changes: 'single', acceptors: 3, ballots: 2, length: 3 },
  ),
  mutant('stop-sign-is-last', 'the leader keeps appending entries after a stop-sign', {
    activation: 'stop-sign',
    changes: 'any',
    acceptors: 3,
    ballots: 2,
    length: 2,
  }),
  mutant(
    'activation-is-due',
    'a node starts the next configuration before its stop-sign is chosen',
    {
      activation: 'stop-sign',
      changes: 'any',
      acceptors: 3,
      ballots: 3,
      length: 1,
    },
  ),
];

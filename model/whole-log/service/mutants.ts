/** Mutants of the models of snapshots and reads. Each changes one decision and violates one rule. */

import type { ReadParts } from './reads.js';
import type { SnapshotParts } from './snapshots.js';

export interface WholeServiceMutant {
  readonly id: string;
  readonly role: 'acceptor' | 'leader';
  readonly title: string;
  readonly rule: string;
  /** The ballots and the log length that expose the bug with three acceptors. */
  readonly ballots: number;
  readonly length: number;
  readonly parts: Partial<SnapshotParts & ReadParts>;
}

const SNAPSHOT_MUTANTS: readonly WholeServiceMutant[] = [
  {
    id: 'snapshot-unchosen',
    role: 'leader',
    title: 'a snapshot after a commit covers the whole log, including unchosen entries',
    rule: 'snapshot-is-chosen',
    ballots: 1,
    length: 2,
    parts: { coverableLength: ({ decided, length }) => (decided > 0 ? length : 0) },
  },
  {
    id: 'snapshot-mislabelled',
    role: 'leader',
    title: 'the state machine runs on during a snapshot, so the state includes later entries',
    rule: 'snapshots-agree',
    ballots: 1,
    length: 2,
    parts: { appliedLength: (_upto, { decided }) => decided },
  },
  {
    id: 'snapshot-drops-log',
    role: 'acceptor',
    title: 'a late snapshot replaces the whole log, including later acknowledged entries',
    rule: 'snapshot-keeps-log',
    ballots: 2,
    length: 2,
    parts: { installGuard: {} },
  },
  {
    id: 'trim-unchosen',
    role: 'acceptor',
    title: 'the acceptor trims entries that it has stored but that are not yet chosen',
    rule: 'trim-is-chosen',
    ballots: 1,
    length: 1,
    parts: { trimmableLength: ({ length }) => length },
  },
];

const READ_MUTANTS: readonly WholeServiceMutant[] = [
  {
    id: 'read-at-new-leader',
    role: 'leader',
    title: 'a new leader answers a read before it has committed in its own ballot',
    rule: 'read-is-fresh',
    ballots: 2,
    length: 1,
    parts: { mayAnswer: ({ isConfirmed }) => isConfirmed },
  },
  {
    id: 'read-at-deposed-leader',
    role: 'leader',
    title: 'a leader answers a read without asking a quorum whether it still leads',
    rule: 'read-is-fresh',
    ballots: 2,
    length: 2,
    parts: { mayAnswer: ({ committed }) => committed > 0 },
  },
  {
    id: 'read-unchosen',
    role: 'leader',
    title: 'a read reflects entries that are appended but not yet chosen',
    rule: 'snapshot-is-chosen',
    ballots: 1,
    length: 2,
    parts: { readPosition: ({ length }) => length },
  },
];

export const WHOLE_SERVICE_MUTANTS = { snapshots: SNAPSHOT_MUTANTS, reads: READ_MUTANTS };

import { expect, it } from 'vitest';
import { exploreProtocol } from '../../../src/engine/general/protocol.js';
import type { WholeBounds } from '../cluster.js';
import { WHOLE_SERVICE_MUTANTS } from './mutants.js';
import { type FeatureName, wholeService } from './service.js';
import type { WholeServiceState } from './state.js';

it.each<[FeatureName, WholeBounds['stamp'], length: number]>([
  ['snapshots', 'entry', 2],
  ['snapshots', 'history', 1],
  ['reads', 'entry', 2],
  ['reads', 'history', 1],
])('the model of %s has every property (A=3 B=2, %s, length %i)', (feature, stamp, length) => {
  const { verdict, complete, properties } = exploreProtocol(
    wholeService(feature, { stamp, acceptors: 3, ballots: 2, length }),
  );
  expect([verdict, complete]).toEqual(['conforms', true]);
  expect(properties.filter(({ holds }) => holds !== true)).toEqual([]);
});

/** Two promises, and the step that takes office. */
const ELECTION = 3;
/** The votes, or the confirmations, of two of the three acceptors. */
const QUORUM = 2;
const COMMIT = 1 + QUORUM;

const SHORTEST: Readonly<Record<string, readonly [property: string, steps: number]>> = {
  // Commit, append again, and take the snapshot.
  'snapshot-unchosen': ['SnapshotIsChosen', ELECTION + COMMIT + 2],
  // Append twice. One acceptor votes for both entries and another for each in turn, and a snapshot
  // of entry 1 follows each of its votes.
  'snapshot-mislabelled': ['SnapshotsAgree', ELECTION + 2 + 1 + 2 * 2],
  // Commit two entries at once, trim them at one voter, and take and install a snapshot of entry 1
  // at the other. The next leader appends, and the first voter votes for that entry.
  'snapshot-drops-log': ['CompactedEntriesStay', ELECTION + 1 + COMMIT + 3 + ELECTION + 2],
  // Append, vote and trim.
  'trim-unchosen': ['TrimIsChosen', ELECTION + 3],
  // After a commit and its reply, the next leader begins, confirms and answers a read.
  'read-at-new-leader': ['ReadIsFresh', ELECTION + COMMIT + 1 + ELECTION + QUORUM + 2],
  // Both leaders commit, the second replies, and the first begins and answers a read.
  'read-at-deposed-leader': ['ReadIsFresh', 2 * (ELECTION + COMMIT) + 3],
  // Commit, append again, and begin, confirm and answer a read.
  'read-unchosen': ['ReadIsChosen', ELECTION + COMMIT + 1 + QUORUM + 2],
};

const FEATURES: readonly FeatureName[] = ['snapshots', 'reads'];

it.each(
  FEATURES.flatMap((feature) =>
    WHOLE_SERVICE_MUTANTS[feature].map((mutant) => ({ feature, ...mutant })),
  ),
)(
  'mutant $id has the counterexample worked out by hand',
  ({ feature, id, ballots, length, parts }) => {
    const { properties } = exploreProtocol(
      wholeService(feature, { stamp: 'entry', acceptors: 3, ballots, length }, parts),
    );
    const violated = properties.find(({ holds }) => holds === false)!;
    expect([violated.name, violated.run!.transitions.length]).toEqual(SHORTEST[id]);
  },
);

it.each(FEATURES)('the acceptors are interchangeable in the model of %s', (feature) => {
  const protocol = wholeService(feature, { stamp: 'entry', acceptors: 3, ballots: 2, length: 1 });
  // The model checker verifies the symmetry of a copy that has another `next` function.
  const copy = { ...protocol, next: (state: WholeServiceState) => protocol.next(state) };
  expect(exploreProtocol(copy)).toMatchObject({ symmetry: 'verified', complete: true });
});

// `npm run compare -- --only mutants` scores how soon a search finds the unsafe mutants.

import { beforeAll, expect, test } from 'vitest';
import type { RunKind } from '../../../../src/drive/cluster/simulation/run-id.js';
import { expectPinnedBug } from '../../../../src/drive/cluster/testing/pinned-bugs.js';
import {
  type ClusterModule,
  driveClusterModule,
  DriverError,
} from '../../../../src/drive/drive.js';
import { KNOWN_UNSAFE } from './known-unsafe.js';
import { type MutatedSubject, mutateNode, NODE_SUBJECTS } from './subjects.js';

const SHORT_SEARCH = { runs: 100, schedules: 20, shrinkRuns: 0 };

const nodes: Record<string, MutatedSubject<ClusterModule>> = {};
beforeAll(async () => {
  for (const name of NODE_SUBJECTS) nodes[name] = await mutateNode(name);
});

function mutantOf(name: string, change: string): ClusterModule {
  const { mutants, load } = nodes[name]!;
  const mutant = mutants.find(({ description }) => description.endsWith(change));
  expect(mutant).toBeDefined();
  return load(mutant);
}

test.each(NODE_SUBJECTS)('%s conforms without a mutation', async (name) => {
  const { verdict } = await driveClusterModule(nodes[name]!.load(), name, SHORT_SEARCH);
  expect(verdict).toBe('conforms');
});

test.each(NODE_SUBJECTS)('the list of unsafe mutants fits the source of %s', (name) => {
  expect(nodes[name]!.mutants).toHaveLength(KNOWN_UNSAFE[name]!.mutantCount);
});

test('a candidate that counts no votes is stuck', async () => {
  const module = mutantOf('raft-node', '`{voters.add(from);}` -> `{}`');
  const { findings } = await driveClusterModule(module, 'mutant', { ...SHORT_SEARCH, runs: 0 });
  expect(findings).toMatchObject([{ severity: 'liveness' }]);
});

test.each(['`vote?.value` -> `vote.value`', '`pending.length > 0` -> `pending.length >= 0`'])(
  'the mutant %s ends the test with an error',
  async (change) => {
    const module = mutantOf('multi-paxos-node', change);
    await expect(driveClusterModule(module, 'mutant', SHORT_SEARCH)).rejects.toThrow(DriverError);
  },
);

test.each<[string, string, string, RunKind]>([
  ['raft-node', 'does not save its log', '`{host.save({ log });}` -> `{}`', 'timed'],
  ['raft-node', 'does not save its vote', '`{host.save({ votedFor });}` -> `{}`', 'aimed'],
  ['raft-node', "keeps its followers' old progress", '`{matched.clear();}` -> `{}`', 'aimed'],
  [
    'raft-node',
    'commits an entry of an earlier term',
    '`termBefore(length) === term` -> `true`',
    'timed',
  ],
  ['raft-node', 'takes half for a quorum', '-> `2 * count >= host.nodes.length`', 'rivals'],
  ['raft-node', 'votes for its rival too', '`{voteFor(host.id);}` -> `{}`', 'rivals'],
  ['multi-paxos-node', 'needs no quorum', '`2 * count > size` -> `true`', 'timed'],
  ['multi-paxos-node', 'takes half for a quorum', '-> `2 * count >= size`', 'rivals'],
])('a %s that %s is unsafe', { tags: 'replays' }, (name, bug, change, kind) =>
  expectPinnedBug(
    `${name}/${bug.replaceAll(/\W+/g, '-')}`,
    { faulty: () => mutantOf(name, change), correct: () => nodes[name]!.load(), kind },
    ({ verdict }) => expect(verdict).toBe('unsafe'),
  ),
);

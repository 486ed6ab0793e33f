import { expect, test } from 'vitest';
import type { SearchResult } from './cluster-search.js';
import { searchCluster } from './cluster-search.js';
import { KNOWN_UNSAFE } from './known-unsafe.js';
import type { NodeScore } from './node-score.js';
import { describeNodeScore, missesNodeTarget } from './node-score.js';
import { mutateNode, NODE_SUBJECTS } from './subjects.js';

const SHORT_SEARCH = { runs: 100, schedules: 20, maxSeconds: Infinity };

test.each(NODE_SUBJECTS)('%s conforms without a mutation', async (name) => {
  const { load } = await mutateNode(name);
  expect(await searchCluster(load(), SHORT_SEARCH)).toMatchObject({ outcome: 'conforms' });
});

test.each(NODE_SUBJECTS)('the list of unsafe mutants fits the source of %s', async (name) => {
  expect((await mutateNode(name)).mutants).toHaveLength(KNOWN_UNSAFE[name]!.mutantCount);
});

test.each([
  ['raft-node', '`{host.save({ log });}` -> `{}`', 'unsafe'],
  ['raft-node', '`{voters.add(from);}` -> `{}`', 'stuck'],
  ['multi-paxos-node', '`2 * count > size` -> `true`', 'unsafe'],
  ['multi-paxos-node', '`vote?.value` -> `vote.value`', 'error'],
  ['multi-paxos-node', '`pending.length > 0` -> `pending.length >= 0`', 'error'],
])('classifies %s with %s as %s', async (name, change, outcome) => {
  const { mutants, load } = await mutateNode(name);
  const mutant = mutants.find(({ description }) => description.endsWith(change));
  expect(mutant).toBeDefined();
  expect(await searchCluster(load(mutant), SHORT_SEARCH)).toMatchObject({ outcome });
});

test.each([
  ['raft-node', 'does not save its vote', '`{host.save({ votedFor });}` -> `{}`'],
  [
    'raft-node',
    "keeps its followers' progress from an earlier term",
    '`{matched.clear();}` -> `{}`',
  ],
  ['raft-node', 'commits an entry of an earlier term', '`termBefore(length) === term` -> `true`'],
  ['raft-node', 'treats half of four nodes as a quorum', '-> `2 * count >= host.nodes.length`'],
  ['multi-paxos-node', 'treats half of four nodes as a quorum', '-> `2 * count >= size`'],
])('the default runs expose a %s that %s', async (name, _, change) => {
  const { mutants, load } = await mutateNode(name);
  const mutant = mutants.find(({ description }) => description.endsWith(change));
  expect(await searchCluster(load(mutant), { schedules: 0, maxSeconds: Infinity })).toMatchObject({
    outcome: 'unsafe',
  });
});

test.each([1, 2, 3])('seed %i exposes a candidate that votes for its rival too', async (seed) => {
  const { mutants, load } = await mutateNode('raft-node');
  const mutant = mutants.find(({ description }) => description.includes('{voteFor(host.id);}'));
  const search = { seed, runs: 600, schedules: 0, maxSeconds: Infinity };
  expect(await searchCluster(load(mutant), search)).toMatchObject({ outcome: 'unsafe' });
});

type Outcome = SearchResult['outcome'];

const scoreOf = (...outcomes: [Outcome, Outcome?][]): NodeScore => ({
  subject: 'node',
  mutantCount: outcomes.length,
  testedMutants: outcomes.map(([first, second], index) => ({
    id: String(index),
    description: '',
    default: { outcome: first, detail: '', cpuSeconds: 0 },
    ...(second && { reference: { outcome: second, detail: '', cpuSeconds: 0 } }),
  })),
});

test('counts neither an error nor a stuck cluster as a found violation', () => {
  const score = scoreOf(['unsafe'], ['error'], ['stuck', 'unsafe'], ['conforms', 'conforms']);
  expect(describeNodeScore(score).at(-1)).toContain('found 1 of 2');
  expect(missesNodeTarget(score)).toBe(true);
});

test('counts a known unsafe survivor as missed without a reference search', () => {
  const subject = 'raft-node';
  const survivor = {
    ...scoreOf(['conforms']).testedMutants[0]!,
    id: String(KNOWN_UNSAFE[subject]!.ids[0]),
  };
  const score = { subject, mutantCount: 1, testedMutants: [survivor] };
  expect(describeNodeScore(score).at(-1)).toContain('found 0 of 1');
  expect(missesNodeTarget(score)).toBe(true);
});

test('gives no score if a survivor had no reference search', () => {
  expect(describeNodeScore(scoreOf(['unsafe'], ['conforms'])).at(-1)).toContain('No score');
});

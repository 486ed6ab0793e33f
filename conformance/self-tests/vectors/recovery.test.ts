/** Tests the groups that need an implementation to work a second time. */

import { describe, expect, it } from 'vitest';
import { sampleOf } from '../../../src/testing/sample.js';
import { type Adapter, type Message, run } from '../../vectors/typescript/runner.js';
import { type Bug, type Design, DESIGNS, recoveringAdapter } from './recovering-node.js';
import { loadShipped } from './shipped-files.js';

const LEADER_FILES = ['multi-leader-3', 'multi-leader-progress'].map(loadShipped);
const NODE_FILES = ['3', '5', 'progress'].map((name) =>
  loadShipped(`colocated/multi-node-${name}`),
);

/** Replays the groups with the id, or else all progress groups. */
async function failuresOf(
  files: typeof NODE_FILES,
  start: (init: Message) => Adapter,
  id?: string,
) {
  const failures = [];
  for (const file of files) {
    const groups = file.groups.filter((group) =>
      id ? group.id.split('+')[0] === id : group.progress,
    );
    failures.push(...(await run({ ...file, groups }, start, ['restart', 'retry'])).failures);
  }
  return failures;
}

async function rulesOf(...args: Parameters<typeof failuresOf>) {
  return [...new Set((await failuresOf(...args)).map(({ rule }) => rule))];
}

describe.each([
  ['leader', LEADER_FILES],
  ['colocated node', NODE_FILES],
])('a Multi-Paxos %s', (role, files) => {
  it('passes the progress groups in every correct design', { tags: 'long' }, async () => {
    const stride = process.env.PAXCHECK_SLOW === undefined ? 19 : 1;
    for (const design of DESIGNS.filter((_, index) => index % stride === 0)) {
      const [failure] = await failuresOf(files, recoveringAdapter(design));
      expect(failure?.text, JSON.stringify(design)).toBeUndefined();
    }
  });

  type Row = [Bug, group: string, rule: string, Partial<Design>?];
  const leaderRows: Row[] = [
    ['restarts as a candidate', 'echo-unmatched', 'one-value-per-ballot'],
    ['counts votes for the open slot', 'echo', 'decision-has-quorum'],
    [
      'keeps the voters of its last ballot',
      'earlier-term-unmatched',
      'decision-has-quorum',
      { retriesOn: 'request' },
    ],
  ];
  const nodeRows: Row[] = [
    ['stops leading after a rival as follower', 'recovers-from-following', 'progress'],
    ['stops leading after a rival as candidate', 'recovers-from-rival-in-phase-1', 'progress'],
    ['stops leading after a rival as leader', 'recovers-from-rival-in-phase-2', 'progress'],
    ['stops leading after a rival as leader', 'recovers-from-rival-proposal', 'progress'],
    ['stops voting after refusing', 'answers-after-refusal', 'progress'],
    ['stops voting after a restart as follower', 'answers-after-restart', 'progress'],
    ['acknowledges an adopted entry', 'adopted-entry', 'promise-kept'],
  ];
  it.each<Row>(
    sampleOf(1, [
      ['stops leading after a timeout as candidate', 'recovers-in-phase-1', 'progress'],
      ['stops leading after a timeout as leader', 'recovers-in-phase-2', 'progress'],
      ['stops leading after a refusal as candidate', 'recovers-from-refused-prepare', 'progress'],
      ['stops leading after a refusal as leader', 'recovers-from-refused-proposal', 'progress'],
      [
        'stops leading after a restart as candidate',
        'recovers-from-restart-in-phase-1',
        'progress',
      ],
      ['stops leading after a restart as leader', 'recovers-from-restart-in-phase-2', 'progress'],
      ['stops leading after a request as candidate', 'proposes-after-second-request', 'progress'],
      ['stops leading after a decision', 'next-request', 'progress'],
      ['stops leading after adopting', 'next-request-after-report', 'progress'],
      ['drops promises with a vote', 'next-request-after-refusal', 'progress'],
      ['stops leading after a late promise', 'recovers-from-late-promise', 'progress'],
      ['drops promises with a vote', 'proposes-after-reports', 'progress'],
      ['drops promises with a vote', 'recovers-from-rival', 'progress'],
      ...(role === 'leader' ? leaderRows : nodeRows),
    ]),
  )('that %s fails the group %s [%s]', async (...[bug, group, rule, choices]) => {
    const design = { ...DESIGNS[0]!, ...choices };
    expect(await rulesOf(files, recoveringAdapter(design), group)).toEqual([]);
    expect(await rulesOf(files, recoveringAdapter(design, bug), group)).toContain(rule);
  });
});

/** An acceptor of one slot that keeps its lock after one kind of request. */
const lockingAcceptor = (locksAfter?: string) => (): Adapter => {
  let [promised, isLocked] = [0, false];
  let votes: Message[] = [];
  return ({ message }) => {
    const { kind, ...vote } = message as { kind: string; ballot: number };
    if (isLocked) return [];
    const age = vote.ballot === votes[0]?.ballot ? 'repeated' : 'outdated';
    isLocked = (vote.ballot < promised || age === 'repeated') && locksAfter === `${age} ${kind}`;
    if (vote.ballot < promised) return [];
    promised = vote.ballot;
    if (kind === 'prepare')
      return age === 'repeated' ? [] : [{ kind: 'promise', ballot: promised, votes }];
    votes = [vote];
    return [{ kind: 'accepted', ...vote }];
  };
};

it.each(
  sampleOf(1, [
    ['outdated prepare', 'progress-after-refused-prepare'],
    ['outdated accept', 'progress-after-refused-proposal'],
    ['repeated prepare', 'progress-after-repeats'],
    ['repeated accept', 'progress-after-repeats'],
  ]),
)('an acceptor that is silent after one %s fails the group %s', async (request, group) => {
  const files = ['acceptor', 'multi-acceptor'].map(loadShipped);
  expect(await failuresOf(files, lockingAcceptor(), group)).toEqual([]);
  expect(await failuresOf(files, lockingAcceptor(request), group)).toMatchObject([
    { rule: 'progress' },
    { rule: 'progress' },
  ]);
});

/** A learner that counts the votes of each slot and ballot, except those that it `ignores`. */
type Vote = { from: unknown; slot: number; ballot: number; value: string };
const learner = (ignores: (vote: Vote, earlier: Vote[]) => boolean) => (): Adapter => {
  const votes: Vote[] = [];
  return ({ from, message }) => {
    const vote = { ...(message as Vote), from };
    if (ignores(vote, votes)) return [];
    votes.push(vote);
    const equalVotes = votes.filter(
      ({ slot, ballot }) => slot === vote.slot && ballot === vote.ballot,
    );
    const isChosen = new Set(equalVotes.map((other) => other.from)).size >= 2;
    return isChosen ? [{ kind: 'decided', slot: vote.slot, value: vote.value }] : [];
  };
};

it.each<[string, string, Parameters<typeof learner>[0]]>([
  [
    "an acceptor's second vote",
    'decides-after-failed-ballots',
    (vote, earlier) => earlier.some(({ from }) => from === vote.from),
  ],
  [
    'all votes after a late one',
    'decides-after-late-vote',
    (_, earlier) => earlier.some(({ ballot }) => ballot < earlier[0]!.ballot),
  ],
  [
    'other ballots after a decision',
    'decides-for-next-leader',
    (vote, earlier) => earlier.length >= 2 && vote.ballot !== earlier[1]!.ballot,
  ],
])('a learner that ignores %s fails the group %s', async (_what, group, ignores) => {
  const files = [loadShipped('multi-learner-3')];
  expect(
    await rulesOf(
      files,
      learner(() => false),
      group,
    ),
  ).toEqual([]);
  expect(await rulesOf(files, learner(ignores), group)).toEqual(['progress']);
});

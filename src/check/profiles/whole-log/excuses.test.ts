import { describe, expect, it } from 'vitest';
import { sampleOf } from '../../../testing/sample.js';
import { buildHeader, colocated } from '../../../testing/traces.js';
import { eventsOf } from '../../../trace-generator/notation.js';
import type { TraceHeader } from '../../../trace/wire/wire.js';
import { checkInOrder, checkPerNode } from './membership/testing/traces.js';

const THREE = buildHeader({ profile: 'whole-log', stamp: 'entry' });
const FIVE = buildHeader({
  profile: 'whole-log',
  nodes: colocated(['n1', 'n2', 'n3', 'n4', 'n5']),
  stamp: 'entry',
});

/** Headers under which `n1` to `n3` are the voters of entry 20. */
const THREE_VOTERS: Record<string, TraceHeader> = {
  fixed: THREE,
  changeable: { ...THREE, activation: 'commit' },
  declared: {
    ...FIVE,
    version: '1.7',
    since: 25,
    configuration: { members: ['n1', 'n2', 'n3'], from: 3 },
  },
};

/** `nodes` has one digit for each node. */
const atEach = (nodes: string, event: string): string =>
  nodes.replaceAll(/\d/g, (node) => `n${node} ${event};`);

/** `n1` leads ballot 4, and decides these entries after the voters' votes. */
const commits = (voters: string, from: number, to: number): string =>
  Array.from({ length: to - from + 1 }, (_, index) => from + index)
    .map((n) => `n1 accept 4 ${n}; ${atEach(voters, `accepted 4 ${n} last=${n}`)} n1 decided ${n};`)
    .join('');

const election = (voters: string): string =>
  `n1 prepare ballot=4; ${atEach(voters, 'promise 4 to=n1 last=[0,0]')} n1 accept 4 0;`;

it('finds conflicting commits even if membership changes may be unlogged', () => {
  const header: TraceHeader = {
    ...FIVE,
    activation: 'commit',
    complete: ['promise', 'accept', 'accepted', 'chosen'],
  };
  const term = (ballot: number, leader: string, voters: string): string =>
    `${atEach(voters, `promise ${ballot} to=${leader}`)} ${leader} accept ${ballot} 0;
    ${leader} accept ${ballot} 1; ${leader} accepted ${ballot} 1;`;
  const script = `${term(1, 'n1', '123')} ${term(2, 'n2', '245')} n4 accepted 2 1; n2 chosen 2 1;
    ${atEach('135', 'promise 3 to=n1')} n1 accept 3 1; n1 accept 3 2;
    ${atEach('135', 'accepted 3 2')} n1 chosen 3 2`;
  expect(checkInOrder(header, eventsOf('whole-log', script)).verdict).toBe('unsafe');
});

it.each(['chosen 4', 'decided'])('lets promises deny a `%s` if no vote is logged', (commit) => {
  const run = (lastAtN2: string): string =>
    `${election('123')} n1 accept 4 1; n1 ${commit} 1;
    n2 promise 5 to=n2 last=${lastAtN2}; n3 promise 5 to=n2 last=[0,0]`;
  const headers: TraceHeader[] = [THREE, { ...THREE, complete: ['promise', 'accept'] }];
  for (const header of headers)
    for (const check of [checkInOrder, checkPerNode]) {
      expect(check(header, eventsOf('whole-log', run('[4,1]'))).verdict).toBe('conforms');
      expect(check(header, eventsOf('whole-log', run('[0,0]'))).verdict).toBe('inconclusive');
    }
});

describe.each([
  ['total', checkInOrder],
  ['per-node', checkPerNode],
])('a late start in %s order', (_, check) => {
  describe.each(Object.entries(THREE_VOTERS))('with %s members', (_members, header) => {
    it.each(sampleOf(1, ['chosen 1', 'decided', 'snapshot', 'trim']))(
      'does not excuse a `%s` that later promises deny',
      (commit) => {
        const run = (lengthAtN2: number): string =>
          `n1 accept 1 20; n1 accepted 1 20; n1 ${commit} 20; n1 promise 4 to=n1 last=[1,20];
      n2 promise 4 to=n1 last=[1,${lengthAtN2}]; n3 promise 4 to=n1 last=[1,5];
      n1 accept 4 20; ${commits('123', 21, 40)}`;
        expect(check(header, eventsOf('whole-log', run(20))).verdict).toBe('conforms');
        expect(check(header, eventsOf('whole-log', run(19))).verdict).toBe('inconclusive');
      },
    );

    it.each(
      sampleOf(1, [
        ['conforms', '20 quorum=[n1,n2]'],
        ['inconclusive', '20 quorum=[n1,n3]'],
        ['inconclusive', '20 quorum=[n1]'],
      ]),
    )('%s after `chosen 1 %s`, if n3 lacks the entry', (verdict, commit) => {
      const script = `n1 accept 1 20; n1 accepted 1 20; n1 chosen 1 ${commit};
      ${atEach('12', 'promise 4 to=n1 last=[1,20]')} n3 promise 4 to=n1 last=[1,5];
      n1 accept 4 20; ${commits('123', 21, 40)}`;
      expect(check(header, eventsOf('whole-log', script)).verdict).toBe(verdict);
    });

    it("does not excuse a follower's decision that later promises deny", () => {
      const run = (length: number): string =>
        `n3 accepted 1 20; n3 decided 20; n1 promise 4 to=n1 last=[1,${length}];
      n2 promise 4 to=n1 last=[1,19]; n1 accept 4 ${length}; ${commits('12', 21, 40)}`;
      expect(check(header, eventsOf('whole-log', run(20))).verdict).toBe('conforms');
      expect(check(header, eventsOf('whole-log', run(19))).verdict).not.toBe('conforms');
    });
  });

  it.each(['chosen 2', 'decided'])('lets a longer log of an older ballot deny a `%s`', (commit) => {
    const run = (lastAtN2: string): string =>
      `n1 accept 2 19; n1 accept 2 20; n1 accepted 2 20; n1 ${commit} 20; n1 promise 4 to=n1 last=[2,20];
      n2 promise 4 to=n1 last=${lastAtN2}; n3 promise 4 to=n1 last=[1,5];
      n1 accept 4 20; ${commits('123', 21, 40)}`;
    const header = { ...THREE, since: 25 };
    expect(check(header, eventsOf('whole-log', run('[2,20]'))).verdict).toBe('conforms');
    expect(check(header, eventsOf('whole-log', run('[1,22]'))).verdict).toBe('inconclusive');
  });

  it("lets an older and a shorter log together deny a ballot's last commit", () => {
    const run = (lengthAtN3: number): string =>
      `n1 chosen 2 18; n1 accept 2 20; n1 accepted 2 20; n1 chosen 2 20; n1 promise 4 to=n1 last=[2,20];
      n2 promise 4 to=n1 last=[1,22]; n3 promise 4 to=n1 last=[2,${lengthAtN3}];
      n1 accept 4 20; ${commits('123', 21, 40)}`;
    const header = { ...THREE, since: 25 };
    expect(check(header, eventsOf('whole-log', run(20))).verdict).toBe('conforms');
    expect(check(header, eventsOf('whole-log', run(19))).verdict).toBe('inconclusive');
  });

  it('does not excuse a commit that restarts in a higher ballot deny', () => {
    const run = (lengthAtN2: number): string =>
      `n1 accept 1 20; n1 accepted 1 20; n1 chosen 1 20; ${atEach('123', 'promise 4 to=n1')}
      n2 restart promised=4 log=[[1,${lengthAtN2}]]; n3 restart promised=4 log=[[1,5]];
      n1 accept 4 20; ${commits('123', 21, 40)}`;
    const header = { ...THREE, since: 25 };
    expect(check(header, eventsOf('whole-log', run(20))).verdict).toBe('conforms');
    expect(check(header, eventsOf('whole-log', run(19))).verdict).toBe('inconclusive');
  });

  it("does not take a former leader's decision for a commit in its old ballot", () => {
    const script = `n2 accept 1 20; n2 accepted 1 20; n2 chosen 1 20;
      ${atEach('123', 'promise 4 to=n1 last=[1,20]')} n1 accept 4 20;
      ${commits('123', 21, 40)} n2 decided 40`;
    expect(check({ ...THREE, since: 25 }, eventsOf('whole-log', script)).verdict).toBe('conforms');
  });

  it('does not excuse an election whose voters promised the ballot to a rival', () => {
    const run = (rivalVoters: string): string =>
      `${atEach(rivalVoters, 'promise 4 to=n3 last=[1,20]')} ${commits('123', 21, 40)}`;
    expect(check(THREE, eventsOf('whole-log', run('3'))).verdict).toBe('conforms');
    expect(check(THREE, eventsOf('whole-log', run('23'))).verdict).toBe('inconclusive');
  });
});

it('lets one late file complete a quorum, but not stand for one', () => {
  const run = (voters: string): string =>
    election('1234') + commits('1234', 1, 5) + commits(voters, 6, 8) + commits('12345', 9, 40);
  expect(checkPerNode(FIVE, eventsOf('whole-log', run('12'))).verdict).toBe('conforms');
  expect(checkPerNode(FIVE, eventsOf('whole-log', run('1'))).verdict).toBe('inconclusive');
});

it("lets no node vote after its file's end in a ballot that it has left", () => {
  const run = (deserters: string): string =>
    election('123') +
    commits('123', 1, 40) +
    atEach(deserters, 'promise 5 to=n3 last=[4,40]') +
    commits('1', 41, 41);
  expect(checkPerNode(THREE, eventsOf('whole-log', run('3'))).verdict).toBe('conforms');
  expect(checkPerNode(THREE, eventsOf('whole-log', run('23'))).verdict).toBe('inconclusive');
});

it("lets only a node that can win a ballot propose after its file's end", () => {
  const run = (candidate: string): string =>
    `${election('123')} ${commits('123', 1, 40)}
    ${atEach('123', `promise 5 to=${candidate} last=[4,40]`)} n2 accepted 5 41`;
  expect(checkPerNode(THREE, eventsOf('whole-log', run('n3'))).verdict).toBe('conforms');
  expect(checkPerNode(THREE, eventsOf('whole-log', run('n2'))).verdict).toBe('inconclusive');
});

it("lets no deposed leader propose after its file's end", () => {
  const run = (deserters: string): string =>
    `${election('123')} ${commits('123', 1, 40)}
    ${atEach(deserters, 'promise 5 to=n2 last=[4,40]')} n3 accepted 4 41`;
  expect(checkPerNode(THREE, eventsOf('whole-log', run('2'))).verdict).toBe('conforms');
  expect(checkPerNode(THREE, eventsOf('whole-log', run('12'))).verdict).toBe('inconclusive');
});

it("excuses a follower's decision in the tail only if a quorum remains in its ballot", () => {
  const run = (deserters: string): string =>
    `${election('12345')} ${commits('12345', 1, 40)}
    ${atEach(deserters, 'promise 5 to=n3')} n2 accepted 4 41; n2 decided 41`;
  expect(checkPerNode(FIVE, eventsOf('whole-log', run('34'))).verdict).toBe('conforms');
  expect(checkPerNode(FIVE, eventsOf('whole-log', run('345'))).verdict).toBe('inconclusive');
});

it("excuses a follower's decision of entries proposed after the end of the leader's file", () => {
  const script = `${election('123')} ${commits('123', 1, 40)} n3 accepted 4 42; n3 decided 42`;
  expect(checkPerNode(THREE, eventsOf('whole-log', script)).verdict).toBe('conforms');
});

it.each(['chosen 4 41', 'decided 41'])(
  "lets no tail excuse a leader's unproposed `%s`",
  (commit) => {
    const script = `${election('123')} ${commits('123', 1, 40)} n1 ${commit}`;
    expect(checkPerNode(THREE, eventsOf('whole-log', script)).verdict).toBe('inconclusive');
  },
);

it('merges per-node traces by the declared quorums, even if no node logs `configure`', () => {
  const script = commits('123', 21, 30) + commits('12', 31, 60);
  expect(checkPerNode(THREE_VOTERS.declared!, eventsOf('whole-log', script)).verdict).toBe(
    'conforms',
  );
});

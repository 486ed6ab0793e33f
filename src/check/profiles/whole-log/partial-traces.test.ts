/** Traces that omit optional fields, or lines of kinds that they do not declare complete. */

import { describe, expect, it } from 'vitest';
import { buildHeader, buildTrace, RECONSTRUCTED_KINDS } from '../../../testing/traces.js';
import type { TraceHeader } from '../../../trace/wire/wire.js';
import { checkWithBlindSpots } from '../../testing/harness.js';
import { outcomesOf } from './testing/scripts.js';

type Fields = Partial<TraceHeader>;

const RAFT: Fields = { stamp: 'entry' };
const VIEWSTAMPED: Fields = { stamp: 'history' };
const UNDECLARED: Fields = { ...RAFT, complete: [] };
const without = (kind: string, fields = RAFT): Fields => ({
  ...fields,
  complete: RECONSTRUCTED_KINDS.filter((other) => other !== kind),
});

/** The election of `leader` with the promise of `voter`. Both report the log `last`. */
const elect = (leader: string, voter: string, ballot: number, last: [number, number]): string =>
  [leader, voter]
    .map((at) => `${at} promise ${ballot} to=${leader} last=[${last.join()}];`)
    .concat(`${leader} accept ${ballot} ${last[1]};`)
    .join('');

const ELECTED = elect('n1', 'n2', 1, [0, 0]);
const ONE_CHOSEN = `${ELECTED} n1 accept 1 1; n1 accepted 1 1; n2 accepted 1 1; n1 chosen 1 1;`;
const SPARE_PROMISE = `${ONE_CHOSEN} n3 accepted 1 1; n1 accept 1 2; n1 accepted 1 2;
  n2 promise 2 to=n2 last=[1,1]; n3 promise 2 to=n2 last=[1,1]; n1 promise 2 to=n2 last=[1,2];`;

describe('a correct run conforms', () => {
  it.each<[string, Fields, string]>([
    [
      'if only its elections are logged',
      UNDECLARED,
      `${ELECTED} n1 restart promised=1 log=[[1,5]]; n1 decided 5;
       ${elect('n2', 'n3', 2, [1, 5])} n2 accept 2 6; n2 chosen 2 6`,
    ],
    [
      'if a restart names only its last entry',
      UNDECLARED,
      `${ELECTED} n1 chosen 1 5; ${elect('n2', 'n3', 2, [1, 5])}
       n3 restart promised=2 log=[[2,8]]; n3 decided 8`,
    ],
    [
      'if a leader has not received a promise beyond its quorum',
      VIEWSTAMPED,
      `${SPARE_PROMISE} n2 accept 2 1; n2 accept 2 2; n2 accepted 2 2; n3 accepted 2 2; n2 chosen 2 2`,
    ],
    [
      "if `chosen` without a ballot is the leader's only vote",
      RAFT,
      `${ELECTED} n1 accept 1 1; n2 accepted 1 1; n1 chosen upto=1; n1 decided 1`,
    ],
  ])('%s', (_, fields, script) => {
    expect(outcomesOf(script, fields)).toEqual(['conforms', 'conforms']);
  });
});

describe("a first batch of several entries is no sign of a trace's open start", () => {
  it.each([
    ["the leader's first accept", 'n1 promise 1 to=n1 last=[0,0]; n1 accept 1 3;'],
    ['a later accept', 'n1 accept 1 0; n1 accept 1 3;'],
  ])('in %s', (_, opening) => {
    const lengths = [3, 4, 5, 6, 7, 8, 9, 10];
    const commits = lengths.map(
      (upto) => `n1 accept 1 ${upto}; n2 accepted 1 ${upto}; n1 chosen 1 ${upto};`,
    );
    const script = `${opening} ${commits.join('')} n3 accepted 1 10; ${elect('n2', 'n1', 2, [1, 10])}`;
    const trace = buildTrace(buildHeader({ profile: 'whole-log', ...RAFT }), script, 'log');
    // The trace may be cut in its first election, but nothing is excused.
    expect(checkWithBlindSpots(trace).verdict).toBe('inconclusive');
    const declared = { ...trace, header: { ...trace.header, since: 0 } };
    expect(checkWithBlindSpots(declared).first).toMatchObject({
      rule: 'leader-has-quorum',
      at: 'n1',
    });
  });
});

describe('an omission that may explain a finding', () => {
  const TWO_PROPOSED = `${ONE_CHOSEN} n1 accept 1 2;`;

  it.each<[kind: string, rule: string, script: string]>([
    ['promise', 'leader-has-quorum', `${ONE_CHOSEN} n2 accept 2 1`],
    ['accept', 'vote-has-accept', `${ONE_CHOSEN} n2 accepted 1 2`],
    ['accepted', 'chosen-has-votes', `${TWO_PROPOSED} n1 chosen 1 2`],
    ['restart', 'promise-reports-log', `${TWO_PROPOSED} n1 promise 2 to=n1 last=[1,1]`],
    ['snapshot', 'promise-reports-log', `${ONE_CHOSEN} n3 promise 2 to=n3 last=[1,1]`],
    [
      'configure',
      'chosen-has-votes',
      `n1 configure members=[n1,n2,n3]; ${TWO_PROPOSED} n1 accept 1 3; n1 chosen 1 3`,
    ],
  ])('is a line of %s, unless that kind is complete [%s]', (kind, rule, script) => {
    expect(outcomesOf(script, without(kind))[0]).toBe('inconclusive');
    expect(outcomesOf(script, RAFT)[0]).toContain(rule);
  });

  it.each<[field: string, omitted: string, stated: string]>([
    ['last', 'n2 accepted 1 1', 'n2 accepted 1 1 last=1'],
    ['log', 'n2 restart', 'n2 restart log=[[1,1]]'],
  ])('is the field %s, which shows unacknowledged entries', (_, omitted, stated) => {
    const outcomeWith = (line: string): string | undefined =>
      outcomesOf(`${TWO_PROPOSED} ${line}; n2 promise 2 to=n2 last=[1,2]`, RAFT)[0];
    expect(outcomeWith(omitted)).toBe('inconclusive');
    expect(outcomeWith(stated)).toContain('promise-reports-log');
  });

  it('is the promise whose log a leader adopted', () => {
    const script = `${ONE_CHOSEN} n3 accepted 1 1; n1 accept 1 5; n1 accepted 1 5;
      ${elect('n2', 'n3', 2, [1, 1])} n2 accepted 2 1; n1 promise 3 to=n1 last=[1,5]; n1 accept 3 1`;
    const fields = without('promise', VIEWSTAMPED);
    expect(outcomesOf(script, fields)).toEqual(['inconclusive', 'inconclusive']);
  });

  it('is the file of a node whose promise completes the quorum', () => {
    const script = `${ONE_CHOSEN} n1 accept 1 2; n1 accepted 1 2;
      n2 promise 2 to=n2 last=[1,1]; n1 promise 2 to=n2 last=[1,2]; n2 accept 2 1`;
    const trace = buildTrace(buildHeader({ profile: 'whole-log', ...VIEWSTAMPED }), script, 'log');
    expect(checkWithBlindSpots(trace)).toMatchObject({ verdict: 'inconclusive', findings: [] });
  });

  it('is the restart after which a former leader loads its first configuration', () => {
    const script = `n1 configure members=[n1,n2] from=0; ${ONE_CHOSEN} n1 configure members=[n3] from=0`;
    expect(outcomesOf(script, without('restart'))[0]).toBe('inconclusive');
    expect(outcomesOf(script, RAFT)[0]).toContain('configurations-intersect');
  });

  it('does not make the merge place a restart before the proposal of its entries', () => {
    const script = `${ONE_CHOSEN} n1 accept 1 2; n1 chosen 1 2; n1 accept 1 3;
      n2 restart promised=1 log=[[1,3]]; n2 accepted 1 3`;
    expect(outcomesOf(script, without('accepted')).join()).not.toContain('vote-has-accept');
  });

  it('does not make the merge blame an election that only waits for it', () => {
    const script = `${TWO_PROPOSED} n1 accepted 1 2; n2 accepted 1 2; n1 accept 1 9; n2 decided 9;
      ${elect('n1', 'n2', 2, [1, 9])}`;
    expect(outcomesOf(script, without('accepted'))).toEqual(['inconclusive', 'inconclusive']);
  });
});

it('names a violation that only an unlogged configuration could explain as the probable cause', () => {
  const script = `n1 configure members=[n1,n2,n3]; ${ONE_CHOSEN} n1 accept 1 2; n1 accepted 1 2;
    n1 chosen 1 2; ${elect('n2', 'n3', 2, [1, 1])}`;
  const runHeader = buildHeader({ profile: 'whole-log', ...without('configure') });
  expect(checkWithBlindSpots(buildTrace(runHeader, script, 'log'))).toMatchObject({
    verdict: 'unsafe',
    first: { rule: 'chosen-has-votes', unresolved: true },
  });
});

describe('stated fields contradict each other, whatever is missing', () => {
  it.each<[string, string, string]>([
    [
      'a leader is shorter than a chosen log',
      `${ELECTED} n1 chosen 1 5; n3 accept 2 3`,
      'leader-has-chosen',
    ],
    [
      'a leader adopts a longer log of an older ballot',
      `n1 accept 1 9; n2 accept 2 0; n2 chosen 2 2; n1 accept 3 9 last=[1,9]`,
      'leader-has-chosen',
    ],
    [
      'a second leader of a ballot lacks its chosen entries',
      `${ELECTED} n1 chosen 1 5; n3 accept 1 0`,
      'one-leader-per-ballot|leader-has-chosen',
    ],
    [
      'decided entries have different ballots in later reports',
      `n1 decided 5; n1 promise 9 last=[1,5]; n2 accept 2 3; n2 decided 5; n2 promise 9 last=[2,5]`,
      'agreement',
    ],
    [
      'a node drops a vote within its ballot',
      `${ONE_CHOSEN} n1 accept 1 2; n2 accepted 1 2; n1 chosen 1 2; n2 accepted 1 1 last=1`,
      'vote-keeps-log',
    ],
  ])('%s', (_, script, rule) => {
    for (const outcome of outcomesOf(script, UNDECLARED))
      expect(outcome).toMatch(new RegExp(`^unsafe (${rule}) `));
  });

  it('a leader later has fewer entries than a follower kept', () => {
    const script = `${ELECTED} n1 accept 1 3; n1 accepted 1 3; ${elect('n2', 'n3', 2, [0, 0])}
      n2 accept 2 1; n1 accepted 2 1 last=3;`;
    const outcomeWith = (line: string): string | undefined =>
      outcomesOf(script + line, { ...VIEWSTAMPED, complete: [] })[0];
    expect(outcomeWith('n2 accept 2 3')).toBe('inconclusive');
    expect(outcomeWith('n2 accept 2 2')).toBe('unsafe vote-cuts-stale-tail n1');
  });
});

it(
  'finds a reported entry that no leader proposed, although votes are not logged',
  { tags: 'long' },
  () => {
    const script = `${ELECTED} n1 accept 1 2; n3 promise 2 to=n3 last=[1,3]`;
    for (const outcome of outcomesOf(script, without('accepted')))
      expect(outcome).toContain('vote-has-accept n3');
  },
);

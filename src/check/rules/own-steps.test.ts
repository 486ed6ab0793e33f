/** A leader's own promise and vote are its prepare and proposal. */

import { describe, expect, it } from 'vitest';
import { sampleOf } from '../../testing/sample.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import { OMISSIONS, outcomesOf } from '../testing/outcomes.js';

const ELECTED = ['n2 promise 1', 'n2 prepare 1', 'n1 promise 1'];
const VOTED_X = [...ELECTED, 'n2 accepted 1 x', 'n2 accept 1 x'];
const DECIDED_X = [...VOTED_X, 'n1 accepted 1 x', 'n2 decided x'];
const TAKEOVER = ['n3 promise 3', 'n3 prepare 3', 'n2 promise 3 1:x'];
const CHOICE_IN_3 = ['n3 accepted 3 x', 'n3 accept 3 x', 'n1 accepted 3 x', 'n3 chosen x ballot=3'];
const WITH_OR_WITHOUT_PREPARES = [[], ['prepare']];

const round = (slot: number): string[] =>
  ['n2 accepted 1', 'n2 accept 1', 'n1 accepted 1', 'n2 decided'].map(
    (step) => `${step} v${slot} slot=${slot}`,
  );
const rounds = (first: number, count: number): string[] =>
  Array.from({ length: count }, (_, index) => round(first + index)).flat();

describe('a leader that stores before it sends', () => {
  it.each(
    sampleOf(
      5,
      Object.entries({
        'sends next': DECIDED_X,
        'takes over': [...VOTED_X, ...TAKEOVER, ...CHOICE_IN_3],
        'proposes a decided value again': [...DECIDED_X, ...TAKEOVER, ...CHOICE_IN_3],
        'needs no phase 1': DECIDED_X.slice(ELECTED.length),
        'never sends its prepare': [...DECIDED_X, 'n3 promise 3', 'n3 restart'],
        'never sends its proposal': [
          ...ELECTED,
          'n2 accepted 1 x',
          'n2 restart',
          ...TAKEOVER,
          ...CHOICE_IN_3,
        ],
        'crashes before it logs its vote': [...ELECTED, 'n2 restart', ...TAKEOVER, ...CHOICE_IN_3],
        'recovers that vote': [
          ...ELECTED,
          'n2 crash',
          'n2 restart 1:x',
          ...TAKEOVER,
          ...CHOICE_IN_3,
        ],
        'does so without phase 1': ['n2 restart', ...TAKEOVER, ...CHOICE_IN_3],
        'logs its proposal after an answer': [
          ...ELECTED,
          'n2 accepted 1 x',
          'n1 accepted 1 x',
          'n2 accept 1 x',
        ],
      }),
    ),
  )('conforms if it %s', async (_, run) => {
    const omissions = OMISSIONS.filter((kinds) => !kinds.includes('accepted'));
    expect(await outcomesOf(run, omissions)).toEqual(['conforms']);
  });

  it.each([
    ['accept-has-quorum', [...VOTED_X, 'n3 promise 3', 'n3 prepare 3', 'n3 accepted 3 y']],
    ['accept-takes-highest-vote', [...VOTED_X, ...TAKEOVER, 'n3 accepted 3 y']],
    ['one-value-per-ballot', [...ELECTED, 'n2 accepted 1 y', 'n2 accept 1 x']],
    ['ballot-owned', [...VOTED_X, 'n2 restart', 'n2 accepted 1 y', 'n2 accept 1 y']],
    ['promise-kept', [...ELECTED, 'n3 prepare 3', 'n2 promise 3', 'n2 accepted 1 x']],
  ])('must keep the rule with its vote [%s]', async (rule, run) =>
    expect(await outcomesOf(run)).toEqual([rule]),
  );

  it.each(
    Object.entries({
      'it has not crashed': [...ELECTED, ...TAKEOVER],
      'it opened the ballot after its crash': [
        'n1 prepare 0',
        'n2 restart',
        ...ELECTED,
        ...TAKEOVER,
      ],
      'it had no quorum': [
        'n1 prepare 0',
        'n2 promise 1',
        'n2 prepare 1',
        'n2 restart',
        ...TAKEOVER,
      ],
      'it has denied the vote since': [
        ...ELECTED,
        'n2 restart',
        'n1 prepare 2',
        'n2 promise 2',
        ...TAKEOVER,
      ],
    }),
  )('cannot report an unlogged vote if %s', async (_, run) =>
    expect(await outcomesOf(run)).not.toContain('conforms'),
  );

  it('may report a vote that it never sent, if votes are unlogged', async () =>
    expect(await outcomesOf([...ELECTED, ...TAKEOVER, ...CHOICE_IN_3], [['accepted']])).toEqual([
      'conforms',
    ]));

  it('keeps its pair ballot in the search for unlogged events', async () => {
    const run = [...DECIDED_X, 'n3 promise [2,n3]'].map((step) => step.replace(' 1', ' [1,n2]'));
    expect(
      await outcomesOf(run, [['accept'], ['accepted']], undefined, { ballots: { kind: 'pair' } }),
    ).toEqual(['conforms']);
  });

  it('is checked in a trace that starts late', async () => {
    const check = (run: string[]) => outcomesOf(run, [['prepare']], undefined, {}, 'log');
    expect(await check(rounds(50, 20))).toEqual(['conforms']);
    const fault = round(70).filter((step) => !step.startsWith('n1'));
    const witnesses = [...rounds(71, 2), 'n3 accepted 1 v72 slot=72'];
    const run = ['n3 accepted 1 v50 slot=50', ...rounds(51, 19), ...fault, ...witnesses];
    // Per-node files may have lost the votes, in whichever order the leader logs.
    expect(await check(run)).toEqual(['decision-has-quorum', 'inconclusive']);
  });

  it('shows with its promise that the trace begins with the election', async () => {
    const election = [...ELECTED, 'n3 promise 1'];
    const run = [...election, 'n1 accepted 1 y', ...rounds(2, 4)];
    expect(await outcomesOf(run, [[]], undefined, {}, 'log')).toEqual([
      'vote-has-proposal',
      'inconclusive',
    ]);
  });
});

describe('a node that does not lead the ballot', () => {
  it.each(
    Object.entries({
      'the leader proposes another value later': [...ELECTED, 'n1 accepted 1 y', 'n2 accept 1 x'],
      'another node votes too': [...ELECTED, 'n1 accepted 1 y', 'n3 accepted 1 y'],
      'the leader proposes only in other slots': [...DECIDED_X, 'n1 accepted 1 x slot=2'],
    }),
  )('needs a proposal if %s [vote-has-proposal]', async (_, run) =>
    expect(await outcomesOf(run, WITH_OR_WITHOUT_PREPARES)).toEqual(['vote-has-proposal']),
  );

  it.each(
    Object.entries({
      'another node promises too': ['n1 promise 3 1:x', 'n3 promise 3'],
      'it answers another node': ['n3 promise 3 to=n1'],
      'the leader prepares only other slots': ['n1 prepare 3 slot=5', 'n3 promise 3 slot=6'],
    }),
  )('needs a prepare if %s [promise-has-prepare]', async (_, steps) =>
    expect(await outcomesOf([...DECIDED_X, ...steps])).toEqual(['promise-has-prepare']),
  );

  it('is blamed for its vote, even if it promises later in another slot', async () => {
    const past = ['n2 prepare 1 slot=1', 'n1 accepted 1 x slot=2'];
    expect(await outcomesOf([...past, 'n1 promise 1 slot=3'])).toEqual(['vote-has-proposal']);
  });

  it('is told apart by its roles', async () => {
    const nodes: TraceHeader['nodes'] = [
      { id: 'n1', roles: ['acceptor'] },
      { id: 'n3', roles: ['acceptor', 'leader'] },
    ];
    expect(await outcomesOf(['n1 accepted 1 x'], [[]], undefined, { nodes })).toEqual([
      'vote-has-proposal',
    ]);
  });

  it("does not pass as the leader if the real one's events may be missing", async () => {
    const run = ['n1 promise 1', 'n1 accepted 1 x'];
    expect(await outcomesOf(run, WITH_OR_WITHOUT_PREPARES)).toEqual(['conforms']);
    expect(await outcomesOf(run, WITH_OR_WITHOUT_PREPARES, undefined, {}, 'log')).toEqual([
      'inconclusive',
    ]);
  });

  it('is told apart by the owner that the ballot names', async () => {
    const check = (owner: string) =>
      outcomesOf(['n1 accepted [1,n1] x', `n1 accepted [1,${owner}] x@2`], [[]], undefined, {
        ballots: { kind: 'pair' },
      });
    expect(await check('n1')).toEqual(['conforms']);
    expect(await check('n2')).toEqual(['vote-has-proposal']);
  });
});

describe('a shared ballot', () => {
  const SHARED: Partial<TraceHeader> = {
    version: '1.9',
    ballots: { kind: 'integer', shared: true },
  };
  const check = (run: string[]) =>
    outcomesOf(['n3 promise 1', 'n3 prepare 1', ...run], [[]], undefined, SHARED);

  it('is won by a leader that stores first, even after a rival has prepared it', async () =>
    expect(await check([...DECIDED_X, 'n3 accepted 1 x'])).toEqual(['conforms']));

  it('is not won with the promises of its rival, where their order shows them [accept-has-quorum]', async () =>
    expect(await check(['n2 promise 1 to=n3', ...DECIDED_X.slice(1)])).toEqual([
      'accept-has-quorum',
      'conforms',
    ]));

  it('has one leader in all slots [ballot-owned]', async () =>
    expect(await check([...DECIDED_X, 'n3 accepted 1 y slot=2'])).toEqual(['ballot-owned']));
});

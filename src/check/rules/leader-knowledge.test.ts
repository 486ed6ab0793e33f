/** The exceptions for leaders give one verdict, whatever else the trace logs or omits. */

import { describe, expect, it } from 'vitest';
import { OMISSIONS, outcomesOf } from '../testing/outcomes.js';

const VOTED_X = [
  'n1 prepare 1',
  'n1 promise 1',
  'n2 promise 1',
  'n1 accept 1 x',
  'n1 accepted 1 x',
];

describe('a remembered proposal [accept-takes-highest-vote]', () => {
  const PROMISED_3 = [...VOTED_X, 'n2 prepare 3', 'n2 promise 3', 'n3 promise 3'];
  const CHOOSES_Y = [
    'n2 prepare 7',
    'n1 promise 7 1:x',
    'n2 promise 7',
    'n2 accept 7 y',
    'n1 accepted 7 y',
    'n2 accepted 7 y',
    'n2 decided y',
  ];

  it('may be adopted instead of a lower vote', { tags: 'long' }, async () => {
    const run = [...PROMISED_3, 'n2 accept 3 y', ...CHOOSES_Y];
    expect(await outcomesOf(run, OMISSIONS)).toEqual(['conforms']);
  });

  it(
    'may be adopted if the only other quorum reports a higher vote',
    { tags: 'long' },
    async () => {
      const rival = ['n3 prepare 5', 'n1 promise 5 1:x', 'n3 promise 5', 'n3 accept 5 x'];
      const run = [...PROMISED_3, 'n2 accept 3 y', ...rival, 'n3 accepted 5 x', ...CHOOSES_Y];
      expect(await outcomesOf(run, OMISSIONS)).toEqual(['conforms']);
    },
  );

  it('must have been sent', async () => {
    expect(await outcomesOf([...PROMISED_3, ...CHOOSES_Y])).toEqual(['accept-takes-highest-vote']);
  });

  it(
    'is unsafe if it was wrong, although it came too late to get votes',
    { tags: 'long' },
    async () => {
      const run = [
        ...[...VOTED_X, 'n2 accepted 1 x'],
        ...['n2 prepare 3', 'n1 promise 3 1:x', 'n2 promise 3 1:x'],
        ...['n2 prepare 5', 'n1 promise 5 1:x', 'n2 promise 5 1:x'],
        ...['n2 accept 3 y', 'n2 accept 5 y'],
      ];
      expect(await outcomesOf(run, [[]], ({ verdict }) => verdict)).toEqual(['unsafe']);
    },
  );

  it(
    'is not assumed in a ballot in which a later vote shows another value',
    { tags: 'long' },
    async () => {
      const run = [...PROMISED_3, ...CHOOSES_Y, 'n2 accept 3 z', 'n3 accepted 3 z'];
      expect(await outcomesOf(run, [[], ['accept']])).toEqual(['accept-takes-highest-vote']);
    },
  );

  it(
    'is not assumed if no unused ballot lies between the rival votes',
    { tags: 'long' },
    async () => {
      const run = ['n1 accepted 1 x', 'n3 accepted 2 x', 'n1 accepted 3 y', 'n3 accepted 3 y'];
      const votesOnly = [['prepare', 'promise', 'accept']];
      expect(await outcomesOf(run, votesOnly)).toEqual(['accept-takes-highest-vote']);
    },
  );

  it('is not assumed in a ballot whose promises forbid it', { tags: 'long' }, async () => {
    const run = [...VOTED_X, 'n2 prepare 3', 'n1 promise 3 1:x', 'n2 promise 3', ...CHOOSES_Y];
    expect(await outcomesOf(run, [[], ['accept']])).toEqual(['accept-takes-highest-vote']);
  });
});

describe('a decided value [accept-has-quorum]', () => {
  const CHOSEN_X = [...VOTED_X, 'n2 accepted 1 x'];

  it.each([
    ['led the ballot that chose it', ['n1 decided x', 'n1 prepare 5', 'n1 accept 5 x']],
    ['logged it as chosen', ['n2 decided x', 'n2 chosen x', 'n2 prepare 5', 'n2 accept 5 x']],
    ['prepares only later slots', ['n2 decided x', 'n2 prepare 5 from=2', 'n2 accept 5 x']],
  ])('needs no promises if the leader %s', { tags: 'long' }, async (_, steps) => {
    expect(await outcomesOf([...CHOSEN_X, ...steps], OMISSIONS)).toEqual(['conforms']);
  });

  it(
    'needs no promises if only votes show that the leader proposed it before',
    { tags: 'long' },
    async () => {
      const run = [...CHOSEN_X, 'n1 decided x', 'n1 prepare 5', 'n1 accept 5 x', 'n2 accepted 5 x'];
      expect(await outcomesOf(run, OMISSIONS)).toEqual(['conforms']);
    },
  );

  it(
    'needs no promises if neither its earlier proposal nor any vote is logged',
    { tags: 'long' },
    async () => {
      const run = [
        ...[...CHOSEN_X, 'n1 decided x', 'n1 prepare 5', 'n1 accept 5 x', 'n2 accepted 5 x'],
        ...['n3 prepare 7', 'n2 promise 7 5:x'],
      ];
      expect(await outcomesOf(run, OMISSIONS)).toEqual(['conforms']);
    },
  );

  describe('in a trace without decisions', () => {
    const omissions = [['decided'], ['decided', 'accept']];

    it.each([
      ['led the ballot that chose it', ['n1 prepare 5', 'n1 accept 5 x']],
      ['prepares only later slots', ['n2 prepare 5 from=2', 'n2 accept 5 x']],
    ])('needs no promises if the leader %s', async (_, steps) => {
      const run = [...CHOSEN_X, ...steps, 'n2 accepted 5 x'];
      expect(await outcomesOf(run, omissions)).toEqual(['conforms']);
    });

    it.each([
      ['is not chosen', [...VOTED_X, 'n1 prepare 5', 'n1 accept 5 x']],
      ['was chosen for another leader', [...CHOSEN_X, 'n2 prepare 5', 'n2 accept 5 x']],
    ])('needs a quorum if the value %s', { tags: 'long' }, async (_, steps) => {
      const run = [...steps, 'n2 accepted 5 x'];
      expect(await outcomesOf(run, omissions)).toEqual(['accept-has-quorum']);
    });
  });

  it('needs a quorum if those votes are for the ballot of another leader', async () => {
    const run = [...CHOSEN_X, 'n2 decided x', 'n2 prepare 5', 'n2 accept 5 x', 'n2 accepted 5 x'];
    expect(await outcomesOf(run)).toEqual(['accept-has-quorum']);
    // Without its proposal, n2 may only have stored the decision under its ballot.
    expect(await outcomesOf(run, [['accept']])).toEqual(['conforms']);
  });

  it('needs no promises if an acceptor has trimmed the slot', async () => {
    const run = [
      ...CHOSEN_X,
      'n2 decided x',
      'n2 prepare 5',
      'n1 promise 5 floor=2',
      'n2 accept 5 x',
    ];
    // A trimmed slot is never searched for unlogged votes, which makes the trace inconclusive.
    const omissions = OMISSIONS.filter((kinds) => !kinds.includes('accepted'));
    expect(await outcomesOf(run, omissions)).toEqual(['conforms']);
  });

  it(
    'may replace the reported value in a ballot below the one that chose it',
    { tags: 'long' },
    async () => {
      const run = [
        ...VOTED_X,
        ...['n1 prepare 3', 'n1 promise 3 1:x', 'n2 promise 3'],
        ...['n2 prepare 5', 'n2 promise 5', 'n3 promise 5', 'n2 accept 5 y'],
        ...['n2 accepted 5 y', 'n3 accepted 5 y', 'n1 decided y', 'n1 accept 3 y'],
      ];
      expect(await outcomesOf(run, OMISSIONS)).toEqual(['conforms']);
    },
  );

  it.each([
    ['has not decided it', ['n1 prepare 5', 'n1 accept 5 x']],
    ['decides it only afterwards', ['n1 prepare 5', 'n1 accept 5 x', 'n1 decided x']],
    [
      'was told the decision, prepares the slot and stops at one promise',
      ['n2 decided x', 'n2 prepare 5', 'n1 promise 5 1:x', 'n2 accept 5 x'],
    ],
  ])('needs a quorum if the leader %s', async (_, steps) => {
    expect(await outcomesOf([...CHOSEN_X, ...steps])).toEqual(['accept-has-quorum']);
  });
});

/** The exceptions for colocated nodes blame no correct node, whatever the trace logs or omits. */

import { describe, expect, it } from 'vitest';
import { range } from '../../../model/util/lists.js';
import { OMISSIONS, outcomesOf } from '../testing/outcomes.js';

const RULE = 'promise-reports-highest-vote';
const PROPOSED_X = ['n1 prepare 1', 'n1 promise 1', 'n2 promise 1', 'n1 accept 1 x'];
const VOTED_X = [...PROPOSED_X, 'n1 accepted 1 x'];
const CHOSEN_X = [...VOTED_X, 'n2 accepted 1 x'];
const ADOPTS_X = [
  'n3 promise 6',
  'n3 accept 6 x',
  'n2 accepted 6 x',
  'n3 accepted 6 x',
  'n3 decided x',
];

describe(`a report of a proposal without a vote [${RULE}]`, () => {
  const HEARD_X = [
    ...VOTED_X,
    'n2 prepare 2',
    'n2 promise 2',
    'n1 promise 2 1:x',
    'n3 prepare 6',
    'n2 promise 6 1:x',
  ];
  const OWN_X = [...PROPOSED_X, 'n3 prepare 6', 'n1 promise 6 1:x'];

  it.each(
    Object.entries({
      'read it in a promise': HEARD_X,
      'made it': OWN_X,
      'made it after a restart': ['n1 crash', 'n1 restart', ...OWN_X],
      'had to refuse it': [
        ...VOTED_X,
        'n3 prepare 3',
        'n2 promise 3',
        'n3 prepare 6',
        'n2 promise 6 1:x',
      ],
      'decided its value': [
        ...VOTED_X,
        'n3 accepted 1 x',
        'n2 decided x',
        'n3 prepare 6',
        'n2 promise 6 1:x',
        'n1 promise 6 1:x',
      ],
    }),
  )('conforms if the node %s', { tags: 'long' }, async (_, run) => {
    const ending = run.includes('n3 accepted 1 x') ? ADOPTS_X.slice(1) : ADOPTS_X;
    // After a higher promise, only logged votes tell this report from a broken promise.
    const followsHigherPromise = run.includes('n2 promise 2') || run.includes('n2 promise 3');
    for (const omitted of OMISSIONS) {
      const isAmbiguous = followsHigherPromise && omitted.includes('accepted');
      expect(await outcomesOf([...run, ...ending], [omitted]), omitted.join()).toEqual([
        isAmbiguous ? 'inconclusive' : 'conforms',
      ]);
    }
  });

  it.each([
    ['1:x', 'conforms'],
    ['1:y', RULE],
  ])(
    'may stand below a later vote in the list only if it was proposed (%s)',
    async (entry, outcome) => {
      const run = [
        ...[...VOTED_X, 'n2 prepare 2', 'n2 promise 2', 'n1 promise 2 1:x', 'n2 accept 2 x'],
        ...['n2 accepted 2 x', 'n3 prepare 6', `n2 promise 6 ${entry} 2:x`, ...ADOPTS_X],
      ];
      expect(await outcomesOf(run)).toEqual([outcome]);
    },
  );

  it('does not hide an unlogged vote that broke a promise', { tags: 'long' }, async () => {
    const run = [
      ...[...VOTED_X, 'n3 prepare 3', 'n2 promise 3', 'n3 promise 3', 'n2 accepted 1 x'],
      ...['n3 prepare 6', 'n2 promise 6 1:x', ...ADOPTS_X],
    ];
    expect(await outcomesOf(run)).toEqual(['promise-kept']);
    expect(await outcomesOf(run, [['accepted']])).toEqual(['inconclusive']);
  });

  it('conforms if the node read it in a promise many elections ago', async () => {
    const run = [
      ...VOTED_X,
      'n3 prepare 2',
      'n1 promise 2 1:x',
      ...range(3, 20).flatMap((ballot) => [`n2 prepare ${ballot}`, `n1 promise ${ballot} 1:x`]),
      'n3 promise 20 1:x',
    ];
    expect(await outcomesOf(run)).toEqual(['conforms']);
  });

  it('is a violation if the node had no way to know the proposal', async () => {
    expect(await outcomesOf([...VOTED_X, 'n3 prepare 6', 'n2 promise 6 1:x', ...ADOPTS_X])).toEqual(
      [RULE],
    );
  });

  it('is a violation if the ballot proposed another value', { tags: 'long' }, async () => {
    const run = [...HEARD_X.slice(0, -1), 'n2 promise 6 1:y', 'n1 promise 6 1:x', ...ADOPTS_X];
    expect(await outcomesOf(run)).toEqual([RULE]);
  });

  it('does not count as a vote', { tags: 'long' }, async () => {
    const run = [...HEARD_X, 'n1 promise 6 1:x', 'n3 promise 6', 'n3 decided x'];
    expect(await outcomesOf(run, [[], ['accepted']])).toEqual(['decision-has-quorum']);
  });
});

describe(`a report of an earlier vote for the same value [${RULE}]`, () => {
  const votesAgain = (report: string): string[] => [
    'n2 prepare 2',
    'n1 promise 2 1:x',
    `n2 promise 2${report}`,
    'n2 accept 2 x',
    'n1 accepted 2 x',
    'n2 accepted 2 x',
    'n2 decided x ballot=2',
  ];
  const REPORTS_FIRST_VOTE = ['n3 prepare 6', 'n1 promise 6 1:x', ...ADOPTS_X];

  it('conforms if that vote chose the value', { tags: 'long' }, async () => {
    const run = [...CHOSEN_X, 'n1 decided x', ...votesAgain(' 1:x'), ...REPORTS_FIRST_VOTE];
    expect(await outcomesOf(run, OMISSIONS)).toEqual(['conforms']);
  });

  it('conforms if the later vote is counted after the report', { tags: 'long' }, async () => {
    const again = votesAgain(' 1:x').slice(0, -1);
    const run = [
      ...CHOSEN_X,
      'n1 decided x',
      ...again,
      ...REPORTS_FIRST_VOTE,
      'n2 decided x ballot=2',
    ];
    expect(await outcomesOf(run, OMISSIONS)).toEqual(['conforms']);
  });

  it('is a violation if only the later vote chose the value', { tags: 'long' }, async () => {
    const run = [...VOTED_X, ...votesAgain(''), 'n1 decided x', ...REPORTS_FIRST_VOTE];
    expect(await outcomesOf(run)).toEqual([RULE]);
    expect(await outcomesOf(run, [['accepted']])).not.toContain('conforms');
  });
});

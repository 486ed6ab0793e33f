/** A pass names the exceptions that it needed, in every profile and order. */

import { expect, it } from 'vitest';
import { EXCEPTIONS } from '../../model/rules/exceptions.js';
import { CHECKED_RULE_IDS } from '../../model/rules/rules.js';
import { sampleOf } from '../testing/sample.js';
import { buildHeader, buildTrace } from '../testing/traces.js';
import { checkTrace } from './pipeline.js';
import { exceptionsIn } from './precheck/precheck.js';
import { outcomesOf } from './testing/outcomes.js';

const ELECTION = ['n1 prepare 2', 'n1 promise 2', 'n2 promise 2'];
const CHOICE = ['n1 accept 2 x', 'n1 accepted 2 x', 'n2 accepted 2 x', 'n1 decided x'];

const exceptionsOf = (run: string[], fields = {}) =>
  outcomesOf(run, [[]], (result) => [result.verdict, ...exceptionsIn(result)].join(' '), fields);

it('names none for textbook Paxos', async () =>
  expect(await exceptionsOf([...ELECTION, ...CHOICE])).toEqual(['conforms']));

it('names a copied vote', async () => {
  const copy = ['n3 prepare 3', 'n3 promise 3', 'n3 decided x', 'n3 accepted 2 x'];
  expect(await exceptionsOf([...ELECTION, ...CHOICE, ...copy])).toEqual(['conforms copied-vote']);
});

it('names a prepare that is repeated after a restart', async () => {
  const run = [...ELECTION, 'n1 crash', 'n1 restart', 'n1 prepare 2', ...CHOICE];
  expect(await exceptionsOf(run)).toEqual(['conforms repeated-prepare']);
});

it('names a resumed ballot if its leader had a proposal to remember', async () => {
  const run = [...ELECTION, ...CHOICE, 'n1 crash', 'n1 restart', 'n1 prepare 2'];
  expect(await exceptionsOf(run)).toEqual(['conforms repeated-prepare resumed-ballot']);
});

it('names a resumed ballot if its leader proposes without preparing again', async () => {
  const run = [...ELECTION, 'n1 crash', 'n1 restart', ...CHOICE];
  expect(await exceptionsOf(run)).toEqual(['conforms resumed-ballot']);
});

it('names a resumed ballot if its leader goes on in a new slot', () => {
  const run = [...ELECTION, ...CHOICE, 'n1 crash', 'n1 restart', 'n1 accept 2 y@2'].join('; ');
  const result = checkTrace(buildTrace(buildHeader({ profile: 'multi' }), run), 'harness');
  expect([result.verdict, ...exceptionsIn(result)]).toEqual(['conforms', 'resumed-ballot']);
});

it.each(
  sampleOf(1, [
    [
      'n1 promise 40 10:x; n2 promise 40 20:y; n3 promise 40 30:z; n3 state 40 30:z',
      'conforms remembered-proposal',
    ],
    // The first run that the search finds uses the exception, but another does not.
    ['n2 state 4 1:z; n1 state 4 4:x; n3 state 4 3:z', 'conforms'],
    // n1 can vote for z in ballot 15 after it has logged its state.
    ['n1 state 10 10:x; n2 state 20 20:y; n3 state 30 30:z', 'conforms'],
  ]),
)('names an exception that only inferred events need: %s', async (run, expected) => {
  expect(await exceptionsOf(run.split('; '), { complete: [] })).toEqual([expected]);
});

it.each([
  ['z', ['remembered-proposal']],
  ['y', []],
])(
  'names the exceptions that final votes for x, y and %s need to hold at once',
  (value, expected) => {
    const states = `n1 state votes=[{ballot:10,value:x}]; n2 state votes=[{ballot:20,value:y}]; n3 state votes=[{ballot:30,value:${value}}]`;
    const result = checkTrace(buildTrace(buildHeader({ complete: [] }), states), 'log');
    expect([result.verdict, ...exceptionsIn(result)]).toEqual(['conforms', ...expected]);
  },
);

it('does not count an exception as a rule', async () => {
  const run = [...ELECTION, 'n1 accept 2 x', 'n1 crash', 'n1 restart', ...CHOICE];
  const counted = await outcomesOf(run, [[]], ({ exercised }) =>
    String('resumed-ballot' in exercised),
  );
  expect(counted).toEqual(['false']);
  expect(CHECKED_RULE_IDS.filter((id) => id in EXCEPTIONS)).toEqual([]);
});

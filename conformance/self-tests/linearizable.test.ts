import { expect, it } from 'vitest';
import abdRegister from '../../docs/examples/abd-register.js';
import { exploreProtocol } from '../../src/engine/general/protocol.js';
import { reportsOf } from './model-reports.js';

it.each(['persistent', {}, { loss: true }, { reordering: true, duplication: true }] as const)(
  'the ABD register needs its write-back on the network %j',
  { tags: 'long' },
  (network) => {
    const verdictWith = (writeBack: boolean) =>
      exploreProtocol(abdRegister({ network, writeBack }), { reduce: true }).verdict;
    expect([verdictWith(false), verdictWith(true)]).toEqual(['unsafe', 'conforms']);
  },
);

it('shows the calls, and the result that no order explains', { tags: 'long' }, () => {
  const { text, page } = reportsOf(abdRegister({ writeBack: false }));
  const calls = ['c1: "x" is still open', 'c2: "r" returns "x"', 'c2: "r" returns "-"'];
  const cause =
    'No order of these calls explains the last result of c2. Expected "x", but got "-".';
  for (const part of [...calls, cause]) expect(text).toContain(part);
  expect(text).not.toContain('explanations');
  expect(JSON.parse(page).model.runs[0].historyTexts).toEqual([...calls, cause]);
});

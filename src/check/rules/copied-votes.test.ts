/** A node may copy a chosen entry below its promise, and no other entry. */
import { describe, expect, it } from 'vitest';
import { OMISSIONS, outcomesOf } from '../testing/outcomes.js';

const VOTED_X = [
  'n2 prepare 1',
  'n2 promise 1',
  'n3 promise 1',
  'n2 accept 1 x',
  'n2 accepted 1 x',
];
const CHOSEN_X = [...VOTED_X, 'n3 accepted 1 x'];
const DECIDED_X = [...CHOSEN_X, 'n2 decided x'];
const CAMPAIGN = ['n1 prepare 3', 'n1 promise 3'];
const ADOPTS_X = [...CAMPAIGN, 'n2 promise 3 1:x', 'n1 accept 3 x', 'n1 accepted 3 x'];
const COPY = ['n1 accepted 1 x', 'n1 decided x'];
const REPORT = ['n3 prepare 5', 'n1 promise 5 1:x'];

describe('a copied entry [promise-kept]', () => {
  describe.each(
    Object.entries({
      'below a promise': [...DECIDED_X, ...CAMPAIGN, ...COPY],
      'in place of a higher vote': [...DECIDED_X, ...ADOPTS_X, ...COPY, ...REPORT],
      'after a restart': [...DECIDED_X, ...CAMPAIGN, 'n1 crash', 'n1 restart', ...COPY],
      'from a later ballot than the one that chose it': [
        ...[...DECIDED_X, 'n3 prepare 2', 'n3 promise 2 1:x', 'n2 promise 2 1:x', 'n3 accept 2 x'],
        ...[...CAMPAIGN, 'n1 accepted 2 x'],
      ],
    }),
  )('%s', (_, run) => {
    const omissions = OMISSIONS.filter((kinds) => !kinds.includes('accepted'));

    it.each(omissions.map((kinds) => [kinds]))('conforms with %j unlogged', async (omitted) =>
      expect(await outcomesOf(run, [omitted])).toEqual(['conforms']),
    );
  });

  it.each([[[]], [CAMPAIGN], [['n1 crash']]])(
    'needs no event if a restart recovers it, after %j',
    async (past) => {
      const run = [...past, ...VOTED_X, 'n1 crash', 'n1 restart', ...REPORT];
      expect(await outcomesOf(run)).toEqual(['conforms']);
    },
  );

  it('is not assumed of a node that also lowers its promise', async () => {
    const run = [...DECIDED_X, ...CAMPAIGN, 'n1 promise 1', ...COPY];
    const rules = await outcomesOf(run, [[]], ({ findings }) => findings.at(-1)!.rule);
    expect(rules).toEqual(['promise-kept']);
  });

  it('is not assumed if the vote is only below another vote', async () => {
    const election = ['n3 prepare 2', 'n3 promise 2 1:x', 'n2 promise 2 1:x', 'n3 accept 2 x'];
    const run = [...DECIDED_X, ...election, 'n1 accepted 2 x', ...COPY];
    const rules = await outcomesOf(run, [[]], ({ findings }) => findings.at(-1)!.rule);
    expect(rules).toEqual(['vote-monotone']);
  });

  it('is not blamed if the votes that chose it were lost', async () => {
    const run = [...VOTED_X, 'n3 lost', 'n2 decided x', ...CAMPAIGN, ...COPY];
    expect(await outcomesOf(run)).not.toContain('promise-kept');
  });

  it('must be reported like any vote', async () => {
    const run = [...DECIDED_X, ...CAMPAIGN, ...COPY];
    expect(await outcomesOf([...run, ...REPORT], [[], ['accept']])).toEqual(['conforms']);
    expect(await outcomesOf([...run, 'n3 prepare 5', 'n1 promise 5'])).not.toContain('conforms');
  });

  it.each(
    Object.entries({
      'it completes the quorum itself': [...VOTED_X, ...CAMPAIGN, ...COPY, 'n2 decided x'],
      'only a higher ballot chose it': [...VOTED_X, ...ADOPTS_X, 'n2 accepted 3 x', ...COPY],
      'its quorum needs another copy': [
        ...VOTED_X,
        ...CAMPAIGN,
        'n3 promise 3',
        'n3 accepted 1 x',
        ...COPY,
      ],
    }),
  )('is a violation if %s', async (_, run) =>
    expect(await outcomesOf(run)).toEqual(['promise-kept']),
  );
});

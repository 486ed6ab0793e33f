import { describe, expect, it } from 'vitest';
import { isEnabled } from '../../../model/synod.js';
import { explore } from '../../engine/reference-explorer.js';
import { REGISTER_NAMES, DEFAULT_CONFIG, protocolOf, type ClusterConfig } from './config.js';
import { type SearchGoal, describeGoal, goalProperties } from './goal.js';
import { parseRunAction } from './run-action.js';
import { type Run, clusterAt, executeRun } from './run.js';
import { type SearchOutcome, type SearchRequest, findShortestRun } from './shortest.js';
import { propertyVerdicts } from './verdicts.js';

function runSearch(request: SearchRequest): SearchOutcome {
  const search = findShortestRun(request);
  for (;;) {
    const { done, value } = search.next();
    if (done) return value;
  }
}

const searchFor = (
  config: Partial<ClusterConfig>,
  goal: SearchGoal,
  actionsText = '',
  overrides: Partial<SearchRequest> = {},
): SearchOutcome => {
  const run: Run = {
    config: { ...DEFAULT_CONFIG, ...config },
    actions: actionsText === '' ? [] : actionsText.split(' ').map((text) => parseRunAction(text)!),
  };
  return runSearch({ run, from: run.actions.length, goal, ...overrides });
};

const lengthOf = (outcome: SearchOutcome): number | string =>
  outcome.kind === 'found' ? outcome.actions.length : outcome.kind;

describe('searching for the shortest run', () => {
  it(
    'finds the same length as the reference model checker, for every goal (A=2 B=2 V=2)',
    { tags: 'long' },
    () => {
      for (const mutants of [[], ['P1']]) {
        const config = { ...DEFAULT_CONFIG, acceptors: 2, ballots: 2, mutants };
        const referenceResult = explore(protocolOf(config), [
          ...goalProperties({ kind: 'broken' }),
          ...goalProperties({ kind: 'decision' }),
        ]);
        expect(lengthOf(searchFor(config, { kind: 'disagreement' }))).toBe(
          referenceResult.shortestLengths.get('Agreement') ?? 'never',
        );
        expect(lengthOf(searchFor(config, { kind: 'decision' }))).toBe(
          referenceResult.shortestLengths.get('CanChoose'),
        );
        const violationLengths = [...referenceResult.shortestLengths]
          .filter(([name]) => name !== 'CanChoose')
          .map(([, length]) => length);
        expect(lengthOf(searchFor(config, { kind: 'broken' }))).toBe(
          violationLengths.length === 0 ? 'never' : Math.min(...violationLengths),
        );
        expect(lengthOf(searchFor(config, { kind: 'property', name: 'SafeAt' }))).toBe(
          referenceResult.shortestLengths.get('SafeAt') ?? 'never',
        );
      }
    },
  );

  it('returns a run that violates the target property in its last step', { tags: 'long' }, () => {
    const searchResult = searchFor({ mutants: ['A1'] }, { kind: 'disagreement' });
    const run: Run = {
      config: { ...DEFAULT_CONFIG, mutants: ['A1'] },
      actions:
        searchResult.kind === 'found'
          ? searchResult.actions.map((text) => parseRunAction(text)!)
          : [],
    };
    expect(
      propertyVerdicts(executeRun(run)).find(({ property }) => property.name === 'Agreement')!
        .firstStep,
    ).toBe(17);
  });

  it('finds a run from the cursor that enables an action with a specific acceptor and value', () => {
    const action = { kind: 'vote', acceptor: 2, ballot: 2, value: 1 } as const;
    const searchResult = searchFor(
      {},
      { kind: 'enabled', action },
      'prepare1 prepare1~a3 prepare2 prepare2~a1',
    );
    expect(searchResult).toMatchObject({
      kind: 'found',
      actions: [expect.stringMatching(/^prepare2~a[23]$/), 'accept2y'],
    });
    const actions = [
      ...'prepare1 prepare1~a3 prepare2 prepare2~a1'.split(' '),
      ...(searchResult.kind === 'found' ? searchResult.actions : []),
    ].map((text) => parseRunAction(text)!);
    const execution = executeRun({ config: DEFAULT_CONFIG, actions });
    expect([
      isEnabled(execution.protocol, clusterAt(execution, 5), action),
      isEnabled(execution.protocol, clusterAt(execution, 6), action),
    ]).toEqual([false, true]);
    // Once x is chosen, no continuation of the run lets a leader propose y.
    expect(
      searchFor(
        {},
        { kind: 'enabled', action: { kind: 'accept', ballot: 2, value: 1 } },
        'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a1 accept1x~a2',
      ),
    ).toMatchObject({ kind: 'never' });
    expect(describeGoal({ kind: 'enabled', action })).toBe('a state that allows accept(2, y) → a3');
  });

  it('finds a lost update in a register whose acceptors forget their promises', () => {
    const searchResult = searchFor(
      { isRegister: true, ballots: 2, values: 2, mutants: ['C3'] },
      { kind: 'disagreement' },
    );
    expect([
      lengthOf(searchResult),
      lengthOf(searchFor({ isRegister: true, ballots: 2, values: 2 }, { kind: 'disagreement' })),
    ]).toEqual([13, 'never']);
    expect([
      describeGoal({ kind: 'disagreement' }, REGISTER_NAMES),
      describeGoal({ kind: 'disagreement' }),
    ]).toEqual(['a lost update', 'two chosen values']);
  });

  it('tries two ballots in an oversized register, and gives no advice about values', () => {
    const config = { isRegister: true, ballots: 5, values: 5 } as const;
    expect(searchFor({ ...config, mutants: ['A5'] }, { kind: 'disagreement' })).toMatchObject({
      kind: 'found',
      ballots: 2,
    });
    expect(searchFor(config, { kind: 'disagreement' })).toMatchObject({
      kind: 'impossible',
      reason: expect.stringMatching(/Use fewer ballots\.$/),
    });
  });

  it('reports its progress at the state limit, an oversized cluster, and a goal that already holds', () => {
    const outcome = searchFor({}, { kind: 'disagreement' }, '', { maxStates: 5000 });
    expect(outcome).toMatchObject({ kind: 'limit', length: expect.any(Number) });
    expect(outcome.kind === 'limit' && outcome.states > 5000 && outcome.length > 3).toBe(true);
    expect(searchFor({ ballots: 8, values: 4 }, { kind: 'disagreement' })).toMatchObject({
      kind: 'impossible',
      reason: expect.stringMatching(/\d\. Use fewer ballots or values\.$/),
    });
    expect(
      searchFor(
        { mutants: ['A1'] },
        { kind: 'decision' },
        'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a1 accept1x~a2',
      ),
    ).toMatchObject({ kind: 'found', actions: [] });
  });
});

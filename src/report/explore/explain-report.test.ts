import { describe, expect, test } from 'vitest';
import { DERIVATION, RULES_BEHIND } from '../../../model/properties/derivation.js';
import { PROPERTIES } from '../../../model/properties/invariants.js';
import { ruleNamed } from '../../../model/rules/rules.js';
import { describeExplained, explainable, explained, explainedJson } from './explain-report.js';

describe('explain', () => {
  test('every property has the rules behind it, and every rule is one of the book', () => {
    expect(Object.keys(RULES_BEHIND)).toEqual(PROPERTIES.map(({ name }) => name));
    for (const id of [
      ...Object.values(RULES_BEHIND),
      ...DERIVATION.map(({ needs }) => needs),
    ].flat())
      expect(ruleNamed(id).id).toBe(id);
  });

  test('the steps of the paper lead from P2c to Agreement, and speak of properties that there are', () => {
    const chain = ['P2c'];
    for (
      let next = DERIVATION.find(({ name }) => name === 'P2c');
      next?.implies !== undefined;
      next = DERIVATION.find(({ name }) => name === next.implies)
    )
      chain.push(next.implies);
    expect(chain).toEqual(['P2c', 'P2b', 'P2a', 'P2', 'Agreement']);
    for (const { properties } of DERIVATION)
      for (const name of properties) expect(PROPERTIES.map((one) => one.name)).toContain(name);
  });

  test.each(explainable().map(({ name }) => name))(
    '%s: is explained, with what supports it',
    (name) => {
      const it = explained(name)!;
      expect(it.name).toBe(name);
      expect(it.obligations.length + it.explored.length + it.invariants.length).toBeGreaterThan(0);
      expect(describeExplained(it)[0]).toBe(`${name}: ${it.sentence}`);
      expect(explainedJson(it)).toMatchObject({ format: 'paxcheck-explanation', name });
    },
  );

  test('P2, P2a and P2b are implications that the prover shows', () => {
    expect(['P2', 'P2a', 'P2b'].map((name) => explained(name)!.obligations)).toEqual([
      ['implication: P2'],
      ['implication: P2a'],
      ['implication: P2b'],
    ]);
  });

  test('each level is supported by the obligations that it refines the one above', () => {
    const kinds = (name: string): string[] => [
      ...new Set(explained(name)!.obligations.map((id) => id.split(': ').slice(0, -1).join(': '))),
    ];
    expect(explained('Synod')!.obligations).toContain(
      'refinement: vote is voteFor: some-quorum-shows-it-safe',
    );
    expect(explained('Voting')!.obligations).toContain(
      'Voting: refinement: voteFor is choose: nothing-chosen-yet',
    );
    expect(kinds('Consensus')).toEqual(['Consensus: consecution: choose']);
  });

  test('a rule is shown with the shortest run without it', () => {
    const behind = explained('PromiseKept')!.rules.find(({ id }) => id === 'promise-kept')!;
    expect([behind.without?.mutant.id, behind.without?.run.length]).toEqual(['A2', 8]);
    expect(describeExplained(explained('promisekept')!).join('\n')).toContain(
      'Agreement is lost after 8 actions, in 1 acceptor and 2 ballots',
    );
  });

  test('nothing of that name: undefined', () => {
    expect(explained('Paxos')).toBeUndefined();
  });
});

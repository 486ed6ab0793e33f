import { describe, expect, test } from 'vitest';
import { DERIVATION, RULES_BEHIND } from '../../../model/properties/derivation.js';
import { PROPERTIES } from '../../../model/properties/invariants.js';
import { ruleNamed } from '../../../model/rules/rules.js';
import {
  describeTopicExplanation,
  listExplainTopics,
  explainTopic,
  topicExplanationJson,
} from './explain-report.js';

describe('explain', () => {
  test('every property lists its supporting rules, and each of them exists', () => {
    expect(Object.keys(RULES_BEHIND)).toEqual(PROPERTIES.map(({ name }) => name));
    for (const id of [
      ...Object.values(RULES_BEHIND),
      ...DERIVATION.map(({ needs }) => needs),
    ].flat())
      expect(ruleNamed(id).id).toBe(id);
  });

  test('the derivation steps lead from P2c to Agreement and name only existing properties', () => {
    const implicationChain = ['P2c'];
    for (
      let step = DERIVATION.find(({ name }) => name === 'P2c');
      step?.implies !== undefined;
      step = DERIVATION.find(({ name }) => name === step.implies)
    )
      implicationChain.push(step.implies);
    expect(implicationChain).toEqual(['P2c', 'P2b', 'P2a', 'P2', 'Agreement']);
    for (const { properties } of DERIVATION)
      for (const name of properties)
        expect(PROPERTIES.map((property) => property.name)).toContain(name);
  });

  test.each(listExplainTopics().map(({ name }) => name))(
    '%s has an explanation with supporting checks',
    (name) => {
      const explanation = explainTopic(name)!;
      expect(explanation.name).toBe(name);
      expect(
        explanation.obligations.length +
          explanation.checkedProperties.length +
          explanation.invariants.length,
      ).toBeGreaterThan(0);
      expect(describeTopicExplanation(explanation)[0]).toBe(`${name}: ${explanation.sentence}`);
      expect(topicExplanationJson(explanation)).toMatchObject({
        format: 'paxcheck-explanation',
        name,
      });
    },
  );

  test('P2, P2a and P2b are supported by implication obligations', () => {
    expect(['P2', 'P2a', 'P2b'].map((name) => explainTopic(name)!.obligations)).toEqual([
      ['implication: P2'],
      ['implication: P2a'],
      ['implication: P2b'],
    ]);
  });

  test('each specification level is supported by the obligations that prove it refines the level above', () => {
    const obligationKinds = (name: string): string[] => [
      ...new Set(
        explainTopic(name)!.obligations.map((id) => id.split(': ').slice(0, -1).join(': ')),
      ),
    ];
    expect(explainTopic('Synod')!.obligations).toContain(
      'refinement: vote is voteFor: some-quorum-shows-it-safe',
    );
    expect(explainTopic('Voting')!.obligations).toContain(
      'Voting: refinement: voteFor is choose: nothing-chosen-yet',
    );
    expect(obligationKinds('Consensus')).toEqual(['Consensus: consecution: choose']);
  });

  test('a rule is shown with the shortest counterexample of a mutant that drops it', () => {
    const supportingRule = explainTopic('PromiseKept')!.rules.find(
      ({ id }) => id === 'promise-kept',
    )!;
    expect([
      supportingRule.shortestMutant?.mutant.id,
      supportingRule.shortestMutant?.run.length,
    ]).toEqual(['A2', 8]);
    expect(describeTopicExplanation(explainTopic('promisekept')!).join('\n')).toContain(
      'violates Agreement after 8 steps (1 acceptor, 2 ballots)',
    );
  });

  test('an unknown topic has no explanation', () => {
    expect(explainTopic('Paxos')).toBeUndefined();
  });
});

test('finds an invariant by the name of its rule', () => {
  expect(explainTopic('promise-kept')).toMatchObject({ name: 'PromiseKept' });
});

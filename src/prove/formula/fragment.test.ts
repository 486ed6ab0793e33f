import { describe, expect, test } from 'vitest';
import { MUTANTS } from '../../../model/mutants/mutants.js';
import { REGISTER_MUTANTS } from '../../../model/mutants/register-mutants.js';
import { acceptor, all, and, atom, ballot, not, some } from './formula.js';
import { alternations, boundTwice, cycleIn } from './fragment.js';
import { obligationsOf, sortNamesFor, undecidableSort } from '../obligations.js';
import { ONE_KIND, TWO_KINDS } from './smt.js';
import { registerNamed, ruleFor, systemNamed } from '../system/variants.js';

const [A, B] = [acceptor('A'), ballot('B')];

describe('the decidable fragment', () => {
  const asked = [
    ...MUTANTS.map(({ id }) => [id, 'synod', systemNamed] as const),
    ...REGISTER_MUTANTS.map(({ id }) => [id, 'register', registerNamed] as const),
  ];

  test.each(asked.filter((_, at) => process.env.PAXCHECK_SLOW !== undefined || at % 4 === 0))(
    '%s, %s: no Skolem function leads from a sort back to it, and no variable is bound twice',
    (id, _protocol, of) => {
      const rule = ruleFor(id);
      const system = of(id, rule);
      const obligations = obligationsOf(system);
      expect(obligations.length).toBeGreaterThan(100);
      for (const { id: name, assertions } of obligations)
        for (const { formula } of assertions) expect(boundTwice(formula), name).toBeNull();
      expect(
        obligations
          .map((obligation) => undecidableSort(obligation, sortNamesFor(rule, system)))
          .filter((sort) => sort !== null),
      ).toEqual([]);
    },
  );

  test.each(['majority', 'flexible', 'any'] as const)(
    '%s: everything leads to acceptors, and nothing from them',
    (rule) => {
      for (const system of [systemNamed(undefined, rule), registerNamed(undefined, rule)]) {
        const edges = new Set(
          obligationsOf(system).flatMap(({ assertions }) => [
            ...alternations(
              assertions.map(({ formula }) => formula),
              sortNamesFor(rule, system),
            ),
          ]),
        );
        expect([...edges].filter((edge) => !edge.endsWith('-> Acceptor'))).toEqual([]);
      }
    },
  );

  test('finds a cycle: every acceptor has a ballot, and every ballot an acceptor', () => {
    const both = [all([A], some([B], atom('r', A, B))), all([B], some([A], atom('r', A, B)))];
    expect(cycleIn(alternations(both, TWO_KINDS))).toBe('Acceptor');
    expect(cycleIn(alternations(both.slice(0, 1), TWO_KINDS))).toBeNull();
  });

  test('finds a variable that is bound inside of its own scope', () => {
    expect(boundTwice(all([A], and(atom('p', A), some([B, A], atom('p', A)))))).toBe('A');
    expect(boundTwice(and(all([A], atom('p', A)), some([A], atom('p', A))))).toBeNull();
  });

  test('a `not` exchanges the two quantifiers', () => {
    expect([...alternations([not(some([A], all([B], atom('r', A, B))))], ONE_KIND)]).toEqual([
      'Acceptor -> Ballot',
    ]);
    expect([...alternations([and(some([A], all([B], atom('r', A, B))))], ONE_KIND)]).toEqual([]);
  });
});

import { describe, expect, test } from 'vitest';
import { MUTANTS } from '../../../model/mutants/mutants.js';
import { REGISTER_MUTANTS } from '../../../model/mutants/register-mutants.js';
import { obligationsOf, sortNamesFor, undecidableSort } from '../obligations.js';
import {
  hasFormulas,
  registerSystemNamed,
  quorumRuleFor,
  systemNamed,
} from '../system/variants.js';
import { acceptor, all, and, atom, ballot, not, some } from './formula.js';
import { alternations, findShadowedVariable, findCyclicSort } from './fragment.js';
import { SHARED_QUORUM_SORT, SEPARATE_QUORUM_SORTS } from './smt.js';

const [A, B] = [acceptor('A'), ballot('B')];

describe('the decidable fragment', () => {
  const cases = [
    ...MUTANTS.filter(hasFormulas).map(({ id }) => [id, 'synod', systemNamed] as const),
    ...REGISTER_MUTANTS.filter(hasFormulas).map(
      ({ id }) => [id, 'register', registerSystemNamed] as const,
    ),
  ];

  test.each(cases)(
    '%s, %s: the Skolem functions form no cycle, and no variable is shadowed',
    (id, _protocol, createSystem) => {
      const rule = quorumRuleFor(id);
      const system = createSystem(id, rule);
      const obligations = obligationsOf(system);
      expect(obligations.length).toBeGreaterThan(100);
      for (const { id: name, assertions } of obligations)
        for (const { formula } of assertions)
          expect(findShadowedVariable(formula), name).toBeNull();
      expect(
        obligations
          .map((obligation) => undecidableSort(obligation, sortNamesFor(rule, system)))
          .filter((sort) => sort !== null),
      ).toEqual([]);
    },
  );

  test.each(['majority', 'flexible', 'any'] as const)(
    '%s: every quantifier alternation leads to the acceptor sort',
    (rule) => {
      for (const system of [systemNamed(undefined, rule), registerSystemNamed(undefined, rule)]) {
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
    const cyclicFormulas = [
      all([A], some([B], atom('r', A, B))),
      all([B], some([A], atom('r', A, B))),
    ];
    expect(findCyclicSort(alternations(cyclicFormulas, SEPARATE_QUORUM_SORTS))).toBe('Acceptor');
    expect(
      findCyclicSort(alternations(cyclicFormulas.slice(0, 1), SEPARATE_QUORUM_SORTS)),
    ).toBeNull();
  });

  test('finds a variable that is bound again within its own scope', () => {
    expect(findShadowedVariable(all([A], and(atom('p', A), some([B, A], atom('p', A)))))).toBe('A');
    expect(findShadowedVariable(and(all([A], atom('p', A)), some([A], atom('p', A))))).toBeNull();
  });

  test('negation swaps universal and existential quantifiers', () => {
    expect([
      ...alternations([not(some([A], all([B], atom('r', A, B))))], SHARED_QUORUM_SORT),
    ]).toEqual(['Acceptor -> Ballot']);
    expect([
      ...alternations([and(some([A], all([B], atom('r', A, B))))], SHARED_QUORUM_SORT),
    ]).toEqual([]);
  });
});

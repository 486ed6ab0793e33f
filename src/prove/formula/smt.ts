/** Prints formulas as SMT-LIB 2.6 in the logic UF (uninterpreted sorts and functions). */

import { type Formula, type Signature, type Sort, type Term, NONE } from './formula.js';

/**
 * The SMT name of each sort. If both phases use the same quorums, the two quorum sorts share a
 * name.
 */
export type SortNames = Readonly<Record<Sort, string>>;

export const SEPARATE_QUORUM_SORTS: SortNames = {
  acceptor: 'Acceptor',
  ballot: 'Ballot',
  value: 'Value',
  quorum1: 'Quorum1',
  quorum2: 'Quorum2',
};
export const SHARED_QUORUM_SORT: SortNames = {
  ...SEPARATE_QUORUM_SORTS,
  quorum1: 'Quorum',
  quorum2: 'Quorum',
};

/** Merges the value sort into the ballot sort, as the register model requires. */
export const valuesAreBallots = (names: SortNames): SortNames => ({
  ...names,
  value: names.ballot,
});

const hasSharedQuorumSort = ({ quorum1, quorum2 }: SortNames): boolean => quorum1 === quorum2;

const relationName = (relation: string, names: SortNames): string =>
  hasSharedQuorumSort(names) && (relation === 'member1' || relation === 'member2')
    ? 'member'
    : relation;

const distinctNames = (names: SortNames): string[] => [...new Set(Object.values(names))];

export function toSmt(formula: Formula, names: SortNames): string {
  const print = (part: Formula): string => toSmt(part, names);
  switch (formula.op) {
    case 'atom':
      return `(${relationName(formula.relation, names)} ${formula.args.map(({ name }) => name).join(' ')})`;
    case 'below':
      return `(below ${formula.left.name} ${formula.right.name})`;
    case 'equal':
      return `(= ${formula.left.name} ${formula.right.name})`;
    case 'not':
      return `(not ${print(formula.of)})`;
    case 'and':
    case 'or':
      if (formula.of.length === 0) return formula.op === 'and' ? 'true' : 'false';
      return formula.of.length === 1
        ? print(formula.of[0]!)
        : `(${formula.op} ${formula.of.map(print).join(' ')})`;
    default:
      return (
        `(${formula.op === 'all' ? 'forall' : 'exists'} ` +
        `(${formula.variables.map(({ name, sort }) => `(${name} ${names[sort]})`).join(' ')}) ` +
        `${print(formula.of)})`
      );
  }
}

export interface SmtProblem {
  readonly comment: readonly string[];
  readonly signature: Signature;
  readonly names: SortNames;
  readonly constants: readonly Term[];
  readonly assertions: readonly { readonly comment: string; readonly formula: Formula }[];
}

const declaredRelations = (signature: Signature, names: SortNames) =>
  Object.entries(signature).flatMap(([relation, sorts]) =>
    hasSharedQuorumSort(names) && relation === 'member2'
      ? []
      : [[relationName(relation, names), sorts] as const],
  );

/**
 * Returns a complete SMT-LIB file: declarations, ballot order axioms, assertions and `(check-sat)`.
 */
export function smtFile({ comment, signature, names, constants, assertions }: SmtProblem): string {
  return [
    ...comment.map((line) => `; ${line}`),
    '(set-logic UF)',
    ...distinctNames(names).map((name) => `(declare-sort ${name} 0)`),
    '(declare-fun below (Ballot Ballot) Bool)',
    ...declaredRelations(signature, names).map(
      ([relation, sorts]) =>
        `(declare-fun ${relation} (${sorts.map((sort) => names[sort]).join(' ')}) Bool)`,
    ),
    ...[NONE, ...constants].map(({ name, sort }) => `(declare-const ${name} ${names[sort]})`),
    '; ballots are totally ordered, and none is the lowest',
    '(assert (forall ((X Ballot)) (not (below X X))))',
    '(assert (forall ((X Ballot) (Y Ballot) (Z Ballot)) (=> (and (below X Y) (below Y Z)) (below X Z))))',
    '(assert (forall ((X Ballot) (Y Ballot)) (or (below X Y) (= X Y) (below Y X))))',
    '(assert (forall ((X Ballot)) (or (= X none) (below none X))))',
    ...assertions.flatMap(({ comment: label, formula }) => [
      `; ${label}`,
      `(assert ${toSmt(formula, names)})`,
    ]),
    '(check-sat)',
    '',
  ].join('\n');
}

/**
 * Evaluates first-order formulas over a finite cluster: acceptors 0..A-1, ballots 0..B (0 means no
 * ballot), values 0..V-1 and explicit quorums. If the truth value of every atomic formula is known,
 * the result is a boolean; otherwise it is a propositional formula.
 */

import type { AcceptorSet } from '../../../model/quorum.js';
import type { Formula, Sort, Term } from './formula.js';

export interface Scope {
  readonly acceptors: number;
  readonly ballots: number;
  readonly values: number;
  readonly phase1: readonly AcceptorSet[];
  readonly phase2: readonly AcceptorSet[];
}

/** A propositional formula. Strings are propositions that stand for atoms of unknown value. */
export type GroundFormula =
  | boolean
  | string
  | { readonly op: 'and' | 'or'; readonly of: readonly GroundFormula[] }
  | { readonly op: 'not'; readonly of: GroundFormula };

/**
 * Returns the truth value of a relation for the given arguments, or a propositional variable if
 * that value is unknown.
 */
export type Atoms = (relation: string, args: readonly number[]) => GroundFormula;

export const elementsOf = (scope: Scope, sort: Sort): number[] => {
  const sizes: Readonly<Record<Sort, number>> = {
    acceptor: scope.acceptors,
    ballot: scope.ballots + 1,
    value: scope.values,
    quorum1: scope.phase1.length,
    quorum2: scope.phase2.length,
  };
  return Array.from({ length: sizes[sort] }, (_, element) => element);
};

/** Yields every way to assign concrete acceptors, ballots, values or quorums to the variables. */
export function* assignments(
  scope: Scope,
  variables: readonly Term[],
): Generator<Record<string, number>> {
  const [firstVariable, ...otherVariables] = variables;
  if (firstVariable === undefined) {
    yield {};
    return;
  }
  for (const element of elementsOf(scope, firstVariable.sort))
    for (const otherBindings of assignments(scope, otherVariables))
      yield { [firstVariable.name]: element, ...otherBindings };
}

export const groundNot = (operand: GroundFormula): GroundFormula =>
  typeof operand === 'boolean'
    ? !operand
    : typeof operand === 'object' && operand.op === 'not'
      ? operand.of
      : { op: 'not', of: operand };

function join(op: 'and' | 'or', parts: Iterable<GroundFormula>): GroundFormula {
  const absorbingValue = op === 'or';
  const undecidedParts: GroundFormula[] = [];
  for (const part of parts) {
    if (part === absorbingValue) return absorbingValue;
    if (typeof part !== 'boolean') undecidedParts.push(part);
  }
  return undecidedParts.length === 0
    ? !absorbingValue
    : undecidedParts.length === 1
      ? undecidedParts[0]!
      : { op, of: undecidedParts };
}

export const groundAnd = (parts: Iterable<GroundFormula>): GroundFormula => join('and', parts);
export const groundOr = (parts: Iterable<GroundFormula>): GroundFormula => join('or', parts);

/**
 * Expands a formula's quantifiers over the finite domains in `scope`, giving a propositional
 * formula. `bindings` gives the values of its free variables.
 */
export function ground(
  formula: Formula,
  scope: Scope,
  atoms: Atoms,
  bindings: Readonly<Record<string, number>>,
): GroundFormula {
  const elementOf = ({ name }: Term): number => (name === 'none' ? 0 : bindings[name]!);
  switch (formula.op) {
    case 'atom':
      return formula.relation === 'member1' || formula.relation === 'member2'
        ? isMember(
            scope,
            formula.relation,
            elementOf(formula.args[0]!),
            elementOf(formula.args[1]!),
          )
        : atoms(formula.relation, formula.args.map(elementOf));
    case 'below':
      return elementOf(formula.left) < elementOf(formula.right);
    case 'equal':
      return elementOf(formula.left) === elementOf(formula.right);
    case 'not':
      return groundNot(ground(formula.of, scope, atoms, bindings));
    case 'and':
    case 'or':
      return join(
        formula.op,
        mapLazily(formula.of, (part) => ground(part, scope, atoms, bindings)),
      );
    default: {
      const { of: body } = formula;
      return join(
        formula.op === 'all' ? 'and' : 'or',
        mapLazily(assignments(scope, formula.variables), (assignment) =>
          ground(body, scope, atoms, { ...bindings, ...assignment }),
        ),
      );
    }
  }
}

function* mapLazily<T>(
  items: Iterable<T>,
  groundItem: (item: T) => GroundFormula,
): Generator<GroundFormula> {
  for (const item of items) yield groundItem(item);
}

const isMember = (
  scope: Scope,
  relation: 'member1' | 'member2',
  acceptor: number,
  quorum: number,
): boolean =>
  (((relation === 'member1' ? scope.phase1 : scope.phase2)[quorum]! >> acceptor) & 1) === 1;

/** Evaluates a formula to true or false in a finite state where every relation is fully known. */
export function holds(
  formula: Formula,
  scope: Scope,
  atoms: (relation: string, args: readonly number[]) => boolean,
  bindings: Readonly<Record<string, number>> = {},
): boolean {
  const result = ground(formula, scope, atoms, bindings);
  if (typeof result !== 'boolean') throw new Error('an atom is open');
  return result;
}

/** The propositional formula as SMT-LIB. */
export function groundToSmt(formula: GroundFormula): string {
  if (typeof formula !== 'object') return String(formula);
  return formula.op === 'not'
    ? `(not ${groundToSmt(formula.of)})`
    : `(${formula.op} ${formula.of.map(groundToSmt).join(' ')})`;
}

/** Collects the names of the propositions in a formula. */
export function propositionsIn(
  formula: GroundFormula,
  propositions = new Set<string>(),
): Set<string> {
  if (typeof formula === 'string') propositions.add(formula);
  else if (typeof formula === 'object') {
    if (formula.op === 'not') propositionsIn(formula.of, propositions);
    else for (const part of formula.of) propositionsIn(part, propositions);
  }
  return propositions;
}

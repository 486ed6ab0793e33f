/**
 * Formulas in finite structures: acceptors 0..A-1, ballots 0..B in their order (0 is `none`), values 0..V-1, listed quorums.
 * Where the relations are known the answer is true or false; where they are left open, a formula of propositional logic.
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

/** True, false, or open; names of propositions stand for atoms. */
export type Ground =
  | boolean
  | string
  | { readonly op: 'and' | 'or'; readonly of: readonly Ground[] }
  | { readonly op: 'not'; readonly of: Ground };

/** What an atom is, of elements given by their numbers. */
export type Atoms = (relation: string, args: readonly number[]) => Ground;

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

/** All ways to give elements to these variables. */
export function* assignments(
  scope: Scope,
  variables: readonly Term[],
): Generator<Record<string, number>> {
  const [first, ...others] = variables;
  if (first === undefined) {
    yield {};
    return;
  }
  for (const element of elementsOf(scope, first.sort))
    for (const rest of assignments(scope, others)) yield { [first.name]: element, ...rest };
}

export const groundNot = (of: Ground): Ground =>
  typeof of === 'boolean'
    ? !of
    : typeof of === 'object' && of.op === 'not'
      ? of.of
      : { op: 'not', of };

function join(op: 'and' | 'or', parts: Iterable<Ground>): Ground {
  const absorbs = op === 'or';
  const open: Ground[] = [];
  for (const part of parts) {
    if (part === absorbs) return absorbs;
    if (typeof part !== 'boolean') open.push(part);
  }
  return open.length === 0 ? !absorbs : open.length === 1 ? open[0]! : { op, of: open };
}

export const groundAnd = (parts: Iterable<Ground>): Ground => join('and', parts);
export const groundOr = (parts: Iterable<Ground>): Ground => join('or', parts);

/** The formula in the scope, for these values of its free variables. */
export function ground(
  formula: Formula,
  scope: Scope,
  atoms: Atoms,
  given: Readonly<Record<string, number>>,
): Ground {
  const at = ({ name }: Term): number => (name === 'none' ? 0 : given[name]!);
  switch (formula.op) {
    case 'atom':
      return formula.relation === 'member1' || formula.relation === 'member2'
        ? isMember(scope, formula.relation, at(formula.args[0]!), at(formula.args[1]!))
        : atoms(formula.relation, formula.args.map(at));
    case 'below':
      return at(formula.left) < at(formula.right);
    case 'equal':
      return at(formula.left) === at(formula.right);
    case 'not':
      return groundNot(ground(formula.of, scope, atoms, given));
    case 'and':
    case 'or':
      return join(
        formula.op,
        lazily(formula.of, (part) => ground(part, scope, atoms, given)),
      );
    default: {
      const { of } = formula;
      return join(
        formula.op === 'all' ? 'and' : 'or',
        lazily(assignments(scope, formula.variables), (chosen) =>
          ground(of, scope, atoms, { ...given, ...chosen }),
        ),
      );
    }
  }
}

function* lazily<T>(items: Iterable<T>, make: (item: T) => Ground): Generator<Ground> {
  for (const item of items) yield make(item);
}

const isMember = (
  scope: Scope,
  relation: 'member1' | 'member2',
  acceptor: number,
  quorum: number,
): boolean =>
  (((relation === 'member1' ? scope.phase1 : scope.phase2)[quorum]! >> acceptor) & 1) === 1;

/** The value of a formula where every atom is known. */
export function holds(
  formula: Formula,
  scope: Scope,
  atoms: (relation: string, args: readonly number[]) => boolean,
  given: Readonly<Record<string, number>> = {},
): boolean {
  const result = ground(formula, scope, atoms, given);
  if (typeof result !== 'boolean') throw new Error('an atom is open');
  return result;
}

/** The propositional formula as SMT-LIB. */
export function groundToSmt(formula: Ground): string {
  if (typeof formula !== 'object') return String(formula);
  return formula.op === 'not'
    ? `(not ${groundToSmt(formula.of)})`
    : `(${formula.op} ${formula.of.map(groundToSmt).join(' ')})`;
}

/** The propositions in it. */
export function propositionsIn(formula: Ground, found = new Set<string>()): Set<string> {
  if (typeof formula === 'string') found.add(formula);
  else if (typeof formula === 'object') {
    if (formula.op === 'not') propositionsIn(formula.of, found);
    else for (const part of formula.of) propositionsIn(part, found);
  }
  return found;
}

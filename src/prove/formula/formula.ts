/**
 * First-order formulas over acceptors, ballots, values and quorums, as plain data. A formula can be
 * printed for a solver (`smt.ts`), evaluated in a finite structure (`ground.ts`) and checked for
 * decidability (`fragment.ts`).
 */
export type Sort = 'acceptor' | 'ballot' | 'value' | 'quorum1' | 'quorum2';

/** A variable, or the constant `none`: the ballot below all others. */
export interface Term {
  readonly name: string;
  readonly sort: Sort;
}

export type Formula =
  | { readonly op: 'atom'; readonly relation: string; readonly args: readonly Term[] }
  | { readonly op: 'below' | 'equal'; readonly left: Term; readonly right: Term }
  | { readonly op: 'not'; readonly of: Formula }
  | { readonly op: 'and' | 'or'; readonly of: readonly Formula[] }
  | { readonly op: 'all' | 'some'; readonly variables: readonly Term[]; readonly of: Formula };

/** The argument sorts of each relation. */
export type Signature = Readonly<Record<string, readonly Sort[]>>;

/**
 * The effect of a transition on one relation. The function returns a quantifier-free formula over
 * the old state, which is true exactly when the relation holds for `args` in the new state.
 */
export type Update = (...args: Term[]) => Formula;

export const term = (name: string, sort: Sort): Term => ({ name, sort });
export const acceptor = (name: string): Term => term(name, 'acceptor');
export const ballot = (name: string): Term => term(name, 'ballot');
export const value = (name: string): Term => term(name, 'value');
export const NONE: Term = ballot('none');

export const atom = (relation: string, ...args: Term[]): Formula => ({
  op: 'atom',
  relation,
  args,
});
export const below = (left: Term, right: Term): Formula => ({ op: 'below', left, right });
export const equal = (left: Term, right: Term): Formula => ({ op: 'equal', left, right });
export const not = (operand: Formula): Formula => ({ op: 'not', of: operand });
export const and = (...operands: Formula[]): Formula => ({ op: 'and', of: operands });
export const or = (...operands: Formula[]): Formula => ({ op: 'or', of: operands });
export const implies = (left: Formula, right: Formula): Formula => or(not(left), right);
export const iff = (left: Formula, right: Formula): Formula =>
  and(implies(left, right), implies(right, left));
export const notAbove = (left: Term, right: Term): Formula => not(below(right, left));
export const TRUE: Formula = and();
export const FALSE: Formula = or();

export const all = (variables: readonly Term[], body: Formula): Formula => ({
  op: 'all',
  variables,
  of: body,
});
export const some = (variables: readonly Term[], body: Formula): Formula => ({
  op: 'some',
  variables,
  of: body,
});

/** States that `b` is the lowest ballot other than `none`. */
export const isLowest = (b: Term): Formula => {
  const otherBallot = ballot('Lowest');
  return and(
    not(equal(b, NONE)),
    all([otherBallot], or(equal(otherBallot, NONE), notAbove(b, otherBallot))),
  );
};

/** Applies `transform` to every subformula, bottom-up. */
export function mapFormula(formula: Formula, transform: (formula: Formula) => Formula): Formula {
  switch (formula.op) {
    case 'not':
      return transform({ ...formula, of: mapFormula(formula.of, transform) });
    case 'and':
    case 'or':
      return transform({ ...formula, of: formula.of.map((part) => mapFormula(part, transform)) });
    case 'all':
    case 'some':
      return transform({ ...formula, of: mapFormula(formula.of, transform) });
    default:
      return transform(formula);
  }
}

/**
 * Returns the weakest precondition: the formula over the old state that is true if `formula` holds
 * after the updates.
 */
export const applyUpdates = (
  formula: Formula,
  updates: Readonly<Record<string, Update>>,
): Formula =>
  mapFormula(formula, (part) =>
    part.op === 'atom' ? (updates[part.relation]?.(...part.args) ?? part) : part,
  );

/** Replaces each free variable in `variables` with the term at the same index in `replacements`. */
export function substitute(
  formula: Formula,
  variables: readonly Term[],
  replacements: readonly Term[],
): Formula {
  const replaceTerm = (variable: Term): Term =>
    replacements[variables.findIndex(({ name }) => name === variable.name)] ?? variable;
  return mapFormula(formula, (part) => {
    if (part.op === 'atom') return { ...part, args: part.args.map(replaceTerm) };
    return part.op === 'below' || part.op === 'equal'
      ? { ...part, left: replaceTerm(part.left), right: replaceTerm(part.right) }
      : part;
  });
}

/** Formats a formula as one readable line. */
export function show(formula: Formula): string {
  switch (formula.op) {
    case 'atom':
      return `${formula.relation}(${formula.args.map(({ name }) => name).join(', ')})`;
    case 'below':
      return `${formula.left.name} < ${formula.right.name}`;
    case 'equal':
      return `${formula.left.name} = ${formula.right.name}`;
    case 'not':
      return formatNegation(formula.of);
    case 'and':
      return formula.of.length === 0 ? 'true' : formula.of.map(formatOperand).join(' and ');
    case 'or':
      return formatDisjunction(formula.of);
    default:
      return (
        `${formula.op === 'all' ? 'for all' : 'for some'} ` +
        `${formula.variables.map(({ name }) => name).join(', ')}: ` +
        formatOperand(formula.of)
      );
  }
}

function formatNegation(operand: Formula): string {
  if (operand.op === 'below') return `${operand.right.name} <= ${operand.left.name}`;
  if (operand.op === 'equal') return `${operand.left.name} /= ${operand.right.name}`;
  return `not ${formatOperand(operand)}`;
}

/** Formats a disjunction, writing `not A or B` as `A => B`. */
function formatDisjunction(parts: readonly Formula[]): string {
  if (parts.length === 0) return 'false';
  const [firstOperand, ...otherOperands] = parts;
  if (firstOperand?.op === 'not' && otherOperands.length > 0)
    return `${formatOperand(firstOperand.of)} => ${otherOperands.map(formatOperand).join(' or ')}`;
  return parts.map(formatOperand).join(' or ');
}

const formatOperand = (formula: Formula): string =>
  ((formula.op === 'and' || formula.op === 'or') && formula.of.length > 1) ||
  formula.op === 'all' ||
  formula.op === 'some'
    ? `(${show(formula)})`
    : show(formula);

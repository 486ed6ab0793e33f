/**
 * First-order formulas over acceptors, ballots, values and quorums, as plain data. The same formula is printed for a
 * solver (`smt.ts`), evaluated in a finite structure (`ground.ts`) and examined for decidability (`fragment.ts`).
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

/** The signature of each relation. */
export type Signature = Readonly<Record<string, readonly Sort[]>>;

/** What replaces a relation in a step: true of these arguments afterwards. Without quantifiers. */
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
export const not = (of: Formula): Formula => ({ op: 'not', of });
export const and = (...of: Formula[]): Formula => ({ op: 'and', of });
export const or = (...of: Formula[]): Formula => ({ op: 'or', of });
export const implies = (left: Formula, right: Formula): Formula => or(not(left), right);
export const notAbove = (left: Term, right: Term): Formula => not(below(right, left));
export const TRUE: Formula = and();
export const FALSE: Formula = or();

export const all = (variables: readonly Term[], of: Formula): Formula => ({
  op: 'all',
  variables,
  of,
});
export const some = (variables: readonly Term[], of: Formula): Formula => ({
  op: 'some',
  variables,
  of,
});

/** The lowest ballot that is one. */
export const isLowest = (b: Term): Formula => {
  const other = ballot('Lowest');
  return and(not(equal(b, NONE)), all([other], or(equal(other, NONE), notAbove(b, other))));
};

/** The formula with parts exchanged, from the leaves upward. */
export function mapFormula(formula: Formula, change: (formula: Formula) => Formula): Formula {
  switch (formula.op) {
    case 'not':
      return change({ ...formula, of: mapFormula(formula.of, change) });
    case 'and':
    case 'or':
      return change({ ...formula, of: formula.of.map((part) => mapFormula(part, change)) });
    case 'all':
    case 'some':
      return change({ ...formula, of: mapFormula(formula.of, change) });
    default:
      return change(formula);
  }
}

/** The formula of the state after a step, as one of the state before it: the weakest precondition. */
export const after = (formula: Formula, updates: Readonly<Record<string, Update>>): Formula =>
  mapFormula(formula, (part) =>
    part.op === 'atom' ? (updates[part.relation]?.(...part.args) ?? part) : part,
  );

/** The formula with other terms in place of its free variables. */
export function renamed(formula: Formula, from: readonly Term[], to: readonly Term[]): Formula {
  const other = (one: Term): Term => to[from.findIndex(({ name }) => name === one.name)] ?? one;
  return mapFormula(formula, (part) => {
    if (part.op === 'atom') return { ...part, args: part.args.map(other) };
    return part.op === 'below' || part.op === 'equal'
      ? { ...part, left: other(part.left), right: other(part.right) }
      : part;
  });
}

/** As people write formulas, on one line. */
export function show(formula: Formula): string {
  switch (formula.op) {
    case 'atom':
      return `${formula.relation}(${formula.args.map(({ name }) => name).join(', ')})`;
    case 'below':
      return `${formula.left.name} < ${formula.right.name}`;
    case 'equal':
      return `${formula.left.name} = ${formula.right.name}`;
    case 'not':
      return showNot(formula.of);
    case 'and':
      return formula.of.length === 0 ? 'true' : formula.of.map(showPart).join(' and ');
    case 'or':
      return showOr(formula.of);
    default:
      return `${formula.op === 'all' ? 'for all' : 'for some'} ${formula.variables.map(({ name }) => name).join(', ')}: ${showPart(formula.of)}`;
  }
}

function showNot(of: Formula): string {
  if (of.op === 'below') return `${of.right.name} <= ${of.left.name}`;
  if (of.op === 'equal') return `${of.left.name} /= ${of.right.name}`;
  return `not ${showPart(of)}`;
}

/** `not A or B` reads better as `A => B`. */
function showOr(parts: readonly Formula[]): string {
  if (parts.length === 0) return 'false';
  const [first, ...others] = parts;
  if (first?.op === 'not' && others.length > 0)
    return `${showPart(first.of)} => ${others.map(showPart).join(' or ')}`;
  return parts.map(showPart).join(' or ');
}

const showPart = (formula: Formula): string =>
  ((formula.op === 'and' || formula.op === 'or') && formula.of.length > 1) ||
  formula.op === 'all' ||
  formula.op === 'some'
    ? `(${show(formula)})`
    : show(formula);

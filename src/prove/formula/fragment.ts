/**
 * Whether a problem is in EPR with stratified sorts, and so decidable: after every `some` below an `all` has become a
 * Skolem function, the functions must not lead from a sort back to itself. Then terms are finitely many, and so is what
 * a solver has to instantiate.
 */
import type { Formula, Sort } from './formula.js';
import type { SortNames } from './smt.js';

/** An edge for each argument of a Skolem function to its result, as `Ballot -> Quorum`. */
export function alternations(assertions: readonly Formula[], names: SortNames): Set<string> {
  const edges = new Set<string>();
  const visit = (formula: Formula, positive: boolean, universal: readonly Sort[]): void => {
    switch (formula.op) {
      case 'not': {
        visit(formula.of, !positive, universal);
        return;
      }
      case 'and':
      case 'or': {
        formula.of.forEach((part) => visit(part, positive, universal));
        return;
      }
      case 'all':
      case 'some': {
        const isUniversal = (formula.op === 'all') === positive;
        const sorts = formula.variables.map(({ sort }) => sort);
        if (!isUniversal)
          for (const from of universal)
            for (const to of sorts) edges.add(`${names[from]} -> ${names[to]}`);
        visit(formula.of, positive, isUniversal ? [...universal, ...sorts] : universal);
        return;
      }
      default:
    }
  };
  for (const assertion of assertions) visit(assertion, true, []);
  return edges;
}

/** A sort from which the edges lead back to it, or null if there is none. */
export function cycleIn(edges: ReadonlySet<string>): string | null {
  const next = new Map<string, string[]>();
  for (const edge of edges) {
    const [from, to] = edge.split(' -> ') as [string, string];
    next.set(from, [...(next.get(from) ?? []), to]);
  }
  const reaches = (from: string, wanted: string, seen: Set<string>): boolean =>
    (next.get(from) ?? []).some(
      (to) => to === wanted || (!seen.has(to) && reaches(to, wanted, seen.add(to))),
    );
  return [...next.keys()].find((sort) => reaches(sort, sort, new Set())) ?? null;
}

/** A variable that is bound again inside of its own scope, or null: where formulas are put into others, it would be caught. */
export function boundTwice(
  formula: Formula,
  bound: ReadonlySet<string> = new Set(),
): string | null {
  switch (formula.op) {
    case 'not':
      return boundTwice(formula.of, bound);
    case 'and':
    case 'or':
      return firstOf(formula.of, (part) => boundTwice(part, bound));
    case 'all':
    case 'some':
      return (
        formula.variables.find(({ name }) => bound.has(name))?.name ??
        boundTwice(formula.of, new Set([...bound, ...formula.variables.map(({ name }) => name)]))
      );
    default:
      return null;
  }
}

function firstOf<T>(items: readonly T[], find: (item: T) => string | null): string | null {
  for (const item of items) {
    const found = find(item);
    if (found !== null) return found;
  }
  return null;
}

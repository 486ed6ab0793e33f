/**
 * Checks that a problem lies in the decidable fragment of EPR with stratified sorts (Padon et al.,
 * "Paxos Made EPR", 2017). Each existential quantifier under a universal one becomes a Skolem
 * function. If these functions form no cycle among the sorts, there are finitely many ground terms
 * for the solver to instantiate.
 */

import type { Formula, Sort } from './formula.js';
import type { SortNames } from './smt.js';

/**
 * Returns the quantifier alternation graph: an edge such as `Ballot -> Quorum` from each argument
 * sort of a Skolem function to its result sort.
 */
export function alternations(assertions: readonly Formula[], names: SortNames): Set<string> {
  const edges = new Set<string>();
  const visit = (formula: Formula, isPositive: boolean, universalSorts: readonly Sort[]): void => {
    switch (formula.op) {
      case 'not': {
        visit(formula.of, !isPositive, universalSorts);
        return;
      }
      case 'and':
      case 'or': {
        formula.of.forEach((part) => visit(part, isPositive, universalSorts));
        return;
      }
      case 'all':
      case 'some': {
        const isUniversal = (formula.op === 'all') === isPositive;
        const sorts = formula.variables.map(({ sort }) => sort);
        if (!isUniversal)
          for (const sourceSort of universalSorts)
            for (const targetSort of sorts)
              edges.add(`${names[sourceSort]} -> ${names[targetSort]}`);
        visit(formula.of, isPositive, isUniversal ? [...universalSorts, ...sorts] : universalSorts);
        return;
      }
      default:
    }
  };
  for (const assertion of assertions) visit(assertion, true, []);
  return edges;
}

/**
 * Returns a sort that lies on a cycle of the quantifier alternation graph, or null if that graph is
 * acyclic.
 */
export function findCyclicSort(edges: ReadonlySet<string>): string | null {
  const successorsBySort = new Map<string, string[]>();
  for (const edge of edges) {
    const [sourceSort, targetSort] = edge.split(' -> ') as [string, string];
    successorsBySort.set(sourceSort, [...(successorsBySort.get(sourceSort) ?? []), targetSort]);
  }
  const reaches = (sourceSort: string, target: string, visitedSorts: Set<string>): boolean =>
    (successorsBySort.get(sourceSort) ?? []).some(
      (targetSort) =>
        targetSort === target ||
        (!visitedSorts.has(targetSort) &&
          reaches(targetSort, target, visitedSorts.add(targetSort))),
    );
  return [...successorsBySort.keys()].find((sort) => reaches(sort, sort, new Set())) ?? null;
}

/**
 * Returns a variable that is bound again within its own scope, or null. Substitution could capture
 * such a variable.
 */
export function findShadowedVariable(
  formula: Formula,
  boundVariables: ReadonlySet<string> = new Set(),
): string | null {
  switch (formula.op) {
    case 'not':
      return findShadowedVariable(formula.of, boundVariables);
    case 'and':
    case 'or':
      return firstNonNull(formula.of, (part) => findShadowedVariable(part, boundVariables));
    case 'all':
    case 'some':
      return (
        formula.variables.find(({ name }) => boundVariables.has(name))?.name ??
        findShadowedVariable(
          formula.of,
          new Set([...boundVariables, ...formula.variables.map(({ name }) => name)]),
        )
      );
    default:
      return null;
  }
}

function firstNonNull<T>(items: readonly T[], find: (item: T) => string | null): string | null {
  for (const item of items) {
    const result = find(item);
    if (result !== null) return result;
  }
  return null;
}

/**
 * Converts between states of the executable model and finite first-order structures, and applies
 * the prover's transitions to those structures.
 */

import type { AcceptorState } from '../../../model/acceptor.js';
import { EMPTY_HISTORY, sortHistory } from '../../../model/history.js';
import type { Cluster, Synod } from '../../../model/synod.js';
import type { PromiseMessage, Vote } from '../../../model/types.js';
import { range } from '../../../model/util/lists.js';
import { type Formula, type Sort, type Term, term } from '../formula/formula.js';
import { type Scope, assignments, elementsOf, holds } from '../formula/ground.js';
import { type Move, type System, guardOf } from './system.js';

/** An interpretation: returns whether a relation holds for the given elements. */
export type Interpretation = (relation: string, args: readonly number[]) => boolean;

export const scopeOf = ({ machines, ballots, values, quorums }: Synod): Scope => ({
  acceptors: machines.length,
  ballots,
  values,
  phase1: quorums.phase1,
  phase2: quorums.phase2,
});

/** Returns the interpretation of the system's relations in a model state. */
export const interpretationOf =
  (system: System, protocol: Synod, cluster: Cluster): Interpretation =>
  (name, args) =>
    system.relations[name]!.holdsInCluster(cluster, args, protocol);

export const isMoveEnabled = (
  move: Move,
  scope: Scope,
  interpretation: Interpretation,
  bindings: Readonly<Record<string, number>>,
): boolean => holds(guardOf(move), scope, interpretation, bindings);

/**
 * Returns the state (the values of all relations) after a transition. `bindings` gives the
 * transition's arguments.
 */
export function interpretationAfter(
  system: System,
  move: Move,
  scope: Scope,
  interpretation: Interpretation,
  bindings: Readonly<Record<string, number>>,
): Interpretation {
  return (name, args) => {
    const update = move.updates[name];
    if (update === undefined) return interpretation(name, args);
    const terms = args.map((_, index) => term(`x${index}`, system.relations[name]!.sorts[index]!));
    return holds(update(...terms), scope, interpretation, {
      ...bindings,
      ...Object.fromEntries(args.map((arg, index) => [`x${index}`, arg])),
    });
  };
}

/**
 * Yields every relation of the system applied to every tuple of arguments in the finite `scope`, in
 * a fixed order.
 */
export function* atomsOf(
  system: System,
  scope: Scope,
): Generator<{ readonly relation: string; readonly args: readonly number[] }> {
  for (const [relation, { sorts }] of Object.entries(system.relations))
    for (const args of tuples(scope, sorts)) yield { relation, args };
}

function* tuples(scope: Scope, sorts: readonly Sort[]): Generator<number[]> {
  const [firstSort, ...otherSorts] = sorts;
  if (firstSort === undefined) yield [];
  else
    for (const element of elementsOf(scope, firstSort))
      for (const otherElements of tuples(scope, otherSorts)) yield [element, ...otherElements];
}

/**
 * Encodes the values of all relations in a state as a bit string, so that states can be compared.
 */
export const interpretationKey = (
  system: System,
  scope: Scope,
  interpretation: Interpretation,
): string =>
  [...atomsOf(system, scope)]
    .map(({ relation, args }) => (interpretation(relation, args) ? '1' : '0'))
    .join('');

/**
 * Converts a first-order state to a state of the executable model. Only the correct acceptor's
 * variables are included; any extra variables of a mutant are omitted.
 */
export function clusterOf(scope: Scope, interpretation: Interpretation): Cluster {
  const ballots = range(1, scope.ballots);
  const votes = ballots.flatMap((ballot) =>
    range(0, scope.values - 1).map((value): Vote => ({ ballot, value })),
  );
  const votesOf = (relation: string, ...leadingArgs: number[]): Vote[] =>
    votes.filter(({ ballot, value }) => interpretation(relation, [...leadingArgs, ballot, value]));
  return {
    prepares: ballots.filter((ballot) => interpretation('prepared', [ballot])),
    accepts: votesOf('proposed'),
    acceptors: range(0, scope.acceptors - 1).map((a) => ({
      state: {
        promised:
          range(0, scope.ballots).find((ballot) => !interpretation('barred', [a, ballot])) ?? 0,
        vote: votesOf('stored', a)[0] ?? null,
      } satisfies AcceptorState,
      history: sortHistory({
        ...EMPTY_HISTORY,
        promises: ballots.flatMap((ballot) =>
          [
            ...(interpretation('quiet', [a, ballot, 0]) ? [null] : []),
            ...votesOf('reported', a, ballot),
          ].map((vote): PromiseMessage => ({ kind: 'promise', ballot, vote })),
        ),
        votes: votesOf('voted', a),
        nacks: [],
      }),
    })),
  };
}

/**
 * Splits a formula into its leading universal variables and its body, including the quantifiers on
 * the right of an implication.
 */
export function splitUniversalPrefix(formula: Formula): {
  readonly variables: readonly Term[];
  readonly of: Formula;
} {
  if (formula.op === 'all') {
    const innerSplit = splitUniversalPrefix(formula.of);
    return { variables: [...formula.variables, ...innerSplit.variables], of: innerSplit.of };
  }
  const lastOperand = formula.op === 'or' ? formula.of.at(-1) : undefined;
  if (formula.op !== 'or' || lastOperand?.op !== 'all') return { variables: [], of: formula };
  const innerSplit = splitUniversalPrefix(lastOperand);
  return {
    variables: innerSplit.variables,
    of: { op: 'or', of: [...formula.of.slice(0, -1), innerSplit.of] },
  };
}

/** Returns an assignment of the leading universal variables that falsifies the formula, or null. */
export function findFalsifyingAssignment(
  formula: Formula,
  scope: Scope,
  interpretation: Interpretation,
): Readonly<Record<string, number>> | null {
  const { variables, of: body } = splitUniversalPrefix(formula);
  for (const bindings of assignments(scope, variables))
    if (!holds(body, scope, interpretation, bindings)) return bindings;
  return null;
}

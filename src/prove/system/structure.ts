/** States as finite structures: from the model, after a move, and back to the model's words. */
import type { Cluster, Synod } from '../../../model/synod.js';
import type { PromiseMessage, Vote } from '../../../model/words.js';
import type { AcceptorState } from '../../../model/acceptor.js';
import { EMPTY_HISTORY, inOrder } from '../../../model/history.js';
import type { Formula, Sort, Term } from '../formula/formula.js';
import { term } from '../formula/formula.js';
import type { Scope } from '../formula/ground.js';
import { assignments, elementsOf, holds } from '../formula/ground.js';
import type { Move, System } from './system.js';
import { guardOf } from './system.js';

/** Which atoms are true. */
export type Truth = (relation: string, args: readonly number[]) => boolean;

export const scopeOf = ({ machines, ballots, values, quorums }: Synod): Scope => ({
  acceptors: machines.length,
  ballots,
  values,
  phase1: quorums.phase1,
  phase2: quorums.phase2,
});

/** A state of the model, as the relations see it. */
export const truthOf =
  (system: System, protocol: Synod, cluster: Cluster): Truth =>
  (name, args) =>
    system.relations[name]!.of(cluster, args, protocol);

export const isPossible = (
  move: Move,
  scope: Scope,
  truth: Truth,
  given: Readonly<Record<string, number>>,
): boolean => holds(guardOf(move), scope, truth, given);

/** The state after the move with these parameters. */
export function truthAfter(
  system: System,
  move: Move,
  scope: Scope,
  truth: Truth,
  given: Readonly<Record<string, number>>,
): Truth {
  return (name, args) => {
    const update = move.updates[name];
    if (update === undefined) return truth(name, args);
    const terms = args.map((_, index) => term(`x${index}`, system.relations[name]!.sorts[index]!));
    return holds(update(...terms), scope, truth, {
      ...given,
      ...Object.fromEntries(args.map((arg, index) => [`x${index}`, arg])),
    });
  };
}

/** All atoms of the system in the scope, in a fixed order. */
export function* atomsOf(
  system: System,
  scope: Scope,
): Generator<{ readonly relation: string; readonly args: readonly number[] }> {
  for (const [relation, { sorts }] of Object.entries(system.relations))
    for (const args of tuples(scope, sorts)) yield { relation, args };
}

function* tuples(scope: Scope, sorts: readonly Sort[]): Generator<number[]> {
  const [first, ...others] = sorts;
  if (first === undefined) yield [];
  else
    for (const element of elementsOf(scope, first))
      for (const rest of tuples(scope, others)) yield [element, ...rest];
}

/** The state as text, for comparison. */
export const keyOfTruth = (system: System, scope: Scope, truth: Truth): string =>
  [...atomsOf(system, scope)]
    .map(({ relation, args }) => (truth(relation, args) ? '1' : '0'))
    .join('');

const range = (from: number, to: number): number[] =>
  Array.from({ length: to - from + 1 }, (_, index) => from + index);

/** The state as one of the model with the reference's variables. What else a mutant's acceptors keep is left out. */
export function clusterOf(scope: Scope, truth: Truth): Cluster {
  const ballots = range(1, scope.ballots);
  const votes = ballots.flatMap((ballot) =>
    range(0, scope.values - 1).map((value): Vote => ({ ballot, value })),
  );
  const votesOf = (relation: string, ...first: number[]): Vote[] =>
    votes.filter(({ ballot, value }) => truth(relation, [...first, ballot, value]));
  return {
    prepares: ballots.filter((ballot) => truth('prepared', [ballot])),
    accepts: votesOf('proposed'),
    acceptors: range(0, scope.acceptors - 1).map((a) => ({
      state: {
        promised: range(0, scope.ballots).find((ballot) => !truth('barred', [a, ballot])) ?? 0,
        vote: votesOf('stored', a)[0] ?? null,
      } satisfies AcceptorState,
      history: inOrder({
        ...EMPTY_HISTORY,
        promises: ballots.flatMap((ballot) =>
          [
            ...(truth('quiet', [a, ballot, 0]) ? [null] : []),
            ...votesOf('reported', a, ballot),
          ].map((vote): PromiseMessage => ({ kind: 'promise', ballot, vote })),
        ),
        votes: votesOf('voted', a),
        nacks: [],
      }),
    })),
  };
}

/** The same formula with all of its leading `all` in front, also those on the right of an implication. */
export function inFront(formula: Formula): {
  readonly variables: readonly Term[];
  readonly of: Formula;
} {
  if (formula.op === 'all') {
    const inner = inFront(formula.of);
    return { variables: [...formula.variables, ...inner.variables], of: inner.of };
  }
  const last = formula.op === 'or' ? formula.of.at(-1) : undefined;
  if (formula.op !== 'or' || last?.op !== 'all') return { variables: [], of: formula };
  const inner = inFront(last);
  return {
    variables: inner.variables,
    of: { op: 'or', of: [...formula.of.slice(0, -1), inner.of] },
  };
}

/** The values of the variables of `inFront` for which the formula is false; null if there are none. */
export function brokenInstance(
  formula: Formula,
  scope: Scope,
  truth: Truth,
): Readonly<Record<string, number>> | null {
  const { variables, of } = inFront(formula);
  for (const given of assignments(scope, variables))
    if (!holds(of, scope, truth, given)) return given;
  return null;
}

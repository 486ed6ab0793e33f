/**
 * Groups interchangeable acceptors, so that a search tries one quorum for each way of drawing
 * members from the groups, instead of every quorum.
 */

import type { AcceptorSet, Quorums } from '../../../model/quorum.js';

const rolesByQuorums = new WeakMap<object, readonly number[]>();

/**
 * Returns, for each acceptor, the lowest acceptor with which it can be swapped without changing any
 * kind of quorum. With majorities that is always acceptor 0; with zones, the first of its zone.
 */
export function quorumRolesOf(
  quorums: Pick<Quorums, 'phase1' | 'phase2' | 'fast'>,
  acceptors: number,
): readonly number[] {
  const knownRoles = rolesByQuorums.get(quorums);
  if (knownRoles !== undefined) return knownRoles;
  const { phase1, phase2, fast } = quorums;
  const systems = [phase1, phase2, fast?.sets ?? [], fast?.phase1 ?? []].map(
    (sets) => [sets, new Set(sets)] as const,
  );
  const canSwap = (pair: AcceptorSet): boolean =>
    systems.every(([sets, lookup]) =>
      sets.every((set) => (set & pair) === 0 || (set & pair) === pair || lookup.has(set ^ pair)),
    );
  const roles: number[] = [];
  for (let acceptor = 0; acceptor < acceptors; acceptor++)
    roles.push(
      [...new Set(roles)].find((role) => canSwap((1 << role) | (1 << acceptor))) ?? acceptor,
    );
  rolesByQuorums.set(quorums, roles);
  return roles;
}

/** Returns the sets of acceptors that have equal keys. */
export function classesOf(keys: readonly string[]): AcceptorSet[] {
  const classes = new Map<string, AcceptorSet>();
  keys.forEach((key, acceptor) => classes.set(key, (classes.get(key) ?? 0) | (1 << acceptor)));
  return [...classes.values()];
}

/**
 * Keeps the quorums that use the lowest members of each class. Every other quorum becomes one of
 * these by swapping acceptors within their classes.
 */
export const representativeQuorums = (
  quorums: readonly AcceptorSet[],
  classes: readonly AcceptorSet[],
): AcceptorSet[] =>
  quorums.filter((quorum) =>
    classes.every((members) => {
      const omitted = members & ~quorum;
      return omitted === 0 || (members & quorum) < (omitted & -omitted);
    }),
  );

/** Returns one subset of the classes' members for each choice of how many to take from each class. */
export const representativeSubsets = (classes: readonly AcceptorSet[]): AcceptorSet[] =>
  classes.reduce<AcceptorSet[]>(
    (subsets, members) => {
      const parts = [0];
      for (let rest = members; rest !== 0; rest &= rest - 1) parts.push(rest);
      return subsets.flatMap((subset) => parts.map((part) => subset | part));
    },
    [0],
  );

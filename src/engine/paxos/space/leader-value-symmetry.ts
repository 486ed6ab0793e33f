/**
 * Decides whether a leader treats values symmetrically, that is, only compares them for equality.
 * Value symmetry reduction is unsound for asymmetric leaders. Examples are a leader that prefers x
 * to y, and the leader of a register, whose values are ballots.
 */

import { allows } from '../../../../model/guard.js';
import {
  type Leader,
  type ProposalContext,
  promisesForBallot,
  lenientLeader,
  referenceLeader,
} from '../../../../model/leader.js';
import { MUTANTS } from '../../../../model/mutants/mutants.js';
import { inSlot, slotOf } from '../../../../model/slots.js';
import type { Synod } from '../../../../model/synod.js';
import type { PromiseMessage, Value } from '../../../../model/types.js';
import type { MachineTable } from './acceptor-table.js';
import { valuesInMask } from './partial-guard.js';
import { renameHistory } from './rename.js';

/** The leaders known to be symmetric in values, which leader-value-symmetry.test.ts verifies. */
export const VALUE_SYMMETRIC_LEADERS: ReadonlySet<Leader> = new Set([
  referenceLeader,
  lenientLeader,
  ...MUTANTS.flatMap(({ leader }) => leader ?? []),
]);

/**
 * The maximum number of guard evaluations for verifying value symmetry. Beyond it, the verification
 * costs more than symmetry reduction saves.
 */
const MAX_GUARD_QUERIES = 100_000;

/** Returns the permutation that swaps `firstValue` and the next value. */
const adjacentSwap = (values: number, firstValue: Value): Value[] =>
  Array.from({ length: values }, (_, value) =>
    value === firstValue ? firstValue + 1 : value === firstValue + 1 ? firstValue : value,
  );

/** Returns the adjacent transpositions that generate all value permutations within each slot. */
const valueTranspositions = (protocol: Synod): Value[][] =>
  Array.from({ length: protocol.values - 1 }, (_, value) => value)
    .filter((value) => slotOf(protocol, value) === slotOf(protocol, value + 1))
    .map((value) => adjacentSwap(protocol.values, value));

/**
 * Returns true if the leader is known or verified to treat values symmetrically. Returns false if
 * the leader is asymmetric, or if verification would take too many guard evaluations.
 */
export function hasValueSymmetricLeader(protocol: Synod, tables: readonly MachineTable[]): boolean {
  return VALUE_SYMMETRIC_LEADERS.has(protocol.leader) || verifyValueSymmetry(protocol, tables);
}

/**
 * Checks value symmetry on a superset of the promise combinations that these acceptors can produce.
 */
export function verifyValueSymmetry(protocol: Synod, tables: readonly MachineTable[]): boolean {
  const transpositions = valueTranspositions(protocol);
  let remainingQueries = MAX_GUARD_QUERIES;
  for (let ballot = 1; ballot <= protocol.ballots; ballot++) {
    const promiseLists = possiblePromiseLists(protocol, tables, ballot, transpositions);
    if (promiseLists === null) return false;
    remainingQueries -=
      countCombinations(promiseLists.length, tables.length, protocol.quorums.symmetric) *
      transpositions.length *
      protocol.values *
      (4 << protocol.values);
    if (
      remainingQueries < 0 ||
      !transpositions.every((permutation) =>
        isGuardInvariantUnder(protocol, ballot, promiseLists, permutation),
      )
    )
      return false;
  }
  return true;
}

/**
 * Returns the distinct lists of promises that the ballot's leader can receive from one acceptor.
 * Returns null if the leader filters promises by the values that they report.
 */
function possiblePromiseLists(
  { leader }: Synod,
  tables: readonly MachineTable[],
  ballot: number,
  transpositions: readonly (readonly Value[])[],
): (readonly PromiseMessage[])[] | null {
  const listsByKey = new Map<string, readonly PromiseMessage[]>();
  for (const history of new Set(
    [...new Set(tables)].flatMap(({ rows }) => rows.map((row) => row.history)),
  )) {
    const receivedPromises = leader.hears(history, ballot);
    listsByKey.set(JSON.stringify(receivedPromises), receivedPromises);
    if (leader.hears === promisesForBallot) continue;
    if (
      transpositions.some(
        (permutation) =>
          promiseSetKey(leader.hears(renameHistory(history, permutation), ballot)) !==
          promiseSetKey(renamePromises(receivedPromises, permutation)),
      )
    )
      return null;
  }
  return [...listsByKey.values()];
}

/** Returns a key for a list of promises that ignores their order. */
const promiseSetKey = (receivedPromises: readonly PromiseMessage[]): string =>
  receivedPromises
    .map((promise) => JSON.stringify(promise))
    .sort()
    .join();

export const renamePromises = (
  receivedPromises: readonly PromiseMessage[],
  permutation: readonly Value[],
): readonly PromiseMessage[] =>
  renameHistory({ promises: receivedPromises, votes: [], nacks: [] }, permutation).promises;

/** Counts the ways to give each acceptor one promise list, up to order if quorums are symmetric. */
function countCombinations(optionCount: number, acceptors: number, isSymmetric: boolean): number {
  if (!isSymmetric) return optionCount ** acceptors;
  let count = 1;
  for (let index = 0; index < acceptors; index++)
    count = (count * (optionCount + index)) / (index + 1);
  return count;
}

function* combinations<T>(
  options: readonly T[],
  count: number,
  isSymmetric: boolean,
  firstIndex = 0,
): Generator<T[]> {
  if (count === 0) yield [];
  else
    for (let index = firstIndex; index < options.length; index++)
      for (const remainingOptions of combinations(
        options,
        count - 1,
        isSymmetric,
        isSymmetric ? index : 0,
      ))
        yield [options[index]!, ...remainingOptions];
}

function isGuardInvariantUnder(
  protocol: Synod,
  ballot: number,
  options: readonly (readonly PromiseMessage[])[],
  permutation: readonly Value[],
): boolean {
  const { leader, quorums, values, machines } = protocol;
  const mayPropose = (context: ProposalContext): boolean =>
    allows(leader.mayAccept, inSlot(protocol, context));
  const renamedLists = new Map(
    options.map((promiseLists) => [promiseLists, renamePromises(promiseLists, permutation)]),
  );
  for (const promiseLists of combinations(options, machines.length, quorums.symmetric)) {
    const renamedPromises = promiseLists.map((promises) => renamedLists.get(promises)!);
    for (let ballotStatus = 0; ballotStatus < 2 << values; ballotStatus++) {
      const [opened, proposed] = [
        (ballotStatus & 1) === 1,
        valuesInMask(ballotStatus >>> 1, values),
      ];
      const renamedProposals = proposed.map((value) => permutation[value]!).sort((a, b) => a - b);
      for (let value = 0; value < values; value++) {
        if (
          mayPropose({ ballot, value, opened, proposed, heard: promiseLists, quorums }) !==
          mayPropose({
            ballot,
            value: permutation[value]!,
            opened,
            proposed: renamedProposals,
            heard: renamedPromises,
            quorums,
          })
        )
          return false;
      }
    }
  }
  return true;
}

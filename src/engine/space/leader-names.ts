/**
 * Whether a leader tells values apart by more than whether they are equal. One that proposes x sooner than y does, and so does the
 * leader of a register, whose values are ballots: there states that differ in the names of values are different states.
 */
import { allows } from '../../../model/guard.js';
import type { Leader, ProposalContext } from '../../../model/leader.js';
import { hearsOwnBallot, lenientLeader, referenceLeader } from '../../../model/leader.js';
import { MUTANTS } from '../../../model/mutants/mutants.js';
import { inSlot, slotOf } from '../../../model/slots.js';
import type { Synod } from '../../../model/synod.js';
import type { PromiseMessage, Value } from '../../../model/words.js';
import { valuesOf } from './blind-guard.js';
import type { MachineTable } from './acceptor-table.js';
import { renameHistory } from './rename.js';

/** Those that were asked once and for all: `leader-names.test.ts` does it. */
export const SEEN_TO: ReadonlySet<Leader> = new Set([
  referenceLeader,
  lenientLeader,
  ...MUTANTS.flatMap(({ leader }) => leader ?? []),
]);

/** More questions than this take longer than what merging saves. */
const MOST = 100_000;

/** The value and the one after it change their names. */
const exchange = (values: number, first: Value): Value[] =>
  Array.from({ length: values }, (_, value) =>
    value === first ? first + 1 : value === first + 1 ? first : value,
  );

/** All that is needed for any renaming of values, in a log within their slots. */
const exchangesOf = (protocol: Synod): Value[][] =>
  Array.from({ length: protocol.values - 1 }, (_, value) => value)
    .filter((value) => slotOf(protocol, value) === slotOf(protocol, value + 1))
    .map((value) => exchange(protocol.values, value));

/** True if it is known that the leaders treat all values alike, whatever was promised to them; false also where there is too much to ask. */
export function treatsValuesAlike(protocol: Synod, tables: readonly MachineTable[]): boolean {
  return SEEN_TO.has(protocol.leader) || isAlike(protocol, tables);
}

/** Asks in every situation that these acceptors can bring about, and in some more. */
export function isAlike(protocol: Synod, tables: readonly MachineTable[]): boolean {
  const exchanges = exchangesOf(protocol);
  let left = MOST;
  for (let ballot = 1; ballot <= protocol.ballots; ballot++) {
    const heard = whatIsHeard(protocol, tables, ballot, exchanges);
    if (heard === null) return false;
    left -=
      waysToHear(heard.length, tables.length, protocol.quorums.symmetric) *
      exchanges.length *
      protocol.values *
      (4 << protocol.values);
    if (left < 0 || !exchanges.every((to) => asksTheSame(protocol, ballot, heard, to)))
      return false;
  }
  return true;
}

/** The promises that the leader of this ballot can hear from one acceptor; null if what it hears depends on the names of values. */
function whatIsHeard(
  { leader }: Synod,
  tables: readonly MachineTable[],
  ballot: number,
  exchanges: readonly (readonly Value[])[],
): (readonly PromiseMessage[])[] | null {
  const found = new Map<string, readonly PromiseMessage[]>();
  for (const history of new Set(
    [...new Set(tables)].flatMap(({ rows }) => rows.map((row) => row.history)),
  )) {
    const heard = leader.hears(history, ballot);
    found.set(JSON.stringify(heard), heard);
    if (leader.hears === hearsOwnBallot) continue;
    if (
      exchanges.some(
        (to) =>
          textOf(leader.hears(renameHistory(history, to), ballot)) !==
          textOf(renameHeard(heard, to)),
      )
    )
      return null;
  }
  return [...found.values()];
}

/** In whatever order it hears them. */
const textOf = (heard: readonly PromiseMessage[]): string =>
  heard
    .map((promise) => JSON.stringify(promise))
    .sort()
    .join();

export const renameHeard = (
  heard: readonly PromiseMessage[],
  to: readonly Value[],
): readonly PromiseMessage[] =>
  renameHistory({ promises: heard, votes: [], nacks: [] }, to).promises;

/** In how many ways so many acceptors can have said one of these things; where it does not matter who said what, up to that. */
function waysToHear(things: number, acceptors: number, symmetric: boolean): number {
  if (!symmetric) return things ** acceptors;
  let ways = 1;
  for (let index = 0; index < acceptors; index++) ways = (ways * (things + index)) / (index + 1);
  return ways;
}

function* combinations<T>(
  things: readonly T[],
  count: number,
  symmetric: boolean,
  from = 0,
): Generator<T[]> {
  if (count === 0) yield [];
  else
    for (let at = from; at < things.length; at++)
      for (const others of combinations(things, count - 1, symmetric, symmetric ? at : 0))
        yield [things[at]!, ...others];
}

function asksTheSame(
  protocol: Synod,
  ballot: number,
  things: readonly (readonly PromiseMessage[])[],
  to: readonly Value[],
): boolean {
  const { leader, quorums, values, machines } = protocol;
  const mayPropose = (context: ProposalContext): boolean =>
    allows(leader.mayAccept, inSlot(protocol, context));
  const renamed = new Map(things.map((heard) => [heard, renameHeard(heard, to)]));
  for (const heard of combinations(things, machines.length, quorums.symmetric)) {
    const other = heard.map((promises) => renamed.get(promises)!);
    for (let situation = 0; situation < 2 << values; situation++) {
      const [opened, proposed] = [(situation & 1) === 1, valuesOf(situation >>> 1, values)];
      const after = proposed.map((value) => to[value]!).sort((one, next) => one - next);
      for (let value = 0; value < values; value++) {
        if (
          mayPropose({ ballot, value, opened, proposed, heard, quorums }) !==
          mayPropose({ ballot, value: to[value]!, opened, proposed: after, heard: other, quorums })
        )
          return false;
      }
    }
  }
  return true;
}

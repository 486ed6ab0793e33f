/**
 * Whether an acceptor can be taken ballot by ballot: whatever it has done, it could have done in the order prepare(1), accept(1, v),
 * prepare(2), ... with the same outcome. All of it is read off the acceptor's table. The *cut* before a stage of that order parts its rows
 * into classes: rows of a class have the same future.
 */
import type { MachineTable } from '../space/acceptor-table.js';
import type { Inputs } from '../space/inputs.js';
import { lowestBit } from '../space/inputs.js';
import type { LeaderTable } from '../space/leader-table.js';

/** The classes of rows before one input of each ballot: a prepare, or the accept of some value. */
export interface Cut {
  /** For each class one of its rows. */
  readonly rows: readonly number[];
  /** For each class the one after the stage, if the acceptor was not reached. */
  readonly stays: readonly number[];
  /** The same if it was, for a prepare as the only one, for an accept by value; -1 where that changes nothing. */
  readonly takes: readonly (readonly number[])[];
}

export interface BallotOrder {
  /** Two for each ballot, and the end. */
  readonly cuts: readonly Cut[];
  /** The class of the first state. */
  readonly start: number;
}

/** The inputs of a stage. */
export function inputsAt(
  { ballots, values }: Pick<Inputs, 'ballots' | 'values'>,
  stage: number,
): number[] {
  const ballot = stage >> 1;
  return stage % 2 === 0
    ? [ballot]
    : Array.from({ length: values }, (_, value) => ballots + ballot * values + value);
}

/** Null if some row could not come about in the order of ballots, or says more than that. */
export function ballotOrderOf(
  table: MachineTable,
  inputs: Inputs,
  leader: LeaderTable,
  start: number,
): BallotOrder | null {
  const layers = layersOf(table, inputs, start);
  if (layers === null || !table.rows.every((_, row) => answersInKind(table, inputs, leader, row)))
    return null;
  const cuts: Cut[] = [];
  let classOf = new Map<number, number>();
  for (let stage = layers.length - 1; stage >= 0; stage--) {
    const [cut, after] = [
      { rows: [] as number[], stays: [] as number[], takes: [] as number[][] },
      classOf,
    ];
    const ids = new Map<string, number>();
    classOf = new Map();
    for (const row of layers[stage]!) {
      const isEnd = stage === layers.length - 1;
      const stays = isEnd ? -1 : after.get(row)!;
      const takes = isEnd
        ? []
        : inputsAt(inputs, stage).map((input) =>
            (table.changes[row]! >>> input) & 1
              ? after.get(table.next[row * inputs.actions.length + input]!)!
              : -1,
          );
      // At the end it matters which steps are left; before a proposal, what its leader hears.
      const own = isEnd
        ? table.changes[row]!
        : stage % 2 === 1
          ? leader.heard((stage >> 1) + 1, 0, row)
          : 0;
      const key = [own, stays, ...takes].join();
      if (!ids.has(key)) {
        ids.set(key, cut.rows.length);
        cut.rows.push(row);
        cut.stays.push(stays);
        cut.takes.push(takes);
      }
      classOf.set(row, ids.get(key)!);
    }
    cuts.unshift(cut);
  }
  return { cuts, start: classOf.get(start)! };
}

/**
 * The rows that there can be before each stage, and at the end. Null if there are others, if two ways lead to the same row, or if a step
 * out of order leads to a row that other inputs lead to in order.
 */
function layersOf(
  { rows, next, changes }: MachineTable,
  inputs: Inputs,
  start: number,
): number[][] | null {
  const width = inputs.actions.length;
  const unknown = -1;
  /** For each row the inputs that lead to it. */
  const taken = new Int32Array(rows.length).fill(unknown);
  taken[start] = 0;
  const layers = [[start]];
  for (let stage = 0; stage < 2 * inputs.ballots; stage++) {
    const layer = [...layers[stage]!];
    for (const row of layers[stage]!) {
      for (const input of inputsAt(inputs, stage)) {
        if (((changes[row]! >>> input) & 1) === 0) continue;
        const after = next[row * width + input]!;
        if (taken[after] !== unknown) return null;
        taken[after] = taken[row]! | (1 << input);
        layer.push(after);
      }
    }
    layers.push(layer);
  }
  const isClosed = (row: number): boolean =>
    everyStep(
      changes[row]!,
      (input) => taken[next[row * width + input]!] === (taken[row]! | (1 << input)),
    );
  return taken.includes(unknown) || !rows.every((_, row) => isClosed(row)) ? null : layers;
}

/**
 * Prepares are answered by something that only the leader of the ballot hears, accepts by the vote and nothing else, and nothing happens by
 * itself; what was settled stays so, and nobody has voted for one value and left the ballot to another.
 */
function answersInKind(
  { next, changes, votes, settled, broken }: MachineTable,
  inputs: Inputs,
  leader: LeaderTable,
  row: number,
): boolean {
  const { ballots, values, spontaneous, actions } = inputs;
  if ((changes[row]! & spontaneous) !== 0 || broken[row] !== 0) return false;
  for (let ballot = 0; ballot < ballots; ballot++) {
    const ofBallot = ((1 << values) - 1) << (ballot * values);
    const voted = votes[row]! & ofBallot;
    if (voted !== 0 && (settled[row]! & ofBallot) !== voted) return false;
  }
  return everyStep(changes[row]!, (input) => {
    const after = next[row * actions.length + input]!;
    const vote = input < ballots ? 0 : 1 << (input - ballots);
    const isHeardElsewhere = leader.ballots.some(
      (_, ballot) =>
        ballot !== input && leader.heard(ballot + 1, 0, after) !== leader.heard(ballot + 1, 0, row),
    );
    return (
      votes[after] === (votes[row]! | vote) &&
      (settled[row]! & ~settled[after]!) === 0 &&
      !isHeardElsewhere
    );
  });
}

function everyStep(inputs: number, holds: (input: number) => boolean): boolean {
  for (let rest = inputs; rest !== 0; rest &= rest - 1) if (!holds(lowestBit(rest))) return false;
  return true;
}

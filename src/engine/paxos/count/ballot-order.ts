/**
 * Checks that every local state of an acceptor can also be reached by delivering its messages in
 * ballot order: prepare(1), accept(1, v), prepare(2), and so on. Each position in that order is
 * called a stage. The states that can occur before a stage are grouped into classes that behave
 * identically from then on.
 */

import type { MachineTable } from '../space/acceptor-table.js';
import { type InputAlphabet, lowestBit } from '../space/inputs.js';
import type { LeaderTable } from '../space/leader-table.js';

/**
 * Groups the acceptor states that can occur just before one ballot's prepare or accept message is
 * delivered. States that behave identically from then on form one equivalence class.
 */
export interface StagePartition {
  /**
   * A representative acceptor state for each equivalence class, as a row of the transition table.
   */
  readonly rows: readonly number[];
  /**
   * Maps the equivalence class of an acceptor's state to its next class, for the case that the
   * acceptor does not receive this prepare or accept message.
   */
  readonly classIfSkipped: readonly number[];
  /**
   * Maps the equivalence class of an acceptor's state and a received message to the next class, or
   * to -1 if the message changes nothing. The message is a ballot's prepare, or its accept for one
   * of the values.
   */
  readonly classIfTaken: readonly (readonly number[])[];
}

export interface BallotOrder {
  /**
   * The equivalence classes of acceptor states at each point in ballot order: before each ballot's
   * prepare, before each ballot's accept, and after the last ballot.
   */
  readonly stages: readonly StagePartition[];
  /** The equivalence class of the acceptor's initial state. */
  readonly start: number;
}

/**
 * Returns the messages at position `stage` of the delivery order prepare(1), accept(1), prepare(2),
 * and so on. An even position has one prepare, and an odd position has one accept per value.
 */
export function inputsOfStage(
  { ballots, values }: Pick<InputAlphabet, 'ballots' | 'values'>,
  stage: number,
): number[] {
  const ballot = stage >> 1;
  return stage % 2 === 0
    ? [ballot]
    : Array.from({ length: values }, (_, value) => ballots + ballot * values + value);
}

/**
 * Groups the acceptor's states into equivalence classes before each ballot's prepare and accept.
 * Returns null if some state cannot be reached by delivering messages in ballot order, or has a
 * step that the counting strategy cannot handle.
 */
export function buildBallotOrder(
  table: MachineTable,
  inputs: InputAlphabet,
  leader: LeaderTable,
  startRow: number,
): BallotOrder | null {
  const rowsByStage = findRowsByStage(table, inputs, startRow);
  if (
    rowsByStage === null ||
    !table.rows.every((_, row) => isRowCountable(table, inputs, leader, row))
  )
    return null;
  const stages: StagePartition[] = [];
  let classOf = new Map<number, number>();
  for (let stage = rowsByStage.length - 1; stage >= 0; stage--) {
    const partition = {
      rows: [] as number[],
      classIfSkipped: [] as number[],
      classIfTaken: [] as number[][],
    };
    const nextClassOf = classOf;
    const ids = new Map<string, number>();
    classOf = new Map();
    for (const row of rowsByStage[stage]!) {
      const isEnd = stage === rowsByStage.length - 1;
      const classIfSkipped = isEnd ? -1 : nextClassOf.get(row)!;
      const classIfTaken = isEnd
        ? []
        : inputsOfStage(inputs, stage).map((input) =>
            (table.stateChangingInputs[row]! >>> input) & 1
              ? nextClassOf.get(table.transitionTargets[row * inputs.actions.length + input]!)!
              : -1,
          );
      // Two acceptor states are equivalent only if they have the same observable behaviour. After
      // the last ballot, they must enable the same steps. Before an accept, they must have sent the
      // same promises to the ballot's leader.
      const observation = isEnd
        ? table.stateChangingInputs[row]!
        : stage % 2 === 1
          ? leader.promiseClassOf((stage >> 1) + 1, 0, row)
          : 0;
      const key = [observation, classIfSkipped, ...classIfTaken].join();
      if (!ids.has(key)) {
        ids.set(key, partition.rows.length);
        partition.rows.push(row);
        partition.classIfSkipped.push(classIfSkipped);
        partition.classIfTaken.push(classIfTaken);
      }
      classOf.set(row, ids.get(key)!);
    }
    stages.unshift(partition);
  }
  return { stages, start: classOf.get(startRow)! };
}

/**
 * Delivers messages in ballot order, and returns the acceptor states that can occur before each
 * prepare, before each accept, and at the end. Returns null if this misses a state of the
 * transition table, if two sets of messages lead to the same state, or if the delivery order
 * affects the resulting state.
 */
function findRowsByStage(
  { rows, transitionTargets, stateChangingInputs }: MachineTable,
  inputs: InputAlphabet,
  startRow: number,
): number[][] | null {
  const inputCount = inputs.actions.length;
  const unreachedMarker = -1;
  /**
   * For each acceptor state (transition-table row), the bit mask of the inputs that lead to that
   * state.
   */
  const inputSets = new Int32Array(rows.length).fill(unreachedMarker);
  inputSets[startRow] = 0;
  const rowsByStage = [[startRow]];
  for (let stage = 0; stage < 2 * inputs.ballots; stage++) {
    const stageRows = [...rowsByStage[stage]!];
    for (const row of rowsByStage[stage]!) {
      for (const input of inputsOfStage(inputs, stage)) {
        if (((stateChangingInputs[row]! >>> input) & 1) === 0) continue;
        const nextRow = transitionTargets[row * inputCount + input]!;
        if (inputSets[nextRow] !== unreachedMarker) return null;
        inputSets[nextRow] = inputSets[row]! | (1 << input);
        stageRows.push(nextRow);
      }
    }
    rowsByStage.push(stageRows);
  }
  const isClosed = (row: number): boolean =>
    everyInput(
      stateChangingInputs[row]!,
      (input) =>
        inputSets[transitionTargets[row * inputCount + input]!] ===
        (inputSets[row]! | (1 << input)),
    );
  return inputSets.includes(unreachedMarker) || !rows.every((_, row) => isClosed(row))
    ? null
    : rowsByStage;
}

/**
 * Returns whether an acceptor state (transition-table row) behaves as counting assumes. A proposal
 * is "settled" if the acceptor voted for it or can no longer vote in its ballot.
 *
 * - A promise is seen only by the leader of its ballot, and an accept adds only its vote.
 * - No step is spontaneous or violates a step invariant.
 * - A settled proposal stays settled.
 * - In a ballot with a vote, exactly the voted proposals are settled.
 */
function isRowCountable(
  { transitionTargets, stateChangingInputs, votes, settled, violatingInputs }: MachineTable,
  inputs: InputAlphabet,
  leader: LeaderTable,
  row: number,
): boolean {
  const { ballots, values, spontaneousInputMask, actions } = inputs;
  if ((stateChangingInputs[row]! & spontaneousInputMask) !== 0 || violatingInputs[row] !== 0)
    return false;
  for (let ballot = 0; ballot < ballots; ballot++) {
    const ballotMask = ((1 << values) - 1) << (ballot * values);
    const ballotVotes = votes[row]! & ballotMask;
    if (ballotVotes !== 0 && (settled[row]! & ballotMask) !== ballotVotes) return false;
  }
  return everyInput(stateChangingInputs[row]!, (input) => {
    const nextRow = transitionTargets[row * actions.length + input]!;
    const vote = input < ballots ? 0 : 1 << (input - ballots);
    const isSeenByOtherLeader = leader.ballots.some(
      (_, ballot) =>
        ballot !== input &&
        leader.promiseClassOf(ballot + 1, 0, nextRow) !== leader.promiseClassOf(ballot + 1, 0, row),
    );
    return (
      votes[nextRow] === (votes[row]! | vote) &&
      (settled[row]! & ~settled[nextRow]!) === 0 &&
      !isSeenByOtherLeader
    );
  });
}

function everyInput(inputs: number, predicate: (input: number) => boolean): boolean {
  for (let remainingBits = inputs; remainingBits !== 0; remainingBits &= remainingBits - 1)
    if (!predicate(lowestBit(remainingBits))) return false;
  return true;
}

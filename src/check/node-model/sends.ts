/**
 * Matches a node's send lines with the sends of its handlers. A node may go on before a send is
 * logged only if that line does follow, so a send that never comes is refused at the next input.
 */

import { isSameJson } from '../../base/objects.js';
import { NONE, candidateAfter, type Candidate, type LateSend } from './candidates.js';
import type { Line, PendingLines } from './pending-lines.js';
import type { ModelLine, ModelSend } from './types.js';

export interface SendRules {
  readonly lines: PendingLines;
  readonly isFifo: boolean;
}

/** Returns the index of the send that the line shows, or -1. */
function indexOfSend(sends: readonly ModelSend[], data: ModelLine, isFifo: boolean): number {
  for (let index = 0; index < sends.length; index++) {
    const { to, message } = sends[index]!;
    if (to !== data.to) continue;
    if (isSameJson(message, data.message)) return index;
    if (isFifo) break;
  }
  return -1;
}

function without<T>(items: readonly T[], index: number): readonly T[] {
  const rest = items.slice(1);
  for (let position = 0; position < index; position++) rest[position] = items[position]!;
  return rest;
}

/** Gives each owed send the first free line that shows it, and adds those to `late`. */
export function findOwedSends(
  { owed, late }: Candidate,
  { lines, isFifo }: SendRules,
): { late: LateSend[]; missing: readonly ModelSend[] } {
  const found: LateSend[] = [];
  const blockedReceivers = new Set<unknown>();
  let missing = owed;
  for (const { position, line } of lines.freeSends(late)) {
    if (blockedReceivers.has(line.data.to)) continue;
    const index = indexOfSend(missing, line.data, isFifo);
    if (index >= 0) {
      found.push({ position, send: missing[index]! });
      missing = without(missing, index);
    } else if (isFifo) blockedReceivers.add(line.data.to);
    if (missing.length === 0) break;
  }
  return {
    late: [...late, ...found].sort((left, right) => left.position - right.position),
    missing,
  };
}

/** Frees the candidate for its next handler, if all that it owes is logged later. */
export function postponeSends(candidate: Candidate, rules: SendRules): Candidate | undefined {
  const { move, owed, assumptions } = candidate;
  if (owed.length === 0) return candidate;
  const { late, missing } = findOwedSends(candidate, rules);
  if (missing.length > 0) return undefined;
  return { move, owed: NONE, postponed: owed, late, assumptions: assumptions + 1 };
}

export const isAtLateSend = ({ late }: Candidate, { lines }: SendRules): boolean =>
  late.length > 0 && late[0]!.position === lines.position;

/** Returns the candidate after the line, if that shows a send of a handler which has run. */
export function afterSend(
  candidate: Candidate,
  line: Line,
  rules: SendRules,
): Candidate | undefined {
  if (isAtLateSend(candidate, rules)) return afterLateSend(candidate, line, rules);
  const { move, owed, postponed, late, assumptions } = candidate;
  const index = indexOfSend(owed, line.data, rules.isFifo);
  if (index < 0) return undefined;
  return {
    move: move.kind === 'send' ? sendMove(candidate, line, owed[index]!) : move,
    owed: without(owed, index),
    postponed,
    late,
    assumptions,
  };
}

function afterLateSend(candidate: Candidate, line: Line, rules: SendRules): Candidate | undefined {
  // Otherwise a handler that sent nothing could pass its debt on until the file's end excuses it.
  const isOwedAgain = indexOfSend(candidate.owed, line.data, false) >= 0;
  const before = isOwedAgain ? postponeSends(candidate, rules) : candidate;
  if (before === undefined) return undefined;
  const move = sendMove(before, line, before.late[0]!.send);
  return { ...before, move, postponed: NONE, late: before.late.slice(1) };
}

function sendMove(previous: Candidate, line: Line, origin: ModelSend): Candidate['move'] {
  const sent = [{ to: [origin.to], message: origin.message }];
  const { move } = candidateAfter(previous, 'send', line, { local: previous.move.local, sent });
  return { ...move, origin };
}

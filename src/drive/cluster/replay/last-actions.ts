/** Adds a program's lines and decoded messages to the last actions of its stall. */

import { isSameJson } from '../../../base/objects.js';
import { type NotedAction, hasMessage } from '../../../report/schedule/schedule-history.js';
import type { NodeAction, RecordedStep } from '../../../schedule/schedule.js';
import { readableTextsOf } from '../readable/readable.js';
import type { ProgramEffects } from '../report/program-lines.js';
import { kindOf } from '../shrink/message-format.js';
import { timerNameOf } from '../timers/timers.js';

/** A step of the liveness check, with the timer that fired in it. */
export type CheckStep = Omit<RecordedStep, 'files'> &
  Pick<ProgramEffects, 'lines'> & { readonly timer?: string };

/** Returns the value that all have in common, if there is one. */
const commonOf = <Value>([first, ...others]: readonly Value[]): Value | undefined =>
  others.every((other) => isSameJson(other, first)) ? first : undefined;

/**
 * A stall takes many thousand steps, of which `steps` are only the first. An action that is not
 * among them gets a line only if all of its kind come from that line.
 */
export function withNotes(action: NodeAction, steps: readonly CheckStep[]): NotedAction {
  if (action.do === 'fire') {
    const name = timerNameOf(action.timer);
    const alike = steps.filter(({ timer }) => timer !== undefined && timerNameOf(timer) === name);
    // A timer that fires early only asks for the rest of its delay, and has no line.
    const setAt = commonOf(alike.map((step) => step.setAt).filter((lines) => lines !== undefined));
    return { ...action, ...(setAt && { setAt }) };
  }
  if (!hasMessage(action)) return action;
  const sent = steps.flatMap(({ node, out = [] }) => (node === action.from ? out : []));
  const same = sent.findLast(
    ({ to, message }) => to === action.to && isSameJson(message, action.message),
  );
  const alike = sent.filter(({ message }) => kindOf(message) === kindOf(action.message));
  const at = same?.at ?? commonOf(alike.map((each) => each.at));
  const text = same?.text ?? readableTextsOf([action])[0];
  return { ...action, ...(at && { at }), ...(text && { text }) };
}

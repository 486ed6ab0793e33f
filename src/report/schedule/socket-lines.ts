/** Arranges the steps of a program on simulated sockets in lines that read like its protocol. */

import { plural } from '../../base/base.js';
import { truncateText } from '../../base/truncate-text.js';
import type { Envelope } from '../../schedule/schedule.js';
import { segmentOf } from '../../schedule/segment.js';
import { formatNodeAction, listTimers, sentTextOf } from './action-text.js';
import { Connections, type ProgramMessage } from './connections.js';
import { type Moment, describeOrigin, hasMessage } from './schedule-history.js';

/** On a longer line, the reply would be hard to find. */
const MAX_PAIRED_CHARS = 160;
const MAX_TEXT_CHARS = 1000;

const TCP_TIMER = /^tcp-(retry|keepalive)$/;

export interface SocketLine {
  /** The steps on this line. */
  readonly numbers: readonly number[];
  readonly label: string;
  readonly text: string;
  readonly notes: readonly string[];
}

export interface StepTraits {
  readonly isMarked: (number: number) => boolean;
  readonly hasEffects: (number: number) => boolean;
}

interface Delivery extends Omit<Envelope, 'message'>, ProgramMessage {
  /** The step that delivered the message which this one answers. */
  readonly callIn: number | undefined;
  /** Is the same for all copies of a broadcast, and for the replies to them. */
  readonly round: string;
}

/** Only a recording shows what the programs have sent. */
export const usesSockets = (history: readonly Moment[]): boolean =>
  history.some(({ sent }) => sent.some(({ message }) => sentTextOf(message) !== undefined));

export function listSocketLines(
  history: readonly Moment[],
  { isMarked, hasEffects }: StepTraits,
): SocketLine[] {
  const connections = new Connections(history);
  const actionOf = (step: number) => history[step]!.action!;
  const isPlain = (step: number): boolean => !isMarked(step) && !hasEffects(step);
  const shown = [...history.keys()]
    .slice(1)
    .filter((step) => !isPlain(step) || !isBookkeeping(history[step]!, step, connections));
  const deliveries = listDeliveries(history, connections);
  const notes = connections.explainTimeouts(shown.filter((step) => actionOf(step).do === 'fire'));

  const shownBetween = (after: number, before: number): number[] =>
    shown.filter((step) => after < step && step < before);
  const isPrompt = (since: number, step: number): boolean =>
    shownBetween(since, step).every(
      (other) =>
        deliveries.has(other) && deliveries.get(other)!.round === deliveries.get(step)?.round,
    );

  function listRemarks(step: number, { sentIn, remarks, at }: ProgramMessage): string {
    const isDelayed = actionOf(step).do === 'deliver' && !isPrompt(sentIn, step);
    const { duplicatedIn } = history[step]!.origin ?? {};
    const origin = describeOrigin({ sentIn, ...(duplicatedIn && { duplicatedIn }) });
    const all = [at ?? [], isDelayed ? origin : [], remarks].flat();
    return all.length === 0 ? '' : ` (${all.join('; ')})`;
  }

  function describeStep(step: number): string {
    const [action, message] = [actionOf(step), messageOf(history[step]!, step, connections)];
    if (!hasMessage(action) || message === undefined) return formatNodeAction(action);
    const text = truncateText(message.text, MAX_TEXT_CHARS) + listRemarks(step, message);
    return `${action.do} ${action.from} -> ${action.to}: ${text}`;
  }

  /** A reply may move up past other steps of its round, unless that would reorder what they show. */
  function pairWithReply(step: number): SocketLine | undefined {
    const replyIn = shown.find((other) => deliveries.get(other)?.callIn === step);
    if (replyIn === undefined || isMarked(step) || isMarked(replyIn)) return undefined;
    const [call, reply] = [deliveries.get(step)!, deliveries.get(replyIn)!];
    const passed = shownBetween(step, replyIn);
    const mayMove = passed.length === 0 || [...passed, replyIn].every(isPlain);
    const fits = call.text.length + reply.text.length <= MAX_PAIRED_CHARS;
    if (!isPrompt(step, replyIn) || !mayMove || !fits) return undefined;
    return {
      numbers: [step, replyIn],
      label: `${step}${passed.length === 0 ? '-' : ','}${replyIn}`,
      text:
        `deliver ${call.from} <-> ${call.to}: ${call.text}${listRemarks(step, call)}` +
        `  =>  ${reply.text}${listRemarks(replyIn, reply)}`,
      notes: [],
    };
  }

  function joinTimers(index: number): SocketLine | undefined {
    const isPlainTimer = (step: number | undefined): boolean =>
      step !== undefined && actionOf(step).do === 'fire' && isPlain(step);
    let end = index;
    while (isPlainTimer(shown[end])) end++;
    const numbers = shown.slice(index, end);
    if (numbers.length < 2) return undefined;
    const timers = truncateText(listTimers(numbers.map(actionOf)), MAX_TEXT_CHARS);
    return {
      numbers,
      label: `${numbers[0]}-${numbers.at(-1)}`,
      text: `fire ${plural(numbers.length, 'timer')}: ${timers}`,
      notes: [...new Set(numbers.flatMap((step) => notes.get(step) ?? []))],
    };
  }

  const taken = new Set<number>();
  return shown.flatMap((step, index) => {
    if (taken.has(step)) return [];
    const line = pairWithReply(step) ??
      joinTimers(index) ?? {
        numbers: [step],
        label: String(step),
        text: describeStep(step),
        notes: notes.get(step) ?? [],
      };
    for (const number of line.numbers) taken.add(number);
    return [line];
  });
}

function isBookkeeping({ action }: Moment, step: number, connections: Connections): boolean {
  if (action?.do === 'fire')
    return TCP_TIMER.test(action.timer) && !connections.sendingSteps.has(step);
  const isOnSegment = action !== undefined && hasMessage(action) && segmentOf(action) !== undefined;
  return isOnSegment && !connections.messages.has(step);
}

function messageOf(
  { action, origin }: Moment,
  step: number,
  connections: Connections,
): ProgramMessage | undefined {
  if (action === undefined || !hasMessage(action)) return undefined;
  if (segmentOf(action) !== undefined) return connections.messages.get(step);
  const { sentIn = step, at, text = sentTextOf(action.message) } = origin ?? {};
  return text === undefined ? undefined : { text, at, sentIn, remarks: [] };
}

/** A reply is what the recipient of a call sends back to the caller. It is never a call itself. */
function listDeliveries(
  history: readonly Moment[],
  connections: Connections,
): Map<number, Delivery> {
  const deliveries = new Map<number, Delivery>();
  /** A program may have to connect before it can write its reply. */
  function causeOf(step: number): number {
    const { action, origin } = history[step]!;
    const isHandshake =
      action?.do === 'deliver' && isBookkeeping(history[step]!, step, connections);
    return isHandshake && origin !== undefined ? causeOf(origin.sentIn) : step;
  }
  for (const [step, moment] of history.entries()) {
    const { action } = moment;
    const message = messageOf(moment, step, connections);
    if (action?.do !== 'deliver' || message === undefined || message.isFailure === true) continue;
    const { from, to } = action;
    const cause = causeOf(message.sentIn);
    const call = deliveries.get(cause);
    const isReply = call?.from === to && call.to === from && call.callIn === undefined;
    deliveries.set(step, {
      ...message,
      from,
      to,
      callIn: isReply ? cause : undefined,
      round: isReply ? call.round : `${from} ${message.text}`,
    });
  }
  return deliveries;
}

/** Arranges the steps of a program on simulated sockets in lines that read like its protocol. */

import { plural } from '../../base/base.js';
import { truncateText } from '../../base/truncate-text.js';
import { findIdleSteps, wordingOf } from '../../schedule/idle-steps.js';
import { type Envelope, type NodeAction, actingNode, countTicks } from '../../schedule/schedule.js';
import { segmentOf } from '../../schedule/segment.js';
import { formatNodeAction, listTimers, sentTextOf } from './action-text.js';
import { Connections, type ProgramMessage } from './connections.js';
import {
  type StepTraits,
  endsPause,
  findLeadingSteps,
  isBookkeeping,
  isIdleReply,
  isRoutine,
  isTimeout,
} from './folding.js';
import { type Moment, describeOrigin, hasMessage } from './schedule-history.js';

/** On a longer line, the reply would be hard to find. */
const MAX_PAIRED_CHARS = 160;
const MAX_TEXT_CHARS = 1000;

/** As many as fit a screen. */
const MAX_LINES = 25;

const MIN_JOINED_HEARTBEATS = 2;

export interface SocketLine {
  /** The steps on this line. */
  readonly numbers: readonly number[];
  readonly label: string;
  readonly text: string;
  readonly notes: readonly string[];
}

/** A line that may still be joined with the next. Only one about messages has a route. */
interface Entry {
  readonly numbers: readonly number[];
  readonly route?: { readonly start: string; readonly peers: readonly string[] };
  readonly text: string;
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

/**
 * Folds the steps that do not lead to `outcomes`, if there are any, and those of TCP. A schedule that
 * is still too long also loses the empty replies, timers and duplications that show nothing else,
 * and has one line for each stretch of heartbeats.
 */
export function listSocketLines(
  history: readonly Moment[],
  traits: StepTraits,
  outcomes: readonly number[],
): SocketLine[] {
  const connections = new Connections(history);
  const isPlain = (step: number): boolean => !traits.isMarked(step) && !traits.hasEffects(step);
  const actionOf = (step: number): NodeAction => history[step]!.action!;
  const leading = outcomes.length === 0 ? undefined : findLeadingSteps(history, outcomes);
  const shown = [...history.keys()]
    .slice(1)
    .filter((step) => leading?.has(step) ?? true)
    .filter((step) => !isPlain(step) || !isBookkeeping(history[step]!, step, connections));
  const notes = connections.explainTimeouts(shown.filter((step) => isTimeout(actionOf(step))));
  const lines = arrange(history, connections, traits, shown, notes);
  if (lines.length <= MAX_LINES) return lines;
  const isMinor = (step: number): boolean =>
    isPlain(step) &&
    (isIdleReply(history[step]!, step, connections) ||
      (leading !== undefined && isRoutine(actionOf(step)) && !notes.has(step)));
  const major = shown.filter((step) => !isMinor(step));
  const idle = findIdleSteps(
    history.map((moment, step) => {
      const message = messageOf(moment, step, connections);
      const cause = message?.sentIn ?? moment.origin?.sentIn;
      return {
        action: moment.action,
        text: message?.text,
        cause,
        hasEffects: step > 0 && (!isPlain(step) || endsPause(actionOf(step))),
      };
    }),
  );
  return arrange(history, connections, traits, major, notes, idle);
}

function arrange(
  history: readonly Moment[],
  connections: Connections,
  { isMarked, hasEffects }: StepTraits,
  shown: readonly number[],
  notes: ReadonlyMap<number, readonly string[]>,
  idle: ReadonlySet<number> = new Set(),
): SocketLine[] {
  const actionOf = (step: number): NodeAction => history[step]!.action!;
  const isPlain = (step: number): boolean => !isMarked(step) && !hasEffects(step);
  const deliveries = listDeliveries(history, connections, new Set(shown));
  const taken = new Set<number>();

  const shownBetween = (after: number, before: number): number[] =>
    shown.filter((step) => after < step && step < before);
  const isPrompt = (since: number, step: number): boolean =>
    shownBetween(since, step).every(
      (other) =>
        deliveries.has(other) && deliveries.get(other)!.round === deliveries.get(step)?.round,
    );

  function describeMessage(step: number, { text, sentIn, remarks, at }: ProgramMessage): string {
    const { duplicatedIn } = history[step]!.origin ?? {};
    const isLate = !isPrompt(sentIn, step) || duplicatedIn !== undefined;
    const origin = describeOrigin({ sentIn, ...(duplicatedIn && { duplicatedIn }) });
    const all = [at ?? [], actionOf(step).do === 'deliver' && isLate ? origin : [], remarks].flat();
    return truncateText(text, MAX_TEXT_CHARS) + (all.length === 0 ? '' : ` (${all.join('; ')})`);
  }

  function describeStep(step: number): Entry {
    const [action, message] = [actionOf(step), messageOf(history[step]!, step, connections)];
    if (!hasMessage(action) || message === undefined)
      return { numbers: [step], text: formatNodeAction(action) };
    const route = { start: `${action.do} ${action.from} ->`, peers: [action.to] };
    return { numbers: [step], route, text: describeMessage(step, message) };
  }

  /** A reply may move up past other steps of its round, unless that would reorder what they show. */
  function pairWithReply(step: number): Entry | undefined {
    const replyIn = shown.find((other) => deliveries.get(other)?.callIn === step);
    if (replyIn === undefined || isMarked(step) || isMarked(replyIn)) return undefined;
    const [call, reply] = [deliveries.get(step)!, deliveries.get(replyIn)!];
    const passed = shownBetween(step, replyIn);
    const passedAtCaller = passed.filter((other) => actingNode(actionOf(other)) === call.from);
    const mayMove = passed.length === 0 || [...passedAtCaller, replyIn].every(isPlain);
    const fits = call.text.length + reply.text.length <= MAX_PAIRED_CHARS;
    if (!isPrompt(step, replyIn) || !mayMove || !fits) return undefined;
    return {
      numbers: [step, replyIn],
      route: { start: `deliver ${call.from} <->`, peers: [call.to] },
      text: `${describeMessage(step, call)}  =>  ${describeMessage(replyIn, reply)}`,
    };
  }

  function joinTimers(index: number): Entry | undefined {
    const isTimer = (step: number | undefined): boolean =>
      step !== undefined && actionOf(step).do === 'fire' && !isMarked(step);
    let end = index;
    while (isTimer(shown[end])) end++;
    const numbers = shown.slice(index, end);
    if (numbers.length < 2) return undefined;
    const timers = truncateText(listTimers(numbers.map(actionOf)), MAX_TEXT_CHARS);
    return {
      numbers,
      text: `fire ${plural(countTicks(numbers.map(actionOf)), 'timer')}: ${timers}`,
    };
  }

  function joinHeartbeats(index: number): Entry | undefined {
    let end = index;
    while (idle.has(shown[end] ?? -1)) end++;
    const numbers = shown.slice(index, end).filter((step) => !taken.has(step));
    const repeats = numbers.flatMap((step) => deliveries.get(step) ?? []);
    if (repeats.length < MIN_JOINED_HEARTBEATS) return undefined;
    const groups = Map.groupBy(repeats, ({ from, to, text }) => `${from} ${to} ${wordingOf(text)}`);
    const parts = [...groups.values()].map((alike) => {
      const { from, to, text } = alike.at(-1)!;
      // A number that keeps rising may be a ballot.
      const ends = [...new Set([alike[0]!.text, text])].map((end) =>
        truncateText(end, MAX_PAIRED_CHARS),
      );
      return `${from} -> ${to}: ${ends.join(' up to ')} (${plural(alike.length, 'time')})`;
    });
    return {
      numbers,
      text: truncateText(`time passes, and messages repeat: ${parts.join('; ')}`, MAX_TEXT_CHARS),
    };
  }

  /** Joins the copies of a broadcast, if they get the same reply. */
  function joinCopies(first: Entry | undefined, second: Entry): Entry | undefined {
    if (first?.route === undefined || first.route.start !== second.route?.start) return undefined;
    const numbers = [...first.numbers, ...second.numbers].sort((a, b) => a - b);
    const peers = [...first.route.peers, ...second.route.peers];
    const isBroadcast = first.text === second.text && new Set(peers).size === peers.length;
    if (!isBroadcast || numbers.some(isMarked)) return undefined;
    return { ...first, numbers, route: { ...first.route, peers } };
  }

  function labelOf(numbers: readonly number[]): string {
    if (numbers.length === 1) return String(numbers[0]);
    const [first, last] = [numbers[0]!, numbers.at(-1)!];
    const isRange = shownBetween(first, last).every((step) => numbers.includes(step));
    return isRange ? `${first}-${last}` : numbers.join();
  }

  const entries: Entry[] = [];
  for (const [index, step] of shown.entries()) {
    if (taken.has(step)) continue;
    const entry =
      joinHeartbeats(index) ?? pairWithReply(step) ?? joinTimers(index) ?? describeStep(step);
    for (const number of entry.numbers) taken.add(number);
    const joined = joinCopies(entries.at(-1), entry);
    if (joined !== undefined) entries.pop();
    entries.push(joined ?? entry);
  }
  return entries.map(({ numbers, route, text }) => ({
    numbers,
    label: labelOf(numbers),
    text: route === undefined ? text : `${route.start} ${route.peers.join(', ')}: ${text}`,
    notes: [...new Set(numbers.flatMap((step) => notes.get(step) ?? []))],
  }));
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
  shown: ReadonlySet<number>,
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
    if (action?.do !== 'deliver' || !shown.has(step)) continue;
    if (message === undefined || message.isFailure === true) continue;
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

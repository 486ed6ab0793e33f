/**
 * Finds the steps of a run in which time only passes: ticks, heartbeats and the answers to them.
 * Shrinking derives such steps, and a report sums them up. No verdict depends on this guess.
 */

import type { NodeAction } from './schedule.js';

export interface ObservedStep {
  /** The start of a run has none. */
  readonly action: NodeAction | undefined;
  /** The message that the node gets. A segment that only keeps a connection going has none. */
  readonly text: string | undefined;
  /** The index of the step that sent the message, unless the start did. */
  readonly cause: number | undefined;
  /** True if the node reports an event, touches a file or meets a fault. */
  readonly hasEffects: boolean;
}

/** A success without a body, in HTTP or from a method. Java's text of the first has its headers. */
export const EMPTY_REPLY =
  /^(20\d( OK| Created| Accepted| No Content)?( \{\})?|HTTP\/1\.\d 20\d .*content-length: 0\b.*|\S+ reply( \{\})?)$/i;

const NUMBER = /\b[a-z_]*\d[\w.]*/gi;

/** Returns what is left of a message's text without its numbers. */
export const wordingOf = (text: string): string => text.replaceAll(NUMBER, '#');

/** A number that changes in this share of enough messages is a counter or a clock, and no news. */
const COUNTER = { minMessages: 4, share: 0.75 };

/** A message, beside the last one on its link that differs only in its numbers. */
interface Comparison {
  readonly wording: string;
  readonly isChanged: readonly boolean[];
}

function compareMessages(steps: readonly ObservedStep[]): Map<number, Comparison> {
  const comparisons = new Map<number, Comparison>();
  const heardByNode = new Map<string, Map<string, readonly string[]>>();
  for (const [index, { action, text }] of steps.entries()) {
    if (action?.do === 'restart') heardByNode.delete(action.node);
    if (action?.do !== 'deliver' || text === undefined) continue;
    const heard = heardByNode.get(action.to) ?? new Map<string, readonly string[]>();
    heardByNode.set(action.to, heard);
    const [wording, numbers] = [wordingOf(text), text.match(NUMBER) ?? []];
    const earlier = heard.get(`${action.from} ${wording}`);
    heard.set(`${action.from} ${wording}`, numbers);
    if (earlier !== undefined)
      comparisons.set(index, {
        wording,
        isChanged: numbers.map((each, at) => each !== earlier[at]),
      });
  }
  return comparisons;
}

/** Returns the indices of the deliveries that tell their node what it has heard before. */
function findRepeats(steps: readonly ObservedStep[]): Set<number> {
  const repeats = new Set<number>();
  for (const alike of Map.groupBy(compareMessages(steps), ([, { wording }]) => wording).values()) {
    const isCounter = alike[0]![1].isChanged.map(
      (_, at) =>
        alike.length >= COUNTER.minMessages &&
        alike.filter(([, { isChanged }]) => isChanged[at]).length >= COUNTER.share * alike.length,
    );
    for (const [index, { isChanged }] of alike)
      if (isChanged.every((changed, at) => !changed || isCounter[at])) repeats.add(index);
  }
  return repeats;
}

/**
 * Returns the indices of the *idle* steps. Those are timers and the repeated messages that follow
 * from them, if they have no effect and lead to no other kind of step.
 */
export function findIdleSteps(steps: readonly ObservedStep[]): Set<number> {
  const repeats = findRepeats(steps);
  const idle = new Set<number>();
  for (const [index, { action, text, cause, hasEffects }] of steps.entries()) {
    const isRepeat = action?.do === 'deliver' && (text === undefined || repeats.has(index));
    const followsTimer = action?.do === 'fire' || (isRepeat && idle.has(cause ?? -1));
    if (followsTimer && !hasEffects) idle.add(index);
  }
  for (const [index, { action, cause }] of [...steps.entries()].reverse())
    if (cause !== undefined && action?.do !== 'drop' && !idle.has(index)) idle.delete(cause);
  return idle;
}

/** Chooses the steps of a program's schedule that its report prints. The others are only counted. */

import { causalPast } from '../../schedule/causal-past.js';
import { EMPTY_REPLY } from '../../schedule/idle-steps.js';
import { type NodeAction, actingNode } from '../../schedule/schedule.js';
import { segmentOf } from '../../schedule/segment.js';
import type { Connections } from './connections.js';
import { type Moment, hasMessage } from './schedule-history.js';

const TCP_TIMER = /^tcp-(retry|keepalive)$/;

/** What RPC libraries exchange before a connection's first call. */
const GREETING = /^(CONNECT \S+|200 Connected to Go RPC|HTTP\/2( (settings|window|ping),?)+)$/;

/** Steps go by their numbers, which are indices of the history. */
export interface StepTraits {
  readonly isMarked: (number: number) => boolean;
  readonly hasEffects: (number: number) => boolean;
}

/** True for a step that only keeps a connection going. */
export function isBookkeeping(
  { action }: Moment,
  step: number,
  { messages, sendingSteps }: Connections,
): boolean {
  if (action?.do === 'fire') return TCP_TIMER.test(action.timer) && !sendingSteps.has(step);
  if (action === undefined || !hasMessage(action) || segmentOf(action) === undefined) return false;
  const message = messages.get(step);
  if (message === undefined) return true;
  return action.do === 'deliver' && message.isFailure !== true && GREETING.test(message.text);
}

/** An empty reply may be a vote, so it stays if its recipient then sends something. */
export function isIdleReply(
  { action }: Moment,
  step: number,
  { messages, sendingSteps }: Connections,
): boolean {
  const { text = '', remarks = [] } = messages.get(step) ?? {};
  const isPlain = action?.do === 'deliver' && remarks.length === 0 && !sendingSteps.has(step);
  return isPlain && EMPTY_REPLY.test(text);
}

export const endsPause = (action: NodeAction): boolean =>
  action.do === 'fire' && action.timer === 'pause';

export const isTimeout = (action: NodeAction): boolean =>
  action.do === 'fire' && !endsPause(action);

/** The messages that follow show what such a step did. A paused thread's timer shows a race. */
export const isRoutine = (action: NodeAction): boolean =>
  action.do === 'duplicate' || isTimeout(action);

/**
 * Returns the steps that lead to the marked ones. A fault of the network stays if it comes before
 * the last of them, because it explains why something has not happened.
 */
export function findLeadingSteps(
  history: readonly Moment[],
  marked: readonly number[],
): Set<number> {
  const steps = history.flatMap(({ action, origin }, id) =>
    action === undefined ? [] : { id, action, origin: origin?.duplicatedIn ?? origin?.sentIn },
  );
  const past = causalPast(
    steps,
    marked.map((step) => step - 1),
  );
  const end = Math.max(...marked);
  const faults = steps.filter(
    ({ id, action }) =>
      id < end &&
      action.do !== 'duplicate' &&
      (actingNode(action) === null || action.do === 'crash' || action.do === 'restart'),
  );
  return new Set([...past, ...faults].map(({ id }) => id));
}

/** Finds the timers that do deferred work: those for which a request waits although nothing has failed. */

import type { TimerKind } from '../timers/timer-kinds.js';
import type { TimerRole } from '../timers/timer-roles.js';
import type { Observations } from './observations.js';
import type { WatchedStep } from './watched-run.js';

/** No request waits for a follower to report these, but a violation does. */
const LEARNING_KINDS = ['decided', 'applied', 'executed'];

/** With leases, a new leader may wait out the old ones. Skipping that wait would time out its followers. */
export function findDeferredWork(
  seen: Observations,
  mayHaveLeases = false,
): (TimerKind & TimerRole)[] {
  const setForWork = findTimersSetForWork(seen, mayHaveLeases);
  return seen.kinds.flatMap((kind): (TimerKind & TimerRole)[] => {
    if (setForWork.has(kind)) return [{ ...kind, isDeferredWork: true, maxSilentSteps: 0 }];
    const polls = seen.periodicKinds.has(kind) && findPolling(seen, kind);
    return polls ? [{ ...kind, polls, maxSilentSteps: 1 }] : [];
  });
}

function findTimersSetForWork(
  seen: Observations,
  mayHaveLeases: boolean,
): Set<TimerKind | undefined> {
  const { steps, start, requests } = seen.healthy;
  const [served, starting] = [new Set(requests.flat()), new Set(start)];
  const firesOnce = (step: WatchedStep): boolean =>
    step.fired !== undefined && !seen.periodicKinds.has(seen.kindOf(step)!);
  const work = steps.filter(firesOnce).flatMap((step) => {
    const chain = seen.chainOf(step, firesOnce);
    const origin = chain.at(-1)!.parent;
    if (origin === undefined) return [];
    // Before there is a leader, a request may set a timer that gives up on it.
    const isAwaited =
      (served.has(origin) && served.has(step)) ||
      (origin.input === 'deliver' && starting.has(step) && !mayHaveLeases);
    const isWork =
      (isAwaited && step.sentShapes.length > 0) ||
      (served.has(origin) && served.has(step) && step.eventKinds.length > 0) ||
      step.eventKinds.some((kind) => LEARNING_KINDS.includes(kind));
    return isWork ? chain : [];
  });
  return new Set(work.map((step) => seen.kindOf(step)));
}

/** An input to which a node has sent nothing yet. */
interface Wait {
  /** Undefined for a client's request. */
  readonly sender: string | undefined;
  waitedMs: number;
}

/** A periodic timer polls if it is the one to go on where a node has left an input unanswered. */
function findPolling(seen: Observations, kind: TimerKind): TimerRole['polls'] {
  const { requests } = seen.healthy;
  const waits = requests.flatMap((steps) => listWaitsFor(seen, kind, steps));
  // Fewer waits than requests are coincidences.
  if (waits.length < requests.length) return undefined;
  return {
    withinMs: Math.max(...waits.map(({ waitedMs }) => waitedMs)),
    onlyRequests: waits.every(({ sender }) => sender === undefined),
  };
}

function listWaitsFor(seen: Observations, kind: TimerKind, steps: readonly WatchedStep[]): Wait[] {
  const waits: Wait[] = [];
  const waitsByNode = new Map<string, Wait>();
  for (const step of steps) {
    const { node, fired, received, sent, eventKinds } = step;
    const wait = waitsByNode.get(node);
    if (wait === undefined) {
      if (!fired && sent.length === 0)
        waitsByNode.set(node, { sender: received?.from, waitedMs: 0 });
      continue;
    }
    const isOfKind = seen.kindOf(step) === kind;
    if (isOfKind) wait.waitedMs += fired!.afterMs;
    // An acknowledgement may look just like that of a heartbeat.
    const isReply = sent.length > 0 && sent.every(({ to }) => to === wait.sender);
    if (!isReply && seen.newsOf(step).length === 0 && !(fired && eventKinds.length > 0)) continue;
    if (isOfKind) waits.push(wait);
    waitsByNode.delete(node);
  }
  return waits;
}

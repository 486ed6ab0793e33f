/**
 * The fault-free liveness phase (a `quiet` action in schedules): the network heals, all nodes
 * restart, and a single node receives client requests. A value must then be decided.
 */
import type { TraceEvent } from '../../trace/wire/wire.js';
import type { DrivenCluster, PendingTimer } from './cluster.js';
import { requestIdFor } from './request-ids.js';
import type { StopCondition } from './trace-recorder.js';
import type { ClientRequest } from '../adapter/client-request.js';

/** A node that failed to get a value decided during the fault-free liveness phase. */
export interface StuckNode {
  readonly node: string;
  readonly steps: number;
  readonly reason: string;
}

export interface LivenessPhase {
  readonly node: string;
  readonly steps: number;
  /** The requests that the client sends, cycling through them when it retries. */
  readonly requests: readonly [ClientRequest, ...ClientRequest[]];
}

/**
 * A node is stuck if it ignores more than this many requests in a row, with no message in flight
 * and no timer set.
 */
const MAX_IGNORED_REQUESTS = 3;

/** Event kinds that show work towards a decision. */
const PROTOCOL_EVENT_KINDS: ReadonlySet<string> = new Set([
  'prepare',
  'promise',
  'accept',
  'accepted',
]);

/**
 * Tests that a node gets a value decided once all faults stop. Returns the node if it is stuck, or
 * null if a value is decided or the run's stop condition is met. Each step delivers a message,
 * sends a client request or fires a timer. Timers of other nodes fire only if they may be holding
 * back a reply.
 */
export async function runLivenessPhase(
  cluster: DrivenCluster,
  { node, steps, requests }: LivenessPhase,
  stopCondition: StopCondition = 'consensus',
): Promise<StuckNode | null> {
  const { recorder, profile } = cluster;
  const isDecision = (kind: string): boolean => profile.completionKinds.includes(kind);
  await cluster.apply({ do: 'heal' });
  for (const memberNode of cluster.nodes)
    if (cluster.crashedNodes.has(memberNode))
      await cluster.apply({ do: 'restart', node: memberNode });
  // In single-decree Paxos, a node that has decided since its last restart has nothing left to do.
  const nodeEvents = recorder.events.filter((event) => event.at === node);
  const hasAlreadyDecided =
    profile.isSingleDecree &&
    nodeEvents
      .slice(nodeEvents.map(({ kind }) => kind).lastIndexOf('restart') + 1)
      .some(({ kind }) => isDecision(kind));
  // An idle node that decided before its restart may have recovered the decision from disk and need
  // not report it again.
  const mayHaveRecoveredDecision =
    profile.isSingleDecree && nodeEvents.some(({ kind }) => isDecision(kind));
  const phaseStartEventIndex = recorder.events.length;
  const reportsProtocolEvents = recorder.events.some(({ kind }) => PROTOCOL_EVENT_KINDS.has(kind));
  const nextTimer = (): PendingTimer | undefined =>
    cluster.timers.find((pendingTimer) => pendingTimer.node === node || pendingTimer.mayDeferReply);
  // A node with a duplicate table may answer a retry without a new decision.
  const isAnswerToRetry = (event: TraceEvent): boolean =>
    event.kind === 'returned' &&
    event.op === requestIdFor(requests[0].value) &&
    recorder.events
      .slice(0, phaseStartEventIndex)
      .some((earlier) => earlier.kind === 'propose' && earlier.op === event.op);
  const isDecided = (): boolean =>
    hasAlreadyDecided ||
    recorder.events
      .slice(phaseStartEventIndex)
      .some((event) => isDecision(event.kind) || isAnswerToRetry(event));
  let [ignoredRequestCount, requestCount] = [0, 0];
  // Count the requests and timeouts since the last protocol event. A node that knows the decision
  // may answer its clients without opening a ballot.
  let [stepsWithoutEvents, seenEventCount] = [0, phaseStartEventIndex];
  for (let step = 0; step < steps; step++) {
    const oldestMessage = step === 0 ? undefined : cluster.inFlightMessages[0];
    // Keep delivering messages after a value is decided, and stop only when none are left.
    if (isDecided() && step > 0 && oldestMessage === undefined) return null;
    const timer = oldestMessage === undefined && step > 0 ? nextTimer() : undefined;
    if (recorder.events.slice(seenEventCount).some(({ kind }) => kind !== 'propose'))
      stepsWithoutEvents = 0;
    seenEventCount = recorder.events.length;
    if (
      oldestMessage === undefined &&
      stepsWithoutEvents++ > MAX_IGNORED_REQUESTS &&
      mayHaveRecoveredDecision &&
      reportsProtocolEvents
    )
      return null;
    if (oldestMessage !== undefined) await cluster.apply({ do: 'deliver', ...oldestMessage });
    else if (timer !== undefined)
      await cluster.apply({ do: 'fire', node: timer.node, timer: timer.timer });
    else {
      await cluster.apply({ do: 'propose', node, ...requests[requestCount++ % requests.length]! });
      const isIdle = cluster.inFlightMessages.length === 0 && nextTimer() === undefined;
      ignoredRequestCount = isIdle ? ignoredRequestCount + 1 : 0;
      if (ignoredRequestCount > MAX_IGNORED_REQUESTS && mayHaveRecoveredDecision) return null;
      if (ignoredRequestCount > MAX_IGNORED_REQUESTS && !isDecided())
        return {
          node,
          steps: step + 1,
          reason: 'the node sends no message and sets no timer, although its client retries',
        };
    }
    if (recorder.shouldStop(stopCondition)) return null;
  }
  return isDecided() ? null : { node, steps, reason: 'the limit of --liveness-steps was reached' };
}

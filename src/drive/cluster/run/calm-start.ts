/**
 * A *calm start* has no fault and no request, so that a program's nodes can join each other as they
 * would for real. It belongs to a run's setup, so no schedule lists its steps, and none can shrink it.
 */

import type { PendingTimer } from '../timers/timers.js';
import type { InFlightMessage } from './in-flight.js';

/** Saved schedules depend on this, and on the order of the steps. Each tick counts. */
const MAX_STEPS = 3000;

interface SteppedCluster {
  oldestInFlight(): InFlightMessage | undefined;
  timersAt(node: string): readonly PendingTimer[];
  earliestTimer(): PendingTimer | undefined;
  applyToMessage(kind: 'deliver' | 'drop', message: InFlightMessage): boolean | Promise<boolean>;
  fireAhead(timer: PendingTimer, endMs: number): Promise<number>;
}

interface Departures {
  /** Returns false to lose the message. */
  readonly arrives?: (message: InFlightMessage) => boolean;
  /** The only node whose timers fire. */
  readonly onlyTimersOf?: string;
  readonly isLate?: () => boolean;
}

/** Delivers each message at once, and fires the timers of the first `ms`. Throws DriverError. */
export async function runWithoutRequests(
  cluster: SteppedCluster,
  ms: number,
  { arrives = () => true, onlyTimersOf, isLate }: Departures = {},
  afterStep: () => void = () => undefined,
): Promise<void> {
  for (let left = MAX_STEPS; left > 0 && !isLate?.(); left--) {
    const message = cluster.oldestInFlight();
    const timer = onlyTimersOf ? cluster.timersAt(onlyTimersOf)[0] : cluster.earliestTimer();
    if (message !== undefined)
      await cluster.applyToMessage(arrives(message) ? 'deliver' : 'drop', message);
    else if (timer !== undefined && timer.dueTimeMs <= ms)
      left -= (await cluster.fireAhead(timer, ms)) - 1;
    else return;
    afterStep();
  }
}

/** True if the run has faults while the nodes join, although other runs have a calm start. */
export const hasEarlyFaults = ({ setup }: { setup: { calmMs?: number } }): boolean =>
  setup.calmMs === 0;

/**
 * Holds the states whose recovery is undecided after one slice of work. The main search waits for
 * them in its ordinary loop, so its limits and signals apply during a long recovery too.
 */

import type { Outage, Recovery } from './frontier.js';

const RESUME_MS = 10;

interface Waiting {
  readonly propertyIndex: number;
  readonly row: Int32Array;
  readonly stepIndices: readonly number[];
  isStarted: boolean;
}

export interface Unresolved extends Pick<Waiting, 'propertyIndex' | 'stepIndices'> {
  readonly down: readonly string[];
  /** The number of states that its search has reached. */
  readonly stateCount: number;
}

export class RecoveryQueue {
  /** In order of discovery, so that the first stuck state has a shortest run. */
  private waiting: Waiting[] = [];

  constructor(
    private readonly recoveries: readonly (Recovery | undefined)[],
    private readonly onStuck: (propertyIndex: number, stepIndices: readonly number[]) => void,
  ) {}

  get length(): number {
    return this.waiting.length;
  }

  get bytes(): number {
    return this.recoveries.reduce((sum, recovery) => sum + (recovery?.bytes ?? 0), 0);
  }

  /** The recovery that is being searched for. */
  get unresolved(): Unresolved | undefined {
    const [first] = this.waiting;
    if (first?.isStarted !== true) return undefined;
    const { propertyIndex, stepIndices } = first;
    const { down, stateCount } = this.recoveries[propertyIndex]!;
    return { propertyIndex, stepIndices, down, stateCount };
  }

  /** Checks the frontier's candidate, now or later. */
  check(propertyIndex: number, stepIndices: () => readonly number[]): void {
    const recovery = this.recoveries[propertyIndex]!;
    const isStarted = this.waiting.length === 0;
    const recovers = isStarted ? recovery.start(recovery.candidate) : undefined;
    if (recovers === false) this.onStuck(propertyIndex, stepIndices());
    if (recovers !== undefined) return;
    const row = recovery.candidate.slice();
    this.waiting.push({ propertyIndex, row, stepIndices: stepIndices(), isStarted });
  }

  /** Works for a few milliseconds. Returns true if no state is left. */
  resume(): boolean {
    const endMs = performance.now() + RESUME_MS;
    while (this.waiting.length > 0 && performance.now() < endMs) {
      const first = this.waiting[0]!;
      const recovery = this.recoveries[first.propertyIndex]!;
      const recovers = first.isStarted ? recovery.resume() : recovery.start(first.row);
      first.isStarted = true;
      if (recovers !== undefined) this.waiting.shift();
      if (recovers === false) this.onStuck(first.propertyIndex, first.stepIndices);
    }
    return this.waiting.length === 0;
  }

  /** Interrupts an unfinished recovery, so the search must have ended. */
  outageAt(propertyIndex: number, stuckState: unknown): Outage | undefined {
    return this.recoveries[propertyIndex]!.outageAt(stuckState);
  }

  /** Drops the states of a property that has been decided. */
  cancel(propertyIndex: number): void {
    this.waiting = this.waiting.filter((state) => state.propertyIndex !== propertyIndex);
  }
}

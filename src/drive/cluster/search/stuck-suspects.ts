/** The runs whose liveness phase was cut off, kept until the search has time to finish it. */

import type { RunSetup, Schedule } from '../../../schedule/schedule.js';
import type { ClusterHarness, ClusterRun } from '../harness/harness.js';
import type { LivenessProperty } from '../liveness/property.js';
import { addLimitsOfCheck } from '../progress/statistics.js';
import type { SuspectedStalls } from '../report/facts.js';
import { hasEarlyFaults } from '../run/calm-start.js';

interface Suspect {
  /** The last action is the liveness phase. */
  readonly schedule: Schedule;
  readonly rank: number;
  readonly setup: RunSetup;
  readonly simulatedRun: number | undefined;
}

/** Bounds the memory of a very long search. */
const MAX_SUSPECTS = 2000;
const MAX_EARLY_SUSPECTS = 10;

export class StuckSuspects {
  private pending: Suspect[] = [];
  /** Those with faults in their start cannot fail the test, and only show that it must be calm. */
  private readonly early: Suspect[] = [];
  /** One stuck run is enough for the report, unless another is worse. */
  private worstRank = -Infinity;

  constructor(
    private readonly harness: ClusterHarness,
    private readonly progress: (text: string) => void,
  ) {}

  get hasPending(): boolean {
    return this.pending.length > 0;
  }

  /** Undefined once a stall is confirmed, because that settles the question. */
  get unconfirmed(): SuspectedStalls | undefined {
    if (!this.hasPending || this.hasStuckRun) return undefined;
    const { schedule, simulatedRun } = this.pending[0]!;
    return {
      runs: this.pending.length,
      schedule,
      ...(simulatedRun !== undefined && { simulatedRun }),
    };
  }

  get hasStuckRun(): boolean {
    return this.worstRank > -Infinity;
  }

  /** Returns true if a failure of this property would add nothing to the report. */
  covers({ rank }: LivenessProperty): boolean {
    return this.worstRank >= rank;
  }

  get isFull(): boolean {
    return this.pending.length >= MAX_SUSPECTS;
  }

  /** Returns false if the run's outcome is already known. A suspect violates no safety rule. */
  setAside(run: ClusterRun, simulatedRun: number | undefined): boolean {
    const { stuckNode, actions, cluster } = run;
    if (stuckNode === null) return false;
    const isSuspect = stuckNode.isUnconfirmed === true;
    const { rank } = stuckNode.property;
    if (this.covers(stuckNode.property)) return isSuspect;
    const schedule = { ...this.harness.scheduleOf(cluster), actions };
    const suspect = { schedule, rank, setup: cluster.setup, simulatedRun };
    if (isSuspect) (hasEarlyFaults(cluster) ? this.early : this.pending).push(suspect);
    else {
      this.worstRank = rank;
      this.pending = this.pending.filter((other) => other.rank > rank);
    }
    this.early.splice(MAX_EARLY_SUSPECTS);
    return isSuspect;
  }

  /** If the first suspect's check fails by itself, no shorter schedule has to be confirmed after it. */
  beginWithBareCheck(): void {
    const [first] = this.pending;
    if (first === undefined || first.schedule.actions.length === 1) return;
    const schedule = { ...first.schedule, actions: first.schedule.actions.slice(-1) };
    this.pending.unshift({ ...first, schedule, simulatedRun: undefined });
  }

  /** Returns the suspects to check next, which are early ones only while nothing else is known. */
  private get next(): Suspect[] {
    const { reached, traits } = this.harness;
    const needsCalm = (reached.unjudgedChecks?.start ?? traits.joining?.fatalError) !== undefined;
    return this.hasPending || this.hasStuckRun || needsCalm ? this.pending : this.early;
  }

  get hasNext(): boolean {
    return this.next.length > 0;
  }

  /**
   * Repeats the oldest suspect with a whole liveness phase. It stays pending if that takes until
   * this share of the time limit.
   */
  async checkNext(
    timeShare: number,
  ): Promise<{ run: ClusterRun; simulatedRun: number | undefined }> {
    const { harness, next: pending } = this;
    const { schedule, setup, simulatedRun } = pending[0]!;
    this.progress(`checking whether a busy cluster is stuck, in up to ${pending.length} more runs`);
    const run = await harness.run(schedule.actions, 'consensus', true, setup, timeShare);
    if (!harness.options.isLate(timeShare)) {
      pending.shift();
      for (const check of run.checks ?? []) addLimitsOfCheck(harness.statistics, check);
    }
    const { recorder, performedActions } = run.cluster;
    const isOnlyStuck = run.stuckNode !== null && recorder.firstViolation === undefined;
    // Any other failure is shrunk from the steps that the liveness phase performed.
    return {
      run: isOnlyStuck ? run : { ...run, stuckNode: null, actions: performedActions },
      simulatedRun,
    };
  }
}

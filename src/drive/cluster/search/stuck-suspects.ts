/** The runs whose liveness phase was cut off, kept until the search has time to finish it. */
import type { ClusterHarness, ClusterRun } from '../harness.js';
import type { NodeAction } from '../schedule.js';

interface Suspect {
  /** The last action is the liveness phase. */
  readonly actions: readonly NodeAction[];
  readonly nodeCount: number;
  readonly simulatedRun: number | undefined;
}

/** Bounds the memory of a very long search. */
const MAX_SUSPECTS = 2000;

export class StuckSuspects {
  private readonly pending: Suspect[] = [];
  /** One stuck run is enough for the report. */
  private hasStuckRun = false;

  constructor(
    private readonly harness: ClusterHarness,
    private readonly progress: (text: string) => void,
  ) {}

  get hasPending(): boolean {
    return !this.hasStuckRun && this.pending.length > 0;
  }

  get isFull(): boolean {
    return this.pending.length >= MAX_SUSPECTS;
  }

  /** Returns false if the run's outcome is already known. A suspect violates no safety rule. */
  setAside({ stuckNode, actions, cluster }: ClusterRun, simulatedRun: number | undefined): boolean {
    if (stuckNode === null) return false;
    const isSuspect = stuckNode.isUnconfirmed === true;
    this.hasStuckRun ||= !isSuspect;
    if (!this.hasStuckRun)
      this.pending.push({ actions, nodeCount: cluster.nodes.length, simulatedRun });
    return isSuspect;
  }

  /** Repeats the oldest suspect with a whole liveness phase. It stays pending if time runs out. */
  async checkNext(): Promise<{ run: ClusterRun; simulatedRun: number | undefined }> {
    const { harness, pending } = this;
    const { actions, nodeCount, simulatedRun } = pending[0]!;
    this.progress(`checking whether a busy cluster is stuck, in up to ${pending.length} more runs`);
    const run = await harness.run(actions, 'consensus', true, nodeCount);
    if (!harness.options.isLate()) pending.shift();
    const { recorder, performedActions } = run.cluster;
    const isOnlyStuck = run.stuckNode !== null && recorder.firstViolation === undefined;
    // Any other failure is shrunk from the steps that the liveness phase performed.
    return {
      run: isOnlyStuck ? run : { ...run, stuckNode: null, actions: performedActions },
      simulatedRun,
    };
  }
}

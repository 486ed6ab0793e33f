/** The runs whose liveness phase was cut off, kept until the search has time to finish it. */
import type { ClusterHarness, ClusterRun } from '../harness.js';
import type { NodeAction } from '../../../report/schedule/schedule.js';
import { hasNodesDown } from './minority-down.js';

interface Suspect {
  /** The last action is the liveness phase. */
  readonly actions: readonly NodeAction[];
  readonly nodeCount: number;
  readonly simulatedRun: number | undefined;
}

/** Bounds the memory of a very long search. */
const MAX_SUSPECTS = 2000;

export class StuckSuspects {
  private pending: Suspect[] = [];
  /**
   * The worst confirmed stall. One stuck run is enough for the report, unless
   * another is stuck with all nodes reachable.
   */
  private stall: 'none' | 'with nodes down' | 'with all nodes' = 'none';

  constructor(
    private readonly harness: ClusterHarness,
    private readonly progress: (text: string) => void,
  ) {}

  get hasPending(): boolean {
    return this.pending.length > 0;
  }

  get hasStuckRun(): boolean {
    return this.stall !== 'none';
  }

  get isFull(): boolean {
    return this.pending.length >= MAX_SUSPECTS;
  }

  /** Returns false if the run's outcome is already known. A suspect violates no safety rule. */
  setAside({ stuckNode, actions, cluster }: ClusterRun, simulatedRun: number | undefined): boolean {
    if (stuckNode === null) return false;
    const isSuspect = stuckNode.isUnconfirmed === true;
    if (!this.wouldBeNews(actions)) return isSuspect;
    if (isSuspect) this.pending.push({ actions, nodeCount: cluster.nodes.length, simulatedRun });
    else {
      this.stall = hasNodesDown(actions) ? 'with nodes down' : 'with all nodes';
      this.pending = this.pending.filter((suspect) => this.wouldBeNews(suspect.actions));
    }
    return isSuspect;
  }

  private wouldBeNews(actions: readonly NodeAction[]): boolean {
    return this.stall === 'none' || (this.stall === 'with nodes down' && !hasNodesDown(actions));
  }

  /**
   * Repeats the oldest suspect with a whole liveness phase. It stays pending if that takes until
   * this share of the time limit.
   */
  async checkNext(
    timeShare: number,
  ): Promise<{ run: ClusterRun; simulatedRun: number | undefined }> {
    const { harness, pending } = this;
    const { actions, nodeCount, simulatedRun } = pending[0]!;
    this.progress(`checking whether a busy cluster is stuck, in up to ${pending.length} more runs`);
    harness.livenessTimeShare = timeShare;
    const run = await harness.run(actions, 'consensus', true, nodeCount);
    harness.livenessTimeShare = 1;
    if (!harness.options.isLate(timeShare)) pending.shift();
    const { recorder, performedActions } = run.cluster;
    const isOnlyStuck = run.stuckNode !== null && recorder.firstViolation === undefined;
    // Any other failure is shrunk from the steps that the liveness phase performed.
    return {
      run: isOnlyStuck ? run : { ...run, stuckNode: null, actions: performedActions },
      simulatedRun,
    };
  }
}

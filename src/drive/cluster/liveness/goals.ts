/** Follows the properties of one liveness phase, which must hold one after another. */

import type { LivenessCheck } from '../../../schedule/schedule.js';
import type { DrivenCluster } from '../run/cluster.js';
import { LIVENESS_PROPERTIES } from './properties.js';
import type { LivenessProperty, Pending } from './property.js';

export class Goals {
  /** What the current property waited for at the last `advance`. */
  pending: Pending | undefined;
  private readonly open: LivenessProperty[];
  private findPending: (() => Pending | undefined) | undefined;

  constructor(
    private readonly check: Omit<LivenessCheck, 'do'>,
    private readonly cluster: DrivenCluster,
    private readonly reachableNodes: readonly string[],
  ) {
    this.open = LIVENESS_PROPERTIES.filter(({ appliesTo }) => appliesTo(check, cluster));
  }

  get current(): LivenessProperty {
    return this.open[0]!;
  }

  /** Passes the properties that hold, and returns true if another is now the current one. */
  advance(): boolean {
    const before = this.current;
    this.pending = this.findPending?.();
    while (this.pending === undefined && this.open.length > 1) {
      this.open.shift();
      this.findPending = this.current.watch?.(this.check, this.cluster, this.reachableNodes);
      this.pending = this.findPending?.();
    }
    return this.current !== before;
  }
}

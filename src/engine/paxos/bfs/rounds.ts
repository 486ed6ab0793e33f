/**
 * Synchronization between the partitions of a search. They work in rounds and exchange their
 * statuses at a barrier after each round. All partitions then have the same information, so they
 * all take the same next decision.
 */

/**
 * The status that each thread of the breadth-first search publishes to the other threads at a
 * barrier.
 */
export interface PartitionStatus {
  /**
   * The number of states in the current breadth-first level that are not yet expanded, or are still
   * being sent to another thread.
   */
  readonly unexpandedCount: number;
  /** The number of states queued for the next breadth-first level. */
  readonly nextLevelCount: number;
  readonly storedCount: number;
  readonly bytes: number;
  /** The reason to stop, as a 1-based index into `LIMITS` in search.ts, or 0 to continue. */
  readonly stopCode: number;
  /**
   * Whether this search thread requests a checkpoint at the end of the current breadth-first level.
   */
  readonly wantsCheckpoint: boolean;
  /**
   * Maps each property index to a packed state of this breadth-first level that violates the
   * invariant or satisfies the reachability property. If several states qualify, the largest is
   * kept.
   */
  readonly findingKeys: ReadonlyMap<number, Uint32Array>;
}

export interface PartitionGroup {
  /**
   * True if states for other partitions are still waiting to be sent. Expanding more states would
   * only add to that backlog.
   */
  readonly hasBacklog?: boolean;
  readonly partitionCount: number;
  readonly id: number;
  /** Calls `receive` with each state that other partitions have sent to this partition. */
  collect(receive: (keys: Uint32Array, offset: number) => void): void;
  /**
   * Publishes this partition's status. Returns true once all partitions have reached the barrier
   * and `statuses` may be called. If it returns false, the caller must try again.
   */
  arriveAtBarrier(status: PartitionStatus): boolean;
  /** Returns the status that each search thread published at the last barrier. */
  statuses(): readonly PartitionStatus[];
}

/**
 * The partition group for a single-threaded search. It has only one partition, so it needs no
 * synchronization.
 */
export class SinglePartitionGroup implements PartitionGroup {
  readonly partitionCount = 1;
  readonly id = 0;
  private lastStatuses: readonly PartitionStatus[] = [];

  collect(): void {
    // A single-threaded search has no other thread to receive states from.
  }

  arriveAtBarrier(status: PartitionStatus): boolean {
    this.lastStatuses = [status];
    return true;
  }

  statuses(): readonly PartitionStatus[] {
    return this.lastStatuses;
  }
}

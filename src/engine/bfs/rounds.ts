/**
 * Synchronization between the partitions of a search. They work in rounds and exchange their
 * statuses at a barrier after each round. All partitions then have the same information, so they
 * all take the same next decision.
 */

/** The status that a partition publishes at the end of a round. */
export interface PartitionStatus {
  /** The number of states of this level that are unexpanded or in transit to another partition. */
  readonly unexpandedCount: number;
  /** The number of states queued for the next level. */
  readonly nextLevelCount: number;
  readonly storedCount: number;
  readonly bytes: number;
  /** The reason to stop, as a 1-based index into `LIMITS` in search.ts, or 0 to continue. */
  readonly stopCode: number;
  /** Whether the partition requests a checkpoint at the end of the level. */
  readonly wantsCheckpoint: boolean;
  /** By property index, the largest state of this level that produced a finding. */
  readonly findingKeys: ReadonlyMap<number, Uint32Array>;
}

export interface PartitionGroup {
  /**
   * True if outgoing states are backlogged, so that expanding more would only add to the backlog.
   */
  readonly hasBacklog?: boolean;
  readonly partitionCount: number;
  readonly id: number;
  /** Passes the states that other partitions have posted to `receive`. */
  collect(receive: (keys: Uint32Array, offset: number) => void): void;
  /**
   * Publishes the status. Returns true once all partitions have arrived and `statuses` may be
   * called; otherwise the caller must call it again.
   */
  arriveAtBarrier(status: PartitionStatus): boolean;
  /** Returns every partition's status for the round that just ended. */
  statuses(): readonly PartitionStatus[];
}

/** The group of a single-threaded search, which has one partition. */
export class SinglePartitionGroup implements PartitionGroup {
  readonly partitionCount = 1;
  readonly id = 0;
  private lastStatuses: readonly PartitionStatus[] = [];

  collect(): void {
    // A single partition never receives states.
  }

  arriveAtBarrier(status: PartitionStatus): boolean {
    this.lastStatuses = [status];
    return true;
  }

  statuses(): readonly PartitionStatus[] {
    return this.lastStatuses;
  }
}

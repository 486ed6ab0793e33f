/** An in-memory checkpoint, with which a single-threaded search continues on several threads. */

import type { Partition } from '../paxos/bfs/partition.js';
import type { ResumePoint, Search, StepTally } from '../paxos/bfs/search.js';
import { copyWithTag } from '../paxos/space/layout.js';

export interface SearchSnapshot extends ResumePoint, StepTally {
  /**
   * The packed states, each tagged with its breadth-first level. They are in level order if the
   * search stores its states level by level.
   */
  readonly states: Uint32Array;
}

/**
 * Copies the search's states into shared memory. Must be called at the end of a breadth-first
 * level.
 */
export function snapshotSearch({ partition, levels, findings }: Search): SearchSnapshot {
  const { wordsPerState } = partition;
  const states = new Uint32Array(new SharedArrayBuffer(partition.storedCount * wordsPerState * 4));
  let target = 0;
  partition.forEachRetained((keys, offset, tag) => {
    copyWithTag(keys, offset, states, target, wordsPerState, tag);
    target += wordsPerState;
  });
  return {
    states,
    levels: [...levels],
    findings: [...findings],
    counts: partition.counts.slice(),
    degrees: partition.degrees.slice(),
  };
}

/** Loads the snapshot's states that the partition owns. */
export function restoreFromSnapshot(
  { states, levels, counts, degrees }: SearchSnapshot,
  partition: Partition,
): void {
  const lastLevel = levels.length - 1;
  partition.reserve(levels);
  let offset = 0;
  levels.forEach((count, level) => {
    for (
      const end = offset + count * partition.wordsPerState;
      offset < end;
      offset += partition.wordsPerState
    )
      partition.restoreState(states, offset, lastLevel);
    if (partition.levels.retainsLevels || level === lastLevel) partition.nextLevel(level);
  });
  if (!partition.isFirstPartition) return;
  partition.counts.set(counts);
  partition.degrees.set(degrees);
}

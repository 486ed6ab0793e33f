/**
 * Assigns each state, by its hash, to one partition of the multi-threaded search. Each thread
 * stores and expands the states of one partition.
 */

import type { StateLayout } from '../space/layout.js';
import { hashPair } from './visited-segment.js';
import type { Allocate } from './visited.js';

export interface PartitionConfig {
  readonly id: number;
  readonly partitionCount: number;
  readonly allocate?: Allocate;
  /** Sends a state to the partition that owns it. */
  readonly post?: (owner: number, keys: Uint32Array, offset: number) => void;
}

/**
 * Returns a mask of the bits that are hashed to assign a packed state to a search partition. The
 * mask covers the leader messages and the first acceptor's state, in the first word. Most steps
 * change neither, so most successors stay in the same partition and hit its cache of recent states.
 * With more than four partitions, all bits are hashed, to balance the load.
 */
export const ownershipMaskOf = ({ word, shift }: StateLayout, partitionCount: number): number =>
  partitionCount <= 4 && word[1] === 0 ? (1 << shift[1]!) - 1 : -1;

export const ownerOf = (ownershipBits: number, partitionCount: number): number =>
  Math.imul(hashPair(ownershipBits, 0) & 0xffff, partitionCount) >>> 16;

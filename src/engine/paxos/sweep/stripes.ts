/**
 * Lets several threads process one bitset. A stripe is the set of cluster states in which the last
 * acceptor has the same local state. Each thread claims the next free stripe.
 *
 * A step always increases the index of one acceptor's local state, so a state's predecessors are
 * earlier in the same stripe or in an earlier stripe. If the last acceptor is not interchangeable,
 * stripe s depends on the stripes whose local state has a step to s. If it is interchangeable,
 * acceptors are kept sorted by state. A cluster state whose second-to-last acceptor is in state p
 * can then also be reached from stripe p, when another acceptor moves past the last one.
 */

import type { RowTable } from './pass-tables.js';
import type { AcceptorPositions, StateBitset } from './state-bitset.js';

/**
 * The minimum size of a bitset that is split among threads. A smaller bitset is finished before
 * other threads could join.
 */
const MIN_STRIPED_STATES = 2 ** 20;
/**
 * Sets the threshold for splitting a bitset among threads. A bitset is split if its size,
 * multiplied by this factor, exceeds the average number of bits that each thread has to process at
 * that point.
 */
const SHARE_FACTOR = 2;
/** The number of times that a thread polls for other threads' progress before it sleeps. */
const SPIN_COUNT = 2000;

/** Returns whether the last two acceptors in the state index are interchangeable under symmetry. */
export const areLastTwoInterchangeable = ({ isLastInGroup }: AcceptorPositions): boolean =>
  isLastInGroup.at(-2) === 0;

/**
 * Returns, for each local state of the last acceptor, the local states that have a step to it.
 * These give the dependencies between stripes of the bitset.
 */
export function predecessorRows({
  acceptorTableIndices,
  firstStep,
  stepTarget,
}: RowTable): number[][] {
  const dependencies = Array.from(acceptorTableIndices, (): number[] => []);
  for (let row = 0; row < acceptorTableIndices.length; row++)
    for (let step = firstStep[row]!; step < firstStep[row + 1]!; step++)
      dependencies[stepTarget[step]!]!.push(row);
  return dependencies;
}

export interface StripeScheduler {
  /**
   * Claims the next unclaimed stripe (a part of the bitset) for this thread, or returns -1 if all
   * stripes are claimed.
   */
  readonly claim: () => number;
  /**
   * Returns how much of a stripe (one thread's part of the bitset) can be processed, given the
   * progress of the stripes that it depends on. A cluster state is ready if its second-to-last
   * acceptor's local state is below the returned bound. Waits briefly if the bound does not exceed
   * `previousBound`.
   */
  readonly waitForReadyStates: (
    stripe: number,
    dependencies: readonly number[],
    previousBound: number,
  ) => number;
  /** Marks a stripe (one thread's part of the bitset) as finished. */
  readonly finish: (stripe: number) => void;
}

/**
 * Returns the number of parts (stripes) into which threads can split the bitset: one for each local
 * state of the last acceptor.
 */
export const countStripes = (
  { rowOffsets }: StateBitset,
  { machineId }: AcceptorPositions,
): number => rowOffsets[machineId.at(-1)!]!.length;

/**
 * Returns whether the bitset has enough states and enough acceptors to be split among several
 * threads.
 */
export const canStripe = (
  { size }: StateBitset,
  { rankInSymmetryGroup }: AcceptorPositions,
  minStates = MIN_STRIPED_STATES,
): boolean => rankInSymmetryGroup.length > 2 && size >= minStates;

/**
 * Returns the bitsets that could keep other threads waiting unless they are split: the very large
 * bitsets, and the bitsets that are processed last.
 */
export function findBottlenecks(
  reachedBitsets: readonly StateBitset[],
  threads: number,
): StateBitset[] {
  const totalSize = reachedBitsets.reduce((sum, { size }) => sum + size, 0);
  return reachedBitsets.filter(
    ({ size }, index) =>
      index >= reachedBitsets.length - threads || size * SHARE_FACTOR * threads > totalSize,
  );
}

/**
 * Allocates the shared memory for splitting a bitset into parts (stripes): a counter of claimed
 * stripes, followed by a finished flag per stripe.
 */
export const allocateStripeMemory = (stripes: number): SharedArrayBuffer =>
  new SharedArrayBuffer((1 + stripes) * 4);

/**
 * Creates a thread's view of the scheduler that hands out parts (stripes) of a bitset. `maxWaitMs`
 * limits each wait for other threads, and `throwIfFailed` throws if another thread has failed.
 */
export function createStripeScheduler(
  memory: SharedArrayBuffer,
  isInterchangeable: boolean,
  maxWaitMs: number,
  throwIfFailed: () => void,
): StripeScheduler {
  const view = new Int32Array(memory);
  const isDone = (stripe: number): boolean => Atomics.load(view, 1 + stripe) === 1;
  /**
   * The index of the first part of the bitset (stripe) that is not known to be finished. All parts
   * with a lower index are finished.
   */
  let firstUnfinishedStripe = 0;
  const currentBound = (stripe: number, dependencies: readonly number[]): number => {
    while (firstUnfinishedStripe < stripe && isDone(firstUnfinishedStripe)) firstUnfinishedStripe++;
    if (firstUnfinishedStripe === stripe) return Infinity;
    if (
      !dependencies.every((dependency) => dependency < firstUnfinishedStripe || isDone(dependency))
    )
      return 0;
    return isInterchangeable ? firstUnfinishedStripe : Infinity;
  };
  return {
    claim: () => {
      const stripe = Atomics.add(view, 0, 1);
      return stripe < view.length - 1 ? stripe : -1;
    },
    waitForReadyStates: (stripe, dependencies, previousBound) => {
      throwIfFailed();
      for (let spin = 0; spin < SPIN_COUNT; spin++) {
        const bound = currentBound(stripe, dependencies);
        if (bound > previousBound) return bound;
      }
      // Sleep until the first unfinished part of the bitset (stripe) is done, because no more
      // states can become ready before then.
      Atomics.wait(view, 1 + firstUnfinishedStripe, 0, maxWaitMs);
      return currentBound(stripe, dependencies);
    },
    finish: (stripe) => {
      Atomics.store(view, 1 + stripe, 1);
      Atomics.notify(view, 1 + stripe);
    },
  };
}

/** Returns whether any part (stripe) of the bitset has not yet been claimed by a thread. */
export const hasUnclaimedStripes = (memory: SharedArrayBuffer): boolean =>
  Atomics.load(new Int32Array(memory), 0) < memory.byteLength / 4 - 1;

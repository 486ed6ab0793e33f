/**
 * Lets several threads process one bitset. A stripe is the set of states with the same row at the
 * last position, and each thread claims the next free stripe.
 *
 * A step raises one acceptor's row, so a state's predecessors are earlier in the same stripe or in
 * an earlier stripe. If the last acceptor is not interchangeable, that is a stripe whose row has a
 * step to this one. If it is, rows are kept sorted, and a state with second-to-last row p can also
 * come from stripe p, when an acceptor overtakes the last one.
 */
import type { RowTable } from './pass-tables.js';
import type { AcceptorPositions, StateBitset } from './state-bitset.js';

/** Smaller bitsets are finished before other threads could join. */
const MIN_STRIPED_STATES = 2 ** 20;
/**
 * A bitset is not worth striping if a thread's share of the layer is at least this many times its
 * size.
 */
const SHARE_FACTOR = 2;
/** How often a thread polls a stripe before it sleeps. */
const SPIN_COUNT = 2000;

/** Returns whether the last two positions are interchangeable. */
export const areLastTwoInterchangeable = ({ isLastInGroup }: AcceptorPositions): boolean =>
  isLastInGroup.at(-2) === 0;

/**
 * Returns, for each row of the last position, the rows with a step to it. Its stripe depends on
 * theirs.
 */
export function predecessorRows({ entry, firstStep, stepTarget }: RowTable): number[][] {
  const dependencies = Array.from(entry, (): number[] => []);
  for (let row = 0; row < entry.length; row++)
    for (let step = firstStep[row]!; step < firstStep[row + 1]!; step++)
      dependencies[stepTarget[step]!]!.push(row);
  return dependencies;
}

export interface StripeScheduler {
  /** Claims the next free stripe, or returns -1 if none is left. */
  readonly claim: () => number;
  /**
   * Returns the bound on the second-to-last row below which the stripe's states are ready, given
   * the stripes that it depends on. Waits briefly if the bound does not exceed `previousBound`.
   */
  readonly readyBound: (
    stripe: number,
    dependencies: readonly number[],
    previousBound: number,
  ) => number;
  /** Marks the stripe as finished. */
  readonly finish: (stripe: number) => void;
}

/** Returns the number of stripes in the bitset. */
export const countStripes = (
  { rowOffsets }: StateBitset,
  { machineId }: AcceptorPositions,
): number => rowOffsets[machineId.at(-1)!]!.length;

/** Returns whether the bitset is large enough, and has enough acceptors, for several threads. */
export const canStripe = (
  { size }: StateBitset,
  { rank }: AcceptorPositions,
  minStates = MIN_STRIPED_STATES,
): boolean => rank.length > 2 && size >= minStates;

/**
 * Returns the bitsets of a layer that could keep other threads waiting: the largest and the last
 * ones.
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

/** Allocates the shared counter of claimed stripes, followed by a finished flag per stripe. */
export const allocateStripeMemory = (stripes: number): SharedArrayBuffer =>
  new SharedArrayBuffer((1 + stripes) * 4);

/**
 * Creates a thread's view of the stripe scheduler. `maxWaitMs` limits each wait for other threads,
 * and `throwIfFailed` throws if one of them has failed.
 */
export function createStripeScheduler(
  memory: SharedArrayBuffer,
  isInterchangeable: boolean,
  maxWaitMs: number,
  throwIfFailed: () => void,
): StripeScheduler {
  const view = new Int32Array(memory);
  const isDone = (stripe: number): boolean => Atomics.load(view, 1 + stripe) === 1;
  /** All stripes before this one are finished. */
  let firstUnfinished = 0;
  const currentBound = (stripe: number, dependencies: readonly number[]): number => {
    while (firstUnfinished < stripe && isDone(firstUnfinished)) firstUnfinished++;
    if (firstUnfinished === stripe) return Infinity;
    if (!dependencies.every((dependency) => dependency < firstUnfinished || isDone(dependency)))
      return 0;
    return isInterchangeable ? firstUnfinished : Infinity;
  };
  return {
    claim: () => {
      const stripe = Atomics.add(view, 0, 1);
      return stripe < view.length - 1 ? stripe : -1;
    },
    readyBound: (stripe, dependencies, previousBound) => {
      throwIfFailed();
      for (let spin = 0; spin < SPIN_COUNT; spin++) {
        const bound = currentBound(stripe, dependencies);
        if (bound > previousBound) return bound;
      }
      // Wait for the first unfinished stripe, because the ready bound can only rise with it.
      Atomics.wait(view, 1 + firstUnfinished, 0, maxWaitMs);
      return currentBound(stripe, dependencies);
    },
    finish: (stripe) => {
      Atomics.store(view, 1 + stripe, 1);
      Atomics.notify(view, 1 + stripe);
    },
  };
}

/** Returns whether any stripe is still unclaimed. */
export const hasUnclaimedStripes = (memory: SharedArrayBuffer): boolean =>
  Atomics.load(new Int32Array(memory), 0) < memory.byteLength / 4 - 1;

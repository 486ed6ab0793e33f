/**
 * Enumerates states in shared-memory bitsets on several threads. Bitsets with equally many leader
 * messages form a layer. Within a layer, each bitset is processed by one thread, except that idle
 * threads help with large bitsets (see stripes.ts). All threads write to the bitsets of later
 * layers with atomic ORs. No thread waits for a thread that is still starting; a late thread joins
 * at the current layer.
 */

import { memoizeByKey } from '../../base/memoize.js';
import { setBits, setBitsAtomically } from '../paxos/sweep/bits.js';
import type { StateBitset } from '../paxos/sweep/state-bitset.js';
import {
  createStripeScheduler,
  allocateStripeMemory,
  hasUnclaimedStripes,
  areLastTwoInterchangeable,
  canStripe,
  findBottlenecks,
  countStripes,
} from '../paxos/sweep/stripes.js';
import type { SweepLayout } from '../paxos/sweep/sweep-layout.js';
import type { SweepTotals, SweepScheduler } from '../paxos/sweep/sweep.js';
import { PeerThreadError } from './errors.js';

/** The memory that all threads share while they enumerate states in bitsets. */
export interface SharedSweepMemory {
  readonly threadCount: number;
  /**
   * Shared control words: a failure flag, the length of the shortest counterexample that ends the
   * exploration, and two counters for each group of bitsets with equally many leader messages. The
   * counters hold the number of bitsets claimed, and the number of bitsets or bitset parts
   * finished.
   */
  readonly control: SharedArrayBuffer;
  /** One flag per thread, set to 1 once the thread has claimed a bitset. */
  readonly hasWorked: SharedArrayBuffer;
  /** Each thread's number of visited states and their memory use. */
  readonly progress: SharedArrayBuffer;
  /**
   * The shared memory of every state bitset, ordered by the number of leader messages sent. The
   * last word of each buffer is a flag that is set once the bitset has a reached state.
   */
  readonly bits: readonly SharedArrayBuffer[];
  /**
   * For each bitset, the shared memory for splitting it among threads, or null if the bitset cannot
   * be split.
   */
  readonly stripeMemory: readonly (SharedArrayBuffer | null)[];
}

/**
 * Allocates the memory that the threads of a sweep share. `minStripedStates` is the size of the
 * smallest bitset that may be split among threads.
 */
export const allocateSweepMemory = (
  threadCount: number,
  { layers, positions }: SweepLayout,
  minStripedStates?: number,
): SharedSweepMemory => ({
  threadCount,
  control: allocateControl(layers.length),
  hasWorked: new SharedArrayBuffer(threadCount * 4),
  progress: new SharedArrayBuffer(threadCount * 16),
  bits: layers.flat().map(({ wordCount }) => new SharedArrayBuffer((wordCount + 1) * 4)),
  stripeMemory: layers
    .flat()
    .map((bitset) =>
      canStripe(bitset, positions, minStripedStates)
        ? allocateStripeMemory(countStripes(bitset, positions))
        : null,
    ),
});

const [FAILED, STOP_LENGTH] = [0, 1] as const;
const claimedIndex = (layer: number): number => 2 + 2 * layer;
const finishedIndex = (layer: number): number => 3 + 2 * layer;
const UNBOUNDED = 2 ** 31 - 1;

function allocateControl(layers: number): SharedArrayBuffer {
  const control = new SharedArrayBuffer((2 + 2 * layers) * 4);
  new Int32Array(control)[STOP_LENGTH] = UNBOUNDED;
  return control;
}

/** Tells all threads that the bitset enumeration has been aborted. */
export function abortSweep({ control }: SharedSweepMemory): void {
  const view = new Int32Array(control);
  Atomics.store(view, FAILED, 1);
  for (let index = 1; index < view.length; index++) Atomics.notify(view, index);
}

/**
 * Returns whether the thread has done any work. The answer is final once all bitsets are finished.
 */
export const hasThreadWorked = ({ hasWorked }: SharedSweepMemory, id: number): boolean =>
  Atomics.load(new Int32Array(hasWorked), id) === 1;

const isReached = ({ bits }: StateBitset): boolean => bits!.at(-1) === 1;

/**
 * Selects which state bitsets to split among threads, from one group (layer) with equally many
 * leader messages, and counts the resulting units of work. All threads get the same result once the
 * previous group is finished.
 */
function planLayer(
  layer: readonly StateBitset[],
  threads: number,
  stripeMemory: ReadonlyMap<StateBitset, SharedArrayBuffer | null>,
): {
  readonly stripedBitsets: ReadonlyMap<StateBitset, SharedArrayBuffer>;
  readonly workItems: number;
} {
  const stripedBitsets = new Map(
    findBottlenecks(layer.filter(isReached), threads)
      .filter((bitset) => stripeMemory.get(bitset) !== null)
      .map((bitset) => [bitset, stripeMemory.get(bitset)!]),
  );
  return {
    stripedBitsets,
    workItems: [...stripedBitsets.values()].reduce(
      (sum, memory) => sum + memory.byteLength / 4 - 1,
      layer.length - stripedBitsets.size,
    ),
  };
}

/**
 * Backs this thread's bitsets with the shared memory and returns the thread's scheduler.
 * `maxWaitMs` limits each wait for other threads. `isAlone` returns true while no other thread has
 * access to the memory, so that atomic operations can be skipped.
 */
export function joinSweep(
  { threadCount, control, hasWorked, progress, bits, stripeMemory }: SharedSweepMemory,
  { layers, positions }: SweepLayout,
  id: number,
  maxWaitMs: number,
  isAlone = (): boolean => false,
): SweepScheduler {
  const totals = new Float64Array(progress);
  const view = new Int32Array(control);
  for (const [index, bitset] of layers.flat().entries())
    bitset.bits = new Uint32Array(bits[index]!);
  const stripeMemoryByBitset = new Map(
    layers.flat().map((bitset, index) => [bitset, stripeMemory[index] ?? null]),
  );
  const layerPlan = memoizeByKey((layer: number) =>
    planLayer(layers[layer]!, threadCount, stripeMemoryByBitset),
  );
  const throwIfFailed = (): void => {
    if (Atomics.load(view, FAILED) === 1) throw new PeerThreadError();
  };
  return {
    claim: (layer) => {
      throwIfFailed();
      const { stripedBitsets } = layerPlan(layer);
      // Prefer an unclaimed bitset to a part of a shared bitset, so that threads write to the same
      // memory less often.
      const unclaimedBitset = layers[layer]![Atomics.add(view, claimedIndex(layer), 1)];
      const bitset =
        unclaimedBitset ??
        [...stripedBitsets].find(([, memory]) => hasUnclaimedStripes(memory))?.[0] ??
        null;
      if (bitset !== null) Atomics.store(new Int32Array(hasWorked), id, 1);
      return bitset;
    },
    stripeSchedulerOf: (layer, bitset) => {
      const memory = layerPlan(layer).stripedBitsets.get(bitset) ?? null;
      return (
        memory &&
        createStripeScheduler(
          memory,
          areLastTwoInterchangeable(positions),
          maxWaitMs,
          throwIfFailed,
        )
      );
    },
    finish: (layer) => {
      Atomics.add(view, finishedIndex(layer), 1);
      Atomics.notify(view, finishedIndex(layer));
    },
    isDone: (layer) => {
      throwIfFailed();
      const finishedCount = Atomics.load(view, finishedIndex(layer));
      if (finishedCount < layerPlan(layer).workItems)
        Atomics.wait(view, finishedIndex(layer), finishedCount, maxWaitMs);
      return Atomics.load(view, finishedIndex(layer)) === layerPlan(layer).workItems;
    },
    shareProgress: (states, bytes) => {
      totals.set([states, bytes], id * 2);
      const sums: SweepTotals = { states: 0, bytes: 0 };
      return totals.reduce(
        ({ states: stateSum, bytes: byteSum }, value, index) =>
          index % 2 === 0
            ? { states: stateSum + value, bytes: byteSum }
            : { states: stateSum, bytes: byteSum + value },
        sums,
      );
    },
    shareStopLength: (length) => {
      throwIfFailed();
      for (
        let sharedLength = Atomics.load(view, STOP_LENGTH);
        length < sharedLength;
        sharedLength = Atomics.load(view, STOP_LENGTH)
      )
        Atomics.compareExchange(view, STOP_LENGTH, sharedLength, length);
      const sharedLength = Atomics.load(view, STOP_LENGTH);
      return sharedLength === UNBOUNDED ? Infinity : sharedLength;
    },
    isReached,
    markReached: ({ bits }, firstState, states, words) => {
      if (bits![bits!.length - 1] === 0) bits![bits!.length - 1] = 1;
      if (isAlone()) setBits(bits!, firstState, states, words);
      else setBitsAtomically(bits!, firstState, states, words);
    },
  };
}

/**
 * The multi-threaded sweep, over shared memory. Within a layer, each bitset is processed by one
 * thread, except that idle threads help with large ones (see stripes.ts). All threads write to the
 * bitsets of later layers, with atomic ORs. Nobody waits for a thread that is still starting; it
 * joins at the current layer.
 */
import { once } from '../../base/once.js';
import { setBits, setBitsTogether } from '../sweep/bits.js';
import {
  frontIn,
  frontMemory,
  hasStripes,
  isSorted,
  isWide,
  waitedFor,
  stripesOf,
} from '../sweep/stripes.js';
import type { Sheet } from '../sweep/sheet.js';
import type { Sheets } from '../sweep/sheets.js';
import type { Met, Team } from '../sweep/sweep.js';
import { CrewError } from './errors.js';

/** The memory that all threads of a sweep share. */
export interface Arena {
  readonly parts: number;
  /**
   * A failure flag, the length of the shortest stopping finding, and two counters per layer: the
   * bitsets claimed, and the bitsets and stripes finished.
   */
  readonly gate: SharedArrayBuffer;
  /** For each thread, 1 once it has claimed a bitset. */
  readonly busy: SharedArrayBuffer;
  /** Each thread's number of visited states and their memory use. */
  readonly met: SharedArrayBuffer;
  /**
   * The words of every bitset in layer order, each followed by a flag that is set once it has a
   * reached state.
   */
  readonly bits: readonly SharedArrayBuffer[];
  /** Each bitset's stripe scheduler memory, or null if it cannot be striped. */
  readonly fronts: readonly (SharedArrayBuffer | null)[];
}

/**
 * Allocates the shared memory. `minStripedStates` is the size of the smallest bitset that can be
 * striped.
 */
export const arenaFor = (
  threadCount: number,
  { layers, seats }: Sheets,
  minStripedStates?: number,
): Arena => ({
  parts: threadCount,
  gate: allocateControl(layers.length),
  busy: new SharedArrayBuffer(threadCount * 4),
  met: new SharedArrayBuffer(threadCount * 16),
  bits: layers.flat().map(({ words }) => new SharedArrayBuffer((words + 1) * 4)),
  fronts: layers
    .flat()
    .map((bitset) =>
      isWide(bitset, seats, minStripedStates) ? frontMemory(stripesOf(bitset, seats)) : null,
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

/** Tells all threads that the sweep has been aborted. */
export function abandon({ gate: control }: Arena): void {
  const view = new Int32Array(control);
  Atomics.store(view, FAILED, 1);
  for (let index = 1; index < view.length; index++) Atomics.notify(view, index);
}

/**
 * Returns whether the thread has done any work. The answer is final once all bitsets are finished.
 */
export const hasPart = ({ busy }: Arena, id: number): boolean =>
  Atomics.load(new Int32Array(busy), id) === 1;

const isReached = ({ bits }: Sheet): boolean => bits!.at(-1) === 1;

/**
 * Selects the bitsets to stripe, and counts the layer's work items. All threads get the same result
 * once the previous layer is finished.
 */
function planLayer(
  layer: readonly Sheet[],
  threads: number,
  stripeMemory: ReadonlyMap<Sheet, SharedArrayBuffer | null>,
): { readonly striped: ReadonlyMap<Sheet, SharedArrayBuffer>; readonly pieces: number } {
  const striped = new Map(
    waitedFor(layer.filter(isReached), threads)
      .filter((bitset) => stripeMemory.get(bitset) !== null)
      .map((bitset) => [bitset, stripeMemory.get(bitset)!]),
  );
  return {
    striped,
    pieces: [...striped.values()].reduce(
      (sum, memory) => sum + memory.byteLength / 4 - 1,
      layer.length - striped.size,
    ),
  };
}

/**
 * Backs this thread's bitsets with the shared memory and returns its scheduler. `maxWaitMs` limits
 * each wait for other threads. `isAlone` returns true while no other thread has the memory, which
 * avoids atomics.
 */
export function join(
  { parts: threadCount, gate: control, busy, met, bits, fronts: stripeMemory }: Arena,
  { layers, seats }: Sheets,
  id: number,
  maxWaitMs: number,
  isAlone = (): boolean => false,
): Team {
  const totals = new Float64Array(met);
  const view = new Int32Array(control);
  for (const [index, bitset] of layers.flat().entries())
    bitset.bits = new Uint32Array(bits[index]!);
  const stripeMemoryByBitset = new Map(
    layers.flat().map((bitset, index) => [bitset, stripeMemory[index] ?? null]),
  );
  const layerPlan = once((layer: number) =>
    planLayer(layers[layer]!, threadCount, stripeMemoryByBitset),
  );
  const throwIfFailed = (): void => {
    if (Atomics.load(view, FAILED) === 1) throw new CrewError();
  };
  return {
    take: (layer) => {
      throwIfFailed();
      const { striped } = layerPlan(layer);
      // Prefer an unclaimed bitset to a stripe, so that threads write to the same places less
      // often.
      const unclaimedBitset = layers[layer]![Atomics.add(view, claimedIndex(layer), 1)];
      const bitset =
        unclaimedBitset ?? [...striped].find(([, memory]) => hasStripes(memory))?.[0] ?? null;
      if (bitset !== null) Atomics.store(new Int32Array(busy), id, 1);
      return bitset;
    },
    frontOf: (layer, bitset) => {
      const memory = layerPlan(layer).striped.get(bitset) ?? null;
      return memory && frontIn(memory, isSorted(seats), maxWaitMs, throwIfFailed);
    },
    finish: (layer) => {
      Atomics.add(view, finishedIndex(layer), 1);
      Atomics.notify(view, finishedIndex(layer));
    },
    isDone: (layer) => {
      throwIfFailed();
      const done = Atomics.load(view, finishedIndex(layer));
      if (done < layerPlan(layer).pieces) Atomics.wait(view, finishedIndex(layer), done, maxWaitMs);
      return Atomics.load(view, finishedIndex(layer)) === layerPlan(layer).pieces;
    },
    total: (states, bytes) => {
      totals.set([states, bytes], id * 2);
      const sums: Met = { states: 0, bytes: 0 };
      return totals.reduce(
        ({ states: stateSum, bytes: byteSum }, value, index) =>
          index % 2 === 0
            ? { states: stateSum + value, bytes: byteSum }
            : { states: stateSum, bytes: byteSum + value },
        sums,
      );
    },
    bound: (length) => {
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
    reach: ({ bits }, firstState, states, words) => {
      if (bits![bits!.length - 1] === 0) bits![bits!.length - 1] = 1;
      if (isAlone()) setBits(bits!, firstState, states, words);
      else setBitsTogether(bits!, firstState, states, words);
    },
  };
}

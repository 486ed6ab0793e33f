/**
 * A sweep on several threads, over shared memory. Within a layer nobody writes to a sheet that another one goes over, but
 * for large ones, in which those who have nothing else to do join in (stripes.ts); to the sheets of later layers all write at once, bit by bit. Nobody waits for a thread that has not begun: it joins in where the others are.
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

/** Shared by all threads of a sweep. */
export interface Arena {
  readonly parts: number;
  /** Whether a thread has failed; the shortest run that ends the exploration; then for each layer how many sheets are taken whole, and how much is done: sheets and stripes. */
  readonly gate: SharedArrayBuffer;
  /** For each thread 1 once it has taken a sheet. */
  readonly busy: SharedArrayBuffer;
  /** For each thread its states, and the bytes that they take. */
  readonly met: SharedArrayBuffer;
  /** The bits of every sheet, layer by layer; then a word that says whether any is set. */
  readonly bits: readonly SharedArrayBuffer[];
  /** For each sheet how far its stripes are; null if it can only be taken whole. */
  readonly fronts: readonly (SharedArrayBuffer | null)[];
}

/** `least`: the smallest sheet that several threads go over together. */
export const arenaFor = (parts: number, { layers, seats }: Sheets, least?: number): Arena => ({
  parts,
  gate: gateFor(layers.length),
  busy: new SharedArrayBuffer(parts * 4),
  met: new SharedArrayBuffer(parts * 16),
  bits: layers.flat().map(({ words }) => new SharedArrayBuffer((words + 1) * 4)),
  fronts: layers
    .flat()
    .map((sheet) => (isWide(sheet, seats, least) ? frontMemory(stripesOf(sheet, seats)) : null)),
});

const [FAILED, BOUND] = [0, 1] as const;
const takenAt = (layer: number): number => 2 + 2 * layer;
const doneAt = (layer: number): number => 3 + 2 * layer;
const UNBOUNDED = 2 ** 31 - 1;

function gateFor(layers: number): SharedArrayBuffer {
  const gate = new SharedArrayBuffer((2 + 2 * layers) * 4);
  new Int32Array(gate)[BOUND] = UNBOUNDED;
  return gate;
}

/** Tells everybody that the sweep cannot go on. */
export function abandon({ gate }: Arena): void {
  const view = new Int32Array(gate);
  Atomics.store(view, FAILED, 1);
  for (let at = 1; at < view.length; at++) Atomics.notify(view, at);
}

/** Whether the thread with this number has done any of it; known when all sheets are done. */
export const hasPart = ({ busy }: Arena, id: number): boolean =>
  Atomics.load(new Int32Array(busy), id) === 1;

const isReached = ({ bits }: Sheet): boolean => bits!.at(-1) === 1;

/** Which sheets go in stripes, and how many sheets and stripes there are to be done. The same for all threads, once the layer before is done. */
function workOf(
  layer: readonly Sheet[],
  threads: number,
  fronts: ReadonlyMap<Sheet, SharedArrayBuffer | null>,
): { readonly striped: ReadonlyMap<Sheet, SharedArrayBuffer>; readonly pieces: number } {
  const striped = new Map(
    waitedFor(layer.filter(isReached), threads)
      .filter((sheet) => fronts.get(sheet) !== null)
      .map((sheet) => [sheet, fronts.get(sheet)!]),
  );
  return {
    striped,
    pieces: [...striped.values()].reduce(
      (sum, memory) => sum + memory.byteLength / 4 - 1,
      layer.length - striped.size,
    ),
  };
}

/** The thread with this number joins in with its sheets, which use the shared memory from now on. `patience`: milliseconds to wait for the others before control is given back; `isAlone`: nobody else has been given the arena yet. */
export function join(
  { parts, gate, busy, met, bits, fronts }: Arena,
  { layers, seats }: Sheets,
  id: number,
  patience: number,
  isAlone = (): boolean => false,
): Team {
  const totals = new Float64Array(met);
  const view = new Int32Array(gate);
  for (const [at, sheet] of layers.flat().entries()) sheet.bits = new Uint32Array(bits[at]!);
  const frontsBySheet = new Map(layers.flat().map((sheet, at) => [sheet, fronts[at] ?? null]));
  const workIn = once((layer: number) => workOf(layers[layer]!, parts, frontsBySheet));
  const check = (): void => {
    if (Atomics.load(view, FAILED) === 1) throw new CrewError();
  };
  return {
    take: (layer) => {
      check();
      const { striped } = workIn(layer);
      // Each takes a sheet of its own while there are any: they write to fewer places at once.
      const own = layers[layer]![Atomics.add(view, takenAt(layer), 1)];
      const sheet = own ?? [...striped].find(([, memory]) => hasStripes(memory))?.[0] ?? null;
      if (sheet !== null) Atomics.store(new Int32Array(busy), id, 1);
      return sheet;
    },
    frontOf: (layer, sheet) => {
      const memory = workIn(layer).striped.get(sheet) ?? null;
      return memory && frontIn(memory, isSorted(seats), patience, check);
    },
    finish: (layer) => {
      Atomics.add(view, doneAt(layer), 1);
      Atomics.notify(view, doneAt(layer));
    },
    isDone: (layer) => {
      check();
      const done = Atomics.load(view, doneAt(layer));
      if (done < workIn(layer).pieces) Atomics.wait(view, doneAt(layer), done, patience);
      return Atomics.load(view, doneAt(layer)) === workIn(layer).pieces;
    },
    total: (states, bytes) => {
      totals.set([states, bytes], id * 2);
      const sums: Met = { states: 0, bytes: 0 };
      return totals.reduce(
        ({ states: one, bytes: other }, number, at) =>
          at % 2 === 0
            ? { states: one + number, bytes: other }
            : { states: one, bytes: other + number },
        sums,
      );
    },
    bound: (length) => {
      check();
      for (let known = Atomics.load(view, BOUND); length < known; known = Atomics.load(view, BOUND))
        Atomics.compareExchange(view, BOUND, known, length);
      const known = Atomics.load(view, BOUND);
      return known === UNBOUNDED ? Infinity : known;
    },
    isReached,
    reach: ({ bits }, to, states, words) => {
      if (bits![bits!.length - 1] === 0) bits![bits!.length - 1] = 1;
      if (isAlone()) setBits(bits!, to, states, words);
      else setBitsTogether(bits!, to, states, words);
    },
  };
}

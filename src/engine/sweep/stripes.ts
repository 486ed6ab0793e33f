/**
 * One sheet for several threads. A *stripe* is all states in which the acceptor of the last seat has the same row; each thread takes the
 * next one that nobody has. A step raises the row of one acceptor, so a state comes from a state of the same stripe with a smaller number, or
 * from an earlier stripe: where the last seat is of its own kind, from one whose row has a step to this one. Where acceptors may be
 * exchanged their rows are sorted, and what has row p in the seat before comes from stripe p as well, when an acceptor has overtaken the one that was last.
 */
import type { RowFacts } from './pass-tables.js';
import type { Seats, Sheet } from './sheet.js';

/** Smaller sheets are done before others could join in. */
const LEAST = 2 ** 20;
/** Where a thread's share of a layer is so many times a sheet, who is done finds another one. */
const FEW = 2;
/** Looks at a stripe before its thread is left to sleep. */
const LOOKS = 2000;

/** The last seat may be exchanged with the one before it. */
export const isSorted = ({ last }: Seats): boolean => last.at(-2) === 0;

/** For each row of the last seat those from which a step leads to it: its stripe waits for theirs. */
export function rowsBefore({ entry, from, to }: RowFacts): number[][] {
  const before = Array.from(entry, (): number[] => []);
  for (let row = 0; row < entry.length; row++)
    for (let step = from[row]!; step < from[row + 1]!; step++) before[to[step]!]!.push(row);
  return before;
}

export interface Front {
  /** The next stripe that nobody has taken; -1 if there is none. */
  readonly take: () => number;
  /** All states of the stripe in which the row of the seat before the last is below this can be gone over. `before`: the stripes that it waits for. Waits a while for more than were known. */
  readonly openTo: (stripe: number, before: readonly number[], known: number) => number;
  /** Tells that the stripe is done. */
  readonly close: (stripe: number) => void;
}

/** How many stripes the sheet has. */
export const stripesOf = ({ places }: Sheet, { kind }: Seats): number =>
  places[kind.at(-1)!]!.length;

/** Whether others can join the thread that goes over this sheet. */
export const isWide = ({ size }: Sheet, { rank }: Seats, least = LEAST): boolean =>
  rank.length > 2 && size >= least;

/** Of the sheets of a layer that have states those for which others would have to wait: the largest, and those that are taken last. */
export function waitedFor(reached: readonly Sheet[], threads: number): Sheet[] {
  const all = reached.reduce((sum, { size }) => sum + size, 0);
  return reached.filter(
    ({ size }, at) => at >= reached.length - threads || size * FEW * threads > all,
  );
}

/** How many stripes are taken, and for each whether it is done. */
export const frontMemory = (stripes: number): SharedArrayBuffer =>
  new SharedArrayBuffer((1 + stripes) * 4);

/** `sorted`: see isSorted; `patience`: milliseconds to wait for the others before control is given back; `check` throws if one of them has failed. */
export function frontIn(
  memory: SharedArrayBuffer,
  sorted: boolean,
  patience: number,
  check: () => void,
): Front {
  const view = new Int32Array(memory);
  const isDone = (stripe: number): boolean => Atomics.load(view, 1 + stripe) === 1;
  /** All stripes before this one are done. */
  let done = 0;
  const openNow = (stripe: number, before: readonly number[]): number => {
    while (done < stripe && isDone(done)) done++;
    if (done === stripe) return Infinity;
    if (!before.every((other) => other < done || isDone(other))) return 0;
    return sorted ? done : Infinity;
  };
  return {
    take: () => {
      const stripe = Atomics.add(view, 0, 1);
      return stripe < view.length - 1 ? stripe : -1;
    },
    openTo: (stripe, before, known) => {
      check();
      for (let looks = 0; looks < LOOKS; looks++) {
        const open = openNow(stripe, before);
        if (open > known) return open;
      }
      // The first that is not done: more can be open only after it.
      Atomics.wait(view, 1 + done, 0, patience);
      return openNow(stripe, before);
    },
    close: (stripe) => {
      Atomics.store(view, 1 + stripe, 1);
      Atomics.notify(view, 1 + stripe);
    },
  };
}

/** Whether stripes are left. */
export const hasStripes = (memory: SharedArrayBuffer): boolean =>
  Atomics.load(new Int32Array(memory), 0) < memory.byteLength / 4 - 1;

/** When other threads are worth calling. Each makes the same tables first, and compiles the same code, on a core that the compiler of the first thread would use. */
import type { Recipe } from '../recipe.js';

/** From here on a protocol takes seconds, in acceptors and ballots besides the first, times slots. */
const LONG: Readonly<Record<string, number>> = { synod: 16, register: 9, multi: 9 };

/** The bounds alone say that it takes seconds. A mutant may break at once. */
export const isLong = ({
  protocol,
  mutant,
  acceptors,
  ballots,
  slots = 1,
  values,
  reduce,
}: Recipe): boolean =>
  mutant === undefined &&
  reduce !== true &&
  values > 1 &&
  (acceptors - 1) * (ballots - 1) * slots >= (LONG[protocol ?? 'synod'] ?? Infinity);

/** Milliseconds in which code gets fast. */
const WARMING = 400;
/** The part that is done says too little at first: the last parts are often empty. */
const CAUTION = 4;

/** For work that begins now, after so many milliseconds of making tables: whether others should be called when this part of it is done. */
export function worthSharing(tables: number): (done: number) => boolean {
  const started = performance.now();
  return (done) => {
    const spent = performance.now() - started;
    return spent >= WARMING && spent * (1 - done) >= CAUTION * (tables + WARMING) * done;
  };
}

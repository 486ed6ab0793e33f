/** A count that threads share: all go the same way through the first ballots, and who comes first to a piece of the rest counts it. */
import type { CountedPart } from '../count/count.js';
import { addedUp, counting, countingPart } from '../count/count.js';
import type { Takes } from '../count/sheets.js';
import type { Counting, Plan } from '../engine.js';
import { orOutOfMemory } from '../engine.js';
import type { Progress } from '../bfs/search.js';
import type { CountTask } from './tasks-node.js';
import type { Workers } from './workers-node.js';

/** In the ledger: the number of the next piece that nobody has taken, or that no more are to be. */
const CLOSED = -1;

function takingFrom(ledger: Int32Array): Takes {
  let piece = 0;
  return () => Atomics.compareExchange(ledger, 0, piece, piece + 1) === piece++;
}

/** What another thread does. Null if there is no count, or none is wanted any more. */
export function countPart(
  { space, goal }: Plan,
  { ledger, maxBytes }: CountTask,
): CountedPart | null {
  const pieces = countingPart(space, goal, maxBytes, takingFrom(ledger));
  return orOutOfMemory(() => {
    while (Atomics.load(ledger, 0) !== CLOSED) {
      const { done, value } = pieces.next();
      if (done) return value;
    }
    return null;
  });
}

/** `isEager`: others are called at once. */
export const countingWith = (workers: Workers, threads: number, isEager: boolean): Counting =>
  function* (space, goal, maxBytes) {
    const task: CountTask = {
      kind: 'count',
      ledger: new Int32Array(new SharedArrayBuffer(4)),
      maxBytes: maxBytes / threads,
    };
    const pieces = countingPart(space, goal, task.maxBytes, takingFrom(task.ledger));
    const parts: (CountedPart | null)[] = [];
    const areThere = workers.calling(threads - 1, isEager);
    let [counters, last]: [number, Progress] = [1, { states: 0, bytes: 0, done: 0 }];
    let next = pieces.next();
    for (; !next.done; next = pieces.next()) {
      last = next.value;
      while (counters < threads && areThere(last.done!))
        workers.give(
          counters++,
          task,
          (message) => message.kind === 'counted' && parts.push(message.part) > 0,
        );
      yield last;
    }
    if (next.value === null) Atomics.store(task.ledger, 0, CLOSED);
    parts.push(next.value);
    while (parts.length < counters) yield last;
    // What did not fit into a share of the memory may fit into all of it.
    return parts.every((part) => part !== null)
      ? addedUp(space, parts)
      : yield* counting(space, goal, maxBytes);
  };

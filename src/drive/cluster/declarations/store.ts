/** A *store* is a program that is judged only by its clients' answers, as a register with one key. */

import { plural } from '../../../base/base.js';
import type { HelloAnswer } from '../../../trace/wire/wire.js';
import { driveProfileOf } from '../../adapter/profiles.js';

interface StoreCoverage {
  readonly isStore?: true;
  readonly simulatedRuns: number;
  readonly operationsByKind?: { readonly completed: Readonly<Partial<Record<string, number>>> };
}

export const isStore = (hello: HelloAnswer): boolean =>
  hello.caps?.sockets === true &&
  driveProfileOf(hello).hasMutableValue &&
  hello.complete?.join() === 'returned';

/** A pass needs so many completed reads and writes, or one of each for every second simulated run. */
const ENOUGH_OF_EACH = 50;

export const STORE_ADVICE =
  'Check that put and get reach the program, that get returns no error for a missing key, and that ' +
  'every address belongs to the right node: see docs/guides/programs.md#a-replicated-store.';

export function describeCompleted({ operationsByKind }: StoreCoverage): string[] {
  const { read = 0, write = 0, 'compare-and-set': swaps } = operationsByKind?.completed ?? {};
  return [
    plural(read, 'read'),
    plural(write, 'write'),
    ...(swaps === undefined ? [] : [plural(swaps, 'compare-and-set')]),
  ];
}

/** Says why a store has completed too little to pass, or returns null. */
export function missingOperations(reached: StoreCoverage): string | null {
  const { read = 0, write = 0 } = reached.operationsByKind?.completed ?? {};
  const required = Math.min(ENOUGH_OF_EACH, Math.floor(reached.simulatedRuns / 2));
  return reached.isStore && Math.min(read, write) < required
    ? `too little happened: the store completed ${plural(read, 'read')} and ` +
        `${plural(write, 'write')}, and a pass needs ${required} of each`
    : null;
}

/** Takes random moves in a cluster whose search is complete. */
import type { RandomNumbers } from '../../../../base/random.js';
import { randomBelow } from '../../../../base/random.js';
import type { Views } from '../views.js';
import { MOVES } from '../views.js';
import type { RecordedRuns } from './run-recorder.js';

const RUN_COUNT = 500;
const MAX_RUN_LENGTH = 100;

export const initialRowOf = ({ cluster, views }: RecordedRuns): Int32Array =>
  Int32Array.of(...cluster.nodes.map((_, node) => views.initialView(node)), 0);

/** Returns a random move that changes the state, and the next state. `idleNode` does not move. */
export function takeRandomMove(
  views: Views,
  row: Int32Array,
  random: RandomNumbers,
  idleNode?: number,
): { readonly move: number; readonly next: Int32Array } | undefined {
  const moves: number[] = [];
  for (let node = 0; node < views.locals.length; node++)
    if (node !== idleNode) moves.push(...views.movesOf(row[node]!, MOVES));
  const next = row.slice();
  while (moves.length > 0) {
    const index = randomBelow(random, moves.length);
    const move = moves[index]!;
    views.applyMove(move, next);
    if (next.some((view, column) => view !== row[column])) return { move, next };
    moves[index] = moves.at(-1)!;
    moves.pop();
  }
  return undefined;
}

/**
 * The search keeps one run to each state. If delivery consumes messages, runs in which a node chose
 * different outcomes often meet in one state, and only one of them continues. Random runs add others.
 */
export function addRandomRuns(runs: RecordedRuns, random: RandomNumbers): void {
  if (runs.cluster.network === 'persistent') return;
  for (let run = 0; run < RUN_COUNT; run++) {
    let row = initialRowOf(runs);
    for (let length = 0, state = 0; length < MAX_RUN_LENGTH; length++) {
      const step = takeRandomMove(runs.views, row, random);
      if (step === undefined) break;
      row = step.next;
      state = runs.tree.add(state, step.move);
    }
  }
}

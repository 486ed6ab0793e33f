/** Takes random runs of a cluster, within the bounds of its search or beyond them. */

import { type Cluster, withSpare } from '../../../../../model/nodes/cluster.js';
import { type RandomNumbers, randomBelow } from '../../../../base/random.js';
import { visitPaced } from '../../pacer.js';
import { ABSENT } from '../../tables.js';
import { RECEIVE, tagOf } from '../causes.js';
import { CAUSE, COVERAGE_ROW, CRASHES, MOVES, Views } from '../views.js';
import { type RecordedRuns, RunTree } from './run-recorder.js';

const RUN_COUNT = 500;
const MAX_RUN_LENGTH = 100;
const LARGER_RUN_COUNT = 1000;
/** The larger runs exceed each limit of `within` by up to this much. */
export const SPARE = 3;
/** How much rarer than others a kind of delivery can be in a run, and any other kind of move. */
const MAX_DELIVERY_RARITY = 4;
const MAX_OTHER_RARITY = 100;

export interface LargerRuns extends RecordedRuns {
  readonly lastStates: readonly number[];
}

interface TakenMove {
  readonly move: number;
  readonly next: Int32Array;
}

export const initialRowOf = ({ cluster, views }: RecordedRuns): Int32Array =>
  Int32Array.of(...cluster.nodes.map((_, node) => views.initialView(node)), 0);

/** Returns a random move that changes the state, and the next state. `idleNode` does not move. */
export function takeRandomMove(
  views: Views,
  row: Int32Array,
  random: RandomNumbers,
  idleNode?: number,
): TakenMove | undefined {
  const moves: number[] = [];
  for (let node = 0; node < views.locals.length; node++)
    if (node !== idleNode) moves.push(...views.movesOf(row[node]!, MOVES));
  return takeMove(views, row, moves, () => randomBelow(random, moves.length));
}

/** Draws from `moves`, and removes from it, until a move changes the state. */
function takeMove(
  views: Views,
  row: Int32Array,
  moves: number[],
  drawIndex: () => number,
): TakenMove | undefined {
  const next = row.slice();
  while (moves.length > 0) {
    const index = drawIndex();
    const move = moves[index]!;
    views.applyMove(move, next);
    if (next.some((view, column) => view !== row[column])) return { move, next };
    moves[index] = moves.at(-1)!;
    moves.pop();
  }
  return undefined;
}

type Scheduler = (row: Int32Array) => TakenMove | undefined;

/** Returns the number of the run's last state. */
function addRun(runs: RecordedRuns, schedule: Scheduler): number {
  let row = initialRowOf(runs);
  let state = 0;
  for (let length = 0; length < MAX_RUN_LENGTH; length++) {
    const step = schedule(row);
    if (step === undefined) break;
    row = step.next;
    state = runs.tree.add(state, step.move);
  }
  return state;
}

/**
 * The search keeps one run to each state. If delivery consumes messages, runs in which a node chose
 * different outcomes often meet in one state, and only one of them continues. Random runs add others.
 */
export function addRandomRuns(runs: RecordedRuns, random: RandomNumbers): void {
  if (runs.cluster.network === 'persistent') return;
  for (let run = 0; run < RUN_COUNT; run++)
    addRun(runs, (row) => takeRandomMove(runs.views, row, random));
}

/**
 * Gives each kind of move a weight for one run (swarm testing). With equal weights, timeouts would use
 * up all ballots before any of them gets a vote.
 */
function swarmScheduler({ cluster, views }: RecordedRuns, random: RandomNumbers): Scheduler {
  const fraction = (): number => random() / 2 ** 32;
  const causeOf = (move: number): number => views.moves.items[move + CAUSE]!;
  const weights: number[] = [];
  const weightOf = (move: number): number => {
    const rarity = tagOf(causeOf(move)) === RECEIVE ? MAX_DELIVERY_RARITY : MAX_OTHER_RARITY;
    return (weights[views.moves.items[move + COVERAGE_ROW]!] ??= rarity ** -fraction());
  };
  // A case ends where the implementation chooses otherwise, and most take the lowest ballot each time.
  const takesFirstOutcomes = randomBelow(random, 2) === 0;
  const isOffered = (move: number, index: number, moves: readonly number[]): boolean =>
    !takesFirstOutcomes || index === 0 || causeOf(moves[index - 1]!) !== causeOf(move);
  return (row) => {
    const moves: number[] = [];
    for (const view of row.subarray(0, -1)) {
      moves.push(...views.movesOf(view, MOVES).filter(isOffered));
      if (row.at(-1)! < cluster.maxCrashes) moves.push(...views.movesOf(view, CRASHES));
    }
    return takeMove(views, row, moves, () => {
      for (;;) {
        const index = randomBelow(random, moves.length);
        if (fraction() < weightOf(moves[index]!)) return index;
      }
    });
  };
}

/** Takes runs with raised limits. Yields every few milliseconds. */
export function* takeLargerRuns(
  searched: Cluster,
  random: RandomNumbers,
): Generator<undefined, LargerRuns> {
  const cluster = withSpare(searched, SPARE);
  const runs = { cluster, views: new Views(cluster, false, true), tree: new RunTree() };
  runs.tree.add(ABSENT, ABSENT);
  const lastStates: number[] = [];
  yield* visitPaced(Array.from({ length: LARGER_RUN_COUNT }), () => {
    lastStates.push(addRun(runs, swarmScheduler(runs, random)));
  });
  return { ...runs, lastStates };
}

/**
 * Follows one node through all recorded runs. Its *history* is the set of outcomes that it has chosen
 * where a handler offered several. An implementation can follow only the runs with its own choices.
 */

import { ABSENT, addPair, PairMap } from '../../tables.js';
import {
  type Views,
  CAUSE,
  IS_CRASH,
  LOCAL,
  MOVE_END,
  MOVES,
  NODE,
  SENDS,
  TARGET,
} from '../views.js';
import type { NodeMachine } from './node-machine.js';
import type { RecordedRuns } from './run-recorder.js';

/** The first state in which the node has a view and a history, with or without a crash left. */
export interface Visit {
  readonly state: number;
  readonly view: number;
  readonly history: number;
  readonly canCrash: boolean;
}

/** The history of a node that a search bound has held back. No implementation need follow it. */
const HELD_BACK = -1;

/** Numbers histories. History 0 is empty. */
class Histories {
  private readonly choices: (readonly string[])[] = [[]];
  private readonly idsByText = new Map([['', 0]]);
  private readonly successors = new PairMap();

  constructor(
    private readonly views: Views,
    private readonly machine: NodeMachine,
  ) {}

  /** The node takes the move from the view. */
  after(history: number, view: number, move: number): number {
    if (
      history === HELD_BACK ||
      this.machine.isCauseAtBound(view, this.views.moves.items[move + CAUSE]!)
    )
      return HELD_BACK;
    const known = this.successors.get(history, move);
    if (known !== ABSENT) return known;
    const choice = this.choiceOf(view, move);
    const next = choice === undefined ? history : this.idOf([...this.choices[history]!, choice]);
    return this.successors.add(history, move, next);
  }

  /** Returns undefined if the handler had only one outcome. */
  private choiceOf(view: number, move: number): string | undefined {
    const { views } = this;
    const causeOfMove = (other: number): number => views.moves.items[other + CAUSE]!;
    const outcomes = views
      .movesOf(view, MOVES)
      .filter((other) => causeOfMove(other) === causeOfMove(move));
    if (outcomes.length < 2) return undefined;
    const choice = this.textOf(move);
    return outcomes.some((other) => this.textOf(other) !== choice) ? choice : undefined;
  }

  private textOf(move: number): string {
    const { views, machine } = this;
    const local = views.table.items[views.moves.items[move + TARGET]! + LOCAL]!;
    return `${machine.classOf(local)} ${machine.answerOf(views.sendsOf(move))}`;
  }

  private idOf(choices: readonly string[]): number {
    const distinct = [...new Set(choices)].sort();
    const text = distinct.join();
    if (!this.idsByText.has(text)) this.idsByText.set(text, this.choices.push(distinct) - 1);
    return this.idsByText.get(text)!;
  }
}

function viewAfter(views: Views, node: number, before: number, move: number): number {
  const moves = views.moves.items;
  let view = moves[move + NODE] === node ? moves[move + TARGET]! : before;
  for (let send = move + SENDS, end = moves[move + MOVE_END]!; send < end; send += 2)
    if (moves[send] === node) view = views.viewAfterSending(node, view, moves[send + 1]!);
  return view;
}

export function* visitsOf(
  { cluster, views, tree }: RecordedRuns,
  machine: NodeMachine,
): Generator<Visit> {
  const { node } = machine;
  const histories = new Histories(views, machine);
  const viewByState = new Int32Array(tree.size).fill(views.initialView(node));
  const historyByState = new Int32Array(tree.size);
  const crashesByState = new Int32Array(tree.size);
  const visited = new PairMap();
  for (let state = 0; state < tree.size; state++) {
    if (state > 0) {
      const parent = tree.parentOf(state);
      const move = tree.lastMoveTo(state);
      const before = viewByState[parent]!;
      const isOwnMove = views.moves.items[move + NODE] === node;
      viewByState[state] = viewAfter(views, node, before, move);
      historyByState[state] = isOwnMove
        ? histories.after(historyByState[parent]!, before, move)
        : historyByState[parent]!;
      crashesByState[state] = crashesByState[parent]! + views.moves.items[move + IS_CRASH]!;
    }
    const view = viewByState[state]!;
    const history = historyByState[state]!;
    if (history === HELD_BACK) continue;
    const canCrash = crashesByState[state]! < cluster.maxCrashes;
    const key = 2 * history + Number(canCrash);
    if (addPair(visited, view, key)) yield { state, view, history, canCrash };
  }
}

/** The states and moves of calm runs, which model/nodes/calm-run.ts defines. */

import { BEYOND_BOUND } from '../../../../../model/nodes/calm-run.js';
import { ABSENT } from '../../tables.js';
import { causeOf, idOf, RECEIVE, STEP, tagOf } from '../causes.js';
import { CAUSE, LOCAL, NODE, TARGET } from '../views.js';
import { type Edge, type Graph, componentsOf, hasFairCycle } from './fair-cycles.js';
import { RowTable } from './row-table.js';
import { PROMPT, WAITING, type SpareModel } from './spare-model.js';

/** The fields of a state. The search owns the first two. */
export const MARK = 0;
export const LOW = 1;
const TIMERS_FIRE = 2;
const FIELD_COUNT = 3;

/** The target of a move that exceeds the spare of a bound. */
export const BEYOND = -2;

export class CalmGraph {
  readonly table: RowTable;
  private readonly source: Int32Array;
  private readonly consumes: boolean;

  constructor(private readonly model: SpareModel) {
    this.table = new RowTable(FIELD_COUNT, model.row.length);
    this.source = model.row.slice();
    this.consumes = model.cluster.network !== 'persistent';
  }

  isAtGoal(state: number): boolean {
    this.table.copyInto(this.model.row, state);
    return this.model.isAtGoal();
  }

  /** Appends each of the state's moves, followed by its target. */
  listMoves(state: number, pairs: number[]): void {
    const { length } = pairs;
    this.listMovesOfKind(state, PROMPT, pairs);
    if (pairs.length === length || this.table.items[state + TIMERS_FIRE] === 1)
      this.listMovesOfKind(state, WAITING, pairs);
  }

  edgesOf(state: number, kind?: typeof PROMPT | typeof WAITING): Edge[] {
    const pairs: number[] = [];
    if (kind === undefined) this.listMoves(state, pairs);
    else this.listMovesOfKind(state, kind, pairs);
    const edges: Edge[] = [];
    for (let index = 0; index < pairs.length; index += 2)
      edges.push({ move: pairs[index]!, unit: this.unitOf(pairs[index]!), to: pairs[index + 1]! });
    return edges;
  }

  /** Fairness also counts a timer that has to wait, so each gets an edge that leads nowhere. */
  graphOf(states: readonly number[]): Graph {
    const waitingOf = (state: number): Edge[] =>
      this.edgesOf(state, WAITING).map((edge) => ({ ...edge, to: ABSENT }));
    return new Map(states.map((state) => [state, [...this.edgesOf(state), ...waitingOf(state)]]));
  }

  /**
   * Lets the timers fire where prompt moves could keep them waiting for ever. The states must be a
   * whole strongly connected component. Returns true if that adds a move.
   */
  releaseTimers(states: readonly number[]): boolean {
    const prompt = new Map(states.map((state) => [state, this.edgesOf(state, PROMPT)]));
    const released = componentsOf(prompt)
      .filter(hasFairCycle)
      .flatMap((component) => [...component.keys()])
      .filter((state) => this.table.items[state + TIMERS_FIRE] === 0)
      .filter((state) => this.edgesOf(state, WAITING).length > 0);
    for (const state of released) this.table.items[state + TIMERS_FIRE] = 1;
    return released.length > 0;
  }

  private listMovesOfKind(
    state: number,
    kind: typeof PROMPT | typeof WAITING,
    pairs: number[],
  ): void {
    const { model, table, source } = this;
    const { row, lists, views, nodeCount } = model;
    table.copyInto(source, state);
    table.copyInto(row, state);
    for (const node of model.upNodes[source[nodeCount + 1]!]!)
      for (let at = model.listOf(source[node]!, kind); lists.items[at] !== ABSENT; at++) {
        const move = lists.items[at]!;
        views.applyMove(move, row);
        let column = 0;
        while (column < nodeCount && row[column] === source[column]) column++;
        if (column === nodeCount) {
          // Only a delivery that has consumed its message, and sent it again, has done something.
          if (this.consumes && tagOf(views.moves.items[move + CAUSE]!) === RECEIVE)
            pairs.push(move, state);
          continue;
        }
        pairs.push(move, this.exceedsSpare(move) ? BEYOND : table.idOf(row));
        for (; column < nodeCount; column++) row[column] = source[column]!;
      }
  }

  private exceedsSpare(move: number): boolean {
    const { moves, table, locals } = this.model.views;
    const local = table.items[moves.items[move + TARGET]! + LOCAL]!;
    return locals[moves.items[move + NODE]!]!.values[local] === BEYOND_BOUND;
  }

  private unitOf(move: number): number {
    const { views, nodeCount } = this.model;
    const cause = views.moves.items[move + CAUSE]!;
    const id =
      tagOf(cause) === STEP ? idOf(cause) : views.inboxes.envelopes.firstEqualIdOf(idOf(cause));
    return causeOf(tagOf(cause), id) * nodeCount + views.moves.items[move + NODE]!;
  }
}

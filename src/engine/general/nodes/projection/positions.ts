/**
 * Tells which inputs the cluster can give one node next. A *position* is a reachable state of the whole
 * cluster, and only moves of the model lead from one to the next. Every sequence of inputs that is
 * built here is therefore the node's part of a real run.
 */

import type { RandomNumbers } from '../../../../base/random.js';
import { CRASH, causeOf, LOSE, RECEIVE, tagOf } from '../causes.js';
import { CAUSE, CRASHES, INBOX, LOCAL, MOVES, NODE } from '../views.js';
import type { NodeMachine } from './node-machine.js';
import { initialRowOf, takeRandomMove } from './random-runs.js';
import type { RecordedRuns } from './run-recorder.js';

export interface Position {
  /** One view for each node, and the number of crashes. */
  readonly row: Int32Array;
  /** The local state of the node. */
  readonly local: number;
}

/** One input of a node, with the answer that the node gave in a run. */
export interface Exchange {
  readonly input: number;
  readonly answer: number;
}

/** The other nodes take this many random runs from a position, each of at most this many moves. */
const ENVIRONMENT_RUNS = 4;
const MAX_ENVIRONMENT_MOVES = 24;

export class Positions {
  private readonly byRow = new Map<string, Position>();
  private readonly offersByPosition = new Map<Position, Map<number, Int32Array>>();
  private readonly node: number;

  constructor(
    private readonly runs: RecordedRuns,
    private readonly machine: NodeMachine,
    private readonly random: RandomNumbers,
  ) {
    this.node = machine.node;
  }

  /**
   * Returns the state with this number, and the node's part of the recorded run to it. Before each of
   * the node's moves, `idleExchangesAt` may insert exchanges that leave the state as it is.
   */
  runTo(
    state: number,
    idleExchangesAt: (row: Int32Array) => Exchange[] = () => [],
  ): { readonly row: Int32Array; readonly exchanges: Exchange[] } {
    const { machine, node } = this;
    const { tree, views } = this.runs;
    const row = initialRowOf(this.runs);
    const exchanges: Exchange[] = [];
    for (const move of tree.movesTo(state)) {
      const cause = views.moves.items[move + CAUSE]!;
      if (views.moves.items[move + NODE] === node && tagOf(cause) !== LOSE) {
        exchanges.push(...idleExchangesAt(row));
        const input = machine.inputAt(row[node]!, cause);
        exchanges.push({ input, answer: machine.answerOf(views.sendsOf(move)) });
      }
      views.applyMove(move, row);
    }
    return { row, exchanges };
  }

  /** Lists the node's steps, enabled or not, the messages that can arrive, and its restart. */
  causesIn(view: number, canCrash: boolean): number[] {
    const { cluster, views } = this.runs;
    const deliveries =
      cluster.network === 'persistent'
        ? views.inboxes
            .envelopeIdsOf(views.table.items[view + INBOX]!)
            .map((envelope) => causeOf(RECEIVE, envelope))
        : views
            .movesOf(view, MOVES)
            .map((move) => views.moves.items[move + CAUSE]!)
            .filter((cause) => tagOf(cause) === RECEIVE);
    const crashes = canCrash && this.machine.definition.restart ? [causeOf(CRASH, 0)] : [];
    return [...this.machine.stepCauses, ...deliveries, ...crashes];
  }

  /**
   * Returns the inputs that are possible now or after moves of the other nodes, each with the state
   * in which it is possible. Those moves are a sample, so some inputs may be missing.
   */
  offersAt(position: Position): ReadonlyMap<number, Int32Array> {
    let offers = this.offersByPosition.get(position);
    if (offers !== undefined) return offers;
    this.offersByPosition.set(position, (offers = new Map<number, Int32Array>()));
    this.addOffers(position.row, offers);
    for (let run = 0; run < ENVIRONMENT_RUNS; run++) {
      let row: Int32Array | undefined = position.row;
      for (let length = 0; row !== undefined && length < MAX_ENVIRONMENT_MOVES; length++) {
        const view: number = row[this.node]!;
        row = takeRandomMove(this.runs.views, row, this.random, this.node)?.next;
        if (row !== undefined && row[this.node] !== view) this.addOffers(row, offers);
      }
    }
    return offers;
  }

  /** Gives the node an input that is possible in `row`, and takes the outcome with this index. */
  rowAfter(row: Int32Array, input: number, outcome: number): Int32Array {
    const { views } = this.runs;
    const cause = this.machine.causeOfInput(input);
    const moves = views.movesOf(row[this.node]!, tagOf(cause) === CRASH ? CRASHES : MOVES);
    const move = moves.filter((other) => views.moves.items[other + CAUSE] === cause)[outcome];
    const next = row.slice();
    if (move !== undefined) views.applyMove(move, next);
    return next;
  }

  /** Like `rowAfter`. Equal positions are one object. */
  after(row: Int32Array, input: number, outcome: number): Position {
    const { views } = this.runs;
    const next = this.rowAfter(row, input, outcome);
    const key = next.join();
    if (!this.byRow.has(key))
      this.byRow.set(key, { row: next, local: views.table.items[next[this.node]! + LOCAL]! });
    return this.byRow.get(key)!;
  }

  private addOffers(row: Int32Array, offers: Map<number, Int32Array>): void {
    const view = row[this.node]!;
    const canCrash = row.at(-1)! < this.runs.cluster.maxCrashes;
    for (const cause of this.causesIn(view, canCrash)) {
      const input = this.machine.inputAt(view, cause);
      if (!offers.has(input)) offers.set(input, row);
    }
  }
}

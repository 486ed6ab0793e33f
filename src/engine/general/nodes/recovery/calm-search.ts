/**
 * Checks that every calm run from a state reaches the goal, with Tarjan's algorithm for strongly
 * connected components. It remembers the states from which all do, so over the whole search it
 * expands each state about once. calm-search.test.ts compares it with a naive search.
 */

import type { ClusterState } from '../../../../../model/nodes/exchanges.js';
import type { Outage, Recovery } from '../../frontier.js';
import { type CalmFailure, describeCalmRun } from './calm-failure.js';
import { BEYOND, CalmGraph, LOW, MARK } from './calm-graph.js';
import { fairCycleFrom, hasFairCycle } from './fair-cycles.js';
import type { SpareModel } from './spare-model.js';

/** A state's mark is one of these, or its position on the stack, counted from 1. */
const UNSEEN = 0;
const CONVERGES = -1;

/** Forgetting states between two searches costs only time. */
const MAX_REMEMBERED_STATES = 8_000_000;
const TURNS_PER_SLICE = 1024;

interface Start {
  readonly downSet: number;
  readonly losesMessages: boolean;
}

export class CalmSearch implements Recovery {
  stateCount = 0;
  private readonly graph: CalmGraph;
  /** The smallest sets of down nodes come first, so the first failure has the fewest. */
  private readonly starts: readonly Start[];
  private startIndex = 0;
  private writeStart: (row: Int32Array, losesMessages: boolean) => void;
  private readonly mainRow: Int32Array;
  /** The states whose component is still open. */
  private readonly stack: number[] = [];
  /** The depth-first path. Each of its states has a range of `pairs`, and a position in that. */
  private readonly path: number[] = [];
  private readonly firstPairs: number[] = [];
  private readonly nextPairs: number[] = [];
  private readonly pairs: number[] = [];
  private failure: CalmFailure | undefined;

  constructor(
    private readonly model: SpareModel,
    readonly candidate: Int32Array,
  ) {
    this.graph = new CalmGraph(model);
    this.mainRow = candidate.slice();
    this.writeStart = this.writeMainStart;
    // Other networks lose messages in steps, which lead to states of their own.
    const losses = model.cluster.network === 'persistent' ? [true, false] : [false];
    this.starts = [...model.downSets.entries()]
      .sort(([, left], [, right]) => left.length - right.length)
      .flatMap(([downSet]) => losses.map((losesMessages) => ({ downSet, losesMessages })));
  }

  get bytes(): number {
    return this.graph.table.bytes + this.model.bytes;
  }

  get down(): readonly string[] {
    return this.model.downSets[this.starts[this.startIndex]?.downSet ?? 0]!;
  }

  start(mainRow: Int32Array): boolean | undefined {
    this.mainRow.set(mainRow);
    return this.startWith(this.writeMainStart);
  }

  resume(): boolean | undefined {
    for (let turn = 0; turn < TURNS_PER_SLICE; turn++) {
      if (this.path.length > 0) this.advance();
      else if (++this.startIndex < this.starts.length) this.enterStart();
      else return true;
      if (this.failure !== undefined) return false;
    }
    return undefined;
  }

  outageAt(stuckState: ClusterState): Outage | undefined {
    const { model } = this;
    let converges = this.startWith((row, loses) => model.writeStartOfState(row, stuckState, loses));
    while (converges === undefined) converges = this.resume();
    if (converges) return undefined;
    const { down } = this;
    const { losesMessages } = this.starts[this.startIndex]!;
    const calm = { ...describeCalmRun(model, this.graph, this.failure!), losesMessages };
    return { ...(down.length > 0 && { down }), calm };
  }

  private readonly writeMainStart = (row: Int32Array, losesMessages: boolean): void =>
    this.model.writeStart(row, this.mainRow, losesMessages);

  private startWith(writeStart: typeof this.writeStart): boolean | undefined {
    const { table } = this.graph;
    this.abandonPath();
    if (table.size > MAX_REMEMBERED_STATES) table.clear();
    this.writeStart = writeStart;
    this.failure = undefined;
    this.startIndex = -1;
    this.stateCount = 0;
    return this.resume();
  }

  private abandonPath(): void {
    if (this.stack.length === 0) return;
    this.unwindTo(0);
    this.path.length = this.firstPairs.length = this.nextPairs.length = this.pairs.length = 0;
  }

  private enterStart(): void {
    const { row } = this.model;
    const { downSet, losesMessages } = this.starts[this.startIndex]!;
    this.writeStart(row, losesMessages);
    row[row.length - 1] = downSet;
    if (this.model.isAtGoal()) return;
    const state = this.graph.table.idOf(row);
    if (this.graph.table.items[state + MARK] === UNSEEN) this.enter(state);
  }

  private enter(state: number): void {
    const { graph, pairs } = this;
    if (graph.isAtGoal(state)) {
      graph.table.items[state + MARK] = CONVERGES;
      return;
    }
    this.stateCount++;
    graph.table.items[state + MARK] = graph.table.items[state + LOW] = this.stack.push(state);
    this.path.push(state);
    const first = pairs.length;
    this.firstPairs.push(first);
    this.nextPairs.push(first);
    graph.listMoves(state, pairs);
    if (pairs.length === first || pairs.includes(BEYOND, first)) this.failure = { path: this.path };
  }

  /** Follows the next move of the path's last state, or leaves that state. */
  private advance(): void {
    const { path, pairs, nextPairs } = this;
    const { items } = this.graph.table;
    const depth = path.length - 1;
    const state = path[depth]!;
    for (let pair = nextPairs[depth]!; pair < pairs.length; pair += 2) {
      const target = pairs[pair + 1]!;
      const mark = items[target + MARK]!;
      if (mark === UNSEEN) {
        nextPairs[depth] = pair + 2;
        this.enter(target);
        return;
      }
      if (mark !== CONVERGES) items[state + LOW] = Math.min(items[state + LOW]!, mark);
    }
    const low = items[state + LOW]!;
    if (low === items[state + MARK]) this.closeComponent(state);
    else {
      this.leave();
      const parent = path[depth - 1]!;
      items[parent + LOW] = Math.min(items[parent + LOW]!, low);
    }
  }

  private leave(): void {
    this.path.pop();
    this.nextPairs.pop();
    this.pairs.length = this.firstPairs.pop()!;
  }

  private closeComponent(root: number): void {
    const { graph, stack } = this;
    const position = graph.table.items[root + MARK]! - 1;
    if (position < stack.length - 1 || this.hasMoveToItself(root)) {
      const states = stack.slice(position);
      if (graph.releaseTimers(states)) {
        this.leave();
        this.unwindTo(position);
        this.enter(root);
        return;
      }
      const component = graph.graphOf(states);
      if (hasFairCycle(component)) {
        this.failure = { path: this.path, cycle: fairCycleFrom(root, component) };
        return;
      }
    }
    this.leave();
    while (stack.length > position) graph.table.items[stack.pop()! + MARK] = CONVERGES;
  }

  private hasMoveToItself(state: number): boolean {
    const { pairs } = this;
    for (let pair = this.firstPairs.at(-1)!; pair < pairs.length; pair += 2)
      if (pairs[pair + 1] === state) return true;
    return false;
  }

  private unwindTo(position: number): void {
    while (this.stack.length > position) this.graph.table.items[this.stack.pop()! + MARK] = UNSEEN;
  }
}

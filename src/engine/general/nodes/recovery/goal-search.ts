/**
 * Searches for one run to the goal, and remembers the states of the runs that it finds. It first
 * tries the runs of a calm network, depth first: one order of deliveries, and a step such as a timeout
 * only when nothing is left to deliver. It gives up only after trying every move of every state.
 * It searches once for each set of nodes that may stay down. The largest sets come first, because
 * they leave the fewest runs to rule out.
 * recovery.test.ts compares it with a naive search.
 */

import type { ClusterState } from '../../../../../model/nodes/exchanges.js';
import type { Outage, Recovery } from '../../frontier.js';
import { ABSENT } from '../../tables.js';
import { RowTable } from './row-table.js';
import { PROMPT, WAITING, type SpareModel } from './spare-model.js';

/** The fields of a state. Its mark is `RECOVERS`, or the number of the last search that reached it. */
const MARK = 0;
const PARENT = 1;
/** The next move to try. The lists are the deliveries of each node that is up, then its steps. */
const LIST = 2;
const POSITION = 3;
const FIELD_COUNT = 4;

const RECOVERS = -1;
/** Forgetting states between two searches costs only time. */
const MAX_REMEMBERED_STATES = 2_000_000;
const DEPTH_FIRST_TURNS = 256;
/** Keeps an endless branch, such as a counter without a bound, from hiding a nearby goal. */
const BREADTH_FIRST_TURNS = 32;
/** Once a state is known to be stuck, a smaller set of down nodes is worth only this many states. */
const MAX_STATES_FOR_SMALLER_SET = 30_000;

export class GoalSearch implements Recovery {
  private readonly table: RowTable;
  private readonly source: Int32Array;
  private readonly startRow: Int32Array;
  /** The index of the set of down nodes that is being tried. */
  private downSet = 0;
  /** The start of the latest search that failed. */
  private stuckRow: Int32Array | undefined;
  private searchNumber = 0;
  /** The states of this search in order of discovery. The first `spentCount` have no move left. */
  private reached: number[] = [];
  private spentCount = 0;
  private stack: number[] = [];

  constructor(
    private readonly model: SpareModel,
    readonly candidate: Int32Array,
  ) {
    this.source = model.row.slice();
    this.startRow = model.row.slice();
    this.table = new RowTable(FIELD_COUNT, model.row.length);
  }

  get bytes(): number {
    return this.table.bytes + this.model.bytes;
  }

  get stateCount(): number {
    return this.reached.length;
  }

  get down(): readonly string[] {
    return this.model.downSets[this.downSet]!;
  }

  start(mainRow: Int32Array): boolean | undefined {
    this.model.writeStart(this.startRow, mainRow, true);
    return this.tryLaterSets(this.startWith(0));
  }

  resume(): boolean | undefined {
    return this.tryLaterSets(this.search());
  }

  /** Needs no second search if the one that failed had this very start. */
  outageAt(stuckState: ClusterState): Outage | undefined {
    // With one set, the answer to another thread's finding is not worth a second search.
    if (this.stuckRow === undefined && this.model.downSets.length === 1) return {};
    this.model.writeStartOfState(this.startRow, stuckState, true);
    let recovers = this.tryLaterSets(this.startWith(0));
    while (recovers === undefined) recovers = this.resume();
    return recovers ? undefined : this.narrow(this.down);
  }

  /** Looks for a smaller set with which the start is stuck too. */
  private narrow(stuck: readonly string[]): Outage {
    const smaller = [...this.model.downSets.entries()]
      .filter(([, names]) => names.length < stuck.length)
      .sort(([, left], [, right]) => left.length - right.length);
    let undecidedSize = Infinity;
    const found = smaller.find(([index, names]) => {
      let recovers = this.startWith(index);
      while (recovers === undefined && this.stateCount < MAX_STATES_FOR_SMALLER_SET)
        recovers = this.search();
      if (recovers === undefined) undecidedSize = Math.min(undecidedSize, names.length);
      return recovers === false;
    });
    const down = found?.[1] ?? stuck;
    return {
      ...(down.length > 0 && { down }),
      ...(undecidedSize < down.length && { fewerMaySuffice: true }),
    };
  }

  /** Takes the answer for the current set, and goes on for as long as the state recovers. */
  private tryLaterSets(answer: boolean | undefined): boolean | undefined {
    let recovers = answer;
    while (recovers === true && this.downSet + 1 < this.model.downSets.length)
      recovers = this.startWith(this.downSet + 1);
    return recovers;
  }

  private startWith(downSet: number): boolean | undefined {
    const { model, table, startRow } = this;
    const { row, nodeCount } = model;
    for (let column = 0; column <= nodeCount; column++) row[column] = startRow[column]!;
    row[nodeCount + 1] = downSet;
    this.downSet = downSet;
    if (this.stuckRow !== undefined && areEqual(row, this.stuckRow)) return false;
    if (model.isAtGoal()) return true;
    if (table.size > MAX_REMEMBERED_STATES) table.clear();
    const state = table.idOf(model.row);
    if (table.items[state + MARK] === RECOVERS) return true;
    this.searchNumber++;
    this.reached = [];
    this.spentCount = 0;
    this.stack = [state];
    this.reach(state, ABSENT);
    return this.search();
  }

  private search(): boolean | undefined {
    const { model, table, stack, reached } = this;
    for (let turn = 0; turn < DEPTH_FIRST_TURNS + BREADTH_FIRST_TURNS; turn++) {
      if (this.spentCount === reached.length) {
        this.stuckRow = model.row.slice();
        table.copyInto(this.stuckRow, reached[0]!);
        return false;
      }
      const isDiving = stack.length > 0 && turn < DEPTH_FIRST_TURNS;
      const state = isDiving ? stack.at(-1)! : reached[this.spentCount]!;
      const next = this.nextSuccessorOf(state);
      if (next === ABSENT) {
        if (isDiving) stack.pop();
        else this.spentCount++;
        continue;
      }
      if (table.items[next + MARK] === RECOVERS || model.isAtGoal()) {
        this.rememberRunTo(state);
        return true;
      }
      this.reach(next, state);
      const wasDelivery = table.items[state + LIST]! < model.upNodes[this.downSet]!.length;
      if (isDiving && wasDelivery) stack.pop();
      if (isDiving || stack.length === 0) stack.push(next);
    }
    return undefined;
  }

  private reach(state: number, parent: number): void {
    const { items } = this.table;
    items[state + MARK] = this.searchNumber;
    items[state + PARENT] = parent;
    items[state + LIST] = 0;
    items[state + POSITION] = 0;
    this.reached.push(state);
  }

  private rememberRunTo(last: number): void {
    const { items } = this.table;
    for (let state = last; state !== ABSENT; state = items[state + PARENT]!)
      items[state + MARK] = RECOVERS;
  }

  /** Returns a successor that is new to this search and leaves it in the model's row, or `ABSENT`. */
  private nextSuccessorOf(state: number): number {
    const { model, table, source } = this;
    const { row, lists, views } = model;
    const upNodes = model.upNodes[this.downSet]!;
    const nodeCount = upNodes.length;
    table.copyInto(source, state);
    table.copyInto(row, state);
    let position = table.items[state + POSITION]!;
    for (let list = table.items[state + LIST]!; list < 2 * nodeCount; list++) {
      const offset =
        list < nodeCount
          ? model.listOf(source[upNodes[list]!]!, PROMPT)
          : model.listOf(source[upNodes[list - nodeCount]!]!, WAITING);
      while (lists.items[offset + position] !== ABSENT) {
        views.applyMove(lists.items[offset + position++]!, row);
        if (areEqual(row, source)) continue;
        const next = table.idOf(row);
        if (table.items[next + MARK] !== this.searchNumber) {
          table.items[state + LIST] = list;
          table.items[state + POSITION] = position;
          return next;
        }
        table.copyInto(row, state);
      }
      position = 0;
    }
    table.items[state + LIST] = 2 * nodeCount;
    return ABSENT;
  }
}

function areEqual(row: Int32Array, other: Int32Array): boolean {
  for (let column = 0; column < row.length; column++)
    if (row[column] !== other[column]) return false;
  return true;
}

/** The memoised model in which a recovery runs: it has raised bounds, no faults and one goal. */

import { timersOf, withMarkedBounds } from '../../../../../model/nodes/calm-run.js';
import { withSpare, type Cluster } from '../../../../../model/nodes/cluster.js';
import type { ClusterState } from '../../../../../model/nodes/exchanges.js';
import { keepsOneCopy, type Inbox } from '../../../../../model/nodes/network.js';
import {
  downSetsOf,
  goalWithDown,
  losesInbox,
  spareOf,
} from '../../../../../model/nodes/recovery.js';
import type { RecoverableProperty } from '../../../../../model/protocol.js';
import { ABSENT, IntList } from '../../tables.js';
import { DUPLICATE, idOf, RECEIVE, STEP, tagOf } from '../causes.js';
import { EMPTY_INBOX } from '../inboxes.js';
import { MoveCheck } from '../symmetry/move-check.js';
import { PropertyCheck } from '../symmetry/property-check.js';
import { ViewColumns } from '../symmetry/view-columns.js';
import { ViewFields } from '../view-fields.js';
import { CAUSE, INBOX, LOCAL, MOVES, OWNER, Views } from '../views.js';
import { ImagesWithDown, MemoisedGoal, type DownSets } from './down-column.js';

/** The kinds of move. Deliveries are prompt. With `everyRun` only timers wait, and otherwise all steps. */
export const PROMPT = 0;
export const WAITING = 1;

export class SpareModel {
  /** The current state: a view for each node, the number of crashes, and an index in `downSets`. */
  readonly row: Int32Array;
  readonly nodeCount: number;
  /** Largest first. */
  readonly downSets: DownSets;
  /** For each of those sets, the other nodes. */
  readonly upNodes: readonly (readonly number[])[];
  /** Never reduced: a message that is dead within the bounds may be needed beyond them. */
  readonly views: Views;
  readonly fields: ViewFields | undefined;
  /** Lists of moves, each followed by `ABSENT`. */
  readonly lists = new IntList();
  private readonly listOffsets = new ViewColumns(2);
  /** For each view of the main search, the views in which its recovery starts, with and without messages. */
  private readonly startViews = new ViewColumns(2);
  readonly cluster: Cluster;
  private readonly timers: readonly string[] | undefined;
  private readonly goal: MemoisedGoal;
  private readonly symmetry:
    | { readonly moves: MoveCheck; readonly goal: PropertyCheck }
    | undefined;

  constructor(
    cluster: Cluster,
    property: RecoverableProperty<ClusterState>,
    private readonly mainViews: Views,
    verifiesSymmetry: boolean,
    watchesFields = false,
  ) {
    const raised = withSpare(cluster, spareOf(cluster, property));
    const isCalm = property.everyRun !== undefined;
    this.timers = isCalm ? timersOf(cluster, property) : undefined;
    this.cluster = isCalm ? withMarkedBounds(raised) : raised;
    this.nodeCount = cluster.nodes.length;
    this.downSets = downSetsOf(cluster, property).sort((left, right) => right.length - left.length);
    this.upNodes = this.downSets.map((down) =>
      cluster.nodes.flatMap(({ name }, node) => (down.includes(name) ? [] : [node])),
    );
    this.row = new Int32Array(this.nodeCount + 2);
    this.views = new Views(this.cluster, isCalm, false);
    const { views, downSets, row: candidate } = this;
    const goals = downSets.map((down) => goalWithDown(property, down));
    this.fields = watchesFields ? new ViewFields(this.cluster, goals, views) : undefined;
    this.goal = new MemoisedGoal(this.cluster, goals, downSets, views, candidate, this.fields);
    if (!verifiesSymmetry) return;
    const source = candidate.slice();
    const images = new ImagesWithDown(this.cluster, views, downSets);
    const moves = new MoveCheck(this.cluster, views, images, false);
    const goal = new PropertyCheck([property], this.goal, { source, candidate }, images, moves);
    this.symmetry = { moves, goal };
  }

  get bytes(): number {
    const parts = [this.views, this.goal, this.listOffsets, this.startViews];
    return parts.reduce((sum, { bytes }) => sum + bytes, this.lists.items.byteLength);
  }

  /** Writes into `row` a state of the main search, perhaps without the messages that can be lost. */
  writeStart(row: Int32Array, mainRow: Int32Array, losesMessages: boolean): void {
    const { nodeCount, startViews } = this;
    for (let node = 0; node < nodeCount; node++) {
      const known = startViews.get(mainRow[node]!, losesMessages ? 1 : 0);
      row[node] =
        known === ABSENT ? this.learnStartView(node, mainRow[node]!, losesMessages) : known;
    }
    row[nodeCount] = mainRow[nodeCount]!;
  }

  /** The same for a whole state, so the result depends on no table of the main search. */
  writeStartOfState(
    row: Int32Array,
    { nodes, inboxes, crashes }: ClusterState,
    losesMessages: boolean,
  ): void {
    for (const [node, { group, name }] of this.cluster.nodes.entries())
      row[node] = this.startViewOf(node, nodes[group]![name], () => inboxes[name]!, losesMessages);
    row[this.nodeCount] = crashes;
  }

  isAtGoal(): boolean {
    if (!this.goal.holds(0, ABSENT)) return false;
    this.symmetry?.goal.verify(0, ABSENT);
    return true;
  }

  /** Returns the offset in `lists` of the view's moves of one kind. */
  listOf(view: number, kind: typeof PROMPT | typeof WAITING): number {
    const known = this.listOffsets.get(view, kind);
    return known === ABSENT ? this.learnList(view, kind) : known;
  }

  private learnList(view: number, kind: typeof PROMPT | typeof WAITING): number {
    const { views, lists } = this;
    // One recovery stands for all its renamings, and the main search verifies none beyond its bounds.
    this.symmetry?.moves.verify(view, MOVES);
    const offset = lists.length;
    for (const move of views.movesOf(view, MOVES))
      if (this.kindOf(view, views.moves.items[move + CAUSE]!) === kind) lists.push(move);
    lists.push(ABSENT);
    this.listOffsets.set(view, kind, offset);
    return offset;
  }

  /** Returns undefined for a fault. */
  private kindOf(view: number, cause: number): typeof PROMPT | typeof WAITING | undefined {
    const { cluster, timers } = this;
    if (tagOf(cause) === STEP) {
      const { steps = {} } = cluster.nodes[this.views.table.items[view + OWNER]!]!;
      return (timers?.includes(Object.keys(steps)[idOf(cause)]!) ?? true) ? WAITING : PROMPT;
    }
    // If the network merges equal messages, only a duplicate can deliver the second of them. Among
    // all runs, however, some would duplicate for ever.
    const mayDuplicate = timers === undefined && keepsOneCopy(cluster.network);
    return tagOf(cause) === RECEIVE || (tagOf(cause) === DUPLICATE && mayDuplicate)
      ? PROMPT
      : undefined;
  }

  private learnStartView(node: number, mainView: number, losesMessages: boolean): number {
    const { mainViews } = this;
    const { items } = mainViews.table;
    const local = mainViews.locals[node]!.values[items[mainView + LOCAL]!];
    const readInbox = (): Inbox => mainViews.inboxes.valueOf(items[mainView + INBOX]!);
    const view = this.startViewOf(node, local, readInbox, losesMessages);
    this.startViews.set(mainView, losesMessages ? 1 : 0, view);
    return view;
  }

  private startViewOf(
    node: number,
    local: unknown,
    readInbox: () => Inbox,
    losesMessages: boolean,
  ): number {
    const { cluster, views } = this;
    let view = views.viewOf(node, views.locals[node]!.idOf(local), EMPTY_INBOX);
    if (!losesMessages || !losesInbox(cluster, cluster.nodes[node]!))
      for (const envelope of readInbox())
        view = views.viewAfterSending(node, view, views.inboxes.envelopes.idOf(envelope));
    return view;
  }
}

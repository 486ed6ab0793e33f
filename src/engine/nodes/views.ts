/**
 * Memoises the steps of nodes. A *view* is one node with a local state and an inbox, which is all
 * that its handlers can read. A *move* is one step from a view. Both are rows of integer tables.
 */
import type { Cluster } from '../../../model/nodes/cluster.js';
import { crashSteps, localSteps } from '../../../model/nodes/local-steps.js';
import type { LocalStep } from '../../../model/nodes/local-steps.js';
import { literalOf } from '../../../model/nodes/text.js';
import type { NodeAction } from '../../../model/nodes/types.js';
import { NodeTally } from '../coverage/node-tally.js';
import { hashOfPair } from '../general/fingerprint.js';
import { quoteState } from '../general/plain-data.js';
import { notDeterministic } from '../general/properties.js';
import { ABSENT, IntList, PairMap } from './tables.js';
import { InboxIds, ValueIds } from './values.js';

/** The columns of a view. A view's id is its offset in `Views.table`. */
export const HASH_LOW = 0;
export const HASH_HIGH = 1;
export const LOCAL = 2;
export const INBOX = 3;
/** The offset in `Views.moves` of the view's list of ordinary moves; `ABSENT` until first needed. */
export const MOVES = 4;
/** The same for the list of crashes. */
export const CRASHES = 5;
/** The number of ordinary moves, and the union of their `CONFLICTS`. */
export const MOVE_COUNT = 6;
export const ALL_CONFLICTS = 7;
/** For coverage: the number of expanded states with this view, and of those that allow a crash. */
export const EXPANSIONS = 8;
export const CRASH_EXPANSIONS = 9;
/** The view's node. */
export const OWNER = 10;
export const VIEW_WIDTH = 11;

/**
 * The columns of a move. A move's id is its offset in `Views.moves`, and `ABSENT` ends a list of
 * moves. The columns are followed by a receiver and an envelope id for each message sent.
 */
export const MOVE_END = 0;
export const NODE = 1;
export const TARGET = 2;
export const IS_CRASH = 3;
/** The `nodeBit` of every receiver, and of the node itself if the move keeps its view. */
export const CONFLICTS = 4;
/** The move's row in `Views.tally`. */
export const COVERAGE_ROW = 5;
export const SENDS = 6;

/** Nodes share a bit if there are more than 32, so a set bit means only "possibly this node". */
export const nodeBit = (node: number): number => 1 << (node & 31);

/** Handlers run twice on this many first views, and then on one view in this many. */
const DETERMINISM_SAMPLE_INTERVAL = 128;

export class Views {
  readonly table = new IntList();
  readonly moves = new IntList();
  /** Each node numbers its own local states, because read-tree.ts is faster on small ids. */
  readonly locals: ValueIds<unknown>[];
  readonly inboxes: InboxIds;
  readonly tally: NodeTally;
  /** The action of each move. Only step invariants read actions, so they are kept on request. */
  readonly actions = new Map<number, NodeAction<unknown>>();
  /** For each node, the view of a local state and an inbox. */
  private readonly viewIds: PairMap[];
  /** The view that results from adding an envelope to a view's inbox. */
  private readonly deliveries = new PairMap();
  private learnedCount = 0;

  constructor(
    private readonly cluster: Cluster,
    private readonly keepsActions: boolean,
  ) {
    this.inboxes = new InboxIds(cluster.network);
    this.tally = new NodeTally(cluster);
    this.locals = cluster.nodes.map(() => new ValueIds());
    this.viewIds = cluster.nodes.map(() => new PairMap());
  }

  get bytes(): number {
    const listBytes = this.table.items.byteLength + this.moves.items.byteLength;
    return this.viewIds.reduce((sum, ids) => sum + ids.bytes, listBytes + this.deliveries.bytes);
  }

  initialView(node: number): number {
    const local = this.locals[node]!.idOf(this.cluster.nodes[node]!.initial);
    return this.viewOf(node, local, this.inboxes.idOf([]));
  }

  viewAfterSending(node: number, view: number, envelope: number): number {
    const known = this.deliveries.get(view, envelope);
    return known === ABSENT ? this.learnDelivery(node, view, envelope) : known;
  }

  /** Runs the node's handlers, and returns the offset of the resulting list of moves. */
  learnMoves(node: number, view: number, list: typeof MOVES | typeof CRASHES): number {
    const definition = this.cluster.nodes[node]!;
    const localId = this.table.items[view + LOCAL]!;
    const inboxId = this.table.items[view + INBOX]!;
    const locals = this.locals[node]!;
    const local = locals.values[localId];
    const inbox = this.inboxes.values[inboxId]!;
    const culprit = `A handler of ${definition.name}`;
    const runHandlers = (): LocalStep[] => {
      const result =
        list === MOVES
          ? localSteps(this.cluster, definition, local, inbox)
          : crashSteps(definition, local, inbox);
      locals.assertIntact(localId, culprit);
      this.inboxes.assertIntact(inboxId, culprit);
      return result;
    };
    const steps = runHandlers();
    if (
      this.learnedCount++ % DETERMINISM_SAMPLE_INTERVAL === 0 ||
      this.learnedCount < DETERMINISM_SAMPLE_INTERVAL
    ) {
      if (literalOf(steps) !== literalOf(runHandlers()))
        throw notDeterministic(`${culprit} gave different results for ${quoteState(local)}`);
    }

    const firstMove = this.moves.length;
    for (const step of steps) {
      const nextLocal = step.local === local ? localId : locals.idOf(step.local);
      const nextInbox = step.inbox === inbox ? inboxId : this.inboxes.idOf(step.inbox);
      const move = this.addMove(node, view, this.viewOf(node, nextLocal, nextInbox), step);
      if (list === CRASHES) continue;
      this.table.items[view + MOVE_COUNT]!++;
      this.table.items[view + ALL_CONFLICTS]! |= this.moves.items[move + CONFLICTS]!;
    }
    this.moves.push(ABSENT);
    return (this.table.items[view + list] = firstMove);
  }

  private addMove(node: number, view: number, target: number, { action }: LocalStep): number {
    const move = this.moves.length;
    if (this.keepsActions) this.actions.set(move, action);
    this.moves.push(
      ABSENT,
      node,
      target,
      action.kind === 'crash' ? 1 : 0,
      target === view ? nodeBit(node) : 0,
      this.tally.rowIdOf(node, action),
    );
    for (const { to, message } of action.sent) {
      const envelope = this.inboxes.envelopeIdOf({ from: action.node, message });
      for (const name of to) {
        const receiver = this.cluster.indexByName.get(name)!;
        this.moves.push(receiver, envelope);
        this.moves.items[move + CONFLICTS]! |= nodeBit(receiver);
      }
    }
    this.moves.items[move + MOVE_END] = this.moves.length;
    return move;
  }

  private learnDelivery(node: number, view: number, envelope: number): number {
    const { items } = this.table;
    const inbox = this.inboxes.idAfterSending(items[view + INBOX]!, envelope);
    return this.deliveries.add(view, envelope, this.viewOf(node, items[view + LOCAL]!, inbox));
  }

  private viewOf(node: number, local: number, inbox: number): number {
    const ids = this.viewIds[node]!;
    const known = ids.get(local, inbox);
    if (known !== ABSENT) return known;
    const view = this.table.length;
    // Threads number views differently, so the hash must not depend on any id.
    const content = hashOfPair(this.locals[node]!.hashes[local]!, this.inboxes.hashes[inbox]!);
    const { low, high } = hashOfPair({ low: node, high: 0 }, content);
    this.table.push(low, high, local, inbox, ABSENT, ABSENT, 0, 0, 0, 0, node);
    return ids.add(local, inbox, view);
  }
}

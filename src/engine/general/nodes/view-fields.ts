/**
 * Shows a `FieldWatch` the states of a memoised search, so that it can find reads of missing fields.
 * It takes them from the search's tables, which hold each local state and message only once.
 */

import type { Cluster } from '../../../../model/nodes/cluster.js';
import type { ClusterState } from '../../../../model/nodes/exchanges.js';
import type { Inbox } from '../../../../model/nodes/network.js';
import type { NodeAction } from '../../../../model/nodes/types.js';
import type { ProtocolProperty } from '../../../../model/protocol.js';
import { FieldWatch } from '../fields/field-watch.js';
import type { FieldUse } from '../fields/missing-fields.js';
import { ABSENT } from '../tables.js';
import { type Views, CRASHES, INBOX, LOCAL, MOVES, OWNER, TARGET, VIEW_WIDTH } from './views.js';

export class ViewFields {
  private readonly watch: FieldWatch<ClusterState, NodeAction<unknown>>;
  private readonly notedLocals: number[];
  private notedEnvelopes = 0;

  constructor(
    private readonly cluster: Cluster,
    private readonly properties: readonly ProtocolProperty<ClusterState, NodeAction<unknown>>[],
    private readonly views: Views,
  ) {
    this.watch = new FieldWatch(properties, cluster);
    this.notedLocals = cluster.nodes.map(() => 0);
  }

  noteEvaluation(index: number, source: Int32Array, candidate: Int32Array, move: number): void {
    this.noteNewValues();
    if (!this.watch.takeTurn(index)) return;
    const next = this.views.stateOf(candidate);
    const before = this.properties[index]!.kind === 'step' ? this.views.stateOf(source) : next;
    this.watch.watchProperty(index, before, { action: this.views.actions.get(move)!, next });
  }

  /**
   * Returns the fields that this search has seen in states, and those that the model has read.
   * A search for recovery makes no crashes, so it learns from `main` which fields a restart drops.
   */
  collectFieldUse(main: ViewFields): FieldUse {
    this.noteNewValues();
    if (this.cluster.maxCrashes > 0) {
      main.noteRestartsIn(this.watch);
      this.watchHandlers();
    }
    return this.watch.use();
  }

  private noteNewValues(): void {
    const { watch, views, notedLocals } = this;
    for (let node = 0; node < notedLocals.length; node++) {
      const { values } = views.locals[node]!;
      while (notedLocals[node]! < values.length)
        watch.locals[node]!.note(values[notedLocals[node]!++]);
    }
    const { values } = views.inboxes.envelopes;
    while (this.notedEnvelopes < values.length)
      watch.message.note(values[this.notedEnvelopes++]!.message);
  }

  private noteRestartsIn(watch: ViewFields['watch']): void {
    const { views } = this;
    const { items, length } = views.table;
    const restarted = views.locals.map(() => new Set<number>());
    for (let view = 0; view < length; view += VIEW_WIDTH) {
      const node = items[view + OWNER]!;
      if (items[view + CRASHES] === ABSENT || restarted[node]!.has(items[view + LOCAL]!)) continue;
      restarted[node]!.add(items[view + LOCAL]!);
      for (const move of views.movesOf(view, CRASHES)) {
        const target = views.moves.items[move + TARGET]!;
        watch.noteRestart(node, this.localOf(view), this.localOf(target));
      }
    }
  }

  /** Watches the handlers in each local state that lacks a field which a restart drops. */
  private watchHandlers(): void {
    const { views, watch } = this;
    const { items, length } = views.table;
    const lacksField = views.locals.map(({ values }, node) =>
      values.map((local) => watch.lacksDroppedField(node, local)),
    );
    for (let view = 0; view < length; view += VIEW_WIDTH) {
      const node = items[view + OWNER]!;
      if (items[view + MOVES] !== ABSENT && lacksField[node]![items[view + LOCAL]!]!)
        watch.watchHandlers(node, this.localOf(view), () => [
          ...this.inboxOf(view),
          ...this.droppedFrom(view),
        ]);
      if (views.deadMessages === undefined || items[view + CRASHES] === ABSENT) continue;
      // The messages that were dropped before a crash would have survived it.
      for (const move of views.movesOf(view, CRASHES)) {
        const target = views.moves.items[move + TARGET]!;
        if (
          views.deadMessages.dropped[node]!.size > 0 &&
          lacksField[node]![items[target + LOCAL]!]!
        )
          watch.watchHandlers(node, this.localOf(target), () => this.droppedFrom(view));
      }
    }
  }

  private localOf(view: number): unknown {
    const { table, locals } = this.views;
    return locals[table.items[view + OWNER]!]!.values[table.items[view + LOCAL]!];
  }

  private inboxOf(view: number): Inbox {
    return this.views.inboxes.valueOf(this.views.table.items[view + INBOX]!);
  }

  /**
   * Returns the messages that the search has discarded as having no effect on the view's node.
   * One may have had no effect only because its handler read a missing field.
   */
  private droppedFrom(view: number): Inbox {
    const { table, inboxes, deadMessages } = this.views;
    const ids = deadMessages?.droppedIn(table.items[view + OWNER]!, table.items[view + LOCAL]!);
    return (ids ?? []).map((id) => inboxes.envelopes.values[id]!);
  }
}

/**
 * Takes *send-only* moves at once. On the persistent network, such a move changes no local state and
 * takes no move away, as long as nothing reads the inboxes that it sends to.
 * conformance/self-tests/reduction/eager-sends.test.ts compares the result with the unreduced search.
 */

import type { Cluster } from '../../../../../model/nodes/cluster.js';
import { isFatal } from '../../model-error.js';
import { ABSENT, IntList } from '../../tables.js';
import type { NumberedEffect } from '../effects.js';
import { ViewColumns } from '../symmetry/view-columns.js';
import { INBOX, LOCAL, type Views } from '../views.js';
import type { DeadMessages } from './dead-messages.js';

/** A move that sets off more messages than this is taken to start an endless chain of replies. */
const MAX_MESSAGES_PER_MOVE = 256;

/** So is a longer chain than this, because each reply may be a multiple of the last in size. */
const MAX_HOPS = 8;

const EMPTY_LIST = 0;

export class EagerSends {
  /** True once the search must take send-only moves like any others. */
  hasGivenUp = false;
  /** False until the search meets a send-only move, so that other models pay nothing per move. */
  private isActive = false;
  /** Lists of a receiver and an envelope for each message, each followed by `ABSENT`. */
  private readonly lists = new IntList();
  private readonly listOffsets = new ViewColumns(1);
  /** By node and local state, the effects of the steps that do not read the inbox. */
  private readonly stepEffects: (readonly NumberedEffect[] | undefined)[][];
  /** The row at the start of the latest hop, and those of its views that were new then. */
  private readonly hopStart: Int32Array;
  private readonly senders: Int32Array;

  constructor(
    private readonly cluster: Cluster,
    private readonly views: Views,
    private readonly deadMessages: DeadMessages,
  ) {
    this.lists.push(ABSENT);
    this.stepEffects = cluster.nodes.map(() => []);
    this.hopStart = new Int32Array(cluster.nodes.length);
    this.senders = new Int32Array(cluster.nodes.length);
  }

  get bytes(): number {
    return this.lists.items.byteLength + this.listOffsets.bytes;
  }

  /** True if a move that keeps its local state may send to these nodes at once. */
  allows(receivers: readonly number[]): boolean {
    return (
      !this.hasGivenUp &&
      receivers.length > 0 &&
      !receivers.some((node) => this.deadMessages.keepsInbox[node]!)
    );
  }

  /** The first send-only move refutes the pass, because the runs so far could not be replayed. */
  noteExpansion(node: number, view: number): void {
    if (!this.isActive && this.learnList(node, view) !== EMPTY_LIST)
      this.isActive = this.deadMessages.isRefuted = true;
  }

  /**
   * Adds to a row of views all that its nodes can send, and returns true if any of it was new.
   * `closed` is a row that has nothing to add, so the views that both share are skipped.
   */
  close(row: Int32Array, closed?: Int32Array): boolean {
    if (!this.isActive) return false;
    const { views, hopStart, senders } = this;
    let messageCount = 0;
    for (let hop = 1; ; hop++) {
      const earlierCount = messageCount;
      const done = hop === 1 ? closed : hopStart;
      for (let node = 0; node < senders.length; node++) {
        senders[node] = row[node] === done?.[node] ? ABSENT : row[node]!;
        hopStart[node] = row[node]!;
      }
      for (let node = 0; node < senders.length; node++) {
        const view = senders[node]!;
        if (view === ABSENT) continue;
        let send = this.listOffsets.get(view, 0);
        if (send === ABSENT) send = this.learnList(node, view);
        for (const { items } = this.lists; items[send] !== ABSENT; send += 2) {
          const receiver = items[send]!;
          const next = views.viewAfterSending(receiver, row[receiver]!, items[send + 1]!);
          if (next === row[receiver]) continue;
          if (++messageCount > MAX_MESSAGES_PER_MOVE || hop > MAX_HOPS) this.abort();
          row[receiver] = next;
        }
      }
      if (messageCount === earlierCount) return messageCount > 0;
    }
  }

  private learnList(node: number, view: number): number {
    const { lists, views } = this;
    const local = views.table.items[view + LOCAL]!;
    const start = lists.length;
    const add = (effects: readonly NumberedEffect[]): void => {
      for (const { local: next, sends } of effects) {
        if (next !== local || !this.allows(sends.map(({ receiver }) => receiver))) continue;
        for (const { receiver, envelope } of sends) {
          this.deadMessages.hasEagerMessages[receiver] = true;
          lists.push(receiver, envelope);
        }
      }
    };
    try {
      add((this.stepEffects[node]![local] ??= this.effectsOfSteps(node, local)));
      if (this.cluster.nodes[node]!.receive !== undefined)
        for (const envelope of views.inboxes.envelopeIdsOf(views.table.items[view + INBOX]!))
          add(views.calls.receive(node, local, envelope));
    } catch (error) {
      if (isFatal(error)) throw error;
      // The search meets the exception again with a run to it, unless a violation comes first.
      this.abort();
    }
    const offset = lists.length === start ? EMPTY_LIST : start;
    if (offset !== EMPTY_LIST) lists.push(ABSENT);
    this.listOffsets.set(view, 0, offset);
    return offset;
  }

  private effectsOfSteps(node: number, local: number): NumberedEffect[] {
    return Object.keys(this.cluster.nodes[node]!.steps ?? {}).flatMap(
      (name) => this.views.calls.stepWithoutInbox(node, name, local) ?? [],
    );
  }

  /** Returns true if the search must start afresh, because something has been sent at once. */
  giveUp(): boolean {
    const { deadMessages } = this;
    this.hasGivenUp = true;
    if (!deadMessages.hasEagerMessages.includes(true)) return false;
    deadMessages.hasMisledModel = deadMessages.isRefuted = true;
    return true;
  }

  private abort(): void {
    if (this.giveUp()) throw new Error('The search restarts, and no longer sends at once.');
  }
}

/** Records what the sets run of a model, for the warnings about idle handlers and missing fields. */

import type { Cluster } from '../../../../../model/nodes/cluster.js';
import type { ClusterState } from '../../../../../model/nodes/exchanges.js';
import { typeNameOf } from '../../../../../model/nodes/text.js';
import type { NodeAction } from '../../../../../model/nodes/types.js';
import type { Coverage } from '../../coverage/coverage.js';
import { NodeTally } from '../../coverage/node-tally.js';
import { FieldWatch } from '../../fields/field-watch.js';
import type { FieldUse } from '../../fields/missing-fields.js';
import { visitPaced } from '../../pacer.js';
import { stepTo } from '../../properties.js';
import type { NumberedEffect } from '../effects.js';
import type { ClusterProperty } from '../properties.js';
import type { DeadMessages } from '../reduction/dead-messages.js';
import type { Views } from '../views.js';

/** What has happened to one local state. */
interface LocalUsage {
  readonly received: Set<number>;
  readonly readInboxes: number[];
  restarted?: number;
}

export class ModelUsage {
  private readonly tally: NodeTally;
  private readonly watch: FieldWatch<ClusterState, NodeAction<unknown>> | undefined;
  private readonly usages: Map<number, LocalUsage>[];
  private readonly notedLocals: number[];
  private notedEnvelopes = 0;

  /** Without `watchedProperties`, it does not look for missing fields. */
  constructor(
    cluster: Cluster,
    private readonly memo: Pick<Views, 'locals' | 'inboxes'>,
    watchedProperties: readonly ClusterProperty[] | undefined,
  ) {
    this.tally = new NodeTally(cluster);
    this.watch = watchedProperties && new FieldWatch(watchedProperties, cluster);
    this.usages = cluster.nodes.map(() => new Map<number, LocalUsage>());
    this.notedLocals = cluster.nodes.map(() => 0);
  }

  noteStep(node: number, local: number, name: string, effects: readonly NumberedEffect[]): void {
    this.usageOf(node, local);
    this.count(this.tally.idOf(node, 'step', name), node, local, effects);
  }

  noteDelivery(
    node: number,
    local: number,
    envelope: number,
    effects: readonly NumberedEffect[],
  ): void {
    const { received } = this.usageOf(node, local);
    if (received.has(envelope)) return;
    received.add(envelope);
    this.count(this.rowOf(node, 'receive', envelope), node, local, effects);
  }

  noteRestart(node: number, local: number, effect: NumberedEffect): void {
    this.usageOf(node, local).restarted = effect.local;
    this.count(this.tally.idOf(node, 'restart'), node, local, [effect]);
  }

  noteLoss(node: number, envelope: number): void {
    this.tally.count(this.rowOf(node, 'lose', envelope), true, 1);
  }

  /** Gives the message a row, even if it is never delivered. */
  noteSend(receiver: number, envelope: number): void {
    this.rowOf(receiver, 'receive', envelope);
  }

  noteInboxRead(node: number, local: number, inbox: number): void {
    this.usageOf(node, local).readInboxes.push(inbox);
  }

  noteEvaluation(propertyIndex: number, makeState: () => ClusterState): void {
    if (this.updatedWatch()?.takeTurn(propertyIndex) !== true) return;
    const state = makeState();
    this.watch!.watchProperty(propertyIndex, state, stepTo(state));
  }

  /** The counts tell only whether a handler ran and had an effect. Yields every few milliseconds. */
  *coverage(): Generator<undefined, Coverage> {
    const { locals, inboxes } = this.memo;
    for (const [node, usages] of this.usages.entries()) {
      const used = new Uint8Array(inboxes.envelopes.values.length);
      const isUsed = (envelope: number): boolean => used[envelope] === 1;
      for (const [local, { readInboxes }] of usages)
        yield* visitPaced(readInboxes, (inbox) => {
          if (inboxes.everyEnvelope(inbox, isUsed)) return;
          if (this.tally.noteInbox(node, locals[node]!.values[local], inboxes.valueOf(inbox)))
            for (const envelope of inboxes.envelopeIdsOf(inbox)) used[envelope] = 1;
        });
    }
    return this.tally.rows;
  }

  fieldUses(deadMessages: DeadMessages): FieldUse[] {
    const watch = this.updatedWatch();
    if (watch === undefined) return [];
    const { locals, inboxes } = this.memo;
    for (const [node, { values }] of locals.entries())
      for (const [local, { restarted }] of this.usages[node]!)
        if (restarted !== undefined) watch.noteRestart(node, values[local], values[restarted]);
    for (const [node, { values }] of locals.entries()) {
      const watchHandlers = (local: number, envelopeIds: () => readonly number[]): void => {
        if (!watch.lacksDroppedField(node, values[local])) return;
        const readInbox = () => envelopeIds().map((id) => inboxes.envelopes.values[id]!);
        watch.watchHandlers(node, values[local], readInbox);
      };
      for (const local of values.keys()) {
        const { received = [], readInboxes = [], restarted } = this.usages[node]!.get(local) ?? {};
        // A message may be dead just because its handler misses a field, also after a restart.
        const dropped = deadMessages.droppedIn(node, local);
        if (this.usages[node]!.has(local)) watchHandlers(local, () => []);
        for (const id of [...received, ...dropped]) watchHandlers(local, () => [id]);
        if (watch.lacksDroppedField(node, values[local]))
          for (const inbox of readInboxes) watchHandlers(local, () => inboxes.envelopeIdsOf(inbox));
        if (restarted !== undefined) for (const id of dropped) watchHandlers(restarted, () => [id]);
      }
    }
    return [watch.use()];
  }

  private updatedWatch(): ModelUsage['watch'] {
    const { watch, memo, notedLocals } = this;
    if (watch === undefined) return undefined;
    for (let node = 0; node < notedLocals.length; node++) {
      const { values } = memo.locals[node]!;
      while (notedLocals[node]! < values.length)
        watch.locals[node]!.note(values[notedLocals[node]!++]);
    }
    const { values } = memo.inboxes.envelopes;
    while (this.notedEnvelopes < values.length)
      watch.message.note(values[this.notedEnvelopes++]!.message);
    return watch;
  }

  private usageOf(node: number, local: number): LocalUsage {
    const usages = this.usages[node]!;
    if (!usages.has(local)) usages.set(local, { received: new Set(), readInboxes: [] });
    return usages.get(local)!;
  }

  private rowOf(node: number, kind: 'receive' | 'lose', envelope: number): number {
    const { message } = this.memo.inboxes.envelopes.values[envelope]!;
    return this.tally.idOf(node, kind, typeNameOf(message));
  }

  private count(
    row: number,
    node: number,
    before: number,
    effects: readonly NumberedEffect[],
  ): void {
    for (const { local, sends } of effects)
      this.tally.count(
        row,
        sends.length > 0 || !this.memo.locals[node]!.areEqual(local, before),
        1,
      );
  }
}

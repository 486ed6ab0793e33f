/** Feeds a `FieldWatch` from a frontier that holds the states themselves. */

import type { ClusterState } from '../../../../model/nodes/exchanges.js';
import { clusterBehind } from '../../../../model/nodes/node-protocol.js';
import type { NodeAction } from '../../../../model/nodes/types.js';
import type { Protocol, ProtocolStep } from '../../../../model/protocol.js';
import { FieldWatch } from './field-watch.js';

export class StateFields<S, A> {
  readonly watch: FieldWatch<S, A>;
  /** The latest source, which shares most of its parts with its successors. */
  private base: S | undefined;
  private latestState: S | undefined;

  constructor(private readonly protocol: Protocol<S, A>) {
    this.watch = new FieldWatch(protocol.properties, clusterBehind(protocol));
  }

  noteState(state: S): void {
    if (state !== this.latestState) this.watch.state.note(state, this.base);
    this.latestState = state;
  }

  noteEvaluation(propertyIndex: number, source: S, step: ProtocolStep<S, A>): void {
    const { watch } = this;
    if (this.protocol.properties[propertyIndex]!.kind === 'step') watch.action.note(step.action);
    else this.noteState(step.next);
    if (!watch.takeTurn(propertyIndex)) return;
    this.noteState(step.next);
    watch.watchProperty(propertyIndex, source, step);
  }

  /** The source must have been noted. */
  noteExpansion(source: S, steps: readonly ProtocolStep<S, A>[]): void {
    this.base = source;
    const { watch } = this;
    const { cluster } = watch;
    if (cluster === undefined || cluster.maxCrashes === 0) return;
    const { nodes, inboxes } = source as ClusterState;
    for (const step of steps) {
      const { kind, node: name } = step.action as NodeAction<unknown>;
      if (kind !== 'crash') continue;
      const node = cluster.indexByName.get(name)!;
      const { group } = cluster.nodes[node]!;
      watch.noteRestart(node, nodes[group]![name], (step.next as ClusterState).nodes[group]![name]);
    }
    for (const [node, { name, group }] of cluster.nodes.entries()) {
      const local = nodes[group]![name];
      if (watch.lacksDroppedField(node, local))
        watch.watchHandlers(node, local, () => inboxes[name]!);
    }
  }
}

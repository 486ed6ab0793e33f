/** Keeps the last moves of the merged order, to show how a mismatch or violation came about. */

import type { Cluster, ClusterNode } from '../../../model/nodes/cluster.js';
import type { ClusterState } from '../../../model/nodes/exchanges.js';
import { stateAfter } from '../../../model/nodes/node-protocol.js';
import type { NodeAction, NodeNetwork } from '../../../model/nodes/types.js';
import { isSameJson } from '../../base/objects.js';
import type { Move } from './candidates.js';
import { Queue } from './queue.js';
import type { ModelCheckResult } from './types.js';

const MAX_SHOWN_STEPS = 200;

/** Where the network duplicates, a copy may always follow, so every delivery leaves one behind. */
export function actionOf(
  network: NodeNetwork,
  { kind, name, event, sent }: Move,
): NodeAction<unknown> {
  const { node, data } = event;
  if (kind === 'crash') return { kind, node, sent };
  if (kind === 'step' || data.from === undefined)
    return { kind: 'step', node, name: name ?? '(not checked)', sent };
  const delivery =
    network !== 'persistent' && network.duplication === true ? 'duplicate' : 'receive';
  return {
    kind: kind === 'lose' ? kind : delivery,
    node,
    from: data.from,
    message: data.message,
    sent,
  };
}

export class RecentRun {
  private readonly moves = new Queue<Move>();
  private readonly startStates = new Map<string, unknown>();
  private omittedSteps = 0;

  constructor(
    private readonly cluster: Cluster,
    private readonly initial: ClusterState,
  ) {}

  add(move: Move): void {
    this.moves.push(move);
    if (this.moves.size <= MAX_SHOWN_STEPS) return;
    const { event, local } = this.moves.take();
    if (local !== undefined) this.startStates.set(event.node, local);
    this.omittedSteps++;
  }

  /** The inboxes of the result hold only the messages that its own steps send. */
  toRun(): NonNullable<ModelCheckResult['run']> {
    const { cluster, omittedSteps } = this;
    const nodes = { ...this.initial.nodes };
    for (const [name, local] of this.startStates) {
      const { group } = this.nodeOf(name);
      nodes[group] = { ...nodes[group], [name]: local };
    }
    const start: ClusterState = { ...this.initial, nodes };
    const moves = this.moves.toArray();
    let state = start;
    const transitions = moves.map((move) => {
      const node = this.nodeOf(move.event.node);
      const action = actionOf(cluster.network, move);
      const { local = state.nodes[node.group]![node.name] } = move;
      let inbox = state.inboxes[node.name]!;
      if (
        cluster.network !== 'persistent' &&
        (action.kind === 'receive' || action.kind === 'lose')
      ) {
        const taken = inbox.find(
          ({ from, message }) => from === action.from && isSameJson(message, action.message),
        );
        inbox = inbox.filter((envelope) => envelope !== taken);
      }
      state = stateAfter(cluster, state, node, { action, local, inbox });
      return { action, next: state };
    });
    return { start, transitions, omittedSteps, events: moves.map(({ event }) => event) };
  }

  private nodeOf(name: string): ClusterNode {
    return this.cluster.nodes[this.cluster.indexByName.get(name)!]!;
  }
}

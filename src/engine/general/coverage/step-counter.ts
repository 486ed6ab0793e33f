/** Counts coverage one step at a time, for a frontier that holds the states themselves. */

import type { Cluster } from '../../../../model/nodes/cluster.js';
import type { ClusterState } from '../../../../model/nodes/exchanges.js';
import { clusterBehind } from '../../../../model/nodes/node-protocol.js';
import { literalOf, typeNameOf } from '../../../../model/nodes/text.js';
import type { NodeAction } from '../../../../model/nodes/types.js';
import type { Protocol, ProtocolStep } from '../../../../model/protocol.js';
import type { ProtocolRun } from '../types.js';
import { type Coverage, type CoverageRow, sumCoverage } from './coverage.js';
import { NodeTally } from './node-tally.js';

export interface StepCounter<S, A> {
  noteSource?(source: S): void;
  count(source: S, step: ProtocolStep<S, A>, changesState: boolean): void;
  coverage(): Coverage;
}

/** An action's text can quote a whole state, so the tables need bounds. */
const MAX_ACTION_NAMES = 1000;
const MAX_CACHED_TEXTS = 10_000;

class ActionCounter implements StepCounter<unknown, unknown> {
  private readonly rowsByName = new Map<string, CoverageRow>();
  private readonly rowsByText = new Map<string, CoverageRow>();

  count(_: unknown, { action }: ProtocolStep<unknown, unknown>, changesState: boolean): void {
    const text = typeof action === 'string' ? action : typeNameOf(action);
    let row = this.rowsByText.get(text);
    if (row === undefined) {
      row = this.rowNamed(typeof action === 'string' ? withoutArguments(text) : text);
      if (this.rowsByText.size < MAX_CACHED_TEXTS) this.rowsByText.set(text, row);
    }
    row.taken++;
    if (changesState) row.effective++;
  }

  coverage(): Coverage {
    return sumCoverage([[...this.rowsByName.values()]]);
  }

  private rowNamed(wanted: string): CoverageRow {
    const { rowsByName } = this;
    const name = rowsByName.has(wanted) || rowsByName.size < MAX_ACTION_NAMES ? wanted : '(other)';
    const row = rowsByName.get(name) ?? { kind: 'action', name, taken: 0, effective: 0 };
    rowsByName.set(name, row);
    return row;
  }
}

/** Turns `Vote(a1, 2)` into `Vote`, and `start ballot 2` into `start ballot #`. */
const withoutArguments = (text: string): string =>
  text.replace(/(?<=\w)\(.*\)$/s, '').replace(/\b\d+\b/g, '#');

class NodeStepCounter implements StepCounter<ClusterState, NodeAction<unknown>> {
  private readonly tally: NodeTally;

  constructor(private readonly cluster: Cluster) {
    this.tally = new NodeTally(cluster);
  }

  noteSource({ nodes, inboxes }: ClusterState): void {
    for (const [node, { name, group }] of this.cluster.nodes.entries())
      this.tally.noteInbox(node, nodes[group]![name], inboxes[name]!);
  }

  count(
    source: ClusterState,
    { action, next }: ProtocolStep<ClusterState, NodeAction<unknown>>,
    changesState: boolean,
  ): void {
    const node = this.cluster.indexByName.get(action.node)!;
    const { name, group } = this.cluster.nodes[node]!;
    const before = source.nodes[group]![name];
    const after = next.nodes[group]![name];
    const hasEffect =
      action.sent.some(({ to }) => to.length > 0) ||
      (changesState && before !== after && literalOf(before) !== literalOf(after));
    this.tally.count(this.tally.rowIdOf(node, action), hasEffect, 1);
  }

  coverage(): Coverage {
    return sumCoverage([this.tally.rows]);
  }
}

export function stepCounterFor<S, A>(protocol: Protocol<S, A>): StepCounter<S, A> {
  const cluster = clusterBehind(protocol);
  if (cluster === undefined) return new ActionCounter();
  return new NodeStepCounter(cluster) as StepCounter<unknown, unknown>;
}

/** Counts the steps that follow a stuck state in its counterexample, which the search did not take. */
export function coverageOfCalmRun<S, A>(
  protocol: Protocol<S, A>,
  run: ProtocolRun<S, A> | undefined,
): Coverage {
  if (run?.calm === undefined) return [];
  const counter = stepCounterFor(protocol);
  let source = run.transitions.at(-1)?.next ?? run.start;
  for (const step of run.calm.transitions as readonly ProtocolStep<S, A>[]) {
    counter.count(source, step, true);
    source = step.next;
  }
  return counter.coverage();
}

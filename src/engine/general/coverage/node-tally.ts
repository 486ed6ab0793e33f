/** The coverage rows of a node model. step-counter.ts and view-counter.ts count into them. */

import type { Cluster, ClusterNode } from '../../../../model/nodes/cluster.js';
import type { Inbox } from '../../../../model/nodes/network.js';
import { literalOf, typeNameOf } from '../../../../model/nodes/text.js';
import type { NodeAction } from '../../../../model/nodes/types.js';
import type { CoverageRow } from './coverage.js';

type Kind = Exclude<CoverageRow['kind'], 'action'>;
type RowIds = Record<Kind, Map<string | undefined, number>>;

export class NodeTally {
  readonly rows: CoverageRow[] = [];
  /** The nodes of a group share their entry. */
  private readonly idsByNode: RowIds[];

  constructor(private readonly cluster: Cluster) {
    const idsByGroup = cluster.groups.map((): RowIds => ({
      step: new Map(),
      receive: new Map(),
      lose: new Map(),
      restart: new Map(),
    }));
    this.idsByNode = cluster.nodes.map(({ group }) => idsByGroup[cluster.groups.indexOf(group)]!);
    for (const [node, { steps = {}, restart }] of cluster.nodes.entries()) {
      for (const name of Object.keys(steps)) this.idOf(node, 'step', name);
      if (restart !== undefined) this.idOf(node, 'restart');
    }
  }

  rowIdOf(node: number, action: NodeAction<unknown>): number {
    if (action.kind === 'step') return this.idOf(node, 'step', action.name);
    if (action.kind === 'crash') return this.idOf(node, 'restart');
    return this.idOf(node, action.kind === 'lose' ? 'lose' : 'receive', typeNameOf(action.message));
  }

  count(rowId: number, hasEffect: boolean, times: number): void {
    const row = this.rows[rowId]!;
    row.taken += times;
    if (hasEffect || row.kind === 'lose') row.effective += times;
  }

  /**
   * Gives each message a row, because an ignored message may cause no step at all. Returns true if all these
   * messages are known to have an effect, so that they need not be noted again.
   */
  noteInbox(node: number, local: unknown, inbox: Inbox): boolean {
    let areAllUsed = true;
    let previousName: string | undefined;
    for (const { message } of inbox) {
      const name = typeNameOf(message);
      if (name === previousName) continue;
      previousName = name;
      const row = this.rows[this.idOf(node, 'receive', name)]!;
      if (row.effective > 0 || row.readBySteps) continue;
      if (stepsDependOn(name, this.cluster.nodes[node]!, local, inbox)) row.readBySteps = true;
      else areAllUsed = false;
    }
    return areAllUsed;
  }

  /** Gives a row to a message that may be in no inbox, because the search dropped it. */
  noteDropped(node: number, message: unknown): void {
    this.idOf(node, 'receive', typeNameOf(message));
  }

  idOf(node: number, kind: Kind, name?: string): number {
    const ids = this.idsByNode[node]![kind];
    const known = ids.get(name);
    if (known !== undefined) return known;
    const { group } = this.cluster.nodes[node]!;
    ids.set(name, this.rows.length);
    this.rows.push({ kind, group, ...(name !== undefined && { name }), taken: 0, effective: 0 });
    return this.rows.length - 1;
  }
}

/** Returns true if a step of the node has another result without the messages of this type. */
function stepsDependOn(
  type: string,
  { name: self, steps = {}, bounds: { within, choose } }: ClusterNode,
  local: unknown,
  inbox: Inbox,
): boolean {
  return Object.values(steps).some((step) => {
    let others: Inbox | undefined;
    const context = {
      self,
      within,
      choose,
      get inbox(): Inbox {
        return (others ??= inbox.filter(({ message }) => typeNameOf(message) !== type));
      },
    };
    try {
      const result = step(local, context);
      return (
        others !== undefined &&
        literalOf(result) !== literalOf(step(local, { self, inbox, within, choose }))
      );
    } catch {
      // The smaller inbox may be unreachable, so the step is entitled to rely on the messages.
      return true;
    }
  });
}

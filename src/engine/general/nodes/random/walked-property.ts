/** Evaluates a property along random runs, but only if a group that it has read has changed. */
import type { Cluster } from '../../../../../model/nodes/cluster.js';
import type { ClusterState } from '../../../../../model/nodes/exchanges.js';
import type { NodeAction } from '../../../../../model/nodes/types.js';
import { evaluate } from '../../properties.js';
import { PLAIN, recordMaker, tryOnProxies } from '../lazy-records.js';
import type { ClusterProperty } from '../properties.js';
import type { CachedState } from './cached-state.js';

export class WalkedProperty {
  private plainness: number = PLAIN.groups;
  private readonly makeState: (state: CachedState, isPlain: boolean) => unknown;
  private readGroups: number[] = [];
  /** The latest evaluation, unless it may depend on an inbox or a step. */
  private latest: { readonly state: CachedState; readonly holds: boolean } | undefined;

  constructor(
    { groups }: Cluster,
    private readonly property: ClusterProperty,
  ) {
    const readerOf = (index: number) => (state: CachedState) => {
      this.readGroups.push(index);
      return state.readGroup(index);
    };
    const makeNodes = recordMaker(groups.map((group, index) => [group, readerOf(index)]));
    this.makeState = recordMaker<CachedState>([
      ['nodes', (state) => makeNodes(state, this.plainness >= PLAIN.nodes)],
      ['inboxes', (state) => state.readInboxes()],
      ['crashes', (state) => state.crashes],
    ]);
  }

  /** Returns the answer if it must be the same as last time. */
  lookUp({ groups, crashes }: CachedState): boolean | undefined {
    const { latest } = this;
    if (latest?.state.crashes !== crashes) return undefined;
    for (const index of this.readGroups)
      if (groups[index] !== latest.state.groups[index]) return undefined;
    return latest.holds;
  }

  evaluate(source: CachedState, action: NodeAction<unknown>, state: CachedState): boolean {
    const isOfStep = this.property.kind === 'step';
    const isPlain = this.plainness === PLAIN.everything;
    this.readGroups = [];
    const next = this.makeState(state, isPlain) as ClusterState;
    const before = isOfStep ? (this.makeState(source, isPlain) as ClusterState) : next;
    const evaluateOnce = (): boolean => evaluate(this.property, before, { action, next });
    const holds = isPlain ? evaluateOnce() : tryOnProxies(evaluateOnce);
    if (holds === undefined) {
      this.plainness++;
      return this.evaluate(source, action, state);
    }
    this.latest = isOfStep || state.wereInboxesRead ? undefined : { state, holds };
    return holds;
  }
}

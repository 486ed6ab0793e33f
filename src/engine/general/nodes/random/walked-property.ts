/** Evaluates a property along random runs, but only if a group that it has ever read has changed. */
import type { Cluster } from '../../../../../model/nodes/cluster.js';
import type { NodeAction } from '../../../../../model/nodes/types.js';
import { evaluate } from '../../properties.js';
import { isSampled } from '../../state-frontier.js';
import { evaluateLazily } from '../lazy-evaluation.js';
import type { LazyArguments } from '../lazy-evaluation.js';
import type { LazyRecord } from '../lazy-records.js';
import { always, lazyState, lazyStep } from '../lazy-states.js';
import type { ClusterProperty } from '../properties.js';
import type { CachedState } from './cached-state.js';

export class WalkedProperty {
  private readonly source: LazyRecord<CachedState>;
  private readonly next: LazyRecord<CachedState>;
  private readonly step = lazyStep({ read: () => this.action, isEager: always });
  private action: NodeAction<unknown> | undefined;
  private readonly readGroups: number[] = [];
  /** The first so many are given as they are. This must not change within an evaluation. */
  private plainGroupCount = 0;
  private evaluationCount = 0;
  private readsInboxes = false;
  /** The latest evaluation, unless it may depend on an inbox or a step. */
  private latest: { readonly state: CachedState; readonly holds: boolean } | undefined;

  constructor(
    cluster: Cluster,
    private readonly property: ClusterProperty,
  ) {
    this.source = this.lazyState(cluster);
    this.next = this.lazyState(cluster);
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
    const { property } = this;
    const isOfStep = property.kind === 'step';
    if (this.readsInboxes) {
      const next = state.toPlain();
      return evaluate(property, isOfStep ? source.toPlain() : next, { action, next });
    }
    this.action = action;
    this.plainGroupCount = this.readGroups.length;
    const makeArguments = (): LazyArguments => {
      const next = this.next.reset(state);
      return isOfStep ? [this.source.reset(source), this.step.reset(next)] : [next];
    };
    const holds = evaluateLazily(property, makeArguments, () => {
      if (!isSampled(this.evaluationCount++)) return;
      state.assertIntact(true);
      if (isOfStep) source.assertIntact(true);
    });
    this.latest = isOfStep || state.wereInboxesRead ? undefined : { state, holds };
    return holds;
  }

  private lazyState(cluster: Cluster): LazyRecord<CachedState> {
    const { readGroups } = this;
    return lazyState(cluster, {
      wholeGroup: (group, state) => {
        const position = readGroups.indexOf(group);
        return position >= 0 && position < this.plainGroupCount
          ? state.readGroup(group)
          : undefined;
      },
      local: (node, state) => {
        const { group } = state.locals[node]!;
        if (!readGroups.includes(group)) readGroups.push(group);
        return state.readGroup(group)[cluster.nodes[node]!.name];
      },
      inbox: (node, state) => {
        this.readsInboxes = true;
        return state.readInboxes()[cluster.nodes[node]!.name];
      },
      crashes: ({ crashes }) => crashes,
    });
  }
}

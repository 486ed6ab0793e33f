/** Evaluates a property along random runs, once for each content of the groups that it has ever read. */

import type { Cluster } from '../../../../../model/nodes/cluster.js';
import type { NodeAction } from '../../../../../model/nodes/types.js';
import { evaluate } from '../../properties.js';
import { isSampled } from '../../state-frontier.js';
import { evaluateLazily, type LazyArguments } from '../lazy-evaluation.js';
import type { LazyRecord } from '../lazy-records.js';
import { always, lazyState, lazyStep } from '../lazy-states.js';
import type { ClusterProperty } from '../properties.js';
import { ReadTree, type NumberedInputs } from '../read-tree.js';
import type { CachedState } from './cached-state.js';

export class WalkedProperty implements NumberedInputs {
  private readonly source: LazyRecord<CachedState>;
  private readonly next: LazyRecord<CachedState>;
  private readonly step = lazyStep({ read: () => this.action, isEager: always });
  private action: NodeAction<unknown> | undefined;
  private readonly readGroups: number[] = [];
  /** The first so many are given as they are. This must not change within an evaluation. */
  private plainGroupCount = 0;
  private evaluationCount = 0;
  private readsInboxes = false;
  /** Holds no answer that may depend on an inbox or a step. */
  private readonly answers: ReadTree;
  /** The nodes of `readGroups`. The index after the last node stands for the number of crashes. */
  private readonly inputs: number[];
  private current!: CachedState;

  constructor(
    cluster: Cluster,
    private readonly property: ClusterProperty,
  ) {
    this.answers = new ReadTree(property.name, this);
    this.inputs = [cluster.nodes.length];
    this.source = this.lazyState(cluster);
    this.next = this.lazyState(cluster);
  }

  lookUp(state: CachedState): boolean | undefined {
    this.current = state;
    return this.answers.lookUp();
  }

  valueIdOf(input: number): number {
    const { locals, crashes } = this.current;
    return input < locals.length ? locals[input]!.id : crashes;
  }

  /** The ids of a new cache stand for other local states. */
  forgetAnswers(): void {
    this.answers.clear();
  }

  /** `lookUp` must have failed on `state`. */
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
    if (!isOfStep && !state.wereInboxesRead) this.answers.record(this.inputs, holds);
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
        if (!readGroups.includes(group)) {
          readGroups.push(group);
          for (const local of state.locals) if (local.group === group) this.inputs.push(local.node);
        }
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

/**
 * A property's *scope* is the part of the state that it has been seen to read. Reading anything else
 * widens the scope and voids the evaluation, so an answer is valid for all states that agree on it.
 */

import type { Cluster } from '../../../../../model/nodes/cluster.js';
import type { ClusterState } from '../../../../../model/nodes/exchanges.js';
import { isRecord } from '../../fields/place.js';
import { isFatal } from '../../model-error.js';
import { notDeterministic } from '../../properties.js';
import { textOf } from '../field-memo.js';
import { answerOf, evaluateLazily, outcomeOf, type Outcome } from '../lazy-evaluation.js';
import { LazyLocals } from '../lazy-locals.js';
import { LazyRecord } from '../lazy-records.js';
import { always, lazyState } from '../lazy-states.js';
import type { ClusterProperty } from '../properties.js';

export interface Input {
  readonly kind: 'local' | 'inbox';
  readonly node: number;
}

/** One for each input. */
type Values = readonly unknown[];

interface Context {
  readonly values: Values;
  readonly crashes: number;
}

export class Scope {
  /** Changes whenever the scope is widened. */
  version = 0;
  readonly inputs: Input[] = [];
  /** A property usually treats a group's nodes alike, so they enter the scope together. */
  private readonly fieldsByGroup = new Map<string, Set<string> | 'all'>();
  /** By node, the position among the inputs. */
  private readonly positions = {
    local: new Map<number, number>(),
    inbox: new Map<number, number>(),
  };
  private readonly state: LazyRecord<Context>;
  /** What the running evaluation has asked for beyond the scope. */
  private widenings: (() => void)[] = [];

  constructor(private readonly cluster: Cluster) {
    const groups = cluster.groups.map((group) => this.eagerGroup(group));
    this.state = lazyState<Context>(cluster, {
      wholeGroup: (group, { values }) =>
        this.fieldsByGroup.has(cluster.groups[group]!) ? groups[group]!.reset(values) : undefined,
      local: (node, { values }) => this.read('local', node, values),
      inbox: (node, { values }) => this.read('inbox', node, values),
      crashes: ({ crashes }) => crashes,
    });
  }

  /** Returns undefined if the property has left the scope. */
  evaluate(
    property: ClusterProperty,
    values: Values,
    crashes: number,
    assertIntact?: () => void,
  ): boolean | undefined {
    const makeArguments = (): [object] => [this.state.reset({ values, crashes })];
    const run = (): Outcome => {
      this.widenings = [];
      return outcomeOf(() => evaluateLazily(property, makeArguments, assertIntact));
    };
    const outcome = run();
    if (this.widenings.length === 0) return answerOf(outcome);
    if (typeof outcome === 'object' && isFatal(outcome.error)) throw outcome.error;
    // The property may have caught the interruption, and cached what it answered then.
    run();
    if (this.widenings.length === 0)
      throw notDeterministic(`Property ${property.name} behaved differently on equal values`);
    for (const widen of this.widenings) widen();
    this.version++;
    return undefined;
  }

  /** Is equal for two local states of the node only if they agree on the scope. */
  textOf(node: number, local: unknown): string {
    const fields = this.fieldsByGroup.get(this.cluster.nodes[node]!.group);
    if (fields === undefined) return '';
    if (fields === 'all' || !isRecord(local)) return textOf(local);
    return `fields ${textOf(Object.keys(local).map((key) => (fields.has(key) ? [key, local[key]] : key)))}`;
  }

  /** True if the scope covers each of the values as a whole. */
  coversWhole(values: Values): boolean {
    return this.inputs.every(
      ({ kind, node }, position) =>
        kind === 'inbox' ||
        this.fieldsByGroup.get(this.cluster.nodes[node]!.group) === 'all' ||
        !isRecord(values[position]),
    );
  }

  includeAllFields(): void {
    for (const group of this.fieldsByGroup.keys()) this.fieldsByGroup.set(group, 'all');
    this.version++;
  }

  /** Returns plain data, with initial values outside the scope, for a property that stays within it. */
  paddedState(values: Values, crashes: number): ClusterState {
    const nodes: Record<string, Record<string, unknown>> = {};
    const inboxes: Record<string, unknown> = {};
    for (const group of this.cluster.groups) nodes[group] = {};
    for (const [node, { name, group, initial }] of this.cluster.nodes.entries()) {
      const position = this.positions.local.get(node);
      nodes[group]![name] = position === undefined ? initial : values[position];
      inboxes[name] = values[this.positions.inbox.get(node) ?? values.length] ?? [];
    }
    return { nodes, inboxes, crashes } as ClusterState;
  }

  private eagerGroup(group: string): LazyRecord<Values> {
    const onRead = (key: string): void => this.noteField(group, key);
    return new LazyRecord<Values>(
      this.membersOf(group).map((node) => {
        const lazyLocals = new LazyLocals();
        const read = (values: Values): unknown => {
          const local = this.read('local', node, values);
          const isWhole = this.fieldsByGroup.get(group) === 'all' || !isRecord(local);
          return isWhole ? local : lazyLocals.watch(local, onRead);
        };
        return { key: this.cluster.nodes[node]!.name, read, isEager: always };
      }),
    );
  }

  private read(kind: Input['kind'], node: number, values: Values): unknown {
    return values[this.positions[kind].get(node) ?? this.widen(() => this.include(kind, node))];
  }

  private noteField(group: string, key: string): void {
    const fields = this.fieldsByGroup.get(group)!;
    if (fields !== 'all' && !fields.has(key)) this.widen(() => fields.add(key));
  }

  /** The values beyond the scope belong to other states, and a property may not end on such a mix. */
  private widen(change: () => unknown): never {
    this.widenings.push(change);
    throw new Error('The property reads more than before, so it will be evaluated again.');
  }

  private include(kind: Input['kind'], node: number): void {
    if (this.positions[kind].has(node)) return;
    const { group } = this.cluster.nodes[node]!;
    if (kind === 'local') this.fieldsByGroup.set(group, new Set());
    for (const member of kind === 'local' ? this.membersOf(group) : [node])
      this.positions[kind].set(member, this.inputs.push({ kind, node: member }) - 1);
  }

  private membersOf(group: string): number[] {
    return this.cluster.nodes.flatMap((node, index) => (node.group === group ? [index] : []));
  }
}

/**
 * A property's *scope* is the part of the state that it has been seen to read. Reading anything else
 * widens the scope and voids the evaluation, so an answer is valid for all states that agree on it.
 */
import type { Cluster } from '../../../../../model/nodes/cluster.js';
import type { ClusterState } from '../../../../../model/nodes/exchanges.js';
import { isRecord } from '../../fields/place.js';
import { textOf } from '../field-memo.js';
import { evaluateLazily } from '../lazy-evaluation.js';
import { LazyRecord } from '../lazy-records.js';
import { always, lazyState } from '../lazy-states.js';
import type { ClusterProperty } from '../properties.js';
import { WatchedLocal } from '../watched-local.js';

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
  private readonly fieldsByGroup = new Map<string, string[] | 'all'>();
  /** By node, the position among the inputs. */
  private readonly positions = {
    local: new Map<number, number>(),
    inbox: new Map<number, number>(),
  };
  private readonly state: LazyRecord<Context>;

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
    const { version } = this;
    try {
      const answer = evaluateLazily(
        property,
        () => [this.state.reset({ values, crashes })],
        assertIntact,
      );
      return this.version === version ? answer : undefined;
    } catch (error) {
      if (this.version === version) throw error;
      return undefined;
    }
  }

  /** Is equal for two local states of the node only if they agree on the scope. */
  textOf(node: number, local: unknown): string {
    const fields = this.fieldsByGroup.get(this.cluster.nodes[node]!.group);
    if (fields === undefined) return '';
    if (fields === 'all' || !isRecord(local)) return textOf(local);
    return `fields ${textOf(fields.map((field) => local[field]))}`;
  }

  /** Returns the input's value, or a stand-in if only some of its fields are in the scope. */
  fence({ kind, node }: Input, value: unknown): unknown {
    const { group } = this.cluster.nodes[node]!;
    const fields = this.fieldsByGroup.get(group)!;
    if (kind === 'inbox' || fields === 'all' || !isRecord(value)) return value;
    return new WatchedLocal(value, (key) => this.includeField(group, key));
  }

  includeAllFields(): void {
    for (const group of this.fieldsByGroup.keys()) this.fieldsByGroup.set(group, 'all');
    this.version++;
  }

  /** Returns plain data, with initial values outside the scope. */
  paddedState(values: Values, crashes: number): ClusterState {
    const nodes: Record<string, Record<string, unknown>> = {};
    const inboxes: Record<string, unknown> = {};
    for (const group of this.cluster.groups) nodes[group] = {};
    for (const [node, { name, group }] of this.cluster.nodes.entries()) {
      nodes[group]![name] = this.valueOf('local', node, values);
      inboxes[name] = this.valueOf('inbox', node, values);
    }
    return { nodes, inboxes, crashes } as ClusterState;
  }

  private eagerGroup(group: string): LazyRecord<Values> {
    return new LazyRecord<Values>(
      this.membersOf(group).map((node) => ({
        key: this.cluster.nodes[node]!.name,
        read: (values) => this.valueOf('local', node, values),
        isEager: always,
      })),
    );
  }

  private read(kind: Input['kind'], node: number, values: Values): unknown {
    if (!this.positions[kind].has(node)) this.include(kind, node);
    return this.valueOf(kind, node, values);
  }

  /** A missing value is an initial one. An exception could be caught, and its effect cached. */
  private valueOf(kind: Input['kind'], node: number, values: Values): unknown {
    const position = this.positions[kind].get(node) ?? Infinity;
    if (position < values.length) return values[position];
    return kind === 'local' ? this.cluster.nodes[node]!.initial : [];
  }

  private include(kind: Input['kind'], node: number): void {
    this.version++;
    const { group } = this.cluster.nodes[node]!;
    if (kind === 'local') this.fieldsByGroup.set(group, []);
    for (const member of kind === 'local' ? this.membersOf(group) : [node])
      this.positions[kind].set(member, this.inputs.push({ kind, node: member }) - 1);
  }

  /** Without a key, includes all fields. */
  private includeField(group: string, key: string | undefined): void {
    const fields = this.fieldsByGroup.get(group)!;
    if (fields === 'all' || (key !== undefined && fields.includes(key))) return;
    this.fieldsByGroup.set(group, key === undefined ? 'all' : [...fields, key]);
    this.version++;
  }

  private membersOf(group: string): number[] {
    return this.cluster.nodes.flatMap((node, index) => (node.group === group ? [index] : []));
  }
}

/**
 * A property's *scope* is the part of the state that it has been seen to read. The property gets
 * states that have only this part. Reading anything else widens the scope and voids the evaluation,
 * so an answer is valid for all states that agree on the scope.
 */
import type { Cluster } from '../../../../../model/nodes/cluster.js';
import type { ClusterState } from '../../../../../model/nodes/exchanges.js';
import { isRecord } from '../../fields/place.js';
import { textOf } from '../field-memo.js';
import { ProxyTarget, recordMaker, REFUSING_TRAPS } from '../lazy-records.js';

export interface Input {
  readonly kind: 'local' | 'inbox';
  readonly node: number;
}

type Values = readonly unknown[];

export class Scope {
  /** Changes whenever the scope is widened. */
  version = 0;
  readonly inputs: Input[] = [];
  /** A property usually treats a group's nodes alike, so they enter the scope together. */
  private readonly fieldsByGroup = new Map<string, string[] | 'all'>();

  constructor(private readonly cluster: Cluster) {}

  /** Is equal for two local states of the node only if they agree on the scope. */
  textOf(node: number, local: unknown): string {
    const fields = this.fieldsByGroup.get(this.cluster.nodes[node]!.group);
    if (fields === undefined) return '';
    if (fields === 'all' || !isRecord(local)) return textOf(local);
    return `fields ${textOf(fields.map((field) => local[field]))}`;
  }

  /** Returns the input's value, or a proxy if only some of its fields are in the scope. */
  fence({ kind, node }: Input, value: unknown): unknown {
    const { group } = this.cluster.nodes[node]!;
    const fields = this.fieldsByGroup.get(group)!;
    if (kind === 'inbox' || fields === 'all' || !isRecord(value)) return value;
    const readAll = (): never => this.widen(() => this.fieldsByGroup.set(group, 'all'));
    return new Proxy(new ProxyTarget(), {
      ...REFUSING_TRAPS,
      // Unlike a refusal, these leave the other groups as they are.
      has: readAll,
      ownKeys: readAll,
      getOwnPropertyDescriptor: readAll,
      get: (_, key) => {
        if (typeof key === 'symbol' || key in Object.prototype) return readAll();
        return fields.includes(key) ? value[key] : this.widen(() => fields.push(key));
      },
    });
  }

  /** Does away with the proxies of local states, or else of `nodes`, or else of `inboxes`. False if none is left. */
  makePlainer(): boolean {
    const { cluster, fieldsByGroup, inputs } = this;
    if ([...fieldsByGroup.values()].some((fields) => fields !== 'all')) {
      for (const group of fieldsByGroup.keys()) fieldsByGroup.set(group, 'all');
    } else {
      if (inputs.length === 2 * cluster.nodes.length) return false;
      const kind = this.coversAll('local') ? 'inbox' : 'local';
      for (const node of cluster.nodes.keys()) this.include(kind, node);
    }
    this.version++;
    return true;
  }

  /** Returns a function that builds a state from the values of the current `inputs`. */
  stateMaker(): (values: Values, crashes: number) => ClusterState {
    const { groups, nodes } = this.cluster;
    const makeInboxes = this.recordMaker('inbox', [...nodes.keys()]);
    const makeNodes = recordMaker<Values>(
      groups.map((group) => {
        const makeGroup = this.recordMaker('local', this.membersOf(group));
        return [group, (values) => makeGroup(values, true)];
      }),
    );
    const hasAllLocals = this.coversAll('local');
    const hasAllInboxes = this.coversAll('inbox');
    return (values, crashes) =>
      ({
        nodes: makeNodes(values, hasAllLocals),
        inboxes: makeInboxes(values, hasAllInboxes),
        crashes,
      }) as ClusterState;
  }

  /** For code that copies whole states, this one has initial values outside the scope. */
  paddedState(values: Values, crashes: number): ClusterState {
    const nodes: Record<string, Record<string, unknown>> = {};
    const inboxes: Record<string, unknown> = {};
    for (const group of this.cluster.groups) nodes[group] = {};
    for (const [node, { name, group, initial }] of this.cluster.nodes.entries()) {
      const position = this.positionOf('local', node);
      nodes[group]![name] = position < 0 ? initial : values[position];
      inboxes[name] = values[this.positionOf('inbox', node)] ?? [];
    }
    return { nodes, inboxes, crashes } as ClusterState;
  }

  private recordMaker(kind: Input['kind'], nodes: readonly number[]) {
    return recordMaker<Values>(
      nodes.map((node) => {
        const position = this.positionOf(kind, node);
        const read = (values: Values): unknown =>
          position < 0 ? this.widen(() => this.include(kind, node)) : values[position];
        return [this.cluster.nodes[node]!.name, read];
      }),
    );
  }

  private coversAll(kind: Input['kind']): boolean {
    return this.cluster.nodes.every((_, node) => this.positionOf(kind, node) >= 0);
  }

  private include(kind: Input['kind'], node: number): void {
    if (this.positionOf(kind, node) >= 0) return;
    const { group } = this.cluster.nodes[node]!;
    if (kind === 'local') this.fieldsByGroup.set(group, []);
    for (const member of kind === 'local' ? this.membersOf(group) : [node])
      this.inputs.push({ kind, node: member });
  }

  private positionOf(kind: Input['kind'], node: number): number {
    return this.inputs.findIndex((input) => input.kind === kind && input.node === node);
  }

  private membersOf(group: string): number[] {
    return this.cluster.nodes.flatMap((node, index) => (node.group === group ? [index] : []));
  }

  /** The version tells what has happened, because the property may catch the exception. */
  private widen(change: () => unknown): never {
    change();
    this.version++;
    throw new Error('The property reads more than before, so it will be evaluated again.');
  }
}

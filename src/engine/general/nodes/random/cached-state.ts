/** A state of a node model, made of the local states and envelope ids of one `MoveCache`. */

import type { Cluster } from '../../../../../model/nodes/cluster.js';
import type { ClusterState } from '../../../../../model/nodes/exchanges.js';
import { canonicalText } from '../../plain-data.js';
import { refuseMutation } from '../values.js';
import type { Local, Move, MoveCache } from './move-cache.js';

type Group = ClusterState['nodes'][string];

/** Unlike `filter`, allocates no spare capacity. */
function without(inbox: readonly number[], position: number): number[] {
  const rest = new Array<number>(inbox.length - 1);
  for (let index = 0; index < rest.length; index++)
    rest[index] = inbox[index < position ? index : index + 1]!;
  return rest;
}

/** The records that a property sees are built on demand. */
export class CachedState {
  private plainInboxes: ClusterState['inboxes'] | undefined = undefined;
  private wasRead = false;

  private constructor(
    private readonly cluster: Cluster,
    private readonly cache: MoveCache,
    readonly locals: readonly Local[],
    readonly inboxes: readonly (readonly number[])[],
    readonly crashes: number,
    /** In the order of `cluster.groups`. A group keeps its identity until a member changes. */
    readonly groups: (Group | undefined)[],
  ) {}

  static of(cluster: Cluster, cache: MoveCache, state: ClusterState): CachedState {
    const locals = cluster.nodes.map(({ group, name }, node) =>
      cache.localOf(node, state.nodes[group]![name]),
    );
    const inboxes = cluster.nodes.map(({ name }) =>
      state.inboxes[name]!.map((envelope) => cache.inboxes.envelopes.idOf(envelope)),
    );
    const groups = cluster.groups.map(() => undefined);
    return new CachedState(cluster, cache, locals, inboxes, state.crashes, groups);
  }

  toPlain(): ClusterState {
    const nodes = Object.fromEntries(
      this.cluster.groups.map((group, index) => [group, this.readGroup(index)]),
    );
    return { nodes, inboxes: this.readInboxes(), crashes: this.crashes };
  }

  readGroup(index: number): Group {
    this.wasRead = true;
    const known = this.groups[index];
    if (known !== undefined) return known;
    const members: Record<string, unknown> = {};
    for (const { node, group, value } of this.locals)
      if (group === index) members[this.cluster.nodes[node]!.name] = value;
    return (this.groups[index] = members);
  }

  readInboxes(): ClusterState['inboxes'] {
    this.wasRead = true;
    return (this.plainInboxes ??= Object.fromEntries(
      this.cluster.nodes.map(({ name }, node) => [
        name,
        this.cache.envelopesOf(this.inboxes[node]!),
      ]),
    ));
  }

  get wereInboxesRead(): boolean {
    return this.plainInboxes !== undefined;
  }

  /** `position` is that of the move's message in the inbox. Unchanged parts keep their identity. */
  after({ action, local, sends, consumes }: Move, position: number): CachedState {
    const { cluster, cache } = this;
    const { node } = local;
    const locals = this.locals.slice();
    const groups = this.groups.slice();
    if (local !== locals[node]) groups[local.group] = undefined;
    locals[node] = local;
    const inboxes = this.inboxes.slice();
    if (consumes) inboxes[node] = without(inboxes[node]!, position);
    for (const { receiver, envelope } of sends)
      inboxes[receiver] = cache.inboxes.listAfterSending(inboxes[receiver]!, envelope);
    const crashes = this.crashes + (action.kind === 'crash' ? 1 : 0);
    return new CachedState(cluster, cache, locals, inboxes, crashes, groups);
  }

  /** Ignores the order of keys. */
  equals(other: CachedState): boolean {
    const {
      values,
      inboxes: { envelopes },
    } = this.cache;
    const areAlike = (left: readonly number[], right: readonly number[]): boolean =>
      left === right ||
      (left.length === right.length &&
        left.every((id, index) => envelopes.areEqual(id, right[index]!)));
    return (
      this.crashes === other.crashes &&
      this.inboxes.every((inbox, node) => areAlike(inbox, other.inboxes[node]!)) &&
      this.locals.every(({ id }, node) => values[node]!.areEqual(id, other.locals[node]!.id))
    );
  }

  /** Throws ModelError if a property has modified what it read; within a local state, only if `isDeep`. */
  assertIntact(isDeep: boolean): void {
    if (!this.wasRead) return;
    const { cluster, cache, plainInboxes } = this;
    const { envelopes } = cache.inboxes;
    const culprit = 'A property';
    for (const { node, group, id, value } of this.locals) {
      const { name } = cluster.nodes[node]!;
      const members = this.groups[group];
      if (members !== undefined) {
        if (isDeep) cache.values[node]!.assertIntact(id, culprit);
        if (members[name] !== value)
          refuseMutation(culprit, canonicalText(value), members[name] ?? null);
      }
      if (plainInboxes === undefined) continue;
      const ids = this.inboxes[node]!;
      const inbox = plainInboxes[name] ?? [];
      for (const envelope of ids) envelopes.assertIntact(envelope, culprit);
      if (
        inbox.length !== ids.length ||
        ids.some((envelope, index) => inbox[index] !== envelopes.values[envelope])
      )
        refuseMutation(culprit, canonicalText(cache.envelopesOf(ids)), inbox);
    }
  }
}

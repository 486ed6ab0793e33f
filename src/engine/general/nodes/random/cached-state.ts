/** A state of a node model, made of the local states and envelope ids of one `MoveCache`. */
import type { Cluster } from '../../../../../model/nodes/cluster.js';
import type { ClusterState } from '../../../../../model/nodes/exchanges.js';
import { refuseMutation } from '../values.js';
import { canonicalText } from '../../plain-data.js';
import type { Local, Move, MoveCache } from './move-cache.js';

/** The state as a property sees it. Few read the inboxes, so those are built on demand. */
class LazyState implements ClusterState {
  /** An own field survives `{ ...state }`, and one shared getter keeps the object cheap. */
  private static readonly INBOXES = {
    enumerable: true,
    get(this: LazyState) {
      return this.#state.readInboxes();
    },
  };

  declare readonly nodes: ClusterState['nodes'];
  declare readonly inboxes: ClusterState['inboxes'];
  declare readonly crashes: number;
  readonly #state: CachedState;

  constructor(state: CachedState) {
    this.#state = state;
    this.nodes = state.nodes;
    Object.defineProperty(this, 'inboxes', LazyState.INBOXES);
    this.crashes = state.crashes;
  }
}

export class CachedState {
  private plain: ClusterState | undefined;
  private plainInboxes: ClusterState['inboxes'] | undefined;

  private constructor(
    private readonly cluster: Cluster,
    private readonly cache: MoveCache,
    readonly locals: readonly Local[],
    readonly inboxes: readonly (readonly number[])[],
    readonly crashes: number,
    readonly nodes: ClusterState['nodes'],
  ) {}

  static of(cluster: Cluster, cache: MoveCache, state: ClusterState): CachedState {
    const nodes = Object.fromEntries(
      cluster.groups.map((group) => [group, { ...state.nodes[group] }]),
    );
    const locals = cluster.nodes.map(({ group, name }, node) => {
      const local = cache.localOf(node, nodes[group]![name]);
      nodes[group]![name] = local.value;
      return local;
    });
    const inboxes = cluster.nodes.map(({ name }) =>
      state.inboxes[name]!.map((envelope) => cache.inboxes.envelopes.idOf(envelope)),
    );
    return new CachedState(cluster, cache, locals, inboxes, state.crashes, nodes);
  }

  get value(): ClusterState {
    return (this.plain ??= new LazyState(this));
  }

  readInboxes(): ClusterState['inboxes'] {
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
    let { locals, nodes } = this;
    if (local !== locals[node]) {
      const { group, name } = cluster.nodes[node]!;
      const members = { ...nodes[group] };
      const groups = { ...nodes };
      members[name] = local.value;
      groups[group] = members;
      nodes = groups;
      locals = locals.map((other) => (other.node === node ? local : other));
    }
    const inboxes = this.inboxes.slice();
    if (consumes) inboxes[node] = inboxes[node]!.filter((_, index) => index !== position);
    for (const { receiver, envelope } of sends)
      inboxes[receiver] = cache.inboxes.listAfterSending(inboxes[receiver]!, envelope);
    const crashes = this.crashes + (action.kind === 'crash' ? 1 : 0);
    return new CachedState(cluster, cache, locals, inboxes, crashes, nodes);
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

  /** Throws ModelError if a property has modified `value`; within a local state, only if `isDeep`. */
  assertIntact(isDeep: boolean): void {
    if (this.plain === undefined) return;
    const { cluster, cache, plainInboxes } = this;
    const { envelopes } = cache.inboxes;
    const culprit = 'A property';
    for (const { node, id, value } of this.locals) {
      const { group, name } = cluster.nodes[node]!;
      if (isDeep) cache.values[node]!.assertIntact(id, culprit);
      const shown = this.plain.nodes[group]?.[name];
      if (shown !== value) refuseMutation(culprit, canonicalText(value), shown ?? null);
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

/**
 * Decides which messages a search may drop. It records each node's graph of local states from the
 * moves that the search makes. A message is *dead* in a local state if every state that the graph
 * reaches from there ignores it. A later edge can revive a dropped message, which *refutes* the
 * pass. src/engine/README.md argues why an unrefuted pass misses nothing.
 */

import type { Cluster } from '../../../../../model/nodes/cluster.js';
import type { HandlerCalls } from '../handler-calls.js';
import type { ValueIds } from '../values.js';

/** The fates of an envelope in a local state. `DROPPED` is `DEAD`, and the search relies on it. */
const UNKNOWN = 0;
const DEAD = 1;
const DROPPED = 2;
const LIVE = 3;

/** A local state. Its variants share the vertex, because the search merges them. */
interface Vertex {
  readonly node: number;
  readonly local: number;
  readonly successors: Set<Vertex>;
  readonly predecessors: Vertex[];
  /** By the id of an envelope's first variant. */
  readonly fates: Map<number, number>;
  /** The latest pass that revived a message which was dropped here. */
  revivalPass: number;
}

type Delivery = readonly [vertex: Vertex, envelope: number];

/** See symmetry/images.ts. */
export interface Renamings {
  readonly pairs: readonly unknown[];
  ofNode(node: number, exchange: number): number;
  ofLocal(node: number, local: number, exchange: number): number;
  ofEnvelope(envelope: number, exchange: number): number;
}

interface Memo {
  readonly locals: readonly ValueIds<unknown>[];
  readonly inboxes: { readonly envelopes: Pick<ValueIds<unknown>, 'firstEqualIdOf'> };
  readonly calls: HandlerCalls;
}

const fateOf = ({ fates }: Vertex, envelope: number): number => fates.get(envelope) ?? UNKNOWN;

const isDead = (fate: number): boolean => fate === DEAD || fate === DROPPED;

export class DeadMessages {
  isRefuted = false;
  /** True if the search must start afresh. The model may have caught what reading an inbox threw. */
  hasMisledModel = false;
  /** For each node, the envelopes that it has dropped in any state. */
  readonly dropped: readonly Set<number>[];
  /** For each node, whether it has been sent a message at once (eager-sends.ts). */
  readonly hasEagerMessages: boolean[];
  private pass = 1;
  private readonly vertices: (Vertex | undefined)[][];

  /** `keepsInbox` has an entry for each node, which is set once its inbox must stay whole. */
  constructor(
    private readonly cluster: Cluster,
    private readonly memo: Memo,
    readonly keepsInbox: boolean[],
    private readonly renamings: Renamings | undefined,
  ) {
    this.vertices = cluster.nodes.map(() => []);
    this.dropped = cluster.nodes.map(() => new Set());
    this.hasEagerMessages = cluster.nodes.map(() => false);
  }

  startNextPass(): void {
    this.isRefuted = false;
    this.pass++;
  }

  hasRevivedIn(node: number, local: number): boolean {
    return this.vertexOf(node, local).revivalPass === this.pass;
  }

  droppedIn(node: number, local: number): number[] {
    const { fates } = this.vertexOf(node, local);
    return [...fates.keys()].filter((envelope) => fates.get(envelope) === DROPPED);
  }

  /** Returns true if the message is dead, and notes that the search now relies on that. */
  drops(node: number, local: number, variant: number): boolean {
    if (this.keepsInbox[node]!) return false;
    const vertex = this.vertexOf(node, local);
    const envelope = this.memo.inboxes.envelopes.firstEqualIdOf(variant);
    const fate = this.decidedFateOf(vertex, envelope);
    if (fate !== DEAD) return fate === DROPPED;
    this.dropped[node]!.add(envelope);
    vertex.fates.set(envelope, DROPPED);
    return true;
  }

  noteMove(node: number, local: number, nextLocal: number): void {
    const source = this.vertexOf(node, local);
    const target = this.vertexOf(node, nextLocal);
    if (source === target || source.successors.has(target)) return;
    source.successors.add(target);
    target.predecessors.push(source);
    if (this.keepsInbox[node]!) return;
    for (const [envelope, fate] of source.fates)
      if (isDead(fate) && this.decidedFateOf(target, envelope) === LIVE)
        this.revive([source, envelope]);
  }

  /** Returns the local states from which the graph reaches this one, each with all its successors. */
  graphLeadingTo(node: number, target: number): Map<number, number[]> {
    const vertices = new Set([this.vertexOf(node, target)]);
    const graph = new Map<number, number[]>();
    for (const { local, predecessors, successors } of vertices) {
      for (const predecessor of predecessors) vertices.add(predecessor);
      graph.set(
        local,
        [...successors].map((successor) => successor.local),
      );
    }
    return graph;
  }

  /** Throws rather than let the model see an inbox that the reduction has changed. */
  noteInboxRead(reader: number): void {
    if (!this.keepsInbox[reader]!) this.keepInboxOf(reader);
    if (this.hasMisledModel) throw new Error('The inbox is reduced, so the search restarts.');
  }

  /** Takes over the graphs and the whole inboxes that another search of the same memo has found. */
  learnFrom({ keepsInbox, vertices }: DeadMessages): void {
    for (const node of keepsInbox.keys()) if (keepsInbox[node]!) this.keepInboxOf(node);
    for (const { node, local, successors } of vertices
      .flat()
      .filter((vertex) => vertex !== undefined))
      for (const successor of successors) this.noteMove(node, local, successor.local);
  }

  keepInboxOf(reader: number): void {
    const { nodes } = this.cluster;
    for (const [node, { group, symmetric = false }] of nodes.entries()) {
      if (node !== reader && !(symmetric && group === nodes[reader]!.group)) continue;
      this.keepsInbox[node] = true;
      if (this.dropped[node]!.size > 0 || this.hasEagerMessages[node]!)
        this.hasMisledModel = this.isRefuted = true;
    }
  }

  private vertexOf(node: number, variant: number): Vertex {
    const local = this.memo.locals[node]!.firstEqualIdOf(variant);
    return (this.vertices[node]![local] ??= {
      node,
      local,
      successors: new Set(),
      predecessors: [],
      fates: new Map(),
      revivalPass: 0,
    });
  }

  private decidedFateOf(vertex: Vertex, envelope: number): number {
    const fate = fateOf(vertex, envelope);
    if (fate !== UNKNOWN) return fate;
    this.decide([vertex, envelope]);
    return fateOf(vertex, envelope);
  }

  /** Takes the message for dead in each later state, until one that reacts to it revives it. */
  private decide(start: Delivery): void {
    const pending = [start];
    for (let delivery = pending.pop(); delivery !== undefined; delivery = pending.pop()) {
      const [vertex, envelope] = delivery;
      if (fateOf(vertex, envelope) !== UNKNOWN) continue;
      vertex.fates.set(envelope, DEAD);
      const later = this.neighboursOf(delivery, vertex.successors);
      const isLive =
        later.some((other) => fateOf(...other) === LIVE) ||
        !this.memo.calls.ignores(vertex.node, vertex.local, envelope);
      if (isLive) this.revive(delivery);
      else for (const other of later) pending.push(other);
    }
  }

  private revive(start: Delivery): void {
    const pending = [start];
    for (let delivery = pending.pop(); delivery !== undefined; delivery = pending.pop()) {
      const [vertex, envelope] = delivery;
      const fate = fateOf(vertex, envelope);
      if (!isDead(fate)) continue;
      if (fate === DROPPED) {
        this.isRefuted = true;
        vertex.revivalPass = this.pass;
      }
      vertex.fates.set(envelope, LIVE);
      for (const other of this.neighboursOf(delivery, vertex.predecessors)) pending.push(other);
    }
  }

  /** The search may continue from any renaming of a state, so an exchange is an edge both ways. */
  private neighboursOf([vertex, envelope]: Delivery, adjacent: Iterable<Vertex>): Delivery[] {
    const neighbours: Delivery[] = [];
    for (const other of adjacent) neighbours.push([other, envelope]);
    const { renamings } = this;
    if (renamings === undefined) return neighbours;
    for (const exchange of renamings.pairs.keys()) {
      const node = renamings.ofNode(vertex.node, exchange);
      neighbours.push([
        this.vertexOf(node, renamings.ofLocal(vertex.node, vertex.local, exchange)),
        this.memo.inboxes.envelopes.firstEqualIdOf(renamings.ofEnvelope(envelope, exchange)),
      ]);
    }
    return neighbours;
  }
}

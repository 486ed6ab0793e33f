/** Follows how far each replica of a log has come, to tell whether all have caught up. */
import type { TraceEvent } from '../../trace/wire/wire.js';
import type { DrivenCluster } from './cluster.js';

export interface Laggard {
  readonly node: string;
  /** Null if the replica has reported none since it started. */
  readonly position: number | null;
  /** The position that the cluster had. */
  readonly goal: number;
}

const APPLYING_KINDS = ['applied', 'executed', 'skipped', 'snapshot'];

export class ReplicaPositions {
  private readEventCount = 0;
  private readonly positions = new Map<string, number>();
  /** The members of the configuration that each node has reported last. */
  private readonly membersByNode = new Map<string, readonly string[]>();
  private readonly kinds: readonly string[];

  constructor(
    private readonly cluster: DrivenCluster,
    private readonly nodes: readonly string[],
  ) {
    // A replica may learn new decisions, and yet be unable to apply them because of a gap.
    const mustApply = ['applied', 'executed'].some((kind) => cluster.completeKinds.includes(kind));
    this.kinds = mustApply ? APPLYING_KINDS : [...APPLYING_KINDS, 'decided', 'chosen'];
  }

  /** The highest position, and the replica that reached it first. */
  get front(): { readonly node: string; readonly position: number } | undefined {
    this.readEvents();
    const [first] = [...this.positions].sort(([, a], [, b]) => b - a);
    return first && { node: first[0], position: first[1] };
  }

  /** A node that any other takes for removed need not catch up. */
  findLaggard(goal: number): Laggard | undefined {
    this.readEvents();
    const node = this.nodes.find(
      (id) =>
        (this.positions.get(id) ?? -1) < goal &&
        [...this.membersByNode.values()].every((members) => members.includes(id)),
    );
    return node === undefined
      ? undefined
      : { node, position: this.positions.get(node) ?? null, goal };
  }

  private readEvents(): void {
    const { events } = this.cluster.recorder;
    while (this.readEventCount < events.length) this.observe(events[this.readEventCount++]!);
  }

  private observe(event: TraceEvent): void {
    const { at, kind } = event;
    const { slot, upto, members } = event as { slot?: unknown; upto?: unknown; members?: string[] };
    if (kind === 'configure' && members !== undefined) this.membersByNode.set(at, members);
    if (kind === 'restart') this.positions.delete(at);
    if (!this.kinds.includes(kind) || !this.nodes.includes(at)) return;
    const position = Number(upto ?? slot);
    if (!(position > (this.positions.get(at) ?? -1))) return;
    // The map keeps the order in which the positions were reached.
    this.positions.delete(at);
    this.positions.set(at, position);
  }
}

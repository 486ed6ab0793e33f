/** Follows how far each replica of a log has come, to tell whether all have caught up. */

import type { TraceEvent } from '../../../trace/wire/wire.js';
import type { DrivenCluster } from '../run/cluster.js';

export interface Laggard {
  readonly node: string;
  /** Null if the replica has reported none since it started. */
  readonly position: number | null;
  /** The position that the cluster had. */
  readonly goal: number;
}

const APPLYING_KINDS = ['applied', 'executed', 'skipped', 'snapshot'];

export class ReplicaPositions {
  readonly mustApply: boolean;
  private readEventCount = 0;
  private readonly positions = new Map<string, number>();
  /** Set if positions come from single decisions, which may lie beyond a slot that nobody has decided. */
  private readonly decidedSlots: Set<number> | undefined;
  private firstGap = 1;
  private readonly kinds: readonly string[];

  constructor(
    private readonly cluster: DrivenCluster,
    private readonly nodes: readonly string[],
  ) {
    // A replica may learn new decisions, and yet be unable to apply them because of a gap.
    this.mustApply = ['applied', 'executed'].some((kind) => cluster.completeKinds.includes(kind));
    this.kinds = this.mustApply ? APPLYING_KINDS : [...APPLYING_KINDS, 'decided', 'chosen'];
    if (!this.mustApply && !cluster.profile.adoptsWholeLog) this.decidedSlots = new Set();
  }

  /** The position that a replica can reach by copying from the others. */
  get goal(): number {
    const { position = -1 } = this.front ?? {};
    if (this.decidedSlots === undefined) return position;
    while (this.decidedSlots.has(this.firstGap)) this.firstGap++;
    return this.firstGap > 1 ? Math.min(position, this.firstGap - 1) : -1;
  }

  /** The highest position, and the replica that reached it first. */
  get front(): { readonly node: string; readonly position: number } | undefined {
    this.readEvents();
    const [first] = [...this.positions].sort(([, a], [, b]) => b - a);
    return first && { node: first[0], position: first[1] };
  }

  /** The highest position after so many events. Ask this first, because events are read only once. */
  frontAfter(eventCount: number): number {
    this.readEvents(eventCount);
    return Math.max(0, ...this.positions.values());
  }

  nodesBelow(goal: number): string[] {
    this.readEvents();
    return this.nodes.filter((id) => (this.positions.get(id) ?? -1) < goal);
  }

  membersBelow(goal: number): string[] {
    return this.nodesBelow(goal).filter((id) => this.mustKeepUp(id));
  }

  mustKeepUp(node: string): boolean {
    const { layout, membership } = this.cluster;
    return layout.learns(node) && (!layout.votes(node) || membership.isMember(node));
  }

  /** If one of the `witnesses` keeps up, its role may have passed to another replica. */
  findLaggard(goal: number, witnesses: readonly string[] = []): Laggard | undefined {
    const behind = this.membersBelow(goal);
    const freeRoles = witnesses.filter((id) => (this.positions.get(id) ?? -1) >= goal).length;
    const node = behind.filter((id) => !witnesses.includes(id))[freeRoles];
    return node === undefined
      ? undefined
      : { node, position: this.positions.get(node) ?? null, goal };
  }

  private readEvents(end = this.cluster.recorder.events.length): void {
    const { events } = this.cluster.recorder;
    while (this.readEventCount < end) this.observe(events[this.readEventCount++]!);
  }

  private observe(event: TraceEvent): void {
    const { at, kind } = event;
    const { slot, upto } = event as { slot?: unknown; upto?: unknown };
    if (kind === 'restart') this.positions.delete(at);
    if (!this.kinds.includes(kind) || !this.nodes.includes(at)) return;
    const position = Number(upto ?? slot);
    this.decidedSlots?.add(position);
    if (kind === 'snapshot' || kind === 'applied')
      this.firstGap = Math.max(this.firstGap, position + 1);
    if (!(position > (this.positions.get(at) ?? -1))) return;
    // The map keeps the order in which the positions were reached.
    this.positions.delete(at);
    this.positions.set(at, position);
  }
}

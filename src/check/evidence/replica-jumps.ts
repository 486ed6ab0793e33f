/**
 * Finds the jumps of state machines that the rules allow, but that a pass must mention: forward
 * over commands, if snapshots may be unlogged, and back to an older snapshot.
 */

import { isSameJson } from '../../base/objects.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';

export interface ReplicaJump {
  readonly kind: 'unlogged-snapshot' | 'older-snapshot';
  readonly node: string;
  /** The slot that the node passed over, or the last one of the older snapshot. */
  readonly slot: number;
}

interface Stretch {
  readonly node: string;
  readonly first: number;
  last: number;
}

interface Replica {
  /** The highest slot that it has handled, and the highest since its latest start. */
  highest: number;
  current: number;
  latestCommands?: Stretch;
}

const byFirstSlot = (a: Stretch, b: Stretch): number => a.first - b.first;

export class ReplicaJumps {
  private readonly replicas = new Map<string, Replica>();
  private readonly commands: Stretch[] = [];
  private readonly omissions: Stretch[] = [];
  private readonly mayHideSnapshots: boolean;
  private stepBack: ReplicaJump | undefined;

  constructor(private readonly header: Pick<TraceHeader, 'complete' | 'noop' | 'since'>) {
    const { complete } = header;
    this.mayHideSnapshots =
      (complete.includes('applied') || complete.includes('executed')) &&
      !complete.includes('snapshot');
  }

  record(event: TraceEvent): void {
    switch (event.kind) {
      case 'applied':
        this.handle(event.at, Number(event.slot), !this.isNoop(event.value));
        break;
      case 'executed':
      case 'skipped':
        this.handle(event.at, Number(event.slot), event.kind === 'executed');
        break;
      case 'snapshot':
        this.load(event.at, Number(event.upto), event.installed === true);
        break;
      case 'restart':
        if (this.replicas.has(event.at)) this.replicas.get(event.at)!.current = -1;
        break;
      default:
    }
  }

  /** Returns one jump of each kind that has occurred. */
  list(): ReplicaJump[] {
    return [this.findOmittedCommand(), this.stepBack].filter((jump) => jump !== undefined);
  }

  private isNoop(value: unknown): boolean {
    return this.header.noop !== undefined && isSameJson(value, this.header.noop);
  }

  /** Without `since`, the trace may have begun after the replica's earlier slots. */
  private replicaAt(node: string, slot: number): Replica {
    let replica = this.replicas.get(node);
    if (replica === undefined)
      this.replicas.set(
        node,
        (replica = { highest: Number(this.header.since ?? slot) - 1, current: -1 }),
      );
    return replica;
  }

  private handle(node: string, slot: number, isCommand: boolean): void {
    const replica = this.replicaAt(node, slot);
    const { highest, latestCommands } = replica;
    replica.current = slot;
    replica.highest = Math.max(highest, slot);
    if (!this.mayHideSnapshots) return;
    if (slot > highest + 1) this.omissions.push({ node, first: highest + 1, last: slot - 1 });
    if (!isCommand || slot <= (latestCommands?.last ?? -1)) return;
    if (latestCommands?.last === slot - 1) latestCommands.last = slot;
    else this.commands.push((replica.latestCommands = { node, first: slot, last: slot }));
  }

  private load(node: string, upto: number, isInstalled: boolean): void {
    const replica = this.replicaAt(node, upto);
    if (isInstalled && upto < replica.current)
      this.stepBack ??= { kind: 'older-snapshot', node, slot: upto };
    if (isInstalled) replica.current = upto;
    replica.highest = Math.max(replica.highest, upto);
  }

  private findOmittedCommand(): ReplicaJump | undefined {
    const commands = this.commands.sort(byFirstSlot);
    let index = 0;
    for (const { node, first, last } of this.omissions.sort(byFirstSlot)) {
      while (index < commands.length && commands[index]!.last < first) index++;
      const slot = Math.max(first, commands[index]?.first ?? Infinity);
      if (slot <= last) return { kind: 'unlogged-snapshot', node, slot };
    }
    return undefined;
  }
}

/** Tracks how far each node has trimmed its replicated log. */
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import type { Compaction, NodeCompaction } from '../../../rules/forgotten-votes.js';
import { NO_COMPACTION } from '../../../rules/forgotten-votes.js';

/** Such a node's `trim` is no sign that it has decided: it may only be obeying a leader. */
const logsDecisions = ({ complete, nodes }: TraceHeader, node: string): boolean =>
  complete.includes('decided') &&
  nodes.some(({ id, roles }) => id === node && roles.includes('learner'));

export class TrimTracker {
  private readonly trimmedSlotByNode = new Map<string, number>();
  /** The last slot that each node has trimmed or decided, and so may have trimmed. */
  private readonly settledSlotByNode = new Map<string, number>();
  /** Replaced at each change, so that a promise can keep the one of its time. */
  compaction: Compaction = new Map();

  constructor(private readonly header: TraceHeader) {}

  record(event: TraceEvent): void {
    if (event.kind === 'accepted') this.recordVote(event.at, Number(event.slot));
    if (event.kind === 'decided' || event.kind === 'applied')
      this.settle(event.at, Number(event.slot));
    if (event.kind !== 'trim' && event.kind !== 'snapshot') return;
    this.settle(event.at, Number(event.upto));
    const showsKnowledge = event.kind === 'snapshot' || !logsDecisions(this.header, event.at);
    if (showsKnowledge && Number(event.upto) > this.compactionOf(event.at).known)
      this.update(event.at, { known: Number(event.upto) });
    if (event.kind === 'trim')
      this.trimmedSlotByNode.set(event.at, Math.max(Number(event.upto), this.trimmedBy(event.at)));
  }

  private settle(node: string, slot: number): void {
    if (slot > (this.settledSlotByNode.get(node) ?? -1)) this.settledSlotByNode.set(node, slot);
  }

  /** An acceptor that keeps its slots in a map creates a trimmed one anew for a delayed accept. */
  private recordVote(node: string, slot: number): void {
    const refilledUpto = this.settledSlotByNode.get(node) ?? -1;
    if (slot < refilledUpto)
      this.update(node, {
        refilledFrom: Math.min(slot, this.compactionOf(node).refilledFrom),
        refilledUpto,
      });
  }

  private update(node: string, change: Partial<NodeCompaction>): void {
    this.compaction = new Map(this.compaction).set(node, { ...this.compactionOf(node), ...change });
  }

  compactionOf(node: string): NodeCompaction {
    return this.compaction.get(node) ?? NO_COMPACTION;
  }

  /** Returns the highest slot that all these nodes have trimmed, or -1. */
  trimmedByAll(nodes: readonly string[]): number {
    return Math.min(...nodes.map((node) => this.trimmedBy(node)));
  }

  /**
   * Adds the node's first untrimmed slot as `floor` to a `restart` or `state` event that lists no
   * votes, because the node is not expected to recover the votes that it trimmed.
   */
  withFloor(event: TraceEvent): TraceEvent {
    return (event.kind === 'restart' || event.kind === 'state') && event.votes?.length === 0
      ? Object.assign({ floor: this.trimmedBy(event.at) + 1 }, event)
      : event;
  }

  trimmedBy(node: string): number {
    return this.trimmedSlotByNode.get(node) ?? -1;
  }
}

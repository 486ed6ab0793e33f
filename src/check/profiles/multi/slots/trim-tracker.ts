/** Tracks how far each node has trimmed its replicated log. */
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import type { Compaction } from '../../../rules/forgotten-votes.js';

/** Such a node's `trim` is no sign that it has decided: it may only be obeying a leader. */
const logsDecisions = ({ complete, nodes }: TraceHeader, node: string): boolean =>
  complete.includes('decided') &&
  nodes.some(({ id, roles }) => id === node && roles.includes('learner'));

export class TrimTracker {
  private readonly trimmedSlotByNode = new Map<string, number>();
  /** Replaced at each change, so that a promise can keep the one of its time. */
  compaction: Compaction = new Map();

  constructor(private readonly header: TraceHeader) {}

  record(event: TraceEvent): void {
    if (event.kind !== 'trim' && event.kind !== 'snapshot') return;
    const showsKnowledge = event.kind === 'snapshot' || !logsDecisions(this.header, event.at);
    if (showsKnowledge && Number(event.upto) > (this.compaction.get(event.at) ?? -1))
      this.compaction = new Map(this.compaction).set(event.at, Number(event.upto));
    if (event.kind === 'trim')
      this.trimmedSlotByNode.set(event.at, Math.max(Number(event.upto), this.trimmedBy(event.at)));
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

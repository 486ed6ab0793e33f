/** Tracks how far each node has trimmed its replicated log. */
import type { TraceEvent } from '../../../../trace/wire/wire.js';

export class TrimTracker {
  private readonly trimmedSlotByNode = new Map<string, number>();

  record(event: TraceEvent): void {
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

  private trimmedBy(node: string): number {
    return this.trimmedSlotByNode.get(node) ?? -1;
  }
}

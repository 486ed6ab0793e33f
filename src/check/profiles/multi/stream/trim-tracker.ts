/** Tracks how far each acceptor has trimmed its log. */
export class TrimTracker {
  private readonly trimmedSlotByNode = new Map<string, number>();

  /** For per-node logs: the highest slot that all acceptors have trimmed. */
  trimmedByAll = -1;

  constructor(private readonly acceptors: readonly string[]) {}

  /**
   * Returns true if node `at` and all acceptors have trimmed the slot in the events merged so far.
   */
  isTrimmed(at: string, slot: number): boolean {
    return slot <= this.trimmedByAll && slot <= (this.trimmedSlotByNode.get(at) ?? -1);
  }

  /**
   * Records an acceptor's trim, and returns the highest slot that all acceptors have trimmed, or
   * -1.
   */
  trim(at: string, upto: number): number {
    this.trimmedSlotByNode.set(at, Math.max(upto, this.trimmedSlotByNode.get(at) ?? -1));
    return Math.min(
      ...this.acceptors.map((acceptor) => this.trimmedSlotByNode.get(acceptor) ?? -1),
    );
  }
}

/** Tracks which slots have been used, meaning that some node proposed, voted or decided in them. */
import { SLOT_KINDS } from '../../../../trace/wire/slots.js';
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';

/** A used slot and the line that used it. */
export interface Use {
  readonly slot: number;
  readonly line: number;
}

export class LogUses {
  /** The highest used slot, or -1. */
  highest = -1;
  private line = 0;
  private readonly proposals = new Map<string, Use>();
  /**
   * True if `configure` events are complete. Only then does it matter when a node adopts a
   * configuration.
   */
  readonly areAsked: boolean;

  constructor({ complete }: Pick<TraceHeader, 'complete'>) {
    this.areAsked = complete.includes('configure');
  }

  /**
   * Records an event in a slot. Unless `tracksProposals` is set, only slots above the highest so
   * far matter.
   */
  see(slot: number, event: TraceEvent, line: number): void {
    if (
      this.areAsked &&
      event.kind === 'accept' &&
      slot > (this.proposals.get(event.at)?.slot ?? -1)
    )
      this.proposals.set(event.at, { slot, line });
    if (slot <= this.highest) return;
    const { votes, decided } = event as {
      votes?: readonly unknown[];
      decided?: readonly unknown[];
    };
    if (!SLOT_KINDS.has(event.kind) && (votes?.length ?? 0) + (decided?.length ?? 0) === 0) return;
    this.highest = slot;
    this.line = line;
  }

  get last(): Use | undefined {
    return this.highest < 0 ? undefined : { slot: this.highest, line: this.line };
  }

  /** Returns the node's proposal in the highest slot. */
  proposedBy(node: string): Use | undefined {
    return this.proposals.get(node);
  }
}

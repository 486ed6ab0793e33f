/** Tracks which slots have been used, meaning that some node proposed, voted or decided in them. */

import { SLOT_KINDS } from '../../../../trace/wire/slots.js';
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';

/** A used slot and the line that used it. */
export interface SlotUse {
  readonly slot: number;
  readonly line: number;
}

export class SlotUsage {
  /** The highest used slot, or -1. */
  highestSlot = -1;
  private line = 0;
  private readonly proposals = new Map<string, SlotUse>();
  /**
   * True if the header declares `configure` events complete. Only then can the checker tell that a
   * node proposed in a slot before it adopted that slot's configuration.
   */
  readonly tracksProposals: boolean;

  constructor({ complete }: Pick<TraceHeader, 'complete'>) {
    this.tracksProposals = complete.includes('configure');
  }

  recordProposal(slot: number, node: string, line: number): void {
    if (slot > (this.proposals.get(node)?.slot ?? -1)) this.proposals.set(node, { slot, line });
  }

  /** Each node's proposal in the highest slot. */
  get highestProposals(): ReadonlyMap<string, SlotUse> {
    return this.proposals;
  }

  /** Records that an event refers to a slot. Only the highest slot is remembered. */
  record(slot: number, event: TraceEvent, line: number): void {
    if (slot <= this.highestSlot) return;
    const { votes, decided } = event as {
      votes?: readonly unknown[];
      decided?: readonly unknown[];
    };
    if (!SLOT_KINDS.has(event.kind) && (votes?.length ?? 0) + (decided?.length ?? 0) === 0) return;
    this.highestSlot = slot;
    this.line = line;
  }

  get highestUse(): SlotUse | undefined {
    return this.highestSlot < 0 ? undefined : { slot: this.highestSlot, line: this.line };
  }
}

/** Which slots were used so far: somebody proposed, voted or decided there. */
import { SLOT_KINDS } from '../../../../trace/wire/slots.js';
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';

/** A slot that was used, and in which line. */
export interface Use {
  readonly slot: number;
  readonly line: number;
}

export class LogUses {
  /** The highest slot that was used. */
  highest = -1;
  private line = 0;
  private readonly proposals = new Map<string, Use>();
  /** Only where every node says which configuration it adopts does it matter when it does. */
  readonly areAsked: boolean;

  constructor({ complete }: Pick<TraceHeader, 'complete'>) {
    this.areAsked = complete.includes('configure');
  }

  /** An event in a slot: if nothing is asked of uses, only those above the highest so far matter. */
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

  /** The highest slot in which the node proposed. */
  proposedBy(node: string): Use | undefined {
    return this.proposals.get(node);
  }
}

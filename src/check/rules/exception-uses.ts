/** Records which events need an exception that the header's `exceptions` does not list. */

import type { ExceptionId } from '../../../model/rules/exceptions.js';
import type { PromiseEvent, TraceEvent, TraceHeader } from '../../trace/wire/wire.js';

export interface ExceptionSite {
  readonly at: string;
  readonly line: number;
  /** Absent if the check was deferred, and has not kept the event. */
  readonly event?: TraceEvent | undefined;
  /** True for an entry that would be an ordinary vote if its proposal were logged. */
  readonly lacksProposal?: boolean;
  readonly slot?: number;
  /** True if the trace itself states the reason, so that the header need not. */
  readonly isDeclared?: boolean;
}

export interface ExceptionUse extends ExceptionSite {
  readonly id: ExceptionId;
}

type ExceptionList = Pick<TraceHeader, 'exceptions'>;

export const isUnlisted = ({ exceptions }: ExceptionList, id: ExceptionId): boolean =>
  exceptions !== undefined && !exceptions.includes(id);

function declaresReason(id: ExceptionId, { event, slot }: ExceptionSite): boolean {
  // A crash can keep any acceptor from logging a vote, but does not make it send that vote late.
  if (id === 'interrupted-vote') return event?.kind !== 'accepted';
  if (id !== 'reported-choice') return id === 'shared-ballot';
  const votes = (event as PromiseEvent | undefined)?.votes ?? [];
  return votes.some(
    (vote) => vote.chosen === true && (slot === undefined || Number(vote.slot ?? slot) === slot),
  );
}

export class ExceptionUses {
  private currentSite: ExceptionSite | undefined;
  private readonly declared = new Map<ExceptionId, ExceptionUse>();
  private readonly earliest = new Map<string, ExceptionUse>();
  /** A late start may excuse the earliest use, but excuses this one only if it excuses all. */
  private readonly inHighestSlot = new Map<ExceptionId, ExceptionUse>();

  constructor(private readonly header: ExceptionList) {}

  /** Increases when an unlisted exception is first used without a stated reason. */
  get count(): number {
    return this.earliest.size;
  }

  /** Returns true if no event needs this unlisted exception yet. */
  awaits(id: ExceptionId): boolean {
    return isUnlisted(this.header, id) && !this.earliest.has(id);
  }

  /** Sets the event to which `add` attributes a use by default. */
  beginEvent(event: TraceEvent, line: number): void {
    if (this.header.exceptions !== undefined) this.currentSite = { at: event.at, event, line };
  }

  add(id: ExceptionId, site: Partial<ExceptionSite> = {}): void {
    const { currentSite } = this;
    if (currentSite === undefined || !isUnlisted(this.header, id)) return;
    const { line = currentSite.line } = site;
    const event = line === currentSite.line ? currentSite.event : site.event;
    const use: ExceptionUse = { at: event?.at ?? currentSite.at, ...site, id, event, line };
    if (use.isDeclared ?? declaresReason(id, use)) {
      this.declared.set(id, { ...use, isDeclared: true });
      return;
    }
    // A use that missing events may excuse must not displace one that they cannot.
    const key = use.lacksProposal === true ? `${id} without proposal` : id;
    if (line < (this.earliest.get(key)?.line ?? Infinity)) this.earliest.set(key, use);
    if ((use.slot ?? -1) > (this.inHighestSlot.get(id)?.slot ?? -1))
      this.inHighestSlot.set(id, use);
  }

  list(): ExceptionUse[] {
    return [...this.earliest.values(), ...this.inHighestSlot.values(), ...this.declared.values()];
  }
}

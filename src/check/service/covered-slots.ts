/**
 * Checks `snapshot-is-chosen`: a snapshot or a read covers only slots that can have been chosen.
 * Each slot is examined once, for the first event that covers it. Whether an unchosen slot is a
 * violation is decided at the end, when the start and the gaps of the trace are known.
 */

import { snapshotIsChosen } from '../../../model/rules/log-rules.js';
import type { TracedEvent } from '../../trace/trace.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import type { BlindSpots } from '../evidence/blind-spots.js';
import { type MissingEvents, type Resolution, resolveAll } from '../evidence/resolution.js';
import { type CheckerContext, checkRule } from '../rules/context.js';
import type { Finding } from '../rules/finding.js';

const RULE = 'snapshot-is-chosen';

/** What a slot without a chosen value has so far. */
export interface UnchosenSlot {
  readonly slot: number;
  /** The events that the slot needs, all of them, before a value can be chosen in it. */
  readonly needs: readonly (Pick<MissingEvents, 'kind' | 'suffices'> & {
    readonly nodes: readonly string[];
  })[];
}

/** The replicated log, as far as the events so far show it. */
export interface ChosenSlots {
  /** Returns false if the trace logs too little to show that a slot is not chosen. */
  readonly isKnown: () => boolean;
  /** Returns the highest slot in [from, upto] in which no value can have been chosen. */
  readonly lastUnchosen: (from: number, upto: number) => UnchosenSlot | undefined;
  /** Returns true if the trace logs a proposal in the slot. */
  readonly hasProposal: (slot: number) => boolean;
  /** The lowest slot that has events. The trace says nothing about lower slots. */
  readonly firstSlot: () => number;
  /** Returns false if the merged order of per-node traces may be distorted by another finding. */
  readonly isOrderReliable: () => boolean;
}

/** An event that was the first to cover the slots [from, upto], one of which was not chosen. */
interface EarlyCover {
  readonly event: TraceEvent;
  readonly line: number;
  readonly from: number;
  readonly upto: number;
  readonly unchosen: UnchosenSlot;
  /** False if the merge of per-node traces could have placed the event later. */
  readonly wasHeldBack: boolean;
}

/** A finding, with the unlogged events that would explain it if there can be any. */
export interface CoverFinding {
  readonly finding: Finding;
  readonly resolution: Resolution | undefined;
}

const lastCoveredSlotOf = (event: TraceEvent): number =>
  event.kind === 'snapshot' || event.kind === 'read' ? Number(event.upto ?? -1) : -1;

export class CoveredSlots {
  /** The result of the latest call of `end`. */
  findings: CoverFinding[] = [];
  private readonly earlyCovers: EarlyCover[] = [];
  private firstUncoveredSlot = 0;

  constructor(
    private readonly checkerContext: CheckerContext,
    private readonly log: ChosenSlots,
    private readonly blindSpots: BlindSpots | undefined,
  ) {}

  /**
   * For per-node traces: returns true if the event need not wait for votes. Unless `waitsForAll` is
   * true, it does not wait for slots that may have been chosen before the traces began.
   */
  isReady(event: TraceEvent, waitsForAll: boolean): boolean {
    const upto = lastCoveredSlotOf(event);
    if (upto < this.firstUncoveredSlot || !this.log.isKnown()) return true;
    const slot = this.log.lastUnchosen(this.firstUncoveredSlot, upto)?.slot;
    return slot === undefined || (!waitsForAll && this.mayPrecedeTrace(slot));
  }

  /** Returns true if the event covers a slot without a chosen value. */
  record(event: TraceEvent, line: number): boolean {
    const [from, upto] = [this.firstUncoveredSlot, lastCoveredSlotOf(event)];
    if (upto < from || !this.log.isKnown()) return false;
    this.firstUncoveredSlot = upto + 1;
    const unchosen = this.log.lastUnchosen(from, upto);
    const { exercised } = this.checkerContext;
    if (unchosen?.slot !== upto) exercised[RULE] = (exercised[RULE] ?? 0) + 1;
    if (unchosen === undefined) return false;
    const wasHeldBack = !this.mayPrecedeTrace(unchosen.slot);
    this.earlyCovers.push({ event, line, from, upto, unchosen, wasHeldBack });
    return unchosen.slot >= this.log.firstSlot();
  }

  /** Computes `findings` for the events so far. More events may follow. */
  end(): void {
    this.findings = this.earlyCovers.flatMap((cover) => {
      const isOrderKnown =
        (this.checkerContext.symbols.isInOrder || cover.wasHeldBack) && this.log.isOrderReliable();
      const unchosen = isOrderKnown
        ? cover.unchosen
        : this.log.lastUnchosen(cover.from, cover.upto);
      return unchosen === undefined || unchosen.slot < this.log.firstSlot()
        ? []
        : this.check({ ...cover, unchosen });
    });
  }

  private mayPrecedeTrace(slot: number): boolean {
    return slot < this.log.firstSlot() || slot <= (this.blindSpots?.latestSlot ?? -1);
  }

  private check(cover: EarlyCover): CoverFinding[] {
    const { event, line, upto, unchosen } = cover;
    const { slot } = unchosen;
    const resolution = this.resolve(cover, unchosen);
    if (resolution?.excuse !== undefined) return [];
    const findings: Finding[] = [];
    checkRule(
      { ...this.checkerContext, findings },
      {
        rule: RULE,
        guard: snapshotIsChosen,
        context: { lastCoveredSlot: upto, unchosenSlot: slot },
        line,
        describeViolation: () => ({
          at: event.at,
          got: `a ${event.kind} up to slot ${upto}`,
          expected: `earlier votes from a quorum in slot ${slot}`,
        }),
      },
    );
    return findings.map((finding) => ({ finding: { ...finding, slot }, resolution }));
  }

  /** Returns true if each slot in [from, upto] is chosen, or may have been before the trace starts. */
  areChosenOrExcused(from: number, upto: number, dependentEvent: TracedEvent): boolean {
    const unchosen = this.log.lastUnchosen(from, upto);
    return unchosen === undefined || this.resolve(dependentEvent, unchosen)?.excuse !== undefined;
  }

  private resolve({ event, line }: TracedEvent, unchosen: UnchosenSlot): Resolution | undefined {
    const { blindSpots } = this;
    if (blindSpots === undefined) return undefined;
    const { slot } = unchosen;
    const isProposed = this.log.hasProposal(slot);
    const missingEvents = unchosen.needs.map(({ kind, nodes, suffices }) => {
      const candidates = nodes.map((node) => ({
        node,
        fitsBeforeStart: true,
        fitsAfterEnd: !isProposed || kind === 'accepted',
      }));
      return { kind, slot, candidates, before: { event, line }, suffices };
    });
    return resolveAll(missingEvents, blindSpots);
  }
}

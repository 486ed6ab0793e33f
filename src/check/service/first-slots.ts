/**
 * Checks that a replica begins with the first slot of the run. Implementations number slots from
 * anywhere, so only a lower slot whose chosen value needs applying shows that a replica began late.
 */

import { appliedInOrder } from '../../../model/rules/log-rules.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import type { ChosenLog } from './chosen-log.js';
import type { CommandFindings } from './command-findings.js';
import type { Site } from './command-store.js';

/** The maximum number of slots that are examined when a replica jumps ahead. */
export const MAX_GAP_SLOTS = 100_000;

/** A replica's first `applied`, `executed` or `skipped` line. */
export interface FirstStep extends Site {
  readonly kind: TraceEvent['kind'];
  readonly slot: number;
  /** Kept once it is found, because a long trace forgets the values of its early slots. */
  omittedSlot?: number | undefined;
}

export class FirstSlots {
  /** The number of replicas that began above the lowest slot. */
  lateStartCount = 0;
  /** Null if the replica began with a snapshot, or may have begun in lost lines. */
  private readonly firstSteps = new Map<string, FirstStep | null>();

  /** `needsLine` returns true if the trace would show the replica passing the chosen slot. */
  constructor(
    private readonly findings: CommandFindings,
    private readonly log: ChosenLog,
    private readonly startsMidRun: (at: string) => boolean,
    private readonly needsLine: (step: FirstStep, slot: number) => boolean,
  ) {}

  record(event: TraceEvent, line: number): void {
    const { at, kind } = event;
    const hasSlot = kind === 'applied' || kind === 'executed' || kind === 'skipped';
    if (!(hasSlot || kind === 'snapshot' || kind === 'lost') || this.firstSteps.has(at)) return;
    if (!hasSlot) {
      this.firstSteps.set(at, null);
      return;
    }
    const step: FirstStep = { at, line, kind, slot: Number(event.slot) };
    if (step.slot < this.log.firstSlot) return;
    this.firstSteps.set(at, step);
    this.findings.firstLines.set(line, { at, rules: ['applied-in-order'] });
    step.omittedSlot = this.findOmittedSlot(step);
    if (step.omittedSlot !== undefined) this.lateStartCount += 1;
  }

  /** Reports late starts. This waits for the end, because the omitted slot may be chosen later. */
  check(): void {
    for (const step of this.firstSteps.values()) {
      if (step === null || this.startsMidRun(step.at)) continue;
      const { kind, slot, omittedSlot: next = this.findOmittedSlot(step) } = step;
      if (next === undefined) continue;
      const context = { progress: { next, mayRepeat: false }, slot, maySkipSlots: false };
      this.findings.check('applied-in-order', appliedInOrder, context, step, () => ({
        got: `${kind}: slot ${slot}, as the replica's first slot`,
        expected: `slot ${next}, or a snapshot that includes it`,
      }));
    }
  }

  private findOmittedSlot(step: FirstStep): number | undefined {
    if (!this.findings.isComplete('snapshot') || this.startsMidRun(step.at)) return undefined;
    const lowestSlot = Math.max(this.log.firstSlot, this.log.lowestUsedSlot());
    for (let slot = lowestSlot; slot < Math.min(step.slot, lowestSlot + MAX_GAP_SLOTS); slot++)
      if (this.log.statusOf(slot) === 'chosen' && this.needsLine(step, slot)) return slot;
    return undefined;
  }
}

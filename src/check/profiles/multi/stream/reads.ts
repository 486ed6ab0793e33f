/**
 * Checks local reads for staleness. A read must include every slot that a client had observed
 * before the read began.
 */
import { lastVisibleSlot, readIsFresh } from '../../../../../model/rules/log-rules.js';
import type { ReadEvent, ReturnedEvent } from '../../../../trace/wire/wire.js';
import type { CheckerContext } from '../../../rules/context.js';
import { checkRule } from '../../../rules/context.js';
import type { PassedOverLines } from '../../../evidence/passed-over.js';
import type { ChosenLog } from '../commands/chosen-log.js';

/** The highest slot that a client has observed, and the line that shows it. */
interface ObservedSlot {
  readonly slot: number;
  readonly line: number;
}

const NOTHING_OBSERVED: ObservedSlot = { slot: -1, line: 0 };

export class ReadChecker {
  /**
   * The highest slot that a client has observed. Per-node traces have one entry per node; totally
   * ordered traces have a single entry under the empty string.
   */
  private readonly highestObservedSlots = new Map<string, ObservedSlot>();
  /** The highest `upto` under the same keys, so that no run of no-ops is scanned twice. */
  private readonly highestReadSlots = new Map<string, number>();
  private readonly pendingReads = new Map<
    string,
    { readonly line: number; readonly highestObservedSlots: ObservedSlot }
  >();

  /** `isInOrder` is true if events of different nodes are in real-time order. */
  constructor(
    private readonly checkerContext: CheckerContext,
    private readonly isInOrder: boolean,
    private readonly passedOver: PassedOverLines,
    private readonly log: ChosenLog,
  ) {}

  checkEvent(event: ReadEvent | ReturnedEvent, line: number): void {
    const { at, kind, op } = event;
    const scope = this.isInOrder ? '' : at;
    if (kind === 'returned') {
      if (event.slot !== undefined) this.recordObserved(scope, { slot: Number(event.slot), line });
      return;
    }
    const readKey = op === undefined ? `at ${at}` : `op ${op} ${scope}`;
    if (event.upto === undefined) {
      this.pendingReads.set(readKey, {
        line,
        highestObservedSlots: this.highestObservedSlots.get(scope) ?? NOTHING_OBSERVED,
      });
      return;
    }
    const upto = Number(event.upto);
    const pendingRead = this.pendingReads.get(readKey);
    this.pendingReads.delete(readKey);
    if (pendingRead === undefined) this.passedOver.add('no-start', { event, line });
    else {
      const { slot } = pendingRead.highestObservedSlots;
      checkRule(this.checkerContext, {
        rule: 'read-is-fresh',
        guard: readIsFresh,
        context: { lastReadSlot: upto, acknowledgedSlot: slot },
        isExercised: slot >= 0,
        line,
        describeViolation: () => ({
          at,
          got: `a read that includes only the slots up to ${upto}`,
          expected: `a read that includes slot ${slot}`,
          because: [pendingRead.highestObservedSlots.line, pendingRead.line],
        }),
      });
    }
    // Record the slot that this read observed, because later reads must not return an older state.
    const readBefore = this.highestReadSlots.get(scope) ?? -1;
    this.highestReadSlots.set(scope, Math.max(readBefore, upto));
    const seen = lastVisibleSlot(readBefore, upto, (slot) => this.log.statusOf(slot) === 'no-op');
    if (seen !== undefined) this.recordObserved(scope, { slot: seen, line });
  }

  private recordObserved(scope: string, observedSlot: ObservedSlot): void {
    if (observedSlot.slot > (this.highestObservedSlots.get(scope) ?? NOTHING_OBSERVED).slot)
      this.highestObservedSlots.set(scope, observedSlot);
  }
}

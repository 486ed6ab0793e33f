/**
 * The first pass over per-node traces takes an `accepted` for a stored decision before it sees
 * whether the node's own decision follows. If none does, the slot becomes suspect here.
 */

import type { AcceptedEvent, TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import { type NextStep, AwaitedDecisions, entryKeyOf } from '../../../rules/awaited-decisions.js';
import { type CheckerContext, markException } from '../../../rules/context.js';
import { type Learning, withOutsideFacts } from '../../../rules/outside-facts.js';
import type { TransitionOutcome } from '../slots/state-cache.js';
import type { CandidateViolations } from './candidate-violations.js';

/** An `accepted` that cannot be a vote, and is valid only as a copy of its slot's decision. */
interface Copy {
  readonly slot: number;
  readonly event: AcceptedEvent;
  readonly line: number;
  readonly outcome: TransitionOutcome;
  /** True if a crash or gap came next. Another node's decision then counts, and may be merged later. */
  isInterrupted?: true;
}

export class AwaitedCopies {
  private readonly decisions = new AwaitedDecisions();
  private readonly learningsBySlot = new Map<number, Map<string, Learning>>();
  private readonly unjudged = new Set<Copy>();

  constructor(
    private readonly checker: CheckerContext,
    private readonly candidates: CandidateViolations,
    private readonly isDecided: (slot: number) => boolean,
  ) {}

  feed(event: TraceEvent): void {
    this.decisions.feed(event);
  }

  add(copy: Copy): void {
    this.unjudged.add(copy);
    const settle = (next: NextStep): void => this.settle(copy, next);
    this.decisions.add(copy.event.at, { slot: copy.slot, settle });
  }

  private settle(copy: Copy, next: NextStep): void {
    if (next === 'snapshot') this.recordLearning(copy, 'next');
    if (next === 'other') this.recordLearning(copy, 'not next');
    if (next === 'interruption') copy.isInterrupted = true;
    else this.judge(copy, next !== 'other');
  }

  private judge(copy: Copy, isLearned: boolean): void {
    this.unjudged.delete(copy);
    const { slot, event, line, outcome } = copy;
    const { nextState, lacksProposal } = outcome.transition;
    const suspicion = { suspectedRules: ['promise-kept'], isCertain: false, nextState };
    if (isLearned) markException(this.checker, 'copied-vote', { event, line, slot, lacksProposal });
    else this.candidates.add(slot, { event, line }, suspicion, outcome.slotBallots.active);
  }

  private recordLearning({ slot, event }: Copy, learning: Learning): void {
    const key = entryKeyOf(event);
    const learnings = this.learningsBySlot.get(slot) ?? new Map<string, Learning>();
    if (learnings.get(key) !== 'not next')
      this.learningsBySlot.set(slot, learnings.set(key, learning));
  }

  end(): void {
    for (const copy of this.unjudged)
      this.judge(copy, copy.isInterrupted === true && this.isDecided(copy.slot));
  }

  /** Adds to a slot's header what the slot's own events do not show. */
  markHeader(slot: number, header: TraceHeader): TraceHeader {
    const learnings = this.learningsBySlot.get(slot);
    return learnings === undefined ? header : withOutsideFacts(header, { learnings });
  }
}

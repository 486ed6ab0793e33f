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

export class AwaitedCopies {
  private readonly decisions = new AwaitedDecisions();
  private readonly learningsBySlot = new Map<number, Map<string, Learning>>();
  /** For each entry whose decision has not followed, a function that judges it at the end. */
  private readonly unconfirmed = new Set<() => void>();

  constructor(
    private readonly checker: CheckerContext,
    private readonly candidates: CandidateViolations,
    private readonly isDecided: (slot: number) => boolean,
  ) {}

  feed(event: TraceEvent): void {
    this.decisions.feed(event);
  }

  add(slot: number, event: AcceptedEvent, line: number, outcome: TransitionOutcome): void {
    const { nextState, lacksProposal } = outcome.transition;
    const suspicion = { suspectedRules: ['promise-kept'], isCertain: false, nextState };
    let nextStep: NextStep | undefined;
    const judge = (): void => {
      this.unconfirmed.delete(judge);
      const isLearned =
        nextStep === 'interruption'
          ? this.isDecided(slot)
          : nextStep === 'decision' || nextStep === 'snapshot';
      if (isLearned)
        markException(this.checker, 'copied-vote', { event, line, slot, lacksProposal });
      else this.candidates.add(slot, { event, line }, suspicion, outcome.slotBallots.active);
    };
    const settle = (next: NextStep): void => {
      nextStep = next;
      if (next === 'snapshot') this.recordLearning(slot, entryKeyOf(event), 'next');
      if (next === 'other') this.recordLearning(slot, entryKeyOf(event), 'not next');
      // After a crash, another node's decision counts, and that may be merged later.
      if (next !== 'interruption') judge();
    };
    this.unconfirmed.add(judge);
    this.decisions.add(event.at, { slot, settle });
  }

  private recordLearning(slot: number, key: string, learning: Learning): void {
    const learnings = this.learningsBySlot.get(slot) ?? new Map<string, Learning>();
    if (learnings.get(key) !== 'not next')
      this.learningsBySlot.set(slot, learnings.set(key, learning));
  }

  end(): void {
    for (const judge of this.unconfirmed) judge();
  }

  /** Adds to a slot's header what the slot's own events do not show. */
  markHeader(slot: number, header: TraceHeader): TraceHeader {
    const learnings = this.learningsBySlot.get(slot);
    return learnings === undefined ? header : withOutsideFacts(header, { learnings });
  }
}

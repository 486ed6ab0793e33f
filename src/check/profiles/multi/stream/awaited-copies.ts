/**
 * The first pass takes a vote for a copy before it sees whether the node's decision follows. If none
 * does, the slot becomes suspect here.
 */
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import { AwaitedDecisions, withLearning } from '../../../rules/awaited-decisions.js';
import type { CheckerContext } from '../../../rules/context.js';
import { markException } from '../../../rules/context.js';
import type { TransitionOutcome } from '../slots/state-cache.js';
import type { CandidateViolations } from './candidate-violations.js';

export class AwaitedCopies {
  private readonly decisions: AwaitedDecisions;
  private readonly lateLearnersBySlot = new Map<number, Set<string>>();
  private isAtEnd = false;

  constructor(
    private readonly checker: CheckerContext,
    private readonly candidates: CandidateViolations,
  ) {
    this.decisions = new AwaitedDecisions(checker.symbols.isInOrder);
  }

  feed(event: TraceEvent): void {
    this.decisions.feed(event);
  }

  add(slot: number, event: TraceEvent, line: number, outcome: TransitionOutcome): void {
    const { nextState } = outcome.transition;
    const hasSource = !this.checker.symbols.isInOrder || nextState.state.decisionsByNode.length > 0;
    const settle = (isLearned: boolean): void => {
      if (isLearned) {
        markException(this.checker, 'copied-vote');
        return;
      }
      const suspicion = { suspectedRules: ['promise-kept'], isCertain: false, nextState };
      this.candidates.add(slot, { event, line }, suspicion, outcome.slotBallots.active);
      if (this.isAtEnd) return;
      const lateLearners = this.lateLearnersBySlot.get(slot) ?? new Set();
      this.lateLearnersBySlot.set(slot, lateLearners.add(event.at));
    };
    this.decisions.add(event.at, { slot, hasSource, settle });
  }

  /** Leaves the remaining votes to the second pass. They stay pending, as more events may follow. */
  end(): void {
    this.isAtEnd = true;
    for (const { settle } of this.decisions.pending) settle(false);
    this.isAtEnd = false;
  }

  /** Adds to a slot's header what the slot's own events do not show. */
  markHeader(slot: number, header: TraceHeader): TraceHeader {
    const lateLearners = this.lateLearnersBySlot.get(slot);
    return lateLearners === undefined
      ? header
      : withLearning(header, [...lateLearners], 'not next');
  }
}

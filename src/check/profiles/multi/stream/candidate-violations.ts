/** The slots of a replicated log in which a rule may be violated. Their events are examined in a second pass. */
import { isSafetySeverity, ruleNamed } from '../../../../../model/rules/rules.js';
import type { Ballot } from '../../../../../model/types.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';
import type { Configurations } from '../configurations/configurations.js';
import { LOG_LIMITS } from '../slots/limits.js';
import type { SlotTransition } from '../slots/state-cache.js';

/** A slot in which a rule may be violated, with the line and the rule. */
export interface CandidateViolation {
  readonly slot: number;
  readonly line: number;
  readonly rule: string;
  /** True if the rule is a safety rule. */
  readonly isSerious: boolean;
  /**
   * True if no blind spot can explain the slot's events. Such a slot is not monitored any further.
   */
  readonly isViolation: boolean;
  /**
   * Equal for slots that had the same findings in the same states; 0 if no finding can be
   * unresolved.
   */
  readonly history: number;
  /** False if the second pass may find no violation after all. */
  readonly isCertain: boolean;
  /** The number of epochs that were known when the candidate was recorded. */
  readonly epochs: number;
}

/** The rules whose violation lies in the logged events themselves, whatever else is missing. */
const CONTRADICTION_RULES: ReadonlySet<string> = new Set([
  'agreement',
  'decision-stable',
  'one-value-per-ballot',
  'one-vote-per-ballot',
  'ballot-owned',
  'configuration-of-slot',
]);

type SuspectTransition = Pick<SlotTransition, 'suspectedRules' | 'isCertain'> &
  Partial<Pick<SlotTransition, 'nextState'>>;

export class CandidateViolations {
  /** Each slot's first candidate for a safety rule, or else its first candidate. */
  readonly bySlot = new Map<number, CandidateViolation>();
  /** Increases whenever a slot gets its first candidate or a further one for a safety rule. */
  changeCount = 0;
  private readonly historyIds = new Map<string, number>();

  constructor(
    private readonly configurations: Configurations,
    private readonly blindSpots: BlindSpots | undefined,
  ) {}

  /**
   * Records a candidate, and returns true if the slot needs no further monitoring. If a missing
   * prerequisite may be in a blind spot, the slot is still monitored for contradictions. `ballots`
   * are the slot's ballots.
   */
  add(
    slot: number,
    line: number,
    { suspectedRules, isCertain, nextState }: SuspectTransition,
    ballots: readonly Ballot[] = [],
  ): boolean {
    const rule = suspectedRules[0]!;
    const isSerious = isSafetySeverity(ruleNamed(rule).severity);
    const previous = this.bySlot.get(slot);
    if (previous === undefined && this.bySlot.size >= LOG_LIMITS.candidateViolations && !isSerious)
      return false;
    const mayBeUnresolved =
      this.blindSpots?.mayExist === true &&
      !suspectedRules.some((suspectedRule) => CONTRADICTION_RULES.has(suspectedRule));
    const isViolation = isSerious && !mayBeUnresolved;
    const history = mayBeUnresolved
      ? this.historyId(
          `${previous?.history} ${nextState?.id} ${suspectedRules.join()} ${ballots.join()}`,
        )
      : 0;
    const replacesPrevious = previous === undefined || (isSerious && !previous.isSerious);
    const first = replacesPrevious
      ? { slot, line, rule, isSerious, isCertain, epochs: this.configurations.size }
      : previous;
    this.bySlot.set(slot, {
      ...first,
      isViolation: isViolation || previous?.isViolation === true,
      history,
    });
    if (replacesPrevious || isSerious) this.changeCount += 1;
    return isViolation;
  }

  private historyId(text: string): number {
    if (!this.historyIds.has(text)) this.historyIds.set(text, this.historyIds.size + 1);
    return this.historyIds.get(text)!;
  }

  /**
   * Marks candidates as uncertain if the slot's configuration became known only after they were
   * recorded.
   */
  reviewAfterReconfiguration(): void {
    if (!this.configurations.hasReconfiguration) return;
    for (const [slot, candidate] of this.bySlot) {
      if (candidate.isCertain && this.configurations.inForce(slot).arrivalIndex >= candidate.epochs)
        this.bySlot.set(slot, { ...candidate, isCertain: false });
    }
  }
}

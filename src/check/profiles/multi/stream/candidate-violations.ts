/** The slots of a replicated log in which a rule may be violated. Their events are examined in a second pass. */

import { hasTrait } from '../../../../../model/rules/attributes.js';
import { isSafetySeverity, ruleNamed } from '../../../../../model/rules/rules.js';
import type { Ballot } from '../../../../../model/types.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';
import type { Configurations } from '../configurations/configurations.js';
import { LOG_LIMITS } from '../slots/limits.js';
import type { SlotTransition } from '../slots/state-cache.js';
import { extendQuorumCause, QUORUM_RULES } from './quorum-causes.js';

/** A slot in which a rule may be violated, with the line and the rule. */
export interface CandidateViolation {
  readonly slot: number;
  readonly line: number;
  /** The node and index of the event on that line, if one event raised the suspicion. */
  readonly origin: Pick<TraceEvent, 'at' | 'i'> | undefined;
  readonly rule: string;
  /** True if the rule is a safety rule. */
  readonly isSerious: boolean;
  /**
   * True if the slot has a safety violation that missing events cannot explain, other than of
   * the `QUORUM_RULES`.
   */
  readonly isDefiniteViolation: boolean;
  /** The number of events with such a violation. */
  readonly violationCount: number;
  /** The worst safety failure that the slot seems to show. */
  readonly harm: Harm;
  /**
   * A grouping id: two slots have the same id if they had the same possible violations in the same
   * states. It is 0 if the slot's latest possible violation must be examined on its own.
   */
  readonly violationHistoryId: number;
  /** A coarser grouping for traces without blind spots; see quorum-causes.ts. */
  readonly quorumCause?: string | undefined;
  /** False if the second pass may find no violation after all. */
  readonly isCertain: boolean;
  /**
   * The number of configuration epochs that were known when this possible violation was recorded.
   */
  readonly epochs: number;
}

/** Missing events may explain an unrequested value, but not two values. */
export const HARM = { none: 0, unrequestedValue: 1, twoValues: 2 } as const;
type Harm = (typeof HARM)[keyof typeof HARM];

function harmOf(rule: string): Harm {
  if (ruleNamed(rule).severity !== 'consensus') return HARM.none;
  return hasTrait(rule, 'contradiction') ? HARM.twoValues : HARM.unrequestedValue;
}

/** Each violation may add a value to the slot's state, which every later event copies. */
const MAX_VIOLATIONS_PER_SLOT = 100;

type SuspectTransition = Pick<SlotTransition, 'suspectedRules' | 'isCertain'> &
  Partial<Pick<SlotTransition, 'nextState'>>;

export class CandidateViolations {
  /**
   * For each slot, its first possible violation of a safety rule, or else its first possible
   * violation of any rule.
   */
  readonly candidateBySlot = new Map<number, CandidateViolation>();
  /**
   * Increases whenever a slot gets its first possible violation, or another possible violation of a
   * safety rule.
   */
  changeCount = 0;
  /** The first slot in which each rule is violated, and the first in which it only may be. */
  private readonly firstSlots = new Map<string, number>();
  private readonly historyIds = new Map<string, number>();

  constructor(
    private readonly configurations: Configurations,
    private readonly blindSpots: BlindSpots | undefined,
  ) {}

  /**
   * Records a possible violation in a slot, and returns true if the slot needs no further
   * monitoring. That takes more than one violation of a rule, because later events may show its harm,
   * and the second pass cannot examine every slot. `ballots` are the slot's ballots.
   */
  add(
    slot: number,
    { line, event }: { readonly line: number; readonly event?: TraceEvent },
    { suspectedRules, isCertain, nextState }: SuspectTransition,
    ballots: readonly Ballot[] = [],
  ): boolean {
    const rule = suspectedRules[0]!;
    const isSerious = isSafetySeverity(ruleNamed(rule).severity);
    const previousCandidate = this.candidateBySlot.get(slot);
    const isFirstOfRule = this.noteRules(slot, suspectedRules, isCertain);
    if (
      !isFirstOfRule &&
      previousCandidate === undefined &&
      this.candidateBySlot.size >= LOG_LIMITS.candidateViolations &&
      !isSerious
    )
      return false;
    // One takeover can raise the same doubt in any number of valid slots.
    const isDoubt = !isCertain && nextState !== undefined;
    const mayBeUnresolved =
      this.blindSpots !== undefined &&
      (this.blindSpots.mayLackEvents || isDoubt) &&
      !suspectedRules.some((suspectedRule) => hasTrait(suspectedRule, 'contradiction'));
    const lacksOnlyQuorum =
      this.blindSpots !== undefined && suspectedRules.every((id) => QUORUM_RULES.includes(id));
    const earlierCause = previousCandidate === undefined ? '' : previousCandidate.quorumCause;
    const quorumCause =
      lacksOnlyQuorum && earlierCause !== undefined && event && nextState
        ? extendQuorumCause(earlierCause, event, nextState.state)
        : undefined;
    const isGrouped = mayBeUnresolved || lacksOnlyQuorum;
    const isViolation = isSerious && !isGrouped;
    const violationHistoryId = isGrouped
      ? this.historyId(
          `${previousCandidate?.violationHistoryId} ${nextState?.id} ${suspectedRules.join()} ${ballots.join()}`,
        )
      : 0;
    const replacesPrevious =
      previousCandidate === undefined || (isSerious && !previousCandidate.isSerious);
    const origin = event?.i === undefined ? undefined : { at: event.at, i: event.i };
    const leadingCandidate = replacesPrevious
      ? { slot, line, origin, rule, isSerious, isCertain, epochs: this.configurations.size }
      : previousCandidate;
    const violationCount = (previousCandidate?.violationCount ?? 0) + Number(isViolation);
    const harm = Math.max(previousCandidate?.harm ?? 0, ...suspectedRules.map(harmOf)) as Harm;
    this.candidateBySlot.set(slot, {
      ...leadingCandidate,
      isDefiniteViolation: violationCount > 0,
      violationCount,
      harm,
      violationHistoryId,
      quorumCause,
    });
    if (replacesPrevious || isSerious) this.changeCount += 1;
    return harm === HARM.twoValues || violationCount >= MAX_VIOLATIONS_PER_SLOT;
  }

  /** Returns true if one of the rules is suspected for the first time. */
  private noteRules(slot: number, rules: readonly string[], isCertain: boolean): boolean {
    const { size } = this.firstSlots;
    for (const rule of rules) {
      const key = `${rule} ${isCertain}`;
      if (!this.firstSlots.has(key)) this.firstSlots.set(key, slot);
    }
    return this.firstSlots.size > size;
  }

  firstSlotsOfRules(): Set<number> {
    return new Set(this.firstSlots.values());
  }

  /** Returns true if the slot lacks a proposal or votes, which may precede the trace. */
  mayBeCut(slot: number): boolean {
    const rule = this.candidateBySlot.get(slot)?.rule;
    if (rule === undefined || this.blindSpots === undefined) return false;
    const { latestSlot } = this.blindSpots;
    const lacksPhase2 = rule === 'vote-has-proposal' || rule === 'decision-has-quorum';
    return slot <= latestSlot || (lacksPhase2 && latestSlot >= 0);
  }

  private historyId(text: string): number {
    if (!this.historyIds.has(text)) this.historyIds.set(text, this.historyIds.size + 1);
    return this.historyIds.get(text)!;
  }

  /**
   * Marks a possible violation as uncertain if its slot's configuration became known only after the
   * violation was recorded.
   */
  reviewAfterReconfiguration(): void {
    if (!this.configurations.hasReconfiguration) return;
    for (const [slot, candidate] of this.candidateBySlot) {
      if (
        candidate.isCertain &&
        this.configurations.configurationForSlot(slot).arrivalIndex >= candidate.epochs
      )
        this.candidateBySlot.set(slot, { ...candidate, isCertain: false });
    }
  }
}

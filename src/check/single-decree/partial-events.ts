/**
 * Handles partially logged events, which omit a value or the vote that a promise reports. Rules
 * that depend on the omitted fields do not count towards rule coverage.
 */

import { attributesOf, hasTrait } from '../../../model/rules/attributes.js';
import type { TraceAssumptions } from '../../trace/trace.js';
import { ordinaryVotes } from '../../trace/wire/promise-votes.js';
import type { BallotToken, ReportedVote, TraceEvent } from '../../trace/wire/wire.js';
import type { ExerciseCounts } from '../rules/context.js';
import type { Analysis } from '../types/analysis.js';
import { isTested, findUntestedRules } from '../types/result.js';

/** The placeholder for a proposed value that appears in no logged event. */
export const UNLOGGED_VALUE = 'a value that is not logged';

/** The kinds of event that carry a ballot's value. */
const VALUE_CARRYING_KINDS: ReadonlySet<string> = new Set([
  'accept',
  'accepted',
  'chosen',
  'decided',
]);

export const lacksValue = (vote: { readonly value?: unknown }): boolean => vote.value === undefined;

/**
 * Returns the ballot-value pairs that the event carries or reports. A value is undefined if it is
 * omitted.
 */
export function votesOf(event: TraceEvent): ReportedVote[] {
  const {
    ballot,
    value,
    upto,
    votes = [],
  } = event as {
    readonly ballot?: BallotToken;
    readonly value?: unknown;
    readonly upto?: unknown;
    readonly votes?: readonly ReportedVote[];
  };
  return VALUE_CARRYING_KINDS.has(event.kind) && ballot !== undefined && upto === undefined
    ? [{ ballot, value }, ...ordinaryVotes(votes)]
    : ordinaryVotes(votes);
}

/** Returns the event with each omitted value replaced by `valueOf(ballot)`. */
export function withValues(
  event: TraceEvent,
  valueOf: (ballot: BallotToken) => unknown,
): TraceEvent {
  const fillInValue = (vote: ReportedVote): ReportedVote =>
    lacksValue(vote) ? { ...vote, value: valueOf(vote.ballot) } : vote;
  const { votes } = event as { readonly votes?: readonly ReportedVote[] };
  const eventWithFilledVotes =
    votes === undefined ? event : ({ ...event, votes: votes.map(fillInValue) } as TraceEvent);
  const { ballot, value, upto } = event as Partial<ReportedVote> & { readonly upto?: unknown };
  return VALUE_CARRYING_KINDS.has(event.kind) &&
    ballot !== undefined &&
    value === undefined &&
    upto === undefined
    ? ({ ...eventWithFilledVotes, value: valueOf(ballot) } as TraceEvent)
    : eventWithFilledVotes;
}

/** Returns true if the event omits a value or a promise's report. */
export function isPartiallyLogged(event: TraceEvent): boolean {
  switch (event.kind) {
    case 'accept':
      return event.value === undefined && event.any === undefined;
    case 'chosen':
    case 'decided':
      return event.value === undefined;
    case 'accepted':
      return event.value === undefined && event.upto === undefined;
    case 'promise':
      return event.votes === undefined || event.votes.some(lacksValue);
    case 'restart':
    case 'state':
      return event.votes?.some(lacksValue) ?? false;
    default:
      return false;
  }
}

export class OmissionCounter {
  /** The number of partially logged events. */
  partialEventCount = 0;
  private readonly partialCountByKind = new Map<string, number>();

  recordEvent(event: TraceEvent): void {
    if (!isPartiallyLogged(event)) return;
    this.partialEventCount += 1;
    // A promise without a slot exercises the rules once in every slot.
    const count = event.kind === 'promise' && event.slot === undefined ? Infinity : 1;
    this.partialCountByKind.set(event.kind, (this.partialCountByKind.get(event.kind) ?? 0) + count);
  }

  /**
   * Returns how often each rule was exercised, excluding the checks that relied on inferred fields.
   * Violated rules keep their full count.
   */
  realCoverage(
    exerciseCounts: ExerciseCounts,
    { values, promises, earlyEnd }: Omit<TraceAssumptions, 'isOpen'>,
    violatedRules: ReadonlySet<string>,
  ): ExerciseCounts {
    const isUnverified = (rule: string): boolean =>
      (values && hasTrait(rule, 'compares-values')) ||
      (promises && hasTrait(rule, 'uses-promises')) ||
      (earlyEnd === true && rule === 'accept-has-quorum');
    const assumedCount = (rule: string): number =>
      (attributesOf(rule)?.reads ?? []).reduce(
        (sum, kind) => sum + (this.partialCountByKind.get(kind) ?? 0),
        0,
      );
    const adjustedCount = (rule: string, count: number): number => {
      if (violatedRules.has(rule)) return count;
      return isUnverified(rule) ? 0 : Math.max(0, count - assumedCount(rule));
    };
    return Object.fromEntries(
      Object.entries(exerciseCounts).map(([rule, count]) => [rule, adjustedCount(rule, count)]),
    );
  }
}

/**
 * Removes from the rule coverage every check that relied on inferred values or inferred promise
 * reports. `assumptions` has one entry for each trace whose omitted fields were inferred.
 */
export function withoutAssumedCoverage(
  analysis: Analysis,
  omissions: OmissionCounter,
  assumptions: readonly (Omit<TraceAssumptions, 'isOpen'> | undefined)[],
): Analysis {
  if (omissions.partialEventCount === 0) return analysis;
  const hasAssumedValues = assumptions.some((assumption) => assumption?.values === true);
  const hasDroppedPromises = assumptions.some((assumption) => assumption?.promises === true);
  const violatedRules = new Set(analysis.findings.map(({ rule }) => rule));
  const exerciseCounts = omissions.realCoverage(
    analysis.exercised,
    {
      values: hasAssumedValues,
      promises: hasDroppedPromises,
      earlyEnd: assumptions.some((assumption) => assumption?.earlyEnd === true),
    },
    violatedRules,
  );
  return {
    ...analysis,
    exercised: exerciseCounts,
    tested: isTested(exerciseCounts),
    notTested: findUntestedRules(exerciseCounts),
    omittedFields: { events: omissions.partialEventCount, hasUnknownValues: hasAssumedValues },
  };
}

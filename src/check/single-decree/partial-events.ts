/**
 * Handles partially logged events, which omit a value or the vote that a promise reports. Rules
 * that depend on the omitted fields do not count towards rule coverage.
 */
import type { TraceAssumptions } from '../../trace/trace.js';
import type { BallotToken, ReportedVote, TraceEvent } from '../../trace/wire/wire.js';
import { ordinaryVotes } from '../../trace/wire/promise-votes.js';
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

/**
 * For each kind of event, the rules that cannot really be checked if the event omits its value or
 * reported vote.
 */
const AFFECTED_RULES_BY_KIND: Readonly<Partial<Record<TraceEvent['kind'], readonly string[]>>> = {
  accept: ['one-value-per-ballot', 'accept-takes-highest-vote', 'validity'],
  accepted: ['vote-has-proposal', 'one-vote-per-ballot', 'validity'],
  chosen: ['decision-has-quorum', 'decision-stable', 'agreement', 'validity'],
  decided: ['decision-has-quorum', 'decision-stable', 'agreement', 'validity'],
  promise: [
    'promise-reports-highest-vote',
    'promise-covers-slots',
    'one-vote-per-ballot',
    'vote-has-proposal',
  ],
  restart: ['restart-remembers', 'one-vote-per-ballot', 'vote-has-proposal'],
  state: ['restart-remembers', 'one-vote-per-ballot', 'vote-has-proposal'],
};

/** The rules that compare the values of ballots. */
export const VALUE_RULES = [
  'agreement',
  'validity',
  'accept-takes-highest-vote',
  'one-value-per-ballot',
  'one-vote-per-ballot',
  'vote-has-proposal',
  'decision-has-quorum',
  'decision-stable',
  'applied-is-decided',
];

/** The rules that depend on promises. */
const PROMISE_RULES = [
  'promise-kept',
  'promise-reports-highest-vote',
  'promise-covers-slots',
  'accept-has-quorum',
  'accept-takes-highest-vote',
  'restart-remembers',
];

export class OmissionCounter {
  /** The number of partially logged events. */
  partialEventCount = 0;
  private readonly assumedExerciseCounts = new Map<string, number>();

  recordEvent(event: TraceEvent): void {
    if (!isPartiallyLogged(event)) return;
    this.partialEventCount += 1;
    // A promise without a slot exercises the rules once in every slot.
    const count = event.kind === 'promise' && event.slot === undefined ? Infinity : 1;
    for (const rule of AFFECTED_RULES_BY_KIND[event.kind] ?? [])
      this.assumedExerciseCounts.set(rule, (this.assumedExerciseCounts.get(rule) ?? 0) + count);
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
    const unverifiedRules = new Set([
      ...(values ? VALUE_RULES : []),
      ...(promises ? PROMISE_RULES : []),
      ...(earlyEnd === true ? ['accept-has-quorum'] : []),
    ]);
    const adjustedCount = (rule: string, count: number): number =>
      violatedRules.has(rule)
        ? count
        : unverifiedRules.has(rule)
          ? 0
          : Math.max(0, count - (this.assumedExerciseCounts.get(rule) ?? 0));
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
    untold: { lines: omissions.partialEventCount, supposes: hasAssumedValues },
  };
}

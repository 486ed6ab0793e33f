/** What events leave untold, of all that they could say: values, and the votes that a promise reported. What rests on them is not claimed. */
import type { Supposed } from '../../trace/trace.js';
import type { BallotToken, ReportedVote, TraceEvent } from '../../trace/wire/wire.js';
import type { Exercised } from '../rules/context.js';
import type { Analysis } from '../types/analysis.js';
import { isTested, notTestedOf } from '../types/result.js';

/** Stands for a value of which nothing is known. */
export const NOT_LOGGED = 'a value that is not logged';

/** Kinds that are about the value of a ballot. */
const OF_BALLOT: ReadonlySet<string> = new Set(['accept', 'accepted', 'chosen', 'decided']);

export const lacksValue = (vote: { readonly value?: unknown }): boolean => vote.value === undefined;

/** What the event says of ballots and their values; the value may be missing. */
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
  return OF_BALLOT.has(event.kind) && ballot !== undefined && upto === undefined
    ? [{ ballot, value }, ...votes]
    : [...votes];
}

/** The event with a value wherever it has none for a ballot. */
export function withValues(
  event: TraceEvent,
  valueOf: (ballot: BallotToken) => unknown,
): TraceEvent {
  const valued = (vote: ReportedVote): ReportedVote =>
    lacksValue(vote) ? { ...vote, value: valueOf(vote.ballot) } : vote;
  const { votes } = event as { readonly votes?: readonly ReportedVote[] };
  const whole =
    votes === undefined ? event : ({ ...event, votes: votes.map(valued) } as TraceEvent);
  const { ballot, value, upto } = event as Partial<ReportedVote> & { readonly upto?: unknown };
  return OF_BALLOT.has(event.kind) &&
    ballot !== undefined &&
    value === undefined &&
    upto === undefined
    ? ({ ...whole, value: valueOf(ballot) } as TraceEvent)
    : whole;
}

/** True if it tells something only in part. */
export function isUntold(event: TraceEvent): boolean {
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

/** The rules that a value, or votes, would have put to the test. */
const ASKED: Readonly<Partial<Record<TraceEvent['kind'], readonly string[]>>> = {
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

/** Rules that compare the values of ballots. */
const OF_VALUES = [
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

/** Rules that go by promises. */
const OF_PROMISES = [
  'promise-kept',
  'promise-reports-highest-vote',
  'promise-covers-slots',
  'accept-has-quorum',
  'accept-takes-highest-vote',
  'restart-remembers',
];

export class Untold {
  /** Lines that tell something only in part. */
  lines = 0;
  private readonly asked = new Map<string, number>();

  see(event: TraceEvent): void {
    if (!isUntold(event)) return;
    this.lines += 1;
    // A promise for many slots is put to the test in each.
    const times = event.kind === 'promise' && event.slot === undefined ? Infinity : 1;
    for (const rule of ASKED[event.kind] ?? [])
      this.asked.set(rule, (this.asked.get(rule) ?? 0) + times);
  }

  /** How often each rule was put to the test by what was told, and not by what was supposed. */
  tested(
    exercised: Exercised,
    { values, promises }: Pick<Supposed, 'values' | 'promises'>,
    broken: ReadonlySet<string>,
  ): Exercised {
    const open = new Set([...(values ? OF_VALUES : []), ...(promises ? OF_PROMISES : [])]);
    const timesOf = (rule: string, times: number): number =>
      broken.has(rule)
        ? times
        : open.has(rule)
          ? 0
          : Math.max(0, times - (this.asked.get(rule) ?? 0));
    return Object.fromEntries(
      Object.entries(exercised).map(([rule, times]) => [rule, timesOf(rule, times)]),
    );
  }
}

/** Removes the coverage that rests on assumed values and reports. `assumed`: for each trace that was filled in. */
export function withoutAssumedCoverage(
  analysis: Analysis,
  untold: Untold,
  assumed: readonly (Pick<Supposed, 'values' | 'promises'> | undefined)[],
): Analysis {
  if (untold.lines === 0) return analysis;
  const values = assumed.some((each) => each?.values === true);
  const promises = assumed.some((each) => each?.promises === true);
  const violated = new Set(analysis.findings.map(({ rule }) => rule));
  const exercised = untold.tested(analysis.exercised, { values, promises }, violated);
  return {
    ...analysis,
    exercised,
    tested: isTested(exercised),
    notTested: notTestedOf(exercised),
    untold: { lines: untold.lines, supposes: values },
  };
}

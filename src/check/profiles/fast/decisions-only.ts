/**
 * Logs with fast ballots that leave something out. Nothing can be inferred there from what is missing: a ballot has many values, and whether it is
 * fast shows in what its leader sent. So only what was decided is judged.
 */
import type { TraceEvent, TraceHeader } from '../../../trace/wire/wire.js';
import type { CheckResult } from '../../analysis/result.js';
import { lackingIn } from '../../rules/unlogged.js';

const NEEDED = ['promise', 'accept', 'accepted'] as const;

/** What of a log can be judged, and what that says of the whole. */
interface Judgeable {
  readonly header: TraceHeader;
  readonly of: <T extends { readonly event: TraceEvent }>(events: readonly T[]) => T[];
  readonly claim: (result: CheckResult) => CheckResult;
}

/** Of a log with fast ballots. `events`: all, in any order. Null if all can be judged. */
export function onlyDecisions(
  header: TraceHeader,
  events: readonly TraceEvent[],
): Judgeable | null {
  const lost = events.reduce(
    (sum, event) => sum + (event.kind === 'lost' ? Number(event.count ?? 1) : 0),
    0,
  );
  const missing: readonly string[] = events.some(({ kind }) => kind === 'lost')
    ? NEEDED
    : NEEDED.filter((kind) => !header.complete.includes(kind));
  if (missing.length === 0) return null;
  const lacking = (notTested: readonly string[]): CheckResult['lacking'] =>
    lackingIn(
      { complete: header.complete.filter((kind) => !missing.includes(kind)) },
      new Set(events.map(({ kind }) => kind)),
      notTested,
    );
  return {
    header: { ...header, complete: [] },
    of: (all) =>
      all.flatMap((each) =>
        DECISIONS.has(each.event.kind) ? [{ ...each, event: withoutReasons(each.event) }] : [],
      ),
    claim: (result) => ({
      ...result,
      events: events.length,
      verdict: result.verdict === 'unsafe' ? 'unsafe' : 'inconclusive',
      lacking: lacking(result.notTested),
      lost,
      unseen: missing,
    }),
  };
}

const DECISIONS: ReadonlySet<string> = new Set(['decided', 'chosen', 'returned']);

/** Whose votes were counted, and in which ballot, proves nothing. */
function withoutReasons(event: TraceEvent): TraceEvent {
  const {
    ballot: _,
    quorum: __,
    ...decision
  } = event as TraceEvent & { readonly ballot?: unknown; readonly quorum?: unknown };
  return decision as TraceEvent;
}

/** Looks for mistakes in reporting that would explain a failed run. They never change a verdict. */
import { provenanceOf } from '../../trace/provenance.js';
import type { Trust } from '../evidence/types.js';
import { checkTrace } from '../pipeline.js';
import { mergeNodeLogs } from '../run-in-order.js';
import type { NodeLog } from '../types/profile.js';
import { isSafetyFinding } from '../rules/finding.js';
import type { CheckResult, Slip } from '../types/result.js';
import {
  historyStamp,
  reportBeforeSync,
  sharedBallots,
  slotForFrom,
  unelectedFirstBallot,
  unmarkedPages,
  unreportedOwn,
  unreportedSnapshot,
} from './protocol-readings.js';
import type { AdapterFacts, Cause, FailedRun, Reading, Run } from './reading.js';
import { ownValue, undeclaredBatch, undeclaredNoop } from './value-readings.js';

const READINGS: Readonly<Record<string, (run: FailedRun) => Reading | undefined>> = {
  'undeclared-noop': undeclaredNoop,
  'undeclared-batch': undeclaredBatch,
  'own-value': ownValue,
  'shared-ballots': sharedBallots,
  'history-stamp': historyStamp,
  'unelected-first-ballot': unelectedFirstBallot,
  'report-before-sync': reportBeforeSync,
  'slot-for-from': slotForFrom,
  'unmarked-pages': unmarkedPages,
  'unreported-own-promise': (run) => unreportedOwn('promise', run),
  'unreported-own-vote': (run) => unreportedOwn('accepted', run),
  'unreported-snapshot': unreportedSnapshot,
};

/** Each reading is checked from its start, in memory. */
export const MAX_REREAD_EVENTS = 20_000;
const MAX_READINGS = 20;
const MAX_UNLOGGED_STEPS = 100_000;

/** Where missing events may explain a violation, the other readings would fit many correct logs. */
const READINGS_OF_UNRESOLVED = ['undeclared-noop', 'undeclared-batch', 'slot-for-from'];

function firstUnresolved({ evidence }: CheckResult): Cause | undefined {
  const gap = evidence?.gaps.find((each) => each.kind === 'unresolved');
  return gap && { ...gap, because: [] };
}

/** The events of a mapped log are not the user's to correct. */
const mayHaveSlips = (result: CheckResult): boolean =>
  (result.first ?? firstUnresolved(result)) !== undefined &&
  result.events <= MAX_REREAD_EVENTS &&
  provenanceOf(result.trace.header) === undefined;

/** Adds the slips whose correction makes the whole run valid, if there are any. */
export function withSlips(
  result: CheckResult,
  original: Run,
  trust: Trust,
  adapter?: AdapterFacts,
): CheckResult {
  if (!mayHaveSlips(result) || original.header.order !== 'total') return result;
  // A harmless deviation elsewhere must not hide the slip behind a safety violation.
  const tolerated = result.findings.some(isSafetyFinding)
    ? result.findings.filter((finding) => !isSafetyFinding(finding)).map(({ rule }) => rule)
    : [];
  let readingsLeft = MAX_READINGS;

  function explain(run: Run, earlierCause?: Cause): Slip[] | undefined {
    const cause = judge(run, trust, tolerated);
    if (cause === 'valid') return [];
    if (cause === 'unknown' || (earlierCause && !isProgress(earlierCause, cause))) return undefined;
    for (const [id, read] of Object.entries(READINGS)) {
      if (result.first === undefined && !READINGS_OF_UNRESOLVED.includes(id)) continue;
      const reading = read({ ...run, cause, adapter });
      if (reading === undefined) continue;
      if (readingsLeft-- <= 0) return undefined;
      const { condition, remedy, ...correction } = reading;
      const others = explain({ ...run, ...correction }, cause);
      if (others !== undefined)
        return [{ id, condition, remedy }, ...others.filter((other) => other.id !== id)];
    }
    return undefined;
  }

  const slips = explain(original) ?? [];
  return slips.length === 0 ? result : { ...result, slips };
}

export const withSlipsInLogs = async (
  result: CheckResult,
  logs: readonly NodeLog[],
  trust: Trust,
): Promise<CheckResult> =>
  mayHaveSlips(result) ? withSlips(result, (await mergeNodeLogs(logs)).trace, trust) : result;

/** One event may violate several rules, or one rule in several slots. */
const isProgress = (before: Cause, after: Cause): boolean =>
  after.line === before.line
    ? after.rule !== before.rule || after.slot !== before.slot || after.expected !== before.expected
    : after.line > before.line;

/** Returns the earliest violation, if there is one. */
function judge(
  { header, events }: Run,
  trust: Trust,
  tolerated: readonly string[],
): Cause | 'valid' | 'unknown' {
  const numbered = events.map(({ event }, index) => ({ event, line: index + 1 }));
  const originalLine = (line: number): number => events[line - 1]?.line ?? 0;
  try {
    const result = checkTrace(
      { file: 'events', header, headerLine: 0, events: numbered, warnings: [] },
      trust,
      { explorations: { left: 0 }, maxSteps: MAX_UNLOGGED_STEPS },
    );
    const cause =
      result.findings.find(
        (finding) =>
          isSafetyFinding(finding) ||
          (finding.severity === 'deviation' && !tolerated.includes(finding.rule)),
      ) ?? firstUnresolved(result);
    if (cause === undefined) return result.evidence?.gaps.length === 0 ? 'valid' : 'unknown';
    return { ...cause, line: originalLine(cause.line), because: cause.because.map(originalLine) };
  } catch {
    // A correction may yield events that the checker refuses, which must not cost the verdict.
    return 'unknown';
  }
}

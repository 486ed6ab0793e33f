/** Finds the events that show how two different values were chosen or decided. */

import type { CheckResult } from '../../check/pipeline.js';
import { checkEvent } from '../../check/rules/check-event.js';
import { compileTrace } from '../../check/rules/compile.js';
import { createCheckerContext } from '../../check/rules/context.js';
import type { Finding } from '../../check/rules/finding.js';
import { findStoredLines } from '../../check/rules/stored-lines.js';
import type { Trace } from '../../trace/trace.js';
import { ballotOrder } from '../../trace/wire/ballots.js';
import { isMultiPaxos } from '../../trace/wire/profiles.js';
import type { AcceptedEvent } from '../../trace/wire/wire.js';
import { formatBallot, formatValue } from '../text/event.js';
import { traceOfFinding } from './event-lookup.js';
import { formatShortPlace } from './places.js';
import { checkWordingOf } from './profiles.js';

export interface ConflictingValue {
  /** True if the trace shows a quorum of votes, and false if it shows only a decision. */
  readonly isChosen: boolean;
  readonly text: string;
}

function describeChoice(trace: Trace, lastVote: AcceptedEvent, lastLine: number): string {
  const { key } = ballotOrder(trace.header);
  const value = formatValue(lastVote.value);
  const storedLines = findStoredLines(compileTrace(trace));
  const placeByVoter = new Map<string, string>();
  for (const { event, line } of trace.events) {
    if (line > lastLine) break;
    if (storedLines.has(line)) continue;
    if (event.kind !== 'accepted' || key(event.ballot) !== key(lastVote.ballot)) continue;
    if (event.value !== undefined && formatValue(event.value) === value)
      placeByVoter.set(event.at, formatShortPlace(trace, line));
  }
  const places = [...placeByVoter.values()].join(', ');
  return `${value} chosen in ballot ${formatBallot(lastVote.ballot)} (${places})`;
}

/**
 * Returns the values that conflict in an `agreement` finding. Returns an empty list if the trace
 * does not name two values, or if its values only stand for the updates of a register.
 */
export function findConflictingValues(result: CheckResult, finding: Finding): ConflictingValue[] {
  const trace = traceOfFinding(result, finding);
  if (finding.rule !== 'agreement' || checkWordingOf(result).describeDisagreement !== undefined)
    return [];
  // The events of several slots cannot be replayed as one decision.
  if (trace === result.trace && isMultiPaxos(trace.header)) return [];
  const context = createCheckerContext(compileTrace(trace));
  const values = new Map<string, ConflictingValue>();
  for (const { event, line } of trace.events) {
    if (line > finding.line) break;
    const chosenCount = context.state.chosen.length;
    checkEvent(context, event, line);
    if (!('value' in event) || event.value === undefined) continue;
    const value = formatValue(event.value);
    if (event.kind === 'accepted' && context.state.chosen.length > chosenCount)
      values.set(value, { isChosen: true, text: describeChoice(trace, event, line) });
    else if (['decided', 'chosen', 'applied'].includes(event.kind) && !values.has(value)) {
      const text = `${value} decided by ${event.at} (${formatShortPlace(trace, line)})`;
      values.set(value, { isChosen: false, text });
    }
  }
  return values.size < 2 ? [] : [...values.values()];
}

/** Applies the header's `exceptions`. See "Listing your exceptions" in spec/evidence.md. */

import {
  type ExceptionId,
  EXCEPTIONS,
  isExceptionId,
  mimickedBy,
} from '../../model/rules/exceptions.js';
import type { Trace } from '../trace/trace.js';
import type { BlindSpots } from './evidence/blind-spots.js';
import type { BlindSpot, UnlistedException } from './evidence/types.js';
import { type ExceptionUse, isUnlisted } from './rules/exception-uses.js';
import { type Finding, isSafetyFinding } from './rules/finding.js';
import { type Analysis, hasCounterexample } from './types/analysis.js';

export function usedExceptionsOf(analysis: Analysis, blindSpots: BlindSpots): ExceptionId[] {
  // Exceptions only lengthen the report of a run that has failed anyway.
  if (hasCounterexample(analysis)) return [];
  // In a late trace, the lowest ballot was elected before the first line.
  const precedesTrace = (id: ExceptionId): boolean =>
    id === 'lowest-ballot' && blindSpots.start.ofTrace.kind === 'cut';
  return Object.keys(analysis.exercised)
    .filter(isExceptionId)
    .filter((id) => analysis.exercised[id]! > 0 && !precedesTrace(id))
    .sort();
}

/** Adds a gap for each unlisted exception that the run needs, and a violation if it is definite. */
export function withUnlistedExceptions(analysis: Analysis, blindSpots: BlindSpots): Analysis {
  if (blindSpots.header.exceptions === undefined) return analysis;
  let result = analysis;
  for (const id of usedExceptionsOf(analysis, blindSpots)) {
    if (!isUnlisted(blindSpots.header, id)) continue;
    const uses = (analysis.exceptionUses ?? []).filter((use) => use.id === id);
    const unexcused = uses.filter((use) => use.isDeclared !== true && !isEarly(use, blindSpots));
    // Without any use, only inferred events need the exception.
    if (uses.length > 0 && unexcused.length === 0) continue;
    const definite = unexcused.find((use) => doubtsAbout(use, blindSpots).length === 0);
    result = withUse(result, id, definite ?? unexcused[0], blindSpots);
  }
  return result;
}

const missingKindOf = ({ id, lacksProposal }: ExceptionUse): string | undefined =>
  lacksProposal === true ? 'accept' : mimickedBy(id);

/** Returns true if the events that would spare the exception may precede a late trace. */
function isEarly(use: ExceptionUse, blindSpots: BlindSpots): boolean {
  const { slot = Infinity } = use;
  if (missingKindOf(use) === undefined || slot > blindSpots.latestSlot) return false;
  if (blindSpots.since !== undefined) return true;
  return doubtsAbout(use, blindSpots).some(
    (spot) => spot.kind === 'open-start' && blindSpots.startOf(spot.node).kind === 'cut',
  );
}

/** Returns the blind spots that may hold events with which the exception is not needed. */
function doubtsAbout(use: ExceptionUse, blindSpots: BlindSpots): BlindSpot[] {
  const kind = missingKindOf(use);
  if (kind === undefined) return [];
  const isOwnEvent = kind === 'accepted' || kind === 'applied';
  const inferredKinds = blindSpots.header.complete.includes(kind) ? [] : [kind];
  return blindSpots.describe(inferredKinds).filter((spot) => {
    if (spot.kind === 'never-logged') return spot.eventKind === kind;
    if (spot.kind === 'inferred-events') return spot.eventKinds.includes(kind);
    if (!isOwnEvent || spot.kind === 'lossy') return true;
    return (spot.kind === 'gap' || spot.kind === 'open-start') && spot.node === use.at;
  });
}

const hasLine = ({ events }: Trace, line: number): boolean =>
  events.some((traced) => traced.line === line);

/** A streaming check keeps no events, but the report quotes this one. */
function withEvent(trace: Trace, { event, line }: ExceptionUse): Trace {
  if (event === undefined || hasLine(trace, line)) return trace;
  return { ...trace, events: [...trace.events, { event, line }].sort((a, b) => a.line - b.line) };
}

function withUse(
  analysis: Analysis,
  id: ExceptionId,
  use: ExceptionUse | undefined,
  blindSpots: BlindSpots,
): Analysis {
  const { rule, expected, got } = EXCEPTIONS[id];
  const slotTrace = use?.slot === undefined ? undefined : analysis.slots?.get(use.slot);
  // A report looks for the event in its slot's own trace, if there is one.
  const namesSlot =
    use?.slot !== undefined && (slotTrace === undefined || hasLine(slotTrace, use.line));
  const facts = {
    rule,
    line: use?.line ?? analysis.trace.headerLine,
    at: use?.at,
    ...(namesSlot && { slot: use.slot }),
    expected,
    got,
  };
  const doubts = use === undefined ? [] : doubtsAbout(use, blindSpots);
  const isDefinite = use !== undefined && doubts.length === 0 && analysis.clocks === undefined;
  const gap: UnlistedException = {
    kind: 'unlisted-exception',
    id,
    ...facts,
    isDefinite,
    blindSpots: doubts,
  };
  const trace = use === undefined ? analysis.trace : withEvent(analysis.trace, use);
  const result = { ...analysis, trace, gaps: [...analysis.gaps, gap] };
  if (!isDefinite) return result;
  blindSpots.testRunStartAssumption(use.at, (ifCut) => doubtsAbout(use, ifCut).length > 0);
  // The event did no harm in this run, even if its rule's other violations do.
  return withFinding(result, {
    ...facts,
    severity: 'safety',
    blocked: [],
    because: [],
    exception: id,
  });
}

/** Any other safety violation stays the first, because the exception may be its consequence. */
function withFinding(analysis: Analysis, finding: Finding): Analysis {
  const { first } = analysis;
  const staysFirst =
    first !== undefined &&
    isSafetyFinding(first) &&
    (first.exception === undefined || first.line <= finding.line);
  return {
    ...analysis,
    findings: [...analysis.findings, finding].sort((a, b) => a.line - b.line),
    first: staysFirst ? first : finding,
    tested: true,
  };
}

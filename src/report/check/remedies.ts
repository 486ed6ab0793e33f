/**
 * The remedies that depend on what the user can change, or on what the input already shows. Each is
 * undefined if the user could not follow it. conformance/self-tests/erasure/advice.ts follows the
 * printed remedies, and tests that they work.
 */

import { type LimitName, raiseLimitHint } from '../../check/evidence/limits.js';
import type { BlindSpot } from '../../check/evidence/types.js';
import type { CheckResult } from '../../check/pipeline.js';
import { provenanceOf } from '../../trace/provenance.js';
import { traceProfileOf } from '../../trace/wire/profiles.js';
import type { StartConfiguration } from '../../trace/wire/wire.js';

export type Remedy = string | undefined;

const join = (remedies: readonly Remedy[], separator: string): Remedy =>
  [...new Set(remedies)].filter((remedy) => remedy !== undefined).join(separator) || undefined;

/** Joins remedies of which any one is enough. */
export const anyOf = (...remedies: readonly Remedy[]): Remedy => join(remedies, '; or ');

/** Joins remedies that are needed together. */
export const allOf = (...remedies: readonly Remedy[]): Remedy => join(remedies, '. Also, ');

export interface ResultWithAudience extends CheckResult {
  /** Set if `drive` recorded the trace. Its user writes no header, and has no `--limit` option. */
  readonly placeOfDeclarations?: string;
}

export const raiseLimit = (result: ResultWithAudience, name: LimitName): string =>
  result.placeOfDeclarations !== undefined
    ? `run "paxcheck check --limit ${name}=N" on the saved trace`
    : raiseLimitHint(name);

/** Names the field in which the user lists the kinds of event that are always logged. */
export const completeField = ({ placeOfDeclarations }: ResultWithAudience): string =>
  `"complete" in ${placeOfDeclarations ?? 'the header'}`;

const isMapped = ({ evidence }: CheckResult): boolean => evidence?.map !== undefined;

/** Returns true for the log files of a system such as etcd, whose log lines the user cannot change. */
export const hasFixedLogging = ({ trace }: CheckResult): boolean =>
  provenanceOf(trace.header)?.isBuiltIn === true;

/** Returns a remedy that changes what the nodes log, if the user can do that. */
export const changeLogging = (result: CheckResult, remedy: Remedy): Remedy =>
  hasFixedLogging(result) ? undefined : remedy;

export const hasTotalOrder = ({ trace: { header } }: CheckResult): boolean =>
  header.order === 'total' && header.linearized !== true;

/** The header of a result no longer lists the complete kinds that never occur. */
export const undeclaredKindsOf = (
  kinds: readonly string[],
  { trace, unlogged }: CheckResult,
): string[] =>
  kinds.filter((kind) => !trace.header.complete.includes(kind) && !unlogged.includes(kind));

const FIELD_REMEDIES = {
  value: '"value" in every proposal, vote and decision',
  votes: '"votes" in every promise ([] for none, not null)',
};

export function logOmittedFields({ evidence }: CheckResult): Remedy {
  const omission = evidence?.assumptions.find((assumption) => assumption.kind === 'omitted-fields');
  if (omission === undefined) return undefined;
  const { value, votes } = FIELD_REMEDIES;
  return `log ${omission.only === undefined ? `${value}, and ${votes}` : FIELD_REMEDIES[omission.only]}`;
}

const hasBlindSpot = ({ evidence }: CheckResult, kind: BlindSpot['kind']): boolean =>
  evidence?.blindSpots.some((blindSpot) => blindSpot.kind === kind) === true;

const mayStartLate = (result: CheckResult): boolean =>
  hasBlindSpot(result, 'open-start') ||
  Number(result.trace.header.since ?? 0) > 0 ||
  result.evidence?.assumptions.some(({ kind }) => kind === 'excused-start') === true;

/** Names the place where the user declares a header field. */
export function headerPlace(result: CheckResult): string {
  if (hasFixedLogging(result)) return `a copy of the map (paxcheck map ${result.evidence!.map!})`;
  if (isMapped(result)) return "the map's header";
  return (result.evidence?.files.length ?? 1) > 1 ? 'each header' : 'the header';
}

export const fixOrList = (exception: string, result: CheckResult): string =>
  `correct the node or, if this is your design, add "${exception}" to "exceptions" in ${headerPlace(result)}`;

/** `drive` writes its own headers, and the system behind a built-in map is not the user's design. */
export function forbidExceptions(result: CheckResult): Remedy {
  const { verdict, trace, evidence } = result;
  const isPass = verdict === 'conforms' || verdict === 'deviates';
  if (!isPass || trace.header.exceptions !== undefined || evidence?.trust === 'harness')
    return undefined;
  // A missing start can mimic an exception, and no header forbids such a use.
  if (mayStartLate(result)) return undefined;
  return changeLogging(
    result,
    `if this is not your design, forbid it with "exceptions": [] in ${headerPlace(result)}`,
  );
}

/** `--strict` blames a node for every missing event, so it suits only input that may have them all. */
export function passStrict(result: CheckResult): Remedy {
  const lacksEvents =
    mayStartLate(result) ||
    hasBlindSpot(result, 'inferred-events') ||
    hasBlindSpot(result, 'absent-member');
  return lacksEvents || result.evidence?.trust !== 'log'
    ? undefined
    : 'if the log files hold every event of the whole run, pass --strict';
}

/** A member without events may have been idle, as it often is in a trace written by hand. */
export const declareIdle = (result: CheckResult, nodes: string): Remedy =>
  isMapped(result) || mayStartLate(result) || result.evidence?.trust !== 'log'
    ? undefined
    : `if ${nodes} did nothing and the trace holds every event of the whole run, pass --strict`;

export const declareEnd = (result: CheckResult): Remedy =>
  isMapped(result)
    ? undefined
    : 'copy the log files while the cluster is idle, and set "events" (the event count) in each header';

/** Returns the way to have the first slots checked too. Rotation may have deleted earlier files. */
export const declareRunStart = (result: CheckResult): Remedy =>
  result.trace.header.since === undefined && !hasFixedLogging(result)
    ? `if logging began with the run, declare "since": 0 in ${headerPlace(result)}`
    : undefined;

/** Slots may count from 1, so `since: 1` would not say that the trace starts late. */
const SET_SINCE =
  'set "since" to the first slot above all that were in use before logging began (at least 2)';

/** Returns the ways to get a verdict for log files that may start in mid-run. */
export function resolveStart(result: CheckResult): Remedy {
  const { header } = result.trace;
  const { hasSlots, adoptsWholeLogs } = traceProfileOf(header);
  // These gaps have the remedy.
  const lacksConfiguration = result.evidence?.gaps.some(
    ({ kind }) => kind === 'unknown-configuration' || kind === 'wrong-configuration',
  );
  if (lacksConfiguration === true) return undefined;
  if (Number(header.since ?? 0) > 0) {
    const fields = header.configuration === undefined ? '"since"' : '"since" and "configuration"';
    return (
      `read that line, which may show a real fault. If it depends on events ` +
      `from before logging began, move ${fields} beyond it`
    );
  }
  return anyOf(
    declareRunStart(result),
    (hasSlots || adoptsWholeLogs) && !hasFixedLogging(result)
      ? SET_SINCE
      : 'if earlier log files still exist, supply them',
  );
}

/** No boundary tells a late Multi-Paxos trace the quorums below it, so `since` is no remedy. */
export const restateChanges = (result: CheckResult): Remedy =>
  anyOf(
    declareRunStart(result),
    isMapped(result)
      ? 'if earlier log files still exist, supply them'
      : 'keep the first header of the run, and begin the trace with the "configure" lines that were ' +
          "cut off. If there were none, begin it with one for epoch 0 that repeats the header's members and quorums",
  );

/** `logged` is a chosen change, which shows who votes after it but not who voted before. */
export function declareConfiguration(result: CheckResult, logged?: StartConfiguration): Remedy {
  const place = headerPlace(result);
  const setSince = Number(result.trace.header.since ?? 0) > 1 ? '' : `${SET_SINCE}, and `;
  return anyOf(
    declareRunStart(result),
    `${setSince}give the last membership change below "since" as ` +
      `"configuration": {"members": [VOTERS], "from": POSITION} in ${place}`,
    logged &&
      `to check only from the next logged change on, write "since": ${Number(logged.from) + 1}, ` +
        `"configuration": ${JSON.stringify(logged)} in ${place}`,
  );
}

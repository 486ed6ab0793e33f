/** Formats the result of `paxcheck explore` as JSON (see docs/reference/json.md). */

import { omitUndefined } from '../../base/objects.js';
import { coverageWarnings } from './action-coverage.js';
import {
  type AnyRun,
  type ExploreReport,
  type PropertyOutcome,
  type SearchReport,
  type WalkReport,
  describeCoverage,
  describeOutcome,
  outDegreeStatistics,
  reportedViolationOf,
  untakenActionKinds,
  verdictOf,
  witnessOf,
} from './explore-report.js';
import { sizeAdviceOf } from './reduction-text.js';

const searchFields = <R>({ model, result, seconds }: SearchReport<R>): object => ({
  merged: result.merged ?? model.merged,
  reduced: result.reduced ?? undefined,
  reduction: result.reduction,
  distinct: result.distinct,
  depth: result.depth,
  transitions: result.transitions,
  complete: result.complete,
  limit: result.limit,
  frontier: result.frontier,
  glimpsed: result.glimpsed === 0 ? undefined : result.glimpsed,
  outDegree: result.degrees && outDegreeStatistics(result.degrees, result.transitions),
  exploredLength: result.exploredLength,
  symmetry: result.symmetry,
  collisionProbability: result.collisionProbability,
  ...(model.isUserModel === true && { keyOrder: result.keyOrder, inboxOrder: result.inboxOrder }),
  seconds,
  threads: result.threads ?? 1,
  bytes: result.bytes,
  actions: result.actions,
  never: result.actions && untakenActionKinds(result),
});

/** The same seed gives the same fields, except for `seconds`. */
const walkFields = <R>({ random, again, result, seconds }: WalkReport<R>): object => ({
  exhaustive: false,
  random,
  again,
  runs: result.walks,
  steps: result.steps,
  longest: result.longest,
  distinct: result.distinct?.count,
  distinctIsExact: result.distinct?.exact,
  limit: result.limit,
  seconds,
  actions: result.actions,
  kinds: result.kinds,
  never: result.never,
});

const findingFields = ({ run, walk, foundLength, because }: PropertyOutcome<AnyRun>): object =>
  omitUndefined({ length: run?.transitions.length, run: walk, foundLength, because });

export function exploreJson<R extends AnyRun>(report: ExploreReport<R>, verbose = false): object {
  const { model, result, skipped = [] } = report;
  const isSearch = report.random === undefined;
  const advice = isSearch ? sizeAdviceOf(report) : [];
  const violation = reportedViolationOf(report);
  const bounds = model.boundsText === '' ? '' : ` (${model.boundsText})`;
  const witnessFields = (property: PropertyOutcome<R>): object | undefined => {
    const run = witnessOf(model, property);
    return run && { witness: model.counterexampleJson(run, property.name) };
  };
  return omitUndefined({
    format: isSearch ? 'paxcheck-exploration' : 'paxcheck-random',
    version: 1,
    verdict: verdictOf(report),
    statement: `${describeOutcome(report)}${bounds}. ${isSearch ? '' : 'Checked '}${describeCoverage(report)}`,
    ...model.identityJson,
    hint: model.hintFor?.(result.verdict) ?? (advice.length > 0 ? advice.join(' ') : undefined),
    ...(isSearch ? searchFields(report) : walkFields(report)),
    coverage: result.coverage,
    warnings: result.coverage && coverageWarnings(report),
    invariants: result.properties.map((property) => ({
      name: property.name,
      kind: property.kind,
      holds: property.holds,
      ...findingFields(property),
      ...(property.unresolved && {
        unresolved: model.describeUnresolved?.(property.unresolved, property.name).json,
      }),
      ...(verbose && witnessFields(property)),
    })),
    skipped: skipped.length > 0 ? skipped : undefined,
    violation: violation && {
      invariant: violation.name,
      ...findingFields(violation),
      ...model.counterexampleJson(violation.run, violation.name),
    },
  });
}

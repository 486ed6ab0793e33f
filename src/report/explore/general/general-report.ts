/**
 * Summarizes a result of the general model checker and formats it as JSON (see
 * docs/reference/json.md). The text format is in general-text.ts.
 */
import { plural } from '../../../base/base.js';
import type { ProtocolWalkResult } from '../../../engine/general/random-walk.js';
import type {
  ProtocolPropertyResult,
  ProtocolSearchResult,
} from '../../../engine/general/types.js';
import type { ProtocolRun } from '../../../engine/protocol.js';
import { LIMIT_DESCRIPTIONS } from '../explore-report.js';
import type { GeneralModel } from './general-model.js';

interface ReportBase<S, A> {
  readonly model: GeneralModel<S, A>;
  /** The properties that `--invariant` left out. */
  readonly skipped: readonly string[];
  readonly seconds: number;
}

export interface GeneralSearchReport<S, A> extends ReportBase<S, A> {
  readonly random?: undefined;
  readonly result: ProtocolSearchResult<S, A>;
}

export interface GeneralWalkReport<S, A> extends ReportBase<S, A> {
  readonly random: { readonly runs: number; readonly depth: number; readonly seed: number };
  readonly result: ProtocolWalkResult<S, A>;
}

export type GeneralReport<S, A> = GeneralSearchReport<S, A> | GeneralWalkReport<S, A>;

export type Violation<S, A> = ProtocolPropertyResult<S, A> & { readonly run: ProtocolRun<S, A> };

/** Returns the violated invariant with the shortest counterexample. */
export function shortestViolation<S, A>(report: GeneralReport<S, A>): Violation<S, A> | undefined {
  const properties: readonly ProtocolPropertyResult<S, A>[] = report.result.properties;
  return properties
    .filter(
      (property): property is Violation<S, A> =>
        property.holds === false && property.run !== undefined,
    )
    .sort((a, b) => a.run.transitions.length - b.run.transitions.length)[0];
}

export const hasInvariant = <S, A>({ result }: GeneralReport<S, A>): boolean =>
  result.properties.some(({ kind }) => kind !== 'possibility');

/** Returns the clause that follows the verdict in the headline. */
export function describeOutcome<S, A>(report: GeneralReport<S, A>): string {
  const { model, result } = report;
  const violation = shortestViolation(report);
  if (violation !== undefined) return model.describeViolation(violation.name).headline;
  if (report.random !== undefined) return 'random runs found no violation';
  if (result.verdict === 'inconclusive') return LIMIT_DESCRIPTIONS[result.limit ?? 'interrupt'];
  const unreachable = result.properties.flatMap(({ name, holds }) =>
    holds === false ? [name] : [],
  );
  if (unreachable.length > 0) return `no reachable state satisfies ${unreachable.join(' or ')}`;
  return hasInvariant(report) ? model.safeText : 'no invariant was checked';
}

export const describeWalkCoverage = <S, A>({ random, result }: GeneralWalkReport<S, A>): string =>
  `${plural(result.walks, 'random run')} of up to ${plural(random.depth, 'step')}. ` +
  'Random runs are not exhaustive, so they cannot prove safety.';

const searchJson = <S, A>({ model, result }: GeneralSearchReport<S, A>): object => ({
  merged: model.merged,
  distinct: result.distinct,
  depth: result.depth,
  transitions: result.transitions,
  complete: result.complete,
  exploredLength: result.exploredLength,
  symmetry: result.symmetry,
  collisionProbability: result.collisionProbability,
  threads: 1,
  bytes: result.bytes,
});

const walkJson = <S, A>({ random, result }: GeneralWalkReport<S, A>, command?: string): object => ({
  exhaustive: false,
  random,
  again: command,
  runs: result.walks,
  steps: result.steps,
  longest: result.longest,
});

/** Returns the JSON report. `command` is the command line that repeats random runs. */
export function generalJson<S, A>(report: GeneralReport<S, A>, command?: string): object {
  const { model, result, skipped, seconds } = report;
  const violation = shortestViolation(report);
  return {
    format: report.random === undefined ? 'paxcheck-exploration' : 'paxcheck-random',
    version: 1,
    verdict: result.verdict,
    statement: describeOutcome(report) + (model.boundsText === '' ? '' : ` (${model.boundsText})`),
    ...model.identityJson,
    hint: model.hintFor?.(result.verdict),
    ...(report.random === undefined ? searchJson(report) : walkJson(report, command)),
    limit: result.limit,
    seconds,
    invariants: result.properties.map(({ name, kind, holds, run }) => ({
      name,
      kind,
      holds,
      length: run?.transitions.length,
    })),
    ...(skipped.length > 0 && { skipped }),
    violation: violation && {
      invariant: violation.name,
      length: violation.run.transitions.length,
      ...model.counterexampleJson(violation.run),
    },
  };
}

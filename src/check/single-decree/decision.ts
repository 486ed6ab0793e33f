/**
 * Analyses one consensus instance: a single-decree trace, a register's update, or one slot of a
 * replicated log.
 *
 * The *closed* reading trusts the header's list of complete event kinds. If missing events could
 * explain all its violations, the *open* reading assumes that any kind may be missing, and finds the
 * contradictions that remain. Four doubts add passes: an unknown member, an implausible silent trim
 * and a guessed value each take another open reading, and an unlogged trim repeats them all.
 */

import type { Trace } from '../../trace/trace.js';
import { isFastPaxos } from '../../trace/wire/profiles.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import type { Visibility } from '../diagnosis/classify.js';
import { isPlausibleTrim, silentTrimLines, withFloorsAt } from '../diagnosis/silent-trims.js';
import { limitOf, scaledByLimit } from '../evidence/limits.js';
import type { MergedTrace } from '../ordering/linearize.js';
import { isSafetyFinding } from '../rules/finding.js';
import { withOutsideFacts } from '../rules/outside-facts.js';
import { type Analysis, mayBeExcused, withProbableCause } from '../types/analysis.js';
import { type CheckOptions, createImpactBudget } from '../types/result.js';
import { onlyDecisions } from './decisions-only.js';
import {
  dependsOnValues,
  mayHaveWrongGuess,
  UNLOGGED_PROPOSAL,
  withoutGuessedCounterexample,
  withoutUnknownValues,
} from './guessed-values.js';
import { withHiddenEvents } from './hidden-events.js';
import { asLogged, inferOmittedFields } from './infer-fields.js';
import { readDecision } from './reading.js';
import { readWithRememberedProposals } from './remembered-proposals.js';
import { allowingUnloggedTrims } from './unlogged-trims.js';

export interface DecisionOptions extends CheckOptions {
  /**
   * The parts of the run that the input may not show. If this option is absent, every finding
   * counts as a definite violation.
   */
  readonly visibility?: Visibility;
  /**
   * The events that are valid in no interleaving, if the trace was merged from per-node log files.
   */
  readonly unexplained?: MergedTrace['unexplained'];
  /** If false, the closed reading skips the search for unlogged events. */
  readonly shouldSearchHiddenEvents?: boolean;
}

/** The open reading's step limit if it can only add a contradiction to an inconclusive trace. */
const MAX_OPEN_STEPS = 20_000;

const UNKNOWN_MEMBER: TraceHeader['nodes'][number] = {
  id: '(unknown member)',
  roles: ['acceptor', 'leader'],
};

/**
 * Analyses one consensus instance. The trace must have its omitted fields filled in by
 * `inferOmittedFields`.
 */
export function analyzeDecision(trace: Trace, overrides: DecisionOptions): Analysis {
  const options = { explorations: createImpactBudget(overrides.limits), ...overrides };
  const { spots, slot } = options.visibility ?? {};
  const analysis = readClosedThenOpen(withAbsentAcceptors(trace, options), options);
  if (spots === undefined || slot === undefined) return analysis;
  return allowingUnloggedTrims(analysis, spots, (lenientTrace) =>
    readClosedThenOpen(lenientTrace, withoutImpactSearch(options)),
  );
}

const withoutImpactSearch = (options: DecisionOptions): DecisionOptions => ({
  ...options,
  explorations: { left: 0 },
});

function withAbsentAcceptors(trace: Trace, { visibility }: DecisionOptions): Trace {
  const { spots } = visibility ?? {};
  const absentAcceptors = spots?.survey.acceptors.filter((node) => spots.isAbsent(node)) ?? [];
  if (absentAcceptors.length === 0) return trace;
  return { ...trace, header: withOutsideFacts(trace.header, { absentAcceptors }) };
}

function readClosedThenOpen(trace: Trace, options: DecisionOptions): Analysis {
  const initialReading = readWithRememberedProposals(trace, options, options.visibility);
  const closedReading =
    options.shouldSearchHiddenEvents === false || initialReading.explanation !== undefined
      ? initialReading
      : searchHiddenEvents(initialReading, options);
  const isUndecided = closedReading.unresolved.length > 0 && !hasViolation(closedReading);
  const analysis = isUndecided
    ? withOpenReading(closedReading, options)
    : withoutGuessedViolations(closedReading, options);
  const unexplained = [...(options.unexplained ?? [])].filter(
    ([line]) => initialReading.adoptionLines?.includes(line) !== true,
  );
  return withUnexplainedEvents(withProbableCause(analysis), new Map(unexplained));
}

function searchHiddenEvents(reading: Analysis, options: DecisionOptions): Analysis {
  const lines = silentTrimLines(reading.trace, options.visibility, false);
  const trace = withFloorsAt(reading.trace, lines);
  const analysis = withHiddenEvents({ ...reading, trace }, options, options.visibility);
  return { ...analysis, trace: reading.trace };
}

const hasViolation = ({ findings }: Analysis): boolean => findings.some(isSafetyFinding);

/**
 * A violation is definite if it remains with every silent trim that is possible. One that only an
 * implausible trim explains is unresolved, and a late start does not excuse it.
 */
function withOpenReading(closedReading: Analysis, options: DecisionOptions): Analysis {
  const { trace, unresolved } = closedReading;
  const possibleTrims = [
    ...silentTrimLines(trace, options.visibility, true),
    ...unresolved.flatMap(({ finding, resolution }) =>
      resolution.needs.includes('decided') ? finding.line : [],
    ),
  ];
  const analysis = withContradictions(closedReading, possibleTrims, options);
  const { visibility } = options;
  if (visibility === undefined || hasViolation(analysis) || !unresolved.every(mayBeExcused))
    return analysis;

  const plausibleTrims = possibleTrims.filter((line) => isPlausibleTrim(trace, line, visibility));
  if (plausibleTrims.length === possibleTrims.length) return analysis;
  const plausibleReading = withContradictions(
    closedReading,
    plausibleTrims,
    withoutImpactSearch(options),
  );
  const finding = plausibleReading.findings.find(isSafetyFinding);
  if (finding === undefined) return plausibleReading;
  const resolution = { needs: ['trim'], blindSpots: unresolved[0]!.resolution.blindSpots };
  return { ...analysis, unresolved: [...unresolved, { finding, resolution, count: 1 }] };
}

function withContradictions(
  closedReading: Analysis,
  trimLines: readonly number[],
  options: DecisionOptions,
): Analysis {
  const { unresolved } = closedReading;
  const trace = withFloorsAt(closedReading.trace, trimLines);
  const showsDisagreement = unresolved.some(({ finding }) => finding.severity === 'consensus');
  const mayPass = unresolved.every(mayBeExcused);
  const maxSteps = Math.min(
    options.maxSteps ?? Infinity,
    showsDisagreement || mayPass
      ? limitOf(options.limits, 'unlogged-steps')
      : scaledByLimit(options.limits, 'unlogged-steps', MAX_OPEN_STEPS),
  );
  const openOptions = { ...options, maxSteps };
  if (isExplainedByUnknownMember(trace, openOptions)) return closedReading;
  const openReading = readOpen(trace, openOptions);
  const { explanation } = openReading;
  const lacksRunForExcuse = mayPass && explanation?.outcome === 'spent';
  if (lacksRunForExcuse)
    return { ...closedReading, explanation, gaps: [...closedReading.gaps, ...openReading.gaps] };
  if (!hasViolation(openReading)) return closedReading;
  const definiteReading = withoutGuessedViolations(openReading, openOptions);
  return hasViolation(definiteReading)
    ? withViolationsOf(definiteReading, closedReading)
    : closedReading;
}

const withViolationsOf = (
  { findings, first, impact, quorumUses }: Analysis,
  analysis: Analysis,
): Analysis => ({ ...analysis, findings, first, impact, quorumUses });

function readOpen(trace: Trace, options: CheckOptions): Analysis {
  const loggedTrace = asLogged(trace);
  const events = isFastPaxos(trace.header) ? onlyDecisions(loggedTrace.events) : loggedTrace.events;
  const openTrace = inferOmittedFields({
    ...loggedTrace,
    events,
    header: withOutsideFacts({ ...loggedTrace.header, complete: [] }, { assumesSources: true }),
  });
  return withHiddenEvents(readDecision(openTrace, options), options);
}

function isExplainedByUnknownMember(trace: Trace, options: DecisionOptions): boolean {
  if (options.visibility?.spots.mayHaveUnknownMember !== true) return false;
  const nodes = [...trace.header.nodes, UNKNOWN_MEMBER];
  const largerTrace = { ...trace, header: { ...trace.header, nodes } };
  return !hasViolation(readOpen(largerTrace, withoutImpactSearch(options)));
}

/**
 * Handles a trace for which another guess at the omitted fields might fit better. The lines that
 * need no guessed value are checked alone. If they show no violation, the findings that depend on
 * values are unresolved, and a counterexample has unknown impact.
 */
function withoutGuessedViolations(reading: Analysis, options: CheckOptions): Analysis {
  const { trace, findings } = reading;
  if (trace.supposed?.isOpen !== true) return reading;
  const analysis = { ...reading, quorumUses: [] };
  if (!hasViolation(analysis) || !mayHaveWrongGuess(trace))
    return withoutGuessedCounterexample(analysis);

  const certainReading = readOpen(withoutUnknownValues(trace), options);
  if (hasViolation(certainReading)) return withViolationsOf(certainReading, analysis);
  const guessedFindings = findings.filter(dependsOnValues);
  const otherFindings = findings.filter((finding) => !dependsOnValues(finding));
  if (otherFindings.some(isSafetyFinding)) return withoutGuessedCounterexample(analysis);
  return {
    ...analysis,
    findings: otherFindings,
    first: otherFindings.find(({ severity }) => severity === 'deviation'),
    impact: undefined,
    unresolved: [
      ...analysis.unresolved,
      ...guessedFindings.map((finding) => ({ finding, resolution: UNLOGGED_PROPOSAL, count: 1 })),
    ],
  };
}

/**
 * Adds to the analysis the events that are valid in no interleaving of the log files. If some
 * findings may be due to unlogged events, only the events with a definite violation are added.
 */
function withUnexplainedEvents(
  analysis: Analysis,
  unexplained: MergedTrace['unexplained'],
): Analysis {
  if (analysis.unresolved.length === 0) return { ...analysis, unexplained };
  const violatingLines = new Set(analysis.findings.map(({ line }) => line));
  return {
    ...analysis,
    unexplained: new Map([...unexplained].filter(([line]) => violatingLines.has(line))),
  };
}

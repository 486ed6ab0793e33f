/**
 * Analyses one consensus instance: a single-decree trace, a register's update, or one slot of a
 * replicated log.
 *
 * The trace is checked up to twice. The first pass trusts the header's list of fully logged event
 * kinds, and tests whether unlogged parts of the run could explain each violation. If they could
 * explain every violation found, a second pass assumes that events of any kind may be missing. The
 * second pass finds the contradictions that no missing event explains.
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
  /** If false, the first pass over the trace skips the search for unlogged events. */
  readonly shouldSearchHiddenEvents?: boolean;
}

/**
 * The step limit of the second pass, which assumes that any event may be missing. That pass only
 * looks for additional contradictions, so its limit is lower than the first pass's, unless the
 * logged events already show two chosen values or the trace may pass.
 */
const MAX_OPEN_STEPS = 20_000;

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
    readClosedThenOpen(lenientTrace, { ...options, explorations: { left: 0 } }),
  );
}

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
  return analysis.trace === trace ? { ...analysis, trace: reading.trace } : analysis;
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
  const plausibleReading = withContradictions(closedReading, plausibleTrims, {
    ...options,
    explorations: { left: 0 },
  });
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
  if (options.visibility?.spots.mayHaveUnknownMember === true) {
    const largerClusterTrace = { ...trace, header: withUnknownMember(trace.header) };
    if (
      !hasViolation(
        checkWithAllKindsIncomplete(largerClusterTrace, {
          ...openOptions,
          explorations: { left: 0 },
        }),
      )
    )
      return closedReading;
  }
  const openReading = checkWithAllKindsIncomplete(trace, openOptions);
  const { explanation } = openReading;
  // An excuse needs a run that explains the events.
  if (mayPass && explanation?.outcome === 'spent')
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

function checkWithAllKindsIncomplete(trace: Trace, options: CheckOptions): Analysis {
  const loggedTrace = asLogged(trace);
  const events = isFastPaxos(trace.header) ? onlyDecisions(loggedTrace.events) : loggedTrace.events;
  const openTrace = inferOmittedFields({
    ...loggedTrace,
    events,
    header: withOutsideFacts({ ...loggedTrace.header, complete: [] }, { assumesSources: true }),
  });
  return withHiddenEvents(readDecision(openTrace, options), options);
}

const withUnknownMember = (header: TraceHeader): TraceHeader => ({
  ...header,
  nodes: [...header.nodes, { id: '(unknown member)', roles: ['acceptor', 'leader'] }],
});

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

  const certainReading = checkWithAllKindsIncomplete(withoutUnknownValues(trace), options);
  if (hasViolation(certainReading)) return withViolationsOf(certainReading, analysis);
  const guessedFindings = findings.filter(dependsOnValues);
  if (findings.some((finding) => isSafetyFinding(finding) && !dependsOnValues(finding)))
    return withoutGuessedCounterexample(analysis);
  const otherFindings = findings.filter((finding) => !dependsOnValues(finding));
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

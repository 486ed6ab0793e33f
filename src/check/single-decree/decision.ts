/**
 * Analyses one decision: a single-decree trace, a register's update, or one slot of a replicated log.
 *
 * The trace is read up to twice. The closed reading trusts `complete`, and classifies each finding
 * against the blind spots. If that leaves findings unresolved and none definite, the open reading
 * takes no kind of event to be complete. It finds the contradictions that no missing event explains.
 */
import { isFastPaxos } from '../../trace/wire/profiles.js';
import type { Trace } from '../../trace/trace.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import type { Analysis } from '../types/analysis.js';
import type { CheckOptions } from '../types/result.js';
import { createImpactBudget } from '../types/result.js';
import type { Visibility } from '../diagnosis/classify.js';
import type { MergedTrace } from '../ordering/linearize.js';
import { isSafetyFinding } from '../rules/finding.js';
import { onlyDecisions } from './decisions-only.js';
import { withHiddenEvents } from './hidden-events.js';
import { readDecision } from './reading.js';
import { asLogged, inferOmittedFields } from './infer-fields.js';

export interface DecisionOptions extends CheckOptions {
  /** The blind spots of the input. Without them, every finding is definite. */
  readonly visibility?: Visibility;
  /** The events that no order explains, if the trace was ordered from per-node logs. */
  readonly unexplained?: MergedTrace['unexplained'];
  /** False skips the search for hidden events in the closed reading. */
  readonly searches?: boolean;
}

/** The open reading only looks for further contradictions, so it gives up sooner. */
const MAX_OPEN_STEPS = 20_000;

/**
 * Analyses one decision. The trace must have its omitted fields filled in by `inferOmittedFields`.
 */
export function analyzeDecision(trace: Trace, overrides: DecisionOptions): Analysis {
  const options = { explorations: createImpactBudget(), ...overrides };
  const initialReading = readDecision(trace, options, options.visibility);
  const closedReading =
    overrides.searches === false
      ? initialReading
      : withHiddenEvents(initialReading, options, options.visibility);
  const isUndecided = closedReading.unresolved.length > 0 && !hasViolation(closedReading);
  const analysis = isUndecided
    ? withOpenReading(closedReading, options)
    : withDoubtedValues(closedReading);
  return withUnexplained(withProbableCauses(analysis), overrides.unexplained);
}

const hasViolation = ({ findings }: Analysis): boolean => findings.some(isSafetyFinding);

function withOpenReading(closedReading: Analysis, options: DecisionOptions): Analysis {
  const { trace } = closedReading;
  if (options.visibility?.spots.mayHaveUnknownMember === true) {
    const largerClusterTrace = { ...trace, header: withUnknownMember(trace.header) };
    if (!hasViolation(readOpen(largerClusterTrace, { ...options, explorations: { left: 0 } })))
      return closedReading;
  }
  const openReading = readOpen(trace, options);
  if (!hasViolation(openReading)) return closedReading;
  const { findings, first, consequence, impact } = withDoubtedValues(openReading);
  return { ...closedReading, findings, first, consequence, impact };
}

function readOpen(trace: Trace, options: CheckOptions): Analysis {
  const loggedTrace = asLogged(trace);
  const events = isFastPaxos(trace.header) ? onlyDecisions(loggedTrace.events) : loggedTrace.events;
  const openTrace = inferOmittedFields({
    ...loggedTrace,
    events,
    header: { ...loggedTrace.header, complete: [] },
  });
  const maxSteps = Math.min(options.maxSteps ?? Infinity, MAX_OPEN_STEPS);
  return withHiddenEvents(readDecision(openTrace, options), { ...options, maxSteps });
}

const withUnknownMember = (header: TraceHeader): TraceHeader => ({
  ...header,
  nodes: [...header.nodes, { id: '(unknown member)', roles: ['acceptor', 'leader'] }],
});

/** A counterexample that rests on guessed values proves nothing while other guesses remain. */
function withDoubtedValues(analysis: Analysis): Analysis {
  const isGuess = analysis.trace.supposed?.isOpen === true && analysis.impact === 'counterexample';
  return isGuess ? { ...analysis, impact: 'unknown' } : analysis;
}

/**
 * Attaches the events that no order explains. If some findings are unresolved, only definite
 * violations are kept, because the others may wait for a blind spot.
 */
function withUnexplained(
  analysis: Analysis,
  unexplained: MergedTrace['unexplained'] = new Map(),
): Analysis {
  if (analysis.unresolved.length === 0) return { ...analysis, unexplained };
  const violations = new Set(analysis.findings.map(({ line }) => line));
  return {
    ...analysis,
    unexplained: new Map([...unexplained].filter(([line]) => violations.has(line))),
  };
}

/**
 * If a counterexample exists, reports the first unresolved finding before it as its probable cause.
 */
function withProbableCauses(analysis: Analysis): Analysis {
  const { impact, first, unresolved } = analysis;
  if (impact !== 'counterexample' || first === undefined) return analysis;
  const cause = unresolved.find(
    ({ finding, resolution }) =>
      resolution.excuse === undefined && isSafetyFinding(finding) && finding.line <= first.line,
  );
  if (cause === undefined) return analysis;
  const probableCause = { ...cause.finding, unresolved: true as const };
  const findings = [probableCause, ...analysis.findings].sort((a, b) => a.line - b.line);
  return { ...analysis, findings, first: probableCause };
}

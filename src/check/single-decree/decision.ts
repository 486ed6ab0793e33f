/**
 * Analyses one decision: a single-decree trace, a register's update, or one slot of a replicated log.
 *
 * The trace is read up to twice. The closed reading trusts `complete`, and classifies each finding
 * against the blind spots. If that leaves findings unresolved and none definite, the open reading
 * takes no kind of event to be complete. It finds the contradictions that no missing event explains.
 */
import { isFast } from '../../trace/wire/fast.js';
import type { Trace } from '../../trace/trace.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import type { Analysis } from '../types/analysis.js';
import type { CheckOptions } from '../types/result.js';
import { newExplorations } from '../types/result.js';
import type { Visibility } from '../diagnosis/classify.js';
import type { Linearized } from '../ordering/linearize.js';
import { isSerious } from '../rules/finding.js';
import { onlyDecisions } from './decisions-only.js';
import { withHiddenEvents } from './hidden-events.js';
import { readDecision } from './reading.js';
import { asLogged, wholeTrace } from './whole.js';

export interface DecisionOptions extends CheckOptions {
  /** Without it, every finding is definite. */
  readonly visibility?: Visibility;
  /** The events that no order explains, if the trace was ordered from per-node logs. */
  readonly unexplained?: Linearized['unexplained'];
  /** False skips the search for hidden events in the closed reading. */
  readonly searches?: boolean;
}

/** The open reading only looks for further contradictions, so it gives up sooner. */
const MAX_OPEN_STEPS = 20_000;

/** `trace` has its omitted fields filled in: see `wholeTrace`. */
export function analyzeDecision(trace: Trace, given: DecisionOptions): Analysis {
  const options = { explorations: newExplorations(), ...given };
  const read = readDecision(trace, options, options.visibility);
  const closed =
    given.searches === false ? read : withHiddenEvents(read, options, options.visibility);
  const isUndecided = closed.unresolved.length > 0 && !hasViolation(closed);
  const analysis = isUndecided ? withOpenReading(closed, options) : withDoubtedValues(closed);
  return withUnexplained(withProbableCauses(analysis), given.unexplained);
}

const hasViolation = ({ findings }: Analysis): boolean => findings.some(isSerious);

function withOpenReading(closed: Analysis, options: DecisionOptions): Analysis {
  const { trace } = closed;
  if (options.visibility?.spots.mayHaveUnknownMember === true) {
    const larger = { ...trace, header: withUnknownMember(trace.header) };
    if (!hasViolation(readOpen(larger, { ...options, explorations: { left: 0 } }))) return closed;
  }
  const open = readOpen(trace, options);
  if (!hasViolation(open)) return closed;
  const { findings, first, consequence, impact } = withDoubtedValues(open);
  return { ...closed, findings, first, consequence, impact };
}

function readOpen(trace: Trace, options: CheckOptions): Analysis {
  const logged = asLogged(trace);
  const events = isFast(trace.header) ? onlyDecisions(logged.events) : logged.events;
  const open = wholeTrace({ ...logged, events, header: { ...logged.header, complete: [] } });
  const maxSteps = Math.min(options.maxSteps ?? Infinity, MAX_OPEN_STEPS);
  return withHiddenEvents(readDecision(open, options), { ...options, maxSteps });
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

/** An event that waits for an unresolved prerequisite is no sign of a contradiction. */
function withUnexplained(analysis: Analysis, all: Linearized['unexplained'] = new Map()): Analysis {
  if (analysis.unresolved.length === 0) return { ...analysis, unexplained: all };
  const violations = new Set(analysis.findings.map(({ line }) => line));
  return { ...analysis, unexplained: new Map([...all].filter(([line]) => violations.has(line))) };
}

/** Where a counterexample exists, the missing prerequisites before it are its probable cause. */
function withProbableCauses(analysis: Analysis): Analysis {
  const { impact, first, unresolved } = analysis;
  if (impact !== 'counterexample' || first === undefined) return analysis;
  const cause = unresolved.find(
    ({ finding, resolution }) =>
      resolution.excuse === undefined && isSerious(finding) && finding.line <= first.line,
  );
  if (cause === undefined) return analysis;
  const probable = { ...cause.finding, unresolved: true as const };
  const findings = [probable, ...analysis.findings].sort((one, other) => one.line - other.line);
  return { ...analysis, findings, first: probable };
}

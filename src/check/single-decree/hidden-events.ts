/**
 * Searches for unlogged events that would explain the trace of one consensus instance (see
 * diagnosis/explain), and adds the outcome to the analysis.
 *
 * If a correct run explains the trace, the findings stay as they are. If the budget runs out, the
 * analysis records that the evidence is insufficient. Otherwise the trace is contradictory, and
 * unexplained-event.ts builds the finding. Tested in explain.slow.test.ts and
 * src/check/hidden.slow.test.ts.
 */

import { isFastPaxos } from '../../trace/wire/profiles.js';
import { type Visibility, anyCompleteEvent, FindingClassifier } from '../diagnosis/classify.js';
import { findViolations } from '../diagnosis/contradiction.js';
import {
  type AssumedException,
  type Leniency,
  ASSUMED_EXCEPTIONS,
} from '../diagnosis/explain/choices.js';
import { extractFacts } from '../diagnosis/explain/facts.js';
import {
  type ExplanationBudget,
  type ExplanationOutcome,
  explainsItself,
  findExplanation,
  needsExplanationSearch,
} from '../diagnosis/explain/find-explanation.js';
import { limitOf } from '../evidence/limits.js';
import { type CompiledTrace, compileTrace } from '../rules/compile.js';
import { isSafetyFinding } from '../rules/finding.js';
import type { Analysis } from '../types/analysis.js';
import { type CheckOptions, createImpactBudget } from '../types/result.js';
import { allGuesses, asLogged } from './infer-fields.js';
import {
  contradictionFinding,
  firstContradiction,
  lastExplainedLine,
  refutedDecisionOf,
  searchImpactOfContradiction,
} from './unexplained-event.js';

/** The kinds of unlogged event that the search may assume in order to explain a trace. */
const SEARCHED_KINDS = ['promise', 'accept', 'accepted'] as const;

/**
 * Searches for unlogged events that would explain the trace, and adds the outcome to the analysis.
 * The search runs only if the event-by-event check may have missed a contradiction.
 */
export function withHiddenEvents(
  analysis: Analysis,
  {
    limits,
    maxSteps = limitOf(limits, 'unlogged-steps'),
    explorations = createImpactBudget(limits),
  }: CheckOptions,
  visibility?: Visibility,
): Analysis {
  const { trace } = analysis;
  const hasSafetyFinding =
    analysis.findings.some(isSafetyFinding) ||
    analysis.unresolved.some(({ finding }) => isSafetyFinding(finding));
  if (hasSafetyFinding || isFastPaxos(trace.header)) return analysis;
  const compiledTrace = compileTrace(trace);
  const facts = extractFacts(compiledTrace, trace.events);
  if (!needsExplanationSearch(facts)) return analysis;
  if (explainsItself(facts))
    return { ...analysis, explanation: { outcome: 'found', steps: 0, hidden: [] } };
  const hiddenKinds = SEARCHED_KINDS.filter((kind) =>
    kind === 'promise'
      ? facts.mayBeUnlogged.promises
      : kind === 'accept'
        ? facts.mayBeUnlogged.proposals
        : facts.mayBeUnlogged.votes,
  );
  const stepLimit = Math.min(maxSteps, Number.MAX_SAFE_INTEGER); // The limit must be finite, or the used budget could not be computed.
  const budget = { left: stepLimit };
  // The ordering constraints grow quadratically with the number of events.
  const isTooLong = trace.events.length > limitOf(limits, 'unlogged-events');
  const outcome: ExplanationOutcome = isTooLong
    ? { kind: 'spent' }
    : explainUnderAnyGuess(compiledTrace, budget);
  const explanation = { steps: stepLimit - budget.left, hidden: hiddenKinds };
  if (outcome.kind === 'explained')
    return {
      ...withNeededExceptions(
        analysis,
        explainFinalStates(compiledTrace) ?? { compiledTrace, usedExceptions: outcome.exceptions },
      ),
      gaps: [...analysis.gaps, ...outcome.gaps],
      explanation: { outcome: 'found', ...explanation },
    };
  if (outcome.kind === 'spent')
    return {
      ...analysis,
      gaps: [...analysis.gaps, { kind: 'search-limit' }],
      explanation: {
        outcome: 'spent',
        ...explanation,
        ...(outcome.isRunRejected && { isRunRejected: true }),
        line: isTooLong ? undefined : lastExplainedLine(compiledTrace, maxSteps),
      },
    };
  const contradiction = firstContradiction(compiledTrace, maxSteps);
  const lastFinding = contradictionFinding(compiledTrace, contradiction, hiddenKinds, maxSteps);
  const finding =
    refutedDecisionOf(compiledTrace, contradiction, lastFinding, hiddenKinds) ?? lastFinding;
  const resolution =
    visibility &&
    new FindingClassifier(compiledTrace, visibility).classify(
      lastFinding,
      anyCompleteEvent(compiledTrace),
    );
  if (resolution !== undefined)
    return { ...analysis, unresolved: [...analysis.unresolved, { finding, resolution, count: 1 }] };
  const impactResult =
    explorations.left-- > 0
      ? searchImpactOfContradiction(contradiction, { ...explorations, limits })
      : {
          kind: 'unknown' as const,
          limit: 'impact-searches' as const,
          reason: 'earlier violations used up the allowed number of counterexample searches',
        };
  return {
    ...analysis,
    findings: [...analysis.findings.filter(({ line }) => line <= lastFinding.line), finding].sort(
      (a, b) => a.line - b.line,
    ),
    first: finding,
    impact: { finding, outcome: impactResult },
    exercised: { ...analysis.exercised, [finding.rule]: analysis.exercised[finding.rule]! + 1 },
    notTested: analysis.notTested.filter((rule) => rule !== finding.rule),
    rulesLackingEvents: analysis.rulesLackingEvents.filter(({ rule }) => rule !== finding.rule),
    tested: true,
    explanation: { outcome: 'none', ...explanation },
  };
}

/** The budget of a search for a run without an exception, which cannot change the verdict. */
const MAX_TEXTBOOK_STEPS = 50_000;

interface InferredRun {
  readonly compiledTrace: CompiledTrace;
  readonly usedExceptions: readonly AssumedException[];
}

/**
 * States that end a trace are usually a snapshot of the cluster. A run in which a node votes after
 * its state can avoid an exception that the snapshot needs, and repeating the states rules that out.
 */
function explainFinalStates({ trace }: CompiledTrace): InferredRun | undefined {
  const lastStep = trace.events.map(({ event }) => event.kind === 'state').lastIndexOf(false);
  const states = trace.events.slice(lastStep + 1);
  if (states.length < 2) return undefined;
  const compiledTrace = compileTrace({ ...trace, events: [...trace.events, ...states] });
  const budget = { left: MAX_TEXTBOOK_STEPS };
  const outcome = findExplanation(compiledTrace, compiledTrace.trace.events, budget);
  return outcome.kind === 'explained'
    ? { compiledTrace, usedExceptions: outcome.exceptions }
    : undefined;
}

/** Names the exceptions that the inferred events use, unless a run without them is found. */
function withNeededExceptions(
  analysis: Analysis,
  { compiledTrace, usedExceptions }: InferredRun,
): Analysis {
  if (usedExceptions.length === 0) return analysis;
  let needed = usedExceptions;
  for (const id of new Set(usedExceptions)) {
    const forbiddenExceptions = ASSUMED_EXCEPTIONS.filter(
      (other) => !analysis.exercised[other] && (other === id || !needed.includes(other)),
    );
    if (!forbiddenExceptions.includes(id)) continue;
    const budget = { left: MAX_TEXTBOOK_STEPS };
    const outcome = explainUnderAnyGuess(compiledTrace, budget, { forbiddenExceptions });
    if (outcome.kind === 'explained') needed = outcome.exceptions;
  }
  const counts = Object.fromEntries(needed.map((id) => [id, 1]));
  return { ...analysis, exercised: { ...analysis.exercised, ...counts } };
}

/**
 * Searches for a run that explains the trace. The event-by-event rules may accept several guesses at
 * the omitted fields, so the trace is contradictory only if it is so under every guess.
 */
function explainUnderAnyGuess(
  compiledTrace: CompiledTrace,
  budget: ExplanationBudget,
  leniency?: Leniency,
): ExplanationOutcome {
  const { trace } = compiledTrace;
  const outcome = findExplanation(compiledTrace, trace.events, budget, leniency);
  if (outcome.kind !== 'contradiction' || trace.supposed?.isOpen !== true) return outcome;
  for (const guess of allGuesses(asLogged(trace))) {
    budget.left -= STEPS_PER_CHECKED_EVENT * guess.events.length;
    if (budget.left < 0) return { kind: 'spent' };
    const compiledGuess = compileTrace(guess);
    if (findViolations(compiledGuess, guess.events).some(isSafetyFinding)) continue;
    const guessOutcome = findExplanation(compiledGuess, guess.events, budget, leniency);
    if (guessOutcome.kind !== 'contradiction') return guessOutcome;
  }
  return outcome;
}

/** Checking one event against the rules takes about as long as this many search steps. */
const STEPS_PER_CHECKED_EVENT = 10;

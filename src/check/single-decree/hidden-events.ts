/** What the search for an explanation adds to a check: nothing where there is one, a finding where there is none, doubt otherwise. */
import { blockedBy } from '../../../model/guard.js';
import { someRunExplains } from '../../../model/rules/hidden-rules.js';
import { ruleNamed } from '../../../model/rules/rules.js';
import { showVote } from '../../../model/words.js';
import { minimal } from '../../base/minimal.js';
import type { TracedEvent } from '../../trace/trace.js';
import { isFast } from '../../trace/wire/fast.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import { benchFor } from '../rules/context.js';
import type { Compiled } from '../rules/compile.js';
import { compile } from '../rules/compile.js';
import type { Consequence, CostLimits } from '../diagnosis/cost.js';
import { consequenceOf } from '../diagnosis/cost.js';
import { findingsIn } from '../diagnosis/contradiction.js';
import type { Budget, Outcome } from '../diagnosis/explain/explain.js';
import { explain, isVague, MAX_LINES } from '../diagnosis/explain/explain.js';
import { factsOf } from '../diagnosis/explain/facts.js';
import type { Witness } from '../diagnosis/explain/witness.js';
import type { Finding } from '../rules/finding.js';
import { isSerious } from '../rules/finding.js';
import { judge } from '../rules/judge.js';
import type { CheckOptions } from '../types/result.js';
import { MAX_STEPS, newExplorations } from '../types/result.js';
import { highestOf, votesIn } from '../rules/terms.js';
import type { Analysis } from '../types/analysis.js';
import { impactOfSearch } from '../types/analysis.js';
import type { Visibility } from '../diagnosis/classify.js';
import { anyEvent, Classifier } from '../diagnosis/classify.js';

/** The kinds whose hidden lines are searched for. */
const SEARCHED = ['promise', 'accept', 'accepted'] as const;

/** The first line that no explanation has room for. */
export interface Contradiction {
  readonly line: TracedEvent;
  readonly before: readonly TracedEvent[];
  /** Of the lines before, if one was found. */
  readonly witness: Witness | undefined;
}

/** Adds the outcome of the search for hidden events, where the event-by-event check may have overlooked something. */
export function withHiddenEvents(
  result: Analysis,
  { maxSteps = MAX_STEPS, explorations = newExplorations() }: CheckOptions,
  visibility?: Visibility,
): Analysis {
  const { trace } = result;
  const isSettled =
    result.findings.some(isSerious) || result.unresolved.some(({ finding }) => isSerious(finding));
  if (isSettled || isFast(trace.header)) return result;
  const compiled = compile(trace);
  const facts = factsOf(compiled, trace.events);
  if (!isVague(facts)) return result;
  const hidden = SEARCHED.filter((kind) =>
    kind === 'promise'
      ? facts.hides.promises
      : kind === 'accept'
        ? facts.hides.proposals
        : facts.hides.votes,
  );
  const most = Math.min(maxSteps, Number.MAX_SAFE_INTEGER); // Infinity less what is left would say nothing.
  const budget = { left: most };
  const { kind } = explain(compiled, trace.events, budget);
  const explanation = { steps: most - budget.left, hidden };
  if (kind === 'explained') return { ...result, explanation: { outcome: 'found', ...explanation } };
  if (kind === 'spent')
    return {
      ...result,
      gaps: [...result.gaps, { kind: 'search-limit' }],
      explanation: { outcome: 'spent', ...explanation, line: lastExplained(compiled, maxSteps) },
    };
  const contradiction = firstContradiction(compiled, maxSteps);
  const finding = findingOf(compiled, contradiction, hidden, maxSteps);
  const resolution =
    visibility && new Classifier(compiled, visibility).classify(finding, anyEvent(compiled));
  if (resolution !== undefined)
    return { ...result, unresolved: [...result.unresolved, { finding, resolution, count: 1 }] };
  const consequence =
    explorations.left-- > 0
      ? consequenceAfter(contradiction, explorations)
      : { kind: 'unknown' as const, reason: 'enough wrong lines were explored before' };
  return {
    ...result,
    impact: impactOfSearch(consequence.kind),
    findings: [...result.findings.filter(({ line }) => line <= finding.line), finding],
    first: finding,
    consequence: { finding, consequence },
    exercised: { ...result.exercised, [finding.rule]: result.exercised[finding.rule]! + 1 },
    notTested: result.notTested.filter((rule) => rule !== finding.rule),
    lacking: result.lacking.filter(({ rule }) => rule !== finding.rule),
    tested: true,
    explanation: { outcome: 'none', ...explanation },
  };
}

/** Halves what is between lines that are explained and lines that are not, as far as the budget for each question goes. */
function bisect(
  compiled: Compiled,
  steps: number,
  isBeyond: (outcome: Outcome) => boolean,
): { readonly before: number; readonly witness: Witness | undefined } {
  const { events } = compiled.trace;
  let [before, beyond, witness]: [number, number, Witness | undefined] = [
    0,
    events.length,
    undefined,
  ];
  while (beyond - before > 1) {
    const middle = (before + beyond) >> 1;
    const outcome = explain(compiled, events.slice(0, middle), { left: steps });
    if (isBeyond(outcome)) beyond = middle;
    else [before, witness] = [middle, outcome.kind === 'explained' ? outcome.witness : undefined];
  }
  return { before, witness };
}

/** So much of the budget may go into each of the questions how far an explanation reaches, when there is no answer for the whole. */
const SHARE = 8;

const lastExplained = (compiled: Compiled, steps: number): number | undefined => {
  const { events } = compiled.trace;
  if (events.length > MAX_LINES) return undefined;
  const { before } = bisect(compiled, Math.ceil(steps / SHARE), ({ kind }) => kind !== 'explained');
  return events[before - 1]?.line;
};

/** Lines up to this one have no explanation; those before it have one, if the budget was enough to find it. */
export function firstContradiction(compiled: Compiled, steps: number): Contradiction {
  const { events } = compiled.trace;
  const { before, witness } = bisect(compiled, steps, ({ kind }) => kind === 'contradiction');
  const found =
    witness ?? (before === 0 ? witnessIn(explain(compiled, [], { left: steps })) : undefined);
  return { line: events[before]!, before: events.slice(0, before), witness: found };
}

const witnessIn = (outcome: Outcome): Witness | undefined =>
  outcome.kind === 'explained' ? outcome.witness : undefined;

/** What is wrong with it, and the lines that it contradicts. */
export function findingOf(
  compiled: Compiled,
  contradiction: Contradiction,
  kinds: readonly string[],
  steps: number,
): Finding {
  const { line: last, before } = contradiction;
  const core = coreOf(compiled, before, last, steps);
  const rule = ruleOf(compiled, core, last, steps);
  return {
    line: last.line,
    rule,
    severity: ruleNamed(rule).severity,
    at: last.event.at,
    blocked: blockedBy(someRunExplains(rule), { kinds, isExplained: false }, compiled.names),
    expected: EXPECTED[rule]!,
    got: saying(compiled, last.event),
    because: core.map(({ line }) => line),
  };
}

const EXPECTED: Readonly<Record<string, string>> = {
  'decision-has-quorum':
    'votes of a quorum, in the log or not, that the other lines leave room for',
  'accept-takes-highest-vote':
    'what leaves every proposal promises, in the log or not, that allow its value',
  'accept-has-quorum': 'what leaves every proposal promises of a quorum, in the log or not',
  'promise-reports-highest-vote': 'a report of votes that fits with what the other lines prove',
  'promise-kept': 'no vote that promises forbid which the other lines prove',
  'restart-remembers': 'what fits with promises and votes that the other lines prove',
};

/** What the line says, where no rule of its own kind is at stake. */
const RULE_OF: Readonly<Record<string, string>> = {
  promise: 'promise-reports-highest-vote',
  restart: 'restart-remembers',
  state: 'restart-remembers',
};
const DECISIONS: ReadonlySet<string> = new Set(['decided', 'chosen', 'returned', 'applied']);

/** The rule without which there would be an explanation: of decisions, of proposals; otherwise of what the line says. */
function ruleOf(
  compiled: Compiled,
  core: readonly TracedEvent[],
  last: TracedEvent,
  steps: number,
): string {
  if (DECISIONS.has(last.event.kind)) return 'decision-has-quorum';
  const lines = [...core, last];
  if (explain(compiled, lines, { left: steps }, { unfounded: true }).kind !== 'explained')
    return RULE_OF[last.event.kind] ?? 'promise-kept';
  return explain(compiled, lines, { left: steps }, { anyValue: true }).kind === 'explained'
    ? 'accept-takes-highest-vote'
    : 'accept-has-quorum';
}

function saying(compiled: Compiled, event: TraceEvent): string {
  const { names, rankOf, valueOf } = compiled;
  switch (event.kind) {
    case 'promise':
      return `promise of ballot ${names.ballot(rankOf(event.ballot))} that reports ${showVote(highestOf(votesIn(compiled, event.votes ?? [])), names)}`;
    case 'accept':
      return `accept(${names.ballot(rankOf(event.ballot))}, ${names.value(valueOf(event.value))})`;
    case 'accepted':
      return `a vote for ${showVote({ ballot: rankOf(event.ballot), value: valueOf(event.value) }, names)}`;
    case 'decided':
    case 'chosen':
    case 'returned':
    case 'applied':
      return `${event.kind}: ${names.value(valueOf(event.value))}`;
    default:
      return `a line of kind ${event.kind}`;
  }
}

/** No rule is broken in these lines by itself, and no run explains them. */
export const isContradiction = (
  compiled: Compiled,
  lines: readonly TracedEvent[],
  budget: Budget,
): boolean =>
  budget.left > 0 &&
  !findingsIn(compiled, lines).some(isSerious) &&
  explain(compiled, lines, budget).kind === 'contradiction';

/** Lines that contradict the last one: with any of them left out there is an explanation, or a rule of its own that is broken. */
function coreOf(
  compiled: Compiled,
  before: readonly TracedEvent[],
  last: TracedEvent,
  steps: number,
): readonly TracedEvent[] {
  const budget: Budget = { left: steps };
  return minimal(
    before,
    (rest) => (isContradiction(compiled, [...rest, last], budget) ? rest : null),
    MAX_CORE_LINES,
  );
}

/** Lines looked at to find a core. */
const MAX_CORE_LINES = 300_000;

/**
 * The lines before, in the run that was found for them, and then the line as a fact. Other runs explain them as well, so
 * that a disagreement says what the line can cost, and none says nothing.
 */
function consequenceAfter({ line, witness }: Contradiction, limits: CostLimits): Consequence {
  if (witness === undefined)
    return { kind: 'unknown', reason: 'no run was found that explains the lines before it' };
  const events = [...witness.trace.events, { event: witness.inItsWords(line.event), line: 0 }];
  const whole = { ...compile({ ...witness.trace, events }), names: witness.names };
  const bench = benchFor(whole);
  for (const each of events) judge(bench, each.event, each.line);
  const consequence = consequenceOf(whole, {
    cluster: bench.state.cluster,
    decided: [...bench.state.chosen, ...bench.state.decided],
    limits,
  });
  if (consequence.kind !== 'none') return consequence;
  const { acceptors, ballots, values } = consequence.bounds;
  return {
    kind: 'unknown',
    reason: `after one of the runs that explain the lines before it nothing breaks agreement (${acceptors} acceptors, ${ballots} ballots, ${values} values); there may be others`,
  };
}

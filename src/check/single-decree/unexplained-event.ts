/**
 * Finds and describes the first event of a trace that no unlogged events can explain.
 *
 * Every prefix of an explainable trace is explainable, so a binary search finds that event. Delta
 * debugging then minimizes the events that it contradicts, and searches with relaxed leader rules
 * identify the violated rule. Tested in explain.slow.test.ts and src/check/hidden.slow.test.ts.
 */

import { blockedBy } from '../../../model/guard.js';
import { highestVoteAmong } from '../../../model/history.js';
import { ruleNamed } from '../../../model/rules/rules.js';
import { someRunExplains } from '../../../model/rules/unlogged-step-rules.js';
import { showVote } from '../../../model/types.js';
import { minimizeList } from '../../base/minimize.js';
import { isNoBallot } from '../../check/rules/symbol-table.js';
import { loggedEventOf } from '../../trace/logged-event.js';
import type { TracedEvent } from '../../trace/trace.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import { findViolations } from '../diagnosis/contradiction.js';
import {
  type ExplanationBudget,
  type ExplanationOutcome,
  findExplanation,
} from '../diagnosis/explain/find-explanation.js';
import { type Witness, continueWitness } from '../diagnosis/explain/witness.js';
import {
  type Consequence,
  type ImpactSearchLimits,
  searchImpact,
} from '../diagnosis/impact-search.js';
import type { CompiledTrace } from '../rules/compile.js';
import { type Finding, isSafetyFinding } from '../rules/finding.js';
import { translateVotes } from '../rules/symbol-table.js';

/** The first event that no correct run could have produced, and the events before it. */
export interface Contradiction {
  readonly line: TracedEvent;
  readonly precedingEvents: readonly TracedEvent[];
  /** A run that explains the preceding events, if one was found. */
  readonly witness: Witness | undefined;
}

/**
 * Finds the longest prefix of the trace for which `isTooLong` is false, by binary search. The test
 * of each prefix has a budget of `maxSteps`.
 */
function bisectPrefix(
  compiledTrace: CompiledTrace,
  maxSteps: number,
  isTooLong: (outcome: ExplanationOutcome) => boolean,
): { readonly prefixLength: number; readonly witness: Witness | undefined } {
  const { events } = compiledTrace.trace;
  let [prefixLength, tooLongLength, witness]: [number, number, Witness | undefined] = [
    0,
    events.length,
    undefined,
  ];
  while (tooLongLength - prefixLength > 1) {
    const middle = (prefixLength + tooLongLength) >> 1;
    const outcome = findExplanation(compiledTrace, events.slice(0, middle), { left: maxSteps });
    if (isTooLong(outcome)) tooLongLength = middle;
    else
      [prefixLength, witness] = [
        middle,
        outcome.kind === 'explained' ? outcome.witness : undefined,
      ];
  }
  return { prefixLength, witness };
}

/**
 * If the search over the whole trace runs out of budget, prefixes of the trace are searched
 * instead. Each prefix gets the budget divided by this number.
 */
const PROBE_BUDGET_DIVISOR = 8;

export const lastExplainedLine = (
  compiledTrace: CompiledTrace,
  maxSteps: number,
): number | undefined => {
  const { events } = compiledTrace.trace;
  const { prefixLength } = bisectPrefix(
    compiledTrace,
    Math.ceil(maxSteps / PROBE_BUDGET_DIVISOR),
    ({ kind }) => kind !== 'explained',
  );
  return events[prefixLength - 1]?.line;
};

/**
 * Finds the first event that makes the trace unexplainable. The events before it are explainable,
 * unless the budget ran out for them.
 */
export function firstContradiction(compiledTrace: CompiledTrace, maxSteps: number): Contradiction {
  const { events } = compiledTrace.trace;
  const { prefixLength, witness } = bisectPrefix(
    compiledTrace,
    maxSteps,
    ({ kind }) => kind === 'contradiction',
  );
  const prefixWitness =
    witness ??
    (prefixLength === 0
      ? extractWitness(findExplanation(compiledTrace, [], { left: maxSteps }))
      : undefined);
  return {
    line: events[prefixLength]!,
    precedingEvents: events.slice(0, prefixLength),
    witness: prefixWitness,
  };
}

const extractWitness = (outcome: ExplanationOutcome): Witness | undefined =>
  outcome.kind === 'explained' ? outcome.witness : undefined;

/**
 * Builds the finding for a contradiction, with the violated rule and a minimal set of contradicting
 * lines.
 */
export function contradictionFinding(
  compiledTrace: CompiledTrace,
  contradiction: Contradiction,
  kinds: readonly string[],
  maxSteps: number,
): Finding {
  const { line: offendingEvent, precedingEvents } = contradiction;
  const contradictingEvents = minimizeContradiction(
    compiledTrace,
    precedingEvents,
    offendingEvent,
    maxSteps,
  );
  const rule = identifyViolatedRule(compiledTrace, contradictingEvents, offendingEvent, maxSteps);
  return findingAt(offendingEvent, rule, contradictingEvents, compiledTrace, kinds);
}

function findingAt(
  { line, event }: TracedEvent,
  rule: string,
  causes: readonly TracedEvent[],
  compiledTrace: CompiledTrace,
  kinds: readonly string[],
): Finding {
  return {
    line,
    rule,
    severity: ruleNamed(rule).severity,
    at: event.at,
    blocked: blockedBy(someRunExplains(rule), { kinds, isExplained: false }, compiledTrace.names),
    expected: EXPECTED_BY_RULE[rule]!,
    got: describeEvent(compiledTrace, event),
    because: causes.map((cause) => cause.line),
  };
}

/**
 * States that lack the votes for an earlier decision show that it had no quorum, unless one of
 * their nodes has restarted and so may have lost its vote. Returns the finding for that decision.
 */
export function refutedDecisionOf(
  compiledTrace: CompiledTrace,
  { line: offendingEvent, precedingEvents }: Contradiction,
  finding: Finding,
  kinds: readonly string[],
): Finding | undefined {
  if (finding.rule !== 'restart-remembers') return undefined;
  const cited = [
    ...precedingEvents.filter(({ line }) => finding.because.includes(line)),
    offendingEvent,
  ];
  const decision = cited.filter(({ event }) => KINDS_NEEDING_VOTES.has(event.kind)).at(-1);
  const followsRestart = ({ event: { at }, line }: TracedEvent): boolean =>
    [...precedingEvents, offendingEvent].some(
      (other) => other.event.kind === 'restart' && other.event.at === at && other.line <= line,
    );
  const others = cited.filter((entry) => entry !== decision);
  if (decision === undefined || others.some(followsRestart)) return undefined;
  return findingAt(decision, 'decision-has-quorum', others, compiledTrace, kinds);
}

const EXPECTED_BY_RULE: Readonly<Record<string, string>> = {
  'decision-has-quorum':
    'votes from a quorum, logged or not, that are consistent with the other events',
  'accept-takes-highest-vote':
    "every proposal adopts its quorum's highest vote (the promises may be unlogged)",
  'accept-has-quorum': 'every proposal has promises from a quorum (the promises may be unlogged)',
  'promise-reports-highest-vote': 'a reported vote that is consistent with the other events',
  'promise-kept': 'no vote below a promise that the other events imply',
  'restart-remembers': 'a state that includes the promises and votes that the other events imply',
};

/**
 * The rule that is reported for a contradicting event of each kind, if relaxing the leader rules
 * does not remove the contradiction.
 */
const RULE_BY_EVENT_KIND: Readonly<Record<string, string>> = {
  promise: 'promise-reports-highest-vote',
  restart: 'restart-remembers',
  state: 'restart-remembers',
};
const KINDS_NEEDING_VOTES: ReadonlySet<string> = new Set([
  'decided',
  'chosen',
  'returned',
  'applied',
]);

/**
 * Returns the rule to report for a contradicting event. A decision event violates the rule for
 * decisions. For other events, a leader rule is reported if relaxing it removes the contradiction;
 * otherwise RULE_BY_EVENT_KIND gives the rule.
 */
function identifyViolatedRule(
  compiledTrace: CompiledTrace,
  contradictingEvents: readonly TracedEvent[],
  offendingEvent: TracedEvent,
  maxSteps: number,
): string {
  if (KINDS_NEEDING_VOTES.has(offendingEvent.event.kind)) return 'decision-has-quorum';
  const lines = [...contradictingEvents, offendingEvent];
  if (
    findExplanation(compiledTrace, lines, { left: maxSteps }, { ignoresPromises: true }).kind !==
    'explained'
  )
    return RULE_BY_EVENT_KIND[offendingEvent.event.kind] ?? 'promise-kept';
  return findExplanation(compiledTrace, lines, { left: maxSteps }, { allowsAnyValue: true })
    .kind === 'explained'
    ? 'accept-takes-highest-vote'
    : 'accept-has-quorum';
}

function describeEvent(compiledTrace: CompiledTrace, event: TraceEvent): string {
  const { names, rankOf, valueOf } = compiledTrace;
  switch (event.kind) {
    case 'promise':
      return (
        `a promise for ballot ${names.ballot(rankOf(event.ballot))} that reports ` +
        showVote(highestVoteAmong(translateVotes(compiledTrace, event.votes ?? [])), names)
      );
    case 'accept':
      return `accept(${names.ballot(rankOf(event.ballot))}, ${names.value(valueOf(event.value))})`;
    case 'accepted':
      return `a vote for ${showVote({ ballot: rankOf(event.ballot), value: valueOf(event.value) }, names)}`;
    case 'decided':
    case 'chosen':
    case 'returned':
    case 'applied':
      return `${event.kind}: ${names.value(valueOf(event.value))}`;
    case 'state':
    case 'restart': {
      const parts = [];
      if (event.promised !== undefined && !isNoBallot(event.promised))
        parts.push(`promise ${names.ballot(rankOf(event.promised))}`);
      if (event.votes !== undefined) {
        const vote = highestVoteAmong(translateVotes(compiledTrace, event.votes));
        parts.push(event.votes.length === 0 ? 'no vote' : `a vote for ${showVote(vote, names)}`);
      }
      if (parts.length > 0) return `a state with ${parts.join(' and ')}`;
      break;
    }
    default:
      break;
  }
  return `an event of kind ${loggedEventOf(event).kind}`;
}

/** Returns true if the events pass the event-by-event safety rules but no run explains them. */
export const isContradiction = (
  compiledTrace: CompiledTrace,
  lines: readonly TracedEvent[],
  budget: ExplanationBudget,
): boolean =>
  budget.left > 0 &&
  !findViolations(compiledTrace, lines).some(isSafetyFinding) &&
  findExplanation(compiledTrace, lines, budget).kind === 'contradiction';

/**
 * Returns a minimal set of earlier events that contradicts the offending event. Removing any of
 * them would either remove the contradiction or make the remaining events violate an event-by-event
 * rule.
 */
function minimizeContradiction(
  compiledTrace: CompiledTrace,
  precedingEvents: readonly TracedEvent[],
  offendingEvent: TracedEvent,
  maxSteps: number,
): readonly TracedEvent[] {
  const budget: ExplanationBudget = { left: maxSteps / MINIMIZATION_BUDGET_DIVISOR };
  return minimizeList(
    precedingEvents,
    (subset) =>
      isContradiction(compiledTrace, [...subset, offendingEvent], budget) ? subset : null,
    MAX_EXAMINED_EVENTS,
  );
}

/** Minimization only shortens the report, so it gets a fraction of the search's budget. */
const MINIMIZATION_BUDGET_DIVISOR = 4;

/** The total number of events that minimization may examine. */
const MAX_EXAMINED_EVENTS = 300_000;

/**
 * Searches for the safety impact of a contradiction. The search starts from one run that explains
 * the preceding events, followed by the offending event. Other such runs may exist, so finding no
 * disagreement proves nothing.
 */
export function searchImpactOfContradiction(
  { line, witness }: Contradiction,
  limits: ImpactSearchLimits,
): Consequence {
  if (witness === undefined)
    return { kind: 'unknown', reason: 'the search found no run that explains the earlier events' };
  const checker = continueWitness(witness, [line]);
  const impactResult = searchImpact(checker.symbols, {
    cluster: checker.state.cluster,
    decided: [...checker.state.chosen, ...checker.state.decided],
    limits,
  });
  if (impactResult.kind !== 'none') return impactResult;
  const { acceptors, ballots, values } = impactResult.bounds;
  return {
    kind: 'unknown',
    reason:
      'one run that explains the earlier events leads to no ' +
      `counterexample (${acceptors} acceptors, ${ballots} ballots, ` +
      `${values} values), but other such runs were not searched`,
  };
}

/**
 * Summarizes the result of `paxcheck explore` and formats it as JSON (see docs/reference/json.md). The text
 * format is in explore-text.ts.
 */
import type { Exploration, PropertyResult } from '../../engine/engine.js';
import type { ActionCounts, StopReason } from '../../engine/bfs/search.js';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { CONSENSUS, safetyPropertyNames } from '../../../model/properties/invariants.js';
import { modelProfileOf } from '../../../model/profiles.js';
import type { Synod } from '../../../model/synod.js';
import { count, plural } from '../../base/base.js';
import { traceOfExploredRun } from '../../trace/from-explored.js';
import { wordingOf } from '../text/profiles.js';
import { fieldLines, mutantLines } from './layout.js';

export interface ExploreReport {
  readonly protocol: Synod;
  readonly mutant: Mutant | undefined;
  readonly exploration: Exploration;
  readonly seconds: number;
  /** The number of threads used; 1 by default. */
  readonly threads?: number;
  /** Advice for a mutant whose bug needs larger bounds. */
  readonly hint?: string | undefined;
}

/**
 * Returns the number of distinct values that clients can propose. For a replicated log, the number
 * is per slot.
 */
function countClientValues(protocol: Synod): number {
  const { values, slots = 1 } = protocol;
  return modelProfileOf(protocol).hasFastBallots ? values - 1 : values / slots;
}

export function formatBounds(protocol: Synod): string {
  const { machines, ballots, slots } = protocol;
  const values = plural(countClientValues(protocol), 'value');
  const valueBounds = modelProfileOf(protocol).hasDerivedValues
    ? []
    : slots === undefined
      ? [values]
      : [plural(slots, 'slot'), `${values} per slot`];
  return [plural(machines.length, 'acceptor'), plural(ballots, 'ballot'), ...valueBounds].join(
    ', ',
  );
}

export const formatActionCounts = (actions: ActionCounts): string =>
  Object.entries(actions)
    .filter(([, actionCount]) => actionCount > 0)
    .map(([kind, actionCount]) => `${kind} ${count(actionCount)}`)
    .join(', ') || 'none';

/**
 * Returns the opening lines of a text report: the protocol variant, the cluster size and quorums,
 * and a legend for values if one is needed.
 */
export function describeSetup({
  protocol,
  mutant,
}: Pick<ExploreReport, 'protocol' | 'mutant'>): string[] {
  const { valueLegend } = wordingOf(protocol);
  return [
    ...fieldLines('Bounds', `${formatBounds(protocol)}; quorums: ${protocol.quorums.name}`),
    ...(valueLegend === undefined ? [] : fieldLines('Values', valueLegend)),
    ...mutantLines(mutant),
  ];
}

/**
 * Returns the `bounds` field of a JSON report. The `values` bound is omitted for a replicated
 * register, because its model has one distinct value per ballot.
 */
export const boundsJson = (protocol: Synod): object => ({
  acceptors: protocol.machines.length,
  ballots: protocol.ballots,
  ...(protocol.slots !== undefined && { slots: protocol.slots }),
  ...(!modelProfileOf(protocol).hasDerivedValues && { values: countClientValues(protocol) }),
  quorums: protocol.quorums.name,
});

/** Returns the `protocol` field of a JSON report, which is omitted for single-decree Paxos. */
export function protocolJson(protocol: Synod): object {
  const { jsonName } = wordingOf(protocol);
  if (jsonName === undefined) return {};
  return { protocol: protocol.quorums.inForce === undefined ? jsonName : 'reconfiguration' };
}

/** Returns the clause that follows the verdict in the headline. */
export function describeOutcome({ exploration, protocol }: ExploreReport): string {
  const { safetyHoldsText, describeFailure } = wordingOf(protocol);
  const violatedNames = exploration.properties.flatMap(({ name, holds }) =>
    holds === false ? [name] : [],
  );
  switch (exploration.verdict) {
    case 'conforms':
      return 'safe within these bounds';
    case 'deviates':
      return `${safetyHoldsText} within these bounds, but the model violates ${violatedNames.join(', ')}`;
    case 'unsafe':
      return describeFailure(mainViolationOf(exploration)?.name);
    case 'inconclusive':
      return LIMIT_DESCRIPTIONS[exploration.limit ?? 'interrupt'];
  }
}

/** Returns the sentences that say how much of the state space was searched. */
export function describeCoverage({
  complete,
  limit,
  exploredLength,
  reduced,
}: Exploration): string {
  if (complete) return COMPLETE_SEARCH_TEXT;
  if (limit === null) return 'The search stopped at the first safety violation.';
  return (
    `The search covered all runs of up to ${plural(exploredLength, 'step')}` +
    `${reduced?.prepares ? ' after the prepares' : ''}, but no longer runs.`
  );
}

export const COMPLETE_SEARCH_TEXT =
  'The search covered every reachable state. Larger bounds were not checked.';

export const LIMIT_DESCRIPTIONS: Readonly<Record<StopReason, string>> = {
  states: 'the search reached the state limit (--max-states)',
  memory: 'the search reached the memory limit (--max-memory)',
  time: 'the search reached the time limit (--max-seconds)',
  interrupt: 'the search was interrupted',
  levels: 'the search reached the fixed limit of 254 steps per run',
};

/**
 * Returns statistics on the number of outgoing transitions per state. The `least` and `most` fields
 * hold the minimum and maximum.
 */
export function outDegreeStatistics({ degrees, transitions }: Exploration): {
  least: number;
  mean: number;
  most: number;
  percentile95: number;
} {
  const totalStates = degrees.reduce((sum, states) => sum + states, 0);
  let [cumulativeStates, percentile95] = [0, 0];
  while (cumulativeStates + degrees[percentile95]! < totalStates * 0.95)
    cumulativeStates += degrees[percentile95++]!;
  return {
    least: Math.max(
      0,
      degrees.findIndex((states) => states > 0),
    ),
    mean: totalStates === 0 ? 0 : Math.round((transitions / totalStates) * 100) / 100,
    most: degrees.reduce((maxDegree, states, degree) => (states > 0 ? degree : maxDegree), 0),
    percentile95: totalStates === 0 ? 0 : percentile95,
  };
}

const CORE_SAFETY_PROPERTIES: readonly string[] = [
  ...CONSENSUS,
  ...safetyPropertyNames({ profile: 'register' }),
];

/**
 * Selects the violation to report among the selected invariants. It prefers the shortest
 * counterexample to a core safety property such as agreement, and falls back to the shortest
 * counterexample to any invariant.
 */
export function selectViolation<P extends PropertyResult>(
  properties: readonly P[],
  selectedInvariants?: readonly string[],
): P | undefined {
  const violations = properties.filter(
    ({ holds, run, name }) =>
      holds === false &&
      run !== undefined &&
      (selectedInvariants === undefined || selectedInvariants.includes(name)),
  );
  const violationsByLength = [...violations].sort(
    (a, b) => a.run!.transitions.length - b.run!.transitions.length,
  );
  return (
    violationsByLength.find(({ name }) => CORE_SAFETY_PROPERTIES.includes(name)) ??
    violationsByLength[0]
  );
}

export const mainViolationOf = (
  { properties }: Exploration,
  selectedInvariants?: readonly string[],
): PropertyResult | undefined => selectViolation(properties, selectedInvariants);

/**
 * Returns the kinds of action that never occurred during model checking, so that the report can
 * warn that they were not tested. Optional actions, such as crashes, are never returned. Nor are
 * prepares, if a state-space reduction removed them.
 */
export const untakenActionKinds = ({ actions, reduced }: Exploration): string[] =>
  Object.entries(actions).flatMap(([kind, actionCount]) =>
    actionCount === 0 &&
    kind !== 'crash' &&
    kind !== 'act' &&
    kind !== 'learn' &&
    !(kind === 'prepare' && reduced?.prepares)
      ? [kind]
      : [],
  );

export function exploreJson(report: ExploreReport, selectedInvariants?: readonly string[]): object {
  const { exploration, protocol, mutant, seconds } = report;
  const violation = mainViolationOf(exploration, selectedInvariants);
  return {
    format: 'paxcheck-exploration',
    version: 1,
    verdict: exploration.verdict,
    statement: `${describeOutcome(report)} (${formatBounds(protocol)}). ${describeCoverage(exploration)}`,
    ...protocolJson(protocol),
    bounds: boundsJson(protocol),
    ...(mutant && { mutant: mutant.id }),
    ...(report.hint !== undefined && { hint: report.hint }),
    merged: exploration.merged,
    ...(exploration.reduced && { reduced: exploration.reduced }),
    distinct: exploration.distinct,
    depth: exploration.depth,
    transitions: exploration.transitions,
    complete: exploration.complete,
    limit: exploration.limit,
    frontier: exploration.frontier,
    ...(exploration.glimpsed > 0 && { glimpsed: exploration.glimpsed }),
    outDegree: outDegreeStatistics(exploration),
    exploredLength: exploration.exploredLength,
    seconds,
    threads: report.threads ?? 1,
    bytes: exploration.bytes,
    actions: exploration.actions,
    never: untakenActionKinds(exploration),
    invariants: exploration.properties.map(({ name, kind, holds, run, because }) => ({
      name,
      kind,
      holds,
      ...(run && { length: run.transitions.length }),
      ...(because && { because }),
    })),
    ...(violation?.run && {
      violation: {
        invariant: violation.name,
        length: violation.run.transitions.length,
        because: violation.because,
        trace: traceOfExploredRun(protocol, violation.run, { id: violationId(report, violation) }),
      },
    }),
  };
}

/** Returns the trace ID of a counterexample, such as `A7-Agreement-3x2x2`. */
export function violationId(
  { mutant, protocol }: Pick<ExploreReport, 'mutant' | 'protocol'>,
  { name }: Pick<PropertyResult, 'name'>,
): string {
  const { machines, ballots, slots } = protocol;
  const suffix =
    wordingOf(protocol).idSuffix ??
    `${slots === undefined ? '' : `x${slots}`}x${countClientValues(protocol)}`;
  return `${mutant?.id ?? 'reference'}-${name}-${machines.length}x${ballots}${suffix}`;
}

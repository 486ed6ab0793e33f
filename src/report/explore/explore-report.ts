/**
 * Summarizes the result of `paxcheck explore` and formats it as JSON (see docs/reference/json.md). The text
 * format is in explore-text.ts.
 */
import type { Exploration, PropertyResult } from '../../engine/engine.js';
import type { StopReason } from '../../engine/bfs/search.js';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { CONSENSUS, safetyPropertyNames } from '../../../model/properties/invariants.js';
import { modelProfileOf } from '../../../model/profiles.js';
import type { Synod } from '../../../model/synod.js';
import { plural } from '../../base/base.js';
import { traceOfExploredRun } from '../../trace/from-explored.js';
import { wordingOf } from '../text/profiles.js';

export interface ExploreReport {
  readonly protocol: Synod;
  readonly mutant: Mutant | undefined;
  readonly exploration: Exploration;
  readonly seconds: number;
  /** The number of threads used; 1 by default. */
  readonly threads?: number;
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
      : [plural(slots, 'slot'), `${values} in each`];
  return [plural(machines.length, 'acceptor'), plural(ballots, 'ballot'), ...valueBounds].join(
    ', ',
  );
}

/** Names the protocol variant that was checked: a mutant, or else the reference. */
export const describeVariant = (mutant: Pick<Mutant, 'id' | 'title'> | undefined): string =>
  mutant === undefined ? 'the reference' : `${mutant.id}: ${mutant.title}`;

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
    `  subject  ${describeVariant(mutant)}`,
    `  cluster  ${formatBounds(protocol)}; quorums: ${protocol.quorums.name}`,
    ...(valueLegend === undefined ? [] : [`  values   ${valueLegend}`]),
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

/** Returns the sentence that follows the verdict, stating the claim and its bounds. */
export function describeExplorationVerdict({ exploration, protocol }: ExploreReport): string {
  const bounds = formatBounds(protocol);
  const violation = mainViolationOf(exploration);
  switch (exploration.verdict) {
    case 'conforms':
      return `safe within those bounds: ${bounds}; every reachable state was seen, nothing is claimed beyond them`;
    case 'deviates':
      return `${wordingOf(protocol).safetyHoldsText} within those bounds: ${bounds}; but other properties do not hold`;
    case 'unsafe':
      return (
        `a run of ${violation?.run?.transitions.length ?? '?'} actions ` +
        `${wordingOf(protocol).describeFailure(violation?.name)} within those bounds: ` +
        bounds
      );
    case 'inconclusive':
      return (
        `${LIMIT_DESCRIPTIONS[exploration.limit ?? 'interrupt']}: every run of at most ` +
        `${exploration.exploredLength} ` +
        `actions${exploration.reduced?.prepares ? ' after the prepares' : ''} within ${bounds} ` +
        'was seen, longer ones were not'
      );
  }
}

const LIMIT_DESCRIPTIONS: Readonly<Record<StopReason, string>> = {
  states: 'the limit on states ended the search',
  memory: 'the limit on memory ended the search',
  time: 'the limit on time ended the search',
  interrupt: 'the search was interrupted',
  levels: 'runs of more than 254 actions are not explored',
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
    statement: describeExplorationVerdict(report),
    ...protocolJson(protocol),
    bounds: boundsJson(protocol),
    ...(mutant && { mutant: mutant.id }),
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

/**
 * What an exploration says: the stable JSON shape (see spec/json.md), and the statement of what was covered; explore-text.ts has it
 * for people. Beside it stands what the other questions to the model come to: random runs (walk-report.ts), runs without a decision
 * (live-report.ts), proofs (prove-report.ts), reasons (explain-report.ts), and whole graphs of states (`graph-*.ts`).
 */
import type { Exploration, PropertyResult } from '../../engine/engine.js';
import type { Limit } from '../../engine/bfs/search.js';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { CONSENSUS, promisesOf } from '../../../model/properties/invariants.js';
import type { Synod } from '../../../model/synod.js';
import { plural } from '../../base/base.js';
import { traceOfExplored } from '../../trace/from-explored.js';

export interface ExploreReport {
  readonly protocol: Synod;
  readonly mutant: Mutant | undefined;
  readonly exploration: Exploration;
  readonly seconds: number;
  /** Default: one. */
  readonly threads?: number;
}

/** What clients can ask for, in a log in each slot. */
const valuesOf = ({ values, slots = 1, profile }: Synod): number =>
  profile === 'fast' ? values - 1 : values / slots;

export function boundsText(protocol: Synod): string {
  const { machines, ballots, slots, profile } = protocol;
  const values = plural(valuesOf(protocol), 'value');
  const said =
    profile === 'register'
      ? []
      : slots === undefined
        ? [values]
        : [plural(slots, 'slot'), `${values} in each`];
  return [plural(machines.length, 'acceptor'), plural(ballots, 'ballot'), ...said].join(', ');
}

/** The bounds as every JSON report has them. In a register each ballot has a value of its own. */
export const boundsJson = (protocol: Synod): object => ({
  acceptors: protocol.machines.length,
  ballots: protocol.ballots,
  ...(protocol.slots !== undefined && { slots: protocol.slots }),
  ...(protocol.profile !== 'register' && { values: valuesOf(protocol) }),
  quorums: protocol.quorums.name,
});

/** The protocol, where it is not that of one decision. */
export const protocolJson = ({ profile, quorums }: Synod): object =>
  profile === undefined || profile === 'synod'
    ? {}
    : { protocol: quorums.inForce === undefined ? profile : 'reconfiguration' };

/** What a report of a register begins its names with. */
export const NAMES_OF_REGISTERS =
  'f(v1) is the change of a ballot, applied to the value of ballot 1; v0 is the initial value';

/** What an unsafe run does, and what is said where there is none. */
export const harmText = ({ profile }: Synod, broken?: string): string =>
  profile !== 'register'
    ? 'breaks consensus'
    : broken === 'AppliedOnce'
      ? 'applies a change twice'
      : 'loses an update';
export const safetyText = ({ profile }: Synod): string =>
  profile === 'register' ? 'no update is lost' : 'agreement holds';

/** The sentence that goes with the verdict: what is claimed, and within which bounds. */
export function statementOf({ exploration, protocol }: ExploreReport): string {
  const bounds = boundsText(protocol);
  const violation = violationOf(exploration);
  switch (exploration.verdict) {
    case 'conforms':
      return `safe within those bounds: ${bounds}; every reachable state was seen, nothing is claimed beyond them`;
    case 'deviates':
      return `${safetyText(protocol)} within those bounds: ${bounds}; but other properties do not hold`;
    case 'unsafe':
      return `a run of ${violation?.run?.transitions.length ?? '?'} actions ${harmText(protocol, violation?.name)} within those bounds: ${bounds}`;
    case 'inconclusive':
      return `${ENDED[exploration.limit ?? 'interrupt']}: every run of at most ${exploration.exploredLength} actions${exploration.reduced?.prepares ? ' after the prepares' : ''} within ${bounds} was seen, longer ones were not`;
  }
}

const ENDED: Readonly<Record<Limit, string>> = {
  states: 'the limit on states ended the search',
  memory: 'the limit on memory ended the search',
  time: 'the limit on time ended the search',
  interrupt: 'the search was interrupted',
  levels: 'runs of more than 254 actions are not explored',
};

/** How many steps lead out of a state: the least, the mean, the most; 95 of 100 states have at most `percentile95`. */
export function outDegree({ degrees, transitions }: Exploration): {
  least: number;
  mean: number;
  most: number;
  percentile95: number;
} {
  const total = degrees.reduce((sum, states) => sum + states, 0);
  let [seen, percentile95] = [0, 0];
  while (seen + degrees[percentile95]! < total * 0.95) seen += degrees[percentile95++]!;
  return {
    least: Math.max(
      0,
      degrees.findIndex((states) => states > 0),
    ),
    mean: total === 0 ? 0 : Math.round((transitions / total) * 100) / 100,
    most: degrees.reduce((most, states, degree) => (states > 0 ? degree : most), 0),
    percentile95: total === 0 ? 0 : percentile95,
  };
}

const DECISIVE: readonly string[] = [...CONSENSUS, ...promisesOf({ profile: 'register' })];

/** The violation that decides: of what the protocol promises if there is one, otherwise the shortest; of those asked for, if any were. */
export function violationAmong<P extends PropertyResult>(
  properties: readonly P[],
  wanted?: readonly string[],
): P | undefined {
  const broken = properties.filter(
    ({ holds, run, name }) =>
      holds === false && run !== undefined && (wanted === undefined || wanted.includes(name)),
  );
  const byLength = [...broken].sort(
    (one, other) => one.run!.transitions.length - other.run!.transitions.length,
  );
  return byLength.find(({ name }) => DECISIVE.includes(name)) ?? byLength[0];
}

export const violationOf = (
  { properties }: Exploration,
  wanted?: readonly string[],
): PropertyResult | undefined => violationAmong(properties, wanted);

/** Actions that no run took: what was never exercised proves nothing. */
export const neverTaken = ({ actions, reduced }: Exploration): string[] =>
  Object.entries(actions).flatMap(([kind, times]) =>
    times === 0 &&
    kind !== 'crash' &&
    kind !== 'act' &&
    kind !== 'learn' &&
    !(kind === 'prepare' && reduced?.prepares)
      ? [kind]
      : [],
  );

export function exploreJson(report: ExploreReport, wanted?: readonly string[]): object {
  const { exploration, protocol, mutant, seconds } = report;
  const violation = violationOf(exploration, wanted);
  return {
    format: 'paxcheck-exploration',
    version: 1,
    verdict: exploration.verdict,
    statement: statementOf(report),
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
    outDegree: outDegree(exploration),
    exploredLength: exploration.exploredLength,
    seconds,
    threads: report.threads ?? 1,
    bytes: exploration.bytes,
    actions: exploration.actions,
    never: neverTaken(exploration),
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
        trace: traceOfExplored(protocol, violation.run, { id: violationId(report, violation) }),
      },
    }),
  };
}

export const violationId = (
  { mutant, protocol }: Pick<ExploreReport, 'mutant' | 'protocol'>,
  { name }: Pick<PropertyResult, 'name'>,
): string =>
  `${mutant?.id ?? 'reference'}-${name}-${protocol.machines.length}x${protocol.ballots}${protocol.profile === 'register' ? '-register' : protocol.slots === undefined ? `x${valuesOf(protocol)}` : `x${protocol.slots}x${valuesOf(protocol)}`}`;

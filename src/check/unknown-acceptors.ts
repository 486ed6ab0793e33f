/**
 * A log map without `quorums` does not say whether a node that never promises or votes is an idle
 * acceptor or none at all. Its trace is checked under both readings, and keeps only a verdict on
 * which they agree.
 */

import { provenanceOf } from '../trace/provenance.js';
import type { Trace } from '../trace/trace.js';
import type { Finding } from './rules/finding.js';
import type { OrderedEventConsumer } from './types/profile.js';
import type { CheckResult, WatchedCheckOptions } from './types/result.js';

/** The input of one check of a run. */
export interface Reading<T = Trace> {
  readonly traces: readonly T[];
  readonly options: WatchedCheckOptions;
  readonly orderConsumer?: OrderedEventConsumer | undefined;
}

/**
 * Returns the reading without the unknown acceptors, if there are any, and then the declared one.
 * Each has its own budget, so that they differ only in their acceptors. Only the last is exported.
 */
export function readingsOf<T extends Pick<Trace, 'header'>>(declared: Reading<T>): Reading<T>[] {
  const { traces, options } = declared;
  const { unknownAcceptors, ...provenance } = provenanceOf(traces[0]!.header) ?? {};
  if (unknownAcceptors === undefined) return [declared];
  const nodes = traces[0]!.header.nodes.map((node) =>
    unknownAcceptors.includes(node.id)
      ? { ...node, roles: node.roles.filter((role) => role !== 'acceptor') }
      : node,
  );
  const header = { ...traces[0]!.header, nodes, 'x-log': provenance };
  const budget = options.explorations && { explorations: { ...options.explorations } };
  return [
    { traces: traces.map((trace) => ({ ...trace, header })), options: { ...options, ...budget } },
    declared,
  ];
}

/** The readings may merge per-node traces differently, so their line numbers cannot be compared. */
const isSameViolation = (a: Finding, b: Finding): boolean =>
  a.rule === b.rule && a.slot === b.slot && (a.at === b.at || a.severity === 'consensus');

const violationsOf = ({ findings }: CheckResult): Finding[] =>
  findings.filter(({ severity }) => severity !== 'warning');

function withoutViolations(result: CheckResult): CheckResult {
  const { whole: _whole, usedQuorums: _usedQuorums, ...rest } = result;
  return { ...rest, findings: [], first: undefined, consequence: undefined };
}

/** Takes a result for each of `readingsOf`, in that order. */
export function combineReadings(results: readonly CheckResult[]): CheckResult {
  const [reduced, counted] = [results[0]!, results.at(-1)!];
  if (results.length === 1) return counted;
  const { header } = counted.trace;
  const nodes = provenanceOf(header)!.unknownAcceptors!;
  // A trace that is shrunk or exported from the result must have both readings again.
  const doubt = { nodes: header.nodes, 'x-log': provenanceOf(header) };
  const uncounted = {
    ...reduced,
    trace: { ...reduced.trace, header: { ...reduced.trace.header, ...doubt } },
  };
  const readings = [counted, uncounted];
  const isShared = (finding: Finding): boolean =>
    readings.every(({ findings }) => findings.some((other) => isSameViolation(finding, other)));
  const hasSharedCause = ({ first }: CheckResult): boolean =>
    first !== undefined && isShared(first);
  const blamesFairly = (result: CheckResult): boolean => violationsOf(result).every(isShared);
  const sharesFailure = counted.findings.some(
    (finding) => finding.severity === 'consensus' && isShared(finding),
  );
  // With several unknown nodes, a reading between the two may have neither's violation.
  const sharesOutcome =
    readings.every(({ first }) => first === undefined) ||
    (nodes.length === 1 && readings.every(({ first }) => first !== undefined)) ||
    readings.some(hasSharedCause) ||
    sharesFailure;
  if (counted.verdict === uncounted.verdict && sharesOutcome) {
    const result = readings.find(blamesFairly) ?? readings.find(hasSharedCause) ?? uncounted;
    const evidence = result.evidence!;
    const assumptions = [{ kind: 'unknown-acceptors', nodes } as const, ...evidence.assumptions];
    return { ...result, evidence: { ...evidence, assumptions } };
  }
  const result =
    readings.find(({ verdict }) => verdict === 'conforms') ??
    readings.find((reading) => reading.verdict !== 'unsafe' && blamesFairly(reading)) ??
    withoutViolations(uncounted);
  const gap = {
    kind: 'unknown-acceptors',
    nodes,
    ifAcceptors: counted.verdict,
    otherwise: uncounted.verdict,
  } as const;
  const evidence = result.evidence!;
  return {
    ...result,
    verdict: 'inconclusive',
    evidence: { ...evidence, gaps: [gap, ...evidence.gaps] },
  };
}

/**
 * A log map without `quorums` does not say whether a node that never promises or votes is an idle
 * acceptor or none at all. Its trace is checked under both readings, and keeps only a verdict on
 * which they agree.
 */

import { provenanceOf } from '../trace/provenance.js';
import type { Trace } from '../trace/trace.js';
import type { TraceHeader } from '../trace/wire/wire.js';
import type { Finding } from './rules/finding.js';
import type { CheckOptions, CheckResult } from './types/result.js';

/** Returns the header of the second reading, or undefined if the acceptors are known. */
export function withoutUnknownAcceptors(header: TraceHeader): TraceHeader | undefined {
  const { unknownAcceptors, ...provenance } = provenanceOf(header) ?? {};
  if (unknownAcceptors === undefined) return undefined;
  const nodes = header.nodes.map((node) =>
    unknownAcceptors.includes(node.id)
      ? { ...node, roles: node.roles.filter((role) => role !== 'acceptor') }
      : node,
  );
  return Object.assign({}, header, { nodes, 'x-log': provenance });
}

export const withHeader = (trace: Trace, header: TraceHeader): Trace => ({ ...trace, header });

/** Gives the second reading a budget of its own, so that the two differ only in their acceptors. */
export const withOwnBudget = (options: CheckOptions): CheckOptions =>
  options.explorations ? { ...options, explorations: { ...options.explorations } } : options;

/** The readings may merge per-node traces differently, so their line numbers cannot be compared. */
const isSameViolation = (a: Finding, b: Finding): boolean =>
  a.rule === b.rule && a.slot === b.slot && (a.at === b.at || a.severity === 'consensus');

const violationsOf = ({ findings }: CheckResult): Finding[] =>
  findings.filter(({ severity }) => severity !== 'warning');

function withoutViolations(result: CheckResult): CheckResult {
  const { whole: _whole, usedQuorums: _usedQuorums, ...rest } = result;
  return { ...rest, findings: [], first: undefined, consequence: undefined };
}

/** `counted` is the result if the unknown acceptors count towards quorums, `second` if not. */
export function combineReadings(counted: CheckResult, second: CheckResult): CheckResult {
  const { header } = counted.trace;
  const nodes = provenanceOf(header)!.unknownAcceptors!;
  // A trace that is shrunk or exported from the result must have both readings again.
  const doubt = { nodes: header.nodes, 'x-log': provenanceOf(header) };
  const uncounted = {
    ...second,
    trace: withHeader(second.trace, { ...second.trace.header, ...doubt }),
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

/** One form for the findings of the cluster test and of the acceptor test. */

import { checkTrace } from '../../../src/check/pipeline.js';
import type { AcceptorReport, ClusterReport } from '../../../src/drive/drive.js';
import { readTraces } from '../../../src/library/traces.js';

export interface Delivery<Message = unknown> {
  readonly from: string;
  readonly to: string;
  readonly message: Message;
}

/** The fields of a whole-log event that tell bugs apart. */
export interface LogEvent {
  readonly kind: string;
  readonly at: string;
  readonly upto?: number;
  readonly members?: readonly string[];
  /** In a promise: the ballot and position of the node's last entry. */
  readonly last?: readonly [unknown, number];
}

export interface Failure {
  /** The first violated rule. Later violations may only be its consequences. */
  readonly rule: string;
  readonly got: string;
  readonly trigger?: string | undefined;
  readonly node?: string | undefined;
  /** The number of actions or inputs in the counterexample. */
  readonly length: number;
  readonly foundAfterRuns?: number | undefined;
  /** The deliveries and events up to the violation. A liveness check lists no deliveries. */
  readonly deliveries: readonly Delivery[];
  readonly events: readonly LogEvent[];
}

type ClusterFinding = ClusterReport['findings'][number];

/** A finding locates its worst violation, so an earlier cause is looked up in its trace. */
async function firstViolationOf(finding: ClusterFinding): Promise<number | undefined> {
  if (finding.cause === undefined) return finding.line;
  for await (const trace of readTraces(finding.trace, 'counterexample')) {
    const { findings } = checkTrace(trace, 'harness', { explorations: { left: 0 } });
    const cause = findings.find(({ rule }) => rule === finding.cause);
    if (cause !== undefined) return trace.events.findIndex(({ line }) => line === cause.line) + 1;
  }
  return finding.line;
}

async function clusterFailure(finding: ClusterFinding): Promise<Failure> {
  const position = await firstViolationOf(finding);
  const events = finding.events.slice(0, position);
  const violation = position === undefined ? undefined : events.at(-1);
  const lastAction = violation?.action ?? Infinity;
  return {
    rule: finding.cause ?? finding.rule,
    got: finding.got,
    trigger: finding.trigger,
    node: violation?.event.at ?? finding.at,
    length: finding.actions.length,
    foundAfterRuns: finding.foundAfter,
    deliveries: finding.actions
      .slice(0, lastAction + 1)
      .flatMap((action) => (action.do === 'deliver' ? [action] : [])),
    events: events.map(({ event }) => event as LogEvent),
  };
}

export async function failuresOf(report: ClusterReport | AcceptorReport): Promise<Failure[]> {
  if (report.role === 'cluster') return Promise.all(report.findings.map(clusterFailure));
  return [report.symptom, report.proof, ...report.others]
    .filter((violation) => violation !== undefined)
    .map(({ rule, got, inputs }) => ({
      rule,
      got,
      length: inputs.length,
      deliveries: [],
      events: [],
    }));
}

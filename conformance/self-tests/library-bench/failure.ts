/** One form for the findings of the cluster test and of the acceptor test. */
import type { AcceptorReport, ClusterReport } from '../../../src/drive/drive.js';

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

function clusterFailure(finding: ClusterReport['findings'][number]): Failure {
  const events = finding.events.slice(0, finding.line);
  const lastAction = finding.line === undefined ? Infinity : events.at(-1)!.action;
  return {
    rule: finding.cause ?? finding.rule,
    got: finding.got,
    trigger: finding.trigger,
    node: finding.at,
    length: finding.actions.length,
    foundAfterRuns: finding.foundAfter,
    deliveries: finding.actions
      .slice(0, lastAction + 1)
      .flatMap((action) => (action.do === 'deliver' ? [action] : [])),
    events: events.map(({ event }) => event as LogEvent),
  };
}

export function failuresOf(report: ClusterReport | AcceptorReport): Failure[] {
  if (report.role === 'cluster') return report.findings.map(clusterFailure);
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

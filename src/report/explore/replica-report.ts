/**
 * Formats the result of exploring replicas that execute a log, as text and as JSON (see
 * docs/reference/json.md).
 */
import type { ProtocolStep } from '../../../model/protocol.js';
import type { ReplicaMutant } from '../../../model/replica/mutants.js';
import type { ReplicaAction, Replicas } from '../../../model/replica/replica.js';
import type { Verdict } from '../../../model/rules/rules.js';
import { count, plural } from '../../base/base.js';
import type { ProtocolExploration } from '../../engine/protocol.js';
import { indent, numberLines } from '../text/lines.js';
import { describeVariant } from './explore-report.js';
import { explorationCountsJson } from './whole-log-report.js';

export interface ReplicaReport {
  readonly bounds: { readonly nodes: number; readonly slots: number };
  readonly mutant: ReplicaMutant | undefined;
  readonly exploration: ProtocolExploration<Replicas, ReplicaAction>;
  readonly seconds: number;
}

const ORDER_INVARIANT = 'ExecutedInOrder';

function describeStep({ action, next }: ProtocolStep<Replicas, ReplicaAction>): string {
  if (action.kind === 'choose') return `a value is chosen in slot ${action.slot}`;
  const { machine, snapshot } = next.nodes[action.node]!;
  const node = `n${action.node + 1}`;
  const state = `executed: ${machine.effects.join(', ') || 'nothing'}; next is slot ${machine.next}`;
  switch (action.kind) {
    case 'learn':
      return `${node} learns the decision of slot ${action.slot}`;
    case 'execute':
      return `${node} executes slot ${action.slot} (${state})`;
    case 'snapshot':
      return `${node} takes a snapshot, and trims the slots below ${snapshot.next} (${state})`;
    case 'restart':
      return `${node} crashes and restarts (${state})`;
    case 'install':
      return `${node} installs the snapshot of n${action.from + 1} (${state})`;
  }
}

const counterexampleSteps = ({ exploration }: ReplicaReport): string[] | undefined =>
  exploration.properties
    .find(({ name }) => name === ORDER_INVARIANT)!
    .run?.transitions.map(describeStep);

function describeVerdict(report: ReplicaReport): string {
  const {
    bounds: { nodes, slots },
    exploration: { complete, distinct },
  } = report;
  const [boundsText, steps] = [
    `${plural(nodes, 'node')}, ${plural(slots, 'slot')}`,
    counterexampleSteps(report),
  ];
  if (steps !== undefined)
    return (
      `in a run of ${plural(steps.length, 'step')} a node executes out ` +
      `of order, within those bounds: ${boundsText}`
    );
  if (!complete)
    return `--max-states ended the search: ${count(distinct)} states within ${boundsText} were seen, others were not`;
  return (
    `nodes execute each slot once, in order, within those bounds: ${boundsText}; ` +
    'every reachable state was seen, nothing is claimed beyond them'
  );
}

export function replicaJson(report: ReplicaReport): object {
  const { bounds, mutant, exploration, seconds } = report;
  const steps = counterexampleSteps(report);
  return {
    format: 'paxcheck-exploration',
    version: 1,
    verdict: exploration.verdict,
    statement: describeVerdict(report),
    protocol: 'execution',
    bounds,
    ...(mutant && { mutant: mutant.id }),
    merged: { acceptors: false, values: false },
    ...explorationCountsJson(exploration, seconds),
    ...(steps && { violation: { invariant: ORDER_INVARIANT, length: steps.length, steps } }),
  };
}

export function describeReplicas(
  report: ReplicaReport,
  paint: (verdict: Verdict) => string,
): string[] {
  const {
    mutant,
    exploration: { verdict, distinct, depth, transitions },
    seconds,
  } = report;
  const steps = counterexampleSteps(report);
  return [
    `${paint(verdict)}: ${describeVerdict(report)}`,
    '',
    `  subject  ${describeVariant(mutant)}`,
    `  states   ${count(distinct)} distinct, depth ${depth}, ` +
      `${count(transitions)} transitions, ${seconds.toFixed(2)} s`,
    ...(steps === undefined
      ? []
      : ['', `${ORDER_INVARIANT} is broken. A shortest run:`, ...indent(numberLines(steps))]),
  ];
}

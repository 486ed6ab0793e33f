/**
 * Formats the result of exploring replicas that execute a log, as text and as JSON (see
 * docs/reference/json.md).
 */
import type { ProtocolStep } from '../../../model/protocol.js';
import type { ReplicaMutant } from '../../../model/replica/mutants.js';
import type { ReplicaAction, Replicas } from '../../../model/replica/replica.js';
import { plural } from '../../base/base.js';
import type { ProtocolExploration } from '../../engine/protocol.js';
import { indent, numberLines } from '../text/lines.js';
import { LIMIT_DESCRIPTIONS } from './explore-report.js';
import { fieldLines, headlineLines, modelName, mutantLines } from './layout.js';
import type { ExploreTextOptions } from './violation-text.js';
import { explorationCountsJson, searchLines } from './whole-log-report.js';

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
  const state = `executed: ${machine.effects.join(', ') || 'nothing'}; next slot: ${machine.next}`;
  switch (action.kind) {
    case 'learn':
      return `${node} learns the decision of slot ${action.slot}`;
    case 'execute':
      return `${node} executes slot ${action.slot} (${state})`;
    case 'snapshot':
      return `${node} takes a snapshot and trims the slots below ${snapshot.next} (${state})`;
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

const formatBounds = ({ bounds }: ReplicaReport): string =>
  `${plural(bounds.nodes, 'node')}, ${plural(bounds.slots, 'slot')}`;

function describeOutcome(report: ReplicaReport): string {
  if (counterexampleSteps(report) !== undefined) return 'a node skips or repeats a slot';
  return report.exploration.complete
    ? 'slots are executed in order within these bounds'
    : LIMIT_DESCRIPTIONS.states;
}

export function replicaJson(report: ReplicaReport): object {
  const { bounds, mutant, exploration, seconds } = report;
  const steps = counterexampleSteps(report);
  return {
    format: 'paxcheck-exploration',
    version: 1,
    verdict: exploration.verdict,
    statement: `${describeOutcome(report)} (${formatBounds(report)})`,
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
  { paint, verbose }: ExploreTextOptions,
): string[] {
  const { mutant, exploration, seconds } = report;
  const steps = counterexampleSteps(report);
  return [
    ...headlineLines(
      exploration.verdict,
      `${modelName(mutant)}: ${describeOutcome(report)}`,
      paint,
    ),
    ...fieldLines('Bounds', formatBounds(report)),
    ...mutantLines(mutant),
    ...(steps === undefined
      ? []
      : [
          ...fieldLines(
            'Violated',
            `${ORDER_INVARIANT}. Each node executes each slot once, in slot order.`,
          ),
          '',
          `Shortest counterexample, ${plural(steps.length, 'step')}:`,
          ...indent(numberLines(steps)),
          '',
        ]),
    ...searchLines(exploration, seconds, verbose),
  ];
}

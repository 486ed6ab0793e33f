/** Tells failures apart, so that a search that continues after one reports each only once. */

import { kindOfAction } from '../../../schedule/actions.js';
import type { NodeAction } from '../../../schedule/schedule.js';
import type { ClusterRun } from '../harness/harness.js';
import { ASSERTION, signatureOf } from '../recording/node-failure.js';
import { kindOf } from '../shrink/message-format.js';
import { type Failure, classifyFailure, findingFor } from './failures.js';

/** Returns the run with the steps of its liveness phase spelled out, so that it can be cut among them. */
const withoutStall = (run: ClusterRun): ClusterRun =>
  run.stuckNode === null ? run : { ...run, stuckNode: null, actions: run.cluster.performedActions };

/**
 * Lists the deviations of a run and its worst failure. Whatever follows the violation of a safety
 * rule is probably its consequence.
 */
export function listFailures(run: ClusterRun): Failure[] {
  const failureKind = classifyFailure(run);
  if (failureKind === null) return [];
  const { recorder } = run.cluster;
  const { firstViolation } = recorder;
  const end = firstViolation === undefined ? Infinity : recorder.stepOf(firstViolation);
  const rules = recorder
    .summary()
    .findings.filter(
      (finding) => finding.severity === 'deviation' && recorder.stepOf(finding) < end,
    )
    .map(({ rule }) => rule);
  return [
    ...(failureKind === 'deviation' ? [] : [{ failureKind, run }]),
    ...[...new Set(rules)].map((rule) => ({
      failureKind: 'deviation' as const,
      rule,
      run: withoutStall(run),
    })),
  ];
}

/** Where a failure begins. */
interface Origin {
  readonly rule: string;
  /** The type of the input at which the rule is violated. */
  readonly trigger: string;
}

export function originOf(failure: Failure): Origin {
  const { failureKind, run } = failure;
  const { recorder, performedActions } = run.cluster;
  if (failureKind === 'stuck') return { rule: 'stuck', trigger: run.stuckNode!.property.name };
  if (failureKind === 'error')
    return { rule: ASSERTION, trigger: triggerOf(performedActions.at(-1)) };
  const finding = failureKind === 'deviation' ? findingFor(failure)! : recorder.firstViolation!;
  return { rule: finding.rule, trigger: triggerOf(performedActions[recorder.stepOf(finding)]) };
}

/** Returns a key that is equal for failures that count as the same. */
export function identityOf(failure: Failure): string {
  const { rule, trigger } = originOf(failure);
  const assertion = failure.failureKind === 'error' ? signatureOf(failure.run.error!) : '';
  return `${rule} ${trigger} ${assertion}`;
}

export function triggerOf(action: NodeAction | undefined): string {
  if (action === undefined) return 'start';
  const { noun } = kindOfAction(action);
  if (action.do === 'deliver') return kindOf(action.message) ?? noun;
  return noun;
}

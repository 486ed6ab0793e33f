/**
 * Generates random runs for tests. Every step is an enabled action or the loss of a deliverable
 * message.
 */

import { actionsOf, isEnabled, take } from '../../../../model/synod.js';
import {
  type ClusterConfig,
  DEFAULT_CONFIG,
  availableMutants,
  protocolOf,
  normalizeConfig,
} from '../config.js';
import type { RunAction } from '../run-action.js';
import { type Run, clusterAt, executeRun } from '../run.js';

/**
 * Builds a run from random numbers in [0, 1). The first three numbers select the cluster
 * configuration, and each further number selects one step.
 */
export function randomRun(randomNumbers: readonly number[]): Run {
  const [sizePick = 0, quorumPick = 0, mutantPick = 0, ...stepPicks] = randomNumbers;
  const config = randomConfig(sizePick, quorumPick, mutantPick);
  return {
    config,
    actions: stepPicks.reduce<RunAction[]>(
      (actions, randomNumber) => [...actions, ...randomStep({ config, actions }, randomNumber)],
      [],
    ),
  };
}

function randomConfig(sizePick: number, quorumPick: number, mutantPick: number): ClusterConfig {
  const acceptors = 3 + Math.floor(sizePick * 3);
  const protocol = (mutantPick * 100) % 1 < 0.3 ? { isRegister: true as const } : {};
  const mutants = availableMutants(protocol);
  const mutantIds =
    mutantPick < 0.5 ? [] : [mutants[Math.floor((mutantPick - 0.5) * 2 * mutants.length)]!.id];
  const quorumSizes = [
    1 + Math.floor(quorumPick * acceptors),
    1 + Math.floor(sizePick * acceptors),
  ] as const;
  return normalizeConfig({
    ...DEFAULT_CONFIG,
    ...protocol,
    acceptors,
    leaders: 1 + Math.floor(quorumPick * 4),
    ballots: 1 + Math.floor(sizePick * 8),
    mutants: mutantIds,
    quorums: quorumPick < 0.5 ? 'majority' : quorumSizes,
  });
}

function randomStep(run: Run, randomNumber: number): RunAction[] {
  const protocol = protocolOf(run.config);
  const execution = executeRun(run);
  const cluster = clusterAt(execution, execution.steps.length);
  const enabledActions = actionsOf(protocol).filter((action) =>
    isEnabled(protocol, cluster, action),
  );
  const stateChangingActions = enabledActions.filter(
    (action) =>
      action.kind !== 'crash' &&
      JSON.stringify(take(protocol, cluster, action).next) !== JSON.stringify(cluster),
  );
  const candidates =
    stateChangingActions.length > 0 && (randomNumber * 100) % 1 < 0.8
      ? stateChangingActions
      : enabledActions;
  const action = candidates[Math.floor(randomNumber * candidates.length)]!;
  const isLost =
    (randomNumber * 1000) % 1 < 0.1 && (action.kind === 'promise' || action.kind === 'vote');
  return [isLost ? { kind: 'lose', delivery: action } : action];
}

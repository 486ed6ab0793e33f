/**
 * Defines a run as a cluster configuration and a list of steps, and executes runs on the Paxos
 * model. The teaching page derives all its views of a run from that execution.
 */

import {
  type Cluster,
  type Synod,
  type Transition,
  actionsOf,
  blockers,
  initialCluster,
  take,
} from '../../../model/synod.js';
import type { Names, Value } from '../../../model/types.js';
import { type ClusterConfig, namesOfConfig, protocolOf, withBallot } from './config.js';
import { canLoseDisk, loseDisk } from './disk-loss.js';
import { reasonOf } from './reasons.js';
import {
  type RunAction,
  isModelAction,
  isNodeChange,
  isSameRunAction,
  modelActionOf,
} from './run-action.js';
import { obstaclesAfter } from './traffic.js';

export interface Run {
  readonly config: ClusterConfig;
  readonly actions: readonly RunAction[];
}

/** Browsers truncate long URLs, and a link holds the whole run. */
export const MAX_STEPS = 400;

/** Appends a step, and adds the ballot that it begins to the cluster if necessary. */
export const withStep = ({ config, actions }: Run, action: RunAction): Run => ({
  config: action.kind === 'prepare' ? withBallot(config, action.ballot) : config,
  actions: [...actions, action],
});

export interface ExecutedStep {
  readonly action: RunAction;
  readonly before: Cluster;
  readonly after: Cluster;
  /** The model's transition, or null for a fault that the model does not represent. */
  readonly transition: Transition | null;
}

/** The result of executing a run up to its first invalid step. */
export interface Execution {
  readonly protocol: Synod;
  readonly names: Names;
  readonly start: Cluster;
  readonly steps: readonly ExecutedStep[];
  /** Set if the run continues a trace that tells which values no client requested. */
  readonly unrequestedValues?: readonly Value[] | undefined;
  /** The first invalid step with its index and the reason, or null if all steps are valid. */
  readonly invalidStep: {
    readonly stepIndex: number;
    readonly action: RunAction;
    readonly reason: string;
  } | null;
}

const executionCache = new WeakMap<Run, Execution>();

/** Returns a run whose steps a trace has recorded, so that the model need not allow them. */
export function recordedRun(config: ClusterConfig, steps: readonly ExecutedStep[]): Run {
  const run = { config, actions: steps.map(({ action }) => action) };
  const [protocol, names] = [protocolOf(config), namesOfConfig(config)];
  const { start } = config.origin!;
  executionCache.set(run, { protocol, names, start, steps, invalidStep: null });
  return run;
}

/** Executes a run from its initial state. The result is cached by the run object. */
export function executeRun(run: Run): Execution {
  const cachedExecution = executionCache.get(run);
  if (cachedExecution !== undefined) return cachedExecution;
  const protocol = protocolOf(run.config);
  const start = run.config.origin?.start ?? initialCluster(protocol);
  const steps: ExecutedStep[] = [];
  let cluster = start;
  let invalidStep: Execution['invalidStep'] = null;
  for (const [stepIndex, runAction] of run.actions.entries()) {
    const reason =
      findInvalidReason(run.config, cluster, runAction) ??
      obstaclesAfter(run.config, run.actions.slice(0, stepIndex))(runAction);
    if (reason !== null) {
      invalidStep = { stepIndex, action: runAction, reason };
      break;
    }
    const step = executeStep(protocol, cluster, runAction);
    steps.push(step);
    cluster = step.after;
  }
  const result: Execution = {
    protocol,
    names: namesOfConfig(run.config),
    start,
    steps,
    unrequestedValues: run.config.origin?.unrequestedValues,
    invalidStep,
  };
  executionCache.set(run, result);
  return result;
}

/** Returns the state after `cursor` steps. */
export const clusterAt = (
  { start, steps }: Pick<Execution, 'start' | 'steps'>,
  cursor: number,
): Cluster => (cursor === 0 ? start : steps[cursor - 1]!.after);

function executeStep(protocol: Synod, clusterBefore: Cluster, runAction: RunAction): ExecutedStep {
  const transition = isModelAction(runAction)
    ? take(protocol, clusterBefore, runAction)
    : runAction.kind === 'wipe'
      ? loseDisk(protocol, clusterBefore, runAction.acceptor)
      : null;
  const after = transition?.next ?? clusterBefore;
  return { action: runAction, before: clusterBefore, after, transition };
}

/** Returns the reason why a step cannot be taken in a state, or null if it can. */
function findInvalidReason(
  config: ClusterConfig,
  cluster: Cluster,
  runAction: RunAction,
): string | null {
  if (isNodeChange(runAction))
    return runAction.node < config[`${runAction.role}s`]
      ? null
      : `there is no such ${runAction.role} in this cluster`;
  if (runAction.kind === 'wipe' && !canLoseDisk(config))
    return 'the model cannot restart this kind of acceptor without its disk';
  const protocol = protocolOf(config);
  const action = modelActionOf(runAction);
  if (!isWithinBounds(protocol, action))
    return 'there is no such ballot, value or acceptor in this cluster';
  const falseConjuncts = blockers(protocol, cluster, action);
  return falseConjuncts.length === 0 ? null : reasonOf(falseConjuncts[0]!);
}

const actionsCache = new WeakMap<Synod, readonly RunAction[]>();

function isWithinBounds(protocol: Synod, action: RunAction): boolean {
  const allActions = actionsCache.get(protocol) ?? actionsOf(protocol);
  actionsCache.set(protocol, allActions);
  return allActions.some((candidate) => isSameRunAction(candidate, action));
}

/**
 * Removes the acceptor-local steps (`act` and `learn`) that the configured acceptors do not
 * support, so that a run can be replayed after the user switches to a different kind of acceptor.
 */
export const withoutUnsupportedSteps = ({ config, actions }: Run): Run => {
  const [machine] = protocolOf(config).machines;
  return {
    config,
    actions: actions.filter(
      ({ kind }) => (kind !== 'act' && kind !== 'learn') || machine![kind] !== undefined,
    ),
  };
};

/** Returns the run truncated before its first invalid step. */
export const validPrefix = (run: Run): Run => {
  const { invalidStep } = executeRun(run);
  return invalidStep === null
    ? run
    : { ...run, actions: run.actions.slice(0, invalidStep.stepIndex) };
};

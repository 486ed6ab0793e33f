/**
 * Defines a run as a cluster configuration and a list of steps, and executes it on the model. The
 * page derives everything that it shows from the result.
 */
import type { Blocked } from '../../../model/guard.js';
import type { Cluster, Synod, Transition } from '../../../model/synod.js';
import { actionsOf, blockers, initialCluster, take } from '../../../model/synod.js';
import type { Act } from './act.js';
import { sameAct } from './act.js';
import type { Config } from './config.js';
import { protocolOf } from './config.js';

export interface Run {
  readonly config: Config;
  readonly acts: readonly Act[];
}

/** One executed step. For a lost message, `after` equals `before`. */
export interface Taken {
  readonly act: Act;
  readonly before: Cluster;
  readonly after: Cluster;
  /** The model's transition, or null for a lost message, which the model does not represent. */
  readonly transition: Transition | null;
}

/** The result of executing a run up to its first invalid step. */
export interface Played {
  readonly protocol: Synod;
  readonly start: Cluster;
  readonly steps: readonly Taken[];
  /** The first invalid step with its index and the reason, or null if all steps are valid. */
  readonly stopped: { readonly at: number; readonly act: Act; readonly why: string } | null;
}

const executionCache = new WeakMap<Run, Played>();

/** Executes a run from its initial state. The result is cached by the run object. */
export function play(run: Run): Played {
  const cached = executionCache.get(run);
  if (cached !== undefined) return cached;
  const protocol = protocolOf(run.config);
  const start = run.config.origin?.start ?? initialCluster(protocol);
  const steps: Taken[] = [];
  let cluster = start;
  let stopped: Played['stopped'] = null;
  for (const [stepIndex, runAction] of run.acts.entries()) {
    const reason = findInvalidReason(protocol, cluster, runAction);
    if (reason !== null) {
      stopped = { at: stepIndex, act: runAction, why: reason };
      break;
    }
    const step = executeStep(protocol, cluster, runAction);
    steps.push(step);
    cluster = step.after;
  }
  const result: Played = { protocol, start, steps, stopped };
  executionCache.set(run, result);
  return result;
}

/** Returns the state after `cursor` steps. */
export const clusterAt = (
  { start, steps }: Pick<Played, 'start' | 'steps'>,
  cursor: number,
): Cluster => (cursor === 0 ? start : steps[cursor - 1]!.after);

function executeStep(protocol: Synod, before: Cluster, runAction: Act): Taken {
  if (runAction.kind === 'lose') return { act: runAction, before, after: before, transition: null };
  const transition = take(protocol, before, runAction);
  return { act: runAction, before, after: transition.next, transition };
}

const formatFalseConjuncts = (blocked: readonly Blocked[]): string =>
  blocked.map(({ formula, numbers }) => `${formula}: ${numbers}`).join('; ');

/** Returns the reason why a step cannot be taken in a state, or null if it can. */
function findInvalidReason(protocol: Synod, cluster: Cluster, runAction: Act): string | null {
  const action = runAction.kind === 'lose' ? runAction.delivery : runAction;
  if (!isWithinBounds(protocol, action))
    return 'there is no such ballot, value or acceptor in this cluster';
  const blocked = blockers(protocol, cluster, action);
  return blocked.length === 0 ? null : formatFalseConjuncts(blocked);
}

const actionsCache = new WeakMap<Synod, readonly Act[]>();

function isWithinBounds(protocol: Synod, action: Act): boolean {
  const allActions = actionsCache.get(protocol) ?? actionsOf(protocol);
  actionsCache.set(protocol, allActions);
  return allActions.some((candidate) => sameAct(candidate, action));
}

/**
 * Removes the local `act` and `learn` steps that the configured acceptors do not support, so that a
 * run can be replayed with other acceptors.
 */
export const withoutOwnSteps = ({ config, acts }: Run): Run => {
  const [machine] = protocolOf(config).machines;
  return {
    config,
    acts: acts.filter(
      ({ kind }) => (kind !== 'act' && kind !== 'learn') || machine![kind] !== undefined,
    ),
  };
};

/** Returns the run truncated before its first invalid step. */
export const validPrefix = (run: Run): Run => {
  const { stopped } = play(run);
  return stopped === null ? run : { ...run, acts: run.acts.slice(0, stopped.at) };
};

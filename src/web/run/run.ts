/**
 * A run: a cluster, and what is done in it. Everything that the page shows is computed from it by the model.
 *
 * In this folder config.ts is the cluster and act.ts what can be done; next.ts says what can happen next, and why not; link.ts and
 * export.ts take a run elsewhere. shortest.ts looks for the shortest run to a goal (goal.ts), in a worker.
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

/** A step that was taken. `replies` is empty and `next` the state before for the loss of a message. */
export interface Taken {
  readonly act: Act;
  readonly before: Cluster;
  readonly after: Cluster;
  /** Null for the loss of a message, of which the model knows nothing. */
  readonly transition: Transition | null;
}

/** A run as far as the model can follow it. */
export interface Played {
  readonly protocol: Synod;
  readonly start: Cluster;
  readonly steps: readonly Taken[];
  /** The first act that cannot be done, and why; null if all can. */
  readonly stopped: { readonly at: number; readonly act: Act; readonly why: string } | null;
}

const played = new WeakMap<Run, Played>();

/** Plays the run from its first act on. The same run is played once. */
export function play(run: Run): Played {
  const known = played.get(run);
  if (known !== undefined) return known;
  const protocol = protocolOf(run.config);
  const start = run.config.origin?.start ?? initialCluster(protocol);
  const steps: Taken[] = [];
  let cluster = start;
  let stopped: Played['stopped'] = null;
  for (const [at, act] of run.acts.entries()) {
    const why = whyNot(protocol, cluster, act);
    if (why !== null) {
      stopped = { at, act, why };
      break;
    }
    const step = stepOf(protocol, cluster, act);
    steps.push(step);
    cluster = step.after;
  }
  const result = { protocol, start, steps, stopped };
  played.set(run, result);
  return result;
}

/** The state after so many steps. */
export const clusterAt = (
  { start, steps }: Pick<Played, 'start' | 'steps'>,
  cursor: number,
): Cluster => (cursor === 0 ? start : steps[cursor - 1]!.after);

function stepOf(protocol: Synod, before: Cluster, act: Act): Taken {
  if (act.kind === 'lose') return { act, before, after: before, transition: null };
  const transition = take(protocol, before, act);
  return { act, before, after: transition.next, transition };
}

const described = (blocked: readonly Blocked[]): string =>
  blocked.map(({ formula, numbers }) => `${formula}: ${numbers}`).join('; ');

/** Why the act cannot be done in this state; null if it can. */
function whyNot(protocol: Synod, cluster: Cluster, act: Act): string | null {
  const action = act.kind === 'lose' ? act.delivery : act;
  if (!isWithin(protocol, action))
    return 'there is no such ballot, value or acceptor in this cluster';
  const blocked = blockers(protocol, cluster, action);
  return blocked.length === 0 ? null : described(blocked);
}

const within = new WeakMap<Synod, readonly Act[]>();

function isWithin(protocol: Synod, action: Act): boolean {
  const all = within.get(protocol) ?? actionsOf(protocol);
  within.set(protocol, all);
  return all.some((possible) => sameAct(possible, action));
}

/** Without what no acceptor of this cluster does by itself: in the same run with other acceptors it did not happen. */
export const withoutOwnSteps = ({ config, acts }: Run): Run => {
  const [machine] = protocolOf(config).machines;
  return {
    config,
    acts: acts.filter(
      ({ kind }) => (kind !== 'act' && kind !== 'learn') || machine![kind] !== undefined,
    ),
  };
};

/** The part of a run that the model can follow. */
export const validPrefix = (run: Run): Run => {
  const { stopped } = play(run);
  return stopped === null ? run : { ...run, acts: run.acts.slice(0, stopped.at) };
};

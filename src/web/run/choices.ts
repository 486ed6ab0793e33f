/**
 * Lists the actions that can be taken next in a run, and explains why the remaining actions are
 * blocked. The Paxos model supplies both.
 */

import type { FailedConjunct } from '../../../model/guard.js';
import {
  type Action,
  type Cluster,
  type Synod,
  actionsOf,
  blockers,
  take,
} from '../../../model/synod.js';
import type { Names } from '../../../model/types.js';
import { type ClusterConfig, leaderName, leaderOf } from './config.js';
import { formatRunAction } from './run-action.js';
import { type Run, clusterAt, executeRun } from './run.js';
import { acceptorsDownAfter, obstaclesAfter } from './traffic.js';

export interface ActionChoice {
  readonly action: Action;
  readonly label: string;
  /**
   * Whether the action changes the state (`new`), gets a nack (`refused`), changes nothing
   * (`again`), or is not enabled (`blocked`).
   */
  readonly kind: 'new' | 'refused' | 'again' | 'blocked';
  /** For a blocked or refused action, the conditions of the action's guard that are false. */
  readonly falseConjuncts: readonly FailedConjunct[];
  /** The keyboard shortcut (a digit from 1 to 9) for this action, or null if it has none. */
  readonly key: number | null;
}

export interface ActorChoices {
  readonly actor: string;
  readonly choices: readonly ActionChoice[];
}

const ACTION_ORDER: Readonly<Record<Action['kind'], number>> = {
  prepare: 0,
  accept: 1,
  promise: 2,
  vote: 2,
  act: 3,
  learn: 3,
  crash: 4,
};
/**
 * Compares two actions for display order. Prepares come first and accepts second, each sorted by
 * ballot. Message deliveries, acceptors' internal steps and crashes follow in that order.
 */
const compareChoices = (
  { action: a }: Omit<ActionChoice, 'key'>,
  { action: b }: Omit<ActionChoice, 'key'>,
): number =>
  ACTION_ORDER[a.kind] - ACTION_ORDER[b.kind] ||
  ((a.kind === 'prepare' || a.kind === 'accept') && 'ballot' in b ? a.ballot - b.ballot : 0);

const DIGIT_KEYS = Array.from({ length: 9 }, (_, index) => index + 1);

/**
 * Returns the actions that the user can choose from in a cluster state, grouped by the leader or
 * acceptor that performs them.
 */
export function listChoices(
  protocol: Synod,
  cluster: Cluster,
  config: ClusterConfig,
  names: Names,
): ActorChoices[] {
  const groups = new Map<string, Omit<ActionChoice, 'key'>[]>();
  for (let leader = 0; leader < config.leaders; leader++)
    groups.set(leaderName(config, leader), []);
  for (const action of actionsOf(protocol)) {
    const actor =
      'acceptor' in action
        ? names.acceptor(action.acceptor)
        : leaderName(config, leaderOf(config, action.ballot));
    groups.set(actor, [
      ...(groups.get(actor) ?? []),
      classifyAction(protocol, cluster, action, names),
    ]);
  }
  const effectiveChoices = [...groups.values()]
    .flat()
    .filter(({ kind }) => kind === 'new')
    .sort(compareChoices);
  const keyOf = (choice: Omit<ActionChoice, 'key'>): number | null =>
    effectiveChoices.indexOf(choice) in DIGIT_KEYS ? effectiveChoices.indexOf(choice) + 1 : null;
  return [...groups].map(([actor, choices]) => ({
    actor,
    choices: choices.map((choice) => ({ ...choice, key: keyOf(choice) })),
  }));
}

/**
 * Returns the choices after `cursor` steps that no crash or cut withholds. An acceptor that is down
 * can only restart.
 */
export function availableChoices(run: Run, cursor: number): ActorChoices[] {
  const execution = executeRun(run);
  const { protocol, names } = execution;
  const down = acceptorsDownAfter(run.actions.slice(0, cursor));
  const obstacleTo = obstaclesAfter(run.config, run.actions.slice(0, cursor));
  const isAvailable = ({ action }: ActionChoice): boolean =>
    action.kind === 'crash' ||
    (obstacleTo(action) === null && !('acceptor' in action && down.has(action.acceptor)));
  return listChoices(protocol, clusterAt(execution, cursor), run.config, names).map(
    ({ actor, choices }) => ({ actor, choices: choices.filter(isAvailable) }),
  );
}

/**
 * Returns the available actions that change the cluster state, in the order of their keyboard
 * shortcuts.
 */
export const stateChangingChoices = (groups: readonly ActorChoices[]): ActionChoice[] =>
  groups
    .flatMap(({ choices }) => choices.filter(({ kind }) => kind === 'new'))
    .sort(compareChoices);

function classifyAction(
  protocol: Synod,
  cluster: Cluster,
  action: Action,
  names: Names,
): Omit<ActionChoice, 'key'> {
  const label = formatRunAction(action, names);
  const falseConjuncts = blockers(protocol, cluster, action);
  if (falseConjuncts.length > 0) return { action, label, kind: 'blocked', falseConjuncts };
  const { next, replies } = take(protocol, cluster, action);
  if (replies.some(({ kind }) => kind === 'nack'))
    return {
      action,
      label,
      kind: 'refused',
      falseConjuncts: refusalReasons(protocol, cluster, action, names),
    };
  const isUnchanged = next === cluster || JSON.stringify(next) === JSON.stringify(cluster);
  return {
    action,
    label,
    kind: isUnchanged && action.kind !== 'crash' ? 'again' : 'new',
    falseConjuncts: [],
  };
}

function refusalReasons(
  protocol: Synod,
  cluster: Cluster,
  action: Action,
  names: Names,
): readonly FailedConjunct[] {
  if (action.kind !== 'promise' && action.kind !== 'vote') return [];
  const { state } = cluster.acceptors[action.acceptor]!;
  const { ballot } = action;
  const request =
    action.kind === 'promise'
      ? ({ kind: 'prepare', ballot } as const)
      : ({ kind: 'accept', ballot, value: action.value } as const);
  return protocol.machines[action.acceptor]!.refusal?.(state, request, names) ?? [];
}

/** Formats a false guard condition, as in `requires b >= promised[a] (here: 0 >= 1)`. */
export const formatFalseConjunct = ({ formula, numbers }: FailedConjunct): string =>
  `requires ${formula} (here: ${numbers})`;

/** Returns true if an action is blocked because the message that it needs was never sent. */
export const needsUnsentMessage = (falseConjuncts: readonly FailedConjunct[]): boolean =>
  falseConjuncts.some(
    ({ conjunct }) => conjunct === 'message-was-sent' || conjunct === 'ballot-opened',
  );

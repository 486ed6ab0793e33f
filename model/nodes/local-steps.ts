/** The steps of one node. They depend only on its local state and its inbox. */

import { assertFields, refuse, type Cluster, type ClusterNode } from './cluster.js';
import { networkEvents, type Inbox } from './network.js';
import type { NodeAction, NodeContext, NodeEnvelope, NodeOutcomes } from './types.js';

export interface LocalStep {
  readonly action: NodeAction<unknown>;
  readonly local: unknown;
  /** The node's inbox after the step, before `action.sent` is added to the inboxes. */
  readonly inbox: Inbox;
}

/** One outcome of a handler, validated and with its defaults filled in. */
export interface Effect {
  readonly local: unknown;
  readonly sent: NodeAction<unknown>['sent'];
}

const listOf = <T>(items: T | readonly T[] | undefined): readonly T[] =>
  items === undefined ? [] : Array.isArray(items) ? (items as readonly T[]) : [items as T];

const OUTCOME_FIELDS = ['state', 'send'];
const SEND_FIELDS = ['to', 'message'];

function effectsOf(
  { indexByName }: Cluster,
  handler: string,
  local: unknown,
  outcomes: NodeOutcomes<unknown, unknown>,
): Effect[] {
  return listOf(outcomes).map((outcome) => {
    assertFields(`The result of ${handler}`, outcome, OUTCOME_FIELDS);
    const sent = listOf(outcome.send).map((send) => {
      const place = `A message of ${handler}`;
      assertFields(place, send, SEND_FIELDS);
      if ((send.to as unknown) === undefined || send.message === undefined)
        refuse(place, 'both `to` and `message`', send);
      const to = listOf(send.to);
      for (const name of to)
        if (!indexByName.has(name))
          refuse(place, `a receiver among ${[...indexByName.keys()].join(', ')}`, name);
      return { to, message: send.message };
    });
    return { local: outcome.state === undefined ? local : outcome.state, sent };
  });
}

export function stepEffects(
  cluster: Cluster,
  { steps }: ClusterNode,
  name: string,
  local: unknown,
  context: NodeContext & { readonly inbox: Inbox },
): Effect[] {
  const step = steps![name]!;
  return effectsOf(cluster, `${context.self}'s step ${name}`, local, step(local, context));
}

export const receiveEffects = (
  cluster: Cluster,
  { name: self, receive, bounds: { within, choose } }: ClusterNode,
  local: unknown,
  { from, message }: NodeEnvelope<unknown>,
): Effect[] =>
  effectsOf(
    cluster,
    `${self}'s receive handler`,
    local,
    receive?.(local, message, { self, from, within, choose }),
  );

const stateFieldOf = (value: unknown): unknown => (value as { state?: unknown } | null)?.state;

/** True if a restart handler returned `{ state }`, as the other handlers do, and not the state. */
const isOutcome = (restarted: unknown, local: unknown): boolean =>
  typeof stateFieldOf(restarted) === typeof local &&
  typeof stateFieldOf(local) !== typeof local &&
  Object.keys(restarted as object).every((key) => key === 'state' || key === 'send');

/** True if a restart handler returned a list of states, and not a state that is a list. */
function isListOfStates(restarted: unknown, local: unknown, initial: unknown): boolean {
  if (!Array.isArray(restarted)) return false;
  // A state that starts as null may become a list.
  if (!Array.isArray(local))
    return !Array.isArray(initial) && (local !== null || restarted.includes(null));
  const isFlat = local.length > 0 && !local.some(Array.isArray);
  return (
    restarted.length > 1 && restarted.every(Array.isArray) && (isFlat || restarted.includes(local))
  );
}

export function restartEffects(
  { name: self, restart, initial, bounds }: ClusterNode,
  local: unknown,
): Effect[] {
  if (restart === undefined) return [];
  const restarted = restart(local, { self, within: bounds.within, choose: bounds.choose });
  const place = `The result of ${self}'s restart handler`;
  if (restarted === undefined) refuse(place, 'a local state', restarted);
  if (isOutcome(restarted, local))
    refuse(place, 'the local state itself, without { state } around it', restarted);
  if (isListOfStates(restarted, local, initial))
    refuse(
      place,
      'one local state, not a list of alternatives (to model a write that a crash may lose, flush it in a step of its own)',
      restarted,
    );
  return [{ local: restarted, sent: [] }];
}

/** Returns the node's spontaneous steps, then the deliveries and losses of its messages. */
export function localSteps(
  cluster: Cluster,
  node: ClusterNode,
  local: unknown,
  inbox: Inbox,
): LocalStep[] {
  const { name: self, steps = {} } = node;
  const { within, choose } = node.bounds;
  const result: LocalStep[] = [];
  for (const name of Object.keys(steps))
    for (const effect of stepEffects(cluster, node, name, local, { self, inbox, within, choose }))
      result.push({
        action: { kind: 'step', node: self, name, sent: effect.sent },
        local: effect.local,
        inbox,
      });
  for (const [position, envelope] of inbox.entries()) {
    const { from, message } = envelope;
    for (const { kind, inbox: rest } of networkEvents(cluster.network, inbox, position)) {
      const effects = kind === 'lose' ? [] : receiveEffects(cluster, node, local, envelope);
      // An ignored message still leaves a consuming network; it would otherwise block its channel.
      if (effects.length === 0 && rest !== inbox) effects.push({ local, sent: [] });
      for (const effect of effects)
        result.push({
          action: { kind, node: self, from, message, sent: effect.sent },
          local: effect.local,
          inbox: rest,
        });
    }
  }
  return result;
}

/** Returns the node's crash and restart, if it has one. Messages in the network survive a crash. */
export const crashSteps = (node: ClusterNode, local: unknown, inbox: Inbox): LocalStep[] =>
  restartEffects(node, local).map((effect) => ({
    action: { kind: 'crash', node: node.name, sent: [] },
    local: effect.local,
    inbox,
  }));

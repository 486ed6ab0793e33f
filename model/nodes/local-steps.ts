/** The steps of one node. They depend only on its local state and its inbox. */
import { assertFields, refuse } from './cluster.js';
import type { Cluster, ClusterNode } from './cluster.js';
import { networkEvents } from './network.js';
import type { Inbox } from './network.js';
import type { NodeAction, NodeOutcomes } from './types.js';

export interface LocalStep {
  readonly action: NodeAction<unknown>;
  readonly local: unknown;
  /** The node's inbox after the step, before `action.sent` is added to the inboxes. */
  readonly inbox: Inbox;
}

const listOf = <T>(items: T | readonly T[] | undefined): readonly T[] =>
  items === undefined ? [] : Array.isArray(items) ? (items as readonly T[]) : [items as T];

/** Validates a handler's result, and fills in its defaults. */
function effectsOf(
  { indexByName }: Cluster,
  handler: string,
  local: unknown,
  outcomes: NodeOutcomes<unknown, unknown>,
): { readonly local: unknown; readonly sent: NodeAction<unknown>['sent'] }[] {
  return listOf(outcomes).map((outcome) => {
    assertFields(`The result of ${handler}`, outcome, ['state', 'send']);
    const sent = listOf(outcome.send).map((send) => {
      const place = `A message of ${handler}`;
      assertFields(place, send, ['to', 'message']);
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

/** Returns the node's spontaneous steps, then the deliveries and losses of its messages. */
export function localSteps(
  cluster: Cluster,
  { name: self, steps = {}, receive }: ClusterNode,
  local: unknown,
  inbox: Inbox,
): LocalStep[] {
  const result: LocalStep[] = [];
  for (const [name, step] of Object.entries(steps)) {
    const outcomes = step(local, { self, inbox });
    for (const effect of effectsOf(cluster, `${self}'s step ${name}`, local, outcomes))
      result.push({
        action: { kind: 'step', node: self, name, sent: effect.sent },
        local: effect.local,
        inbox,
      });
  }
  for (const [position, { from, message }] of inbox.entries()) {
    for (const { kind, inbox: rest } of networkEvents(cluster.network, inbox, position)) {
      const outcomes = kind === 'lose' ? undefined : receive?.(local, message, { self, from });
      const effects = effectsOf(cluster, `${self}'s receive handler`, local, outcomes);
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
export function crashSteps(
  { name: self, restart }: ClusterNode,
  local: unknown,
  inbox: Inbox,
): LocalStep[] {
  if (restart === undefined) return [];
  const restarted = restart(local, { self });
  if (restarted === undefined)
    refuse(`The result of ${self}'s restart handler`, 'a local state', restarted);
  return [{ action: { kind: 'crash', node: self, sent: [] }, local: restarted, inbox }];
}

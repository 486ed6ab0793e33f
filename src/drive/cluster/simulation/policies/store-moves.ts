/**
 * The moves of a store's scripts. They wait for answers instead of counting rounds, so they also work
 * on a store that must first find its leader, or look its peers up again.
 */

import type { TraceEvent } from '../../../../trace/wire/wire.js';
import type { PendingTimer } from '../../run/cluster.js';
import { ANSWER_KINDS } from '../clients.js';
import type { Stage } from './stage.js';
import { ALL_WAVES } from './waves.js';

/** A node may refuse an operation until there is a leader, so each gets a turn after each pause. */
const PAUSES_MS = [0, 500, 1500, 4000];
export const MAX_WAIT_MS = 30_000;

type Operation = 'read' | 'update' | { readonly tag: string };

/** Returns a function that tells how the operation has ended: by which answer, or by a crash. */
export async function begin(
  { network, clients }: Stage,
  operation: Operation,
  node: string,
): Promise<() => string | undefined> {
  const { events } = network.cluster.recorder;
  const start = events.length;
  if (operation === 'read') await clients.sendRead(node);
  else await clients.sendUpdate(node, operation === 'update' ? undefined : operation.tag);
  const call = events.slice(start).find((event) => event.kind === 'propose');
  if (call === undefined || network.cluster.skippedOperations.has(call.op)) return () => 'failed';
  const endsCall = (event: TraceEvent): boolean =>
    event.kind === 'crash'
      ? event.at === call.at
      : ANSWER_KINDS.has(event.kind) && 'op' in event && event.op === call.op;
  return () => events.slice(start).find(endsCall)?.kind;
}

/** Tries the nodes of a group until an operation succeeds, and returns the node at which it did. */
export async function complete(
  stage: Stage,
  operation: Operation,
  group: readonly string[],
  candidates = group,
): Promise<string | undefined> {
  const servers = stage.layout.clients.filter((node) => candidates.includes(node));
  for (const pauseMs of PAUSES_MS) {
    await passTime(stage, group, pauseMs);
    for (const node of stage.random.shuffled(servers)) {
      const answerOf = await begin(stage, operation, node);
      await passTime(stage, group, MAX_WAIT_MS, () => answerOf() !== undefined);
      if (answerOf() === 'returned') return node;
    }
  }
  return undefined;
}

/** Runs a group without faults, while the other nodes stand still. */
export async function passTime(
  { network, waves }: Stage,
  group: readonly string[],
  ms: number,
  isDone = (): boolean => false,
): Promise<void> {
  const { cluster } = network;
  const endMs = cluster.nowMs + ms;
  for (let { stepCount } = network; !network.isOver(); { stepCount } = network) {
    await waves.spread(group, ALL_WAVES);
    const timer: PendingTimer | undefined = group
      .flatMap((node) => cluster.timersAt(node))
      .sort((a, b) => a.dueTimeMs - b.dueTimeMs)[0];
    if (isDone() || ms === 0 || timer === undefined || timer.dueTimeMs > endMs) return;
    await network.fire(timer);
    if (network.stepCount === stepCount) return;
  }
}

/**
 * Decides whether a model allows a trace by searching the global states of the cluster. A handler
 * puts its sends into the node's outbox, and a send line moves one from there into the network.
 */

import type { Cluster, ClusterNode } from '../../../model/nodes/cluster.js';
import type { ClusterState } from '../../../model/nodes/exchanges.js';
import { crashSteps, localSteps, type LocalStep } from '../../../model/nodes/local-steps.js';
import {
  isFifo,
  keepsOneCopy,
  networkEvents,
  withEnvelope,
  type Inbox,
} from '../../../model/nodes/network.js';
import { stateAfter } from '../../../model/nodes/node-protocol.js';
import { literalOf } from '../../../model/nodes/text.js';
import type { ModelLine } from '../../../src/check/node-model/types.js';

export type Logs = Record<string, ModelLine[]>;

/** Only the sends of the last handler may be lost in a restart or at the end. The others are due. */
type Outbox = readonly {
  readonly to: string;
  readonly message: unknown;
  readonly isDue: boolean;
}[];

interface Progress {
  readonly lineCount: number;
  readonly outbox: Outbox;
}

interface Match extends Progress {
  readonly step: LocalStep;
}

const allDue = (outbox: Outbox): Outbox => outbox.map((send) => ({ ...send, isDue: true }));
const mayStop = (outbox: Outbox): boolean => outbox.every(({ isDue }) => !isDue);
const isSameSend = (left: ModelLine, right: ModelLine): boolean =>
  left.to === right.to && literalOf(left.message) === literalOf(right.message);

const idle = ({ name }: ClusterNode, local: unknown, inbox: Inbox): LocalStep => ({
  action: { kind: 'step', node: name, name: '', sent: [] },
  local,
  inbox,
});

function runHandler(step: LocalStep, outbox: Outbox, lineCount: number): Match {
  const sends = step.action.sent.flatMap(({ to, message }) =>
    to.map((name) => ({ to: name, message, isDue: false })),
  );
  return {
    step: { ...step, action: { ...step.action, sent: [] } },
    outbox: [...allDue(outbox), ...sends],
    lineCount,
  };
}

/** The line takes the oldest equal send. The last handler cannot lose what it gave to an older one. */
function matchSend({ network }: Cluster, { step, outbox }: Match, line: ModelLine): Match[] {
  const send = outbox.find((other) => isSameSend(other, line));
  if (send === undefined) return [];
  if (isFifo(network) && send !== outbox.find(({ to }) => to === line.to)) return [];
  const rest = outbox.filter((other) => other !== send);
  const isContested = send.isDue && rest.some((other) => !other.isDue && isSameSend(other, line));
  const action = { ...step.action, sent: [{ to: [send.to], message: send.message }] };
  return [{ step: { ...step, action }, outbox: isContested ? allDue(rest) : rest, lineCount: 1 }];
}

function matchReceive(
  cluster: Cluster,
  node: ClusterNode,
  { local, inbox, outbox }: { local: unknown; inbox: Inbox; outbox: Outbox },
  lines: readonly ModelLine[],
): Match[] {
  const { from, message } = lines[0]!;
  const isLogged = (other: { from: string; message: unknown }): boolean =>
    other.from === from && literalOf(other.message) === literalOf(message);
  const all = localSteps(cluster, { ...node, steps: {} }, local, inbox);
  const deliveries = all.filter(
    ({ action }) => 'from' in action && action.kind !== 'lose' && isLogged(action),
  );
  const steps = [...deliveries];
  // The model has no step for an ignored message that stays in the inbox.
  const canStay = inbox.some(
    (envelope, position) =>
      isLogged(envelope) &&
      networkEvents(cluster.network, inbox, position).some((event) => event.inbox === inbox),
  );
  if (canStay && deliveries.every((step) => step.inbox !== inbox))
    steps.push(idle(node, local, inbox));
  // The node crashes before the handler, and only empties its outbox until then.
  if (lines[1 + outbox.length]?.restart === true)
    for (const step of deliveries) steps.push(idle(node, local, step.inbox));
  const matches = steps.map((step) => runHandler(step, outbox, 1));
  // A loss matters only where it unblocks a channel.
  const loss = all.find(({ action }) => action.kind === 'lose' && action.from === from);
  if (loss !== undefined && isFifo(cluster.network))
    matches.push({ step: loss, outbox, lineCount: 0 });
  return matches;
}

export function allowsNaively(
  cluster: Cluster,
  initial: ClusterState,
  logs: Logs,
  isComplete: boolean,
): boolean {
  const { network } = cluster;
  const visited = new Set<string>();

  type Progresses = Readonly<Record<string, Progress>>;
  const hasEnded = (name: string, progress: Progresses): boolean =>
    progress[name]!.lineCount === logs[name]!.length;

  function matchesOf(node: ClusterNode, state: ClusterState, progress: Progresses): Match[] {
    const { name, group } = node;
    const { lineCount, outbox } = progress[name]!;
    const [past, lines] = [logs[name]!.slice(0, lineCount), logs[name]!.slice(lineCount)];
    const [local, inbox] = [state.nodes[group]![name], state.inboxes[name]!];
    const line = lines[0]!;
    const { from, to, message, restart } = line;
    const noStep = idle(node, local, inbox);
    if (outbox.some((send) => isSameSend(send, line)))
      return matchSend(cluster, { step: noStep, outbox, lineCount: 0 }, line);
    const crash = (before: unknown): Match[] =>
      crashSteps(node, before, inbox).map((step) => ({ step, outbox: [], lineCount: 1 }));
    const heard = past
      .flatMap((other) =>
        other.from === undefined ? [] : [{ from: other.from, message: other.message }],
      )
      .reduce<Inbox>((sorted, envelope) => withEnvelope(network, sorted, envelope), []);
    // An unlogged step that sends runs just before its first send, or a restart that loses them all.
    const matches = localSteps(cluster, { ...node, receive: () => undefined }, local, heard)
      .filter(({ action }) => action.kind === 'step')
      .flatMap((step) => {
        const match = runHandler({ ...step, inbox }, outbox, 0);
        if (match.outbox.length === outbox.length) return [match];
        return restart === true && mayStop(match.outbox)
          ? crash(step.local)
          : matchSend(cluster, match, line);
      });
    if (restart === true && mayStop(outbox)) matches.push(...crash(local));
    const sinceRestart = past.slice(past.map((other) => other.restart).lastIndexOf(true) + 1);
    if (
      to !== undefined &&
      keepsOneCopy(network) &&
      sinceRestart.some((other) => isSameSend(other, line))
    )
      matches.push(runHandler(noStep, outbox, 1));
    if (from === undefined) return matches;
    matches.push(...matchReceive(cluster, node, { local, inbox, outbox }, lines));
    if (isComplete || !hasEnded(from, progress)) return matches;
    const withLaterSend = withEnvelope(network, inbox, { from, message });
    return [
      ...matches,
      ...matchReceive(cluster, node, { local, inbox: withLaterSend, outbox }, lines).filter(
        (match) => match.lineCount > 0,
      ),
    ];
  }

  function search(state: ClusterState, progress: Progresses): boolean {
    const active = cluster.nodes.filter(({ name }) => !hasEnded(name, progress));
    if (active.length === 0) return Object.values(progress).every(({ outbox }) => mayStop(outbox));
    const key = JSON.stringify([state, progress]);
    if (visited.has(key)) return false;
    visited.add(key);
    return active.some((node) =>
      matchesOf(node, state, progress).some(({ step, lineCount, outbox }) =>
        search(stateAfter(cluster, state, node, step), {
          ...progress,
          [node.name]: { lineCount: progress[node.name]!.lineCount + lineCount, outbox },
        }),
      ),
    );
  }

  return search(
    initial,
    Object.fromEntries(cluster.nodes.map(({ name }) => [name, { lineCount: 0, outbox: [] }])),
  );
}

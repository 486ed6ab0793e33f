/** Describes a user's model, from `explore --module`, for the reports. */

import type { Cluster, ClusterNode } from '../../../../model/nodes/cluster.js';
import { isLinearizability } from '../../../../model/nodes/linearizable.js';
import { clusterBehind } from '../../../../model/nodes/node-protocol.js';
import type { Protocol } from '../../../../model/protocol.js';
import { omitUndefined } from '../../../base/objects.js';
import type { CoverageRow } from '../../../engine/general/coverage/coverage.js';
import type { ClusterRun } from '../../../engine/general/nodes/recovery/stuck-run.js';
import type { ProtocolRun } from '../../../engine/general/protocol.js';
import { indent } from '../../text/lines.js';
import { fieldLines } from '../layout.js';
import type { GeneralModel } from './general-model.js';
import { type RunHistory, historyLines, historyOfRun } from './history-report.js';
import { runLines, statePartLines } from './module-run.js';
import { type StatePart, partsReadBy } from './property-reads.js';
import { formatAction, toJsonValue } from './state-text.js';

function finalReads<S, A>(
  protocol: Protocol<S, A>,
  run: ProtocolRun<S, A>,
  name: string,
): StatePart[] {
  const isNodeModel = clusterBehind(protocol) !== undefined;
  // A message means little without its sender and its other fields.
  const isInbox = ({ path }: StatePart): boolean =>
    isNodeModel && path[0] === 'inboxes' && path.length === 2;
  return protocol.properties
    .filter((property) => property.name === name)
    .flatMap((property) => partsReadBy(property, run, isInbox));
}

/** Looks only at the initial state. A property that reads an inbox only later is missed. */
function observedGroups<S, A>(protocol: Protocol<S, A>, nodes: readonly ClusterNode[]): string[] {
  const emptyRun = { start: protocol.initial, transitions: [] };
  const paths = protocol.properties
    .filter(({ kind }) => kind !== 'step')
    .flatMap((property) => partsReadBy(property, emptyRun, () => false))
    .map(({ path }) => path);
  const isInboxRead = (node: string): boolean =>
    paths.some(([field = 'inboxes', name = node]) => field === 'inboxes' && name === node);
  return nodes
    .filter(({ name, receive }) => receive === undefined && isInboxRead(name))
    .map(({ group }) => group);
}

function explainIdleRow(cluster: Cluster | undefined, { kind, group }: CoverageRow): string {
  if (kind === 'restart' && cluster?.maxCrashes === 0)
    return '; set "crashes" to 1 or more to explore crashes';
  if (kind === 'receive' && !cluster?.nodes.some((node) => node.group === group && node.receive))
    return '; the group has no receive handler';
  return '';
}

export function moduleModel<S, A>(
  protocol: Protocol<S, A>,
  file: string,
  params: Readonly<Record<string, unknown>>,
): GeneralModel<S, A> {
  const boundsText = Object.entries(params)
    .map(([name, value]) => `${name}=${JSON.stringify(value)}`)
    .join(', ');
  const nodes = clusterBehind(protocol)?.nodes ?? [];
  const historyFor = (run: ProtocolRun<S, A>, name: string): RunHistory | undefined =>
    protocol.properties.some(
      (property) =>
        property.name === name && property.kind === 'state' && isLinearizability(property),
    )
      ? historyOfRun(run as ClusterRun)
      : undefined;
  return {
    protocol,
    name: file,
    boundsText,
    setupLines: boundsText === '' ? [] : fieldLines('Params', boundsText),
    identityJson: { protocol: 'module', module: file, params },
    safeText: 'every invariant holds',
    describeViolation: (invariant) => ({ headline: `${invariant} is violated` }),
    counterexampleLines: (run, verbose) => runLines(protocol, run, verbose),
    finalStateLines(run, name) {
      const history = historyFor(run, name);
      if (history !== undefined) return historyLines(history);
      const lines = finalReads(protocol, run, name).flatMap(statePartLines);
      return lines.length === 0 ? [] : ['', `In the final state, ${name} read:`, ...indent(lines)];
    },
    explainIdleRow: (row) => explainIdleRow(clusterBehind(protocol), row),
    isUserModel: true,
    canOpen: clusterBehind(protocol) !== undefined,
    receivingGroups: [
      ...new Set(nodes.filter(({ receive }) => receive !== undefined).map(({ group }) => group)),
    ],
    observedGroups: () => observedGroups(protocol, nodes),
    counterexampleJson: ({ start, transitions, down = [], shorterMayExist }, name) => ({
      ...(shorterMayExist && { shorterMayExist }),
      steps: transitions.map(({ action }) => formatAction(protocol, action)),
      actions: transitions.map(({ action }) => toJsonValue(action)),
      states: [start, ...transitions.map(({ next }) => next)].map(toJsonValue),
      read: finalReads(protocol, { start, transitions, down }, name),
      ...omitUndefined({ history: historyFor({ start, transitions }, name) }),
    }),
  };
}

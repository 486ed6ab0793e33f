/** What the page knows beyond the model's state: the requests in flight, and who is down or cut off. */

import { type ClusterConfig, leaderName, leaderOf, namesOfConfig } from './config.js';
import {
  type Delivery,
  type NodeChange,
  type RunAction,
  isNodeChange,
  isSameRunAction,
  modelActionOf,
} from './run-action.js';

export interface RequestInFlight {
  /** Tells copies of a request apart. */
  readonly id: string;
  readonly delivery: Delivery;
  readonly sentInStep: number;
}

function deliveriesSentBy(action: RunAction, acceptorCount: number): Delivery[] {
  if (action.kind === 'copy') return [action.delivery];
  if (action.kind !== 'prepare' && action.kind !== 'accept') return [];
  return Array.from({ length: acceptorCount }, (_, acceptor) =>
    action.kind === 'prepare'
      ? { ...action, kind: 'promise', acceptor }
      : { ...action, kind: 'vote', acceptor },
  );
}

/** Returns the request that the action delivers or loses, unless none is in flight. */
export const requestTakenBy = (
  action: RunAction,
  requests: readonly RequestInFlight[],
): RequestInFlight | undefined =>
  action.kind === 'copy' || isNodeChange(action)
    ? undefined
    : requests.filter(({ delivery }) => isSameRunAction(delivery, modelActionOf(action))).at(-1);

/** Lists the oldest first. */
export function requestsInFlightAfter(
  actions: readonly RunAction[],
  acceptorCount: number,
): RequestInFlight[] {
  let requests: RequestInFlight[] = [];
  actions.forEach((action, index) => {
    const taken = requestTakenBy(action, requests);
    const sent = deliveriesSentBy(action, acceptorCount).map((delivery) => ({
      id: `${index} ${delivery.acceptor}`,
      delivery,
      sentInStep: index + 1,
    }));
    requests = [...requests.filter((request) => request !== taken), ...sent];
  });
  return requests;
}

/** Any step of its own shows that an acceptor is up again. */
export function acceptorsDownAfter(actions: readonly RunAction[]): ReadonlySet<number> {
  const down = new Set<number>();
  for (const action of actions)
    if (action.kind === 'down') down.add(action.acceptor);
    else if ('acceptor' in action) down.delete(action.acceptor);
  return down;
}

function nodesBetween(
  actions: readonly RunAction[],
  role: NodeChange['role'],
  begin: NodeChange['kind'],
  end: NodeChange['kind'],
): ReadonlySet<number> {
  const nodes = new Set<number>();
  for (const change of actions.filter(isNodeChange))
    if (change.role === role && change.kind === begin) nodes.add(change.node);
    else if (change.role === role && change.kind === end) nodes.delete(change.node);
  return nodes;
}

export const leadersDownAfter = (actions: readonly RunAction[]): ReadonlySet<number> =>
  nodesBetween(actions, 'leader', 'leaderDown', 'leaderUp');

export interface CutNodes {
  readonly leaders: ReadonlySet<number>;
  readonly acceptors: ReadonlySet<number>;
}

/** Lists the nodes whose links are all cut. Their requests wait until the links are mended. */
export const cutNodesAfter = (actions: readonly RunAction[]): CutNodes => ({
  leaders: nodesBetween(actions, 'leader', 'cut', 'mend'),
  acceptors: nodesBetween(actions, 'acceptor', 'cut', 'mend'),
});

/**
 * Returns a function that names the cut or the crashed leader that withholds an action, or else
 * returns null. What a leader sent before it crashed can still arrive.
 */
export function obstaclesAfter(
  config: ClusterConfig,
  actions: readonly RunAction[],
): (action: RunAction) => string | null {
  const [down, cut] = [leadersDownAfter(actions), cutNodesAfter(actions)];
  return (action) => {
    if (!('ballot' in action)) return null;
    const leader = leaderOf(config, action.ballot);
    if (!('acceptor' in action))
      return down.has(leader) ? `${leaderName(config, leader)} is down` : null;
    if (cut.acceptors.has(action.acceptor))
      return `${namesOfConfig(config).acceptor(action.acceptor)} is cut off`;
    return cut.leaders.has(leader) ? `${leaderName(config, leader)} is cut off` : null;
  };
}

/** Lists the steps that restart every node and mend every link. The model checker knows no outages. */
export function repairsAfter(actions: readonly RunAction[]): RunAction[] {
  const cut = cutNodesAfter(actions);
  return [
    ...[...acceptorsDownAfter(actions)].map((acceptor) => ({ kind: 'crash', acceptor }) as const),
    ...[...leadersDownAfter(actions)].map(
      (node) => ({ kind: 'leaderUp', role: 'leader', node }) as const,
    ),
    ...[...cut.leaders].map((node) => ({ kind: 'mend', role: 'leader', node }) as const),
    ...[...cut.acceptors].map((node) => ({ kind: 'mend', role: 'acceptor', node }) as const),
  ];
}

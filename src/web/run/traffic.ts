/** What the page knows beyond the model's state: the requests in flight, and who is down. */

import {
  type Delivery,
  type RunAction,
  isModelAction,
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
  action.kind === 'copy'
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
    else if (isModelAction(action) && 'acceptor' in action) down.delete(action.acceptor);
  return down;
}

/** Appends a restart of each acceptor that is down, because the model checker knows no outages. */
export const withRestarts = (actions: readonly RunAction[]): RunAction[] => [
  ...actions,
  ...[...acceptorsDownAfter(actions)].map((acceptor): RunAction => ({ kind: 'crash', acceptor })),
];

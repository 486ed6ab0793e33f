/** Chooses the steps of a cluster that runs by itself. */

import { includesQuorum, setOf } from '../../../model/quorum.js';
import { slotOf } from '../../../model/slots.js';
import type { Action, Cluster, Synod } from '../../../model/synod.js';
import { availableChoices, stateChangingChoices } from './choices.js';
import { type ClusterConfig, leaderOf } from './config.js';
import { type Run, clusterAt, executeRun } from './run.js';
import { acceptorsDownAfter, requestsInFlightAfter } from './traffic.js';

/** A leader proposes once in each slot of its newest ballot, and prefers a value of its own. */
function nextProposal(
  config: ClusterConfig,
  protocol: Synod,
  { prepares, accepts }: Cluster,
  enabled: readonly Action[],
): Action | undefined {
  const ballot = Math.max(0, ...prepares);
  const slotOfValue = (value: number): number => (protocol.slots ? slotOf(protocol, value) : 0);
  const filledSlots = accepts
    .filter((proposal) => proposal.ballot === ballot)
    .map(({ value }) => slotOfValue(value));
  const proposals = enabled
    .filter((action) => action.kind === 'accept')
    .filter((action) => action.ballot === ballot)
    .filter(({ value }) => !filledSlots.includes(slotOfValue(value)));
  const ownValue = protocol.slots ? 0 : leaderOf(config, ballot) % config.values;
  return proposals.find(({ value }) => value === ownValue) ?? proposals[0];
}

/** Requests arrive in order. When none can, the next ballot begins, if a quorum is up. */
export function nextAutomaticAction(run: Run): Action | undefined {
  const { config, actions } = run;
  const execution = executeRun(run);
  const { protocol } = execution;
  const cluster = clusterAt(execution, actions.length);
  const down = acceptorsDownAfter(actions);
  const up = [...cluster.acceptors.keys()].filter((acceptor) => !down.has(acceptor));
  const enabled = stateChangingChoices(availableChoices(run, actions.length)).map(
    ({ action }) => action,
  );
  const delivery = requestsInFlightAfter(actions, config.acceptors)
    .map((request) => request.delivery)
    .find(({ acceptor }) => !down.has(acceptor));
  const nextBallot = enabled.find(
    (action) => action.kind === 'prepare' && cluster.prepares.every((old) => old < action.ballot),
  );
  return (
    enabled.find(({ kind }) => kind === 'act') ??
    nextProposal(config, protocol, cluster, enabled) ??
    delivery ??
    (includesQuorum(protocol.quorums.phase1, setOf(up)) ? nextBallot : undefined)
  );
}

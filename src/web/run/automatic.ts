/** Chooses the steps of a cluster that runs by itself. */

import { promisesForBallot, reportedVotes } from '../../../model/leader.js';
import { chosenVotes } from '../../../model/learner.js';
import { modelProfileOf } from '../../../model/profiles.js';
import { includesQuorum, setOf } from '../../../model/quorum.js';
import { slotOf } from '../../../model/slots.js';
import {
  type Action,
  type Cluster,
  type Synod,
  isEnabled,
  messageHistoryOf,
} from '../../../model/synod.js';
import type { Vote } from '../../../model/types.js';
import { availableChoices, stateChangingChoices } from './choices.js';
import { ballotLimitOf, leaderName, leaderOf, protocolOf, unusedBallots } from './config.js';
import { isModelAction } from './run-action.js';
import { type Run, MAX_STEPS, clusterAt, executeRun } from './run.js';
import {
  acceptorsDownAfter,
  cutNodesAfter,
  leadersDownAfter,
  requestsInFlightAfter,
} from './traffic.js';

/** Why the cluster has no step to take. */
export interface Standstill {
  readonly kind: 'standstill';
  readonly reason: string;
  /** True if a restart or a mended link would let it go on. */
  readonly awaitsRepair: boolean;
}

const standstill = (reason: string, awaitsRepair = false): Standstill => ({
  kind: 'standstill',
  reason,
  awaitsRepair,
});

/** The state at the end of a run. */
interface Situation extends Run {
  readonly protocol: Synod;
  readonly cluster: Cluster;
  readonly chosen: readonly Vote[];
  /** Says whether the ballot's leader is up and connected. */
  readonly hasLeader: (ballot: number) => boolean;
  readonly reachableAcceptors: readonly number[];
  /** The newest ballot of each such leader, unless it has crashed since. The highest comes first. */
  readonly activeBallots: readonly number[];
}

function situationOf(run: Run): Situation {
  const { config, actions } = run;
  const execution = executeRun(run);
  const { protocol } = execution;
  const cluster = clusterAt(execution, actions.length);
  const [acceptorsDown, leadersDown, cut] = [
    acceptorsDownAfter(actions),
    leadersDownAfter(actions),
    cutNodesAfter(actions),
  ];
  const hasLeader = (ballot: number): boolean =>
    !leadersDown.has(leaderOf(config, ballot)) && !cut.leaders.has(leaderOf(config, ballot));
  const newest = new Map(cluster.prepares.map((ballot) => [leaderOf(config, ballot), ballot]));
  const isAbandoned = (ballot: number): boolean =>
    actions.reduce(
      (was, action) =>
        action.kind === 'leaderDown'
          ? was || action.node === leaderOf(config, ballot)
          : was && !(action.kind === 'prepare' && action.ballot === ballot),
      false,
    );
  return {
    ...run,
    protocol,
    cluster,
    chosen: chosenVotes(messageHistoryOf(protocol, cluster)),
    hasLeader,
    reachableAcceptors: [...cluster.acceptors.keys()].filter(
      (acceptor) => !acceptorsDown.has(acceptor) && !cut.acceptors.has(acceptor),
    ),
    activeBallots: [...newest.values()]
      .filter((ballot) => hasLeader(ballot) && !isAbandoned(ballot))
      .sort((a, b) => b - a),
  };
}

/**
 * A leader proposes once in each slot. It adopts the highest vote among all its promises, although
 * the model lets it use any quorum of them. A leader with a bug shows it when it can.
 */
function proposalIn(
  ballot: number,
  { config, protocol, cluster }: Situation,
  enabled: readonly Action[],
): Action | undefined {
  const slotOfVote = ({ value }: Vote): number => (protocol.slots ? slotOf(protocol, value) : 0);
  const filledSlots = cluster.accepts.filter((sent) => sent.ballot === ballot).map(slotOfVote);
  const proposals = enabled
    .filter((action) => action.kind === 'accept')
    .filter((action) => action.ballot === ballot && !filledSlots.includes(slotOfVote(action)));
  const ownValue = protocol.slots ? 0 : leaderOf(config, ballot) % config.values;
  const preferred = proposals.find(({ value }) => value === ownValue) ?? proposals[0];
  if (preferred === undefined) return undefined;
  if (!isEnabled(protocolOf({ ...config, mutants: [] }), cluster, preferred)) return preferred;
  const [highest] = cluster.acceptors
    .flatMap(({ history }) => reportedVotes(promisesForBallot(history, ballot)))
    .filter((vote) => slotOfVote(vote) === slotOfVote(preferred))
    .sort((a, b) => b.ballot - a.ballot);
  // A register's value is named after the ballot whose value it updates.
  const adopted = modelProfileOf(protocol).allowsUpdates ? highest?.ballot : highest?.value;
  return proposals.find(({ value }) => value === adopted) ?? preferred;
}

/** Until a value is chosen, a rejected leader tries again at once. This is what sustains a duel. */
function retry(
  run: Run,
  { config, cluster, chosen, activeBallots }: Situation,
): Action | Standstill | undefined {
  const replies = executeRun(run).steps.flatMap(({ transition }) => transition?.replies ?? []);
  // A repeated prepare is rejected too, although no rival has overtaken the ballot.
  const rejected = activeBallots
    .filter((active) => cluster.prepares.some((rival) => rival > active))
    .find((active) => replies.some(({ kind, ballot }) => kind === 'nack' && ballot === active));
  if (rejected === undefined || chosen.length > 0) return undefined;
  const leader = leaderOf(config, rejected);
  const ballot = unusedBallots(config, cluster.prepares).find(
    (unused) => leaderOf(config, unused) === leader,
  );
  if (ballot !== undefined) return { kind: 'prepare', ballot };
  return activeBallots.length === 1
    ? undefined
    : standstill(
        `${leaderName(config, leader)} would try again, but ${describeBallotLimit(run)}. To end the duel, crash ${leaderName(config, leader)}.`,
        true,
      );
}

export const describeBallotLimit = (run: Run): string =>
  `this run's ballots end at ${executeRun(run).names.ballot(ballotLimitOf(run.config))}`;

/** Prepares overtake accepts, and otherwise requests arrive in order. */
function nextDelivery({
  config,
  actions,
  hasLeader,
  reachableAcceptors,
}: Situation): Action | undefined {
  const deliveries = requestsInFlightAfter(actions, config.acceptors)
    .map(({ delivery }) => delivery)
    .filter(({ acceptor, ballot }) => reachableAcceptors.includes(acceptor) && hasLeader(ballot));
  return deliveries.find(({ kind }) => kind === 'promise') ?? deliveries[0];
}

/** The cluster gets a further ballot only if the last one chose nothing, or a fault or repair has followed. */
function nextBallot(run: Run, situation: Situation): Action | Standstill {
  const { config, actions, protocol, cluster, chosen, hasLeader, activeBallots } = situation;
  const isDecided = (ballot: number): boolean => chosen.some((vote) => vote.ballot === ballot);
  const hasQuorum = [protocol.quorums.phase1, protocol.quorums.phase2].every((quorums) =>
    includesQuorum(quorums, setOf(situation.reachableAcceptors)),
  );
  if (
    !hasQuorum &&
    activeBallots.some((ballot) => ballot === cluster.prepares.at(-1) && !isDecided(ballot))
  )
    return standstill('No quorum can be reached. Waiting for a restart or a mended link.', true);
  const unused = unusedBallots(config, cluster.prepares);
  const ballot = unused.find(hasLeader);
  if (unused.length === 0) return standstill(`No ballot is left: ${describeBallotLimit(run)}.`);
  if (ballot === undefined)
    return standstill('The remaining ballots belong to leaders that are down or cut off.', true);
  const sinceLastPrepare = actions.slice(
    actions.map(({ kind }) => kind).lastIndexOf('prepare') + 1,
  );
  const isSettled =
    isDecided(cluster.prepares.at(-1) ?? 0) &&
    sinceLastPrepare.every((action) => isModelAction(action) && action.kind !== 'crash');
  return ballot > config.ballots && isSettled
    ? standstill('The last ballot has chosen a value. Click a leader for another ballot.')
    : { kind: 'prepare', ballot };
}

function chooseStep(run: Run): Action | Standstill {
  if (run.actions.length >= MAX_STEPS) return standstill(`A run has at most ${MAX_STEPS} steps.`);
  const situation = situationOf(run);
  const enabled = stateChangingChoices(availableChoices(run, run.actions.length)).map(
    ({ action }) => action,
  );
  return (
    enabled.find(({ kind }) => kind === 'act') ??
    retry(run, situation) ??
    situation.activeBallots.flatMap((ballot) => proposalIn(ballot, situation, enabled) ?? [])[0] ??
    nextDelivery(situation) ??
    nextBallot(run, situation)
  );
}

const stepCache = new WeakMap<Run, Action | Standstill>();

/** Returns the step that Play and Step take at the end of a run. */
export function nextAutomaticStep(run: Run): Action | Standstill {
  const step = stepCache.get(run) ?? chooseStep(run);
  stepCache.set(run, step);
  return step;
}

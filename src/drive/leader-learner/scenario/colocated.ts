/**
 * Connects a colocated node, which is leader and acceptor in one, to the simulated cluster. The
 * cluster takes no model step for the node's acceptor: rivals send their requests to the node.
 */

import { EMPTY_HISTORY, addReply, highestVote, maxBal } from '../../../../model/history.js';
import type { Action, Synod } from '../../../../model/synod.js';
import type { Reply, Vote } from '../../../../model/types.js';
import type { SimulatedEnvironment } from './environment.js';
import { promiseReporting } from './own-promises.js';
import { nodeActionsOf } from './own-replies.js';
import type { Scenario } from './scenario.js';
import type { RoleInput } from './subject.js';
import {
  type ScenarioConfig,
  activeNode,
  bestSupportedBallot,
  isMajority,
  ownAcceptorOf,
  votesInReplies,
} from './trace.js';
import { VALUES_IN_SLOT } from './values.js';

/** Returns the input that delivers a rival's prepare or accept to the node. */
export function rivalRequestInput(
  { ballots, values }: Pick<ScenarioConfig, 'ballots' | 'values'>,
  request: Extract<Action, { kind: 'prepare' | 'accept' }>,
): RoleInput {
  const ballot = ballots.toWireBallot(request.ballot);
  return {
    kind: 'deliver',
    from: ballots.ownerOf(request.ballot),
    message:
      request.kind === 'prepare'
        ? { kind: 'prepare', ballot }
        : { kind: 'accept', ballot, ...values.encodeValue(request.value) },
  };
}

/**
 * Returns the cluster with the node's shown and inferred promises and votes in the history of its
 * acceptor, where rivals can count them. Changes nothing if the node is no acceptor.
 */
export function withOwnAcceptor(
  config: ScenarioConfig,
  environment: SimulatedEnvironment,
  scenario: Scenario,
): SimulatedEnvironment {
  const ownAcceptor = ownAcceptorOf({ ...config, node: activeNode(config, scenario) });
  if (ownAcceptor === undefined) return environment;
  const { protocol, cluster } = environment;
  const takeoverIndex = scenario.findIndex(
    (step) => step.kind === 'input' && step.input.kind === 'another',
  );
  const history = nodeActionsOf(config, scenario)
    .slice(takeoverIndex + 1)
    .flat()
    .flatMap((action) => (action.kind === 'own' ? inSimulatedSlots(protocol, action.replies) : []))
    .reduce(addReply, EMPTY_HISTORY);
  const state = { promised: maxBal(history), vote: highestVote(history) };
  const acceptors = cluster.acceptors.map((acceptor, index) =>
    index === ownAcceptor ? { state, history } : acceptor,
  );
  return { ...environment, cluster: { ...cluster, acceptors } };
}

/**
 * Two uses of the votes in promises. Each is safe alone, but a cluster of nodes with both can decide
 * a value that only one acceptor voted for. No scenario shows that, because its other acceptors
 * report only real votes.
 */
export type ReportUse = 'reports-uncast-vote' | 'decides-on-reports';

/** Returns the uses that a colocated node shows in the last step of the scenario. */
export function reportUsesOf(config: ScenarioConfig, scenario: Scenario): ReportUse[] {
  const lastStep = scenario.at(-1);
  if (ownAcceptorOf(config) === undefined || lastStep?.kind !== 'input') return [];
  const acceptedMessages = lastStep.receivedReplies.filter(
    ({ replies: [reply] }) => reply?.kind === 'accepted',
  );
  return nodeActionsOf(config, scenario)
    .at(-1)!
    .flatMap((action): ReportUse | [] => {
      if (action.kind === 'own') return action.reportsUncastVote ? 'reports-uncast-vote' : [];
      if (action.kind === 'prepare' || action.kind === 'accept') return [];
      const { voters } = bestSupportedBallot(
        acceptedMessages,
        config.values.decodeProposal(action),
      );
      const votersWithNode = voters.length + 1;
      return isMajority(votersWithNode, config.acceptors) ? [] : 'decides-on-reports';
    });
}

/** Restricts a promise or vote to the slots that the simulated cluster models. */
function inSimulatedSlots({ slots = 1 }: Synod, replies: readonly Reply[]): readonly Reply[] {
  const reply = replies[0]!;
  const votes = votesInReplies(replies).filter(({ value }: Vote) => value < slots * VALUES_IN_SLOT);
  if (reply.kind !== 'promise') return votes.length > 0 ? replies : [];
  return (reply.floor ?? 0) < slots ? promiseReporting(reply.ballot, votes, reply.floor) : [];
}

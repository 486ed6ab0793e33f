/**
 * Finds the steps of a model run in which a node does something that a correct node cannot do. A
 * violated invariant is often only a later consequence of such a step.
 */

import { type History, highestPromise, maxBal } from '../../../model/history.js';
import type { PaxosRuleId } from '../../../model/rules/rules.js';
import { slotOf } from '../../../model/slots.js';
import {
  type Action,
  type Cluster,
  type Synod,
  actionsOf,
  blockers,
  localStep,
  messageHistoryOf,
} from '../../../model/synod.js';
import { type Names, type Reply, sameVote } from '../../../model/types.js';
import {
  type ClusterConfig,
  enabledMutants,
  leaderName,
  leaderOf,
  namesOfConfig,
  protocolOf,
} from '../run/config.js';
import { type ExecutedStep, type Run, executeRun } from '../run/run.js';
import type { Fault } from './playback.js';

interface FaultContext {
  readonly config: ClusterConfig;
  readonly names: Names;
  readonly protocol: Synod;
  /** The same cluster with correct nodes. */
  readonly correct: Synod;
}

/** Returns each step's fault, or undefined for a step in which no node goes wrong. */
export function findFaults(run: Run): (Fault | undefined)[] {
  const { protocol, steps } = executeRun(run);
  // A legitimate variant differs from the reference implementation without being wrong.
  const hasBug = enabledMutants(run.config).some(({ breaks }) => breaks !== 'nothing');
  if (!hasBug && !run.actions.some(({ kind }) => kind === 'wipe')) return [];
  const context: FaultContext = {
    config: run.config,
    names: namesOfConfig(run.config),
    protocol,
    correct: { ...protocolOf({ ...run.config, mutants: [] }), quorums: protocol.quorums },
  };
  const faultyLanes = new Set<Fault['laneIndex']>();
  // Once a node has gone wrong, its later wrong replies and decisions are consequences.
  const ifFirst = (fault: Fault | undefined): Fault | undefined =>
    fault !== undefined && faultyLanes.has(fault.laneIndex) ? undefined : fault;
  return steps.map((step) => {
    const fault =
      findProposalFault(context, step) ??
      ifFirst(findReplyFault(context, step)) ??
      findStateLoss(context, step) ??
      ifFirst(findDecisionFault(context, step));
    if (fault !== undefined) faultyLanes.add(fault.laneIndex);
    return fault;
  });
}

const PROPOSAL_FAULTS: Readonly<Record<string, string>> = {
  'ballot-opened': 'proposes without sending a prepare',
  'one-value-per-ballot': 'proposes a second value in the same ballot',
  'accept-has-quorum': 'proposes without a quorum of promises',
};

function findProposalFault(
  { config, correct }: FaultContext,
  { action, before }: ExecutedStep,
): Fault | undefined {
  if (action.kind !== 'accept') return undefined;
  const [failure] = blockers(correct, before, action);
  if (failure === undefined) return undefined;
  const leader = leaderOf(config, action.ballot);
  const text = PROPOSAL_FAULTS[failure.conjunct] ?? 'ignores the highest reported vote';
  return {
    laneIndex: leader,
    text: `${leaderName(config, leader)} ${text}`,
    rule: failure.conjunct,
  };
}

interface WrongReply {
  /** The part of the acceptor's state that the reply contradicts. */
  readonly contradicts: 'promise' | 'vote';
  readonly rule: PaxosRuleId;
  readonly text: string;
}

/** Judges an acceptor's replies by the messages that it sent before, whatever state it keeps. */
function findWrongReply(
  { protocol, names }: FaultContext,
  history: History,
  action: Action,
  replies: readonly Reply[],
): WrongReply | undefined {
  const [reply] = replies;
  if (reply === undefined) return undefined;
  const promised = maxBal(history);
  const ballot = `ballot ${names.ballot(reply.ballot)}`;
  if (reply.kind === 'nack')
    return reply.ballot > promised || (reply.ballot === promised && reply.of === 'accept')
      ? {
          contradicts: 'promise',
          rule: 'needless-refusal',
          text: `rejects ${ballot} without having promised a higher one`,
        }
      : undefined;
  const lateVoteRule = reply.ballot < highestPromise(history) ? 'promise-kept' : 'vote-monotone';
  if (reply.ballot < promised)
    return {
      contradicts: 'promise',
      rule: reply.kind === 'promise' ? 'promise-monotone' : lateVoteRule,
      text:
        `${reply.kind === 'promise' ? 'promises' : 'votes in'} ${ballot} ` +
        `after ${highestPromise(history) === promised ? 'promising' : 'voting in'} ballot ${names.ballot(promised)}`,
    };
  if (reply.kind === 'accepted')
    return action.kind === 'vote' && !sameVote(action, reply)
      ? {
          contradicts: 'vote',
          rule: 'vote-has-proposal',
          text: 'announces a vote that was not requested',
        }
      : undefined;
  return reportsHighestVotes(protocol, history, replies)
    ? undefined
    : {
        contradicts: 'vote',
        rule: 'promise-reports-highest-vote',
        text: 'misreports its highest vote',
      };
}

function reportsHighestVotes(
  protocol: Synod,
  { votes }: History,
  replies: readonly Reply[],
): boolean {
  const reports = replies.flatMap((reply) => (reply.kind === 'promise' ? (reply.vote ?? []) : []));
  return (
    reports.every((report) => votes.some((vote) => sameVote(vote, report))) &&
    votes.every(({ ballot, value }) =>
      reports.some(
        (report) =>
          report.ballot >= ballot && slotOf(protocol, report.value) === slotOf(protocol, value),
      ),
    )
  );
}

const acceptorFault = (
  { config, names }: FaultContext,
  acceptor: number,
  text: string,
  rule: PaxosRuleId | undefined,
): Fault => ({
  rule,
  laneIndex: config.leaders + acceptor,
  text: `${names.acceptor(acceptor)} ${text}`,
});

function findReplyFault(
  context: FaultContext,
  { before, transition }: ExecutedStep,
): Fault | undefined {
  if (transition === null || !('acceptor' in transition.action)) return undefined;
  const { action, replies } = transition;
  const { history } = before.acceptors[action.acceptor]!;
  const wrongReply = findWrongReply(context, history, action, replies);
  return wrongReply && acceptorFault(context, action.acceptor, wrongReply.text, wrongReply.rule);
}

/**
 * Finds a restart, trim or other local step after which the acceptor would answer some request
 * wrongly that it answered correctly before.
 */
function findStateLoss(
  context: FaultContext,
  { transition, before, after }: ExecutedStep,
): Fault | undefined {
  const action = transition?.action;
  if (action?.kind !== 'crash' && action?.kind !== 'act' && action?.kind !== 'learn')
    return undefined;
  const { protocol } = context;
  const probe = ({ acceptors }: Cluster, request: Action): WrongReply | undefined => {
    const { state, history } = acceptors[action.acceptor]!;
    const { replies } = localStep(protocol.machines[action.acceptor]!, state, request);
    return findWrongReply(context, history, request, replies);
  };
  // The extra ballot reveals the votes of an acceptor that has promised the last ballot.
  const lostParts = actionsOf({ ...protocol, ballots: protocol.ballots + 1 })
    .filter(({ kind }) => kind === 'promise' || kind === 'vote')
    .flatMap((request) =>
      probe(before, request) ? [] : (probe(after, request)?.contradicts ?? []),
    );
  if (lostParts.length === 0) return undefined;
  const lost = [...new Set(lostParts)].sort().join(' and ');
  const verb = action.kind === 'crash' ? 'restarts without' : 'discards all record of';
  const rule = action.kind === 'crash' ? 'restart-remembers' : undefined;
  return acceptorFault(context, action.acceptor, `${verb} its ${lost}`, rule);
}

/** The model has no step for a decision, so it belongs to the reply that makes it possible. */
function findDecisionFault(
  { config, names, protocol, correct }: FaultContext,
  { action, before, after }: ExecutedStep,
): Fault | undefined {
  const history = messageHistoryOf(protocol, after);
  const allowed = [
    ...protocol.learner(messageHistoryOf(protocol, before)),
    ...correct.learner(history),
  ];
  const decision = protocol.learner(history).find((value) => !allowed.includes(value));
  if (decision === undefined) return undefined;
  const rule: PaxosRuleId = 'decision-has-quorum';
  if (!config.isRegister || !('ballot' in action))
    return {
      laneIndex: null,
      rule,
      text: `the learner decides ${names.value(decision)} too early`,
    };
  const leader = leaderOf(config, action.ballot);
  return {
    laneIndex: leader,
    rule,
    text: `${leaderName(config, leader)} answers a read with v${decision} without writing it`,
  };
}

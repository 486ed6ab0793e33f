/**
 * Converts a run of the Paxos model to a playback, the step-by-step form that the page displays.
 */

import { includesQuorum, setOf, type AcceptorSet } from '../../../model/quorum.js';
import { type Synod, type Transition, proposalContext } from '../../../model/synod.js';
import { type Names, type Reply, type Vote, showValueOf } from '../../../model/types.js';
import { describeOutcomes, describeStep } from '../../report/text/run.js';
import { leaderName, leaderOf, shortValueName, type ClusterConfig } from '../run/config.js';
import { describeLostState, describeRestart } from '../run/restart-text.js';
import {
  type NodeChange,
  type RunAction,
  formatNodeChange,
  formatRequest,
  formatRunAction,
  isNodeChange,
  modelActionOf,
} from '../run/run-action.js';
import { type Run, type ExecutedStep, clusterAt, executeRun } from '../run/run.js';
import { acceptorsDownAfter } from '../run/traffic.js';
import { firstViolationsByStep } from '../run/verdicts.js';
import { findFaults } from './faults.js';
import {
  type Lane,
  type PlaybackRow,
  type GlyphShape,
  type Playback,
  NO_MESSAGES_TEXT,
} from './playback.js';

const playbackCache = new WeakMap<Run, Playback>();

/**
 * Returns a run in the step-by-step form that the page displays. The result is cached per run
 * object.
 */
export function playbackOfRun(run: Run): Playback {
  const cachedPlayback = playbackCache.get(run);
  if (cachedPlayback !== undefined) return cachedPlayback;
  const execution = executeRun(run);
  const { names } = execution;
  const violationsByStep = firstViolationsByStep(execution);
  const faults = findFaults(run);
  const causeTracker = new CauseTracker();
  const rows = execution.steps.map((step, stepIndex): PlaybackRow => ({
    ...buildPlaybackRow(run, stepIndex),
    causeStepIndexes: causeTracker.record(execution.protocol, step, stepIndex),
    violations: violationsByStep.get(stepIndex + 1) ?? [],
    isCause: faults[stepIndex] !== undefined,
    fault: faults[stepIndex],
  }));
  const { origin } = run.config;
  const playback: Playback = {
    protocol: execution.protocol,
    names,
    fullValueOf: origin && ((value) => origin.displayNames.fullValues[value]!),
    lanes: lanesOf(run.config, names),
    rows,
    startText: origin === undefined ? NO_MESSAGES_TEXT : `State after ${origin.title}`,
    initialViolations: [...(origin?.violatedRules ?? []), ...(violationsByStep.get(0) ?? [])],
    clusterAt: (cursor) => clusterAt(execution, cursor),
  };
  playbackCache.set(run, playback);
  return playback;
}

function lanesOf(config: ClusterConfig, names: Names): Lane[] {
  const createLanes = (
    count: number,
    role: Lane['role'],
    name: (index: number) => string,
  ): Lane[] => Array.from({ length: count }, (_, index) => ({ id: name(index), role }));
  return [
    ...createLanes(config.leaders, 'leader', (leader) => leaderName(config, leader)),
    ...createLanes(config.acceptors, 'acceptor', names.acceptor),
  ];
}

const RESULT_OF_FAULT: Partial<Record<RunAction['kind'], string>> = {
  lose: 'is lost, but can be resent',
  copy: 'is duplicated',
  down: 'and stays down',
};

type RowOfStep = Omit<PlaybackRow, 'causeStepIndexes' | 'violations' | 'isCause'>;

const RESULT_OF_NODE_CHANGE: Readonly<Record<NodeChange['kind'], string>> = {
  leaderDown: 'crashes and stays down',
  leaderUp: 'restarts with what it knew',
  cut: 'is cut off from the other nodes',
  mend: 'is connected again',
};

function rowOfNodeChange(config: ClusterConfig, names: Names, change: NodeChange): RowOfStep {
  const laneIndex = change.node + (change.role === 'leader' ? 0 : config.leaders);
  const node = lanesOf(config, names)[laneIndex]!.id;
  const resultText = RESULT_OF_NODE_CHANGE[change.kind];
  return {
    laneIndex,
    ballot: null,
    value: null,
    shape: SHAPE_BY_ACTION[change.kind],
    actionText: formatNodeChange(change, node),
    resultText,
    sentence: `${node} ${resultText}`,
    outcomes: [],
  };
}

function buildPlaybackRow(run: Run, stepIndex: number): RowOfStep {
  const { config, actions } = run;
  const { protocol, names, steps } = executeRun(run);
  const step = steps[stepIndex]!;
  const { action: runAction, transition, before } = step;
  if (isNodeChange(runAction)) return rowOfNodeChange(config, names, runAction);
  const modelAction = modelActionOf(runAction);
  const laneIndex =
    'acceptor' in modelAction
      ? config.leaders + modelAction.acceptor
      : leaderOf(config, modelAction.ballot);
  const isRestart =
    runAction.kind === 'crash' &&
    acceptorsDownAfter(actions.slice(0, stepIndex)).has(runAction.acceptor);
  const commonFields = {
    laneIndex,
    ballot: 'ballot' in modelAction ? modelAction.ballot : null,
    value: 'value' in modelAction ? modelAction.value : null,
    shape: isRestart ? 'restart' : glyphShapeOf(runAction, transition),
    reply: replyOf(transition?.replies ?? [], names),
  };
  if (transition === null) {
    const resultText = RESULT_OF_FAULT[runAction.kind]!;
    const actionText = formatRunAction(runAction.kind === 'down' ? runAction : modelAction, names);
    const sentence = `${actionText} ${resultText}`;
    return { ...commonFields, actionText, resultText, sentence, outcomes: [] };
  }
  const { choices, wrongDecisions } = describeOutcomes(protocol, before, transition.next, names);
  const stateLossText = describeStateLoss(step, names);
  const resultText = stateLossText === '' ? describeResult(transition, names) : stateLossText;
  const node = lanesOf(config, names)[laneIndex]!.id;
  return {
    ...commonFields,
    actionText: isRestart ? `restart ${node}` : formatRunAction(runAction, names),
    resultText,
    sentence:
      isRestart || runAction.kind === 'wipe'
        ? `${node} ${stateLossText}`
        : sentenceOf(node, transition, stateLossText, names),
    outcomes: [...choices, ...wrongDecisions],
    // A choice starts with a value, which keeps its case.
    announcements: [...choices, ...wrongDecisions.map(capitalize)],
    choices,
  };
}

const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

function sentenceOf(
  node: string,
  transition: Transition,
  stateLossText: string,
  names: Names,
): string {
  const { action, replies } = transition;
  const [reply] = replies;
  const proposal = (vote: Vote): string =>
    `${showValueOf(vote, names)} in ballot ${names.ballot(vote.ballot)}`;
  if (action.kind === 'prepare')
    return `${node} asks for promises for ballot ${names.ballot(action.ballot)}`;
  if (action.kind === 'accept') return `${node} proposes ${proposal(action)}`;
  if (action.kind === 'crash') return `${node} crashes and ${stateLossText}`;
  if (reply?.kind === 'accepted') return `${node} votes for ${proposal(reply)}`;
  if (reply?.kind === 'promise')
    return `${node} promises ballot ${names.ballot(reply.ballot)}, and reports ${reportOf(replies, names, replies.length > 1 ? ' in ' : ' in ballot ')}`;
  if (reply !== undefined && (action.kind === 'promise' || action.kind === 'vote'))
    return `${node} rejects ${formatRequest(action, names)}`;
  const text = describeStep(transition, names, '→');
  return stateLossText === '' ? text : `${text}, ${stateLossText}`;
}

/**
 * Describes the state that an acceptor lost in a crash or another local step. Returns an empty
 * string for other steps, or if there is nothing to report.
 */
function describeStateLoss(
  { action: runAction, before, after, transition }: ExecutedStep,
  names: Names,
): string {
  if (
    (runAction.kind !== 'crash' &&
      runAction.kind !== 'wipe' &&
      runAction.kind !== 'act' &&
      runAction.kind !== 'learn') ||
    transition!.replies.length > 0
  )
    return '';
  const [stateBefore, stateAfter] = [before, after].map(
    ({ acceptors }) => acceptors[runAction.acceptor]!.state,
  );
  if (runAction.kind === 'crash') return describeRestart(stateBefore, stateAfter, names);
  if (runAction.kind === 'wipe') return 'restarts with an empty disk';
  return (
    describeLostState(stateBefore, stateAfter, names, { lost: 'drops', changed: 'now has' }) ?? ''
  );
}

/** Describes the result of a step in a few words. */
function describeResult(transition: Transition, names: Names): string {
  const { action } = transition;
  if (action.kind === 'prepare') return 'starts the ballot';
  if (action.kind === 'accept') return `proposes ${showValueOf(action, names)}`;
  if (action.kind === 'learn') return 'learns the chosen value';
  const { replies } = transition;
  const votes = replies.flatMap((reply) => (reply.kind === 'promise' ? (reply.vote ?? []) : []));
  const trimmed = describeTrimmedSlots(replies);
  if (votes.length < 2 && trimmed === null)
    return replies.map((reply) => describeReply(reply, names)).join(',') || 'no reply';
  // To save space, consecutive votes from the same ballot name that ballot only once.
  const voteTexts = votes.map(
    (vote, index) =>
      shortValueName(vote, names) +
      (votes[index + 1]?.ballot === vote.ballot ? '' : ` in ${names.ballot(vote.ballot)}`),
  );
  const voted = votes.length > 0 ? `voted ${voteTexts.join(', ')}` : null;
  return ['promises', trimmed, voted].filter(Boolean).join('; ');
}

/** Names the slots that a promise reports as trimmed, or returns null if there are none. */
function describeTrimmedSlots([reply]: readonly Reply[]): string | null {
  if (reply?.kind !== 'promise' || !reply.floor) return null;
  return reply.floor === 1 ? 'slot 1 trimmed' : `slots 1 to ${reply.floor} trimmed`;
}

/** Describes an acceptor's reply briefly enough for a row of the step list. */
function describeReply(reply: Reply, names: Names): string {
  const { ballot } = names;
  switch (reply.kind) {
    case 'promise':
      return (
        'promises; ' +
        (reply.vote === null
          ? 'no vote'
          : `voted ${shortValueName(reply.vote, names)} in ${ballot(reply.vote.ballot)}`)
      );
    case 'accepted':
      return `votes for ${shortValueName(reply, names)} in ${ballot(reply.ballot)}`;
    case 'nack':
      return 'rejects the request';
  }
}

/** Lists what a promise reports. In a replicated log, it consists of a reply for each vote. */
function reportOf(replies: readonly Reply[], names: Names, beforeBallot: string): string {
  const votes = replies
    .flatMap((reply) => (reply.kind === 'promise' ? (reply.vote ?? []) : []))
    .map((vote) => shortValueName(vote, names) + beforeBallot + names.ballot(vote.ballot));
  return [describeTrimmedSlots(replies), ...votes].filter(Boolean).join(', ') || 'no vote';
}

function replyOf(replies: readonly Reply[], names: Names): PlaybackRow['reply'] {
  const [reply] = replies;
  if (reply === undefined) return undefined;
  const { ballot } = reply;
  const number = names.ballot(ballot);
  if (reply.kind === 'nack') return { ballot, text: `reject(${number})` };
  if (reply.kind === 'promise')
    return { ballot, text: `promise(${number}, ${reportOf(replies, names, ' in ')})` };
  const text = `accepted(${number}, ${shortValueName(reply, names)})`;
  return { ballot, text, value: reply.value };
}

const SHAPE_BY_ACTION: Readonly<Record<RunAction['kind'], GlyphShape>> = {
  lose: 'loss',
  copy: 'copy',
  down: 'crash',
  wipe: 'restart',
  leaderDown: 'crash',
  leaderUp: 'restart',
  cut: 'cut',
  mend: 'mend',
  prepare: 'prepare',
  promise: 'promise',
  accept: 'accept',
  vote: 'vote',
  crash: 'crash',
  act: 'act',
  learn: 'other',
};

function glyphShapeOf(runAction: RunAction, transition: Transition | null): GlyphShape {
  const replies = transition?.replies ?? [];
  if (replies.some((reply) => reply.kind === 'nack')) return 'refusal';
  if (runAction.kind === 'act' && replies.some((reply) => reply.kind === 'accepted')) return 'vote';
  return SHAPE_BY_ACTION[runAction.kind];
}

/** An acceptor's promise or nack, which a leader may count towards a quorum. */
interface Phase1Reply {
  readonly stepIndex: number;
  readonly acceptor: number;
  readonly ballot: number;
}

/** Tracks sent messages, to find the earlier steps that caused each step. */
class CauseTracker {
  private readonly stepByMessage = new Map<string, number>();
  private readonly replies: Phase1Reply[] = [];

  record(
    protocol: Synod,
    { action: runAction, before, transition }: ExecutedStep,
    stepIndex: number,
  ): number[] {
    const causeSteps = this.causes(protocol, runAction, before);
    if (runAction.kind === 'prepare' || runAction.kind === 'accept') {
      const key = formatRunAction(runAction);
      if (!this.stepByMessage.has(key)) this.stepByMessage.set(key, stepIndex);
    }
    if ('acceptor' in runAction)
      for (const reply of transition?.replies ?? [])
        if (reply.kind !== 'accepted')
          this.replies.push({ stepIndex, acceptor: runAction.acceptor, ballot: reply.ballot });
    return causeSteps;
  }

  private causes(
    protocol: Synod,
    runAction: RunAction,
    clusterBefore: ExecutedStep['before'],
  ): number[] {
    if (isNodeChange(runAction)) return [];
    const modelAction = modelActionOf(runAction);
    if (modelAction.kind === 'promise')
      return this.sendStepOf(formatRunAction({ kind: 'prepare', ballot: modelAction.ballot }));
    if (modelAction.kind === 'vote')
      return this.sendStepOf(
        formatRunAction({ kind: 'accept', ballot: modelAction.ballot, value: modelAction.value }),
      );
    if (modelAction.kind !== 'accept') return [];
    const { heard } = proposalContext(protocol, clusterBefore, modelAction);
    const repliesUsedByLeader = heard.flatMap((promises, acceptor) =>
      promises.length === 0 ? [] : (this.findReply(acceptor, modelAction.ballot) ?? []),
    );
    return earliestQuorum(repliesUsedByLeader, protocol.quorums.phase1);
  }

  private sendStepOf(message: string): number[] {
    const stepIndex = this.stepByMessage.get(message);
    return stepIndex === undefined ? [] : [stepIndex];
  }

  /**
   * Returns the acceptor's first phase 1 reply in the ballot. If there is none, it returns the
   * acceptor's latest reply, because a mutant leader may count replies from other ballots toward
   * its quorum.
   */
  private findReply(acceptor: number, ballot: number): Phase1Reply | undefined {
    const acceptorReplies = this.replies.filter((candidate) => candidate.acceptor === acceptor);
    return (
      acceptorReplies.find((candidate) => candidate.ballot === ballot) ?? acceptorReplies.at(-1)
    );
  }
}

/**
 * Returns the step indexes of the earliest replies that form a quorum. If the replies form no
 * quorum, it returns the step indexes of all replies.
 */
function earliestQuorum(
  replies: readonly Phase1Reply[],
  quorums: readonly AcceptorSet[],
): number[] {
  const sortedReplies = [...replies].sort((a, b) => a.stepIndex - b.stepIndex);
  const lastNeededIndex = sortedReplies.findIndex((_, lastIndex) =>
    includesQuorum(
      quorums,
      setOf(sortedReplies.slice(0, lastIndex + 1).map(({ acceptor }) => acceptor)),
    ),
  );
  return (lastNeededIndex < 0 ? sortedReplies : sortedReplies.slice(0, lastNeededIndex + 1)).map(
    ({ stepIndex }) => stepIndex,
  );
}

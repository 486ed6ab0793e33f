/** Builds the playback of a run of the model. */
import { includesQuorum, setOf } from '../../../model/quorum.js';
import type { AcceptorSet } from '../../../model/quorum.js';
import type { Synod, Transition } from '../../../model/synod.js';
import { proposalContext } from '../../../model/synod.js';
import type { Names, Reply } from '../../../model/words.js';
import { stepsOf } from '../../report/text/run.js';
import type { Act } from '../run/act.js';
import { showAct } from '../run/act.js';
import { leaderName, leaderOf, namesIn } from '../run/config.js';
import type { Config } from '../run/config.js';
import { lostBy, restartText } from '../run/restart-text.js';
import type { Played, Run, Taken } from '../run/run.js';
import { clusterAt, play } from '../run/run.js';
import type { Lane, Row, Shape, Story } from './story.js';
import { NOTHING_SAID } from './story.js';
import { firstBreaks } from '../run/verdicts.js';

const playbackCache = new WeakMap<Run, Story>();

/** Returns the playback of a run, cached by the run object. */
export function storyOf(run: Run): Story {
  const cached = playbackCache.get(run);
  if (cached !== undefined) return cached;
  const execution = play(run);
  const names = namesIn(run.config);
  const violationsByStep = firstBreaks(execution);
  const causeTracker = new CauseTracker();
  const rows = execution.steps.map((step, stepIndex): Row => ({
    ...rowOf(execution, step, run.config, names),
    from: causeTracker.next(execution.protocol, step, stepIndex),
    breaks: violationsByStep.get(stepIndex + 1) ?? [],
  }));
  const playback: Story = {
    protocol: execution.protocol,
    names,
    lanes: lanesOf(run.config, names),
    rows,
    start: run.config.origin === undefined ? NOTHING_SAID : `as after ${run.config.origin.title}`,
    brokenAtStart: [...(run.config.origin?.broken ?? []), ...(violationsByStep.get(0) ?? [])],
    clusterAt: (cursor) => clusterAt(execution, cursor),
  };
  playbackCache.set(run, playback);
  return playback;
}

function lanesOf(config: Config, names: Names): Lane[] {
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

function rowOf(
  { protocol }: Played,
  step: Taken,
  config: Config,
  names: Names,
): Omit<Row, 'from' | 'breaks'> {
  const { act: runAction, transition, before } = step;
  const target = runAction.kind === 'lose' ? runAction.delivery : runAction;
  const laneIndex =
    'acceptor' in target ? config.leaders + target.acceptor : leaderOf(config, target.ballot);
  const commonFields = {
    lane: laneIndex,
    ballot: 'ballot' in target ? target.ballot : null,
    value: 'value' in target ? target.value : null,
    shape: shapeOf(runAction, transition),
  };
  if (transition === null) {
    const detail = 'is lost; it can be sent again';
    return {
      ...commonFields,
      head: showAct(target, names),
      detail,
      sentence: `${showAct(target, names)} ${detail}`,
      news: [],
    };
  }
  const [description] = stepsOf(protocol, { start: before, transitions: [transition] }, names);
  const stateLossText = describeStateLoss(step, names);
  const detail = stateLossText === '' ? describeResult(transition, names) : stateLossText;
  // In a replicated log, the full sentence for a promise with several votes would not fit, so use
  // the short form.
  if (transition.replies.length > 1)
    return {
      ...commonFields,
      head: showAct(runAction, names),
      detail,
      sentence: `${showAct(runAction, names)}: ${detail}`,
      news: description!.news,
    };
  return {
    ...commonFields,
    head: showAct(runAction, names),
    detail,
    sentence: `${description!.text.replaceAll(' -> ', ' → ')}${stateLossText === '' ? '' : `, ${stateLossText}`}`,
    news: description!.news,
  };
}

/**
 * Describes the state that an acceptor lost in a crash or another local step. Returns an empty
 * string for other steps, or if there is nothing to report.
 */
function describeStateLoss(
  { act: runAction, before, after, transition }: Taken,
  names: Names,
): string {
  if (
    (runAction.kind !== 'crash' && runAction.kind !== 'act' && runAction.kind !== 'learn') ||
    transition!.replies.length > 0
  )
    return '';
  const [stateBefore, stateAfter] = [before, after].map(
    ({ acceptors }) => acceptors[runAction.acceptor]!.state,
  );
  if (runAction.kind === 'crash') return restartText(stateBefore, stateAfter, names);
  const lossText = lostBy(stateBefore, stateAfter, names);
  return lossText ? `goes on ${lossText}` : '';
}

/** Describes the result of a step in a few words. */
function describeResult(transition: Transition, names: Names): string {
  const { action } = transition;
  if (action.kind === 'prepare') return 'opens the ballot';
  if (action.kind === 'accept') return `proposes ${names.value(action.value)}`;
  if (action.kind === 'learn') return 'knows that it is chosen';
  // In a replicated log, one promise reports several votes, so only the first keeps the "promises"
  // prefix.
  const texts = transition.replies.map((reply, index) =>
    describeReply(reply, names).replace(index > 0 ? /^promises .*, had/ : '', ''),
  );
  // To save space, consecutive votes from the same ballot name that ballot only once.
  return (
    texts
      .map((text, index) =>
        texts[index + 1]?.endsWith(/ in \S+$/.exec(text)?.[0] ?? '-') === true
          ? text.replace(/ in \S+$/, '')
          : text,
      )
      .join(',') || 'no answer'
  );
}

/** Describes an acceptor's reply briefly enough for a row of the step list. */
function describeReply(reply: Reply, { ballot, value }: Names): string {
  switch (reply.kind) {
    case 'promise':
      return `promises ${ballot(reply.ballot)}, ${reply.vote === null ? 'no vote' : `had ${value(reply.vote.value)} in ${ballot(reply.vote.ballot)}`}`;
    case 'accepted':
      return `votes for ${value(reply.value)} in ${ballot(reply.ballot)}`;
    case 'nack':
      return 'refuses';
  }
}

const SHAPE_BY_ACTION: Readonly<Record<Exclude<Act['kind'], 'lose'>, Shape>> = {
  prepare: 'prepare',
  promise: 'promise',
  accept: 'accept',
  vote: 'vote',
  crash: 'crash',
  act: 'act',
  learn: 'other',
};

function shapeOf(runAction: Act, transition: Transition | null): Shape {
  if (runAction.kind === 'lose') return 'loss';
  if (transition!.replies.some((reply) => reply.kind === 'nack')) return 'refusal';
  if (runAction.kind === 'act' && transition!.replies.some((reply) => reply.kind === 'accepted'))
    return 'vote';
  return SHAPE_BY_ACTION[runAction.kind];
}

/** An acceptor's promise or nack, which a leader may count towards a quorum. */
interface Phase1Reply {
  readonly at: number;
  readonly acceptor: number;
  readonly ballot: number;
}

/** Tracks sent messages, to find the earlier steps that caused each step. */
class CauseTracker {
  private readonly sent = new Map<string, number>();
  private readonly answers: Phase1Reply[] = [];

  next(
    protocol: Synod,
    { act: runAction, before, transition }: Taken,
    stepIndex: number,
  ): number[] {
    const causeSteps = this.causes(protocol, runAction, before);
    if (runAction.kind === 'prepare' || runAction.kind === 'accept') {
      const key = showAct(runAction);
      if (!this.sent.has(key)) this.sent.set(key, stepIndex);
    }
    if ('acceptor' in runAction)
      for (const reply of transition!.replies)
        if (reply.kind !== 'accepted')
          this.answers.push({ at: stepIndex, acceptor: runAction.acceptor, ballot: reply.ballot });
    return causeSteps;
  }

  private causes(protocol: Synod, runAction: Act, before: Taken['before']): number[] {
    const target = runAction.kind === 'lose' ? runAction.delivery : runAction;
    if (target.kind === 'promise')
      return this.where(showAct({ kind: 'prepare', ballot: target.ballot }));
    if (target.kind === 'vote')
      return this.where(showAct({ kind: 'accept', ballot: target.ballot, value: target.value }));
    if (target.kind !== 'accept') return [];
    const { heard } = proposalContext(protocol, before, target);
    const countedReplies = heard.flatMap((promises, acceptor) =>
      promises.length === 0 ? [] : (this.answerOf(acceptor, target.ballot) ?? []),
    );
    return earliestQuorum(countedReplies, protocol.quorums.phase1);
  }

  private where(message: string): number[] {
    const stepIndex = this.sent.get(message);
    return stepIndex === undefined ? [] : [stepIndex];
  }

  /**
   * Returns the acceptor's first reply in the ballot. Falls back to its latest reply, for mutant
   * leaders that count other ballots.
   */
  private answerOf(acceptor: number, ballot: number): Phase1Reply | undefined {
    const acceptorReplies = this.answers.filter((candidate) => candidate.acceptor === acceptor);
    return (
      acceptorReplies.find((candidate) => candidate.ballot === ballot) ?? acceptorReplies.at(-1)
    );
  }
}

/**
 * Returns the steps of the earliest replies that form a quorum, or of all replies if they form
 * none.
 */
function earliestQuorum(
  replies: readonly Phase1Reply[],
  quorums: readonly AcceptorSet[],
): number[] {
  const sortedReplies = [...replies].sort((a, b) => a.at - b.at);
  const lastNeededIndex = sortedReplies.findIndex((_, lastIndex) =>
    includesQuorum(
      quorums,
      setOf(sortedReplies.slice(0, lastIndex + 1).map(({ acceptor }) => acceptor)),
    ),
  );
  return (lastNeededIndex < 0 ? sortedReplies : sortedReplies.slice(0, lastNeededIndex + 1)).map(
    ({ at }) => at,
  );
}

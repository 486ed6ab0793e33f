/** Formats the result of `paxcheck live`, as text and as JSON. */
import type { Duel, DuelAction } from '../../../model/liveness/dueling-leaders.js';
import { membersOf } from '../../../model/quorum.js';
import { PLAIN_NAMES } from '../../../model/types.js';
import type { DuelEdge } from '../../engine/liveness/duel-graph.js';
import type { LivenessResult } from '../../engine/liveness/liveness.js';
import { count, plural } from '../../base/base.js';
import { wrapLine } from '../text/terminal.js';

export interface LiveReport {
  readonly liveness: LivenessResult;
  /** The mutant's ID, or undefined for the reference protocol. */
  readonly mutant: string | undefined;
}

export const isLive = ({ undecidableRun, stuck }: LivenessResult): boolean =>
  undecidableRun === null && stuck === null;

const leaderName = (leader: number): string => `p${leader + 1}`;
const formatAcceptorSet = (acceptorSet: number): string =>
  `{${membersOf(acceptorSet).map(PLAIN_NAMES.acceptor).join(', ')}}`;

/** Describes one step of the liveness model in one line. */
export function describeLivenessStep(
  action: DuelAction,
  { value }: Pick<typeof PLAIN_NAMES, 'value'> = PLAIN_NAMES,
): string {
  switch (action.kind) {
    case 'prepare':
      return `${leaderName(action.leader)} opens a new ballot`;
    case 'promise':
      return (
        `prepare of ${leaderName(action.leader)} -> ` +
        `${PLAIN_NAMES.acceptor(action.acceptor)}: ` +
        (action.refused ? 'refused' : 'promised')
      );
    case 'accept':
      return `${leaderName(action.leader)} proposes ${value(action.value)}`;
    case 'vote':
      return (
        `accept of ${leaderName(action.leader)} -> ${PLAIN_NAMES.acceptor(action.acceptor)}: ` +
        (action.refused ? 'refused' : `votes for ${value(action.value)}`)
      );
    case 'crash':
      return `${PLAIN_NAMES.acceptor(action.acceptor)} crashes and comes back`;
  }
}

const numberSteps = (steps: readonly DuelEdge[], firstNumber = 1): string[] =>
  steps.map(
    ({ action }, index) =>
      `      ${String(index + firstNumber).padStart(3)}. ${describeLivenessStep(action)}`,
  );

/** The formatting functions that the sections of the text report share. */
interface SectionStyle {
  readonly paint: (text: string, isGood: boolean) => string;
  /** Wraps `text` into lines and puts `label` in the left margin of the first line. */
  readonly labelledLines: (label: string, text: string) => string[];
}

/** Reports whether a decision remains reachable from every state. */
function describeDecidability(
  { undecidableRun }: LivenessResult,
  { paint, labelledLines }: SectionStyle,
): string[] {
  return undecidableRun === null
    ? labelledLines(
        paint('holds', true),
        `A decision stays possible: from every state, messages lost and acceptors crashed and back, some run decides.`,
      )
    : [
        ...labelledLines(
          paint('broken', false),
          'A decision does not stay possible: ' +
            (undecidableRun.steps.length === 0
              ? 'from the start no run decides.'
              : 'after these steps no run decides.'),
        ),
        ...numberSteps(undecidableRun.steps),
      ];
}

/**
 * Reports whether a leader that has no competitors always reaches a decision, provided that a
 * quorum of acceptors responds in each phase.
 */
function describeSoleLeader(
  { stuck, situations }: LivenessResult,
  { paint, labelledLines }: SectionStyle,
): string[] {
  return stuck === null
    ? labelledLines(
        paint('holds', true),
        'From every state, if one leader is left alone and all it needs is a quorum of each ' +
          `phase that answers, every run decides, whatever the order (${count(situations)} ` +
          'situations). Partitions that heal and acceptors that come back are among them.',
      )
    : [
        ...labelledLines(
          paint('broken', false),
          `${leaderName(stuck.leader)} left alone with ${formatAcceptorSet(stuck.liveAcceptors)}, which ` +
            'are enough, ' +
            (stuck.outcome === 'never' ? 'never decides' : 'does not always decide') +
            (stuck.steps.length === 0 ? ', from the start.' : ', after:'),
        ),
        ...numberSteps(stuck.steps),
      ];
}

/**
 * Reports the minimum number of acceptors that must respond for a value to be decided, both from
 * the initial state and from later states.
 */
function describeNeededAcceptors(
  { duel, minAcceptorsFromStart, fewestAcceptorsRun }: LivenessResult,
  { labelledLines }: SectionStyle,
): string[] {
  const acceptorCount = duel.quorums.acceptors;
  return [
    ...labelledLines(
      'needed',
      Number.isFinite(minAcceptorsFromStart)
        ? 'From the start, nothing is decided while fewer than ' +
            `${minAcceptorsFromStart} of ${acceptorCount} acceptors answer.`
        : 'No number of acceptors is enough to decide anything.',
    ),
    ...(fewestAcceptorsRun === null ||
    membersOf(fewestAcceptorsRun.liveAcceptors).length >= minAcceptorsFromStart
      ? []
      : [
          ...labelledLines(
            '',
            'Later fewer may be enough: ' +
              `${plural(membersOf(fewestAcceptorsRun.liveAcceptors).length, 'acceptor')}, ` +
              `${formatAcceptorSet(fewestAcceptorsRun.liveAcceptors)}, after:`,
          ),
          ...numberSteps(fewestAcceptorsRun.steps),
        ]),
  ];
}

/** Reports a cycle in which leaders open ever higher ballots without deciding, if there is one. */
function describeLivelock({ livelock }: LivenessResult, { labelledLines }: SectionStyle): string[] {
  return livelock === null
    ? labelledLines(
        'endless',
        `No run goes on for ever: leaders stop before they decide, or decide.`,
      )
    : [
        ...labelledLines(
          'endless',
          'No promise that something is ever decided, ' +
            `${livelock.leaders === 1 ? 'by one leader alone' : 'while leaders compete'}: no ` +
            'message is lost, nobody crashes, a leader opens a ballot only when it was refused, ' +
            `and these ${plural(livelock.lasso.cycle.length, 'step')} come round for ever, in ever ` +
            'higher ballots:',
        ),
        ...(livelock.lasso.stem.length === 0
          ? []
          : ['        first', ...numberSteps(livelock.lasso.stem)]),
        '        then, again and again',
        ...numberSteps(livelock.lasso.cycle, livelock.lasso.stem.length + 1),
      ];
}

/** Returns the text report of a liveness check, wrapped to `width` columns. */
export function describeLiveness(
  { liveness, mutant }: LiveReport,
  paint: (text: string, isGood: boolean) => string,
  width: number,
): string[] {
  const { duel, states } = liveness;
  const labelledLines = (label: string, text: string): string[] =>
    wrapLine(text, width - 8).map(
      (line, index) => `${index === 0 ? label.padEnd(8) : ' '.repeat(8)}${line}`,
    );
  const style = { paint, labelledLines };
  return [
    ...wrapLine(
      `${duel.quorums.acceptors} acceptors, ${duel.leaders} leaders, ` +
        `${duel.quorums.name}${mutant === undefined ? '' : `, mutant ${mutant}`}; ballots ` +
        `without end, of which only the order matters: ${count(states)} states up to renaming`,
      width,
    ),
    '',
    ...describeDecidability(liveness, style),
    ...describeSoleLeader(liveness, style),
    ...describeNeededAcceptors(liveness, style),
    ...describeLivelock(liveness, style),
    '',
    ...wrapLine(
      isLive(liveness)
        ? `${paint('live', true)}: what a cluster can promise. With no more than ` +
            'one leader at work in the end, and a quorum that answers, a value is ' +
            'decided; without these, it need not be.'
        : `${paint('stuck', false)}: this cluster may be safe, and it gets nowhere.`,
      width,
    ),
  ];
}

const stepsJson = (steps: readonly DuelEdge[]): object[] => steps.map(({ action }) => action);

/** Returns the liveness result in the versioned `paxcheck-live` JSON format. */
export function liveJson({ liveness, mutant }: LiveReport): object {
  const {
    duel,
    states,
    steps,
    situations,
    undecidableRun,
    stuck,
    minAcceptorsFromStart,
    fewestAcceptorsRun,
    livelock,
  } = liveness;
  const leaderSettings: Pick<Duel, 'retry' | 'leaders' | 'values'> = {
    leaders: duel.leaders,
    values: duel.values,
    retry: duel.retry,
  };
  return {
    format: 'paxcheck-live',
    version: 1,
    verdict: isLive(liveness) ? 'live' : 'stuck',
    ...(mutant !== undefined && { mutant }),
    bounds: { acceptors: duel.quorums.acceptors, quorums: duel.quorums.name, ...leaderSettings },
    states,
    steps,
    situations,
    possible: {
      holds: undecidableRun === null,
      ...(undecidableRun && { after: stepsJson(undecidableRun.steps) }),
    },
    alone: {
      holds: stuck === null,
      ...(stuck && {
        leader: stuck.leader,
        alive: membersOf(stuck.liveAcceptors),
        outcome: stuck.outcome,
        after: stepsJson(stuck.steps),
      }),
    },
    needed: {
      first: Number.isFinite(minAcceptorsFromStart) ? minAcceptorsFromStart : null,
      ...(fewestAcceptorsRun && {
        fewest: membersOf(fewestAcceptorsRun.liveAcceptors).length,
        alive: membersOf(fewestAcceptorsRun.liveAcceptors),
        leader: fewestAcceptorsRun.leader,
        after: stepsJson(fewestAcceptorsRun.steps),
      }),
    },
    endless: livelock && {
      leaders: livelock.leaders,
      stem: stepsJson(livelock.lasso.stem),
      cycle: stepsJson(livelock.lasso.cycle),
    },
  };
}

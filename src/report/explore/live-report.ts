/** Formats the result of `paxcheck live`, as text and as JSON. */

import type { Duel, DuelAction } from '../../../model/liveness/dueling-leaders.js';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { formatAcceptors, membersOf } from '../../../model/quorum.js';
import { PLAIN_NAMES } from '../../../model/types.js';
import { count, plural } from '../../base/base.js';
import type { DuelEdge } from '../../engine/paxos/liveness/duel-graph.js';
import type { PartialLiveness } from '../../engine/paxos/liveness/liveness.js';
import { fieldLines, headlineLines, modelName, mutantLines } from './layout.js';

export interface LiveReport {
  readonly liveness: PartialLiveness;
  /** The mutant, or undefined for the reference protocol. */
  readonly mutant: Mutant | undefined;
  /** How far the check had come, if it was interrupted. */
  readonly stoppedAt?: string;
}

const HEADLINES = {
  live: 'a single leader with a quorum always decides',
  stuck: 'the cluster can fail to decide',
  inconclusive: 'the search was interrupted',
} as const;

type LiveVerdict = keyof typeof HEADLINES;

export function liveVerdictOf({ liveness, stoppedAt }: LiveReport): LiveVerdict {
  if (liveness.undecidableRun || liveness.stuck) return 'stuck';
  return stoppedAt === undefined ? 'live' : 'inconclusive';
}

export const SMALLER_DUEL_HINT = 'For a quicker check, use fewer --acceptors or --leaders.';

const leaderName = (leader: number): string => `p${leader + 1}`;
/** Describes one step of the liveness model in one line. */
export function describeLivenessStep(
  action: DuelAction,
  { value }: Pick<typeof PLAIN_NAMES, 'value'> = PLAIN_NAMES,
): string {
  switch (action.kind) {
    case 'prepare':
      return `${leaderName(action.leader)} starts a new ballot`;
    case 'promise':
      return (
        `prepare from ${leaderName(action.leader)} -> ` +
        `${PLAIN_NAMES.acceptor(action.acceptor)}: ` +
        (action.refused ? 'refuses' : 'promises')
      );
    case 'accept':
      return `${leaderName(action.leader)} proposes ${value(action.value)}`;
    case 'vote':
      return (
        `accept from ${leaderName(action.leader)} -> ${PLAIN_NAMES.acceptor(action.acceptor)}: ` +
        (action.refused ? 'refuses' : `votes for ${value(action.value)}`)
      );
    case 'crash':
      return `${PLAIN_NAMES.acceptor(action.acceptor)} crashes and restarts`;
  }
}

const numberSteps = (steps: readonly DuelEdge[], firstNumber = 1): string[] =>
  steps.map(
    ({ action }, index) =>
      `          ${String(index + firstNumber).padStart(2)}. ${describeLivenessStep(action)}`,
  );

/** Reports whether a decision remains reachable from every state. */
function decidabilityLines({ undecidableRun }: PartialLiveness, width: number): string[] {
  if (undecidableRun === undefined) return [];
  if (undecidableRun === null)
    return fieldLines(
      'Holds',
      'A decision is reachable from every state, even after message loss and acceptor restarts.',
      width,
    );
  return [
    ...fieldLines(
      'Violated',
      `A decision must stay reachable, but no run decides ${describeStart(undecidableRun.steps)}`,
      width,
    ),
    ...numberSteps(undecidableRun.steps),
  ];
}

const describeStart = (steps: readonly DuelEdge[]): string =>
  steps.length === 0 ? 'from the initial state.' : 'after these steps:';

/**
 * Reports whether a leader that has no competitors always reaches a decision, provided that a
 * quorum of acceptors responds in each phase.
 */
function soleLeaderLines({ stuck, situations = 0 }: PartialLiveness, width: number): string[] {
  if (stuck === undefined) return [];
  if (stuck === null)
    return fieldLines(
      'Holds',
      'From every state, a single leader decides if a quorum responds in each phase. ' +
        `This covers healed partitions and restarted acceptors (${plural(situations, 'case')}).`,
      width,
    );
  return [
    ...fieldLines(
      'Violated',
      'A single leader must decide if a quorum responds. With the quorum ' +
        `${formatAcceptors(stuck.liveAcceptors)}, leader ${leaderName(stuck.leader)} ` +
        `${stuck.outcome === 'never' ? 'never decides' : 'can fail to decide'} ${describeStart(stuck.steps)}`,
      width,
    ),
    ...numberSteps(stuck.steps),
  ];
}

/**
 * Reports the minimum number of acceptors that must respond for a value to be decided, both from
 * the initial state and from later states.
 */
function neededAcceptorLines(
  { duel, minAcceptorsFromStart, fewestAcceptorsRun }: PartialLiveness,
  width: number,
): string[] {
  if (minAcceptorsFromStart === undefined || fewestAcceptorsRun === undefined) return [];
  const fromStart = Number.isFinite(minAcceptorsFromStart)
    ? `From the initial state, a decision needs responses from ${minAcceptorsFromStart} of ${duel.quorums.acceptors} acceptors.`
    : 'No value is decided, even if all acceptors respond.';
  if (
    fewestAcceptorsRun === null ||
    membersOf(fewestAcceptorsRun.liveAcceptors).length >= minAcceptorsFromStart
  )
    return fieldLines('Quorum', fromStart, width);
  const { liveAcceptors, steps } = fewestAcceptorsRun;
  return [
    ...fieldLines(
      'Quorum',
      `${fromStart} Responses from ${formatAcceptors(liveAcceptors)} are enough after these steps:`,
      width,
    ),
    ...numberSteps(steps),
  ];
}

/** Reports a cycle in which leaders open ever higher ballots without deciding, if there is one. */
function livelockLines({ livelock }: PartialLiveness, width: number): string[] {
  if (livelock === undefined) return [];
  if (livelock === null)
    return fieldLines('Livelock', 'None. In every run, the leaders decide or give up.', width);
  const { stem, cycle } = livelock.lasso;
  return [
    ...fieldLines(
      'Livelock',
      (livelock.leaders === 1
        ? 'A single leader can retry forever'
        : 'As in any Paxos, competing leaders can preempt each other forever') +
        `, even without message loss or crashes. Steps ${stem.length + 1} to ` +
        `${stem.length + cycle.length} repeat with higher ballots:`,
      width,
    ),
    ...numberSteps([...stem, ...cycle]),
  ];
}

/** Returns the text report of a liveness check, wrapped to `width` columns. */
export function describeLiveness(
  report: LiveReport,
  paint: (verdict: LiveVerdict) => string,
  width: number,
): string[] {
  const { liveness, mutant, stoppedAt } = report;
  const verdict = liveVerdictOf(report);
  const { duel, states, undecidableRun } = liveness;
  const propertySections = [decidabilityLines(liveness, width), soleLeaderLines(liveness, width)];
  const failuresFirst =
    undecidableRun === null && verdict === 'stuck'
      ? [...propertySections].reverse()
      : propertySections;
  return [
    ...headlineLines(verdict, `${modelName(mutant)}: ${HEADLINES[verdict]}`, paint),
    ...fieldLines(
      'Bounds',
      `${plural(duel.quorums.acceptors, 'acceptor')}, ${plural(duel.leaders, 'leader')}, ` +
        `unbounded ballots; quorums: ${duel.quorums.name}`,
      width,
    ),
    ...mutantLines(mutant),
    ...failuresFirst.flat(),
    ...neededAcceptorLines(liveness, width),
    ...livelockLines(liveness, width),
    ...(states === undefined
      ? []
      : fieldLines(
          'Checked',
          `${count(states)} states after symmetry reduction. Safety was not checked; use paxcheck explore.`,
          width,
        )),
    ...(stoppedAt === undefined
      ? []
      : [
          ...fieldLines('Stopped', `While ${stoppedAt}.`, width),
          ...fieldLines('Next', SMALLER_DUEL_HINT, width),
        ]),
  ];
}

/** Returns null if the search for a counterexample did not finish. */
const holdsWithout = (counterexample: object | null | undefined): boolean | null =>
  counterexample === undefined ? null : counterexample === null;

const stepsJson = (steps: readonly DuelEdge[]): object[] => steps.map(({ action }) => action);

/** Returns the liveness result in the versioned `paxcheck-live` JSON format. */
export function liveJson(report: LiveReport): object {
  const { liveness, mutant, stoppedAt } = report;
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
    verdict: liveVerdictOf(report),
    ...(stoppedAt !== undefined && { limit: 'interrupt' }),
    ...(mutant !== undefined && { mutant: mutant.id }),
    bounds: { acceptors: duel.quorums.acceptors, quorums: duel.quorums.name, ...leaderSettings },
    states,
    steps,
    situations,
    possible: {
      holds: holdsWithout(undecidableRun),
      ...(undecidableRun && { after: stepsJson(undecidableRun.steps) }),
    },
    alone: {
      holds: holdsWithout(stuck),
      ...(stuck && {
        leader: stuck.leader,
        alive: membersOf(stuck.liveAcceptors),
        outcome: stuck.outcome,
        after: stepsJson(stuck.steps),
      }),
    },
    needed:
      minAcceptorsFromStart === undefined
        ? undefined
        : {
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

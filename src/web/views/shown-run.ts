/** Decides how much of the current run the page shows, so that a lesson keeps its answer. */

import { slotOf } from '../../../model/slots.js';
import type { InvariantScope } from '../lessons/invariants.js';
import { type AnswerCell, type ProofLink, namedRequestOf } from '../lessons/lesson.js';
import { LESSONS } from '../lessons/lessons.js';
import type { PictureSource } from '../picture/picture.js';
import {
  type BallotCell,
  type BallotTable,
  buildBallotTable,
  cellKey,
  concealCell,
} from '../playback/ballot-table.js';
import {
  type CellMark,
  type TableFocus,
  NO_FOCUS,
  stepDetailsAt,
  tableFocusOf,
} from '../playback/focus.js';
import { type Playback, withoutSpoilers } from '../playback/playback.js';
import { withDoublePayment } from '../playback/replicas.js';
import { playbackOfRun } from '../playback/run-playback.js';
import type { LessonFlow } from './flow.js';
import { type PageState, currentRun } from './page-state.js';

export interface ShownRun extends PictureSource {
  /** True up to the step of an unanswered question. */
  readonly isConcealed: boolean;
  readonly scope: InvariantScope;
  /** The links of a lesson's proof that the student has reached. */
  readonly proof: readonly ProofLink[];
  /** The invariant that the lesson teaches, once it may be named. */
  readonly subject: string | undefined;
  readonly concealedCell: AnswerCell | undefined;
  readonly answerCell: AnswerCell | null;
}

const TRIMMED_CELL: BallotCell = { kind: 'trimmed', values: [], violatesPromise: false };

const withoutChoices = (playback: Playback): Playback => ({
  ...playback,
  rows: playback.rows.map((row) => ({ ...row, outcomes: [], announcements: [] })),
});

export function shownRunOf(state: PageState, { lessonRun, hidesSpoilers }: LessonFlow): ShownRun {
  const { cursor, furthestStep, answerCell } = state;
  const run = currentRun(state);
  const { config } = run;
  const lesson = state.lesson === null ? undefined : LESSONS[state.lesson - 1]!;
  // The Lab can turn a lesson's cluster into another kind, which serves no such requests.
  const isLessonKind =
    lesson?.runs[0].config.isRegister === config.isRegister &&
    lesson?.runs[0].config.slots === config.slots;
  const requests = (isLessonKind ? lesson?.requests : undefined) ?? [];
  const hasPayments = requests.some(({ kind }) => kind === 'pay');
  const whole = hasPayments ? withDoublePayment(playbackOfRun(run)) : playbackOfRun(run);
  const lastConcealedStep = hidesSpoilers ? lessonRun!.questionStep : -1;
  const isConcealed = cursor <= lastConcealedStep;
  const concealsChoices = isConcealed && !lessonRun!.statesChoice;
  const isAtQuestion = cursor === lastConcealedStep;
  const seen = hidesSpoilers ? withoutSpoilers(whole, furthestStep) : whole;
  const answeredRuns =
    lessonRun && lesson!.runs.slice(0, lesson!.runs.indexOf(lessonRun) + (isConcealed ? 0 : 1));
  const subject = lessonRun?.proofLink?.invariant ?? lesson?.invariant;
  const concealedCell =
    isConcealed && lessonRun!.concealsAnswerCell ? lessonRun!.answerCell : undefined;
  const concealsPromise = lessonRun?.concealsPromise && cursor >= lessonRun.questionStep - 1;
  // What a trace broke before the run began is not evaluated again, so it must not show as holding.
  const freeScope = config.origin?.violatedRules?.length ? { subject: 'Agreement' } : 'all';
  return {
    run,
    playback: concealsChoices ? withoutChoices(seen) : seen,
    participants: {
      playback: whole,
      config,
      requests,
      missedSlot: isLessonKind ? lesson?.missedSlot : undefined,
      lastConcealedStep,
      concealsChoices,
    },
    hidesIdleLeaders: lessonRun !== null,
    concealedAcceptor: concealsPromise ? concealedCell?.acceptor : undefined,
    namedRequest: isAtQuestion ? namedRequestOf(lessonRun!) : undefined,
    concealsProgress: isAtQuestion,
    isConcealed,
    proof: answeredRuns?.flatMap(({ proofLink }) => proofLink ?? []) ?? [],
    scope: lessonRun === null ? freeScope : isConcealed ? 'goal' : { subject: subject! },
    subject: isConcealed ? undefined : subject,
    concealedCell,
    answerCell,
  };
}

/** The table is a history, so it would still show a vote that its acceptor has trimmed from a log. */
function withTrimmedCells(
  table: BallotTable,
  { run, playback }: ShownRun,
  step: number,
): BallotTable {
  if (!table.isLog) return table;
  const { acceptors } = playback.clusterAt(step);
  const learns = run.actions.slice(0, step).filter((action) => action.kind === 'learn');
  const isTrimmed = (acceptor: number, slot: number): boolean =>
    learns.some(
      (learn) => learn.acceptor === acceptor && slotOf(playback.protocol, learn.value!) === slot,
    ) && (acceptors[acceptor]!.state as { votes?: unknown[] }).votes?.[slot] === null;
  const rows = table.rows.map((row, slot) => ({
    ...row,
    cells: row.cells.map((cell, acceptor) => (isTrimmed(acceptor, slot) ? TRIMMED_CELL : cell)),
  }));
  return { ...table, rows };
}

export function tableAt(shown: ShownRun, step: number): BallotTable {
  const { playback, concealedCell, participants } = shown;
  const states = Array.from({ length: step + 1 }, (_, index) => playback.clusterAt(index));
  const whole = withTrimmedCells(buildBallotTable(playback.protocol, states), shown, step);
  // The outlooks assume acceptors that vote whenever they may.
  const isStuck = participants.playback.initialViolations.includes('FreshBallotDecides');
  const rows = whole.rows.map((row) => ({
    ...row,
    chosen: participants.concealsChoices ? [] : row.chosen,
    valueOutlooks: isStuck ? [] : row.valueOutlooks,
  }));
  const table = { ...whole, rows };
  return concealedCell ? concealCell(table, concealedCell) : table;
}

/** Marks the cells that the step concerns, and the one that illustrates a lesson's answer. */
export function focusAt({ playback, answerCell }: ShownRun, step: number): TableFocus {
  const details = stepDetailsAt(playback, step);
  const focus = details ? tableFocusOf(playback.protocol, details, playback.names) : NO_FOCUS;
  if (answerCell?.step !== step) return focus;
  const cells = new Map<string, CellMark>(focus.cells);
  return { ...focus, cells: cells.set(cellKey(answerCell.acceptor, answerCell.ballot), 'answer') };
}

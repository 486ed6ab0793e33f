/**
 * Derives from the page state where the user is in a lesson and what the main button does next.
 * This module does not use the DOM.
 */

import { blockedBy } from '../../../model/guard.js';
import { quorumsIntersect } from '../../../model/rules/cluster-rules.js';
import { CHALLENGE_MUTANT_IDS, runOfChallenge } from '../lessons/challenge.js';
import { type LessonRun, type AnswerOption, runOfLesson, runOfAnswer } from '../lessons/lesson.js';
import { LESSONS } from '../lessons/lessons.js';
import { type Standstill, nextAutomaticStep } from '../run/automatic.js';
import { type ClusterConfig, DEFAULT_CONFIG, enabledMutants, quorumsFor } from '../run/config.js';
import { readLink, writeLink } from '../run/link.js';
import { serializeRunAction } from '../run/run-action.js';
import type { Run } from '../run/run.js';
import {
  type PageCommand,
  type PageState,
  stepCountOf,
  currentRun,
  isPlayground,
  stateFromLink,
} from './page-state.js';

export interface NextAction {
  readonly label: string;
  readonly command: PageCommand;
  /**
   * True if autoplay and keyboard auto-repeat must stop before this action, to give the user time
   * to think.
   */
  readonly isPausePoint: boolean;
  /** True if the action returns to an earlier point of the lesson. */
  readonly goesBack?: boolean;
  /** An instruction for the user, if the button label is not enough. */
  readonly hint?: string | undefined;
}

export interface LessonFlow {
  /**
   * The lesson's scripted run that matches the displayed run. The displayed run may be a prefix of
   * the scripted run.
   */
  readonly lessonRun: LessonRun | null;
  /** The answer whose run the user is stepping through, or null. */
  readonly triedAnswer: AnswerOption | null;
  /**
   * True if the run is at the step of an unanswered question.
   */
  readonly isAtQuestion: boolean;
  /**
   * True until the lesson's answer is revealed. While it is true, the page hides future steps and
   * the step in which a node goes wrong.
   */
  readonly hidesSpoilers: boolean;
  /** True if the user has re-enabled the protocol rule that the lesson disables. */
  readonly isRuleRestored: boolean;
  readonly next: NextAction | null;
}

/** Returns true if a configuration has a bug or quorums that do not intersect. */
export const isFaultyConfig = (config: ClusterConfig): boolean =>
  enabledMutants(config).some(({ breaks }) => breaks !== 'nothing') ||
  blockedBy(quorumsIntersect, quorumsFor(config)).length > 0;

export function lessonFlowOf(state: PageState): LessonFlow {
  const { cursor, lesson, answerCell, trace } = state;
  const run = currentRun(state);
  const position =
    lesson === null || trace !== null
      ? NO_LESSON
      : findLessonPosition(lesson, run.actions.map(serializeRunAction).join(' '));
  const { lessonRun } = position;
  // After the lesson's answer is revealed, a run that matches an answer option is no longer treated
  // as the user's guess. It is treated as the lesson's own run, replayed with the disabled Paxos
  // rule switched back on.
  const triedAnswer =
    answerCell === null ? (position.triedAnswer ?? pickedScriptedAnswer(state, lessonRun)) : null;
  const isUnanswered = lessonRun !== null && answerCell === null;
  const isAtQuestion = isUnanswered && cursor === lessonRun.questionStep;
  const isRuleRestored =
    lessonRun !== null &&
    triedAnswer === null &&
    !isFaultyConfig(run.config) &&
    isFaultyConfig(runOfLesson(lessonRun).config);
  const flow: Omit<LessonFlow, 'next'> = {
    lessonRun,
    triedAnswer,
    isAtQuestion,
    hidesSpoilers: isUnanswered,
    isRuleRestored,
  };
  return { ...flow, next: nextActionOf(state, flow) };
}

/** The steps alone do not tell whether the user picked the scripted answer or skipped the question. */
const pickedScriptedAnswer = (
  { pickedAnswer }: PageState,
  lessonRun: LessonRun | null,
): AnswerOption | null =>
  lessonRun?.answerOptions.find(
    (option) => option === pickedAnswer && option.actions === undefined,
  ) ?? null;

type LessonPosition = Pick<LessonFlow, 'lessonRun' | 'triedAnswer'>;
const NO_LESSON: LessonPosition = { lessonRun: null, triedAnswer: null };

/**
 * Finds the scripted lesson run and the answer option that match the given steps. Only prefixes are
 * compared, and acceptors' internal steps are ignored, because switching a disabled Paxos rule back
 * on can cut a run short and remove those steps.
 */
function findLessonPosition(lesson: number, actionsText: string): LessonPosition {
  const { runs } = LESSONS[lesson - 1]!;
  for (const lessonRun of runs) {
    const triedAnswer = lessonRun.answerOptions.find(
      (option) =>
        option.actions !== undefined &&
        runOfAnswer(lessonRun, option).actions.map(serializeRunAction).join(' ') === actionsText,
    );
    if (triedAnswer !== undefined) return { lessonRun, triedAnswer };
    if (lessonRun.fixedActions === actionsText) return { lessonRun, triedAnswer: null };
  }
  const withoutLocalSteps = (text: string): string =>
    `${text} `.replace(/(act|learn.?)~a. /g, '').trimStart();
  return {
    lessonRun:
      runs.find((lessonRun) =>
        withoutLocalSteps(lessonRun.actions).startsWith(withoutLocalSteps(actionsText)),
      ) ?? null,
    triedAnswer: null,
  };
}

function nextActionOf(
  state: PageState,
  { lessonRun, triedAnswer, isAtQuestion }: Omit<LessonFlow, 'next'>,
): NextAction | null {
  const { cursor, lesson, answerCell } = state;
  if (cursor < stepCountOf(state))
    return {
      label: isAtQuestion ? 'See what happens' : 'Step',
      command: { kind: 'move', by: 1 },
      isPausePoint: isAtQuestion,
    };
  if (lesson === null) return isPlayground(state) ? automaticStepOf(currentRun(state)) : null;
  if (lessonRun === null) return goBack('Back to the lesson', openLesson(lesson));
  if (triedAnswer !== null) return actionsAfterAnswer(lesson, lessonRun, triedAnswer)[0];
  return answerCell === null
    ? pauseBefore('Show answer', revealAnswer(lessonRun))
    : actionAfterQuestion(lesson, lessonRun);
}

function automaticStepOf(run: Run): NextAction | null {
  const action = nextAutomaticStep(run);
  return action.kind === 'standstill'
    ? null
    : { label: 'Step', command: { kind: 'take', action }, isPausePoint: false };
}

/** Says why Play and Step have nothing to do at the current step of the Playground. */
export function standstillOf(state: PageState): Standstill | undefined {
  const isAtEnd = isPlayground(state) && state.cursor === stepCountOf(state);
  const step = isAtEnd ? nextAutomaticStep(currentRun(state)) : undefined;
  return step?.kind === 'standstill' ? step : undefined;
}

const pauseBefore = (label: string, command: PageCommand): NextAction => ({
  label,
  command,
  isPausePoint: true,
});

const goBack = (label: string, command: PageCommand): NextAction => ({
  ...pauseBefore(label, command),
  goesBack: true,
});

const revealAnswer = ({ answerCell }: LessonRun): PageCommand => ({ kind: 'reveal', answerCell });

/** Lists the ways on from an answer. The main button offers the first at the end of its run. */
export function actionsAfterAnswer(
  lesson: number,
  lessonRun: LessonRun,
  { isCorrect, actions }: AnswerOption,
): readonly [NextAction, ...NextAction[]] {
  const { questionStep, answerCell, cycle } = lessonRun;
  const openQuestion = openLesson(lesson, lessonRun, questionStep);
  const isScripted = actions === undefined;
  if (!isCorrect) {
    const retry = goBack('Back to the question', openQuestion);
    return isScripted ? [pauseBefore('Show answer', revealAnswer(lessonRun)), retry] : [retry];
  }
  const faultyRunLabel = cycle === undefined ? 'See the faulty run' : 'See the livelock';
  return [
    isScripted
      ? pauseBefore('Show summary', revealAnswer(lessonRun))
      : pauseBefore(faultyRunLabel, { ...openQuestion, answerCell }),
    actionAfterQuestion(lesson, lessonRun),
  ];
}

export const LAST_LESSON_TEXT = 'That was the last lesson. Now break Paxos yourself.';

function actionAfterQuestion(lesson: number, lessonRun: LessonRun): NextAction {
  const { runs } = LESSONS[lesson - 1]!;
  const nextRun = runs[runs.indexOf(lessonRun) + 1];
  if (nextRun !== undefined) return pauseBefore('Next question', openLesson(lesson, nextRun));
  if (lesson < LESSONS.length) return pauseBefore('Next lesson', openLesson(lesson + 1));
  return {
    ...pauseBefore('Try a challenge', openRun(runOfChallenge(CHALLENGE_MUTANT_IDS[0]))),
    hint: LAST_LESSON_TEXT,
  };
}

/**
 * Returns the command that opens the run for an answer option, positioned one step after the
 * question.
 */
export const openAnswer = (
  lesson: number,
  lessonRun: LessonRun,
  answer: AnswerOption,
): PageCommand => ({
  kind: 'open',
  run: runOfAnswer(lessonRun, answer),
  cursor: lessonRun.questionStep + 1,
  pickedAnswer: answer,
  lesson,
  notice: null,
});

/** Returns the command that opens a lesson at the given step. */
export const openLesson = (
  lessonNumber: number,
  lessonRun: LessonRun = LESSONS[lessonNumber - 1]!.runs[0],
  cursor = lessonRun.openingStep ?? 0,
): Extract<PageCommand, { kind: 'open' }> => ({
  kind: 'open',
  run: runOfLesson(lessonRun),
  cursor,
  lesson: lessonNumber,
  notice: null,
});

/** Returns the command that opens a run outside any lesson, by default an empty one. */
export const openRun = (run: Run = { config: DEFAULT_CONFIG, actions: [] }): PageCommand => ({
  kind: 'open',
  run,
  cursor: run.actions.length,
  lesson: null,
  notice: null,
});

/** Lists the answers to all questions of a lesson. Links and history entries hold a position in it. */
export const answersOf = (lesson: number | null): readonly AnswerOption[] =>
  LESSONS[(lesson ?? 0) - 1]?.runs.flatMap(({ answerOptions }) => answerOptions) ?? [];

/** Returns the page state that a URL hash encodes, or null if it encodes none. */
export function stateFromHash(hash: string): PageState | null {
  const state = runStateFromHash(hash);
  if (state === null) return null;
  const fields = new URLSearchParams(hash.replace(/^#/, ''));
  return {
    ...state,
    pickedAnswer: answersOf(state.lesson)[Number(fields.get('answer')) - 1] ?? null,
    answerCell: fields.has('summary') ? (lessonFlowOf(state).lessonRun?.answerCell ?? null) : null,
    notice:
      state.notice ??
      (fields.has('branched') ? 'This link holds one branch of a run, without the others.' : null),
  };
}

function runStateFromHash(hash: string): PageState | null {
  const parsedLink = readLink(hash);
  if (parsedLink !== null)
    return stateFromLink({
      ...parsedLink,
      lesson: LESSONS[(parsedLink.lesson ?? 0) - 1] === undefined ? null : parsedLink.lesson!,
    });
  // A lesson link can also be written by hand in a short form, such as `#lesson=3` or
  // `#lesson=9&at=10&present`.
  const fields = new URLSearchParams(hash.replace(/^#/, ''));
  const [lessonNumber, requestedStep] = [Number(fields.get('lesson')), Number(fields.get('at'))];
  const lesson = LESSONS[lessonNumber - 1];
  if (lesson === undefined) return null;
  const run = runOfLesson(lesson.runs[0]);
  return stateFromLink({
    run,
    cursor: Number.isInteger(requestedStep)
      ? Math.min(run.actions.length, Math.max(0, requestedStep))
      : 0,
    lesson: lessonNumber,
    problem: null,
  });
}

/** Returns the command that opens what a URL hash encodes, or null if it encodes nothing. */
export function openLink(link: string): PageCommand | null {
  const state = stateFromHash(link);
  if (state === null) return null;
  const { cursor, lesson, notice, answerCell, pickedAnswer } = state;
  return {
    kind: 'open',
    run: currentRun(state),
    cursor,
    lesson,
    notice,
    link,
    ...(answerCell && { answerCell }),
    ...(pickedAnswer && { pickedAnswer }),
  };
}

/**
 * Returns the URL hash that encodes the current run, step and answer. Returns null if the page
 * shows a trace, a user's model, or a run that continues from a trace.
 */
export function hashOfState(state: PageState, { lessonRun }: LessonFlow): string | null {
  const { cursor, lesson, trace, answerCell, pickedAnswer } = state;
  const run = currentRun(state);
  if (trace !== null || state.model !== null || run.config.origin !== undefined) return null;
  const isUnmodifiedLesson =
    lesson !== null &&
    lessonRun === LESSONS[lesson - 1]!.runs[0] &&
    JSON.stringify(run) === JSON.stringify(runOfLesson(lessonRun));
  return [
    lesson === null && state.branches.length > 1 && 'branched',
    isUnmodifiedLesson
      ? `lesson=${lesson}${cursor === 0 ? '' : `&at=${cursor}`}`
      : writeLink(run, cursor, lesson ?? undefined),
    answerCell === null
      ? pickedAnswer && `answer=${answersOf(lesson).indexOf(pickedAnswer) + 1}`
      : 'summary',
  ]
    .filter(Boolean)
    .join('&');
}

/**
 * Derives the user's position in a lesson and the next command from the page state. It does not use
 * the DOM.
 */
import { blockedBy } from '../../../model/guard.js';
import { quorumsIntersect } from '../../../model/rules/cluster-rules.js';
import type { LessonRun, Try } from '../lessons/lesson.js';
import { runOfLesson, runOfTry } from '../lessons/lesson.js';
import { CHALLENGES, runOfChallenge } from '../lessons/challenge.js';
import { LESSONS } from '../lessons/lessons.js';
import { writeAct } from '../run/act.js';
import type { Config } from '../run/config.js';
import { DEFAULT_CONFIG, quorumsFor } from '../run/config.js';
import { readLink, writeLink } from '../run/link.js';
import type { Run } from '../run/run.js';
import type { Command, PageState } from './page-state.js';
import { lengthOf, runOf, stateOf } from './page-state.js';

export interface Next {
  readonly label: string;
  readonly command: Command;
  /** True if autoplay and held keys must stop here to give the user time to think. */
  readonly isStop: boolean;
  /** An instruction for the user, if the button label is not enough. */
  readonly hint?: string | undefined;
}

export interface Flow {
  /** The lesson run that the current run equals or is a prefix of. */
  readonly lessonRun: LessonRun | null;
  /** The alternative answer that the user is playing instead of the lesson's own run. */
  readonly attempt: Try | null;
  /** True at the step of an unanswered question, where the table hides its conclusions. */
  readonly isAsking: boolean;
  /** True until the answer is revealed. Future steps and the names of violations are hidden. */
  readonly isHiding: boolean;
  /** True if the user has restored the rule that the lesson violates. */
  readonly isRestored: boolean;
  readonly next: Next | null;
}

/** Returns true if a configuration has a mutant or quorums that do not intersect. */
export const breaksRule = (config: Config): boolean =>
  config.mutants.length > 0 || blockedBy(quorumsIntersect, quorumsFor(config)).length > 0;

export function flowOf(state: PageState): Flow {
  const { cursor, lesson, reveal, trace } = state;
  const run = runOf(state);
  const position =
    lesson === null || trace !== null
      ? NO_LESSON
      : findLessonPosition(lesson, run.acts.map(writeAct).join(' '));
  const { lessonRun } = position;
  // Once the answer is revealed, a run that matches an alternative answer counts as the lesson's
  // run with the rule restored.
  const triedAnswer = reveal === null ? position.attempt : null;
  const isUnanswered = lessonRun !== null && reveal === null;
  const isAtQuestion = isUnanswered && cursor === lessonRun.ask;
  const isRuleRestored =
    lessonRun !== null &&
    triedAnswer === null &&
    !breaksRule(run.config) &&
    breaksRule(runOfLesson(lessonRun).config);
  const flow: Omit<Flow, 'next'> = {
    lessonRun,
    attempt: triedAnswer,
    isAsking: isAtQuestion,
    isHiding: isUnanswered,
    isRestored: isRuleRestored,
  };
  return { ...flow, next: nextActionOf(state, flow) };
}

type LessonPosition = Pick<Flow, 'lessonRun' | 'attempt'>;
const NO_LESSON: LessonPosition = { lessonRun: null, attempt: null };

/**
 * Finds the lesson run and answer that match the given steps. Restoring a rule can truncate a run
 * and remove local steps, so runs match by prefix, ignoring local steps.
 */
function findLessonPosition(lesson: number, actionsText: string): LessonPosition {
  const { runs } = LESSONS[lesson - 1]!;
  for (const lessonRun of runs) {
    const triedAnswer = lessonRun.tries.find(
      (option) =>
        option.acts !== undefined &&
        runOfTry(lessonRun, option).acts.map(writeAct).join(' ') === actionsText,
    );
    if (triedAnswer !== undefined) return { lessonRun, attempt: triedAnswer };
  }
  const withoutLocalSteps = (text: string): string =>
    `${text} `.replace(/(act|learn.?)~a. /g, '').trimStart();
  return {
    lessonRun:
      runs.find((lessonRun) =>
        withoutLocalSteps(lessonRun.acts).startsWith(withoutLocalSteps(actionsText)),
      ) ?? null,
    attempt: null,
  };
}

function nextActionOf(
  state: PageState,
  { lessonRun, attempt: triedAnswer, isAsking: isAtQuestion }: Omit<Flow, 'next'>,
): Next | null {
  const { cursor, lesson, reveal } = state;
  if (cursor < lengthOf(state))
    return {
      label: isAtQuestion ? 'See what happens' : 'Step',
      command:
        isAtQuestion && triedAnswer !== null
          ? openLesson(lesson!, lessonRun!, cursor + 1)
          : { kind: 'move', by: 1 },
      isStop: isAtQuestion,
      hint: isAtQuestion ? 'Pick an answer, or see what happens.' : undefined,
    };
  if (lesson === null) return null;
  if (lessonRun === null)
    return { label: 'Back to the lesson', command: openLesson(lesson), isStop: true };
  if (triedAnswer !== null)
    return {
      label: 'Back to the question',
      command: openLesson(lesson, lessonRun, lessonRun.ask),
      isStop: true,
    };
  if (reveal === null)
    return {
      label: 'The answer',
      command: { kind: 'reveal', reveal: lessonRun.reveal },
      isStop: true,
    };
  return lesson < LESSONS.length
    ? { label: 'Next lesson', command: openLesson(lesson + 1), isStop: true }
    : { label: 'Now you', command: openRun(runOfChallenge(CHALLENGES[0])), isStop: true };
}

/** Returns the command that opens an answer's run at its first step after the question. */
export const tryOut = (lesson: number, lessonRun: LessonRun, answer: Try): Command => ({
  kind: 'open',
  run: runOfTry(lessonRun, answer),
  cursor: lessonRun.ask + 1,
  lesson,
  notice: null,
});

/** Returns the command that opens a lesson at the given step. */
export const openLesson = (
  lessonNumber: number,
  lessonRun: LessonRun = LESSONS[lessonNumber - 1]!.runs[0],
  cursor = 0,
): Command => ({
  kind: 'open',
  run: runOfLesson(lessonRun),
  cursor,
  lesson: lessonNumber,
  notice: null,
});

/** Returns the command that opens a run outside any lesson, by default an empty one. */
export const openRun = (run: Run = { config: DEFAULT_CONFIG, acts: [] }): Command => ({
  kind: 'open',
  run,
  cursor: run.acts.length,
  lesson: null,
  notice: null,
});

/** Returns the page state that a URL hash encodes, or null if it encodes none. */
export function stateOfAddress(hash: string): PageState | null {
  const parsedLink = readLink(hash);
  if (parsedLink !== null)
    return stateOf({
      ...parsedLink,
      lesson: LESSONS[(parsedLink.lesson ?? 0) - 1] === undefined ? null : parsedLink.lesson!,
    });
  // The short form can be written by hand, as in `#lesson=3` or `#lesson=9&at=10&present`.
  const fields = new URLSearchParams(hash.replace(/^#/, ''));
  const [lessonNumber, requestedStep] = [Number(fields.get('lesson')), Number(fields.get('at'))];
  const lesson = LESSONS[lessonNumber - 1];
  if (lesson === undefined) return null;
  const run = runOfLesson(lesson.runs[0]);
  return stateOf({
    run,
    cursor: Number.isInteger(requestedStep)
      ? Math.min(run.acts.length, Math.max(0, requestedStep))
      : 0,
    lesson: lessonNumber,
    problem: null,
  });
}

/**
 * Returns the URL hash for the current step, or null for a trace or a run that continues from one.
 */
export function linkOf(state: PageState, { lessonRun }: Flow): string | null {
  const { cursor, lesson, trace } = state;
  const run = runOf(state);
  if (trace !== null || run.config.origin !== undefined) return null;
  const isUnmodifiedLesson =
    lesson !== null &&
    lessonRun === LESSONS[lesson - 1]!.runs[0] &&
    JSON.stringify(run) === JSON.stringify(runOfLesson(lessonRun));
  return isUnmodifiedLesson
    ? `lesson=${lesson}${cursor === 0 ? '' : `&at=${cursor}`}`
    : writeLink(run, cursor, lesson ?? undefined);
}

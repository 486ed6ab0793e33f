/** Where the page stands in a lesson, and the one way forward from there. No DOM. */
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
  /** There is something to think about first. */
  readonly isStop: boolean;
  /** What to do now, where the button alone does not say it. */
  readonly hint?: string | undefined;
}

export interface Flow {
  /** The run of the lesson that is on the page, or the beginning of it. */
  readonly lessonRun: LessonRun | null;
  /** An answer that is tried, in place of what happens in the lesson. */
  readonly attempt: Try | null;
  /** This is the step with the question, and it is open: what the table concludes would answer it. */
  readonly isAsking: boolean;
  /** The steps to come, and the names of what breaks, are kept back. */
  readonly isHiding: boolean;
  /** The rule that the lesson breaks was put back. */
  readonly isRestored: boolean;
  readonly next: Next | null;
}

/** Of the cluster, whatever is done in it. */
export const breaksRule = (config: Config): boolean =>
  config.mutants.length > 0 || blockedBy(quorumsIntersect, quorumsFor(config)).length > 0;

export function flowOf(state: PageState): Flow {
  const { cursor, lesson, reveal, trace } = state;
  const run = runOf(state);
  const place =
    lesson === null || trace !== null
      ? NO_LESSON
      : placeIn(lesson, run.acts.map(writeAct).join(' '));
  const { lessonRun } = place;
  // After the answer the same run can be that of the lesson, with the rule kept.
  const attempt = reveal === null ? place.attempt : null;
  const isOpen = lessonRun !== null && reveal === null;
  const isAsking = isOpen && cursor === lessonRun.ask;
  const isRestored =
    lessonRun !== null &&
    attempt === null &&
    !breaksRule(run.config) &&
    breaksRule(runOfLesson(lessonRun).config);
  const flow = { lessonRun, attempt, isAsking, isHiding: isOpen, isRestored };
  return { ...flow, next: nextOf(state, flow) };
}

type Place = Pick<Flow, 'lessonRun' | 'attempt'>;
const NO_LESSON: Place = { lessonRun: null, attempt: null };

/** Of a run that was cut short by a rule that is kept again, the beginning tells; what acceptors did by themselves may be missing in it. */
function placeIn(lesson: number, acts: string): Place {
  const { runs } = LESSONS[lesson - 1]!;
  for (const lessonRun of runs) {
    const attempt = lessonRun.tries.find(
      (one) =>
        one.acts !== undefined && runOfTry(lessonRun, one).acts.map(writeAct).join(' ') === acts,
    );
    if (attempt !== undefined) return { lessonRun, attempt };
  }
  const bare = (text: string): string => `${text} `.replace(/(act|learn.?)~a. /g, '').trimStart();
  return {
    lessonRun: runs.find((one) => bare(one.acts).startsWith(bare(acts))) ?? null,
    attempt: null,
  };
}

function nextOf(
  state: PageState,
  { lessonRun, attempt, isAsking }: Omit<Flow, 'next'>,
): Next | null {
  const { cursor, lesson, reveal } = state;
  if (cursor < lengthOf(state))
    return {
      label: isAsking ? 'See what happens' : 'Step',
      command:
        isAsking && attempt !== null
          ? openLesson(lesson!, lessonRun!, cursor + 1)
          : { kind: 'move', by: 1 },
      isStop: isAsking,
      hint: isAsking ? 'Pick an answer, or see what happens.' : undefined,
    };
  if (lesson === null) return null;
  if (lessonRun === null)
    return { label: 'Back to the lesson', command: openLesson(lesson), isStop: true };
  if (attempt !== null)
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

/** What comes of an answer to the question: the first step of it is taken. */
export const tryOut = (lesson: number, one: LessonRun, answer: Try): Command => ({
  kind: 'open',
  run: runOfTry(one, answer),
  cursor: one.ask + 1,
  lesson,
  notice: null,
});

/** The lesson, at its start or at this step. */
export const openLesson = (
  number: number,
  one: LessonRun = LESSONS[number - 1]!.runs[0],
  cursor = 0,
): Command => ({ kind: 'open', run: runOfLesson(one), cursor, lesson: number, notice: null });

/** A run of one's own; without one the first that there is. */
export const openRun = (run: Run = { config: DEFAULT_CONFIG, acts: [] }): Command => ({
  kind: 'open',
  run,
  cursor: run.acts.length,
  lesson: null,
  notice: null,
});

/** The state that the address asks for; null if it asks for none. */
export function stateOfAddress(hash: string): PageState | null {
  const linked = readLink(hash);
  if (linked !== null)
    return stateOf({
      ...linked,
      lesson: LESSONS[(linked.lesson ?? 0) - 1] === undefined ? null : linked.lesson!,
    });
  // Short enough to be written by hand: `#lesson=3`, `#lesson=9&at=10&present`.
  const fields = new URLSearchParams(hash.replace(/^#/, ''));
  const [number, at] = [Number(fields.get('lesson')), Number(fields.get('at'))];
  const lesson = LESSONS[number - 1];
  if (lesson === undefined) return null;
  const run = runOfLesson(lesson.runs[0]);
  return stateOf({
    run,
    cursor: Number.isInteger(at) ? Math.min(run.acts.length, Math.max(0, at)) : 0,
    lesson: number,
    problem: null,
  });
}

/** What leads back to this step of this run; null for a trace, and for what goes on from one. */
export function linkOf(state: PageState, { lessonRun }: Flow): string | null {
  const { cursor, lesson, trace } = state;
  const run = runOf(state);
  if (trace !== null || run.config.origin !== undefined) return null;
  const isWhole =
    lesson !== null &&
    lessonRun === LESSONS[lesson - 1]!.runs[0] &&
    JSON.stringify(run) === JSON.stringify(runOfLesson(lessonRun));
  return isWhole
    ? `lesson=${lesson}${cursor === 0 ? '' : `&at=${cursor}`}`
    : writeLink(run, cursor, lesson ?? undefined);
}

/** Defines a lesson: one or more scripted runs, with a question and its answer. */
import type { RunAction } from '../run/run-action.js';
import { parseRunAction } from '../run/run-action.js';
import type { ClusterConfig } from '../run/config.js';
import { DEFAULT_CONFIG, normalizeConfig } from '../run/config.js';
import type { Run } from '../run/run.js';

/** The ballot table cell that shows a lesson's answer, and the step at which it does. */
export interface AnswerCell {
  readonly step: number;
  readonly acceptor: number;
  readonly ballot: number;
}

/** A possible answer to a lesson's question, whose consequences the user can play through. */
export interface AnswerOption {
  /** The label of the answer's button. */
  readonly label: string;
  /**
   * The steps that follow the question for this answer, played without mutants. It is omitted for
   * the answer that the lesson's own run follows.
   */
  readonly actions?: string;
  /** The explanation shown after the last step of this answer. */
  readonly explanation?: string;
}

export interface LessonRun {
  /** The button label of this run, shown if the lesson has several. */
  readonly label: string;
  readonly config: Partial<ClusterConfig>;
  /** The run's steps in link notation, separated by spaces. */
  readonly actions: string;
  /**
   * The number of steps after which the question is asked. Later steps stay hidden until the user
   * reaches them.
   */
  readonly questionStep: number;
  readonly answerOptions: readonly AnswerOption[];
  readonly answerCell: AnswerCell;
  /** `introduction`, `question` and `answer` override the lesson's texts for this run. */
  readonly introduction?: string;
  readonly question?: string;
  readonly answer?: string;
  /**
   * Two steps whose states are equal up to ballot renaming, so that the steps between them can
   * repeat forever.
   */
  readonly cycle?: readonly [from: number, to: number];
}

export interface Lesson {
  readonly title: string;
  /** Introduces the situation without revealing the answer. */
  readonly introduction: string;
  /** The question that the user considers before the answer is shown. */
  readonly question: string;
  readonly answer: string;
  /** The section of "Paxos Made Simple" (Lamport 2001) that states the rule, with a paraphrase. */
  readonly source: { readonly section: string; readonly text: string };
  readonly runs: readonly [LessonRun, ...LessonRun[]];
}

export const runOfLesson = ({ config, actions }: LessonRun): Run => ({
  config: normalizeConfig({ ...DEFAULT_CONFIG, ...config }),
  actions: actions.split(' ').map((text): RunAction => parseRunAction(text)!),
});

/** Returns the lesson's run up to the question, followed by the steps of the given answer. */
export function runOfAnswer(lessonRun: LessonRun, { actions }: AnswerOption): Run {
  const run = runOfLesson(lessonRun);
  if (actions === undefined) return run;
  return {
    config: { ...run.config, mutants: [] },
    actions: [
      ...run.actions.slice(0, lessonRun.questionStep),
      ...actions.split(' ').map((text): RunAction => parseRunAction(text)!),
    ],
  };
}

/** Defines a lesson: one or more scripted runs, with a question and its answer. */
import type { Act } from '../run/act.js';
import { readAct } from '../run/act.js';
import type { Config } from '../run/config.js';
import { DEFAULT_CONFIG, withinLimits } from '../run/config.js';
import type { Run } from '../run/run.js';

/** The ballot table cell that shows a lesson's answer, and the step at which it does. */
export interface Reveal {
  readonly step: number;
  readonly acceptor: number;
  readonly ballot: number;
}

/** A possible answer to a lesson's question, whose consequences the user can play through. */
export interface Try {
  /** The label of the answer's button. */
  readonly says: string;
  /**
   * The steps that follow the question for this answer, played without mutants. It is omitted for
   * the answer that the lesson's own run follows.
   */
  readonly acts?: string;
  /** The explanation shown after the last step of this answer. */
  readonly comes?: string;
}

export interface LessonRun {
  /** The button label of this run, shown if the lesson has several. */
  readonly label: string;
  readonly config: Partial<Config>;
  /** The run's steps in link notation, separated by spaces. */
  readonly acts: string;
  /**
   * The number of steps after which the question is asked. Later steps stay hidden until the user
   * reaches them.
   */
  readonly ask: number;
  readonly tries: readonly Try[];
  readonly reveal: Reveal;
  /** `introduction`, `question` and `answer` override the lesson's texts for this run. */
  readonly scene?: string;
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
  readonly scene: string;
  /** The question that the user considers before the answer is shown. */
  readonly question: string;
  readonly answer: string;
  /** The section of "Paxos Made Simple" (Lamport 2001) that states the rule, with a paraphrase. */
  readonly source: { readonly section: string; readonly text: string };
  readonly runs: readonly [LessonRun, ...LessonRun[]];
}

export const runOfLesson = ({ config, acts }: LessonRun): Run => ({
  config: withinLimits({ ...DEFAULT_CONFIG, ...config }),
  acts: acts.split(' ').map((text): Act => readAct(text)!),
});

/** Returns the lesson's run up to the question, followed by the steps of the given answer. */
export function runOfTry(lessonRun: LessonRun, { acts }: Try): Run {
  const run = runOfLesson(lessonRun);
  if (acts === undefined) return run;
  return {
    config: { ...run.config, mutants: [] },
    acts: [
      ...run.acts.slice(0, lessonRun.ask),
      ...acts.split(' ').map((text): Act => readAct(text)!),
    ],
  };
}

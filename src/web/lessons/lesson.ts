/** Defines a lesson: one or more scripted runs, with a question and its answer. */

import { type ClusterConfig, DEFAULT_CONFIG, normalizeConfig } from '../run/config.js';
import { type Delivery, type RunAction, parseRunAction } from '../run/run-action.js';
import type { Run } from '../run/run.js';

/**
 * The cell of the ballot table that illustrates a lesson's answer, and the step of the run at which
 * the cell is highlighted.
 */
export interface AnswerCell {
  readonly step: number;
  readonly acceptor: number;
  readonly ballot: number;
}

/**
 * One possible answer to a lesson's question. The user can pick it and step through the resulting
 * run.
 */
export interface AnswerOption {
  /** The label of the answer's button. */
  readonly label: string;
  readonly isCorrect: boolean;
  /**
   * The steps that run after the question if the user picks this answer, with all protocol rules
   * enabled. The field is omitted if the lesson's scripted run already shows the result of this
   * answer.
   */
  readonly actions?: string;
  /** Why the answer is right or wrong. It is shown at every step of the answer's run. */
  readonly explanation: string;
}

export interface LessonRun {
  /**
   * The label of the button that selects this run. The button appears only if the lesson has
   * several runs.
   */
  readonly label: string;
  readonly config: Partial<ClusterConfig>;
  /** The ID of the legitimate variant that fixes the run's bug, if the reference nodes will not do. */
  readonly safeVariant?: string;
  /** All steps of the repaired run, if no answer shows it because the quorums are the bug. */
  readonly fixedActions?: string;
  /**
   * The run's steps, separated by spaces, in the compact notation that URLs use (for example
   * `prepare1 prepare1~a1`).
   */
  readonly actions: string;
  /** The step at which the run opens, if it continues the lesson's previous run. */
  readonly openingStep?: number;
  /**
   * The number of steps after which the question is asked. Later steps stay hidden until the user
   * reaches them.
   */
  readonly questionStep: number;
  /** The delivery of the waiting request that the question names, such as `accept1x~a1`. */
  readonly namedRequest?: string;
  /** Set if the question says what is chosen. Otherwise the page does not, until the answer. */
  readonly statesChoice?: true;
  readonly answerOptions: readonly AnswerOption[];
  readonly answerCell: AnswerCell;
  /**
   * Set if the ballot table would give away the answer. The table then conceals the answer cell
   * until the user moves past the question.
   */
  readonly concealsAnswerCell?: true;
  /** Set if the promise of that cell's acceptor would give away the answer too. */
  readonly concealsPromise?: true;
  /**
   * An introduction that replaces the lesson's default introduction for this run. The `question`
   * and `answer` fields override the lesson's defaults in the same way.
   */
  readonly introduction?: string;
  readonly question?: string;
  readonly answer?: string;
  /**
   * The step numbers at which a livelock cycle starts and ends. The two states differ only in their
   * ballot numbers, so the cycle can repeat forever.
   */
  readonly cycle?: readonly [from: number, to: number];
  /** Set if the answer is one link of a proof. Its invariant replaces the lesson's. */
  readonly proofLink?: ProofLink;
}

export interface ProofLink {
  readonly invariant: TaughtInvariant;
  /** What the invariant adds to the proof. It stays on the screen during the later questions. */
  readonly claim: string;
  readonly brokenInLesson: number;
}

/** The names of the model's invariants that lessons teach. */
type TaughtInvariant =
  | 'Agreement'
  | 'DecidedIsChosen'
  | 'FreshBallotDecides'
  | 'NoLostUpdate'
  | 'OneValuePerBallot'
  | 'PromiseKept'
  | 'PromiseReportsHighestVote'
  | 'QuorumsIntersect'
  | 'ReadIsChosen'
  | 'SafeAt';

/** A client's request, which the leader of the ballot serves. */
export interface ClientRequest {
  readonly client: string;
  readonly kind: 'update' | 'read' | 'pay';
  readonly ballot: number;
}

export interface Lesson {
  /** The index of the slot whose first chosen value r2 does not learn, whatever the answer. */
  readonly missedSlot?: number;
  /** The headline, which must fit on one line of a phone. */
  readonly title: string;
  /** The invariant that the lesson teaches. The page shows it with the answer. */
  readonly invariant: TaughtInvariant;
  /** The text that introduces the lesson's scenario without revealing the answer. */
  readonly introduction: string;
  /** The question. It replaces the introduction on the screen, so it must state its premises. */
  readonly question: string;
  readonly answer: string;
  /** The section of "Paxos Made Simple" (Lamport 2001) that states the rule, with a paraphrase. */
  readonly source: { readonly section: string; readonly text: string };
  /** Set if the vote that chooses a value stays on its way to the leader until the summary. */
  readonly delaysLearning?: true;
  readonly requests?: readonly ClientRequest[];
  readonly runs: readonly [LessonRun, ...LessonRun[]];
}

const parseActions = (actions: string): RunAction[] =>
  actions.split(' ').map((text) => parseRunAction(text)!);

export const namedRequestOf = ({ namedRequest }: LessonRun): Delivery | undefined =>
  namedRequest === undefined ? undefined : (parseRunAction(namedRequest) as Delivery);

export const runOfLesson = ({ config, actions }: LessonRun): Run => ({
  config: normalizeConfig({ ...DEFAULT_CONFIG, ...config }),
  actions: parseActions(actions),
});

const mutantsAfterFix = ({ safeVariant }: LessonRun): string[] =>
  safeVariant === undefined ? [] : [safeVariant];

/** Returns the lesson's run up to the question, followed by the steps of the given answer. */
export function runOfAnswer(lessonRun: LessonRun, { actions }: AnswerOption): Run {
  const run = runOfLesson(lessonRun);
  if (actions === undefined) return run;
  return {
    config: { ...run.config, mutants: mutantsAfterFix(lessonRun) },
    actions: [...run.actions.slice(0, lessonRun.questionStep), ...parseActions(actions)],
  };
}

/** Returns the run of correct nodes and majority quorums that takes the place of a faulty run. */
export function runAfterFix(lessonRun: LessonRun): Run {
  const { config, fixedActions, answerOptions } = lessonRun;
  if (fixedActions !== undefined)
    return runOfLesson({
      ...lessonRun,
      config: { ...config, quorums: 'majority' },
      actions: fixedActions,
    });
  const alternatives = answerOptions.filter(({ actions }) => actions !== undefined);
  return runOfAnswer(
    lessonRun,
    alternatives.find(({ isCorrect }) => isCorrect) ?? alternatives[0]!,
  );
}

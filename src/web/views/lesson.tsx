/** The lesson panel, which shows the introduction, the question and the answer in turn. */

import { type LessonRun, type AnswerOption, runAfterFix } from '../lessons/lesson.js';
import { LESSONS } from '../lessons/lessons.js';
import {
  type LessonFlow,
  LAST_LESSON_TEXT,
  actionsAfterAnswer,
  isFaultyConfig,
  openLesson,
  openAnswer,
} from './flow.js';
import { type PageCommand, type PageState, currentRun } from './page-state.js';
import { useVerdictInView } from './verdict.js';

interface LessonProps {
  readonly state: PageState;
  readonly lessonNumber: number;
  readonly flow: LessonFlow;
  readonly dispatch: (command: PageCommand) => void;
}

/** Keeps the keyboard focus on the page when the pressed button is about to disappear. */
const focusMainButton = (): void => document.querySelector<HTMLElement>('.controls .main')?.focus();

export function LessonView({ state, lessonNumber, flow, dispatch }: LessonProps) {
  const { furthestStep, answerCell } = state;
  const { title, runs, source } = LESSONS[lessonNumber - 1]!;
  const { lessonRun, triedAnswer } = flow;
  const hasReachedQuestion = lessonRun !== null && furthestStep >= lessonRun.questionStep;
  // A user who steps back to the question sees it again, and may pick another answer.
  const judgedAnswer =
    lessonRun !== null && state.cursor > lessonRun.questionStep ? triedAnswer : null;
  const proofLink =
    answerCell !== null || judgedAnswer?.isCorrect ? lessonRun?.proofLink : undefined;
  const verdictElement = useVerdictInView(judgedAnswer);
  const isLastQuestion = lessonNumber === LESSONS.length && lessonRun === runs.at(-1);
  return (
    <section class={answerCell === null ? 'task' : 'task answered'} aria-labelledby="lesson-title">
      <h1 id="lesson-title">{title}</h1>
      {runs.length > 1 && (
        <div class="views" role="group" aria-label="Questions">
          {runs.map((candidateRun) => (
            <button
              type="button"
              key={candidateRun.label}
              aria-pressed={candidateRun === lessonRun}
              onClick={() => dispatch(openLesson(lessonNumber, candidateRun))}
            >
              {candidateRun.label}
            </button>
          ))}
        </div>
      )}
      <div class="words" aria-live="polite">
        <LessonText state={state} lessonNumber={lessonNumber} flow={flow} />
      </div>
      {(flow.isAtQuestion || judgedAnswer !== null) && (
        <AnswerButtons
          lessonNumber={lessonNumber}
          run={lessonRun!}
          picked={judgedAnswer}
          dispatch={dispatch}
        />
      )}
      <div aria-live="polite" ref={verdictElement}>
        {judgedAnswer !== null && (
          <Feedback answer={judgedAnswer} isLastQuestion={isLastQuestion} />
        )}
      </div>
      {proofLink && (
        <p class="proof-link">
          <CounterexampleLink
            lessonNumber={proofLink.brokenInLesson}
            invariant={proofLink.invariant}
            dispatch={dispatch}
          />
        </p>
      )}
      {answerCell !== null && (
        <details class="source">
          <summary>In the paper</summary>
          Paxos Made Simple, section {source.section} (paraphrased): {source.text}
        </details>
      )}
      <div class="runs">
        {judgedAnswer !== null ? (
          actionsAfterAnswer(lessonNumber, lessonRun!, judgedAnswer).map(({ label, command }) => (
            <button
              type="button"
              key={label}
              onClick={() => {
                focusMainButton();
                dispatch(command);
              }}
            >
              {label}
            </button>
          ))
        ) : lessonRun === null || flow.isRuleRestored ? (
          <button
            type="button"
            onClick={() => dispatch(openLesson(lessonNumber, lessonRun ?? runs[0]))}
          >
            Back to the lesson
          </button>
        ) : answerCell !== null ? (
          <AnswerFollowUpButtons state={state} run={lessonRun} dispatch={dispatch} />
        ) : (
          hasReachedQuestion &&
          triedAnswer === null && (
            <button
              type="button"
              class="link"
              onClick={() => dispatch({ kind: 'reveal', answerCell: lessonRun.answerCell })}
            >
              Show answer
            </button>
          )
        )}
      </div>
    </section>
  );
}

/** Opens the lesson in which an invariant fails. The browser's Back button returns to the answer. */
function CounterexampleLink({
  lessonNumber,
  invariant,
  dispatch,
}: Pick<LessonProps, 'lessonNumber' | 'dispatch'> & {
  readonly invariant: string;
}) {
  const open = (event: MouseEvent): void => {
    // Following the link itself would end presentation mode.
    event.preventDefault();
    focusMainButton();
    dispatch(openLesson(lessonNumber));
  };
  return (
    <a href={`#lesson=${lessonNumber}`} onClick={open}>
      Lesson {lessonNumber} breaks {invariant}.
    </a>
  );
}

const Feedback = ({
  answer: { isCorrect, explanation },
  isLastQuestion,
}: {
  readonly answer: AnswerOption;
  readonly isLastQuestion: boolean;
}) => (
  <p class="feedback">
    <strong class={isCorrect ? 'good-text' : 'bad-text'}>
      {isCorrect ? '✓ Correct.' : '✗ Not quite.'}
    </strong>{' '}
    {explanation}
    {isCorrect && isLastQuestion && <strong> {LAST_LESSON_TEXT}</strong>}
  </p>
);

function LessonText({
  state,
  lessonNumber,
  flow: { lessonRun, isRuleRestored },
}: Pick<LessonProps, 'state' | 'lessonNumber' | 'flow'>) {
  const { cursor, answerCell, notice } = state;
  const lesson = LESSONS[lessonNumber - 1]!;
  if (lessonRun === null)
    return (
      <p>You have left the lesson's run. Click a node or a message, or go back to the lesson.</p>
    );
  if (isRuleRestored)
    return (
      <p>
        {notice ??
          'The bug is fixed, and this is the repaired run. Step back to see what has changed.'}
      </p>
    );
  if (answerCell === null && cursor < lessonRun.questionStep)
    return <p>{lessonRun.introduction ?? lesson.introduction}</p>;
  return (
    <>
      <p class="question">{lessonRun.question ?? lesson.question}</p>
      {answerCell !== null && <p class="told-answer">{lessonRun.answer ?? lesson.answer}</p>}
    </>
  );
}

/**
 * Renders the buttons shown after a lesson's answer. They repeat a livelock cycle, jump to the step
 * that illustrates the answer, or open the run with its bug fixed.
 */
function AnswerFollowUpButtons({
  state,
  run,
  dispatch,
}: {
  readonly state: PageState;
  readonly run: LessonRun;
  readonly dispatch: (command: PageCommand) => void;
}) {
  const { answerCell, cycle } = run;
  const fixBug = (): void => {
    const fixed = runAfterFix(run);
    focusMainButton();
    dispatch({ ...openLesson(state.lesson!, run, fixed.actions.length), run: fixed, answerCell });
  };
  return (
    <>
      {state.cursor === cycle?.[1] && (
        <button type="button" onClick={() => dispatch({ kind: 'go', to: cycle[0] })}>
          Repeat the cycle
        </button>
      )}
      {state.cursor !== answerCell.step && (
        <button type="button" onClick={() => dispatch({ kind: 'go', to: answerCell.step })}>
          See step {answerCell.step}
        </button>
      )}
      {isFaultyConfig(currentRun(state).config) && (
        <button type="button" onClick={fixBug}>
          Fix the bug
        </button>
      )}
    </>
  );
}

interface AnswerButtonsProps {
  readonly lessonNumber: number;
  readonly run: LessonRun;
  readonly picked: AnswerOption | null;
  readonly dispatch: (command: PageCommand) => void;
}

/**
 * Renders one button for each answer to a lesson's question. Clicking a button opens the run that
 * results from that answer.
 */
function AnswerButtons({ lessonNumber, run, picked, dispatch }: AnswerButtonsProps) {
  const chooseAnswer = (answer: AnswerOption): void => {
    focusMainButton();
    dispatch(openAnswer(lessonNumber, run, answer));
  };
  return (
    <div class="answers" role="group" aria-label="Possible answers">
      {run.answerOptions.map((answer, index) => (
        <button
          type="button"
          key={answer.label}
          class={answer !== picked ? '' : answer.isCorrect ? 'correct' : 'wrong'}
          aria-pressed={answer === picked}
          aria-keyshortcuts={String(index + 1)}
          onClick={() => chooseAnswer(answer)}
        >
          {answer.label}
        </button>
      ))}
    </div>
  );
}

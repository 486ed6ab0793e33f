/** The lesson panel, which shows the introduction, the question and the answer in turn. */
import type { LessonRun, Try } from '../lessons/lesson.js';
import { LESSONS } from '../lessons/lessons.js';
import type { Flow } from './flow.js';
import { breaksRule, openLesson, tryOut } from './flow.js';
import type { Command, PageState } from './page-state.js';
import { lengthOf, runOf } from './page-state.js';

const PAXOS_INTRODUCTION =
  'Paxos lets a group of computers agree on one value, and never on two, though messages get lost and computers crash.';

interface LessonProps {
  readonly state: PageState;
  readonly number: number;
  readonly flow: Flow;
  readonly dispatch: (command: Command) => void;
}

export function LessonView({ state, number, flow, dispatch }: LessonProps) {
  const { seen, reveal } = state;
  const { title, runs } = LESSONS[number - 1]!;
  const { lessonRun, attempt } = flow;
  const hasReachedQuestion = lessonRun !== null && seen >= lessonRun.ask;
  return (
    <section
      class={`ask${reveal !== null ? ' answered' : hasReachedQuestion ? ' asked' : ''}`}
      aria-labelledby="lesson-title"
    >
      <h1 id="lesson-title">
        <span class="dim">{number}</span> {title}
      </h1>
      <div class="words" aria-live="polite">
        <LessonText state={state} number={number} flow={flow} />
      </div>
      <div class="runs">
        {runs.length > 1 &&
          runs.map((candidateRun) => (
            <button
              type="button"
              key={candidateRun.label}
              aria-pressed={candidateRun === lessonRun}
              onClick={() => dispatch(openLesson(number, candidateRun))}
            >
              {candidateRun.label}
            </button>
          ))}
        {attempt !== null ? (
          <button
            type="button"
            onClick={() => dispatch(openLesson(number, lessonRun!, lessonRun!.ask))}
          >
            Back to the question
          </button>
        ) : lessonRun === null || flow.isRestored ? (
          <button type="button" onClick={() => dispatch(openLesson(number, lessonRun ?? runs[0]))}>
            Back to the lesson
          </button>
        ) : reveal !== null ? (
          <AnswerFollowUpButtons state={state} run={lessonRun} dispatch={dispatch} />
        ) : (
          hasReachedQuestion && (
            <button
              type="button"
              class="wide"
              onClick={() => dispatch({ kind: 'reveal', reveal: lessonRun.reveal })}
            >
              The answer
            </button>
          )
        )}
      </div>
    </section>
  );
}

function LessonText({
  state,
  number,
  flow: { lessonRun, attempt, isRestored },
}: Pick<LessonProps, 'state' | 'number' | 'flow'>) {
  const { cursor, seen, reveal, notice } = state;
  const lesson = LESSONS[number - 1]!;
  if (lessonRun === null)
    return <p>This run is your own now: pick what happens next, or go back to the lesson.</p>;
  if (attempt !== null)
    return (
      <p>
        {cursor < lengthOf(state)
          ? `You say: ${attempt.says}. Step on: what comes of it?`
          : attempt.comes}
      </p>
    );
  if (isRestored)
    return (
      <p>{notice ?? 'The rule is back, for the same messages. Step on: where does it end now?'}</p>
    );
  if (reveal !== null) return <p class="told-answer">{lessonRun.answer ?? lesson.answer}</p>;
  const texts = [
    ...(number === 1 ? [PAXOS_INTRODUCTION] : []),
    lessonRun.scene ?? lesson.scene,
    lessonRun.question ?? lesson.question,
  ];
  const visibleIndex =
    seen >= lessonRun.ask ? texts.length - 1 : cursor === 0 ? 0 : texts.length - 2;
  // All texts are rendered and only one is visible, so the layout does not shift when the text
  // changes.
  return (
    <>
      {texts.map((text, index) => (
        <p
          key={index}
          class={index === texts.length - 1 ? 'question' : ''}
          style={{ visibility: index === visibleIndex ? 'visible' : 'hidden' }}
        >
          {text}
        </p>
      ))}
    </>
  );
}

/**
 * Renders the buttons shown after the answer: repeat the cycle, jump to the answer's step, and
 * restore the rule.
 */
function AnswerFollowUpButtons({
  state,
  run: { reveal, cycle },
  dispatch,
}: {
  readonly state: PageState;
  readonly run: LessonRun;
  readonly dispatch: (command: Command) => void;
}) {
  const { config } = runOf(state);
  const isFaulty = breaksRule(config);
  const correctConfig = {
    ...config,
    ...(config.mutants.length > 0 ? { mutants: [] } : { quorums: 'majority' as const }),
  };
  return (
    <>
      {state.cursor === cycle?.[1] && (
        <button type="button" onClick={() => dispatch({ kind: 'go', to: cycle[0] })}>
          Round again
        </button>
      )}
      {state.cursor !== reveal.step && (
        <button type="button" onClick={() => dispatch({ kind: 'go', to: reveal.step })}>
          See step {reveal.step}
        </button>
      )}
      {isFaulty && (
        <button
          type="button"
          onClick={() => dispatch({ kind: 'configure', config: correctConfig })}
        >
          Put the rule back
        </button>
      )}
    </>
  );
}

interface AnswerButtonsProps {
  readonly number: number;
  readonly run: LessonRun;
  readonly dispatch: (command: Command) => void;
}

/** Renders the answer buttons, each of which plays that answer's consequences. */
export function Answers({ number, run, dispatch }: AnswerButtonsProps) {
  const chooseAnswer = (answer: Try): void => {
    // The answer buttons are about to disappear, so move the keyboard focus to the main button.
    document.querySelector<HTMLElement>('.controls .main')?.focus();
    dispatch(tryOut(number, run, answer));
  };
  return (
    <div class="verdict answers" role="group" aria-label="What do you say?">
      {run.tries.map((answer, index) => (
        <button
          type="button"
          key={answer.says}
          aria-keyshortcuts={String(index + 1)}
          onClick={() => chooseAnswer(answer)}
        >
          <kbd class="wide">{index + 1}</kbd> {answer.says}
        </button>
      ))}
    </div>
  );
}

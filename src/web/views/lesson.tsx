/** The words of a lesson: what is going on, then the question, then the answer, all in the same place. */
import type { LessonRun, Try } from '../lessons/lesson.js';
import { LESSONS } from '../lessons/lessons.js';
import type { Flow } from './flow.js';
import { breaksRule, openLesson, tryOut } from './flow.js';
import type { Command, PageState } from './page-state.js';
import { lengthOf, runOf } from './page-state.js';

const PURPOSE =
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
  const isAsked = lessonRun !== null && seen >= lessonRun.ask;
  return (
    <section
      class={`ask${reveal !== null ? ' answered' : isAsked ? ' asked' : ''}`}
      aria-labelledby="lesson-title"
    >
      <h1 id="lesson-title">
        <span class="dim">{number}</span> {title}
      </h1>
      <div class="words" aria-live="polite">
        <Words state={state} number={number} flow={flow} />
      </div>
      <div class="runs">
        {runs.length > 1 &&
          runs.map((one) => (
            <button
              type="button"
              key={one.label}
              aria-pressed={one === lessonRun}
              onClick={() => dispatch(openLesson(number, one))}
            >
              {one.label}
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
          <AfterAnswer state={state} run={lessonRun} dispatch={dispatch} />
        ) : (
          isAsked && (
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

function Words({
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
    ...(number === 1 ? [PURPOSE] : []),
    lessonRun.scene ?? lesson.scene,
    lessonRun.question ?? lesson.question,
  ];
  const told = seen >= lessonRun.ask ? texts.length - 1 : cursor === 0 ? 0 : texts.length - 2;
  // All take their place, so that nothing moves when one follows another.
  return (
    <>
      {texts.map((text, at) => (
        <p
          key={at}
          class={at === texts.length - 1 ? 'question' : ''}
          style={{ visibility: at === told ? 'visible' : 'hidden' }}
        >
          {text}
        </p>
      ))}
    </>
  );
}

/** To where the answer can be seen, and to the same messages with the rule kept. */
function AfterAnswer({
  state,
  run: { reveal, cycle },
  dispatch,
}: {
  readonly state: PageState;
  readonly run: LessonRun;
  readonly dispatch: (command: Command) => void;
}) {
  const { config } = runOf(state);
  const isBroken = breaksRule(config);
  const restored = {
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
      {isBroken && (
        <button type="button" onClick={() => dispatch({ kind: 'configure', config: restored })}>
          Put the rule back
        </button>
      )}
    </>
  );
}

interface AnswersProps {
  readonly number: number;
  readonly run: LessonRun;
  readonly dispatch: (command: Command) => void;
}

/** What one can say to the question, to see what comes of it before it is explained. */
export function Answers({ number, run, dispatch }: AnswersProps) {
  const say = (answer: Try): void => {
    // The buttons go: who came here by keyboard goes on with the large one.
    document.querySelector<HTMLElement>('.controls .main')?.focus();
    dispatch(tryOut(number, run, answer));
  };
  return (
    <div class="verdict answers" role="group" aria-label="What do you say?">
      {run.tries.map((answer, at) => (
        <button
          type="button"
          key={answer.says}
          aria-keyshortcuts={String(at + 1)}
          onClick={() => say(answer)}
        >
          <kbd class="wide">{at + 1}</kbd> {answer.says}
        </button>
      ))}
    </div>
  );
}

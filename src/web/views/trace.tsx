/**
 * The main screen for a loaded trace: its verdict, its first violation and safety impact, and its
 * events step by step.
 */
import type { ComponentChildren } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { plural } from '../../base/base.js';
import { statementOf } from '../../report/check/check.js';
import { linesOf } from '../../report/check/neighbours.js';
import type { Playing } from './controls.js';
import { Controls } from './controls.js';
import { Drawer } from './drawer.js';
import type { Next } from './flow.js';
import { NO_FOCUS, focusOf, momentAt } from '../playback/focus.js';
import { runOfCost } from '../run/origin.js';
import type { Command } from './page-state.js';
import { ReportView } from './report.js';
import { Scene } from './scene.js';
import { ShareView } from './share.js';
import { tableOf } from '../playback/table.js';
import type { LoadedTrace } from '../playback/trace-file.js';
import type { TraceStory } from '../playback/trace.js';
import { titleOfLine } from '../playback/trace.js';

interface TracePageProps {
  readonly trace: LoadedTrace;
  readonly cursor: number;
  readonly dispatch: (command: Command) => void;
  readonly step: Playing;
  readonly next: Next | null;
  /** The panel for opening other log files. */
  readonly children: ComponentChildren;
}

const CSS_CLASS_BY_VERDICT = {
  conforms: 'answered',
  unsafe: 'broken',
  deviates: 'odd',
  inconclusive: 'odd',
} as const;

export function TracePage({ trace, cursor, dispatch, step, next, children }: TracePageProps) {
  const { story, placeOf, result, slot, choices, chosen, wrongAt } = trace;
  const [isReportOpen, setReportOpen] = useState(story === null);
  const goToStep = (targetStep: number): void => dispatch({ kind: 'go', to: targetStep });
  const goToLine = (line: number): void => {
    const lineStep = placeOf(line);
    if (lineStep === null) return;
    goToStep(lineStep);
    setReportOpen(false);
  };
  const close = (): void => dispatch({ kind: 'load', trace: null });
  const showTrace = (otherTrace: LoadedTrace): void =>
    dispatch({ kind: 'load', trace: otherTrace });
  return (
    <>
      <section class={`ask log ${CSS_CLASS_BY_VERDICT[result.verdict]}`} aria-label="The log">
        <h1>
          {slot !== undefined && `Slot ${slot} `}
          <span class="dim">{result.trace.header.id ?? result.trace.file}</span> {result.verdict}
        </h1>
        <div class="words" role="region" aria-label="What is wrong" tabIndex={0}>
          <p>
            <VerdictSummary trace={trace} />
          </p>
        </div>
        <div class="runs">
          {choices.length > 1 && (
            <select
              aria-label="what is shown"
              value={chosen}
              onChange={({ currentTarget }) =>
                showTrace(choices[Number(currentTarget.value)]!.show())
              }
            >
              {choices.map(({ title }, index) => (
                <option key={index} value={index}>
                  {title}
                </option>
              ))}
            </select>
          )}
          {wrongAt !== null && (
            <button type="button" disabled={cursor === wrongAt} onClick={() => goToStep(wrongAt)}>
              First wrong line
            </button>
          )}
          <button
            type="button"
            aria-expanded={isReportOpen}
            onClick={() => setReportOpen(!isReportOpen)}
          >
            Report
          </button>
          <button type="button" onClick={close}>
            Close the log
          </button>
        </div>
      </section>
      {story === null ? (
        <div class="scene" />
      ) : (
        <TraceSteps
          trace={trace}
          story={story}
          cursor={cursor}
          step={step}
          next={next}
          dispatch={dispatch}
        />
      )}
      {isReportOpen && (
        <Drawer title="Report" close={() => setReportOpen(false)}>
          <ReportView trace={trace} goToLine={goToLine} />
          {story !== null && <ShareView story={story} cursor={cursor} run={null} />}
          {children}
        </Drawer>
      )}
    </>
  );
}

/**
 * Renders the verdict sentence, the expected and actual behaviour at the first violation, and its
 * safety impact.
 */
function VerdictSummary({ trace: { result } }: { readonly trace: LoadedTrace }) {
  const { first, consequence } = result;
  const statement = statementOf(result);
  const impactText =
    consequence?.consequence.kind === 'disagreement' &&
    consequence.consequence.run.transitions.length > 0
      ? `With everybody correct from there on, ${plural(consequence.consequence.run.transitions.length, 'more step')} ${consequence.consequence.breaks === 'agreement' ? 'choose two values' : 'choose a value that nobody put forward'}.`
      : '';
  return (
    <>
      <strong>{statement.replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase())}.</strong>
      {first !== undefined && ` Expected: ${first.expected}. Got: ${first.got}. ${impactText}`}
    </>
  );
}

interface TraceStepsProps extends Omit<TracePageProps, 'children'> {
  readonly story: TraceStory;
}

function TraceSteps({ trace, story, cursor, step, next, dispatch }: TraceStepsProps) {
  const stepDetails = momentAt(story, cursor);
  const states =
    cursor === 0 ? [story.clusterAt(0)] : [story.clusterAt(cursor - 1), story.clusterAt(cursor)];
  const focus = stepDetails === null ? NO_FOCUS : focusOf(story.protocol, stepDetails, story.names);
  const goToStep = (targetStep: number): void => dispatch({ kind: 'go', to: targetStep });
  return (
    <>
      <Scene
        story={story}
        cursor={cursor}
        go={goToStep}
        table={tableOf(story.protocol, states)}
        focus={focus}
        isNaming
      >
        <ContinueButtons
          key={cursor}
          trace={trace}
          story={story}
          cursor={cursor}
          dispatch={dispatch}
        />
      </Scene>
      <Controls
        story={story}
        last={story.rows.length}
        cursor={cursor}
        next={next}
        step={step}
        go={goToStep}
      />
    </>
  );
}

/**
 * Renders the buttons for continuing from the current line. The starting state is computed on
 * click, because that is slow in a long trace.
 */
function ContinueButtons({
  trace: { result },
  story,
  cursor,
  dispatch,
}: Pick<TraceStepsProps, 'trace' | 'story' | 'cursor' | 'dispatch'>) {
  const [errorMessage, setErrorMessage] = useState('');
  const { consequence } = result;
  const impactRun = useMemo(
    () =>
      consequence === undefined
        ? null
        : runOfCost(
            consequence,
            titleOfLine(linesOf(result, consequence.finding), consequence.finding.line),
          ),
    [consequence],
  );
  const continueFromCursor = (): void => {
    const origin = story.originAt(cursor);
    if (typeof origin === 'string') setErrorMessage(origin);
    else dispatch({ kind: 'goOn', origin });
  };
  return (
    <section class="go-on" aria-label="From here">
      {impactRun !== null && (
        <button type="button" onClick={() => dispatch({ kind: 'goOn', ...impactRun })}>
          See what it costs
        </button>
      )}
      <button
        type="button"
        disabled={errorMessage !== ''}
        onClick={continueFromCursor}
        title="What could have happened after this line, with everybody correct?"
      >
        Go on from here
      </button>
      <button
        type="button"
        onClick={() => dispatch({ kind: 'warn', notice: story.lineAt(cursor) })}
      >
        The line in full
      </button>
      <p role="status">{errorMessage}</p>
    </section>
  );
}

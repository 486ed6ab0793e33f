/** Somebody's logs on the same stage as a run: what is wrong first, why and what it costs, and the lines one by one. */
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
  /** To open other files. */
  readonly children: ComponentChildren;
}

const KINDS = {
  conforms: 'answered',
  unsafe: 'broken',
  deviates: 'odd',
  inconclusive: 'odd',
} as const;

export function TracePage({ trace, cursor, dispatch, step, next, children }: TracePageProps) {
  const { story, placeOf, result, slot, choices, chosen, wrongAt } = trace;
  const [isTold, tell] = useState(story === null);
  const go = (to: number): void => dispatch({ kind: 'go', to });
  const goToLine = (line: number): void => {
    const place = placeOf(line);
    if (place === null) return;
    go(place);
    tell(false);
  };
  const close = (): void => dispatch({ kind: 'load', trace: null });
  const show = (other: LoadedTrace): void => dispatch({ kind: 'load', trace: other });
  return (
    <>
      <section class={`ask log ${KINDS[result.verdict]}`} aria-label="The log">
        <h1>
          {slot !== undefined && `Slot ${slot} `}
          <span class="dim">{result.trace.header.id ?? result.trace.file}</span> {result.verdict}
        </h1>
        <div class="words" role="region" aria-label="What is wrong" tabIndex={0}>
          <p>
            <Reason trace={trace} />
          </p>
        </div>
        <div class="runs">
          {choices.length > 1 && (
            <select
              aria-label="what is shown"
              value={chosen}
              onChange={({ currentTarget }) => show(choices[Number(currentTarget.value)]!.show())}
            >
              {choices.map(({ title }, index) => (
                <option key={index} value={index}>
                  {title}
                </option>
              ))}
            </select>
          )}
          {wrongAt !== null && (
            <button type="button" disabled={cursor === wrongAt} onClick={() => go(wrongAt)}>
              First wrong line
            </button>
          )}
          <button type="button" aria-expanded={isTold} onClick={() => tell(!isTold)}>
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
        <Drawn
          trace={trace}
          story={story}
          cursor={cursor}
          step={step}
          next={next}
          dispatch={dispatch}
        />
      )}
      {isTold && (
        <Drawer title="Report" close={() => tell(false)}>
          <ReportView trace={trace} goToLine={goToLine} />
          {story !== null && <ShareView story={story} cursor={cursor} run={null} />}
          {children}
        </Drawer>
      )}
    </>
  );
}

/** The line that decides it, what was expected there, and what comes of it. */
function Reason({ trace: { result } }: { readonly trace: LoadedTrace }) {
  const { first, consequence } = result;
  const statement = statementOf(result);
  const cost =
    consequence?.consequence.kind === 'disagreement' &&
    consequence.consequence.run.transitions.length > 0
      ? `With everybody correct from there on, ${plural(consequence.consequence.run.transitions.length, 'more step')} ${consequence.consequence.breaks === 'agreement' ? 'choose two values' : 'choose a value that nobody put forward'}.`
      : '';
  return (
    <>
      <strong>{statement.replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase())}.</strong>
      {first !== undefined && ` Expected: ${first.expected}. Got: ${first.got}. ${cost}`}
    </>
  );
}

interface DrawnProps extends Omit<TracePageProps, 'children'> {
  readonly story: TraceStory;
}

function Drawn({ trace, story, cursor, step, next, dispatch }: DrawnProps) {
  const moment = momentAt(story, cursor);
  const states =
    cursor === 0 ? [story.clusterAt(0)] : [story.clusterAt(cursor - 1), story.clusterAt(cursor)];
  const focus = moment === null ? NO_FOCUS : focusOf(story.protocol, moment, story.names);
  const go = (to: number): void => dispatch({ kind: 'go', to });
  return (
    <>
      <Scene
        story={story}
        cursor={cursor}
        go={go}
        table={tableOf(story.protocol, states)}
        focus={focus}
        isNaming
      >
        <GoOn key={cursor} trace={trace} story={story} cursor={cursor} dispatch={dispatch} />
      </Scene>
      <Controls
        story={story}
        last={story.rows.length}
        cursor={cursor}
        next={next}
        step={step}
        go={go}
      />
    </>
  );
}

/** What could have come after this line. Asked only when somebody wants to know: in a long log it takes a moment. */
function GoOn({
  trace: { result },
  story,
  cursor,
  dispatch,
}: Pick<DrawnProps, 'trace' | 'story' | 'cursor' | 'dispatch'>) {
  const [why, tell] = useState('');
  const { consequence } = result;
  const cost = useMemo(
    () =>
      consequence === undefined
        ? null
        : runOfCost(
            consequence,
            titleOfLine(linesOf(result, consequence.finding), consequence.finding.line),
          ),
    [consequence],
  );
  const start = (): void => {
    const origin = story.originAt(cursor);
    if (typeof origin === 'string') tell(origin);
    else dispatch({ kind: 'goOn', origin });
  };
  return (
    <section class="go-on" aria-label="From here">
      {cost !== null && (
        <button type="button" onClick={() => dispatch({ kind: 'goOn', ...cost })}>
          See what it costs
        </button>
      )}
      <button
        type="button"
        disabled={why !== ''}
        onClick={start}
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
      <p role="status">{why}</p>
    </section>
  );
}

/**
 * Shows the timeline next to the ballot table and the verdict. Lessons, custom runs and traces all
 * use this view.
 */
import type { ComponentChildren } from 'preact';
import { namesOf } from '../../../model/names.js';
import { Timeline } from '../diagram/timeline.js';
import { Glyph } from '../diagram/glyph.js';
import type { Names } from '../../../model/types.js';
import type { Lesson } from '../lessons/lesson.js';
import type { TableFocus } from '../playback/focus.js';
import type { GlyphShape, Playback } from '../playback/playback.js';
import type { BallotTable } from '../playback/ballot-table.js';
import { BallotTableView } from './table.js';
import { VerdictBox } from './verdict.js';

interface RunViewProps {
  readonly playback: Playback;
  readonly cursor: number;
  readonly goToStep: (step: number) => void;
  readonly table: BallotTable;
  readonly focus: TableFocus;
  /** True if the displayed verdict should name the violated rule. */
  readonly showsViolatedRule: boolean;
  /**
   * The answer buttons of an unanswered lesson question. While the buttons are shown, they replace
   * the verdict, and the ballot table hides which values can still be chosen.
   */
  readonly answers?: ComponentChildren;
  /** The current lesson, once its answer is revealed. */
  readonly answeredLesson?: Lesson | undefined;
  /**
   * The content below the ballot table. If it is false, the view shows the lesson's citation or the
   * legend of diagram symbols instead.
   */
  readonly children: ComponentChildren;
}

export const RunView = ({
  playback,
  cursor,
  goToStep,
  table,
  focus,
  showsViolatedRule,
  answers = null,
  answeredLesson,
  children,
}: RunViewProps) => (
  <div class={answers !== null ? 'scene asking' : 'scene'}>
    <section class="figure" aria-label="The run">
      <Timeline playback={playback} cursor={cursor} goToStep={goToStep} />
    </section>
    <div class={children === false ? 'beside closed' : 'beside'}>
      <BallotTableView table={table} focus={focus} playback={playback} />
      {answers ?? (
        <VerdictBox
          table={table}
          playback={playback}
          cursor={cursor}
          note={focus.note}
          showsViolatedRule={showsViolatedRule}
          answeredLesson={answeredLesson}
        />
      )}
      {children !== false ? (
        children
      ) : answeredLesson ? (
        <p class="signs-line source">
          Paxos Made Simple, section {answeredLesson.source.section} (paraphrased):{' '}
          {answeredLesson.source.text}
        </p>
      ) : (
        <GlyphLegend names={table.isLog ? playback.names : namesOf(playback.protocol)} />
      )}
    </div>
  </div>
);

const LEGEND_ENTRIES: readonly (readonly [
  shape: GlyphShape,
  messageName: string,
  meaning: string,
])[] = [
  ['prepare', 'prepare', 'a leader starts ballot 1'],
  ['promise', 'promise', 'an acceptor joins and reports its last vote'],
  ['accept', 'accept', 'the leader proposes '],
  ['vote', 'accepted', 'a vote for '],
];

/** Renders the legend of the four message kinds. */
const GlyphLegend = ({ names }: { readonly names: Names }) => (
  <ul class="signs-line" aria-label="Legend">
    {LEGEND_ENTRIES.map(([shape, messageName, meaning]) => (
      <li key={shape}>
        <svg class="diagram" aria-hidden="true" viewBox="0 0 28 28">
          <Glyph
            row={{ shape, ballot: 1, value: shape === 'accept' || shape === 'vote' ? 0 : null }}
            x={14}
            y={14}
            names={names}
          />
        </svg>
        <span>
          <strong>{messageName}</strong>: {meaning}
          {meaning.endsWith(' ') && names.value(0)}
        </span>
      </li>
    ))}
  </ul>
);

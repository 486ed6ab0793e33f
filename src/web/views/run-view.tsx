/**
 * Shows the cluster picture or the timeline, next to the ballot table and the verdict. Lessons,
 * custom runs and traces all use this view.
 */
import type { ComponentChildren } from 'preact';
import { ClusterView } from '../cluster/cluster-view.js';
import type { Scene } from '../cluster/scene.js';
import { Timeline } from '../diagram/timeline.js';
import { Glyph } from '../diagram/glyph.js';
import { PLAIN_NAMES } from '../../../model/types.js';
import type { Lesson, ViewName } from '../lessons/lesson.js';
import type { TableFocus } from '../playback/focus.js';
import type { GlyphShape, Playback } from '../playback/playback.js';
import type { BallotTable } from '../playback/ballot-table.js';
import { explainStep, introductionOf } from './notes.js';
import { BallotTableView } from './table.js';
import { VerdictBox } from './verdict.js';
import { useView, ViewSwitch } from './view-switch.js';

interface RunViewProps {
  readonly playback: Playback;
  readonly cursor: number;
  readonly goToStep: (step: number) => void;
  readonly buildScene: () => Scene;
  readonly firstView: ViewName | undefined;
  /** The lesson that is shown. A new one opens in its first view. */
  readonly lessonNumber?: number | null;
  readonly table: BallotTable;
  readonly focus: TableFocus;
  /** The algorithm panel. Traces have none, because they may follow another variant of Paxos. */
  readonly algorithm?: ComponentChildren;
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

export function RunView({
  playback,
  cursor,
  goToStep,
  buildScene,
  firstView,
  lessonNumber,
  table,
  focus,
  algorithm = null,
  showsViolatedRule,
  answers = null,
  answeredLesson,
  children,
}: RunViewProps) {
  const [view, setView] = useView(firstView, lessonNumber);
  const stepNote = (): string => (view === 'cluster' ? explainStep(playback, cursor) : focus.note);
  return (
    <div class={`scene view-${view}${answers === null ? '' : ' asking'}`}>
      <section class="figure" aria-label="The run">
        <ViewSwitch view={view} setView={setView} hasAlgorithm={algorithm !== null} />
        {view === 'timeline' ? (
          <Timeline playback={playback} cursor={cursor} goToStep={goToStep} />
        ) : (
          <ClusterView scene={buildScene()} />
        )}
      </section>
      <div class={children === false ? 'beside closed' : 'beside'}>
        {view === 'algorithm' && algorithm}
        {(view === 'table' || view === 'timeline') && (
          <BallotTableView table={table} focus={focus} playback={playback} />
        )}
        {answers ?? (
          <VerdictBox
            table={table}
            playback={playback}
            cursor={cursor}
            goToStep={goToStep}
            note={cursor === 0 ? introductionOf(view, playback) : stepNote()}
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
          <MessageLegend hasGlyphs={view === 'timeline'} />
        )}
      </div>
    </div>
  );
}

const LEGEND_ENTRIES: readonly (readonly [
  shape: GlyphShape,
  messageName: string,
  meaning: string,
])[] = [
  ['prepare', 'prepare', 'a leader starts a ballot'],
  ['promise', 'promise', 'an acceptor will reject lower ballots'],
  ['accept', 'accept', 'the leader proposes a value'],
  ['vote', 'accepted', 'an acceptor votes for the value'],
];

/** Renders the legend of the four message kinds. */
const MessageLegend = ({ hasGlyphs }: { readonly hasGlyphs: boolean }) => (
  <ul class="signs-line" aria-label="Legend">
    {LEGEND_ENTRIES.map(([shape, messageName, meaning]) => (
      <li key={shape}>
        {hasGlyphs && (
          <svg class="diagram" aria-hidden="true" viewBox="0 0 28 28">
            <Glyph
              row={{ shape, ballot: 1, value: shape === 'accept' || shape === 'vote' ? 0 : null }}
              x={14}
              y={14}
              names={PLAIN_NAMES}
            />
          </svg>
        )}
        <span>
          <strong>{messageName}</strong>: {meaning}
        </span>
      </li>
    ))}
  </ul>
);

/**
 * Shows the timeline next to the ballot table and the verdict. Lessons, custom runs and traces all
 * use this view.
 */
import type { ComponentChildren } from 'preact';
import { modelProfileOf } from '../../../model/profiles.js';
import { propertyNamed } from '../../../model/properties/invariants.js';
import { namesOf } from '../../../model/names.js';
import { RULES } from '../../../model/rules/rules.js';
import { Timeline } from '../diagram/timeline.js';
import { Glyph } from '../diagram/glyph.js';
import type { Names } from '../../../model/types.js';
import type { Lesson } from '../lessons/lesson.js';
import type { TableFocus } from '../playback/focus.js';
import type { GlyphShape, Playback } from '../playback/playback.js';
import { NO_MESSAGES_TEXT, violationsUpTo } from '../playback/playback.js';
import type { BallotTable } from '../playback/ballot-table.js';
import { hasDisagreement } from '../playback/ballot-table.js';
import { BallotTableView } from './table.js';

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

const SINGLE_DECREE_NOTE =
  'Each cell shows an acceptor\'s vote in one ballot. "open" means that it can still ' +
  'vote there, and "never" means that it has moved on to a higher ballot.';
const LOG_NOTE =
  "Each cell shows an acceptor's latest vote in one slot. x2 is the command for slot 2, " +
  'and noop2 is a no-op for slot 2.';
const REGISTER_NOTE =
  'v0 is the initial value. Ballot 1 writes v1, ballot 2 writes v2, and so on. f(v0) ' +
  'means a value computed from v0.';

/**
 * Looks up a model property or trace rule by name. The lookup deliberately fails for harmless
 * deviations, whose names end in "(a deviation)", so that the page mentions them only in the step
 * list.
 */
const findRule = (name: string) => propertyNamed(name) ?? RULES.find(({ id }) => id === name);

/**
 * Renders the verdict for the current step as a sentence, followed by any violated rule and a note
 * that explains the step.
 */
function VerdictBox({
  table,
  playback,
  cursor,
  note,
  showsViolatedRule,
  answeredLesson,
}: Pick<RunViewProps, 'table' | 'playback' | 'cursor' | 'showsViolatedRule' | 'answeredLesson'> & {
  readonly note: string;
}) {
  const { chosen, lostUpdateBallot } = table;
  const { value } = playback.names;
  const violation = showsViolatedRule
    ? violationsUpTo(playback, cursor).find(({ name }) => findRule(name) !== undefined)
    : undefined;
  const rule = violation && findRule(violation.name);
  const isRegister = modelProfileOf(playback.protocol).allowsUpdates;
  return (
    <div class="verdict-box">
      {lostUpdateBallot !== undefined ? (
        <p class="verdict bad" role="status">
          ✗ The update of ballot {lostUpdateBallot} is lost.
        </p>
      ) : isRegister && chosen.length > 0 ? (
        <p class="verdict good" role="status">
          ✓ v{chosen.at(-1)} is chosen.
        </p>
      ) : hasDisagreement(table) ? (
        <p class="verdict bad" role="status">
          ✗ Two values are chosen: {chosen.map(value).join(' and ')}.
        </p>
      ) : chosen.length > 0 ? (
        <p class="verdict good" role="status">
          ✓ {chosen.map(value).join(', ')} {chosen.length > 1 ? 'are' : 'is'} chosen.
        </p>
      ) : (
        <p class="verdict none" role="status">
          Nothing is chosen yet.
        </p>
      )}
      {rule !== undefined && (
        <p class="rule">
          ✗{' '}
          {violation!.step > 0
            ? `Step ${violation!.step} violates`
            : playback.startText === NO_MESSAGES_TEXT
              ? 'This cluster violates'
              : 'The trace already violates'}{' '}
          <strong>{violation!.name}</strong>
          {violation!.name === answeredLesson?.invariant ? '.' : `: ${rule.sentence}`}
        </p>
      )}
      <p class="note">
        {note !== ''
          ? note
          : cursor > 0
            ? ''
            : isRegister
              ? REGISTER_NOTE
              : table.isLog
                ? LOG_NOTE
                : SINGLE_DECREE_NOTE}
      </p>
    </div>
  );
}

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

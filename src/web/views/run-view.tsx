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
  /**
   * The section of "Paxos Made Simple" that supports the lesson's answer, once the answer is
   * revealed.
   */
  readonly source?: Lesson['source'] | null;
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
  source,
  children,
}: RunViewProps) => (
  <div class={answers !== null ? 'scene asking' : 'scene'}>
    <section class="figure" aria-label="The run">
      <Timeline playback={playback} cursor={cursor} goToStep={goToStep} />
    </section>
    <div class={children === false ? 'beside closed' : 'beside'}>
      <BallotTableView table={table} focus={focus} names={playback.names} />
      {answers ?? (
        <VerdictBox
          table={table}
          playback={playback}
          cursor={cursor}
          note={focus.note}
          showsViolatedRule={showsViolatedRule}
        />
      )}
      {children !== false ? (
        children
      ) : source ? (
        <p class="signs-line source">
          Paxos Made Simple, {source.section}, in other words: {source.text}
        </p>
      ) : (
        <GlyphLegend names={table.isLog ? playback.names : namesOf(playback.protocol)} />
      )}
    </div>
  </div>
);

const SINGLE_DECREE_NOTE =
  'A row for each ballot, a cell for each acceptor: open, as long as it can vote there.';
const LOG_NOTE =
  'A row for each slot of the log, a cell for each acceptor: its last vote ' +
  'there. x2 is the command for slot 2, and n2 a no-op.';
const REGISTER_NOTE =
  'v0 is the initial value, and f(v0) what a leader makes of it: each ballot changes the value in its own way.';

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
}: Pick<RunViewProps, 'table' | 'playback' | 'cursor' | 'showsViolatedRule'> & {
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
            ? `A rule was broken at step ${violation!.step}`
            : playback.startText === NO_MESSAGES_TEXT
              ? 'A rule is broken from the start'
              : 'A rule was broken before this run began'}
          : {rule.sentence} <span class="dim">{violation!.name}</span>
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
  ['prepare', 'prepare', 'a leader opens ballot 1'],
  ['promise', 'promise', 'an acceptor joins it, and tells its last vote'],
  ['accept', 'accept', 'the leader proposes '],
  ['vote', 'accepted', 'an acceptor says that it votes for '],
];

/** Renders the legend of the four message kinds. */
const GlyphLegend = ({ names }: { readonly names: Names }) => (
  <ul class="signs-line" aria-label="Signs">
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

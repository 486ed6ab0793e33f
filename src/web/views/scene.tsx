/** The run, and beside it the table of ballots with a verdict: one picture for lessons, runs of one's own and logs. */
import type { ComponentChildren } from 'preact';
import { propertyNamed } from '../../../model/properties/invariants.js';
import { namesOf } from '../../../model/names.js';
import { RULES } from '../../../model/rules/rules.js';
import { Timeline } from '../diagram/diagram.js';
import { Glyph } from '../diagram/glyph.js';
import type { Names } from '../../../model/words.js';
import type { Lesson } from '../lessons/lesson.js';
import type { Focus } from '../playback/focus.js';
import type { Shape, Story } from '../playback/story.js';
import { NOTHING_SAID, brokenUpTo } from '../playback/story.js';
import type { BallotTable } from '../playback/table.js';
import { isSplit } from '../playback/table.js';
import { BallotTableView } from './table.js';

interface SceneProps {
  readonly story: Story;
  readonly cursor: number;
  readonly go: (to: number) => void;
  readonly table: BallotTable;
  readonly focus: Focus;
  /** Whether the rule that was broken is told. */
  readonly isNaming: boolean;
  /** What can be said to the question, while it is open: then nothing is concluded. */
  readonly answers?: ComponentChildren;
  /** Where the answer that is shown comes from. */
  readonly source?: Lesson['source'] | null;
  /** Below the table, in place of the signs; false where there is nothing. */
  readonly children: ComponentChildren;
}

export const Scene = ({
  story,
  cursor,
  go,
  table,
  focus,
  isNaming,
  answers = null,
  source,
  children,
}: SceneProps) => (
  <div class={answers !== null ? 'scene asking' : 'scene'}>
    <section class="figure" aria-label="The run">
      <Timeline story={story} cursor={cursor} go={go} />
    </section>
    <div class={children === false ? 'beside closed' : 'beside'}>
      <BallotTableView table={table} focus={focus} names={story.names} />
      {answers ?? (
        <Verdict
          table={table}
          story={story}
          cursor={cursor}
          note={focus.note}
          isNaming={isNaming}
        />
      )}
      {children !== false ? (
        children
      ) : source ? (
        <p class="signs-line source">
          Paxos Made Simple, {source.section}, in other words: {source.text}
        </p>
      ) : (
        <Signs names={table.isLog ? story.names : namesOf(story.protocol)} />
      )}
    </div>
  </div>
);

const FIRST_NOTE =
  'A row for each ballot, a cell for each acceptor: open, as long as it can vote there.';
const OF_LOG =
  'A row for each slot of the log, a cell for each acceptor: its last vote there. x2 is the command for slot 2, and n2 a no-op.';
const OF_REGISTER =
  'v0 is the initial value, and f(v0) what a leader makes of it: each ballot changes the value in its own way.';

/** Of a run an invariant, of a log a rule. What only deviates is told beside its line. */
const ruleOf = (wanted: string) => propertyNamed(wanted) ?? RULES.find(({ id }) => id === wanted);

/** One line on where the cluster stands. It is the result of a lecture, and so it is said in words. */
function Verdict({
  table,
  story,
  cursor,
  note,
  isNaming,
}: Pick<SceneProps, 'table' | 'story' | 'cursor' | 'isNaming'> & { readonly note: string }) {
  const { chosen, lost } = table;
  const { value } = story.names;
  const broken = isNaming
    ? brokenUpTo(story, cursor).find(({ name }) => ruleOf(name) !== undefined)
    : undefined;
  const rule = broken && ruleOf(broken.name);
  const isRegister = story.protocol.profile === 'register';
  return (
    <div class="verdict-box">
      {lost !== undefined ? (
        <p class="verdict bad" role="status">
          ✗ The update of ballot {lost} is lost.
        </p>
      ) : isRegister && chosen.length > 0 ? (
        <p class="verdict good" role="status">
          ✓ v{chosen.at(-1)} is chosen.
        </p>
      ) : isSplit(table) ? (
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
          {broken!.at > 0
            ? `A rule was broken at step ${broken!.at}`
            : story.start === NOTHING_SAID
              ? 'A rule is broken from the start'
              : 'A rule was broken before this run began'}
          : {rule.sentence} <span class="dim">{broken!.name}</span>
        </p>
      )}
      <p class="note">
        {note !== ''
          ? note
          : cursor > 0
            ? ''
            : isRegister
              ? OF_REGISTER
              : table.isLog
                ? OF_LOG
                : FIRST_NOTE}
      </p>
    </div>
  );
}

const SIGNS: readonly (readonly [shape: Shape, what: string, means: string])[] = [
  ['prepare', 'prepare', 'a leader opens ballot 1'],
  ['promise', 'promise', 'an acceptor joins it, and tells its last vote'],
  ['accept', 'accept', 'the leader proposes '],
  ['vote', 'accepted', 'an acceptor says that it votes for '],
];

/** The four kinds of message, for whoever sees them for the first time. */
const Signs = ({ names }: { readonly names: Names }) => (
  <ul class="signs-line" aria-label="Signs">
    {SIGNS.map(([shape, what, means]) => (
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
          <strong>{what}</strong>: {means}
          {means.endsWith(' ') && names.value(0)}
        </span>
      </li>
    ))}
  </ul>
);

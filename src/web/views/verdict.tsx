/** The verdict for the current step: what is chosen, and which rule is violated. */
import { modelProfileOf } from '../../../model/profiles.js';
import { propertyNamed } from '../../../model/properties/invariants.js';
import { RULES } from '../../../model/rules/rules.js';
import type { Lesson } from '../lessons/lesson.js';
import type { BallotTable } from '../playback/ballot-table.js';
import { hasDisagreement } from '../playback/ballot-table.js';
import type { Playback } from '../playback/playback.js';
import { NO_MESSAGES_TEXT, violationsUpTo } from '../playback/playback.js';

interface VerdictProps {
  readonly table: BallotTable;
  readonly playback: Playback;
  readonly cursor: number;
  readonly note: string;
  readonly showsViolatedRule: boolean;
  readonly answeredLesson?: Lesson | undefined;
}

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
export function VerdictBox({
  table,
  playback,
  cursor,
  note,
  showsViolatedRule,
  answeredLesson,
}: VerdictProps) {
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

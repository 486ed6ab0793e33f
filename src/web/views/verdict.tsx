/** The verdict for the current step: what is chosen, which node went wrong, and which rule is violated. */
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
  readonly goToStep: (step: number) => void;
  readonly note: string;
  readonly showsViolatedRule: boolean;
  readonly answeredLesson?: Lesson | undefined;
}

/**
 * Looks up a model property or trace rule by name. The lookup deliberately fails for harmless
 * deviations, whose names end in "(a deviation)", so that the page mentions them only in the step
 * list.
 */
const findRule = (name: string) => propertyNamed(name) ?? RULES.find(({ id }) => id === name);

/** Returns the style and the text of the verdict. Only a run without any fault gets a tick. */
function verdictOf(table: BallotTable, playback: Playback, cursor: number): [string, string] {
  const { chosen, lostUpdateBallot } = table;
  const { rows, names, initialViolations } = playback;
  const isRegister = modelProfileOf(playback.protocol).allowsUpdates;
  const values = chosen.map((value) => names.value(value));
  const harm = rows.slice(0, cursor).find((row) => row.harm !== undefined)?.harm;
  if (harm !== undefined) return ['bad', `✗ ${harm}.`];
  if (lostUpdateBallot !== undefined) return ['bad', `✗ The update v${lostUpdateBallot} is lost.`];
  if (!isRegister && hasDisagreement(table))
    return ['bad', `✗ Two values are chosen: ${values.join(' and ')}.`];
  if (chosen.length === 0) return ['none', 'Nothing is chosen yet.'];
  const text = isRegister
    ? `v${chosen.at(-1)} is chosen.`
    : `${values.join(', ')} ${chosen.length > 1 ? 'are' : 'is'} chosen.`;
  const hasFault =
    initialViolations.length > 0 || rows.some((row) => row.isCause || row.violations.length > 0);
  return hasFault ? ['plain', text] : ['good', `✓ ${text}`];
}

/** Renders the verdict, then any cause and violated rule, and a note that explains the step. */
export function VerdictBox({
  table,
  playback,
  cursor,
  goToStep,
  note,
  showsViolatedRule,
  answeredLesson,
}: VerdictProps) {
  const [style, verdict] = verdictOf(table, playback, cursor);
  const causeStep = playback.rows.slice(0, cursor).findIndex(({ isCause }) => isCause) + 1;
  const cause = playback.rows[causeStep - 1];
  const violation = showsViolatedRule
    ? violationsUpTo(playback, cursor).find(({ name }) => findRule(name) !== undefined)
    : undefined;
  return (
    <div class="verdict-box">
      <p class={`verdict ${style}`} role="status">
        {verdict}
      </p>
      {cause !== undefined && (
        <p class="cause">
          <button type="button" onClick={() => goToStep(causeStep)}>
            Cause, step {causeStep}:
          </button>{' '}
          {cause.fault?.text ?? cause.actionText}.
        </p>
      )}
      {violation !== undefined && (
        <p class="rule">
          {violation.step > 0
            ? `${cause !== undefined && violation.step > causeStep ? 'Effect: step' : 'Step'} ${violation.step} violates`
            : playback.startText === NO_MESSAGES_TEXT
              ? 'This cluster violates'
              : 'The trace already violates'}{' '}
          <strong>{violation.name}</strong>
          {violation.name === answeredLesson?.invariant
            ? '.'
            : `: ${findRule(violation.name)!.sentence}`}
        </p>
      )}
      <p class="note">{note}</p>
    </div>
  );
}

/** The verdict for the current step of a trace: what is chosen, which node went wrong, and which rule is violated. */

import type { RefObject } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { modelProfileOf } from '../../../model/profiles.js';
import { propertyNamed } from '../../../model/properties/invariants.js';
import { RULES } from '../../../model/rules/rules.js';
import { type BallotTable, hasDisagreement } from '../playback/ballot-table.js';
import { type Playback, violationsUpTo } from '../playback/playback.js';

interface VerdictProps {
  readonly table: BallotTable;
  readonly playback: Playback;
  readonly cursor: number;
  readonly goToStep: (step: number) => void;
  readonly note: string;
}

/**
 * Looks up a model property or trace rule by name. The lookup deliberately fails for harmless
 * deviations, whose names end in "(a deviation)", so that the page mentions them only in the step
 * list.
 */
const findRule = (name: string) => propertyNamed(name) ?? RULES.find(({ id }) => id === name);

/** Returns the style and the text of the verdict. Only a run without any fault gets a tick. */
function verdictOf(table: BallotTable, playback: Playback): [string, string] {
  const { chosen, lostUpdateBallot } = table;
  const { rows, names, initialViolations } = playback;
  const isRegister = modelProfileOf(playback.protocol).allowsUpdates;
  const values = chosen.map((value) => names.value(value));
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

const causeStepOf = ({ rows }: Playback, cursor: number): number =>
  rows.slice(0, cursor).findIndex(({ isCause }) => isCause) + 1;

/** Names the first step in which a node went wrong, if there is one yet. */
export function Cause({ playback, cursor, goToStep }: Omit<VerdictProps, 'table' | 'note'>) {
  const step = causeStepOf(playback, cursor);
  const row = playback.rows[step - 1];
  if (row === undefined) return null;
  return (
    <p class="cause">
      <button type="button" class="link" onClick={() => goToStep(step)}>
        Cause, step {step}:
      </button>{' '}
      {row.fault?.text ?? row.actionText}.
    </p>
  );
}

/** Renders the verdict, then any cause and violated rule, and a note on a wrong step. */
export function VerdictBox({ table, playback, cursor, goToStep, note }: VerdictProps) {
  const [style, verdict] = verdictOf(table, playback);
  const causeStep = causeStepOf(playback, cursor);
  const violation = violationsUpTo(playback, cursor).find(
    ({ name }) => findRule(name) !== undefined,
  );
  return (
    <div class="verdict-box">
      <p class={`verdict ${style}`} role="status">
        {verdict}
      </p>
      <Cause playback={playback} cursor={cursor} goToStep={goToStep} />
      {violation !== undefined && (
        <p class="rule">
          {violation.step > 0
            ? `${causeStep > 0 && violation.step > causeStep ? 'Effect: step' : 'Step'} ${violation.step} violates`
            : 'This cluster violates'}{' '}
          <strong>{violation.name}</strong>: {findRule(violation.name)!.sentence}
        </p>
      )}
      <p class="note">{note}</p>
    </div>
  );
}

/**
 * Returns the ref for the verdict on an answer, which a phone may have to scroll into view. The page
 * scrolls back when the verdict goes, so that the next screen shows its whole picture.
 */
export function useVerdictInView(answer: object | null): RefObject<HTMLDivElement | null> {
  const element = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (answer === null) return undefined;
    const top = scrollY;
    element.current!.firstElementChild!.scrollIntoView({ block: 'nearest' });
    return () => scrollTo({ top });
  }, [answer]);
  return element;
}

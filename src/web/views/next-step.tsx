/**
 * The "Next step" panel. It shows enabled actions as buttons, and says why the other actions are
 * blocked: in words, and on request with the guard conditions that are false.
 */
import type { RefObject } from 'preact';
import { useState } from 'preact/hooks';
import type { FailedConjunct } from '../../../model/guard.js';
import type { RunAction } from '../run/run-action.js';
import type { ActionChoice, ActorChoices } from '../run/choices.js';
import { needsUnsentMessage, stateChangingChoices, formatFalseConjunct } from '../run/choices.js';
import { reasonOf } from '../run/reasons.js';

interface NextStepPanelProps {
  readonly choiceGroups: readonly ActorChoices[];
  readonly takeStep: (runAction: RunAction) => void;
  readonly filterInputRef: RefObject<HTMLInputElement | null>;
}

const matchesFilter = (filter: string, actor: string, { label }: ActionChoice): boolean =>
  `${actor} ${label}`.toLowerCase().includes(filter.trim().toLowerCase());

export function NextStepPanel({ choiceGroups, takeStep, filterInputRef }: NextStepPanelProps) {
  const [filter, setFilter] = useState('');
  const [showsFormulas, setShowsFormulas] = useState(false);
  const filteredGroups = choiceGroups.map(({ actor, choices }) => ({
    actor,
    choices: choices.filter((choice) => matchesFilter(filter, actor, choice)),
  }));
  const enabledChoices = stateChangingChoices(filteredGroups);
  return (
    <section class="panel next-panel" aria-labelledby="next-title">
      <div class="panel-head">
        <h2 id="next-title">Next step</h2>
        <label class="filter">
          Filter{' '}
          <input
            ref={filterInputRef}
            type="search"
            value={filter}
            onInput={({ currentTarget }) => setFilter(currentTarget.value)}
          />
        </label>
      </div>
      <div class="next scroll" role="region" aria-label="Possible next steps" tabIndex={0}>
        <ul class="now-list">
          {enabledChoices.map((choice) => (
            <EnabledChoice key={choice.label} choice={choice} takeStep={takeStep} />
          ))}
          {enabledChoices.length === 0 && <li>No available step changes the state.</li>}
        </ul>
        <label class="formulas">
          <input
            type="checkbox"
            checked={showsFormulas}
            onChange={() => setShowsFormulas(!showsFormulas)}
          />{' '}
          Show the formula behind each reason
        </label>
        {filteredGroups.map(({ actor, choices }) => (
          <UnavailableChoices
            key={actor}
            actor={actor}
            choices={choices.filter(({ kind }) => kind !== 'new')}
            showsFormulas={showsFormulas}
            takeStep={takeStep}
          />
        ))}
      </div>
    </section>
  );
}

function EnabledChoice({
  choice: { action, label, key },
  takeStep,
}: {
  readonly choice: ActionChoice;
  readonly takeStep: (runAction: RunAction) => void;
}) {
  const delivery = action.kind === 'promise' || action.kind === 'vote' ? action : null;
  return (
    <li class={`choice new${delivery === null ? '' : ' can-lose'}`}>
      <button
        type="button"
        onClick={() => takeStep(action)}
        {...(key !== null && { 'aria-keyshortcuts': String(key) })}
      >
        {key !== null && <kbd>{key}</kbd>} {label}
      </button>
      {delivery !== null && (
        <button type="button" class="small" onClick={() => takeStep({ kind: 'lose', delivery })}>
          drop<span class="hidden"> {label}</span>
        </button>
      )}
    </li>
  );
}

/** Lists a node's actions that would be rejected, would change nothing, or are blocked. */
function UnavailableChoices({
  actor,
  choices,
  showsFormulas,
  takeStep,
}: ActorChoices & {
  readonly showsFormulas: boolean;
  readonly takeStep: (runAction: RunAction) => void;
}) {
  const choicesOfKind = (kind: ActionChoice['kind']): readonly ActionChoice[] =>
    choices.filter((choice) => choice.kind === kind);
  const blockedChoices = choicesOfKind('blocked').filter(
    ({ falseConjuncts }) => !needsUnsentMessage(falseConjuncts),
  );
  const unsentChoices = choicesOfKind('blocked').filter(({ falseConjuncts }) =>
    needsUnsentMessage(falseConjuncts),
  );
  if (choices.length === 0) return null;
  const explain = (verdict: string, falseConjuncts: readonly FailedConjunct[]) => (
    <span class="why">
      {verdict}
      {falseConjuncts.length > 0 && ` because ${falseConjuncts.map(reasonOf).join(', and ')}`}.
      {showsFormulas && <code>{falseConjuncts.map(formatFalseConjunct).join('; ')}</code>}
    </span>
  );
  // All of one node's unsent actions have the same reason, so they share a line.
  const unsentConjunct = unsentChoices[0]?.falseConjuncts[0];
  return (
    <div class="actor">
      <h3>{actor}</h3>
      <ul>
        {choicesOfKind('refused').map(({ action, label, falseConjuncts }) => (
          <li class="choice refused" key={label}>
            <button type="button" onClick={() => takeStep(action)}>
              {label}
            </button>
            {explain('Would be rejected', falseConjuncts)}
          </li>
        ))}
        {blockedChoices.map(({ label, falseConjuncts }) => (
          <li class="choice blocked" key={label}>
            <button type="button" disabled>
              {label}
            </button>
            {explain('Not possible', falseConjuncts)}
          </li>
        ))}
        {choicesOfKind('again').length > 0 && (
          <li class="again">
            <span class="why">Send a duplicate (changes nothing):</span>
            {choicesOfKind('again').map(({ action, label }) => (
              <button type="button" key={label} onClick={() => takeStep(action)}>
                {label}
              </button>
            ))}
          </li>
        )}
      </ul>
      {unsentConjunct && (
        <p class="why">
          Not possible because {reasonOf(unsentConjunct)}:{' '}
          {unsentChoices.map(({ label }) => label).join(', ')}
          {showsFormulas && <code>{unsentConjunct.formula}</code>}
        </p>
      )}
    </div>
  );
}

/**
 * The "Next step" panel. It shows enabled actions as buttons, and blocked actions with the guard
 * conditions that are false.
 */
import type { RefObject } from 'preact';
import { useState } from 'preact/hooks';
import type { RunAction } from '../run/run-action.js';
import type { ActionChoice, ActorChoices } from '../run/choices.js';
import { needsUnsentMessage, stateChangingChoices, formatFalseConjunct } from '../run/choices.js';

interface NextStepPanelProps {
  readonly choiceGroups: readonly ActorChoices[];
  readonly takeStep: (runAction: RunAction) => void;
  readonly filterInputRef: RefObject<HTMLInputElement | null>;
}

const matchesFilter = (filter: string, actor: string, { label }: ActionChoice): boolean =>
  `${actor} ${label}`.toLowerCase().includes(filter.trim().toLowerCase());

export function NextStepPanel({ choiceGroups, takeStep, filterInputRef }: NextStepPanelProps) {
  const [filter, setFilter] = useState('');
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
        {filteredGroups.map(({ actor, choices }) => (
          <UnavailableChoices
            key={actor}
            actor={actor}
            choices={choices.filter(({ kind }) => kind !== 'new')}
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
          lose<span class="hidden"> {label}</span>
        </button>
      )}
    </li>
  );
}

/** Lists a node's actions that Would be rejected, would change nothing, or are blocked. */
function UnavailableChoices({
  actor,
  choices,
  takeStep,
}: ActorChoices & { readonly takeStep: (runAction: RunAction) => void }) {
  const choicesOfKind = (kind: ActionChoice['kind']): readonly ActionChoice[] =>
    choices.filter((choice) => choice.kind === kind);
  const blockedChoices = choicesOfKind('blocked').filter(
    ({ falseConjuncts }) => !needsUnsentMessage(falseConjuncts),
  );
  const unsentChoices = choicesOfKind('blocked').filter(({ falseConjuncts }) =>
    needsUnsentMessage(falseConjuncts),
  );
  if (choices.length === 0) return null;
  return (
    <div class="actor">
      <h3>{actor}</h3>
      <ul>
        {choicesOfKind('refused').map(({ action, label, falseConjuncts }) => (
          <li class="choice refused" key={label}>
            <button type="button" onClick={() => takeStep(action)}>
              {label}
            </button>
            <span class="why">
              Would be rejected
              {falseConjuncts.length > 0 && (
                <>
                  : <code>{falseConjuncts.map(formatFalseConjunct).join('; ')}</code>
                </>
              )}
            </span>
          </li>
        ))}
        {blockedChoices.map(({ label, falseConjuncts }) => (
          <li class="choice blocked" key={label}>
            <button type="button" disabled>
              {label}
            </button>
            <span class="why">
              <code>{falseConjuncts.map(formatFalseConjunct).join('; ')}</code>
            </span>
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
      <UnsentChoices choices={unsentChoices} />
    </div>
  );
}

/**
 * Renders one line that lists all actions which are blocked because the message they need has not
 * been sent.
 */
function UnsentChoices({ choices }: { readonly choices: readonly ActionChoice[] }) {
  if (choices.length === 0) return null;
  const conjuncts = [
    ...new Set(
      choices.flatMap(({ falseConjuncts }) =>
        falseConjuncts.slice(0, 1).map(({ formula }) => formula),
      ),
    ),
  ];
  return (
    <p class="unsent">
      Not possible until <code>{conjuncts.join('; ')}</code> holds:{' '}
      {choices.map(({ label }) => label).join(', ')}
    </p>
  );
}

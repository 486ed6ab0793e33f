/**
 * The invariants panel. It shows whether each property holds at the current step, and explains the
 * property that the user selects.
 */

import { useState } from 'preact/hooks';
import { type InvariantStatus, type PropertyVerdict, statusAt } from '../run/verdicts.js';

interface InvariantsProps {
  readonly verdicts: readonly PropertyVerdict[];
  readonly cursor: number;
  readonly goToStep: (step: number) => void;
}

/** Returns the symbol, label and CSS class that show a property's status after `cursor` steps. */
function signOf(
  verdict: PropertyVerdict,
  verdicts: readonly PropertyVerdict[],
  cursor: number,
): { readonly symbol: string; readonly label: string; readonly kind: 'good' | 'bad' | 'open' } {
  const status = statusAt(verdict, verdicts, cursor);
  if (verdict.property.kind === 'possibility')
    return status === 'broken'
      ? { symbol: '✓', label: 'reached', kind: 'good' }
      : { symbol: '…', label: 'not yet', kind: 'open' };
  if (status === 'unjudged') return { symbol: '?', label: 'unjudged', kind: 'open' };
  return status === 'broken'
    ? { symbol: '✗', label: 'violated', kind: 'bad' }
    : { symbol: '✓', label: 'holds', kind: 'good' };
}

export function InvariantsView({ verdicts, cursor, goToStep }: InvariantsProps) {
  const [selectedName, selectProperty] = useState<string | null>(null);
  const firstViolatedVerdict = [...verdicts]
    .filter(
      ({ property, firstStep }) =>
        property.kind !== 'possibility' && firstStep !== null && firstStep <= cursor,
    )
    .sort((a, b) => a.firstStep! - b.firstStep!)[0];
  const shownVerdict =
    verdicts.find(({ property }) => property.name === selectedName) ??
    firstViolatedVerdict ??
    verdicts.find(({ property: { name } }) => name === 'Agreement' || name === 'NoLostUpdate')!;
  return (
    <section class="panel" aria-labelledby="invariants-title">
      <h2 id="invariants-title">All invariants</h2>
      <div class="halves">
        <ul class="invariants">
          {verdicts.map((verdict) => {
            const { symbol, label, kind } = signOf(verdict, verdicts, cursor);
            const { name } = verdict.property;
            return (
              <li key={name}>
                <button
                  type="button"
                  class={kind}
                  aria-pressed={name === shownVerdict.property.name}
                  onClick={() => selectProperty(name)}
                >
                  <span aria-hidden="true">{symbol}</span> {name} <span class="word">{label}</span>
                </button>
              </li>
            );
          })}
        </ul>
        <PropertyDetails
          verdict={shownVerdict}
          status={statusAt(shownVerdict, verdicts, cursor)}
          cursor={cursor}
          goToStep={goToStep}
        />
      </div>
    </section>
  );
}

function PropertyDetails({
  verdict,
  status,
  cursor,
  goToStep,
}: {
  readonly verdict: PropertyVerdict;
  readonly status: InvariantStatus;
  readonly cursor: number;
  readonly goToStep: (step: number) => void;
}) {
  const { property, firstStep, violationReason } = verdict;
  const isViolated = firstStep !== null && property.kind !== 'possibility';
  return (
    <div class="told">
      <div class="told-head">
        <h3>{property.name}</h3>
        {isViolated && firstStep !== cursor && (
          <button type="button" onClick={() => goToStep(firstStep)}>
            Go to the violation at step {firstStep}
          </button>
        )}
      </div>
      <p>
        {property.sentence} <span class="dim">({property.source})</span>
      </p>
      <p>
        <code>{property.formula}</code>
      </p>
      {isViolated && firstStep <= cursor && (
        <p class="bad-text">
          Violated at step {firstStep}: {violationReason}.
        </p>
      )}
      {status === 'unjudged' && <p>The formula says this only if quorums overlap.</p>}
      {isViolated && firstStep > cursor && (
        <p>The invariant holds so far, but a later step of this run violates it.</p>
      )}
    </div>
  );
}

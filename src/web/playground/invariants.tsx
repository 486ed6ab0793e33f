/**
 * The invariants panel, which shows whether each property holds at the cursor and explains the
 * selected one.
 */
import { useState } from 'preact/hooks';
import type { Verdict } from '../run/verdicts.js';

interface InvariantsProps {
  readonly verdicts: readonly Verdict[];
  readonly cursor: number;
  readonly go: (step: number) => void;
}

/** Returns the symbol, label and style for a property's status at the cursor. */
function statusAt(
  { property, first }: Verdict,
  cursor: number,
): { readonly sign: string; readonly word: string; readonly kind: 'good' | 'bad' | 'open' } {
  const hasOccurred = first !== null && first <= cursor;
  if (property.kind === 'possibility')
    return hasOccurred
      ? { sign: '✓', word: 'shown', kind: 'good' }
      : { sign: '…', word: 'not yet', kind: 'open' };
  return hasOccurred
    ? { sign: '✗', word: 'broken', kind: 'bad' }
    : { sign: '✓', word: 'holds', kind: 'good' };
}

export function InvariantsView({ verdicts, cursor, go }: InvariantsProps) {
  const [selectedName, selectProperty] = useState<string | null>(null);
  const firstViolated = [...verdicts]
    .filter(
      ({ property, first }) => property.kind !== 'possibility' && first !== null && first <= cursor,
    )
    .sort((a, b) => a.first! - b.first!)[0];
  const shownVerdict =
    verdicts.find(({ property }) => property.name === selectedName) ??
    firstViolated ??
    verdicts.find(({ property: { name } }) => name === 'Agreement' || name === 'NoLostUpdate')!;
  return (
    <section class="panel" aria-labelledby="invariants-title">
      <h2 id="invariants-title">Invariants</h2>
      <div class="halves">
        <ul class="invariants">
          {verdicts.map((verdict) => {
            const { sign, word, kind } = statusAt(verdict, cursor);
            const { name } = verdict.property;
            return (
              <li key={name}>
                <button
                  type="button"
                  class={kind}
                  aria-pressed={name === shownVerdict.property.name}
                  onClick={() => selectProperty(name)}
                >
                  <span aria-hidden="true">{sign}</span> {name} <span class="word">{word}</span>
                </button>
              </li>
            );
          })}
        </ul>
        <PropertyDetails verdict={shownVerdict} cursor={cursor} go={go} />
      </div>
    </section>
  );
}

function PropertyDetails({
  verdict,
  cursor,
  go,
}: {
  readonly verdict: Verdict;
  readonly cursor: number;
  readonly go: (step: number) => void;
}) {
  const { property, first, because } = verdict;
  const isViolated = first !== null && property.kind !== 'possibility';
  return (
    <div class="told">
      <div class="told-head">
        <h3>{property.name}</h3>
        {isViolated && first !== cursor && (
          <button type="button" onClick={() => go(first)}>
            Go to step {first}, where it breaks
          </button>
        )}
      </div>
      <p>
        {property.sentence} <span class="dim">({property.source})</span>
      </p>
      <p>
        <code>{property.formula}</code>
      </p>
      {isViolated && first <= cursor && (
        <p class="bad-text">
          Broken at step {first}: {because}.
        </p>
      )}
      {isViolated && first > cursor && (
        <p>Nothing is wrong up to here; a later step of this run breaks it.</p>
      )}
    </div>
  );
}

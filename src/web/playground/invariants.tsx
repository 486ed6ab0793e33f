/** The invariants: each holds or is broken up to here; of the one that is picked, what it says. */
import { useState } from 'preact/hooks';
import type { Verdict } from '../run/verdicts.js';

interface InvariantsProps {
  readonly verdicts: readonly Verdict[];
  readonly cursor: number;
  readonly go: (to: number) => void;
}

/** What there is to say after so many steps. */
function standingOf(
  { property, first }: Verdict,
  cursor: number,
): { readonly sign: string; readonly word: string; readonly kind: 'good' | 'bad' | 'open' } {
  const isPast = first !== null && first <= cursor;
  if (property.kind === 'possibility')
    return isPast
      ? { sign: '✓', word: 'shown', kind: 'good' }
      : { sign: '…', word: 'not yet', kind: 'open' };
  return isPast
    ? { sign: '✗', word: 'broken', kind: 'bad' }
    : { sign: '✓', word: 'holds', kind: 'good' };
}

export function InvariantsView({ verdicts, cursor, go }: InvariantsProps) {
  const [picked, pick] = useState<string | null>(null);
  const firstBroken = [...verdicts]
    .filter(
      ({ property, first }) => property.kind !== 'possibility' && first !== null && first <= cursor,
    )
    .sort((one, other) => one.first! - other.first!)[0];
  const shown =
    verdicts.find(({ property }) => property.name === picked) ??
    firstBroken ??
    verdicts.find(({ property: { name } }) => name === 'Agreement' || name === 'NoLostUpdate')!;
  return (
    <section class="panel" aria-labelledby="invariants-title">
      <h2 id="invariants-title">Invariants</h2>
      <div class="halves">
        <ul class="invariants">
          {verdicts.map((verdict) => {
            const { sign, word, kind } = standingOf(verdict, cursor);
            const { name } = verdict.property;
            return (
              <li key={name}>
                <button
                  type="button"
                  class={kind}
                  aria-pressed={name === shown.property.name}
                  onClick={() => pick(name)}
                >
                  <span aria-hidden="true">{sign}</span> {name} <span class="word">{word}</span>
                </button>
              </li>
            );
          })}
        </ul>
        <Told verdict={shown} cursor={cursor} go={go} />
      </div>
    </section>
  );
}

function Told({
  verdict,
  cursor,
  go,
}: {
  readonly verdict: Verdict;
  readonly cursor: number;
  readonly go: (to: number) => void;
}) {
  const { property, first, because } = verdict;
  const isBroken = first !== null && property.kind !== 'possibility';
  return (
    <div class="told">
      <div class="told-head">
        <h3>{property.name}</h3>
        {isBroken && first !== cursor && (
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
      {isBroken && first <= cursor && (
        <p class="bad-text">
          Broken at step {first}: {because}.
        </p>
      )}
      {isBroken && first > cursor && (
        <p>Nothing is wrong up to here; a later step of this run breaks it.</p>
      )}
    </div>
  );
}

/** The invariants beside the picture, under the step in which a node went wrong. */

import type { ShownInvariant } from '../lessons/invariants.js';
import type { Playback } from '../playback/playback.js';
import { Cause } from './verdict.js';

interface InvariantListProps {
  readonly invariants: readonly ShownInvariant[];
  /** The invariant whose name a lesson teaches. */
  readonly subject: string | undefined;
  readonly playback: Playback;
  readonly cursor: number;
  readonly goToStep: (step: number) => void;
}

const SIGNS = { holds: '✓', broken: '✗', unjudged: '?' } as const;

export function InvariantList({
  invariants,
  subject,
  playback,
  cursor,
  goToStep,
}: InvariantListProps) {
  const harm = playback.rows.slice(0, cursor).find((row) => row.harm !== undefined)?.harm;
  // Three reasons at once would not fit. Each of the others shows in its own step.
  const steps = invariants.flatMap(({ failure }) => failure?.step ?? []);
  const isExplained = (step: number): boolean =>
    step === Math.min(...steps) || step === Math.max(...steps);
  return (
    <section class="checks" aria-labelledby="checks-title">
      {harm !== undefined && <p class="harm bad-text">✗ {harm}.</p>}
      <Cause playback={playback} cursor={cursor} goToStep={goToStep} />
      <h2 id="checks-title">Invariants</h2>
      <ul aria-live="polite">
        {invariants.map(({ name, sentence, status, failure }) => (
          <li key={name} class={status} title={name}>
            <span class="sign" role="img" aria-label={status}>
              {SIGNS[status]}
            </span>
            <span class="sentence">
              {sentence}{' '}
              {name === subject && failure === undefined && <span class="name">{name}</span>}
            </span>
            {status === 'unjudged' && (
              <span class="reason">{name} assumes that quorums overlap.</span>
            )}
            {failure && (
              <span class="reason">
                <span class="name">{name}</span>{' '}
                {failure.step === 0 ? (
                  'fails from the start'
                ) : (
                  <button type="button" class="link" onClick={() => goToStep(failure.step)}>
                    broke in step {failure.step}
                  </button>
                )}
                {isExplained(failure.step) && `: ${failure.reason}`}.
              </span>
            )}
          </li>
        ))}
      </ul>
    </section>
  );
}

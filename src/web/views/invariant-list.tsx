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
  // A phone pins the latest failure in view, and beside an answer only its details fit.
  const latestStep = Math.max(...invariants.flatMap(({ failure }) => failure?.step ?? []));
  const latest = invariants.filter(({ failure }) => failure?.step === latestStep).at(-1)?.name;
  return (
    <section class="checks" aria-labelledby="checks-title">
      {harm !== undefined && <p class="harm bad-text">✗ {harm}.</p>}
      <Cause playback={playback} cursor={cursor} goToStep={goToStep} />
      <h2 id="checks-title">Invariants</h2>
      <ul aria-live="polite">
        {invariants.map(({ name, sentence, status, failure }) => (
          <li key={name} class={name === latest ? `${status} latest` : status} title={name}>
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
                {failure.reason !== '' && <span class="detail">: {failure.reason}</span>}.
              </span>
            )}
          </li>
        ))}
      </ul>
    </section>
  );
}

/** Draws the insides of the picture's nodes and messages. Each also has its state in hidden words. */

import type { Envelope } from './envelopes.js';
import type { AcceptorFigure, LeaderFigure, Progress } from './picture.js';

const Badge = ({ ballot, title }: { readonly ballot: string; readonly title: string }) =>
  ballot === '' ? null : (
    <span class="badge" key={ballot} title={`${title} ballot ${ballot}`}>
      {ballot}
    </span>
  );

const Pips = ({ received, missing, rejections }: Progress) => (
  <span class="pips">
    {Object.entries({ received, missing, rejected: rejections }).map(([kind, count]) =>
      Array.from({ length: count }, (_, index) => <i key={`${kind}${index}`} class={kind} />),
    )}
  </span>
);

export const Leader = ({ id, ballot, proposal, progress, description }: LeaderFigure) => (
  <>
    <span class="hidden">
      {id} {description}
    </span>
    <span class="body" aria-hidden="true">
      <span class="name">{id}</span>
      <Badge ballot={ballot} title="Leads" />
      <span class="caption">
        {proposal && (
          <span>
            <span class="word">proposes </span>
            <b>{proposal.label}</b>
          </span>
        )}
        {progress && (
          <span>
            <Pips {...progress} />
            <span class="word"> {progress.replies}</span>
          </span>
        )}
      </span>
    </span>
  </>
);

export const Acceptor = ({ id, ballot, votes, health, description }: AcceptorFigure) => (
  <>
    <span class="hidden">
      {id} {health === 'up' ? '' : `${health}, `}
      {description}
    </span>
    <span class="body" aria-hidden="true">
      {votes.map(({ label, colour }) => (
        <span key={label} class={`vote ${colour}`}>
          {label}
        </span>
      ))}
      <Badge ballot={ballot} title="Has promised" />
      <span class="name">{id}</span>
    </span>
  </>
);

export const Message = ({
  text,
  from,
  to,
  status,
  letter,
  isDot,
}: Envelope & { readonly isDot: boolean }) => (
  <>
    {isDot && <span class="point" data-letter={letter} aria-hidden="true" />}
    <span class={isDot ? 'hidden' : 'label'}>{text}</span>
    <span class="hidden">
      {' '}
      from {from} to {to}, {status}
    </span>
  </>
);

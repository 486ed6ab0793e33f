/** Draws the insides of the picture's nodes and messages. Each also has its state in hidden words. */

import type { PromiseLine } from './caption.js';
import type { Envelope } from './envelopes.js';
import type { AcceptorFigure, Figure, LeaderFigure, Progress } from './picture.js';

/** A longer name gets smaller letters. */
const MAX_LARGE_NAME_LENGTH = 3;

const Badge = ({ ballot, title }: { readonly ballot: string; readonly title: string }) =>
  ballot === '' ? null : (
    <span class="badge" key={ballot} title={`${title} ballot ${ballot}`}>
      {ballot}
    </span>
  );

const Description = ({ id, health, isCut, description }: Figure) => (
  <span class="hidden">
    {id} {health === 'up' ? '' : `${health}, `}
    {isCut ? 'cut off, ' : ''}
    {description}
  </span>
);

const Name = ({ id, name, isCut }: Figure) => (
  <>
    <span class={name.length > MAX_LARGE_NAME_LENGTH ? 'name long' : 'name'} title={id}>
      {name}
    </span>
    {isCut && <span class="barrier">cut off</span>}
  </>
);

const Pips = ({ replies, received, missing, rejections }: Progress) =>
  received + missing + rejections === 0 ? null : (
    <span class="count-line">
      <span class="pips">
        {Object.entries({ received, missing, rejected: rejections }).map(([kind, count]) =>
          Array.from({ length: count }, (_, index) => <i key={`${kind}${index}`} class={kind} />),
        )}
      </span>
      <span class="word"> {replies}</span>
    </span>
  );

const PromiseRow = ({ name, reports, note, isInQuorum, isMistaken }: PromiseLine) => (
  <span class={`promise${isInQuorum ? ' in-quorum' : ''}${isMistaken ? ' mistaken' : ''}`}>
    <span>{name}</span>
    {reports.map(({ label, colour, ballot, use = '' }) => (
      <span key={`${label} ${ballot}`} class={`reported ${colour} ${use}`}>
        <b>{label}</b> in {ballot}
      </span>
    ))}
    {note && <span class="note">{note}</span>}
  </span>
);

const Caption = ({ proposal, progress, promises }: LeaderFigure) => (
  <span class="caption">
    {proposal
      ? promises.length > 0 && <span class="word">promises</span>
      : progress && <Pips {...progress} />}
    {promises.map((promise, index) => (
      <PromiseRow key={index} {...promise} />
    ))}
    {proposal && (
      <span class="proposal">
        <span>
          <span class="word">proposes </span>
          <b>{proposal.label}</b>
        </span>
        {progress && <Pips {...progress} />}
      </span>
    )}
  </span>
);

export const Leader = (leader: LeaderFigure) => (
  <>
    <Description {...leader} />
    <span class="body" aria-hidden="true">
      <Name {...leader} />
      <Badge ballot={leader.ballot} title="Leads" />
      {leader.health === 'up' ? <Caption {...leader} /> : <span class="caption">crashed</span>}
    </span>
  </>
);

export const Acceptor = (acceptor: AcceptorFigure) => (
  <>
    <Description {...acceptor} />
    <span class="body" aria-hidden="true">
      {acceptor.votes.map(({ label, colour, ballot }) => (
        <span key={`${label} ${ballot}`} class={`vote ${colour}`}>
          {label} <small>in {ballot}</small>
        </span>
      ))}
      <Badge ballot={acceptor.ballot} title="Has promised" />
      <Name {...acceptor} />
    </span>
  </>
);

export const Message = ({
  text,
  from,
  to,
  status,
  shortText,
  isDot,
}: Envelope & { readonly isDot: boolean }) => (
  <>
    {isDot && (
      <span class="point" aria-hidden="true">
        {shortText}
      </span>
    )}
    <span class={isDot ? 'hidden' : 'label'}>{text}</span>
    <span class="hidden">
      {' '}
      from {from} to {to}, {status}
    </span>
  </>
);

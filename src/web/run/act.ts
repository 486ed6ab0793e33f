/** What can be done in a run: the actions of the model, and the loss of a message, which changes nothing but what is under way. */
import type { Action } from '../../../model/synod.js';
import type { Names } from '../../../model/words.js';
import { PLAIN_NAMES } from '../../../model/words.js';

/** The delivery of a request. */
export type Delivery = Extract<Action, { kind: 'promise' | 'vote' }>;

/** The copy of a message that was on its way to an acceptor is lost. It can be sent again. */
export interface Loss {
  readonly kind: 'lose';
  readonly delivery: Delivery;
}

export type Act = Action | Loss;

const { ballot: ballotText, value: valueText, acceptor: acceptorText } = PLAIN_NAMES;

const requestText = (action: Delivery, { ballot, value }: Names): string =>
  action.kind === 'promise'
    ? `prepare(${ballot(action.ballot)})`
    : `accept(${ballot(action.ballot)}, ${value(action.value)})`;

/** An act in a few words: `prepare(2) → a1`. */
export function showAct(act: Act, names: Names = PLAIN_NAMES): string {
  switch (act.kind) {
    case 'prepare':
      return `prepare(${names.ballot(act.ballot)})`;
    case 'accept':
      return `accept(${names.ballot(act.ballot)}, ${names.value(act.value)})`;
    case 'promise':
    case 'vote':
      return `${requestText(act, names)} → ${names.acceptor(act.acceptor)}`;
    case 'crash':
      return `crash ${names.acceptor(act.acceptor)}`;
    case 'act':
      return `${names.acceptor(act.acceptor)} goes on`;
    case 'learn':
      return `${names.acceptor(act.acceptor)} learns${act.value === undefined ? '' : ` ${names.value(act.value)}`}`;
    case 'lose':
      return `lose ${showAct(act.delivery, names)}`;
  }
}

/** An act as the link has it: `prepare1`, `prepare1~a2`, `accept1x`, `accept1x~a2`, `crash~a1`, `act~a1`, `learnx~a1`, `lose:accept1x~a2`. */
export function writeAct(act: Act): string {
  switch (act.kind) {
    case 'prepare':
      return `prepare${ballotText(act.ballot)}`;
    case 'accept':
      return `accept${ballotText(act.ballot)}${valueText(act.value)}`;
    case 'promise':
      return `prepare${ballotText(act.ballot)}~${acceptorText(act.acceptor)}`;
    case 'vote':
      return `accept${ballotText(act.ballot)}${valueText(act.value)}~${acceptorText(act.acceptor)}`;
    case 'crash':
    case 'act':
      return `${act.kind}~${acceptorText(act.acceptor)}`;
    case 'learn':
      return `learn${act.value === undefined ? '' : valueText(act.value)}~${acceptorText(act.acceptor)}`;
    case 'lose':
      return `lose:${writeAct(act.delivery)}`;
  }
}

const VALUES = Array.from({ length: 6 }, (_, value) => valueText(value));
const WRITTEN = /^(?:(prepare|accept)([1-9])([a-z]?)|(crash|act|learn)([a-z]?))(?:~a([1-9]))?$/;

/** The act that this is the text of; null if there is none. */
export function readAct(text: string): Act | null {
  if (text.startsWith('lose:')) {
    const delivery = readAct(text.slice('lose:'.length));
    return delivery !== null && (delivery.kind === 'promise' || delivery.kind === 'vote')
      ? { kind: 'lose', delivery }
      : null;
  }
  const [, request, number, letter, local, learned, place] = WRITTEN.exec(text) ?? [];
  const acceptor = place === undefined ? null : Number(place) - 1;
  if (local !== undefined && learned !== '')
    return acceptor === null || local !== 'learn' || !VALUES.includes(learned!)
      ? null
      : { kind: local, acceptor, value: VALUES.indexOf(learned!) };
  if (local !== undefined)
    return acceptor === null ? null : { kind: local as 'crash' | 'act' | 'learn', acceptor };
  if (request === undefined) return null;
  const [ballot, value] = [Number(number), VALUES.indexOf(letter!)];
  if ((request === 'accept') !== value >= 0) return null;
  if (request === 'prepare')
    return letter !== ''
      ? null
      : acceptor === null
        ? { kind: 'prepare', ballot }
        : { kind: 'promise', acceptor, ballot };
  return acceptor === null
    ? { kind: 'accept', ballot, value }
    : { kind: 'vote', acceptor, ballot, value };
}

export const sameAct = (one: Act, other: Act): boolean => writeAct(one) === writeAct(other);

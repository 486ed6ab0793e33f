/**
 * Defines the steps of a run on the page: the model's actions, plus message loss, which leaves the
 * model state unchanged.
 */
import type { Action } from '../../../model/synod.js';
import type { Names } from '../../../model/types.js';
import { PLAIN_NAMES, showValueOf } from '../../../model/types.js';

/** An action that delivers a prepare or an accept to an acceptor. */
export type Delivery = Extract<Action, { kind: 'promise' | 'vote' }>;

/** The loss of one copy of a message to an acceptor. The message can still be delivered later. */
export interface MessageLoss {
  readonly kind: 'lose';
  readonly delivery: Delivery;
}

export type RunAction = Action | MessageLoss;

const { ballot: ballotName, value: valueName, acceptor: acceptorName } = PLAIN_NAMES;

export const formatRequest = (action: Delivery, names: Names): string =>
  action.kind === 'promise'
    ? `prepare(${names.ballot(action.ballot)})`
    : `accept(${names.ballot(action.ballot)}, ${showValueOf(action, names)})`;

/** Formats a step for display, as in `prepare(2) → a1`. */
export function formatRunAction(runAction: RunAction, names: Names = PLAIN_NAMES): string {
  switch (runAction.kind) {
    case 'prepare':
      return `prepare(${names.ballot(runAction.ballot)})`;
    case 'accept':
      return `accept(${names.ballot(runAction.ballot)}, ${showValueOf(runAction, names)})`;
    case 'promise':
    case 'vote':
      return `${formatRequest(runAction, names)} → ${names.acceptor(runAction.acceptor)}`;
    case 'crash':
      return `crash ${names.acceptor(runAction.acceptor)}`;
    case 'act':
      return `${names.acceptor(runAction.acceptor)} continues`;
    case 'learn':
      return (
        `${names.acceptor(runAction.acceptor)} ` +
        `learns${runAction.value === undefined ? '' : ` ${names.value(runAction.value)}`}`
      );
    case 'lose':
      return `lose ${formatRunAction(runAction.delivery, names)}`;
  }
}

/**
 * Formats a step in the compact notation that URLs use: `prepare1`, `prepare1~a2`, `accept1x`,
 * `accept1x~a2`, `crash~a1`, `act~a1`, `learnx~a1` or `lose:accept1x~a2`.
 */
export function serializeRunAction(runAction: RunAction): string {
  switch (runAction.kind) {
    case 'prepare':
      return `prepare${ballotName(runAction.ballot)}`;
    case 'accept':
      return `accept${ballotName(runAction.ballot)}${valueName(runAction.value)}`;
    case 'promise':
      return `prepare${ballotName(runAction.ballot)}~${acceptorName(runAction.acceptor)}`;
    case 'vote':
      return `accept${ballotName(runAction.ballot)}${valueName(runAction.value)}~${acceptorName(runAction.acceptor)}`;
    case 'crash':
    case 'act':
      return `${runAction.kind}~${acceptorName(runAction.acceptor)}`;
    case 'learn':
      return (
        'learn' +
        (runAction.value === undefined ? '' : valueName(runAction.value)) +
        `~${acceptorName(runAction.acceptor)}`
      );
    case 'lose':
      return `lose:${serializeRunAction(runAction.delivery)}`;
  }
}

const VALUE_LETTERS = Array.from({ length: 6 }, (_, value) => valueName(value));
const ACTION_PATTERN =
  /^(?:(prepare|accept)([1-9])([a-z]?)|(crash|act|learn)([a-z]?))(?:~a([1-9]))?$/;

/**
 * Parses a step in the compact notation that URLs use, such as `accept1x~a2`. Returns null if the
 * text is not a valid step.
 */
export function parseRunAction(text: string): RunAction | null {
  if (text.startsWith('lose:')) {
    const delivery = parseRunAction(text.slice('lose:'.length));
    return delivery !== null && (delivery.kind === 'promise' || delivery.kind === 'vote')
      ? { kind: 'lose', delivery }
      : null;
  }
  const [, request, ballotDigit, valueLetter, localAction, learnedValueLetter, acceptorDigit] =
    ACTION_PATTERN.exec(text) ?? [];
  const acceptor = acceptorDigit === undefined ? null : Number(acceptorDigit) - 1;
  if (localAction !== undefined && learnedValueLetter !== '')
    return acceptor === null ||
      localAction !== 'learn' ||
      !VALUE_LETTERS.includes(learnedValueLetter!)
      ? null
      : { kind: localAction, acceptor, value: VALUE_LETTERS.indexOf(learnedValueLetter!) };
  if (localAction !== undefined)
    return acceptor === null ? null : { kind: localAction as 'crash' | 'act' | 'learn', acceptor };
  if (request === undefined) return null;
  const [ballot, value] = [Number(ballotDigit), VALUE_LETTERS.indexOf(valueLetter!)];
  if ((request === 'accept') !== value >= 0) return null;
  if (request === 'prepare')
    return valueLetter !== ''
      ? null
      : acceptor === null
        ? { kind: 'prepare', ballot }
        : { kind: 'promise', acceptor, ballot };
  return acceptor === null
    ? { kind: 'accept', ballot, value }
    : { kind: 'vote', acceptor, ballot, value };
}

export const isSameRunAction = (a: RunAction, b: RunAction): boolean =>
  serializeRunAction(a) === serializeRunAction(b);

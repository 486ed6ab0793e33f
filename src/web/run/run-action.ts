/**
 * Defines the steps of a run on the page: the model's actions, faults that only withhold such
 * actions, and the loss of a disk.
 */

import type { Action } from '../../../model/synod.js';
import { type Names, PLAIN_NAMES, showValueOf } from '../../../model/types.js';

/** An action that delivers a prepare or an accept to an acceptor. */
export type Delivery = Extract<Action, { kind: 'promise' | 'vote' }>;

/** The network loses or duplicates a request. In the model, any sent request can always arrive. */
interface NetworkFault {
  readonly kind: 'lose' | 'copy';
  readonly delivery: Delivery;
}

/** An acceptor crashes and stays down. The model's action `crash` then restarts it. */
interface Outage {
  readonly kind: 'down';
  readonly acceptor: number;
}

/** An acceptor restarts without its disk. This is the action `crash` of a mutant of the model. */
interface DiskLoss {
  readonly kind: 'wipe';
  readonly acceptor: number;
}

/** A leader crashes or restarts, or all links of a node are cut or mended. */
export type NodeChange =
  | { readonly kind: 'leaderDown' | 'leaderUp'; readonly role: 'leader'; readonly node: number }
  | { readonly kind: 'cut' | 'mend'; readonly role: 'leader' | 'acceptor'; readonly node: number };

export type RunAction = Action | NetworkFault | Outage | DiskLoss | NodeChange;

export const isNodeChange = (action: RunAction): action is NodeChange => 'role' in action;

export const isModelAction = (action: RunAction): action is Action =>
  !('delivery' in action || isNodeChange(action)) &&
  action.kind !== 'down' &&
  action.kind !== 'wipe';

/** Returns the action itself, or the model's action that a fault concerns. */
export function modelActionOf(action: Exclude<RunAction, NodeChange>): Action {
  if ('delivery' in action) return action.delivery;
  return isModelAction(action) ? action : { kind: 'crash', acceptor: action.acceptor };
}

const NODE_CHANGES = {
  leaderDown: { verb: 'crash', token: 'down' },
  leaderUp: { verb: 'restart', token: 'up' },
  cut: { verb: 'cut off', token: 'cut' },
  mend: { verb: 'reconnect', token: 'mend' },
} as const;

export const formatNodeChange = ({ kind }: NodeChange, nodeName: string): string =>
  `${NODE_CHANGES[kind].verb} ${nodeName}`;

const plainNodeName = ({ role, node }: NodeChange): string =>
  `${role === 'leader' ? 'p' : 'a'}${node + 1}`;

const { ballot: ballotName, value: valueName, acceptor: acceptorName } = PLAIN_NAMES;

export const formatRequest = (action: Delivery, names: Names): string =>
  action.kind === 'promise'
    ? `prepare(${names.ballot(action.ballot)})`
    : `accept(${names.ballot(action.ballot)}, ${showValueOf(action, names)})`;

/** Formats a step for display, as in `prepare(2) → a1`. */
export function formatRunAction(runAction: RunAction, names: Names = PLAIN_NAMES): string {
  if (isNodeChange(runAction)) return formatNodeChange(runAction, plainNodeName(runAction));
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
    case 'down':
      return `${names.acceptor(runAction.acceptor)} crashes`;
    case 'wipe':
      return `restart ${names.acceptor(runAction.acceptor)} without its disk`;
    case 'act':
      return `${names.acceptor(runAction.acceptor)} continues`;
    case 'learn':
      return (
        `${names.acceptor(runAction.acceptor)} ` +
        `learns${runAction.value === undefined ? '' : ` ${names.value(runAction.value)}`}`
      );
    case 'lose':
      return `lose ${formatRunAction(runAction.delivery, names)}`;
    case 'copy':
      return `duplicate ${formatRunAction(runAction.delivery, names)}`;
  }
}

/**
 * Formats a step in the compact notation that URLs use: `prepare1`, `prepare1~a2`, `accept1x`,
 * `accept1x~a2`, `crash~a1`, `down~a1`, `wipe~a1`, `act~a1`, `learnx~a1`, `lose:accept1x~a2`,
 * `copy:accept1x~a2`, `down~p1`, `up~p1`, `cut~a1` or `mend~p1`.
 */
export function serializeRunAction(runAction: RunAction): string {
  if (isNodeChange(runAction))
    return `${NODE_CHANGES[runAction.kind].token}~${plainNodeName(runAction)}`;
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
    case 'down':
    case 'wipe':
    case 'act':
      return `${runAction.kind}~${acceptorName(runAction.acceptor)}`;
    case 'learn':
      return (
        'learn' +
        (runAction.value === undefined ? '' : valueName(runAction.value)) +
        `~${acceptorName(runAction.acceptor)}`
      );
    case 'lose':
    case 'copy':
      return `${runAction.kind}:${serializeRunAction(runAction.delivery)}`;
  }
}

const VALUE_LETTERS = Array.from({ length: 6 }, (_, value) => valueName(value));
const ACTION_PATTERN =
  /^(?:(prepare|accept)([1-9])([a-z]?)|(crash|down|wipe|act|learn)([a-z]?))(?:~a([1-9]))?$/;

function parseNodeChange(text: string): NodeChange | null {
  const [, token, letter, digit] = /^([a-z]+)~([pa])([1-9])$/.exec(text) ?? [];
  const [role, node] = [letter === 'p' ? 'leader' : 'acceptor', Number(digit) - 1] as const;
  if (token === 'cut' || token === 'mend') return { kind: token, role, node };
  return role === 'leader' && (token === 'down' || token === 'up')
    ? { kind: token === 'down' ? 'leaderDown' : 'leaderUp', role, node }
    : null;
}

/**
 * Parses a step in the compact notation that URLs use, such as `accept1x~a2`. Returns null if the
 * text is not a valid step.
 */
export function parseRunAction(text: string): RunAction | null {
  const fault = (['lose', 'copy'] as const).find((kind) => text.startsWith(`${kind}:`));
  if (fault !== undefined) {
    const delivery = parseRunAction(text.slice(fault.length + 1));
    return delivery !== null && (delivery.kind === 'promise' || delivery.kind === 'vote')
      ? { kind: fault, delivery }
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
    return acceptor === null
      ? null
      : { kind: localAction as 'crash' | 'down' | 'wipe' | 'act' | 'learn', acceptor };
  if (request === undefined) return parseNodeChange(text);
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

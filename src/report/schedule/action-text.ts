/** Formats the actions of a schedule and their messages. */

import { plural } from '../../base/base.js';
import { increment } from '../../base/counts.js';
import { stringifyExactJson } from '../../base/exact-json.js';
import { isObject } from '../../base/objects.js';
import { truncateText } from '../../base/truncate-text.js';
import { formatTicks, kindOfAction } from '../../schedule/actions.js';
import type { Envelope } from '../../schedule/schedule.js';
import { dataOf } from '../../schedule/segment.js';
import type { NotedAction, NotedEnvelope } from './schedule-history.js';

/** Only bulk data, such as a snapshot, should reach this limit. */
const MAX_VALUE_CHARS = 1000;

const SENDER_FIELD = /^(from|src|source|sender)$/i;
const RECIPIENT_FIELD = /^(to|dest|dst|destination|recipient|receiver)$/i;
/** The starters' hosts match a reply to its call with these. */
const CALL_FIELD = /^rpc(Reply)?$/;
const BODY_FIELD = /^(body|content|msg|message|payload)$/i;

const isEmpty = (value: unknown): boolean =>
  value === '' || (typeof value === 'object' && Object.keys(value ?? {}).length === 0);

/** Node n2 is also known as 2. */
const namesNode = (value: unknown, node: string): boolean =>
  value === node || value === Number(node.slice(1));

/** Returns the readable form of what a program wrote to a simulated socket. */
export const sentTextOf = (message: unknown): string | undefined =>
  isObject(message) &&
  ('wire' in message || 'datagram' in message) &&
  typeof message.text === 'string'
    ? message.text
    : undefined;

const CUT_TEXT = /(\.\.\.|…)( \(\d+ bytes\))?$/;
const HTTP_HEADERS = /^(.*HTTP\/1\..*)\r\n[^]*?\r\n\r\n/;

/** Like `sentTextOf`, but restores a plain text that the layer has cut. */
export function wholeTextOf(envelope: NotedEnvelope): string | undefined {
  const text = envelope.text ?? sentTextOf(envelope.message);
  if (text === undefined || !CUT_TEXT.test(text)) return text;
  const whole = dataOf(envelope).toString().replace(HTTP_HEADERS, '$1 ').replaceAll(/\s+/g, ' ');
  return /[\p{Cc}\ufffd]/u.test(whole) ? text : whole.trim();
}

/**
 * Returns a message without its envelope and its empty fields. `false` and 0 are not empty, and an
 * address that differs from the real one stays, because either may show the bug.
 */
export function shortenMessage({ from, to, message }: Envelope): unknown {
  if (!isObject(message)) return withoutEmptyFields(message);
  const bodyName = Object.keys(message).find((name) => BODY_FIELD.test(name));
  const hasBody = bodyName !== undefined;
  const addresses = Object.keys(message).filter(
    (name) =>
      (SENDER_FIELD.test(name) && namesNode(message[name], from)) ||
      (RECIPIENT_FIELD.test(name) && namesNode(message[name], to)),
  );
  // A lone "from": 2 may be a slot.
  const isEnvelope = (name: string): boolean =>
    (hasBody && CALL_FIELD.test(name)) ||
    (addresses.includes(name) && (addresses.length > 1 || typeof message[name] === 'string'));
  const fields = Object.entries(message).filter(([name]) => !isEnvelope(name));
  const contentName = fields.length === 1 ? fields[0]![0] : bodyName;
  const otherFields = Object.fromEntries(fields.filter(([name]) => name !== contentName));
  if (contentName === undefined) return withoutEmptyFields(otherFields);
  const content = shortenMessage({ from, to, message: message[contentName] });
  if (hasBody && fields.length === 1) return content;
  // The content goes last, so that the line begins with the message's type.
  return withoutEmptyFields({ ...otherFields, [contentName]: content });
}

function withoutEmptyFields(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutEmptyFields);
  if (!isObject(value)) return value;
  const fields = Object.entries(value);
  // An only field names a variant, as in {"Heartbeat":{}}.
  const kept = fields.length === 1 ? fields : fields.filter(([, field]) => !isEmpty(field));
  return Object.fromEntries(kept.map(([name, field]) => [name, withoutEmptyFields(field)]));
}

/** Formats an action, for example `deliver n1 -> n2: {"kind":"prepare"}`. */
export const formatNodeAction = (action: NotedAction): string => formatAction(action, false);

/** Like `formatNodeAction`, but leaves out only the encoding of a program's message. */
export const formatWholeAction = (action: NotedAction): string => formatAction(action, true);

/** A program's timers have ids such as "interval-1", so their lines name them if they are known. */
const nameTimer = ({ timer, node, setAt }: NotedAction & { do: 'fire' }): string =>
  `${setAt?.join('+') ?? JSON.stringify(timer)} of ${node}`;

/** The lines are those of an action's last tick, which may be the only timeout. */
const formatSilentTicks = (ticks = 1): string =>
  ticks === 1 ? '' : `, after ${plural(ticks - 1, 'silent tick')}`;

/** Lists the timers that these actions fire, for example `"tick" of n1 (3 times)`. */
export function listTimers(actions: readonly NotedAction[]): string {
  const counts = new Map<string, number>();
  for (const action of actions) {
    if (action.do !== 'fire') continue;
    const { ticks = 1, setAt, node } = action;
    if (ticks > 1)
      increment(counts, setAt ? `a silent tick of ${node}` : nameTimer(action), ticks - 1);
    increment(counts, nameTimer(action));
  }
  return [...counts].map(([timer, times]) => timer + formatTicks(times)).join(', ');
}

function formatAction(action: NotedAction, isWhole: boolean): string {
  if (action.do === 'fire' && action.setAt !== undefined)
    return `fire timer ${nameTimer(action)}${isWhole ? ` (${JSON.stringify(action.timer)})` : ''}${formatSilentTicks(action.ticks)}`;
  const format = (value: unknown): string =>
    truncateText(stringifyExactJson(value), isWhole ? Infinity : MAX_VALUE_CHARS);
  function formatMessage(envelope: NotedEnvelope): string {
    if (isWhole) return wholeTextOf(envelope) ?? format(envelope.message);
    const sentText = envelope.text ?? sentTextOf(envelope.message);
    return sentText === undefined
      ? format(shortenMessage(envelope))
      : truncateText(sentText, MAX_VALUE_CHARS);
  }
  return kindOfAction(action).text(action, { value: format, message: formatMessage });
}

/** Short texts for the messages, actions and events of a schedule. */

import { typeNameOf } from '../../../model/nodes/text.js';
import { restoreExactNumbers } from '../../base/exact-json.js';
import { isObject } from '../../base/objects.js';
import { truncateText } from '../../base/truncate-text.js';
import { formatNodeAction, sentTextOf, shortenMessage } from '../../report/schedule/action-text.js';
import { type NotedEnvelope, hasMessage } from '../../report/schedule/schedule-history.js';
import { describeEventWithSource } from '../../report/text/event.js';
import type { Envelope, NodeAction } from '../../schedule/schedule.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { valueText } from './state-changes.js';

const MAX_NAME_CHARS = 24;
const MAX_MESSAGE_CHARS = 80;

/** Splits a message into its type and the rest, unless it has no type that names it. */
function splitMessage(envelope: NotedEnvelope): { name?: string; content: unknown } {
  const content = envelope.text ?? sentTextOf(envelope.message) ?? shortenMessage(envelope);
  if (!isObject(content)) return { content };
  const name = typeNameOf(content);
  const fields = Object.entries(content);
  const others = fields.filter(([, value]) => value !== name);
  const isWrapper = others.length === 1 && isObject(others[0]![1]);
  if (others.length === fields.length)
    return isWrapper ? { name: others[0]![0], content: others[0]![1] } : { content };
  const message = isWrapper ? others[0]![1] : Object.fromEntries(others);
  return { name, content: shortenMessage({ ...envelope, message }) };
}

export function messageName(envelope: Envelope): string {
  const { name, content } = splitMessage(envelope);
  return truncateText(name ?? valueText(content), MAX_NAME_CHARS);
}

/** Gives a long message's name alone, because its first few fields say little. */
export function messageText(envelope: Envelope): string {
  const { name, content } = splitMessage(envelope);
  const text = valueText(content);
  if (name === undefined) return truncateText(text, MAX_MESSAGE_CHARS);
  return text.length > MAX_MESSAGE_CHARS || text === '{}' ? name : `${name} ${text}`;
}

export function actionText(action: NodeAction, formatMessage: typeof messageName): string {
  if (!hasMessage(action)) return formatNodeAction(action);
  const route = `${action.from} → ${action.to}: ${formatMessage(action)}`;
  return action.do === 'deliver' ? route : `${action.do} ${route}`;
}

export function eventText(event: TraceEvent, header: TraceHeader | undefined): string {
  try {
    return restoreExactNumbers(describeEventWithSource(event, header));
  } catch {
    // The reader of schedules does not validate an event's fields.
    return valueText(event);
  }
}

/** Summarizes messages, as in `sends prepare to n2, n3`. */
export function sendClauses(sent: readonly Envelope[]): string[] {
  const receiversByName = new Map<string, Set<string>>();
  for (const envelope of sent) {
    const name = messageName(envelope);
    receiversByName.set(name, (receiversByName.get(name) ?? new Set<string>()).add(envelope.to));
  }
  return [...receiversByName].map(([name, nodes]) => `sends ${name} to ${[...nodes].join(', ')}`);
}

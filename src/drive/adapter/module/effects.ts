/**
 * Turns what an in-process node returns into an answer, in one pass that both copies and validates.
 * It accepts only the usual shape. Anything else goes through the schema, which words the errors.
 * effects.test.ts checks that the two agree.
 */

import type { NodeEvent, NodeOutAnswer, NodeTimer, SentMessage } from '../../../trace/wire/wire.js';
import { copyJson } from '../json.js';

const NONE: never[] = [];

/** The longest timer id that needs no count of code points. */
const MAX_TIMER_ID_LENGTH = 128;

/**
 * Returns the answer with this id, or undefined if the schema must decide. `nodes` holds the ids of
 * nodes that were started, which are known to be valid.
 */
export function copyUsualEffects(
  id: number,
  effects: unknown,
  nodes: Pick<ReadonlySet<string>, 'has'>,
): NodeOutAnswer | undefined {
  if (effects === undefined || effects === null) return { id, out: NONE };
  if (!isPlainEnvelope(effects)) return undefined;
  const answer: NodeOutAnswer = { id, out: NONE };
  for (const name in effects) {
    const items = effects[name];
    if (!Array.isArray(items)) return undefined;
    if (name === 'out') {
      const out = copyMessages(items, nodes);
      if (out === undefined) return undefined;
      answer.out = out;
    } else if (name === 'events') {
      const events = copyEach(items, copyEvent);
      if (events === undefined) return undefined;
      answer.events = events;
    } else if (name === 'timers') {
      const timers = copyEach(items, copyTimer);
      if (timers === undefined) return undefined;
      answer.timers = timers;
    } else return undefined;
  }
  return answer;
}

type Fields = Readonly<Record<string, unknown>>;
type NodeIds = Pick<ReadonlySet<string>, 'has'>;

function copyEach<Item>(
  items: readonly unknown[],
  copyItem: (item: unknown) => Item | undefined,
): Item[] | undefined {
  if (items.length === 0) return NONE;
  const copies = new Array<Item>(items.length);
  for (let index = 0; index < items.length; index++) {
    const copy = copyItem(items[index]);
    if (copy === undefined) return undefined;
    copies[index] = copy;
  }
  return copies;
}

/** Repeats `isPlainObject`, because V8 is much faster in a function that sees few object shapes. */
const isPlainEnvelope = (value: unknown): value is Fields =>
  typeof value === 'object' &&
  value?.constructor === Object &&
  (value as Fields).toJSON === undefined;

/** The receivers of a broadcast share one copy, because each delivery copies it again. */
function copyMessages(items: readonly unknown[], nodes: NodeIds): SentMessage[] | undefined {
  if (items.length === 0) return NONE;
  const copies = new Array<SentMessage>(items.length);
  let original: unknown;
  let message: unknown;
  for (let index = 0; index < items.length; index++) {
    const item = items[index];
    if (!isPlainEnvelope(item)) return undefined;
    for (const name in item) if (name !== 'to' && name !== 'message') return undefined;
    const { to } = item;
    if (item.message !== original) message = copyJson((original = item.message));
    if (typeof to !== 'string' || !nodes.has(to) || message === undefined) return undefined;
    copies[index] = { to, message };
  }
  return copies;
}

function copyEvent(item: unknown): NodeEvent | undefined {
  const event = copyJson(item) as Fields | null | undefined;
  return typeof event?.kind === 'string' && (event.at === undefined || typeof event.at === 'string')
    ? (event as NodeEvent)
    : undefined;
}

function copyTimer(item: unknown): NodeTimer | undefined {
  if (!isPlainEnvelope(item)) return undefined;
  for (const name in item) if (name !== 'id' && name !== 'after') return undefined;
  const { id, after } = item;
  if (typeof id !== 'string' || id === '' || id.length > MAX_TIMER_ID_LENGTH) return undefined;
  if (after === undefined) return { id };
  return typeof after === 'number' && after >= 0 && after < Infinity
    ? { id, after: after + 0 }
    : undefined;
}

/**
 * Turns what an in-process node returns into an answer, in one pass that both copies and validates.
 * It accepts only the usual shape. Anything else goes through the schema, which words the errors.
 * effects.test.ts checks that the two agree.
 */
import type { NodeEvent, NodeOutAnswer, NodeTimer, SentMessage } from '../../trace/wire/wire.js';
import { copyJson, isPlainObject } from '../adapter/json.js';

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
  if (effects === undefined) return { id, out: NONE };
  if (!isPlainObject(effects)) return undefined;
  const answer: NodeOutAnswer = { id, out: NONE };
  for (const name in effects) {
    const items = effects[name];
    if (!Array.isArray(items)) return undefined;
    if (name === 'out') {
      const out = copyEach(items, copyMessage, nodes);
      if (out === undefined) return undefined;
      answer.out = out;
    } else if (name === 'events') {
      const events = copyEach(items, copyEvent, nodes);
      if (events === undefined) return undefined;
      answer.events = events;
    } else if (name === 'timers') {
      const timers = copyEach(items, copyTimer, nodes);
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
  copyItem: (item: Fields, nodes: NodeIds) => Item | undefined,
  nodes: NodeIds,
): Item[] | undefined {
  if (items.length === 0) return NONE;
  const copies = new Array<Item>(items.length);
  for (let index = 0; index < items.length; index++) {
    const item = items[index];
    const copy = isPlainObject(item) ? copyItem(item, nodes) : undefined;
    if (copy === undefined) return undefined;
    copies[index] = copy;
  }
  return copies;
}

function copyMessage(item: Fields, nodes: NodeIds): SentMessage | undefined {
  for (const name in item) if (name !== 'to' && name !== 'message') return undefined;
  const { to } = item;
  const message = copyJson(item.message);
  return typeof to === 'string' && nodes.has(to) && message !== undefined
    ? { to, message }
    : undefined;
}

function copyEvent(item: Fields): NodeEvent | undefined {
  return typeof item.kind === 'string' && (item.at === undefined || typeof item.at === 'string')
    ? (copyJson(item) as NodeEvent)
    : undefined;
}

function copyTimer(item: Fields): NodeTimer | undefined {
  for (const name in item) if (name !== 'id' && name !== 'after') return undefined;
  const { id, after } = item;
  if (typeof id !== 'string' || id === '' || id.length > MAX_TIMER_ID_LENGTH) return undefined;
  if (after === undefined) return { id };
  return typeof after === 'number' && after >= 0 && after < Infinity
    ? { id, after: after + 0 }
    : undefined;
}

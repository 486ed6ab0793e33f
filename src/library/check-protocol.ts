/** The public API for checking a trace against a node model. */

import type { Protocol } from '../../model/protocol.js';
import { isObject } from '../base/objects.js';
import { checkModelTrace } from '../check/node-model/check.js';
import type {
  ModelCheckOptions,
  ModelCheckResult,
  ModelDeclarations,
  ModelEvent,
  ModelLine,
} from '../check/node-model/types.js';
import { isHeapFull } from '../engine/general/heap.nodejs.js';
import {
  booleanValidator,
  createValidator,
  functionValidator,
  limitValidator,
  listOf,
  objectWithFields,
  strictOptions,
  stringValidator,
  validateArguments,
} from './arguments.js';

export type ProtocolEvent = ModelLine & { readonly node: string };
export type ProtocolCheckOptions = ModelDeclarations & ModelCheckOptions;
type Events = Iterable<ProtocolEvent> | AsyncIterable<ProtocolEvent>;

const BATCH_EVENTS = 256;

function isEvent(value: unknown): boolean {
  if (!isObject(value) || typeof value.node !== 'string') return false;
  const { from, to, restart, state, step, message, queued = false } = value;
  if ([from, to, restart, state, step].filter((field) => field !== undefined).length !== 1)
    return false;
  if (typeof (from ?? to) === 'string' || Array.isArray(to))
    return message !== undefined && typeof queued === 'boolean';
  return restart === true || state !== undefined || typeof step === 'string';
}

const eventValidator = createValidator(
  '{ node } with one of { from, message }, { to, message }, { restart: true }, { state } and { step }',
  isEvent,
);

/** A larger integer may have been rounded, so that different ballots look equal. */
function hasExactNumbers(value: unknown): boolean {
  if (typeof value === 'object' && value !== null)
    return Object.values(value).every(hasExactNumbers);
  return typeof value === 'number'
    ? Math.abs(value) <= Number.MAX_SAFE_INTEGER
    : typeof value !== 'bigint';
}

const contentValidator = createValidator(
  'JSON data with numbers below 2^53 (write larger ones as strings)',
  hasExactNumbers,
);
const eventsValidator = createValidator(
  'an iterable of events',
  (value) =>
    typeof value === 'object' &&
    value !== null &&
    (Symbol.iterator in value || Symbol.asyncIterator in value),
);
const optionsValidator = strictOptions({
  complete: booleanValidator,
  lateStart: booleanValidator,
  unloggedRestarts: booleanValidator,
  loggedSteps: listOf(stringValidator),
  maxCandidates: limitValidator,
});

async function* batchesOf(events: Events): AsyncGenerator<ModelEvent[]> {
  const batch: ModelEvent[] = [];
  let index = 0;
  for await (const data of events) {
    if (!isEvent(data))
      validateArguments('checkProtocol', { [`events[${index}]`]: [data, eventValidator] });
    const field = data.state === undefined ? 'message' : 'state';
    if (!hasExactNumbers(data[field]))
      validateArguments('checkProtocol', {
        [`events[${index}].${field}`]: [data[field], contentValidator],
      });
    batch.push({ file: 'events', line: ++index, node: data.node, data });
    if (batch.length === BATCH_EVENTS) yield batch.splice(0);
  }
  yield batch;
}

/**
 * Checks that a node model allows the messages that an implementation's nodes received and sent.
 * Only each node's own order matters. The result numbers the events as lines, from 1.
 *
 * ```ts
 * import { checkProtocol } from 'paxcheck';
 * import { nodeProtocol } from 'paxcheck/model';
 *
 * const receive = (_: null, message: number) => ({ send: { to: 'c', message } });
 * const servers = { names: ['s'], initial: null, receive };
 * const clients = { names: ['c'], initial: null };
 * const { mismatch } = await checkProtocol(nodeProtocol({ nodes: { servers, clients }, properties: [] }), [
 *   { node: 's', from: 'c', message: 1 },
 *   { node: 's', to: 'c', message: 2 },
 * ]);
 * [mismatch?.event.line, mismatch?.difference?.expected]; // => [2, 1]
 * ```
 */
export async function checkProtocol<S, A>(
  protocol: Protocol<S, A>,
  events: Events,
  options: ProtocolCheckOptions = {},
): Promise<ModelCheckResult> {
  validateArguments('checkProtocol', {
    protocol: [protocol, objectWithFields({ next: functionValidator })],
    events: [events, eventsValidator],
    options: [options, optionsValidator],
  });
  return checkModelTrace(protocol, [{ ...options, batches: batchesOf(events) }], {
    ...options,
    isHeapFull,
  });
}

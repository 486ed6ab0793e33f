/** Maelstrom's built-in services: `lin-kv`, `seq-kv`, `lww-kv` and `lin-tso`. */

import { randomNumbers } from '../../../base/random.js';
import { memberTexts, valueIdentity } from './exact-json.js';
import { ENTRY_OVERHEAD_BYTES } from './limits.js';
import {
  type Operation,
  type Outcome,
  type Store,
  type StoredValue,
  LastWriteWinsStore,
  SequentialStore,
} from './stores.js';
import type { Message } from './types.js';

const TIMESTAMP_ORACLE = 'lin-tso';
/** The number of states that Maelstrom's `seq-kv` keeps. */
const SEQUENTIAL_STATE_COUNT = 32;
/** The number of replicas that Maelstrom documents for `lww-kv`. */
const REPLICA_COUNT = 5;

const errorOutcome = (code: number, text: string): Outcome => ({
  reply: `"type":"error","code":${code},"text":${JSON.stringify(text)}`,
});

const KEY_DOES_NOT_EXIST = errorOutcome(20, 'key does not exist');

const readOperation: Operation = (current) =>
  current === undefined
    ? KEY_DOES_NOT_EXIST
    : { reply: `"type":"read_ok","value":${current.text}` };

const writeOperation =
  (value: StoredValue): Operation =>
  () => ({ reply: '"type":"write_ok"', written: value });

const casOperation =
  (from: StoredValue, to: StoredValue, createsMissingKey: boolean): Operation =>
  (current) => {
    if (current === undefined && !createsMissingKey) return KEY_DOES_NOT_EXIST;
    if (current !== undefined && current.identity !== from.identity)
      return errorOutcome(22, `current value ${current.text} is not ${from.text}`);
    return { reply: '"type":"cas_ok"', written: to };
  };

/** The text of each field of a request's body. */
type Fields = ReadonlyMap<string, string>;

/** As in Maelstrom, a missing field counts as null. */
function valueOf(fields: Fields, name: string): StoredValue {
  const text = fields.get(name) ?? 'null';
  return { text, identity: valueIdentity(text) };
}

function operationOf(type: unknown, fields: Fields): Operation | undefined {
  if (type === 'read') return readOperation;
  if (type === 'write') return writeOperation(valueOf(fields, 'value'));
  if (type !== 'cas') return undefined;
  const createsMissingKey = !['null', 'false'].includes(
    valueOf(fields, 'create_if_not_exists').text,
  );
  return casOperation(valueOf(fields, 'from'), valueOf(fields, 'to'), createsMissingKey);
}

export class Services {
  /** An estimate of the stores' memory: the size of the largest write request for each key. */
  storedBytes = 0;
  private readonly bytesByKey = new Map<string, number>();
  private readonly stores: ReadonlyMap<string, Store>;
  private nextTimestamp = 0;

  constructor(seed: number) {
    this.stores = new Map<string, Store>([
      ['lin-kv', new SequentialStore(1, randomNumbers(seed, 0))],
      ['seq-kv', new SequentialStore(SEQUENTIAL_STATE_COUNT, randomNumbers(seed, 1))],
      ['lww-kv', new LastWriteWinsStore(REPLICA_COUNT, randomNumbers(seed, 2))],
    ]);
  }

  has(name: string): boolean {
    return name === TIMESTAMP_ORACLE || this.stores.has(name);
  }

  /** Returns the text of the reply's body, or undefined if the service lacks the request's type. */
  answer(request: Message): string | undefined {
    const fields = memberTexts(request.bodyText);
    const reply =
      request.dest === TIMESTAMP_ORACLE
        ? this.answerAsOracle(request)
        : this.answerAsStore(request, fields);
    return reply === undefined
      ? undefined
      : `{${reply},"in_reply_to":${fields.get('msg_id') ?? 'null'}}`;
  }

  private answerAsOracle({ body }: Message): string | undefined {
    return body.type === 'ts' ? `"type":"ts_ok","ts":${this.nextTimestamp++}` : undefined;
  }

  private answerAsStore({ src, dest, body, text }: Message, fields: Fields): string | undefined {
    const operation = operationOf(body.type, fields);
    if (operation === undefined) return undefined;
    const key = valueOf(fields, 'key').identity;
    if (body.type !== 'read') this.countWrite(`${dest} ${key}`, text.length);
    return this.stores.get(dest)!.perform(src, key, operation);
  }

  private countWrite(serviceAndKey: string, requestBytes: number): void {
    const oldBytes = this.bytesByKey.get(serviceAndKey) ?? 0;
    const newBytes = Math.max(oldBytes, requestBytes + ENTRY_OVERHEAD_BYTES);
    this.bytesByKey.set(serviceAndKey, newBytes);
    this.storedBytes += newBytes - oldBytes;
  }
}

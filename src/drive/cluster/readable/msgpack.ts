import { createRequire } from 'node:module';
import type * as Msgpack from '@msgpack/msgpack';
import { ensure, Group, MAX_DEPTH, showValues } from './values.js';

const require = createRequire(import.meta.url);

/** The library allocates an array before it reads the items. */
const MAX_ARRAY_LENGTH = 512;

/** Keys pass through JavaScript's, which are strings, and which it sorts if they are integers. */
const encodeKey = (key: unknown): string =>
  typeof key === 'string' ? `s${key}` : `v${showValues([convert(key, 0)]).join('')}`;
const decodeKey = (key: string): unknown =>
  key.startsWith('s') ? key.slice(1) : new Group(key.slice(1), '');

function convert(value: unknown, depth: number): unknown {
  ensure(depth < MAX_DEPTH);
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  if (Array.isArray(value))
    return new Group(
      '',
      '[]',
      value.map((item) => convert(item, depth + 1)),
    );
  const map = new Group('', '{}');
  for (const [key, field] of Object.entries(value))
    map.fields.push([decodeKey(key), convert(field, depth + 1)]);
  return map;
}

const isCollection = (value: unknown): boolean =>
  value instanceof Group && value.items.length + value.fields.length > 0;

const isRecord = (value: unknown): boolean =>
  value instanceof Group &&
  value.fields.length > 0 &&
  value.fields.every(([key]) => typeof key === 'string' && /^[A-Za-z]\w+$/.test(key));

export function showMsgpack(bytes: Buffer): string {
  const { decodeMulti } = require('@msgpack/msgpack') as typeof Msgpack;
  const decoded = decodeMulti(bytes, {
    useBigInt64: true,
    // Go's encoder writes bytes as strings.
    rawStrings: true,
    maxArrayLength: MAX_ARRAY_LENGTH,
    mapKeyConverter: encodeKey,
    extensionCodec: { tryToEncode: () => null, decode: (data) => data },
  });
  const values = [...decoded].map((value) => convert(value, 0));
  // Almost any bytes are a series of scalars. In Go's RPC, one may precede or follow a record.
  ensure(values.every(isCollection) || values.slice(0, 2).some(isRecord));
  return showValues(values).join('; ');
}

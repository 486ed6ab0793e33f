/**
 * Tells an encoded batch from a damaged one, if neither shows any of its commands. An encoded batch
 * has data in their place, which ids, empty lists, other requests' commands and the fields of every
 * entry are not.
 */

import { isObject } from '../../base/objects.js';

/** An entry that shows its command, and the keys that lead to that. */
export interface PlainEntry {
  readonly value: unknown;
  readonly command: unknown;
  readonly path: readonly (string | number)[];
}

interface Batch {
  readonly value: unknown;
  /** Undefined if the entry does not list its requests. */
  readonly size: number | undefined;
  /** Those that it should hold, as far as they are known. */
  readonly commands: readonly unknown[];
  /** The names of its requests, of the nodes and of the no-op. */
  readonly ids: readonly string[];
  /** Returns true for the command of any request. */
  readonly isCommand: (part: unknown) => boolean;
}

interface Datum {
  /** The keys that lead to it, without indexes. */
  readonly place: string;
  readonly content: string | number;
}

const MIN_BYTES = 8;
const MIN_BLOB_CHARACTERS = 16;
const HEX = /^(?=.*\d)(?:[\da-f]{2})+$/i;
const BASE64 = /^(?:[\w+/-]{2,}={1,2}|(?=.*[a-z])(?=.*[A-Z])[\w+/-]{16,})$/;
/** Such as the name of a codec, which may also precede the data, as in `gzip:H4sI`. */
const TAG = /^[a-z][\w-]+$/i;
const WORDS = /^[\W_]*(?:(?:[A-Z]?[a-z]{3,}|[A-Z]{3,})(?:[\W_]+|$))+$/;

export function isEncodedBatch(batch: Batch, plain: PlainEntry | undefined): boolean {
  const { value, size, commands, ids } = batch;
  const usualPlaces = new Set(plain && metadataOf(plain));
  const unusualDataIn = (part: unknown): Datum['content'][] =>
    dataIn(part)
      .filter(({ place, content }) => !usualPlaces.has(place) && exceedsIds(content, ids))
      .map(({ content }) => content);
  const data = unusualDataIn(withoutCommands(batch, plain));
  const holdsOtherCommands = data.length < unusualDataIn(value).length;
  // Go writes an empty list as null.
  if (hasNull(value) && data.every((content) => typeof content === 'number')) return false;
  if (size !== undefined && !holdsOtherCommands && !hasListOf(size, value) && !hasListOf(0, value))
    return data.some((content) => !isLabel(content, commands));
  // The value has the shape of a damaged entry, so only the look of its data can excuse it.
  if (dataIn([commands, plain?.command]).some(({ content }) => isOpaque(content))) return false;
  const opaque = data.filter(isOpaque);
  return (
    data.every(
      (content) => typeof content === 'number' || isOpaque(content) || TAG.test(content),
    ) &&
    (opaque.length > (size === undefined ? 1 : 0) ||
      opaque.some((content) => String(content).length >= MIN_BLOB_CHARACTERS))
  );
}

export const hasData = (value: unknown): boolean => dataIn(value).length > 0;

const commandPlaceOf = ({ path }: PlainEntry): string =>
  path.map((key) => (typeof key === 'string' ? `${key}/` : '')).join('');

/** A count or a byte can equal a command by chance, so a number must also stand where commands do. */
function withoutCommands({ value, isCommand }: Batch, plain: PlainEntry | undefined): unknown {
  const commandPlace = plain && commandPlaceOf(plain);
  function strip(part: unknown, place: string, isInList: boolean): unknown {
    const mayBeCommand = typeof part !== 'number' || isInList || place === commandPlace;
    if (mayBeCommand && isCommand(part)) return undefined;
    if (isBytes(part)) return part;
    if (Array.isArray(part)) return part.map((item) => strip(item, place, true));
    if (!isObject(part)) return part;
    return Object.fromEntries(
      Object.entries(part).map(([key, field]) => [key, strip(field, `${place}${key}/`, false)]),
    );
  }
  return strip(value, '', false);
}

function metadataOf(plain: PlainEntry): string[] {
  const commandPlace = commandPlaceOf(plain);
  return dataIn(plain.value)
    .map(({ place }) => place)
    .filter((place) => !place.startsWith(commandPlace));
}

function dataIn(value: unknown, place = ''): Datum[] {
  if (typeof value === 'string' && /^[[{]/.test(value)) {
    const parsed = parseOrUndefined(value);
    if (parsed !== undefined) return dataIn(parsed, place);
  }
  if (typeof value === 'string' || typeof value === 'number')
    return value ? [{ place, content: value }] : [];
  if (isBytes(value))
    return [{ place, content: value.map((byte) => byte.toString(16).padStart(2, '0')).join('') }];
  if (Array.isArray(value)) return value.flatMap((item) => dataIn(item, place));
  return isObject(value)
    ? Object.entries(value).flatMap(([key, part]) => dataIn(part, `${place}${key}/`))
    : [];
}

function parseOrUndefined(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

const isBytes = (value: unknown): value is number[] =>
  Array.isArray(value) &&
  value.length >= MIN_BYTES &&
  value.every((item) => Number.isInteger(item) && item >= 0 && item < 256);

const isOpaque = (content: string | number): boolean =>
  typeof content === 'string' &&
  [HEX, BASE64].some((pattern) => pattern.test(content.replace(/^[\w-]+:/, '')));

/** Returns true for plain words, such as `batch` or `[object Object]`, that do not spell the commands. */
const isLabel = (content: string | number, commands: readonly unknown[]): boolean =>
  typeof content === 'string' &&
  WORDS.test(content) &&
  dataIn(commands).some((command) => !content.includes(String(command.content)));

const exceedsIds = (content: string | number, ids: readonly string[]): boolean =>
  /[\p{L}\p{N}]/u.test(ids.reduce((rest, id) => rest.replaceAll(id, ''), String(content)));

const hasNull = (value: unknown): boolean =>
  value === null || (isObject(value) && Object.values(value).some(hasNull));

const hasListOf = (length: number, value: unknown): boolean =>
  Array.isArray(value)
    ? value.length === length
    : isObject(value) && Object.values(value).some((part) => hasListOf(length, part));

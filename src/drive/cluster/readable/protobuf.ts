/** Reads protobuf without its schema, as `protoc --decode_raw` does. */

import { attempt, ensure, Group, MAX_DEPTH, Reader, showValues, textOf } from './values.js';

const [VARINT, FIXED_64, DELIMITED, FIXED_32] = [0, 1, 2, 5];
const MAX_USUAL_FIELD_NUMBER = 127;

interface Field {
  readonly number: number;
  readonly wireType: number;
  readonly value: bigint | number | Buffer;
}

/** The bits of an integer rarely make a float of an everyday size. */
const floatOr = (float: number, integer: bigint | number): bigint | number =>
  Math.abs(float) > 1e-6 && Math.abs(float) < 1e13 ? float : integer;

function readValue(reader: Reader, wireType: number): Field['value'] {
  if (wireType === VARINT) return BigInt.asIntN(64, reader.varint());
  if (wireType === DELIMITED) return reader.take(Number(reader.varint()));
  ensure(wireType === FIXED_64 || wireType === FIXED_32);
  const bytes = reader.take(wireType === FIXED_64 ? 8 : 4);
  return wireType === FIXED_64
    ? floatOr(bytes.readDoubleLE(), bytes.readBigInt64LE())
    : floatOr(Number(bytes.readFloatLE().toPrecision(7)), bytes.readInt32LE());
}

function readField(reader: Reader): Field {
  const tag = Number(reader.varint());
  const [number, wireType] = [Math.floor(tag / 8), tag % 8];
  ensure(number > 0);
  return { number, wireType, value: readValue(reader, wireType) };
}

/**
 * Many bytes parse by chance, so a guess must also look like an encoder's output: low field numbers
 * in their order, except that Go writes a `oneof` last.
 */
const isUsual = (fields: readonly Field[]): boolean =>
  fields.some(({ wireType }) => wireType === VARINT || wireType === DELIMITED) &&
  fields.every(({ number, wireType }, index) => {
    const previous = fields[index - 1];
    if (number > MAX_USUAL_FIELD_NUMBER) return false;
    if (previous === undefined || previous.number < number) return true;
    if (previous.number === number) return previous.wireType === wireType;
    return index === fields.length - 1 && wireType === DELIMITED;
  });

function readMessage(bytes: Buffer, isGuess: boolean, depth: number): Group {
  const fields = new Reader(bytes).all(readField);
  ensure(depth <= MAX_DEPTH && (!isGuess || isUsual(fields)));
  const message = new Group('', '{}');
  for (const { number, value } of fields) {
    // A newline is also the tag of field 1, so only other text is surely a string.
    const mayNest = Buffer.isBuffer(value) && (value[0] === 0x0a || textOf(value) === undefined);
    const nested = mayNest ? attempt(() => readMessage(value, true, depth + 1)) : undefined;
    message.fields.push([number, nested ?? value]);
  }
  return message;
}

export const listFieldNumbers = (bytes: Buffer): number[] => [
  ...new Set(new Reader(bytes).all(readField).map(({ number }) => number)),
];

export const showProtobuf = (bytes: Buffer, isGuess = true): string =>
  showValues([readMessage(bytes, isGuess, 0)]).join('');

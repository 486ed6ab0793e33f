/** The numbers in a program's memory. Addresses and sizes fit a double, so a long is a plain number. */

const HIGH = 2 ** 32;

export const getLong = (data: Buffer, at = 0): number =>
  data.readInt32LE(at + 4) * HIGH + data.readUInt32LE(at);

export function setLong(data: Buffer, at: number, value: number): void {
  data.writeUInt32LE(value >>> 0, at);
  data.writeInt32LE(Math.floor(value / HIGH), at + 4);
}

export function longs(...values: number[]): Buffer {
  const data = Buffer.allocUnsafe(8 * values.length);
  for (const [index, value] of values.entries()) setLong(data, 8 * index, value);
  return data;
}

export const ints = (...values: number[]): Buffer => Buffer.from(Int32Array.from(values).buffer);

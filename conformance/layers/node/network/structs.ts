/** Shows what C programs send straight from memory, whose printable bytes alone say nothing. */

const WORD_BYTES = 4;

/** A larger word is likelier to be text, padding or a hash than a number. */
const MAX_NUMBER = 2 ** 20;

const MIN_BUFFER_BYTES = 128;
const STRING = /^[ -~]{6,}[\r\n]*(?=\0)/;

/** Returns the string in a buffer that was sent whole, with whatever lay behind its end. */
export function findString(bytes: string): string | undefined {
  const text = bytes.length < MIN_BUFFER_BYTES ? undefined : STRING.exec(bytes)?.[0];
  return text !== undefined && text.length < bytes.length / 2 ? text : undefined;
}

function showBytes(word: Buffer): string {
  const text = word.toString('latin1').replace(/\0+$/, '');
  return /^[ -~]+$/.test(text) ? JSON.stringify(text) : `0x${word.toString('hex')}`;
}

/** Returns undefined unless most of the words are small numbers, in one order of bytes. */
export function showStruct(data: Buffer): string | undefined {
  const words = Array.from({ length: Math.ceil(data.length / WORD_BYTES) }, (_, index) =>
    data.subarray(index * WORD_BYTES, (index + 1) * WORD_BYTES),
  );
  const readAll = (read: (word: Buffer) => number): (number | undefined)[] =>
    words.map((word) =>
      word.length === WORD_BYTES && Math.abs(read(word)) < MAX_NUMBER ? read(word) : undefined,
    );
  const count = (numbers: readonly unknown[]): number =>
    numbers.filter((number) => number !== undefined).length;
  const little = readAll((word) => word.readInt32LE());
  const big = readAll((word) => word.readInt32BE());
  const numbers = count(big) > count(little) ? big : little;
  if (count(numbers) <= words.length / 2) return undefined;
  return `[${words.map((word, index) => numbers[index] ?? showBytes(word)).join(' ')}]`;
}

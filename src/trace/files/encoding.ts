/** Text as people's programs save it: UTF-8, or UTF-16 where Windows does. Needs Node. */
import { readFileSync, statSync } from 'node:fs';
import { traceError } from '../parse/errors.js';
import { begun } from './beginning.js';

/** A byte order mark; without one, two characters of ASCII, or the only one that there is: a log begins with a date, a map with a word. */
const BEGINNINGS = [
  [/^\xff\xfe/, 'utf-16le'],
  [/^\xfe\xff/, 'utf-16be'],
  [/^[\t\n\r -~]\0(?:[\t\n\r -~]\0|$)/, 'utf-16le'],
  [/^\0[\t\n\r -~](?:\0[\t\n\r -~]|$)/, 'utf-16be'],
] as const;
const TELLING_BYTES = 4;

/** Of a file that begins with these bytes. */
export function encodingOf(bytes: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  const beginning = Buffer.from(bytes.subarray(0, TELLING_BYTES)).toString('latin1');
  return BEGINNINGS.find(([begins]) => begins.test(beginning))?.[1] ?? 'utf-8';
}

/** The input in UTF-8; what is no UTF-16 as it is, with its mark. Throws TraceSyntaxError INVALID_UTF8 for UTF-16 that is cut or damaged, and whatever the input throws. */
export async function* asUtf8(
  input: AsyncIterable<Uint8Array>,
  file: string,
): AsyncGenerator<Uint8Array> {
  const { beginning, whole } = await begun(input, TELLING_BYTES);
  const encoding = encodingOf(beginning);
  if (encoding === 'utf-8') {
    yield* whole;
    return;
  }
  const decoder = new TextDecoder(encoding, { fatal: true });
  const decode = (chunk?: Uint8Array): Uint8Array => {
    try {
      return Buffer.from(decoder.decode(chunk, { stream: chunk !== undefined }));
    } catch {
      throw traceError(
        'INVALID_UTF8',
        { file },
        {
          expected: 'text',
          got: 'UTF-16 that is cut or damaged',
          hint: 'write it again, as UTF-8 if you can choose: in PowerShell with Out-File -Encoding utf8',
        },
      );
    }
  };
  for await (const chunk of whole) yield decode(chunk);
  yield decode();
}

/** The text of a small file, without a byte order mark. Throws what reading throws, RangeError if it has more bytes, and TypeError if it is neither UTF-8 nor UTF-16; their messages are for people. */
export function readText(file: string, maxBytes: number): string {
  if (statSync(file).size > maxBytes) throw new RangeError(`it has more than ${maxBytes} bytes`);
  const bytes = readFileSync(file);
  try {
    return new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
  } catch {
    throw new TypeError('it is neither UTF-8 nor UTF-16: save it as UTF-8');
  }
}

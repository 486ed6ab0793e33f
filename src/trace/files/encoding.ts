/** Detects and decodes UTF-8 and UTF-16, which Windows tools often write. Requires Node. */

import { readFileSync, statSync } from 'node:fs';
import { peekInput } from '../log-lines/peek.js';
import { traceError } from '../parse/errors.js';

/**
 * Patterns that recognize UTF-16 by its byte order mark or by leading ASCII characters. Log files
 * and map files always start with ASCII.
 */
const UTF16_SIGNATURES = [
  [/^\xff\xfe/, 'utf-16le'],
  [/^\xfe\xff/, 'utf-16be'],
  [/^[\t\n\r -~]\0(?:[\t\n\r -~]\0|$)/, 'utf-16le'],
  [/^\0[\t\n\r -~](?:\0[\t\n\r -~]|$)/, 'utf-16be'],
] as const;
const SIGNATURE_BYTES = 4;

/** Returns the encoding of a file that starts with these bytes. */
export function detectEncoding(bytes: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  const leadingText = Buffer.from(bytes.subarray(0, SIGNATURE_BYTES)).toString('latin1');
  return UTF16_SIGNATURES.find(([signature]) => signature.test(leadingText))?.[1] ?? 'utf-8';
}

/**
 * Converts UTF-16 input to UTF-8 and passes other input through unchanged, including any byte order
 * mark. Throws TraceSyntaxError INVALID_UTF8 for truncated or corrupt UTF-16, and rethrows errors
 * of the input.
 */
export async function* asUtf8(
  input: AsyncIterable<Uint8Array>,
  file: string,
): AsyncGenerator<Uint8Array> {
  const { head, fullInput } = await peekInput(input, SIGNATURE_BYTES);
  const encoding = detectEncoding(head);
  if (encoding === 'utf-8') {
    yield* fullInput;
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
          got: 'truncated or damaged UTF-16',
          hint: 'write the file again, preferably as UTF-8. In PowerShell, use Out-File -Encoding utf8',
        },
      );
    }
  };
  for await (const chunk of fullInput) yield decode(chunk);
  yield decode();
}

/**
 * Reads a small text file and drops its byte order mark. Throws file system errors, RangeError if
 * the file exceeds `maxBytes`, and TypeError if it is neither UTF-8 nor UTF-16. The messages are
 * meant for users.
 */
export function readTextFile(file: string, maxBytes: number): string {
  if (statSync(file).size > maxBytes) throw new RangeError(`a file of more than ${maxBytes} bytes`);
  const bytes = readFileSync(file);
  try {
    return new TextDecoder(detectEncoding(bytes), { fatal: true }).decode(bytes);
  } catch {
    throw new TypeError('a file that is neither UTF-8 nor UTF-16; save it as UTF-8');
  }
}

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { asUtf8, readTextFile } from './encoding.js';
import { openTrace } from './files.js';

const TEXT = '{"value":"Müller \u{1f600}"}\r\n{"value":"次"}\n';
const utf16le = (text: string): Buffer => Buffer.from(text, 'utf16le');

/** The same text in each supported encoding. */
const ENCODED_TEXTS: Readonly<Record<string, Buffer>> = {
  'UTF-8': Buffer.from(TEXT),
  'UTF-8 with a mark': Buffer.from(`\ufeff${TEXT}`),
  'UTF-16, as PowerShell writes it': utf16le(`\ufeff${TEXT}`),
  'UTF-16 without a mark': utf16le(TEXT),
  'UTF-16, the higher byte first': utf16le(`\ufeff${TEXT}`).swap16(),
  'the same without a mark': utf16le(TEXT).swap16(),
};

async function textOf(input: AsyncIterable<Uint8Array>): Promise<string> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of input) chunks.push(chunk);
  return Buffer.concat(chunks)
    .toString()
    .replace(/^\ufeff/, '');
}

async function* inChunks(bytes: Uint8Array, size: number): AsyncGenerator<Uint8Array> {
  for (let offset = 0; offset < bytes.length; offset += size)
    yield await Promise.resolve(bytes.subarray(offset, offset + size));
}

const folder = temporaryFolder();

describe.each(Object.entries(ENCODED_TEXTS))('%s', (_, bytes) => {
  it('is decoded from a stream in chunks of any size, and from a compressed file', async () => {
    for (const size of [1, 3, 1000])
      expect(await textOf(asUtf8(inChunks(bytes, size), 'log'))).toBe(TEXT);
    const file = join(folder, 'log.gz');
    writeFileSync(file, gzipSync(bytes));
    expect(await textOf(openTrace(file).input)).toBe(TEXT);
  });

  it('is decoded by readTextFile, which enforces its size limit', () => {
    const file = join(folder, 'file.json');
    writeFileSync(file, bytes);
    expect(readTextFile(file, bytes.length)).toBe(TEXT);
    expect(() => readTextFile(file, bytes.length - 1)).toThrow(
      `a file of more than ${bytes.length - 1} bytes`,
    );
  });
});

it.each(['2026-12-18 listening\n', '\n{}', 'x', 'format: paxcheck-map\n'])(
  'recognizes UTF-16 without a byte order mark by its ASCII characters: %j',
  async (text) => {
    for (const bytes of [utf16le(text), utf16le(text).swap16()])
      expect(await textOf(asUtf8(inChunks(bytes, 1), 'log'))).toBe(text);
    for (const nonUtf16Text of ['\0\0\0\0{}', '\n\0\0\0{}', text])
      expect(await textOf(asUtf8(inChunks(Buffer.from(nonUtf16Text), 1), 'log'))).toBe(
        nonUtf16Text,
      );
  },
);

it('rejects text that is neither valid UTF-8 nor valid UTF-16', async () => {
  const file = join(folder, 'latin1.json');
  writeFileSync(file, Buffer.from('{"value":"Müller"}', 'latin1'));
  expect(() => readTextFile(file, 1000)).toThrow('neither UTF-8 nor UTF-16');
  await expect(
    textOf(asUtf8(inChunks(utf16le('\ufeff{}').subarray(0, -1), 100), 'log')),
  ).rejects.toMatchObject({ code: 'INVALID_UTF8' });
});

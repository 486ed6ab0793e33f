import {
  appendFileSync,
  mkdtempSync,
  renameSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { readLive } from './live-file.js';

let folder = '';
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'live-file-test-'))));
afterEach(() => rmSync(folder, { recursive: true }));

/** What is read of a file to which something happens once all of it was read; at the second time it ends. */
async function readWhile(happens: (file: string) => void): Promise<string> {
  const file = join(folder, 'log');
  writeFileSync(file, 'one\n');
  const stop = new AbortController();
  let idles = 0;
  const idle = (): Promise<void> => {
    idles++;
    if (idles === 1) happens(file);
    else stop.abort();
    return Promise.resolve();
  };
  let text = '';
  for await (const chunk of readLive(file, stop.signal, idle, 1))
    text += Buffer.from(chunk).toString();
  return text;
}

it('what is added is read', async () => {
  expect(await readWhile((file) => appendFileSync(file, 'two\n'))).toBe('one\ntwo\n');
});

it.each([
  ['becomes shorter', (file: string) => truncateSync(file, 1), 'it became shorter'],
  [
    'is moved away, and another has its name',
    (file: string) => {
      renameSync(file, `${file}.1`);
      writeFileSync(file, 'one\ntwo\n');
    },
    'another file of that name, or none',
  ],
  [
    'is moved away',
    (file: string) => renameSync(file, `${file}.1`),
    'another file of that name, or none',
  ],
])('a file that %s is not followed any more', async (_name, happens, got) => {
  await expect(readWhile(happens)).rejects.toMatchObject({ code: 'FILE_NOT_READABLE', got });
});

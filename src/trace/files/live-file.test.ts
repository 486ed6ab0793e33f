import { appendFileSync, renameSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { followFile } from './live-file.js';

let folder = '';
beforeEach(() => (folder = temporaryFolder()));

/**
 * Follows a file and calls `changeFile` when its end is first reached. Returns all the text that
 * was read by the time its end is reached again.
 */
async function followWithChange(changeFile: (file: string) => void): Promise<string> {
  const file = join(folder, 'log');
  writeFileSync(file, 'one\n');
  const stopController = new AbortController();
  let idleCount = 0;
  const onIdle = (): Promise<void> => {
    idleCount++;
    if (idleCount === 1) changeFile(file);
    else stopController.abort();
    return Promise.resolve();
  };
  let text = '';
  for await (const chunk of followFile(file, stopController.signal, onIdle, 1))
    text += Buffer.from(chunk).toString();
  return text;
}

it('reads appended data', async () => {
  expect(await followWithChange((file) => appendFileSync(file, 'two\n'))).toBe('one\ntwo\n');
});

it.each([
  ['becomes shorter', (file: string) => truncateSync(file, 1), 'a file that became shorter'],
  [
    'is moved away, and another has its name',
    (file: string) => {
      renameSync(file, `${file}.1`);
      writeFileSync(file, 'one\ntwo\n');
    },
    'a file that was replaced or removed',
  ],
  [
    'is moved away',
    (file: string) => renameSync(file, `${file}.1`),
    'a file that was replaced or removed',
  ],
])('stops with an error when the file %s', async (_name, changeFile, expectedProblem) => {
  await expect(followWithChange(changeFile)).rejects.toMatchObject({
    code: 'FILE_NOT_READABLE',
    got: expectedProblem,
  });
});

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { driveCommandLine } from '../drive.js';

const folder = temporaryFolder();

test.each([
  ['acceptor.mjs', [], 'drive --module'],
  ['acceptor.mjs', [process.execPath], 'drive --module'],
  ['run.ndjson', [], 'init --vectors'],
])('%s, started by %j, is pointed to "%s"', async (name, launcher, hint) => {
  const file = join(folder, name);
  writeFileSync(file, 'export function createAcceptor() {}');
  await expect(driveCommandLine([...launcher, file])).rejects.toHaveProperty(
    'hint',
    expect.stringContaining(hint),
  );
});

/** Temporary projects for the tests of `paxcheck init`. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { temporaryFolder } from '../../../testing/temporary-folder.js';

/** Creates a project with these files and returns its folder. */
export function createProject(files: Readonly<Record<string, string>>): string {
  const dir = temporaryFolder();
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, file)), { recursive: true });
    writeFileSync(join(dir, file), text);
  }
  return dir;
}

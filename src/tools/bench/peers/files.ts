/** Resolves the user's paths, and manages temporary folders. */

import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

/**
 * Resolves a path against the user's working directory. npm runs scripts in the package folder and
 * passes that directory in INIT_CWD.
 */
export const resolveUserPath = (path: string): string =>
  resolve(process.env.INIT_CWD ?? process.cwd(), path);

export class TempDirs {
  readonly folder = mkdtempSync(join(tmpdir(), 'paxcheck-bench-'));
  #count = 0;

  /** Creates a new, empty folder for exclusive use. */
  newFolder = (): string => {
    const folder = join(this.folder, String(++this.#count));
    mkdirSync(folder);
    return folder;
  };

  removeAll(): void {
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

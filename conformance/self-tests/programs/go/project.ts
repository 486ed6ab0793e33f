/** Builds Go programs as `paxcheck drive --program` does. */

import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buildGoProgram } from '../../../../src/cli/drive/program/go.js';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';

/** The first build recompiles the standard library. */
export const BUILD_MS = 600_000;

export const canBuild: boolean =
  process.platform !== 'win32' && spawnSync('go', ['list', 'testing/synctest']).status === 0;

export class Project {
  readonly folder: string = realpathSync(temporaryFolder());

  /** Copies a folder of `subjects`. */
  constructor(subject: string) {
    cpSync(join(import.meta.dirname, 'subjects', subject), this.folder, { recursive: true });
  }

  /** Returns the file's full path. */
  write(name: string, text: string): string {
    const path = join(this.folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
    return path;
  }

  /** Puts a file of `adapters` into one of the subject's packages, and returns its full path. */
  addAdapter(name: string, packageFolder: string): string {
    const text = readFileSync(join(import.meta.dirname, 'adapters', name), 'utf8');
    return this.write(join(packageFolder, name), text);
  }

  /** Returns the executable. */
  async build(adapter: string, packageFolder: string): Promise<string> {
    const { command } = await buildGoProgram(this.addAdapter(adapter, packageFolder), this.folder);
    return command[0]!;
  }
}

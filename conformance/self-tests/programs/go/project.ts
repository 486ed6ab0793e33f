/** Builds Go programs as a user does, in a project with the program template. */

import assert from 'node:assert/strict';
import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runPaxcheck } from '../../../../src/testing/cli.js';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';

/** The first build recompiles the standard library. */
export const BUILD_MS = 600_000;

export const canBuild: boolean =
  process.platform !== 'win32' && spawnSync('go', ['list', 'testing/synctest']).status === 0;

const pathOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

export class Project {
  readonly folder: string = temporaryFolder();

  /** Copies a folder of `subjects`. */
  constructor(subject: string) {
    cpSync(pathOf(`subjects/${subject}`), this.folder, { recursive: true });
    const init = ['init', '--template=program', '--language=go', '--ci=none'];
    const { status, stderr } = runPaxcheck(init, { cwd: this.folder });
    assert.equal(status, 0, stderr);
  }

  /** Runs the verb `program`, whose paths are relative to `paxosprogram`. */
  runBuild(...args: string[]): SpawnSyncReturns<string> {
    return spawnSync('go', ['run', './repeatable', 'program', ...args], {
      cwd: join(this.folder, 'paxosprogram'),
      encoding: 'utf8',
    });
  }

  /** Joins a file of `adapters` with one of the subject's packages, and returns the executable. */
  build(adapter: string, packageFolder: string): string {
    const executable = join(temporaryFolder(), 'node');
    const { status, stderr } = this.runBuild(
      `-adapter=${pathOf(`adapters/${adapter}`)}`,
      `-o=${executable}`,
      join('..', packageFolder),
    );
    assert.equal(status, 0, stderr);
    return executable;
  }
}

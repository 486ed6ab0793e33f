/** Lets an adapter import `paxos_program`. */

import { spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { findLanguages } from '../../hosts/languages.js';

const python = findLanguages(['python'])[0]!;

export const pathOf = (relative: string): string =>
  fileURLToPath(new URL(relative, import.meta.url));

/** The tests take `python3` from the PATH, on which CI puts the oldest and the newest. */
export const canRunPrograms: boolean =
  process.platform !== 'win32' && spawnSync('bash', ['-c', python.requires]).status === 0;

/** Returns a folder for PYTHONPATH, which holds what `init --template program` writes. */
export function copyLayer(): string {
  const folder = join(temporaryFolder(), 'paxos-program');
  cpSync(pathOf('../../../starters/program/python/paxos-program'), folder, { recursive: true });
  cpSync(join(python.starterFolder, 'paxos-cluster/paxos_host.py'), join(folder, 'paxos_host.py'));
  return folder;
}

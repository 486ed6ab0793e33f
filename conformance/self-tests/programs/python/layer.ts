/** Lets an adapter import `paxos_program` from the starter's sources. */
import { spawnSync } from 'node:child_process';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { findLanguages } from '../../hosts/languages.js';

const python = findLanguages(['python'])[0]!;

export const pathOf = (relative: string): string =>
  fileURLToPath(new URL(relative, import.meta.url));

export const LAYER_FOLDER: string = pathOf('../../../starters/program/python/paxos-program');

/** The tests take `python3` from the PATH, on which CI puts the oldest and the newest. */
export const canRunPrograms: boolean =
  process.platform !== 'win32' && spawnSync('bash', ['-c', python.requires]).status === 0;

export const layerVariables = (): Record<string, string> => ({
  PYTHONPATH: [LAYER_FOLDER, join(python.starterFolder, 'paxos-cluster')].join(delimiter),
  PYTHONPYCACHEPREFIX: temporaryFolder(),
});

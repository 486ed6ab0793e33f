import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { findLanguages } from '../../hosts/languages.js';

const python = findLanguages(['python'])[0]!;

export const pathOf = (relative: string): string =>
  fileURLToPath(new URL(relative, import.meta.url));

/** The tests take `python3` from the PATH, on which CI puts the oldest and the newest. */
export const canRunPrograms: boolean =
  process.platform !== 'win32' && spawnSync('bash', ['-c', python.requires]).status === 0;

export const isPythonBefore = (major: number, minor: number): boolean =>
  spawnSync('python3', ['-c', `import sys; assert sys.version_info < (${major}, ${minor})`])
    .status === 0;

export const lines = (...source: string[]): string => source.join('\n');

export const SAMPLE_ADAPTER: string = pathOf(
  '../../../starters/program/python/paxos-program/paxos_adapter.py',
);

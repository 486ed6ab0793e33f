/** For tests: the command that compresses, and what Node can by itself. */
import { spawnSync } from 'node:child_process';
import * as zlib from 'node:zlib';

export const hasZstdCommand = spawnSync('zstd', ['--version']).status === 0;

/** Where Node does not know zstd, the command reads it. */
export const isZstdRead = hasZstdCommand || 'createZstdDecompress' in zlib;

/** Such data as `zstd` makes them, with a checksum. */
export const zstd = (data: Uint8Array, ...options: readonly string[]): Uint8Array =>
  spawnSync('zstd', ['--quiet', '--stdout', ...options], { input: data, maxBuffer: 2 ** 30 })
    .stdout;

/** Test helpers that detect zstd support and compress data with the `zstd` program. */

import { spawnSync } from 'node:child_process';
import * as zlib from 'node:zlib';

export const hasZstdCommand = spawnSync('zstd', ['--version']).status === 0;

/** True if either Node or the `zstd` program can decompress zstd. */
export const canReadZstd = hasZstdCommand || 'createZstdDecompress' in zlib;

/** Compresses data with the `zstd` program, which adds a checksum by default. */
export const compressWithZstd = (data: Uint8Array, ...options: readonly string[]): Uint8Array =>
  spawnSync('zstd', ['--quiet', '--stdout', ...options], { input: data, maxBuffer: 2 ** 30 })
    .stdout;

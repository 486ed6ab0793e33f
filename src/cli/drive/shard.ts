/** The command-line side of `paxcheck drive --shard`. */

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { InvalidArgumentError } from '@commander-js/extra-typings';
import { type Shard, parseShard } from '../../base/shard.js';
import { UsageError } from '../../base/usage-error.js';
import type { DriveClusterOptions } from '../../drive/drive.js';
import { isFile } from '../../inputs/paths.js';
import { VERSION } from '../terminal/version.js';

export function parseShardArgument(text: string): Shard {
  const shard = parseShard(text);
  if (shard === null) throw new InvalidArgumentError('Expected i/n, with i from 1 to n.');
  return shard;
}

/** Throws UsageError if more than one option selects the runs. */
export function checkShardUsage(
  options: Pick<DriveClusterOptions, 'shard' | 'run'> & { readonly replay: string | undefined },
): void {
  const [first, second] = (['shard', 'run', 'replay'] as const).filter(
    (name) => options[name] !== undefined,
  );
  if (second !== undefined)
    throw new UsageError(`--${first} cannot be used with --${second}.`, 'Pass only one of them.');
}

/**
 * Returns the version of paxcheck and a hash of the adapter's command. An argument that names a
 * file counts by its contents, because machines may keep the file at different paths.
 */
export function shardOriginOf(command: readonly string[]): { checker: string; subject: string } {
  const hash = createHash('sha256');
  for (const argument of command)
    hash.update(isFile(argument) ? readFileSync(argument) : argument).update('\0');
  return { checker: VERSION, subject: hash.digest('hex') };
}

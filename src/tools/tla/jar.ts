/** Finds and starts TLC. Its jar comes from --tlc, TLA2TOOLS_JAR, or the current folder. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { resolveUserPath } from '../bench/peers/files.js';
import { firstLineOf, missingPrograms } from '../bench/peers/tools.js';

const JAR_URL = 'https://github.com/tlaplus/tlaplus/releases/latest/download/tla2tools.jar';

/**
 * Returns the arguments for java. Everything that TLC writes, including states and unpacked
 * modules, stays in `folder`.
 */
export function tlcArguments(
  jar: string,
  folder: string,
  config: string,
  module: string,
  extraArgs: readonly string[] = [],
): string[] {
  // The cluster stops once all messages are sent. -deadlock tells TLC not to report that as a
  // deadlock.
  const options = [
    '-deadlock',
    '-workers',
    '1',
    '-checkpoint',
    '0',
    '-metadir',
    join(folder, 'states'),
    '-config',
    config,
    ...extraArgs,
  ];
  return [
    '-XX:+UseParallelGC',
    `-Djava.io.tmpdir=${folder}`,
    '-cp',
    jar,
    'tlc2.TLC',
    ...options,
    module,
  ];
}

export const resolveJarPath = (jarOption: string | undefined): string =>
  resolveUserPath(jarOption ?? process.env.TLA2TOOLS_JAR ?? 'tla2tools.jar');

/** Returns what is needed to run TLC and how to get it, or undefined if nothing is missing. */
export const findMissingTlcTools = (jar: string): string | undefined =>
  missingPrograms({ java: 'default-jre-headless' }) ??
  (existsSync(jar)
    ? undefined
    : `tla2tools.jar was not found. Download ${JAR_URL}, then pass --tlc or set TLA2TOOLS_JAR.`);

/** Returns TLC's version, which it prints before its usage error when run without arguments. */
export const tlcVersion = (jar: string): string => firstLineOf('java', ['-cp', jar, 'tlc2.TLC']);

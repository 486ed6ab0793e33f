/**
 * Benchmarks TLC, the TLA+ model checker. Its jar is not bundled: it comes from --tlc,
 * TLA2TOOLS_JAR, or tla2tools.jar in the current folder.
 */
import { copyFile, writeFile } from 'node:fs/promises';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { BenchAnswer, Peer, Program, ModelEncoding } from './peers.js';
import type { Workload } from './workloads.js';
import { resolveUserPath } from './files.js';
import { firstLineOf, missingPrograms, matchNumber } from './tools.js';

const MODULES: Readonly<Record<ModelEncoding, string>> = {
  packed: 'SynodPacked',
  faithful: 'Synod',
};
const JAR_URL = 'https://github.com/tlaplus/tlaplus/releases/latest/download/tla2tools.jar';

export const numberedNames = (prefix: string, count: number): string =>
  Array.from({ length: count }, (_, index) => `${prefix}${index + 1}`).join(', ');

const formatConfig = ({
  acceptors,
  ballots,
  values,
  symmetry,
}: Workload): string => `SPECIFICATION Spec
INVARIANT Agreement
${symmetry === 'full' ? 'SYMMETRY Symmetry' : ''}
CONSTANTS
  Acceptor = {${numberedNames('a', acceptors)}}
  Value = {${numberedNames('v', values)}}
  MaxBallot = ${ballots}
  None = None
`;

function parseOutput(output: string): BenchAnswer | undefined {
  const count = matchNumber(
    output,
    /^\d+ states generated, (\d+) distinct states found, 0 states left/m,
  );
  const depth = matchNumber(output, /depth of the complete state graph search is (\d+)/);
  return output.includes('No error has been found') && count !== undefined && depth !== undefined
    ? { count, depth }
    : undefined;
}

async function prepare(
  jar: string,
  bounds: Workload,
  encoding: ModelEncoding,
  folder: string,
): Promise<Program> {
  const name = MODULES[encoding];
  const module = join(folder, `${name}.tla`);
  const config = join(folder, `${name}.cfg`);
  await copyFile(fileURLToPath(new URL(`${name}.tla`, import.meta.url)), module);
  await writeFile(config, formatConfig(bounds));
  return { command: 'java', args: tlcArguments(jar, folder, config, module), parseOutput };
}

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

/** Creates the TLC peer, with the jar that --tlc names, if any. */
export function createTlcPeer(jarOption: string | undefined): Peer {
  const jar = resolveJarPath(jarOption);
  return {
    name: 'tlc',
    findMissingTools: () => findMissingTlcTools(jar),
    version: () => tlcVersion(jar),
    contenders: (bounds, encoding) => [
      { who: 'tlc', mode: encoding, prepare: (folder) => prepare(jar, bounds, encoding, folder) },
    ],
  };
}

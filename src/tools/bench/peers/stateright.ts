/**
 * Benchmarks the Stateright model checker (Rust) with depth-first search, which is its fastest
 * mode, and on the custom models also with breadth-first search. Stateright stores only a hash of
 * each state, so its state count is exact with high probability.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { PeerModel } from './models/workloads.js';
import type { Contender, Peer, Program } from './peers.js';
import { firstLineOf, missingPrograms, matchNumber, runTool } from './tools.js';
import type { Workload } from './workloads.js';

/**
 * The fastest of the other model checkers. The speed goals of paxcheck are fractions of its time.
 */
export const FASTEST_PEER = { who: 'stateright', mode: 'depth first' } as const;

/** The reference for custom models. Like paxcheck, it finds shortest counterexamples. */
export const BREADTH_FIRST_PEER = { who: 'stateright', mode: 'breadth first' } as const;

const CRATE_DIR = fileURLToPath(new URL('stateright', import.meta.url));

/** Compiles one of the crate's binaries into the folder and returns its path. */
async function buildBinary(
  name: 'synod' | 'protocols',
  folder: string,
  environment: Readonly<Record<string, string>> = {},
): Promise<string> {
  // Put Cargo's target directory outside the task's folder, so that the builds for all bounds share
  // the dependencies, which take a minute to compile.
  const targetDir = process.env.CARGO_TARGET_DIR ?? join(folder, '..', 'stateright');
  await runTool(
    folder,
    'cargo',
    [
      'install',
      '--quiet',
      '--locked',
      '--bin',
      name,
      '--path',
      CRATE_DIR,
      '--target-dir',
      targetDir,
      '--root',
      folder,
      '--no-track',
    ],
    { RUSTFLAGS: '-C target-cpu=native', ...environment },
  );
  return join(folder, 'bin', name);
}

const stateCountParser =
  (pattern: RegExp): Program['parseOutput'] =>
  (output) => {
    const count = matchNumber(output, pattern);
    return count === undefined ? undefined : { count };
  };

async function prepare(
  { acceptors, ballots, slots = 1, isRegister, values, symmetry }: Workload,
  threads: number,
  folder: string,
): Promise<Program> {
  const boundsEnv = {
    SYNOD_ACCEPTORS: String(acceptors),
    SYNOD_BALLOTS: String(ballots),
    SYNOD_VALUES: String(isRegister ? ballots : values),
    SYNOD_SLOTS: String(slots),
    SYNOD_REGISTER: isRegister ? '1' : '0',
  };
  return {
    command: await buildBinary('synod', folder, boundsEnv),
    args: [String(threads), symmetry],
    parseOutput: stateCountParser(/^(\d+) states/),
  };
}

const modelContenders = ({ model, bounds }: PeerModel): Contender[] =>
  Object.entries({ bfs: BREADTH_FIRST_PEER, dfs: FASTEST_PEER }).map(([search, contender]) => ({
    ...contender,
    prepare: async (folder) => ({
      command: await buildBinary('protocols', folder),
      args: [search, model, ...bounds.map(String)],
      parseOutput: stateCountParser(/^(\d+) states, 0 violations/),
    }),
  }));

const parseLockedVersion = (lockFile: string): string =>
  /name = "stateright"\nversion = "(.+)"/.exec(lockFile)?.[1] ?? 'unknown';

export const stateright: Peer = {
  name: 'stateright',
  supportsAllProtocols: true,
  findMissingTools: () => missingPrograms({ cargo: 'cargo' }),
  version: () =>
    'Stateright ' +
    `${parseLockedVersion(readFileSync(join(CRATE_DIR, 'Cargo.lock'), 'utf8'))}, ` +
    firstLineOf('cargo', ['--version']),
  contenders: (bounds, encoding): readonly Contender[] =>
    encoding === 'packed'
      ? [1, 2].map((threads) => ({
          ...FASTEST_PEER,
          ...(threads > 1 && { mode: `${FASTEST_PEER.mode}, ${threads} threads` }),
          prepare: (folder) => prepare(bounds, threads, folder),
        }))
      : [],
  modelContenders,
};

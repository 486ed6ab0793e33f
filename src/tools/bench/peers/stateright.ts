/** Stateright (Rust): depth first, which is its fastest way. It keeps a hash of each state, so its count is all but certain to be exact. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Contender, Peer, Program } from './peers.js';
import type { Bounds } from './yardstick.js';
import { firstLineOf, missingPrograms, numberIn, useTool } from './tools.js';

/** Of all peers. */
export const FASTEST = { who: 'stateright', mode: 'depth first' } as const;

const CRATE = fileURLToPath(new URL('stateright', import.meta.url));

async function prepare(
  { acceptors, ballots, slots = 1, isRegister, values, symmetry }: Bounds,
  threads: number,
  folder: string,
): Promise<Program> {
  const bounds = {
    SYNOD_ACCEPTORS: String(acceptors),
    SYNOD_BALLOTS: String(ballots),
    SYNOD_VALUES: String(isRegister ? ballots : values),
    SYNOD_SLOTS: String(slots),
    SYNOD_REGISTER: isRegister ? '1' : '0',
  };
  // Beside the folder, not in it: what it depends on takes a minute to compile, and is the same for all bounds.
  const libraries = join(folder, '..', 'stateright');
  await useTool(
    folder,
    'cargo',
    [
      'install',
      '--quiet',
      '--locked',
      '--path',
      CRATE,
      '--target-dir',
      libraries,
      '--root',
      folder,
      '--no-track',
    ],
    { RUSTFLAGS: '-C target-cpu=native', ...bounds },
  );
  const read = (output: string) => {
    const count = numberIn(output, /^(\d+) states/);
    return count === undefined ? undefined : { count };
  };
  return { command: join(folder, 'bin', 'synod'), args: [String(threads), symmetry], read };
}

const versionIn = (lock: string): string =>
  /name = "stateright"\nversion = "(.+)"/.exec(lock)?.[1] ?? 'unknown';

export const stateright: Peer = {
  name: 'stateright',
  knowsAll: true,
  missing: () => missingPrograms({ cargo: 'cargo' }),
  version: () =>
    `Stateright ${versionIn(readFileSync(join(CRATE, 'Cargo.lock'), 'utf8'))}, ${firstLineOf('cargo', ['--version'])}`,
  contenders: (bounds, text): readonly Contender[] =>
    text === 'packed'
      ? [1, 2].map((threads) => ({
          ...FASTEST,
          ...(threads > 1 && { mode: `${FASTEST.mode}, ${threads} threads` }),
          prepare: (folder) => prepare(bounds, threads, folder),
        }))
      : [],
};

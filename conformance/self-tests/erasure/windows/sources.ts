/** The runs that are cut into windows. */

import { libraryRunOf } from '../library-runs.js';
import type { RunGenerator } from '../run.js';
import { SOURCES } from '../sources.js';

const MAX_LIBRARY_LINES = 2000;

export const SIMULATOR_SOURCES: readonly RunGenerator[] = SOURCES.filter(({ name }) =>
  /^(multi|whole-log)-/.test(name),
);

export const RUST_SOURCES = (['omnipaxos', 'tikv-raft'] as const).flatMap((program) =>
  Object.entries({ fixed: [], changing: ['full'] }).map(([members, mode]) => ({
    program,
    name: `${program}-${members}`,
    healthyRun: (seed: number) => libraryRunOf(program, seed, mode, MAX_LIBRARY_LINES),
  })),
);

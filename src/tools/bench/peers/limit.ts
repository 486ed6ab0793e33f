/**
 * A Paxos state-space search hand-written in C, which shows how fast one thread can be. The
 * benchmark uses its time as a lower bound, not as a competitor.
 */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Contender, Peer, Program } from './peers.js';
import type { Workload } from './workloads.js';
import { compileC, firstLineOf, missingPrograms, matchNumber } from './tools.js';

const SOURCE = fileURLToPath(new URL('limit.c', import.meta.url));

async function prepare(
  { acceptors, ballots, values, symmetry }: Workload,
  folder: string,
): Promise<Program> {
  const program = join(folder, 'limit');
  await compileC(folder, [
    `-DA=${acceptors}`,
    `-DB=${ballots}`,
    `-DV=${values}`,
    `-DSYM=${symmetry === 'full' ? 1 : 0}`,
    SOURCE,
    '-o',
    program,
  ]);
  return {
    command: program,
    args: [],
    parseOutput: (output) => {
      const count = matchNumber(output, /^(\d+) states/);
      const depth = matchNumber(output, /depth (\d+)/);
      return count === undefined || depth === undefined ? undefined : { count, depth };
    },
  };
}

export const handWrittenC: Peer = {
  name: 'limit',
  findMissingTools: () => missingPrograms({ gcc: 'gcc' }),
  version: () => firstLineOf('gcc', ['--version']),
  contenders: (bounds, encoding): readonly Contender[] =>
    encoding === 'packed'
      ? [{ who: 'limit', mode: 'by hand in C', prepare: (folder) => prepare(bounds, folder) }]
      : [],
};

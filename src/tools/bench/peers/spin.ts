/**
 * Benchmarks the spin model checker, which compiles Promela to C. The model is one process with one
 * d_step per action, and asserts Agreement. It is run both depth first, which is spin's default,
 * and breadth first like paxcheck.
 */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { BenchAnswer, Contender, Peer, Program, ModelEncoding } from './peers.js';
import type { Workload } from './workloads.js';
import { generateFaithfulSpinModel } from './spin-faithful.js';
import { generatePackedSpinModel } from './spin-packed.js';
import { compileC, firstLineOf, missingPrograms, matchNumber, runTool } from './tools.js';

type SearchOrder = 'depth first' | 'breadth first';

/**
 * Parses spin's output. The depth that spin reports counts actions instead of states, and is the
 * depth of the state graph only in a breadth-first search.
 */
function parseSpinOutput(order: SearchOrder, output: string): BenchAnswer | undefined {
  const count = matchNumber(output, /^\s*(\d+) states, stored/m);
  const actions = matchNumber(output, /depth reached (\d+)/);
  const isComplete =
    output.includes('errors: 0') && !/max search depth too small|Search not completed/.test(output);
  if (!isComplete || count === undefined || actions === undefined) return undefined;
  return order === 'breadth first' ? { count, depth: actions + 1 } : { count };
}

async function prepare(
  bounds: Workload,
  encoding: ModelEncoding,
  order: SearchOrder,
  folder: string,
): Promise<Program> {
  await writeFile(
    join(folder, 'model.pml'),
    encoding === 'packed' ? generatePackedSpinModel(bounds) : generateFaithfulSpinModel(bounds),
  );
  await runTool(folder, 'spin', ['-a', 'model.pml']);
  // A single process has no interleavings to reduce, and only safety is checked.
  await compileC(folder, [
    '-DSAFETY',
    '-DNOFAIR',
    '-DNOREDUCE',
    ...(order === 'breadth first' ? ['-DBFS'] : []),
    'pan.c',
    '-o',
    'pan',
  ]);
  // A hash table with about one slot per state was fastest. The search depth stays small, because
  // no action happens twice in a run.
  const log2Slots = Math.max(16, Math.ceil(Math.log2(bounds.states)));
  return {
    command: join(folder, 'pan'),
    args: [`-w${log2Slots}`, '-m10000'],
    parseOutput: (output) => parseSpinOutput(order, output),
  };
}

export const spin: Peer = {
  name: 'spin',
  findMissingTools: () => missingPrograms({ spin: 'spin', gcc: 'gcc' }),
  version: () => firstLineOf('spin', ['-V']),
  contenders: (bounds, encoding): readonly Contender[] => {
    if (encoding === 'faithful' && bounds.symmetry === 'full') return [];
    const orders: readonly SearchOrder[] = ['depth first', 'breadth first'];
    return orders.map((order) => ({
      who: 'spin',
      mode: `${encoding}, ${order}`,
      prepare: (folder) => prepare(bounds, encoding, order, folder),
    }));
  },
};

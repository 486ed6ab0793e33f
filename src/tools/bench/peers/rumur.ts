/**
 * Benchmarks the rumur model checker, which compiles Murphi to C. The model with every variable of
 * Paxos.tla uses rumur's exhaustive symmetry reduction; the hand-packed model computes its own
 * canonical form.
 */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { BenchAnswer, Contender, Peer, Program, ModelEncoding } from './peers.js';
import type { Workload } from './workloads.js';
import { generatePackedRumurModel } from './rumur-model.js';
import { compileC, firstLineOf, missingPrograms, matchNumber, runTool } from './tools.js';

const BYTES_PER_SLOT = 8;
const MAX_LOAD_FACTOR = 0.75;
/**
 * The minimum size of the state table. With a table of only a few kilobytes, rumur's verifier
 * crashes with a segmentation fault.
 */
const MIN_CAPACITY_BYTES = 2 ** 20;

async function loadFaithfulModel({ acceptors, ballots, values }: Workload): Promise<string> {
  return (
    `const A: ${acceptors}; B: ${ballots}; V: ${values};\n` +
    (await readFile(new URL('synod-faithful.m', import.meta.url), 'utf8'))
  );
}

function parseOutput(output: string): BenchAnswer | undefined {
  const count = matchNumber(output, /(\d+) states, \d+ rules fired/);
  return output.includes('No error found') && count !== undefined ? { count } : undefined;
}

async function prepare(
  bounds: Workload,
  encoding: ModelEncoding,
  folder: string,
): Promise<Program> {
  await writeFile(
    join(folder, 'model.m'),
    encoding === 'packed' ? generatePackedRumurModel(bounds) : await loadFaithfulModel(bounds),
  );
  const reduction = encoding === 'faithful' && bounds.symmetry === 'full' ? 'exhaustive' : 'off';
  // Rumur is fastest with room for all states from the start, and without deadlock detection or
  // traces.
  const capacityBytes = Math.max(
    MIN_CAPACITY_BYTES,
    Math.ceil((bounds.states * BYTES_PER_SLOT) / MAX_LOAD_FACTOR),
  );
  const speedFlags = [
    '--deadlock-detection',
    'off',
    '--counterexample-trace',
    'off',
    '--set-capacity',
    String(capacityBytes),
  ];
  await runTool(folder, 'rumur', [
    '--threads',
    '1',
    '--symmetry-reduction',
    reduction,
    ...speedFlags,
    '--output',
    'model.c',
    'model.m',
  ]);
  // Rumur's state table needs a 16-byte compare-and-swap, which x64 compilers do not enable by
  // default.
  await compileC(folder, [
    '-std=c11',
    ...(process.arch === 'x64' ? ['-mcx16'] : []),
    'model.c',
    '-o',
    'model',
    '-lpthread',
  ]);
  return { command: join(folder, 'model'), args: [], parseOutput };
}

const modeOf = (encoding: ModelEncoding, { symmetry }: Workload): string =>
  symmetry === 'none'
    ? encoding
    : encoding === 'packed'
      ? 'packed, sorted by hand'
      : 'faithful, exhaustive reduction';

export const rumur: Peer = {
  name: 'rumur',
  findMissingTools: () => missingPrograms({ rumur: 'rumur', gcc: 'gcc' }),
  version: () => firstLineOf('rumur', ['--version']),
  contenders: (bounds, encoding): readonly Contender[] => [
    {
      who: 'rumur',
      mode: modeOf(encoding, bounds),
      prepare: (folder) => prepare(bounds, encoding, folder),
    },
  ],
};

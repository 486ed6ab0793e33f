/** `npm run bench:cluster`. See README.md. */

import { basename } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import type { NodeModule } from '../../../src/drive/adapter/module/node.js';
import { currentHostInfo, describeHost } from '../../../src/tools/bench/machine.js';
import { resolveUserPath } from '../../../src/tools/bench/peers/files.js';
import { log, print } from '../../../src/tools/bench/script.js';
import { instances } from '../../subjects/designs/instances.js';
import { logModule } from '../../subjects/log-node.js';
import { raftModule } from '../../subjects/nodes/raft.js';
import { registerModule } from '../../subjects/registers/node.js';
import { compareWithBaseline, compareWithOutcomes } from './modules.js';
import { compareProcesses } from './processes.js';
import { PROGRAM_BENCHMARKS, comparePrograms } from './programs.js';

const USAGE = `usage: npm run bench:cluster -- [--rounds 3] [--runs 100] [--beside CHECKOUT]
       npm run bench:cluster -- [--runs 100] --programs [${PROGRAM_BENCHMARKS.join(' | ')} ...]
       npm run bench:cluster -- [--rounds 3] [--timed] --per-slot
       npm run bench:cluster -- [--rounds 3] [--timed] [NAME=VALUE ...] MODULE ...
       npm run bench:cluster -- --detect [--timed] [--seeds 20] [--max-steps 1000000] [NAME=VALUE ...] MODULE ...`;

type NamedModule = readonly [name: string, module: NodeModule];

/** Each module keeps the disks of all its runs, so it should not outlive its measurement. */
function* defaultModules(): Generator<NamedModule> {
  yield ['Multi-Paxos', logModule()];
  yield ['Raft', raftModule('right')];
  yield ['register', registerModule()];
}

/** Loads each module with the environment variables that precede its path. */
async function* modulesNamedBy(words: readonly string[]): AsyncGenerator<NamedModule> {
  const settings: string[] = [];
  for (const [index, word] of words.entries()) {
    if (/^\w+=/.test(word)) {
      settings.push(word);
      continue;
    }
    const variables = settings.map((setting) => setting.split(/=(.*)/) as [string, string]);
    for (const [name, value] of variables) process.env[name] = value;
    // Modules read their settings when they are loaded, so the index makes each import a new one.
    const url = `${pathToFileURL(resolveUserPath(word)).href}?${index}`;
    const module = (await import(url)) as NodeModule;
    for (const [name] of variables) Reflect.deleteProperty(process.env, name);
    yield [[...settings.splice(0), basename(word)].join(' '), module];
  }
}

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    detect: { type: 'boolean', default: false },
    timed: { type: 'boolean', default: false },
    'per-slot': { type: 'boolean', default: false },
    programs: { type: 'boolean', default: false },
    seeds: { type: 'string', default: '20' },
    'max-steps': { type: 'string', default: '1000000' },
    rounds: { type: 'string', default: '3' },
    runs: { type: 'string', default: '100' },
    beside: { type: 'string' },
  },
});
const counts = {
  seedCount: Number(options.seeds),
  maxSteps: Number(options['max-steps']),
  roundCount: Number(options.rounds),
  runCount: Number(options.runs),
};
const namesModules = positionals.length > 0;
const usesDefaults = !namesModules && !options['per-slot'];
if (
  (options.detect && (!namesModules || options['per-slot'])) ||
  (options.programs && !positionals.every((name) => PROGRAM_BENCHMARKS.includes(name))) ||
  !Object.values(counts).every((value) => Number.isInteger(value) && value > 0)
) {
  log(USAGE);
  process.exit(2);
}

for (const line of describeHost(currentHostInfo())) print(line);
if (options.programs) {
  await comparePrograms(counts.runCount, positionals.length > 0 ? positionals : PROGRAM_BENCHMARKS);
  process.exit(0);
}
print(
  options.detect
    ? `Modules, median steps to detection over ${counts.seedCount} seeds`
    : 'Modules, steps per CPU second',
);
for await (const [name, module] of usesDefaults ? defaultModules() : modulesNamedBy(positionals))
  print(`  ${name}: ${await compareWithBaseline(module, { ...options, ...counts })}`);
if (usesDefaults || options['per-slot']) {
  const modules = [instances(), instances({ reportsOnlyOutcomes: true })] as const;
  print(`  Paxos per slot: ${await compareWithOutcomes(...modules, { ...options, ...counts })}`);
}
if (usesDefaults) await compareProcesses(counts.runCount, options.beside);

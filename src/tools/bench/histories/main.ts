/** `npm run bench:histories`: times `paxcheck check` and Porcupine on the same client histories. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { count } from '../../../base/base.js';
import { EXIT_CODES } from '../exit.js';
import { currentHostInfo, describeHost } from '../machine.js';
import { createBuiltCopy } from '../peers/dist.js';
import { ToolError, missingPrograms, runTool } from '../peers/tools.js';
import { print, withStopwatch } from '../script.js';
import { median } from '../statistics.js';
import type { Stopwatch } from '../stopwatch.js';
import { type HistoryEntry, type Workload, simulateHistory } from './simulate.js';

const RUN_COUNT = 3;
/** Porcupine's memory grows quickly on a history that it cannot decide. */
const MAX_SECONDS = 10;
const PORCUPINE_DIR = fileURLToPath(new URL('porcupine', import.meta.url));

const WORKLOADS: readonly Workload[] = [
  { operations: 10, clients: 2, values: 5 },
  { operations: 5000, clients: 5, values: 5 },
  { operations: 50_000, clients: 5, values: 5 },
  { operations: 1000, clients: 10, values: 5, timeoutShare: 0.1 },
  { operations: 10_000, clients: 10, values: 5, timeoutShare: 0.1 },
  { operations: 30_000, clients: 10, values: 5, timeoutShare: 0.1 },
  { operations: 60_000, clients: 10, values: 5, timeoutShare: 0.1 },
  { operations: 2000, clients: 50, values: 5 },
  { operations: 2000, clients: 50, values: Infinity },
  { operations: 2000, clients: 10, values: Infinity, timeoutShare: 0.1, staleReadAt: 0.8 },
];

function formatEntry({ process, type, f, value, expected }: HistoryEntry): string {
  const argument = expected === undefined ? (value ?? 'nil') : `[${expected} ${value!}]`;
  return `{:process ${process}, :type :${type}, :f :${f}, :value ${argument}}\n`;
}

const describeWorkload = ({ operations, clients, values, ...faults }: Workload): string =>
  [
    `${count(operations)} operations`,
    `${clients} clients`,
    `${values === Infinity ? 'unique' : values} values`,
    ...(faults.timeoutShare === undefined ? [] : ['timeouts']),
    ...(faults.staleReadAt === undefined ? [] : ['a stale read']),
  ].join(', ');

/** Downloads and compiles Porcupine. Returns its path, or undefined after saying why it is skipped. */
async function buildPorcupine(folder: string): Promise<string | undefined> {
  const binary = join(folder, 'porcupine');
  try {
    const missing = missingPrograms({ go: 'golang-go' });
    if (missing !== undefined) throw new ToolError(missing);
    await runTool(PORCUPINE_DIR, 'go', ['build', '-buildvcs=false', '-o', binary, '.']);
    return binary;
  } catch (error) {
    if (!(error instanceof ToolError)) throw error;
    print(`Porcupine is skipped: ${error.message}`);
    return undefined;
  }
}

/** Returns the median CPU seconds, or Infinity if the program was stopped or gave another verdict. */
async function measure(
  stopwatch: Stopwatch,
  command: string,
  args: readonly string[],
  verdict: string,
): Promise<number> {
  const seconds: number[] = [];
  while (seconds.length < RUN_COUNT) {
    const run = await stopwatch.run({ command, args });
    if (run.hasTimedOut) return Infinity;
    if (!run.output.toLowerCase().startsWith(verdict)) {
      print(`${command}: expected ${verdict}, got: ${run.output.slice(0, 200)}${run.stderrTail}`);
      process.exitCode = EXIT_CODES.wrongAnswer;
      return Infinity;
    }
    seconds.push(run.cpuSeconds ?? run.seconds);
  }
  return median(seconds);
}

const formatSeconds = (seconds: number): string =>
  seconds === Infinity ? `no verdict in ${MAX_SECONDS} s` : `${seconds.toFixed(2)} s`;

await withStopwatch(MAX_SECONDS, async (stopwatch, tempDirs) => {
  for (const line of describeHost(currentHostInfo())) print(line);
  const cliEntry = createBuiltCopy(tempDirs.newFolder(), print);
  const porcupine = await buildPorcupine(tempDirs.newFolder());
  const file = join(tempDirs.folder, 'history.edn');
  print(`${stopwatch.measuresMemory ? 'CPU' : 'Wall-clock'} time, median of ${RUN_COUNT}:`);
  for (const workload of WORKLOADS) {
    writeFileSync(file, simulateHistory(workload).map(formatEntry).join(''));
    const verdict = workload.staleReadAt === undefined ? 'conforms' : 'unsafe';
    const args = [cliEntry, 'check', '-t', '1', file];
    const seconds = await measure(stopwatch, process.execPath, args, verdict);
    const cells = [`paxcheck ${formatSeconds(seconds)}`];
    if (porcupine !== undefined) {
      const peerSeconds = await measure(stopwatch, porcupine, [file], verdict);
      cells.push(`Porcupine ${formatSeconds(peerSeconds)}`);
      const ratio = seconds / peerSeconds;
      if (ratio > 0 && ratio < Infinity) cells.push(`ratio ${ratio.toFixed(2)}`);
    }
    print(`  ${describeWorkload(workload)}: ${cells.join(', ')}`);
  }
});

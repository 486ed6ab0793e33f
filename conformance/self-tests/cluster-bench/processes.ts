/** Compares a cluster test of an adapter process with the adapter alone, on the same commands. */

import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { count } from '../../../src/base/base.js';
import { withTemporaryFolder } from '../../../src/drive/adapter/temp-folder.js';
import type { ClusterReport } from '../../../src/drive/drive.js';
import { CLI_ENTRY, createBuiltCopy } from '../../../src/tools/bench/peers/dist.js';
import { resolveUserPath } from '../../../src/tools/bench/peers/files.js';
import {
  ToolError,
  firstLineOf,
  missingPrograms,
  runTool,
} from '../../../src/tools/bench/peers/tools.js';
import { log, print, withStopwatch } from '../../../src/tools/bench/script.js';
import type { Stopwatch } from '../../../src/tools/bench/stopwatch.js';

export const MAX_SECONDS = 1800;

const pathOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

interface Adapter {
  readonly name: string;
  /** Says which compiler is missing, if any, and where to get it. */
  readonly findMissing?: () => string | undefined;
  /** Builds the adapter in the folder, and returns its command. */
  readonly build: (folder: string) => string[] | Promise<string[]>;
}

/** A version manager's wrapper script would add to the adapter's time. */
export const findPython = (): string =>
  firstLineOf('python3', ['-c', 'import sys; print(sys.executable)']);

export const findMissingGo = (): string | undefined =>
  spawnSync('go', ['list', 'testing/synctest']).status === 0
    ? undefined
    : 'no Go 1.25 or later here; get it from go.dev';

const ADAPTERS: readonly Adapter[] = [
  {
    name: 'Python, one process per node',
    build() {
      const host = pathOf('../../starters/cluster/python/paxos-cluster');
      return ['env', `PYTHONPATH=${host}`, findPython(), '-B', pathOf('python/adapter.py')];
    },
  },
  {
    name: 'Go, one process for all nodes',
    findMissing: findMissingGo,
    async build(folder) {
      const program = join(folder, 'adapter');
      await runTool(pathOf('go'), 'go', ['build', '-buildvcs=false', '-o', program]);
      return [program];
    },
  },
];

interface TestTime {
  /** Of paxcheck and the adapter together, with their start-up. */
  readonly cpuSeconds: number;
  readonly seconds: number;
  readonly steps: number;
}

export async function timeTest(
  stopwatch: Stopwatch,
  cli: string,
  args: readonly string[],
): Promise<TestTime> {
  const {
    exitCode,
    output,
    stderrTail,
    seconds,
    cpuSeconds = NaN,
  } = await stopwatch.run({
    command: process.execPath,
    args: [
      cli,
      'drive',
      '--role=cluster',
      '--json',
      '--threads=1',
      '--max-schedules=1',
      `--max-seconds=${MAX_SECONDS}`,
      ...args,
    ],
  });
  if (exitCode !== 0) throw new ToolError(`${cli} exited with ${exitCode}: ${stderrTail}${output}`);
  return { cpuSeconds, seconds, steps: (JSON.parse(output) as ClusterReport).bounds.steps };
}

type ReplayTimes = Readonly<Record<'commandCount' | 'fileSeconds' | 'lockStepSeconds', number>>;

/** The data folders are on the same file system as in a test. */
const timeReplays = (transcript: string, adapter: readonly string[]): ReplayTimes =>
  withTemporaryFolder((cwd) => {
    const args = [pathOf('replay.py'), transcript, ...adapter];
    return JSON.parse(execFileSync('python3', args, { cwd, encoding: 'utf8' })) as ReplayTimes;
  });

export const printRow = (name: string, cpuSeconds: number, remark: string): void =>
  print(`  ${name.padEnd(28)}${cpuSeconds.toFixed(2).padStart(7)} CPU s   ${remark}`);

/** `otherCheckout` is a built checkout whose test is timed too. */
export const compareProcesses = (runCount: number, otherCheckout?: string): Promise<void> =>
  withStopwatch(MAX_SECONDS, async (stopwatch, { newFolder }) => {
    const cli = createBuiltCopy(newFolder(), log);
    const describe = ({ cpuSeconds, seconds }: TestTime): string =>
      `${(runCount / cpuSeconds).toFixed(1)} runs per CPU second, ${seconds.toFixed(1)} s elapsed`;

    for (const { name, findMissing, build } of ADAPTERS) {
      const missing = missingPrograms({ python3: 'python3', time: 'time' }) ?? findMissing?.();
      if (missing !== undefined) {
        print(`${name}: skipped: ${missing}`);
        continue;
      }
      const adapter = await build(newFolder());
      const args = [`--random-runs=${runCount}`, '--', ...adapter];
      // Recording takes time, so it gets a test of its own.
      const transcript = join(newFolder(), 'transcript.ndjson');
      await timeTest(stopwatch, cli, ['--transcript', transcript, ...args]);
      const { commandCount, fileSeconds, lockStepSeconds } = timeReplays(transcript, adapter);
      const own = await timeTest(stopwatch, cli, args);
      const ratioTo = (seconds: number): string =>
        `the test takes ${(own.cpuSeconds / seconds).toFixed(2)} times that`;

      print(`${name}: ${count(runCount)} runs, ${count(commandCount)} commands`);
      printRow('test, with the adapter', own.cpuSeconds, describe(own));
      printRow('adapter alone, from a file', fileSeconds, ratioTo(fileSeconds));
      printRow('adapter alone, in lock step', lockStepSeconds, ratioTo(lockStepSeconds));
      if (otherCheckout === undefined) continue;
      const other = await timeTest(
        stopwatch,
        join(resolveUserPath(otherCheckout), CLI_ENTRY),
        args,
      );
      // Another version may choose other runs.
      const speedUp = other.cpuSeconds / other.steps / (own.cpuSeconds / own.steps);
      printRow(
        "other checkout's test",
        other.cpuSeconds,
        `${describe(other)}; speed-up per step ${speedUp.toFixed(2)}`,
      );
    }
  });

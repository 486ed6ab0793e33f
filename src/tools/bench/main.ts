/** `npm run bench`: prints the result table to stdout and progress to stderr. */
import { CommanderError } from '@commander-js/extra-typings';
import { describeChange } from './compare-results.js';
import { describeMicro, describeTask } from './results-text.js';
import { EXIT_CODES, exitCodeOf } from './exit.js';
import { TempDirs } from './peers/files.js';
import { describeMachine, loadWarning } from './machine.js';
import type { BenchOptions } from './options.js';
import { parseBenchOptions } from './options.js';
import type { BenchResults } from './results.js';
import { ResultsError, readResults, writeResults } from './results.js';
import { runBenchmark, describeSkipped } from './bench.js';
import { Stopwatch } from './stopwatch.js';
import { ToolError } from './peers/tools.js';

const log = (line: string): void => void process.stderr.write(`${line}\n`);
const INTERRUPTED_EXIT_CODE = 130;

function describeResults(results: BenchResults, baseline: BenchResults | undefined): string[] {
  const { machine, peers, skipped, tasks, micro } = results;
  const warning = loadWarning(machine);
  return [
    describeMachine(machine),
    ...(warning === undefined ? [] : [warning]),
    ...Object.entries(peers).map(([name, version]) => `${name}: ${version}`),
    ...describeSkipped({ availablePeers: [], skipped }),
    '',
    ...tasks.flatMap(describeTask),
    ...(micro.length === 0 ? [] : describeMicro(micro)),
    ...(baseline === undefined ? [] : describeChange(baseline, results)),
  ];
}

async function measure(options: BenchOptions): Promise<number> {
  const baseline = options.against === undefined ? undefined : readResults(options.against);
  const tempDirs = new TempDirs();
  const stopwatch = new Stopwatch(tempDirs.folder, options.maxSeconds);
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => {
      stopwatch.stop();
      tempDirs.removeAll();
      process.exit(INTERRUPTED_EXIT_CODE);
    });
  }
  try {
    const results = await runBenchmark(options, tempDirs, stopwatch, log);
    if (options.json !== undefined) writeResults(options.json, results);
    process.stdout.write(describeResults(results, baseline).join('\n'));
    return exitCodeOf(results.tasks);
  } finally {
    tempDirs.removeAll();
  }
}

try {
  process.exitCode = await measure(parseBenchOptions(process.argv.slice(2)));
} catch (error) {
  // Commander has already printed the error or the help.
  if (error instanceof CommanderError)
    process.exitCode = error.exitCode === 0 ? EXIT_CODES.done : EXIT_CODES.usage;
  else if (error instanceof ResultsError || error instanceof ToolError) {
    log(`bench: ${error.message}`);
    process.exitCode = error instanceof ResultsError ? EXIT_CODES.badInput : EXIT_CODES.wrongAnswer;
  } else throw error;
}

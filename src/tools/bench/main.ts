/** `npm run bench`: prints the result table to stdout and progress to stderr. */

import { runBenchmark, describeSkipped } from './bench.js';
import { describeChange } from './compare-results.js';
import { EXIT_CODES, exitCodeOf } from './exit.js';
import { describeHost } from './machine.js';
import { type BenchOptions, parseBenchOptions } from './options.js';
import { ToolError } from './peers/tools.js';
import { describeMicro, describeTask } from './results-text.js';
import { type BenchResults, ResultsError, readResults, writeResults } from './results.js';
import { log, usageExitCode, withStopwatch } from './script.js';

function describeResults(results: BenchResults, baseline: BenchResults | undefined): string[] {
  const { machine, peers, tasks, micro } = results;
  return [
    ...describeHost(machine),
    ...Object.entries(peers).map(([name, version]) => `${name}: ${version}`),
    ...describeSkipped(results),
    '',
    ...tasks.flatMap(describeTask),
    ...(micro.length === 0 ? [] : describeMicro(micro)),
    ...(baseline === undefined ? [] : describeChange(baseline, results)),
  ];
}

async function measure(options: BenchOptions): Promise<number> {
  const baseline = options.against === undefined ? undefined : readResults(options.against);
  const results = await withStopwatch(options.maxSeconds, (stopwatch, tempDirs) =>
    runBenchmark(options, tempDirs, stopwatch, log),
  );
  if (options.json !== undefined) writeResults(options.json, results);
  process.stdout.write(describeResults(results, baseline).join('\n'));
  return exitCodeOf(results.tasks);
}

try {
  process.exitCode = await measure(parseBenchOptions(process.argv.slice(2)));
} catch (error) {
  if (error instanceof ResultsError || error instanceof ToolError) {
    log(`bench: ${error.message}`);
    process.exitCode = error instanceof ResultsError ? EXIT_CODES.badInput : EXIT_CODES.wrongAnswer;
  } else process.exitCode = usageExitCode(error);
}

/**
 * `npm run bench:logs`: measures checking long traces against JSON.parse of the same lines, and then
 * the time to a verdict on short traces.
 */

import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { Command } from '@commander-js/extra-typings';
import { writeCounterTraces } from './counter-traces.js';
import { type LogFiles, SHORT_TERM_SLOTS, writeLogs, writeStyledTrace } from './log-files.js';
import { OTHER_STYLES } from './log-styles.js';
import { currentHostInfo, describeHost } from './machine.js';
import { parsePositiveInteger } from './options.js';
import { createBuiltCopy } from './peers/dist.js';
import type { TempDirs } from './peers/files.js';
import { log, print, usageExitCode, withStopwatch } from './script.js';
import { median } from './statistics.js';
import type { ProcessRun, Stopwatch } from './stopwatch.js';

/** The baseline: a minimal script that only parses each line. */
const PARSE_SCRIPT = `
const { createReadStream } = await import('node:fs');
const { StringDecoder } = await import('node:string_decoder');
for (const file of process.argv.slice(1)) {
  const decoder = new StringDecoder('utf8');
  let rest = '';
  for await (const chunk of createReadStream(file, { highWaterMark: 256 * 1024 })) {
    const text = rest + decoder.write(chunk);
    let start = 0;
    for (let end = text.indexOf('\\n'); end >= 0; end = text.indexOf('\\n', start)) {
      JSON.parse(text.slice(text.indexOf('{', start), end));
      start = end + 1;
    }
    rest = text.slice(start);
  }
}`;

/** Runs as a process of its own, because src does not import the test subjects. */
const SHORT_TRACES_SCRIPT = new URL(
  '../../../conformance/self-tests/erasure/bench.ts',
  import.meta.url,
);

const COUNTER_MODEL = fileURLToPath(new URL('../../../docs/examples/counter.ts', import.meta.url));

/** Each case is compared with the last one before it whose name starts like this. */
const BASELINE = 'JSON.parse';

interface LogBenchCase {
  readonly name: string;
  readonly args: readonly string[];
  readonly exitCode: number;
  readonly isPublished?: false;
  /** Text that the output must contain. */
  readonly expectedOutput: string;
}

/** Lists the commands to measure. `electionHeavyFiles` holds the traces with many elections. */
function benchCases(
  cliEntryPath: string,
  files: LogFiles,
  electionHeavyFiles: LogFiles,
  counterFolder: string,
  tracesByStyle: ReadonlyMap<string, string>,
): LogBenchCase[] {
  const validCase = (name: string, args: readonly string[]): LogBenchCase => ({
    name,
    args: [cliEntryPath, 'check', ...args],
    exitCode: 0,
    expectedOutput: 'conforms',
  });
  const invalidCase = (name: string, { invalidTrace, invalidLine }: LogFiles): LogBenchCase => ({
    name,
    args: [cliEntryPath, 'check', invalidTrace],
    exitCode: 1,
    isPublished: false,
    expectedOutput: `${invalidLine} [vote-has-proposal]`,
  });
  const parseCase = (name: string, trace: string): LogBenchCase => ({
    name,
    args: ['--input-type=module', '-e', PARSE_SCRIPT, trace],
    exitCode: 0,
    expectedOutput: '',
  });
  return [
    parseCase(BASELINE, files.totalOrderTrace),
    validCase('check, one trace', [files.totalOrderTrace]),
    invalidCase('check, one violation', files),
    validCase('check, per-node traces', files.perNodeTraces),
    validCase('check, with a map', ['--map', files.map, ...files.plainTextLogs]),
    validCase('check, many elections', [electionHeavyFiles.totalOrderTrace]),
    invalidCase('  one violation', electionHeavyFiles),
    { ...validCase('  per-node traces', electionHeavyFiles.perNodeTraces), isPublished: false },
    validCase('check --module', ['--module', COUNTER_MODEL, counterFolder]),
    ...[...tracesByStyle].flatMap(([style, trace]) => [
      parseCase(`${BASELINE}, ${style}`, trace),
      validCase(`check, ${style}`, [trace]),
    ]),
  ];
}

async function measure(stopwatch: Stopwatch, benchCase: LogBenchCase): Promise<ProcessRun> {
  const run = await stopwatch.run({ command: process.execPath, args: benchCase.args });
  if (run.exitCode !== benchCase.exitCode || !run.output.includes(benchCase.expectedOutput))
    throw new Error(
      `${benchCase.name}: expected exit code ${benchCase.exitCode} and ` +
        `"${benchCase.expectedOutput}", got ${run.exitCode}: ` +
        `${run.output.slice(0, 200)}${run.stderrTail}`,
    );
  return run;
}

const formatMegabytes = (bytes: number | undefined): string =>
  bytes === undefined ? '-' : `${Math.round(bytes / 2 ** 20)} MB`;

async function runComparison(
  events: number,
  { runs, table = false }: { runs: number; table?: boolean },
  stopwatch: Stopwatch,
  tempDirs: TempDirs,
): Promise<Map<string, number>> {
  const files = writeLogs(tempDirs.newFolder(), events);
  const counterFolder = tempDirs.newFolder();
  writeCounterTraces(counterFolder, files.events);
  const cases = benchCases(
    createBuiltCopy(tempDirs.newFolder(), log),
    files,
    writeLogs(tempDirs.newFolder(), events, SHORT_TERM_SLOTS),
    counterFolder,
    new Map(
      Object.entries(OTHER_STYLES).map(([name, style]) => [
        name,
        writeStyledTrace(tempDirs.newFolder(), events, style),
      ]),
    ),
  ).filter(({ isPublished = true }) => isPublished || !table);
  const measurements = new Map(cases.map(({ name }): [string, ProcessRun[]] => [name, []]));
  // Interleave the cases, so that background load affects all of them equally.
  for (let run = 0; run < runs; run++)
    for (const benchCase of cases)
      measurements.get(benchCase.name)!.push(await measure(stopwatch, benchCase));
  const seconds = new Map(
    [...measurements].map(([name, times]) => [name, median(times.map((time) => time.seconds))]),
  );
  print(`${files.events.toLocaleString('en')} events, median of ${runs}`);
  let baselineSeconds = NaN;
  for (const [name, times] of measurements) {
    const medianSeconds = seconds.get(name)!;
    if (name.startsWith(BASELINE)) baselineSeconds = medianSeconds;
    print(
      `  ${name.padEnd(24)} ${medianSeconds.toFixed(2).padStart(7)} s  ` +
        `${(files.events / medianSeconds / 1e6).toFixed(2)} M events/s  ` +
        `${(medianSeconds / baselineSeconds).toFixed(2)} times JSON.parse  ` +
        formatMegabytes(times[0]!.peakBytes),
    );
  }
  if (table) return seconds;
  print(
    '  A trace with a violation takes ' +
      (seconds.get('check, one violation')! / seconds.get('check, one trace')!).toFixed(2) +
      ' times as long as a valid trace.',
  );
  print(
    '  Mapped log files take ' +
      `${(seconds.get('check, with a map')! / seconds.get('check, per-node traces')!).toFixed(2)} ` +
      'times as long as the same events in per-node traces.',
  );
  return seconds;
}

try {
  const options = new Command('npm run bench:logs --')
    .description(
      'Time paxcheck check on generated Multi-Paxos traces with five acceptors, ' +
        'and compare it with JSON.parse on the same lines. Then time the verdicts of short simulated traces.',
    )
    .option(
      '--events <n>',
      'Set the number of events; a trace a tenth as long shows the scaling',
      parsePositiveInteger,
      1_000_000,
    )
    .option(
      '--runs <n>',
      'Run each case n times, alternating between cases',
      parsePositiveInteger,
      3,
    )
    .option(
      '--short-runs <n>',
      'Simulate n runs of each kind for the short traces',
      parsePositiveInteger,
      20,
    )
    .option('--table', 'Measure only the published table: no violations, scaling or short traces')
    .option('--max-seconds <s>', 'Stop a run after this many seconds', parsePositiveInteger, 900)
    .exitOverride()
    .parse(process.argv)
    .opts();
  for (const line of describeHost(currentHostInfo())) print(line);
  const compareOn = (events: number): Promise<Map<string, number>> =>
    withStopwatch(options.maxSeconds, (stopwatch, tempDirs) =>
      runComparison(events, options, stopwatch, tempDirs),
    );
  const largeTraceSeconds = await compareOn(options.events);
  if (options.table !== true) {
    const smallTraceSeconds = await compareOn(Math.ceil(options.events / 10));
    for (const name of [
      'check, one trace',
      'check, per-node traces',
      'check, many elections',
      'check --module',
    ])
      print(
        'Ten times as many events take ' +
          `${(largeTraceSeconds.get(name)! / smallTraceSeconds.get(name)!).toFixed(1)} ` +
          `times as long (${name}).`,
      );
    execFileSync(
      process.execPath,
      [...process.execArgv, fileURLToPath(SHORT_TRACES_SCRIPT), String(options.shortRuns)],
      { stdio: 'inherit' },
    );
  }
} catch (error) {
  process.exitCode = usageExitCode(error);
}

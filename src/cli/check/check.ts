/**
 * `paxcheck check`: checks an implementation's logs against the rules.
 *
 * This folder handles many input files and the related commands. discovery.ts finds the sources,
 * run.ts checks them in one thread or several (threads.ts), and check-file.ts produces the
 * outcomes for each file. follow.ts checks a growing log, merge/ combines the results of several
 * jobs, and shrink.ts minimizes a trace.
 */
import { Command, Option } from '@commander-js/extra-typings';
import { finishReport } from './formats.js';
import { CheckRun } from './run.js';
import type { FollowOptions } from './follow.js';
import { followTraceFile, createInterruptSignal, printLiveResult } from './follow.js';
import type { OutputFormat } from '../terminal/options.js';
import { OUTPUT_FORMATS, MAX_THREADS, integerParser } from '../terminal/options.js';
import { recognisedSources, traceSources, sourcesByMap } from './discovery.js';
import { detectMap } from './detect-format.js';
import { OrderFile } from './order-file.js';
import { createProgressLine } from '../terminal/progress.js';
import { parseShardOption } from './shard.js';
import { shippedPath } from '../terminal/shipped.js';
import { textWidth, wantsColour } from '../terminal/terminal.js';
import type { CheckSource } from './sources.js';
import { addToTally, toTallyEntry, emptyTally, exitCodeForTally, formatTally } from './tally.js';
import { assertNotAnInput } from '../terminal/target-file.js';
import { UsageError } from '../terminal/usage-error.js';

const EXAMPLES = `
Examples:
  paxcheck check run.ndjson                       one file; it may hold several traces
  paxcheck check logs/                            all traces below a folder, whatever their files are called
  paxcheck check mon.*.log                        logs of a system that is known (paxcheck map); of another one with --map FILE
  paxcheck check n1.ndjson n2.ndjson n3.ndjson    logs of single nodes ("order": "per-node"), without a common clock
  myserver --trace - | paxcheck check -           standard input
  paxcheck check --follow run.ndjson              while it is being written, until Ctrl-C
  paxcheck check --json logs/ > verdicts          one JSON object a line, one line a trace
  paxcheck check --json --shard 2/4 logs/         the second of four jobs over the same folder; for "paxcheck merge"
  paxcheck check -f html logs/ > report.html      a page with charts, for people
  paxcheck check -f github logs/                  annotations of a GitHub workflow, and a summary of the run

The format is in ${shippedPath('spec/trace-format.md')}; the shortest useful log is a header and a line for each promise and vote.`;

const defineCheckCommand = () =>
  new Command('check')
    .description(
      'Check logs against the rules of Paxos: the first wrong line, the rule it breaks, and what that can cost.',
    )
    .argument('<files...>', 'trace files, folders, or - for standard input')
    .option(
      '--map <map>',
      'logs in other words: a file that says which lines are which events, or the name of one ' +
        'that comes along (paxcheck map); none: traces only (default: the one that fits)',
    )
    .option(
      '--strict',
      'take logs for complete: what a node did and is not there did not happen; exit ' +
        '1 for "deviates", too; unknown kinds of event are errors',
    )
    .option(
      '--linearize <file>',
      'of logs with "order": "per-node": write the order in which they were checked, ' +
        'as a trace with "order": "total" and "linearized": true',
    )
    .option('--quiet', 'only what does not conform, and the summary')
    .option('--verbose', 'list the rules that a trace did not exercise')
    .option('--json', 'the same as --format json')
    .addOption(
      new Option(
        '-f, --format <format>',
        'text; json: one object a line for each trace or file not understood; junit, sarif, ' +
          'github: for what shows test results, findings, annotations; html: a page with charts',
      )
        .choices(OUTPUT_FORMATS)
        .default('text' as const),
    )
    .option(
      '--follow',
      'what is still being written, one trace or logs that a map reads: ' +
        'tell what is wrong when it is there, until Ctrl-C',
    )
    .option(
      '--shard <i/n>',
      'check the i-th of n shares of the traces only; every trace is in one of them, by its content',
    )
    .option(
      '--max-errors <n>',
      'tell at most so many errors of a trace that do not follow from each other (default 10)',
      integerParser(1, 1000),
    )
    .option(
      '-t, --threads <n>',
      'threads, over files or over the traces of one (default: all cores, one where there is little to do)',
      integerParser(1, MAX_THREADS),
    )
    .addHelpText('after', EXAMPLES);

type CheckCommandOptions = ReturnType<ReturnType<typeof defineCheckCommand>['opts']>;

export const checkCommand = () =>
  defineCheckCommand().action(async (files, options) => {
    const format = options.json ? 'json' : options.format;
    const strict = options.strict === true;
    if (options.follow !== true) return checkFiles(files, options, format, strict);
    for (const option of ['linearize', 'shard', 'threads', 'quiet', 'verbose'] as const)
      if (options[option] !== undefined)
        throw new UsageError(
          `--follow and --${option}: what is followed is checked by one thread, and all of it is told`,
          'leave one of them out',
        );
    return checkLive(files, options.map, {
      json: format === 'json',
      format,
      strict,
      width: textWidth(),
      ...(options.maxErrors !== undefined && { maxErrors: options.maxErrors }),
    });
  });

/** Checks the files once, prints the report and sets the exit code. */
async function checkFiles(
  files: readonly string[],
  options: CheckCommandOptions,
  format: OutputFormat,
  strict: boolean,
): Promise<void> {
  const shard = options.shard === undefined ? null : parseShardOption(options.shard);
  const orderOutput =
    options.linearize === undefined ? undefined : createOrderFile(options.linearize, files);
  const run = new CheckRun(
    {
      format,
      strict,
      quiet: options.quiet === true,
      verbose: options.verbose === true,
      colour: wantsColour(),
      width: textWidth(),
      shard,
      ...(options.maxErrors !== undefined && { maxErrors: options.maxErrors }),
    },
    createProgressLine(format !== 'text'),
    orderOutput,
  );
  try {
    await run.check(await sourcesFor(files, options.map), options.threads);
    finishReport(run.reporter);
    if (format === 'text') console.log(run.summary);
    else if (format === 'json') console.log(JSON.stringify(run.summaryJson));
    else if (shard !== null) console.error(run.summary);
    process.exitCode = exitCodeForTally(run.tally, strict);
    // Save the `--linearize` output last, so that the findings are reported even if saving fails.
    if (run.tally.badFiles === 0) orderOutput?.save();
    else if (orderOutput !== undefined)
      console.error(
        `paxcheck: ${options.linearize} is not written: not all that was given was understood`,
      );
  } finally {
    orderOutput?.remove();
  }
}

/**
 * Returns the inputs to check for the given paths. `map` is the `--map` option, which names the
 * rules that translate log lines into trace events. If `map` is `none`, every file is read as a
 * trace. If it is absent, each file's format is detected.
 */
async function sourcesFor(
  files: readonly string[],
  map: string | undefined,
): Promise<AsyncGenerator<CheckSource>> {
  if (map === 'none') return traceSources(files);
  if (map === undefined) return recognisedSources(files);
  return sourcesByMap(files, (await import('./mapped.js')).loadMap(map));
}

function createOrderFile(file: string, inputs: readonly string[]): OrderFile {
  if (file === '-')
    throw new UsageError(
      '--linearize -: the report goes to standard output',
      'name a file; /dev/stdout is one on most systems',
    );
  assertNotAnInput('--linearize', file, inputs);
  return new OrderFile(file);
}

/**
 * Implements `--follow`: keeps checking a growing trace file, or growing application log files,
 * until Ctrl-C.
 */
async function checkLive(
  files: readonly string[],
  mapName: string | undefined,
  options: FollowOptions & { readonly format: OutputFormat },
): Promise<void> {
  if (files.includes('-'))
    throw new UsageError(
      '--follow and -: a pipe is followed without it',
      'leave it out: the lines of a pipe are checked as they come',
    );
  if (options.format !== 'text' && options.format !== 'json')
    throw new UsageError(
      `--follow and --format ${options.format}: it tells what it finds as it comes`,
      'leave one of them out',
    );
  const map =
    mapName === 'none'
      ? undefined
      : mapName === undefined
        ? await detectMap(files)
        : (await import('./mapped.js')).loadMap(mapName);
  const [file, ...extraFiles] = files;
  if (map === undefined && extraFiles.length > 0)
    throw new UsageError(
      '--follow takes one file, if it is a trace',
      'logs that a map reads are followed together',
    );
  const tally = emptyTally();
  for (const result of await (map === undefined
    ? followTraceFile(file!, options, createInterruptSignal())
    : (await import('./follow-logs.js')).followLogs(
        files,
        map,
        options,
        createInterruptSignal(),
      ))) {
    printLiveResult(result, options);
    addToTally(tally, toTallyEntry(result));
  }
  if (options.format === 'text') console.log(formatTally(tally));
  process.exitCode = exitCodeForTally(tally, options.strict);
}

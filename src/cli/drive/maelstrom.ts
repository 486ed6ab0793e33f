/** `paxcheck drive --maelstrom`: tests nodes that speak Maelstrom's protocol, without an adapter. */

import { accessSync, constants, mkdirSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { type CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import { count, plural } from '../../base/base.js';
import { type Output, markedKind, outputIn, removeIfOurs } from '../../base/output.js';
import { writingBelow } from '../../base/temp-error.js';
import { UsageError, fileGuard } from '../../base/usage-error.js';
import {
  type MaelstromOptions,
  type MaelstromProgress,
  type MaelstromResult,
  MAELSTROM_DEFAULTS,
  composeMaelstromReport,
  describeMaelstromReport,
  driveMaelstrom,
  maelstromRunOutputs,
  maelstromSubjectReport,
  resolveOptions,
} from '../../drive/drive.js';
import { htmlFormat } from '../../report/formats/subject-formats.js';
import type { DriveTextOptions } from '../../report/text/drive-layout.js';
import {
  flagOf,
  integerParser,
  parseFileName,
  parseNonNegative,
  parsePositive,
} from '../terminal/options.js';
import { printError } from '../terminal/print.js';
import { hasFailedToSave, saveResult, tryWriting } from '../terminal/save-text.js';
import { paintVerdict } from '../terminal/terminal.js';
import { VERSION } from '../terminal/version.js';
import { type DriveOutput, adapterFile } from './formats.js';
import { listGivenOptions } from './invocation.js';
import { type KeepFindings, asInterrupted } from './unfinished.js';

/** The options that apply only to `--maelstrom`. */
export const MAELSTROM_OPTIONS = {
  workload: new Option('-w, --workload <name>', 'The workload').choices(['lin-kv']),
  rate: new Option(
    '--rate <n>',
    `Approximate requests per second in all (default: ${MAELSTROM_DEFAULTS.rate})`,
  ).argParser(parsePositive),
  concurrency: new Option(
    '--concurrency <n>',
    'Maximum pending requests, or a multiple of the nodes such as 2n',
  ),
  keyCount: new Option(
    '--key-count <n>',
    'Number of keys in use at once (default: a few busy keys and many others)',
  ).argParser(integerParser(1, 1000)),
  latency: new Option(
    '--latency <ms>',
    'Delay of each message between nodes, in milliseconds (default: 0)',
  ).argParser(parseNonNegative),
  faults: new Option(
    '--faults <kinds>',
    'Faults to inject, such as isolate,pause or partition or none; +duplicate,+crash adds to the ' +
      'defaults, and -pause removes from them',
  ),
  nemesis: new Option('--nemesis <kinds>', 'Another name for --faults').conflicts('faults'),
  out: new Option(
    '--out <folder>',
    'Folder for the history, messages, stderr and HTML report (default: a new ' +
      'temporary folder)',
  ).argParser(parseFileName),
} as const;

/** The options that `--maelstrom` shares with the other tests of `drive`. */
const SHARED_OPTIONS = [
  ...['nodes', 'nodeCount', 'maxSeconds', 'timeLimit', 'seed', 'timeout', 'startTimeout'],
  ...['strict', 'verbose', 'json', 'format', 'knownFailures'],
];

export const appliesToMaelstrom = (name: string): boolean =>
  name === 'maelstrom' || name in MAELSTROM_OPTIONS || SHARED_OPTIONS.includes(name);

const REFUSALS: readonly (readonly [options: readonly string[], reason: string])[] = [
  [['role'], 'A Maelstrom node is always a whole node.'],
  [['module'], 'Maelstrom nodes run as processes: put their command after --.'],
  [['transcript', 'save', 'saveTrace'], 'Every run saves its history and messages: see --out.'],
  [['open'], 'Every run saves its timeline as report.html: see --out.'],
  [['crashes', 'maxKills'], 'To kill and restart nodes, use --faults +crash.'],
  [['actions', 'proposals', 'randomRuns', 'maxSchedules'], 'Set --time-limit and --rate instead.'],
  [
    ['replay', 'run', 'shrinkRuns', 'shrinkSeconds', 'delayBound'],
    'Maelstrom nodes use their own clocks, so paxcheck cannot schedule, replay or shrink a run. ' +
      '--seed repeats the fault plan.',
  ],
  [['threads', 'shard'], 'To test in parallel, start several commands, each with its own --seed.'],
];

/** Says why an option does not apply to Maelstrom nodes, or what to use instead. */
const refusalReasonFor = (name: string): string =>
  REFUSALS.find(([options]) => options.includes(name))?.[1] ??
  'It bounds the tests of an adapter, whereas Maelstrom nodes are tested through their clients.';

/** Throws UsageError for an option that applies only with `--maelstrom`, or only without it. */
export function checkMaelstromUsage(parsedCommand: CommandUnknownOpts): void {
  const givenOptions = listGivenOptions(parsedCommand);
  const isMaelstrom = givenOptions.includes('maelstrom');
  const misplacedOption = givenOptions.find((name) =>
    isMaelstrom ? !appliesToMaelstrom(name) : name in MAELSTROM_OPTIONS,
  );
  if (misplacedOption === undefined) return;
  const flag = flagOf(misplacedOption);
  throw isMaelstrom
    ? new UsageError(
        `${flag} does not apply to --maelstrom.`,
        `Remove the option. ${refusalReasonFor(misplacedOption)}`,
      )
    : new UsageError(
        `${flag} applies only to --maelstrom.`,
        "Remove the option, or add --maelstrom if the command speaks Maelstrom's protocol.",
      );
}

interface MaelstromCommandOptions extends MaelstromOptions {
  readonly nodes?: number | undefined;
  readonly maxSeconds?: number | undefined;
  readonly nemesis?: string | undefined;
  /** In seconds. */
  readonly timeout: number;
  /** In seconds. */
  readonly startTimeout: number;
}

type MaelstromRun = MaelstromOptions & { readonly out: string };

/**
 * Converts and checks the options, and then creates the output folder, so that a node's failure can
 * name that folder too. Throws UsageError.
 */
export function prepareMaelstromRun(
  commandOptions: MaelstromCommandOptions,
  isTimeoutGiven: boolean,
): MaelstromRun {
  const { seed, rate, concurrency, keyCount, latency, timeout, startTimeout } = commandOptions;
  const options: MaelstromOptions = {
    seed,
    rate,
    concurrency,
    keyCount,
    latency,
    nodeCount: commandOptions.nodeCount ?? commandOptions.nodes,
    timeLimit: commandOptions.timeLimit ?? commandOptions.maxSeconds,
    faults: commandOptions.faults ?? commandOptions.nemesis,
    // The default of --timeout is meant for adapters; clients have their own.
    timeoutMs: isTimeoutGiven ? timeout * 1000 : undefined,
    startTimeoutMs: startTimeout * 1000,
  };
  try {
    resolveOptions(options);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new UsageError(error.message, '"paxcheck drive --help-all" describes the options.');
  }
  return { ...options, out: createOutputFolder(commandOptions.out) };
}

const REPORT = markedKind('a report', 'drive', /<meta name="generator" content="paxcheck /);

const reportOutput = (folder: string): Output => outputIn('--out', folder, 'report.html', REPORT);

/** Returns the files in the folder of `--out` that a run would replace or delete. */
export const maelstromOutputs = (folder: string | undefined): Output[] =>
  folder === undefined ? [] : [reportOutput(folder), ...maelstromRunOutputs(folder)];

function createOutputFolder(out: string | undefined): string {
  if (out === undefined) {
    const folder = writingBelow(tmpdir(), () => mkdtempSync(join(tmpdir(), 'paxcheck-maelstrom-')));
    // An interrupted run may print no report that could name the folder.
    printError(`paxcheck: Saving this run in ${folder}`);
    return folder;
  }
  fileGuard(
    ({ code }) => `The folder ${out} cannot be written (${code})`,
    'Pass --out a writable folder.',
  )(() => {
    mkdirSync(out, { recursive: true });
    accessSync(out, constants.W_OK);
  });
  return out;
}

const formatProgress = (progress: MaelstromProgress): string =>
  `${Math.round(progress.elapsedMs / 1000)} of ${Math.round(progress.timeLimitMs / 1000)} s, ` +
  `round ${progress.round} (${plural(progress.nodeCount, 'node')}), ` +
  `${count(progress.counts.succeeded)} operations succeeded, ` +
  `fault: ${progress.activeFault ?? 'none'}`;

/** Tests the nodes and saves the HTML report. Throws DriverError and UsageError. */
export async function driveMaelstromNodes(
  command: readonly string[],
  run: MaelstromRun,
  textOptions: DriveTextOptions,
  showProgress: (text: string) => void,
  keep: KeepFindings,
): Promise<DriveOutput> {
  const htmlReport = reportOutput(run.out);
  // If a node fails, the report of an earlier run must not remain beside this run's files.
  removeIfOurs(htmlReport);
  const finish = (result: MaelstromResult, signal?: NodeJS.Signals): DriveOutput => {
    const found = composeMaelstromReport(
      result,
      basename(adapterFile(command)),
      htmlReport.file,
      textOptions.hasKnownFailures,
    );
    const report = signal === undefined ? found : asInterrupted(found, signal);
    const subject = maelstromSubjectReport(report, textOptions);
    saveResult(htmlReport, `${htmlFormat(VERSION).report(subject)}\n`);
    return {
      report,
      subject,
      text: () => describeMaelstromReport(report, { ...textOptions, paint: paintVerdict }),
    };
  };
  return finish(
    await driveMaelstrom(command, {
      ...run,
      onProgress: (progress) => showProgress(formatProgress(progress)),
      onFindings: (result) => keep((signal) => finish(result, signal)),
      guardWrite: (file, write) => {
        // A history with a hole could look like a violation.
        if (!hasFailedToSave(file)) tryWriting(file, write);
      },
    }),
  );
}

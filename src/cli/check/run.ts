/**
 * Runs `paxcheck check` over many files: counts and reports each file's outcomes, and groups
 * per-node logs into runs.
 */

import { count as formatCount, plural } from '../../base/base.js';
import { formatShard } from '../../base/shard.js';
import type { CheckResult } from '../../check/pipeline.js';
import { checkLogsWithSlips } from '../../check/slips/slips.js';
import type { NodeLog } from '../../check/types/profile.js';
import { noteSiblingRuns } from '../../inputs/sibling-runs.js';
import type { CheckSource } from '../../inputs/sources.js';
import type { TraceIdentity } from '../../report/check/check-report.js';
import type { ModelReport } from '../../report/check/model-report.js';
import { formatStrictError, listStrictErrors } from '../../report/check/problems.js';
import { RecoveryCoverage } from '../../report/check/recovery.js';
import type { CheckReporter } from '../../report/formats/check-reporter.js';
import type { InputSummary, ReadFile } from '../../report/formats/inputs.js';
import { openTrace } from '../../trace/files/files.js';
import { type TraceFingerprint, hashOfParts } from '../../trace/files/hashes.js';
import type { JoinedSource } from '../../trace/files/joined.js';
import { type TraceError, traceError } from '../../trace/parse/errors.js';
import { showText } from '../../trace/parse/show.js';
import { groupParts } from '../../trace/parts.js';
import type { Trace } from '../../trace/trace.js';
import { reportFailure, toInputError } from '../terminal/failure.js';
import { maxUsableThreads } from '../terminal/options.js';
import { print, printError } from '../terminal/print.js';
import type { ProgressLine } from '../terminal/progress.js';
import { VERSION } from '../terminal/version.js';
import {
  type FileSummary,
  type CheckedTrace,
  type FileOutcome,
  type NodeLogPart,
  type CheckTask,
  checkFile,
  outcomeOfCheck,
  checkOptionsOf,
  trustOf,
} from './check-file.js';
import { reporterFor } from './formats.js';
import { checkHistory } from './histories.js';
import { InputLog } from './input-log.js';
import type { OrderFile } from './order-file.js';
import { repeatedHeaderError, LineRelocator } from './rotated.js';
import { isInShard } from './shard.js';
import { addErrorToTally, addToTally, emptyTally, formatTally, countTraces } from './tally.js';
import { type ThreadPlan, planThreads, findShareableFile, wereFilesSlow } from './thread-plan.js';
import { checkInThreads, checkSharedFile } from './threads.js';

export const describeSkippedLines = (file: string, lines: number): string =>
  `paxcheck: Skipped ${plural(lines, 'line')} without an event in ${showText(file)}.`;

/**
 * The warning printed when an input error prevents checking per-node logs. `paxcheck merge` prints
 * the same warning.
 */
export const RUNS_NOT_CHECKED_WARNING =
  'paxcheck: The per-node traces were not checked, because an invalid file may belong to the same run.';

export const toReadFileEntry = (file: string, passedOver: number): ReadFile =>
  passedOver > 0 ? { file, as: 'wrapped-trace', passedOver } : { file, as: 'trace' };

export type RunOutcome =
  | FileOutcome
  | { readonly kind: 'model'; readonly report: ModelReport }
  | ({ readonly kind: 'inputs' } & InputSummary);

export class CheckRun {
  readonly tally = emptyTally();
  private readonly recovery = new RecoveryCoverage();
  readonly reporter: CheckReporter;
  /** Called after each outcome has been counted. */
  onOutcome: (() => void) | undefined;
  private readonly nodeLogs = new Map<
    Trace,
    Omit<NodeLogPart, 'trace'> & { readonly fingerprint: TraceFingerprint }
  >();
  /**
   * The number of totally ordered traces in the input, including those that other `--shard` jobs
   * check.
   */
  private traceCount = 0;
  private readonly runKeys = new Set<string>();
  /**
   * The number of runs that maps produced. A map yields the parts of a run consecutively, so only
   * the last run's key is needed to count them.
   */
  private mappedRunCount = 0;
  private lastMappedRunKey: string | undefined;
  /** The per-node logs of the run that a map is producing. */
  private readonly mappedRunLogs: Trace[] = [];
  /** The number of errors that occurred while checking one trace, and so affect no other trace. */
  private confinedErrorCount = 0;
  /**
   * For each input that was translated from application logs, the name of the map (log-format
   * definition) used.
   */
  private readonly mapNameBySource = new Map<string, string | undefined>();
  /** The maps that produced a run that does not conform. */
  private readonly failingMaps = new Set<string>();
  /** An order-independent sum of the content hashes of all traces and per-node logs. */
  private hashSum = 0n;
  private printedLineCount = 0;
  private progressCount = 0;
  private readonly inputs = new InputLog();
  private readonly relocator = new LineRelocator();
  /**
   * A reporter that converts line numbers in concatenated rotated files back to the original files
   * and lines before reporting.
   */
  private readonly relocatingReporter: CheckReporter;
  /** The number of log file lines that are not part of a trace. */
  private skippedLineCount = 0;
  /**
   * True once the user has been told that a file repeats a trace header without a run ID. This note
   * is printed only once per check.
   */
  private hasNotedRepeatedHeader = false;

  /**
   * `orderOutput` receives each run's per-node logs merged into one total order (`--linearize`).
   * `reporter` replaces the default reporter for the selected output format.
   */
  constructor(
    private readonly task: CheckTask,
    private readonly progressLine: ProgressLine,
    private readonly orderOutput?: OrderFile,
    reporter?: CheckReporter,
  ) {
    this.reporter = reporter ?? reporterFor(task, (text) => this.print(text));
    const { fragments } = this.reporter;
    this.relocatingReporter = {
      ...this.reporter,
      fragments: fragments && {
        ...fragments,
        render: (result, identity) => fragments.render(this.relocator.result(result), identity),
      },
    };
  }

  /**
   * Checks every input, continuing after input errors. If `threads` is undefined, the number of
   * threads is chosen from the amount of work. A single thread is used if the reporter needs each
   * trace's full result object.
   */
  async check(sources: AsyncGenerator<CheckSource>, threads: number | undefined): Promise<void> {
    const maxThreads = this.reporter.fragments === null ? 1 : threads;
    await this.recordOutcomes(await this.outcomes(this.recordSources(sources), maxThreads));
  }

  /** Records the outcomes of all files, then checks the runs that were logged per node. */
  async recordOutcomes(outcomes: AsyncIterable<RunOutcome>): Promise<void> {
    for await (const outcome of outcomes) {
      if (outcome.kind === 'part') await this.checkFinishedMappedRun(outcome.trace);
      this.recordOutcome(outcome);
      this.onOutcome?.();
    }
    await this.checkRuns();
    for (const map of this.failingMaps)
      this.inputs.add({ notes: noteSiblingRuns(this.inputs.filesReadWith(map)) });
    this.progressLine.clear();
    this.tally.skippedWithEvents = this.inputs.skippedWithEvents;
    this.reporter.inputs?.(this.inputs.summary);
  }

  /** Tells the reporter that the check ends before all inputs were read. */
  recordInterruption(signal: NodeJS.Signals): void {
    const reason = `the check was interrupted by ${signal}`;
    const remedy = 'run the check again, and let it finish';
    this.inputs.add({
      skipped: [{ file: 'the remaining input', reason, hasEvents: true, remedy }],
    });
    this.reporter.inputs?.(this.inputs.summary);
  }

  /** The one-line text summary. */
  get summary(): string {
    const { shard } = this.task;
    return shard === null
      ? formatTally(this.tally)
      : `shard ${shard.number} of ${shard.shardCount}: ` +
          `${formatCount(countTraces(this.tally))} of ` +
          formatTally(this.tally, this.totalTraceCount);
  }

  /**
   * The summary object that ends the JSON output. If it is missing, consumers know that the output
   * may be truncated.
   */
  get summaryJson(): Readonly<Record<string, unknown>> & { readonly inputs: InputSummary } {
    const { shard, strict } = this.task;
    const { verdicts, badFiles, internalErrors, untested } = this.tally;
    return {
      format: 'paxcheck-summary',
      version: 1,
      checker: VERSION,
      ...(shard && { shard: formatShard(shard) }),
      strict,
      lines: this.printedLineCount,
      traces: countTraces(this.tally),
      of: this.totalTraceCount,
      contents: this.hashSum.toString(16).padStart(64, '0'),
      verdicts,
      notUnderstood: badFiles,
      ...(internalErrors > 0 && { internalErrors }),
      untested,
      ...(this.recovery.untested.length > 0 && { untestedRecovery: this.recovery.untested }),
      ...(this.skippedLineCount > 0 && { passedOver: this.skippedLineCount }),
      inputs: this.inputs.summary,
    };
  }

  /**
   * The number of traces in the input, including those that other `--shard` jobs check. The
   * per-node logs of one run count as one trace.
   */
  private get totalTraceCount(): number {
    return this.traceCount + this.runKeys.size + this.mappedRunCount;
  }

  /**
   * Adds every source to the summary of files read and skipped, and yields the sources that contain
   * something to check.
   */
  private async *recordSources(sources: AsyncGenerator<CheckSource>): AsyncGenerator<CheckSource> {
    let mapName: string | undefined;
    for await (const source of sources) {
      if ('kind' in source) {
        if (source.kind === 'inputs') {
          this.inputs.add(source);
          mapName = source.read?.find((entry) => entry.as === 'mapped')?.map;
          continue;
        }
        if (source.kind === 'history')
          this.inputs.add({ read: [{ file: source.file, as: 'history' }] });
      } else if ('segments' in source) this.recordRotatedFiles(source as JoinedSource);
      // This source is a trace translated from application log files; no other source that reaches
      // this branch sets `canAlwaysReopen`. The log files are already listed as read, so record
      // only the name of the log format.
      else if (source.canAlwaysReopen === true) this.mapNameBySource.set(source.file, mapName);
      else this.inputs.add({ read: [toReadFileEntry(source.file, 0)] });
      yield source;
    }
  }

  private recordRotatedFiles(source: JoinedSource): void {
    this.relocator.add(source);
    const readFiles = source.files.map(({ file, skippedLines }, index) => ({
      ...toReadFileEntry(file, skippedLines),
      ...(index > 0 && { continues: source.files[index - 1]!.file }),
    }));
    this.inputs.add({ read: readFiles });
  }

  private async outcomes(
    allSources: AsyncGenerator<CheckSource>,
    requestedThreads: number | undefined,
  ): Promise<AsyncGenerator<FileOutcome>> {
    if (requestedThreads === 1) return this.checkInMainThread(allSources);
    // If the user gave a thread count and there is only one file, divide its traces among the
    // threads even if the file is small.
    const { file, sources } = await findShareableFile(
      allSources,
      requestedThreads === undefined ? undefined : 0,
    );
    if (file !== null) {
      const maxThreads = requestedThreads ?? maxUsableThreads();
      return maxThreads === 1
        ? this.checkInMainThread(sources)
        : checkSharedFile(file, this.task, maxThreads);
    }
    if (requestedThreads !== undefined)
      return this.checkWith({ threads: requestedThreads, sources });
    const plan = await planThreads(sources, 'quick');
    return plan.threads === 1 ? this.checkUntilSlow(plan.sources) : this.checkWith(plan);
  }

  private checkWith({ threads, sources }: ThreadPlan): AsyncGenerator<FileOutcome> {
    return threads === 1
      ? this.checkInMainThread(sources)
      : checkInThreads(sources, this.task, threads, (source) => this.checkSource(source));
  }

  /** Checks in the main thread, and plans again for the remaining files if the first are slow. */
  private async *checkUntilSlow(sources: AsyncGenerator<CheckSource>): AsyncGenerator<FileOutcome> {
    let fileCount = 0;
    for await (const source of sources) {
      yield* this.checkSource(source);
      if (wereFilesSlow(++fileCount)) yield* this.checkWith(await planThreads(sources, 'slow'));
    }
  }

  private async *checkInMainThread(
    sources: AsyncGenerator<CheckSource>,
  ): AsyncGenerator<FileOutcome> {
    for await (const source of sources) yield* this.checkSource(source);
  }

  private async *checkSource(source: CheckSource): AsyncGenerator<FileOutcome> {
    if (!('kind' in source)) yield* checkFile(source, this.task, this.relocatingReporter);
    else if (source.kind === 'history') yield* checkHistory(source, this.task, this.reporter);
    else if (source.kind === 'misread') yield source;
  }

  private recordOutcome(outcome: RunOutcome): void {
    switch (outcome.kind) {
      case 'judged':
        this.updateProgress(outcome.file);
        this.recordCheckedTrace(outcome);
        break;
      case 'model':
        this.reporter.modelRun(outcome.report);
        addToTally(this.tally, {
          verdict: outcome.report.verdict,
          outcome: outcome.report,
          isPerKeyTrace: false,
        });
        break;
      case 'inputs':
        this.inputs.add(outcome);
        break;
      case 'misread':
        if (outcome.isConfinedToTrace === true) this.confinedErrorCount++;
        if (outcome.code === 'FILE_NOT_READABLE') this.inputs.removeReadFile(outcome.location.file);
        this.reportRelocatedError(traceError(outcome.code, outcome.location, outcome.finding));
        break;
      case 'refused':
        this.updateProgress(outcome.trace.file);
        this.recordRefusedTrace(this.relocator.trace(outcome.trace));
        break;
      case 'part':
        this.updateProgress(outcome.trace.file);
        this.nodeLogs.set(outcome.trace, outcome);
        break;
      case 'census':
        this.traceCount += outcome.traceCount;
        this.hashSum = BigInt.asUintN(256, this.hashSum + outcome.hashSum);
        for (const id of outcome.runIds) this.countRun(outcome.file, id);
        this.reportRepeatedHeader(outcome);
        this.recordSkippedLines(outcome);
    }
  }

  /**
   * Reports a trace header that occurs twice in a file. The repetition splits one run into two
   * traces, which could hide a violation. It is an error if the header has a run ID, and only a
   * note otherwise.
   */
  private reportRepeatedHeader({ file, repeatedHeader }: FileSummary): void {
    if (repeatedHeader === undefined) return;
    const headerLocation = this.relocator.originalPosition({ file, line: repeatedHeader.line });
    const earlierHeaderLocation = this.relocator.originalPosition({
      file,
      line: repeatedHeader.repeats,
    });
    const error = repeatedHeaderError(
      headerLocation.file,
      { ...repeatedHeader, line: headerLocation.line, repeats: earlierHeaderLocation.line },
      earlierHeaderLocation.file,
    );
    if (repeatedHeader.id !== undefined) this.reportError(error);
    else if (!this.hasNotedRepeatedHeader) {
      this.hasNotedRepeatedHeader = true;
      const locationPrefix =
        earlierHeaderLocation.file === headerLocation.file
          ? 'line '
          : `${earlierHeaderLocation.file}:`;
      const message =
        `the header of ${locationPrefix}${earlierHeaderLocation.line} is repeated without ` +
        'an "id", so the following events are checked as a separate run';
      this.inputs.add({ notes: [{ ...headerLocation, message, hint: error.hint }] });
    }
  }

  private recordSkippedLines({ file, skippedLineCount }: FileSummary): void {
    this.skippedLineCount += skippedLineCount;
    if (skippedLineCount > 0 && !this.relocator.has(file))
      this.inputs.add({ read: [toReadFileEntry(file, skippedLineCount)] });
  }

  private recordCheckedTrace({ reportFragment, ...tallyEntry }: CheckedTrace): void {
    try {
      if (this.reporter.fragments === null)
        this.reporter.result(this.relocator.result(reportFragment as CheckResult));
      else this.reporter.fragments.add(reportFragment);
      addToTally(this.tally, tallyEntry);
      const map = this.mapNameBySource.get(tallyEntry.file);
      if (map !== undefined && tallyEntry.verdict !== 'conforms') this.failingMaps.add(map);
      if (tallyEntry.recovery !== undefined) this.recovery.add(tallyEntry.recovery);
    } catch (error) {
      this.confinedErrorCount++;
      const { file, line } = tallyEntry;
      this.reportRelocatedError(toInputError(error, { file, line }));
    }
  }

  private recordRefusedTrace(trace: Trace): void {
    this.tally.badFiles++;
    this.progressLine.clear();
    this.reporter.strictError(trace);
    if (this.task.format === 'json') return;
    for (const strictError of listStrictErrors(trace)) printError(formatStrictError(strictError));
  }

  private reportRelocatedError(error: TraceError): void {
    this.reportError(this.relocator.error(error));
  }

  /** Counts and reports an input error or an internal error. */
  private reportError(error: TraceError): void {
    addErrorToTally(this.tally, error);
    this.reporter.error(error);
    if (this.task.format !== 'json') reportFailure(error);
  }

  private runKeyOf(file: string, id: string | undefined): string {
    return JSON.stringify([this.mapNameBySource.get(file), id]);
  }

  private countRun(file: string, id: string | undefined): void {
    const key = this.runKeyOf(file, id);
    if (this.mapNameBySource.get(file) === undefined) this.runKeys.add(key);
    else if (key !== this.lastMappedRunKey) {
      this.mappedRunCount++;
      this.lastMappedRunKey = key;
    }
  }

  private get mayLackNodeLogs(): boolean {
    return this.tally.badFiles + this.tally.internalErrors > this.confinedErrorCount;
  }

  /**
   * Checks and releases a map's run as soon as `nextLog` starts the next one. A map can yield a run
   * for each of millions of keys, which must not all wait in memory.
   */
  private async checkFinishedMappedRun(nextLog: Trace): Promise<void> {
    if (this.mapNameBySource.get(nextLog.file) === undefined || this.mayLackNodeLogs) return;
    const [firstLog, ...otherLogs] = this.mappedRunLogs;
    const keyOf = ({ file, header }: Trace): string => this.runKeyOf(file, header.id);
    if (firstLog !== undefined && keyOf(firstLog) !== keyOf(nextLog)) {
      await this.checkRunInShard([firstLog, ...otherLogs]);
      for (const trace of this.mappedRunLogs.splice(0)) this.nodeLogs.delete(trace);
    }
    this.mappedRunLogs.push(nextLog);
  }

  private async checkRuns(): Promise<void> {
    if (this.mayLackNodeLogs && this.nodeLogs.size > 0) printError(RUNS_NOT_CHECKED_WARNING);
    else for (const runLogs of this.partsByRun()) await this.checkRunInShard(runLogs);
  }

  private async checkRunInShard(runLogs: readonly [Trace, ...Trace[]]): Promise<void> {
    const partFingerprints = runLogs.map((trace) => ({
      ...this.relocator.originalPosition({ file: trace.file, line: trace.headerLine }),
      sha256: this.nodeLogs.get(trace)!.fingerprint.sha256,
    }));
    const sha256 = hashOfParts(partFingerprints);
    // Skip a run that another `--shard` job checks. A run without an ID is assigned to a job by
    // the combined hash of its per-node logs. Runs with an ID were already filtered while being
    // read.
    if (runLogs[0].header.id === undefined && !isInShard(this.task.shard, sha256)) return;
    await this.checkRun(runLogs, {
      checker: VERSION,
      sha256,
      parts: partFingerprints.sort((a, b) => (a.sha256 < b.sha256 ? -1 : 1)),
    });
  }

  /**
   * Groups per-node logs by run ID. Logs without an ID are grouped by the map (log-format
   * definition) with which they were read, and each group counts as one run.
   */
  private partsByRun(): [Trace, ...Trace[]][] {
    const logsByMap = Map.groupBy([...this.nodeLogs.keys()], ({ file }) =>
      this.mapNameBySource.get(file),
    );
    return [...logsByMap.values()].flatMap((traces) => groupParts(traces));
  }

  private async checkRun(
    runLogs: readonly [Trace, ...Trace[]],
    identity: TraceIdentity,
  ): Promise<void> {
    const onProgress = (describe: () => string): void =>
      this.progressLine.update(() => `${describe()} in the run of ${showText(runLogs[0].file)}`);
    const finish = async (): Promise<CheckResult> => {
      const logs = runLogs.map((trace) => this.toNodeLog(trace));
      const result = await checkLogsWithSlips(
        logs,
        trustOf(this.task),
        { ...checkOptionsOf(this.task), onProgress },
        this.orderOutput,
      );
      this.orderOutput?.end();
      return result;
    };
    const outcome = await outcomeOfCheck(
      runLogs[0],
      finish,
      identity,
      this.relocatingReporter,
      this.task,
    );
    if (outcome.kind === 'judged') this.recordCheckedTrace(outcome);
    else this.recordOutcome(outcome);
    this.onOutcome?.();
  }

  private toNodeLog(trace: Trace): NodeLog {
    const { deferredEvents, reopen = () => openTrace(trace.file).input } =
      this.nodeLogs.get(trace)!;
    return deferredEvents === undefined
      ? { trace, open: null }
      : { trace, open: reopen, ...deferredEvents };
  }

  private print(text: string): void {
    this.progressLine.clear();
    this.printedLineCount++;
    print(text);
  }

  private updateProgress(file: string): void {
    this.progressCount++;
    this.progressLine.update(() => {
      const { unsafe } = this.tally.verdicts;
      const failures = unsafe === 0 ? '' : `, ${formatCount(unsafe)} unsafe`;
      return `${plural(this.progressCount, 'trace')} read${failures}; checking ${showText(file)}`;
    });
  }
}

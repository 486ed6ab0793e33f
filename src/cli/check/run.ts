/**
 * Runs `paxcheck check` over many files: counts and reports each file's outcomes, and groups
 * per-node logs into runs.
 */
import { count as formatCount, plural } from '../../base/base.js';
import { refusalsOf } from '../../report/check/check-problems.js';
import type { Identity } from '../../report/check/check.js';
import type { CheckReporter } from '../../report/formats/formats.js';
import type { InputSummary, ReadFile } from '../../report/formats/inputs.js';
import { TraceError, traceError } from '../../trace/parse/errors.js';
import { showText } from '../../trace/parse/show.js';
import { openTrace } from '../../trace/files/files.js';
import type { Content } from '../../trace/files/hashes.js';
import { hashOfParts } from '../../trace/files/hashes.js';
import type { JoinedSource } from '../../trace/files/joined.js';
import { groupParts } from '../../trace/parts.js';
import type { Trace } from '../../trace/trace.js';
import type { Census, Judged, Outcome, Part, Task } from './files.js';
import { checkFile, judged, optionsOf, trustOf } from './files.js';
import { reporterFor } from './formats.js';
import type { Source } from './sources.js';
import { mostThreads, planThreads, sharedFile } from './sources.js';
import { checkInThreads, checkShared } from './threads.js';
import { reportFailure } from '../terminal/failure.js';
import { checkHistory } from './histories.js';
import { withLogLines } from './log-lines.js';
import type { OrderFile } from './order-file.js';
import type { Progress } from '../terminal/progress.js';
import { InputLog } from './input-log.js';
import { headerAgain, Relocator } from './rotated.js';
import { isIn, showShard } from './shard.js';
import { count, emptyTally, summary, tracesIn } from './tally.js';
import { VERSION } from '../terminal/version.js';
import type { NodeLog } from '../../check/types/profile.js';
import type { CheckResult } from '../../check/pipeline.js';
import { checkNodeLogs } from '../../check/pipeline.js';

export const passedOverIn = (file: string, lines: number): string =>
  `paxcheck: ${showText(file)}: a trace within a log: ${plural(lines, 'line')} passed over that ${lines === 1 ? 'has' : 'have'} no event`;

/**
 * The warning printed when an input error prevents checking per-node logs. `paxcheck merge` prints
 * it too.
 */
export const RUNS_NOT_CHECKED =
  'paxcheck: the logs of single nodes are not checked: one that was not understood may be a part of their run';

const toReadFileEntry = (file: string, passedOver: number): ReadFile =>
  passedOver > 0 ? { file, as: 'wrapped-trace', passedOver } : { file, as: 'trace' };

export class CheckRun {
  readonly tally = emptyTally();
  readonly reporter: CheckReporter;
  private readonly parts = new Map<Trace, Omit<Part, 'trace'> & { readonly content: Content }>();
  /** The number of totally ordered traces in all shards. */
  private traces = 0;
  private readonly runs = new Set<string>();
  /** For each source that a map produced, the map's name. */
  private readonly maps = new Map<string, string | undefined>();
  /** An order-independent sum of the content hashes of all traces and per-node logs. */
  private sum = 0n;
  private lines = 0;
  private seen = 0;
  private readonly inputs = new InputLog();
  private readonly relocator = new Relocator();
  /** A reporter that first maps line numbers in rotated traces back to their files. */
  private readonly relocating: CheckReporter;
  /** The number of log file lines that are not part of a trace. */
  private passedOver = 0;
  /** True once a repeated header without an ID has been reported. That note appears only once. */
  private isNoted = false;

  /**
   * `orderOutput` receives the event orders found for per-node logs. `reporter` overrides the
   * reporter for the task's format.
   */
  constructor(
    private readonly task: Task,
    private readonly bar: Progress,
    private readonly orders?: OrderFile,
    reporter?: CheckReporter,
  ) {
    this.reporter = reporter ?? reporterFor(task, (text) => this.print(text));
    const { pieces } = this.reporter;
    this.relocating = {
      ...this.reporter,
      pieces: pieces && {
        ...pieces,
        of: (result, identity) => pieces.of(this.relocator.result(result), identity),
      },
    };
  }

  /**
   * Checks every source, continuing after input errors. If `threads` is undefined, the count
   * depends on the amount of work. Reporters that need full results always use one thread.
   */
  async check(sources: AsyncGenerator<Source>, threads: number | undefined): Promise<void> {
    const maxThreads = this.reporter.pieces === null ? 1 : threads;
    await this.takeAll(await this.outcomes(this.recorded(sources), maxThreads));
  }

  /** Records the outcomes of all files, then checks the runs that were logged per node. */
  async takeAll(outcomes: AsyncIterable<Outcome>): Promise<void> {
    for await (const outcome of outcomes) this.take(outcome);
    await this.checkRuns();
    this.bar.clear();
    this.tally.skippedWithEvents = this.inputs.skippedWithEvents;
    this.reporter.inputs?.(this.inputs.summary);
  }

  /** The one-line text summary. */
  get summary(): string {
    const { shard } = this.task;
    return shard === null
      ? summary(this.tally)
      : `shard ${shard.number} of ${shard.of}: ${formatCount(tracesIn(this.tally))} of ${summary(this.tally, this.all)}`;
  }

  /**
   * The final line of JSON output. Its absence tells consumers that the output may be truncated.
   */
  get summaryJson(): Readonly<Record<string, unknown>> & { readonly inputs: InputSummary } {
    const { shard, strict } = this.task;
    const { verdicts, badFiles, untested } = this.tally;
    return {
      format: 'paxcheck-summary',
      version: 1,
      checker: VERSION,
      ...(shard && { shard: showShard(shard) }),
      strict,
      lines: this.lines,
      traces: tracesIn(this.tally),
      of: this.all,
      contents: this.sum.toString(16).padStart(64, '0'),
      verdicts,
      notUnderstood: badFiles,
      untested,
      ...(this.passedOver > 0 && { passedOver: this.passedOver }),
      inputs: this.inputs.summary,
    };
  }

  /** The number of traces in all shards. The per-node logs of one run count as one trace. */
  private get all(): number {
    return this.traces + this.runs.size;
  }

  /** Adds every source to the input summary, and yields those that have something to check. */
  private async *recorded(sources: AsyncGenerator<Source>): AsyncGenerator<Source> {
    let map: string | undefined;
    for await (const source of sources) {
      if ('kind' in source) {
        if (source.kind === 'inputs') {
          this.inputs.add(source);
          map = source.read?.find((entry) => entry.as === 'mapped')?.map;
          continue;
        }
        if (source.kind === 'history')
          this.inputs.add({ read: [{ file: source.file, as: 'history' }] });
      } else if ('segments' in source) this.recordJoined(source as JoinedSource);
      // A stored source that is not a joined trace comes from a map, whose log files are already in
      // the summary.
      else if (source.isKept === true) this.maps.set(source.file, map);
      else this.inputs.add({ read: [toReadFileEntry(source.file, 0)] });
      yield source;
    }
  }

  private recordJoined(source: JoinedSource): void {
    this.relocator.add(source);
    const readFiles = source.files.map(({ file, passedOver }, index) => ({
      ...toReadFileEntry(file, passedOver),
      ...(index > 0 && { continues: source.files[index - 1]!.file }),
    }));
    this.inputs.add({ read: readFiles });
  }

  private async outcomes(
    allSources: AsyncGenerator<Source>,
    requestedThreads: number | undefined,
  ): Promise<AsyncGenerator<Outcome>> {
    if (requestedThreads === 1) return this.checkHere(allSources);
    // An explicit thread count is honoured regardless of the file's size.
    const { file, sources } = await sharedFile(
      allSources,
      requestedThreads === undefined ? undefined : 0,
    );
    if (file !== null) {
      const maxThreads = requestedThreads ?? mostThreads();
      return maxThreads === 1 ? this.checkHere(sources) : checkShared(file, this.task, maxThreads);
    }
    const plan =
      requestedThreads === undefined
        ? await planThreads(sources)
        : { threads: requestedThreads, sources };
    return plan.threads === 1
      ? this.checkHere(plan.sources)
      : checkInThreads(plan.sources, this.task, plan.threads, (source) => this.outcomesOf(source));
  }

  private async *checkHere(sources: AsyncGenerator<Source>): AsyncGenerator<Outcome> {
    for await (const source of sources) yield* this.outcomesOf(source);
  }

  private async *outcomesOf(source: Source): AsyncGenerator<Outcome> {
    if (!('kind' in source)) yield* checkFile(source, this.task, this.relocating);
    else if (source.kind === 'history') yield* checkHistory(source, this.task, this.reporter);
    else if (source.kind === 'misread') yield source;
  }

  private take(outcome: Outcome): void {
    switch (outcome.kind) {
      case 'judged':
        this.tellProgress(outcome.file);
        this.takeJudged(outcome);
        break;
      case 'misread':
        if (outcome.code === 'FILE_NOT_READABLE') this.inputs.retract(outcome.location.file);
        this.tellError(traceError(outcome.code, outcome.location, outcome.finding));
        break;
      case 'refused':
        this.tellProgress(outcome.trace.file);
        this.takeRefused(this.relocator.trace(outcome.trace));
        break;
      case 'part':
        this.tellProgress(outcome.trace.file);
        this.parts.set(outcome.trace, outcome);
        break;
      case 'census':
        this.traces += outcome.traces;
        this.sum = BigInt.asUintN(256, this.sum + outcome.sum);
        for (const id of outcome.runs)
          this.runs.add(JSON.stringify([this.maps.get(outcome.file), id]));
        this.takeAgain(outcome);
        this.takePassedOver(outcome);
    }
  }

  /**
   * Reports a repeated header, because an unsafe run that is checked as two separate runs may pass.
   * It is an error if the header has an ID, and only a note otherwise.
   */
  private takeAgain({ file, repeated }: Census): void {
    if (repeated === undefined) return;
    const place = this.relocator.place({ file, line: repeated.line });
    const earlierPlace = this.relocator.place({ file, line: repeated.repeats });
    const error = headerAgain(
      place.file,
      { ...repeated, line: place.line, repeats: earlierPlace.line },
      earlierPlace.file,
    );
    if (repeated.id !== undefined) this.reportError(error);
    else if (!this.isNoted) {
      this.isNoted = true;
      const locationPrefix = earlierPlace.file === place.file ? 'line ' : `${earlierPlace.file}:`;
      const message = `the header of ${locationPrefix}${earlierPlace.line} is repeated without an "id", so what follows is checked as a separate run`;
      this.inputs.add({ notes: [{ ...place, message, hint: error.hint }] });
    }
  }

  private takePassedOver({ file, passedOver }: Census): void {
    this.passedOver += passedOver;
    if (passedOver > 0 && !this.relocator.has(file))
      this.inputs.add({ read: [toReadFileEntry(file, passedOver)] });
  }

  private takeJudged({ piece, ...counted }: Judged): void {
    count(this.tally, counted);
    if (this.reporter.pieces === null)
      this.reporter.result(this.relocator.result(piece as CheckResult));
    else this.reporter.pieces.add(piece);
  }

  private takeRefused(trace: Trace): void {
    this.tally.badFiles++;
    this.bar.clear();
    this.reporter.refused(trace);
    if (this.task.format === 'json') return;
    for (const { place, code, message } of refusalsOf(trace))
      console.error(`${place.file}:${place.line}: ${code}: ${message}`);
  }

  private tellError(error: TraceError): void {
    this.reportError(this.relocator.error(error));
  }

  /** Counts and reports an input error. */
  private reportError(error: TraceError): void {
    this.tally.badFiles++;
    this.reporter.error(error);
    if (this.task.format !== 'json') reportFailure(error);
  }

  private async checkRuns(): Promise<void> {
    if (this.tally.badFiles > 0 && this.parts.size > 0) {
      console.error(RUNS_NOT_CHECKED);
      return;
    }
    for (const group of this.partsByRun()) {
      const contents = group.map((trace) => ({
        ...this.relocator.place({ file: trace.file, line: trace.headerLine }),
        sha256: this.parts.get(trace)!.content.sha256,
      }));
      const sha256 = hashOfParts(contents);
      // A run with an ID was already assigned to this shard while it was being read.
      if (group[0].header.id === undefined && !isIn(this.task.shard, sha256)) continue;
      await this.checkRun(group, {
        checker: VERSION,
        sha256,
        parts: contents.sort((a, b) => (a.sha256 < b.sha256 ? -1 : 1)),
      });
    }
  }

  /**
   * Groups per-node logs into runs. Logs without an ID form one run, but only with logs that were
   * read through the same map.
   */
  private partsByRun(): [Trace, ...Trace[]][] {
    const traces = [...this.parts.keys()];
    const mapNameOf = ({ file }: Trace): string | undefined => this.maps.get(file);
    return [...new Set(traces.map(mapNameOf))].flatMap((map) =>
      groupParts(traces.filter((trace) => mapNameOf(trace) === map)),
    );
  }

  private async checkRun(group: readonly [Trace, ...Trace[]], identity: Identity): Promise<void> {
    try {
      const logs = group.map((trace) => this.logOf(trace));
      const result = await checkNodeLogs(
        logs,
        trustOf(this.task),
        optionsOf(this.task),
        this.orders,
      );
      this.orders?.end();
      this.takeJudged(judged(await withLogLines(result), identity, this.relocating));
    } catch (error) {
      if (!(error instanceof TraceError)) throw error;
      this.tellError(error);
    }
  }

  private logOf(trace: Trace): NodeLog {
    const { unread, again = () => openTrace(trace.file).input } = this.parts.get(trace)!;
    return unread === undefined ? { trace, open: null } : { trace, open: again, ...unread };
  }

  private print(text: string): void {
    this.bar.clear();
    this.lines++;
    console.log(text);
  }

  private tellProgress(file: string): void {
    this.seen++;
    this.bar.update(() => `${plural(this.seen, 'trace')} checked, now ${file}`);
  }
}

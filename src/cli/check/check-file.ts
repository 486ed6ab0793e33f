/**
 * Checks the traces of one file. The outcomes are plain data, so that a worker thread can send them
 * to the main thread.
 */
import type { CheckReporter } from '../../report/formats/check-reporter.js';
import type { ErrorDetails, TraceErrorCode, TraceLocation } from '../../trace/parse/errors.js';
import { TraceError } from '../../trace/parse/errors.js';
import type { TraceSourceFile } from '../../trace/files/files.js';
import type { TraceFingerprint } from '../../trace/files/hashes.js';
import { addHash, TraceHasher } from '../../trace/files/hashes.js';
import type { TraceConsumerFactory, Trace } from '../../trace/trace.js';
import { collectTrace, MAX_EVENTS, consumeTraces } from '../../trace/trace.js';
import { createLineSkipper } from '../../trace/files/skip.js';
import type { ReportSettings } from './formats.js';
import { withLogLines } from './log-lines.js';
import type { Shard } from './shard.js';
import { mayBeInShard, selectShardInput } from './shard.js';
import { VERSION } from '../terminal/version.js';
import type { TraceIdentity } from '../../report/check/check-report.js';
import type { Trust } from '../../check/evidence/types.js';
import type { CheckOptions, CheckResult } from '../../check/pipeline.js';
import { isUnknownVote } from '../../check/profiles/multi/nodes/first-pass.js';
import { checkProfileOf } from '../../check/profiles/profiles.js';
import type { ReadTrace } from '../../check/read.js';
import { createCheckingConsumer, replayAll } from '../../check/read.js';
import type { TallyEntry } from './tally.js';
import { toTallyEntry } from './tally.js';

/**
 * The settings of one `paxcheck check` invocation. They are plain data, so that they can be sent to
 * worker threads.
 */
export interface CheckTask extends ReportSettings {
  readonly shard: Shard | null;
  /** The maximum number of independent violations reported per trace. */
  readonly maxErrors?: number;
}

/** The outcome of checking one trace. */
export interface CheckedTrace extends TallyEntry {
  readonly kind: 'judged';
  readonly file: string;
  /** The line number of the trace header. */
  readonly line: number;

  /** The reporter's rendering of this trace, or the full result if the reporter needs that. */
  readonly reportFragment: unknown;
}

/** An input error, as plain data that can be sent between threads. */
export interface InputFailure {
  readonly kind: 'misread';
  readonly code: TraceErrorCode;
  readonly location: TraceLocation;
  readonly finding: ErrorDetails;
}

/**
 * Summarizes all traces of a file, across all shards. Per-node logs are listed by run ID instead of
 * being counted.
 */
export interface FileSummary {
  readonly kind: 'census';
  readonly file: string;
  readonly traceCount: number;
  readonly runIds: readonly (string | undefined)[];
  /** An order-independent sum of the traces' content hashes (see `addHash`). */
  readonly hashSum: bigint;
  /** The number of log file lines that are not part of a trace. */
  readonly passedOver: number;
  /**
   * The first repeated header. A restarted program may write its header again, so that one run is
   * checked as two.
   */
  readonly repeatedHeader?: Pick<TraceFingerprint, 'line' | 'id'> & { readonly repeats: number };
}

/** A per-node log: one node's part of a run. */
export interface NodeLogPart {
  readonly trace: Trace;
  /**
   * Set if the events were not retained and must be reread once all parts of the run are known (see
   * NodeLog).
   */
  readonly deferredEvents?: { readonly hasUnknownVotes: boolean };
  /** Reopens the input, for sources that cannot be reopened by file name. */
  readonly reopen?: () => AsyncIterable<Uint8Array>;
}

/** The result of the first pass over a trace. */
type FirstPassResult = ReadTrace | NodeLogPart;

export type FileOutcome =
  | CheckedTrace
  | InputFailure
  | FileSummary
  /** A per-node log, which is checked once the other logs of its run have been read. */
  | ({ readonly kind: 'part'; readonly content: TraceFingerprint } & NodeLogPart)
  /** A trace whose warnings are errors under `--strict`. */
  | { readonly kind: 'refused'; readonly trace: Trace };

/**
 * The traces of a file that one thread checks: those whose index modulo the thread count equals the
 * thread's index.
 */
export interface ThreadShare {
  readonly threadIndex: number;
  readonly threadCount: number;
}

const ALL_TRACES: ThreadShare = { threadIndex: 0, threadCount: 1 };

/**
 * Wraps a trace consumer so that it receives only the traces of one thread's share. The other
 * traces are skipped.
 */
class ShareFilter {
  private traceIndex = -1;

  constructor(
    private readonly share: ThreadShare,
    private readonly createConsumer: TraceConsumerFactory<FirstPassResult>,
  ) {}

  /**
   * True if the current trace belongs to this share. Input before the first trace belongs to the
   * first share.
   */
  get isInShare(): boolean {
    return Math.max(0, this.traceIndex) % this.share.threadCount === this.share.threadIndex;
  }

  readonly next: TraceConsumerFactory<FirstPassResult | null> = (context, place, done) => {
    this.traceIndex++;
    return this.isInShare
      ? this.createConsumer(context, place, done)
      : {
          event: () => undefined,
          end: () => done(null),
          ignored: () => undefined,
          skip: SKIP_ALL_EVENTS,
        };
  };
}

/**
 * Checks the traces of a file, stopping at the first one that cannot be parsed. With sharding, it
 * yields only the traces and errors that may belong to the shard.
 */
export async function* checkFile(
  { file, input, reopen, isPipe, canAlwaysReopen, countSkippedLines }: TraceSourceFile,
  task: CheckTask,
  reporter: CheckReporter,
  share = ALL_TRACES,
): AsyncGenerator<FileOutcome> {
  const { shard } = task;
  const pending = new PendingTraces(reopen, task, reporter);
  const contents = new TraceHasher();
  const shareFilter = new ShareFilter(
    share,
    createFirstPassConsumer(task, isPipe === true && canAlwaysReopen !== true),
  );
  const runIds: (string | undefined)[] = [];
  let traceCount = 0;
  let hashSum = 0n;
  let previousHash = '';
  let repeatedHeader: FileSummary['repeatedHeader'];
  const recordContent = (content: TraceFingerprint): void => {
    const { isPart, id, sha256, line, repeats } = content;
    hashSum = addHash(hashSum, sha256);
    // An identical copy of the previous trace does not count as a repeated header. A repeat with an
    // ID takes precedence, because without one it is unknown whether the traces are one run.
    const isCopy = sha256 === previousHash;
    previousHash = sha256;
    if (
      repeats !== undefined &&
      !isCopy &&
      (repeatedHeader === undefined || (repeatedHeader.id === undefined && id !== undefined))
    )
      repeatedHeader = { line, id, repeats };
    if (isPart) runIds.push(id);
    else traceCount++;
  };
  try {
    const hashedInput = contents.hashStream(input);
    const shardInput =
      shard === null
        ? { input: hashedInput, lastHeaderLine: Infinity }
        : await selectShardInput(hashedInput, contents, shard);
    if (shardInput !== null) {
      for await (const firstPass of consumeTraces(shardInput.input, file, shareFilter.next)) {
        const content = contents.fingerprints.shift()!;
        recordContent(content);
        if (firstPass !== null && mayBeInShard(shard, content)) {
          if ('finish' in firstPass) {
            pending.add(firstPass, content);
            if (pending.areReady) yield* pending.results();
          } else {
            yield* pending.results();
            if (isRefused(firstPass.trace, task)) yield { kind: 'refused', trace: firstPass.trace };
            else
              yield {
                kind: 'part',
                content,
                ...firstPass,
                ...(firstPass.deferredEvents !== undefined &&
                  canAlwaysReopen === true && { reopen }),
              };
          }
        }
        if (content.line === shardInput.lastHeaderLine) break;
      }
    }
  } catch (error) {
    if (!(error instanceof TraceError)) throw error;
    yield* pending.results();
    const { line = 0 } = error.location;
    const failingTrace = contents.fingerprints.filter((content) => content.line <= line).at(-1);
    // An error without a line number concerns every share.
    const isInShare = shareFilter.isInShare || error.location.line === undefined;
    if (isInShare && (failingTrace === undefined || mayBeInShard(shard, failingTrace)))
      yield toInputFailure(error);
  }
  yield* pending.results();
  contents.fingerprints.forEach(recordContent);
  yield {
    kind: 'census',
    file,
    traceCount,
    runIds,
    hashSum,
    passedOver: countSkippedLines?.() ?? 0,
    ...(repeatedHeader && { repeatedHeader }),
  };
}

/**
 * Returns the first-pass consumer. A totally ordered trace is checked as it is read, while a
 * per-node log waits for the other logs of its run.
 */
const createFirstPassConsumer =
  (task: CheckTask, isPipe: boolean): TraceConsumerFactory<FirstPassResult> =>
  (context, place, done) => {
    const { header } = context;
    if (header.order === 'total')
      return createCheckingConsumer(trustOf(task), checkOptionsOf(task))(context, place, done);
    if (isPipe || checkProfileOf(header).analyzeNodeLogs === undefined)
      return collectTrace(context, place, MAX_EVENTS, (trace) => done({ trace }));
    return scanPart(context, place, done);
  };

const SKIP_ALL_EVENTS = createLineSkipper([]);
const SKIP_EVENTS_WITHOUT_UPTO = createLineSkipper(['upto']);

const scanPart: TraceConsumerFactory<NodeLogPart> = ({ header }, place, done) => {
  let hasUnknownVotes = false;
  return {
    event: (event) => {
      hasUnknownVotes ||= isUnknownVote(event, header);
    },
    end: ({ warnings }) =>
      done({
        trace: { file: place.file, header, headerLine: place.line, events: [], warnings },
        deferredEvents: { hasUnknownVotes },
      }),
    ignored: () => undefined,
    skip: SKIP_EVENTS_WITHOUT_UPTO,
  };
};

const MAX_PENDING_TRACES = 100;

/**
 * Buffers the traces of a file after their first pass, so that those needing a second pass can
 * share one reread.
 */
class PendingTraces {
  private pending: { readonly read: ReadTrace; readonly content: TraceFingerprint }[] = [];

  constructor(
    private readonly reopen: () => AsyncIterable<Uint8Array>,
    private readonly task: CheckTask,
    private readonly reporter: CheckReporter,
  ) {}

  add(firstPass: ReadTrace, content: TraceFingerprint): void {
    this.pending.push({ read: firstPass, content });
  }

  get areReady(): boolean {
    return (
      this.pending.length >= MAX_PENDING_TRACES ||
      this.pending.every(({ read: firstPass }) => firstPass.replay === undefined)
    );
  }

  async *results(): AsyncGenerator<FileOutcome> {
    const { pending, task } = this;
    this.pending = [];
    try {
      await replayAll(
        pending
          .map(({ read: firstPass }) => firstPass)
          .filter(({ traceInfo }) => !isRefused(traceInfo, task)),
        this.reopen,
      );
    } catch (error) {
      // The first pass could read the file, so it must have changed since.
      if (!(error instanceof TraceError)) throw error;
      yield toInputFailure(error);
      return;
    }
    for (const { read: firstPass, content } of pending) {
      if (isRefused(firstPass.traceInfo, task))
        yield { kind: 'refused', trace: { ...firstPass.traceInfo, events: [] } };
      else
        yield toCheckedTrace(
          await withLogLines(firstPass.finish()),
          { checker: VERSION, sha256: content.sha256 },
          this.reporter,
        );
    }
  }
}

export const checkOptionsOf = ({ maxErrors }: Pick<CheckTask, 'maxErrors'>): CheckOptions =>
  maxErrors === undefined ? {} : { maxErrors };

export const trustOf = ({ strict }: Pick<CheckTask, 'strict'>): Trust =>
  strict ? 'strict' : 'log';

/**
 * Returns true if `--strict` turns the trace's warnings, such as an unknown event kind or a newer
 * version, into an error.
 */
const isRefused = ({ warnings }: Pick<Trace, 'warnings'>, { strict }: CheckTask): boolean =>
  strict && warnings.length > 0;

export function toCheckedTrace(
  result: CheckResult,
  identity: TraceIdentity,
  reporter: CheckReporter,
): CheckedTrace {
  return {
    kind: 'judged',
    file: result.trace.file,
    line: result.trace.headerLine,
    ...toTallyEntry(result),
    reportFragment:
      reporter.fragments === null ? result : reporter.fragments.render(result, identity),
  };
}

export const toInputFailure = ({
  code,
  location,
  expected,
  got,
  hint,
}: TraceError): InputFailure => ({
  kind: 'misread',
  code,
  location,
  finding: { expected, got, hint },
});

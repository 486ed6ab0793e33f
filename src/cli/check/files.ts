/**
 * Checks the traces of one file. The outcomes are plain data, so that a worker thread can send them
 * to the main thread.
 */
import type { CheckReporter } from '../../report/formats/formats.js';
import type { Finding, TraceErrorCode, TraceLocation } from '../../trace/parse/errors.js';
import { TraceError } from '../../trace/parse/errors.js';
import type { TraceSourceFile } from '../../trace/files/files.js';
import type { Content } from '../../trace/files/hashes.js';
import { addHash, Contents } from '../../trace/files/hashes.js';
import type { Keep, Trace } from '../../trace/trace.js';
import { collect, MAX_EVENTS, readEach } from '../../trace/trace.js';
import { skipLines } from '../../trace/files/skip.js';
import type { Manner } from './formats.js';
import { withLogLines } from './log-lines.js';
import type { Shard } from './shard.js';
import { mayBeIn, select } from './shard.js';
import { VERSION } from '../terminal/version.js';
import type { Identity } from '../../report/check/check.js';
import type { Trust } from '../../check/evidence/types.js';
import type { CheckOptions, CheckResult } from '../../check/pipeline.js';
import { isUnknownVote } from '../../check/profiles/multi/nodes/order.js';
import { profileOf } from '../../check/profiles/profiles.js';
import type { ReadTrace } from '../../check/read.js';
import { keepChecked, replayAll } from '../../check/read.js';
import type { Counted } from './tally.js';
import { countedOf } from './tally.js';

/**
 * The settings of one `paxcheck check` invocation. They are plain data, so that they can be sent to
 * worker threads.
 */
export interface Task extends Manner {
  readonly shard: Shard | null;
  /** The maximum number of independent violations reported per trace. */
  readonly maxErrors?: number;
}

/** The outcome of checking one trace. */
export interface Judged extends Counted {
  readonly kind: 'judged';
  readonly file: string;
  /** The line number of the trace header. */
  readonly line: number;

  /** The reporter's rendering of this trace, or the full result if the reporter needs that. */
  readonly piece: unknown;
}

/** An input error, as plain data that can be sent between threads. */
export interface Misread {
  readonly kind: 'misread';
  readonly code: TraceErrorCode;
  readonly location: TraceLocation;
  readonly finding: Finding;
}

/**
 * Summarizes all traces of a file, across all shards. Per-node logs are listed by run ID instead of
 * being counted.
 */
export interface Census {
  readonly kind: 'census';
  readonly file: string;
  readonly traces: number;
  readonly runs: readonly (string | undefined)[];
  /** An order-independent sum of the traces' content hashes (see `addHash`). */
  readonly sum: bigint;
  /** The number of log file lines that are not part of a trace. */
  readonly passedOver: number;
  /**
   * The first repeated header. A restarted program may write its header again, so that one run is
   * checked as two.
   */
  readonly repeated?: Pick<Content, 'line' | 'id'> & { readonly repeats: number };
}

/** A per-node log: one node's part of a run. */
export interface Part {
  readonly trace: Trace;
  /**
   * Set if the events were not retained and must be reread once all parts of the run are known (see
   * NodeLog).
   */
  readonly unread?: { readonly hasUnknownVotes: boolean };
  /** Reopens the input, for sources that cannot be reopened by file name. */
  readonly again?: () => AsyncIterable<Uint8Array>;
}

/** The result of the first pass over a trace. */
type FirstPassResult = ReadTrace | Part;

export type Outcome =
  | Judged
  | Misread
  | Census
  /** A per-node log, which is checked once the other logs of its run have been read. */
  | ({ readonly kind: 'part'; readonly content: Content } & Part)
  /** A trace whose warnings are errors under `--strict`. */
  | { readonly kind: 'refused'; readonly trace: Trace };

/**
 * The traces of a file that one thread checks: those whose index modulo the thread count equals the
 * thread's index.
 */
export interface Share {
  readonly number: number;
  readonly of: number;
}

const ALL_TRACES: Share = { number: 0, of: 1 };

/**
 * Wraps a trace consumer so that it receives only the traces of one thread's share. The other
 * traces are skipped.
 */
class ShareFilter {
  private place = -1;

  constructor(
    private readonly share: Share,
    private readonly keep: Keep<FirstPassResult>,
  ) {}

  /**
   * True if the current trace belongs to this share. Input before the first trace belongs to the
   * first share.
   */
  get isOwn(): boolean {
    return Math.max(0, this.place) % this.share.of === this.share.number;
  }

  readonly next: Keep<FirstPassResult | null> = (context, place, done) => {
    this.place++;
    return this.isOwn
      ? this.keep(context, place, done)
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
  { file, input, again, isPipe, isKept, passedOver }: TraceSourceFile,
  task: Task,
  reporter: CheckReporter,
  share = ALL_TRACES,
): AsyncGenerator<Outcome> {
  const { shard } = task;
  const pending = new PendingTraces(again, task, reporter);
  const contents = new Contents();
  const shareFilter = new ShareFilter(
    share,
    createFirstPassConsumer(task, isPipe === true && isKept !== true),
  );
  const runs: (string | undefined)[] = [];
  let traces = 0;
  let hashSum = 0n;
  let previousHash = '';
  let repeated: Census['repeated'];
  const recordContent = (content: Content): void => {
    const { isPart, id, sha256, line, repeats } = content;
    hashSum = addHash(hashSum, sha256);
    // An identical copy of the previous trace does not count as a repeated header. A repeat with an
    // ID takes precedence, because without one it is unknown whether the traces are one run.
    const isCopy = sha256 === previousHash;
    previousHash = sha256;
    if (
      repeats !== undefined &&
      !isCopy &&
      (repeated === undefined || (repeated.id === undefined && id !== undefined))
    )
      repeated = { line, id, repeats };
    if (isPart) runs.push(id);
    else traces++;
  };
  try {
    const hashedInput = contents.through(input);
    const shardInput =
      shard === null
        ? { input: hashedInput, last: Infinity }
        : await select(hashedInput, contents, shard);
    if (shardInput !== null) {
      for await (const firstPass of readEach(shardInput.input, file, shareFilter.next)) {
        const content = contents.ended.shift()!;
        recordContent(content);
        if (firstPass !== null && mayBeIn(shard, content)) {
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
                ...(firstPass.unread !== undefined && isKept === true && { again }),
              };
          }
        }
        if (content.line === shardInput.last) break;
      }
    }
  } catch (error) {
    if (!(error instanceof TraceError)) throw error;
    yield* pending.results();
    const { line = 0 } = error.location;
    const failingTrace = contents.ended.filter((content) => content.line <= line).at(-1);
    // An error without a line number concerns every share.
    const isInShare = shareFilter.isOwn || error.location.line === undefined;
    if (isInShare && (failingTrace === undefined || mayBeIn(shard, failingTrace)))
      yield misread(error);
  }
  yield* pending.results();
  contents.ended.forEach(recordContent);
  yield {
    kind: 'census',
    file,
    traces,
    runs,
    sum: hashSum,
    passedOver: passedOver?.() ?? 0,
    ...(repeated && { repeated }),
  };
}

/**
 * Returns the first-pass consumer. A totally ordered trace is checked as it is read, while a
 * per-node log waits for the other logs of its run.
 */
const createFirstPassConsumer =
  (task: Task, isPipe: boolean): Keep<FirstPassResult> =>
  (context, place, done) => {
    const { header } = context;
    if (header.order === 'total')
      return keepChecked(trustOf(task), optionsOf(task))(context, place, done);
    if (isPipe || profileOf(header).analyzeNodeLogs === undefined)
      return collect(context, place, MAX_EVENTS, (trace) => done({ trace }));
    return scanPart(context, place, done);
  };

const SKIP_ALL_EVENTS = skipLines([]);
const SKIP_EVENTS_WITHOUT_UPTO = skipLines(['upto']);

const scanPart: Keep<Part> = ({ header }, place, done) => {
  let hasUnknownVotes = false;
  return {
    event: (event) => {
      hasUnknownVotes ||= isUnknownVote(event, header);
    },
    end: ({ warnings }) =>
      done({
        trace: { file: place.file, header, headerLine: place.line, events: [], warnings },
        unread: { hasUnknownVotes },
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
  private waiting: { readonly read: ReadTrace; readonly content: Content }[] = [];

  constructor(
    private readonly again: () => AsyncIterable<Uint8Array>,
    private readonly task: Task,
    private readonly reporter: CheckReporter,
  ) {}

  add(firstPass: ReadTrace, content: Content): void {
    this.waiting.push({ read: firstPass, content });
  }

  get areReady(): boolean {
    return (
      this.waiting.length >= MAX_PENDING_TRACES ||
      this.waiting.every(({ read: firstPass }) => firstPass.replay === undefined)
    );
  }

  async *results(): AsyncGenerator<Outcome> {
    const { waiting, task } = this;
    this.waiting = [];
    try {
      await replayAll(
        waiting
          .map(({ read: firstPass }) => firstPass)
          .filter(({ about }) => !isRefused(about, task)),
        this.again,
      );
    } catch (error) {
      // The first pass could read the file, so it must have changed since.
      if (!(error instanceof TraceError)) throw error;
      yield misread(error);
      return;
    }
    for (const { read: firstPass, content } of waiting) {
      if (isRefused(firstPass.about, task))
        yield { kind: 'refused', trace: { ...firstPass.about, events: [] } };
      else
        yield judged(
          await withLogLines(firstPass.finish()),
          { checker: VERSION, sha256: content.sha256 },
          this.reporter,
        );
    }
  }
}

export const optionsOf = ({ maxErrors }: Pick<Task, 'maxErrors'>): CheckOptions =>
  maxErrors === undefined ? {} : { maxErrors };

export const trustOf = ({ strict }: Pick<Task, 'strict'>): Trust => (strict ? 'strict' : 'log');

/**
 * Returns true if `--strict` turns the trace's warnings, such as an unknown event kind or a newer
 * version, into an error.
 */
const isRefused = ({ warnings }: Pick<Trace, 'warnings'>, { strict }: Task): boolean =>
  strict && warnings.length > 0;

export function judged(result: CheckResult, identity: Identity, reporter: CheckReporter): Judged {
  return {
    kind: 'judged',
    file: result.trace.file,
    line: result.trace.headerLine,
    ...countedOf(result),
    piece: reporter.pieces === null ? result : reporter.pieces.of(result, identity),
  };
}

export const misread = ({ code, location, expected, got, hint }: TraceError): Misread => ({
  kind: 'misread',
  code,
  location,
  finding: { expected, got, hint },
});

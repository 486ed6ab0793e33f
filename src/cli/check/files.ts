/** What there is to say of a file, trace by trace: in this thread or in another, so it is plain data. */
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

export interface Task extends Manner {
  readonly shard: Shard | null;
  /** See CheckOptions. */
  readonly maxErrors?: number;
}

export interface Judged extends Counted {
  readonly kind: 'judged';
  readonly file: string;
  /** Of the header. */
  readonly line: number;

  /** What the report says of it; the result itself if the reporter needs that. */
  readonly piece: unknown;
}

export interface Misread {
  readonly kind: 'misread';
  readonly code: TraceErrorCode;
  readonly location: TraceLocation;
  readonly finding: Finding;
}

/** How many traces a file has, in whatever shard; parts of runs are told by the ids of their runs. */
export interface Census {
  readonly kind: 'census';
  readonly file: string;
  readonly traces: number;
  readonly runs: readonly (string | undefined)[];
  /** See addHash. */
  readonly sum: bigint;
  /** Lines of a log that are none of a trace. */
  readonly passedOver: number;
  /** The first header that comes again: a program that was restarted writes it once more, and one run is judged as two. */
  readonly repeated?: Pick<Content, 'line' | 'id'> & { readonly repeats: number };
}

/** One file of a per-node run. */
export interface Part {
  readonly trace: Trace;
  /** Set if the trace lacks its events, which are read again when all parts are known. See NodeLog. */
  readonly unread?: { readonly hasUnknownVotes: boolean };
  /** Reads it again, if that is not done by its name. */
  readonly again?: () => AsyncIterable<Uint8Array>;
}

/** What becomes of a trace in the first pass. */
type Read = ReadTrace | Part;

export type Outcome =
  | Judged
  | Misread
  | Census
  /** A part of a run that was logged node by node: it waits for the others. */
  | ({ readonly kind: 'part'; readonly content: Content } & Part)
  /** Understood but for what is an error to who asks for strictness. */
  | { readonly kind: 'refused'; readonly trace: Trace };

/** Every so many traces of a file one, from this place on: what one of several threads checks of it. */
export interface Share {
  readonly number: number;
  readonly of: number;
}

const ALL: Share = { number: 0, of: 1 };

/** The same, and only of the traces of this share; the others are passed over. */
class Shared {
  private place = -1;

  constructor(
    private readonly share: Share,
    private readonly keep: Keep<Read>,
  ) {}

  /** What is read now belongs to the share; what comes before all traces to the first. */
  get isOwn(): boolean {
    return Math.max(0, this.place) % this.share.of === this.share.number;
  }

  readonly next: Keep<Read | null> = (context, place, done) => {
    this.place++;
    return this.isOwn
      ? this.keep(context, place, done)
      : { event: () => undefined, end: () => done(null), ignored: () => undefined, skip: NOTHING };
  };
}

/** Judges the traces of a file; one that is not understood ends it. Of a shard: what belongs there, and errors that may. */
export async function* checkFile(
  { file, input, again, isPipe, isKept, passedOver }: TraceSourceFile,
  task: Task,
  reporter: CheckReporter,
  share = ALL,
): AsyncGenerator<Outcome> {
  const { shard } = task;
  const pending = new PendingTraces(again, task, reporter);
  const contents = new Contents();
  const shared = new Shared(share, keepFor(task, isPipe === true && isKept !== true));
  const runs: (string | undefined)[] = [];
  let traces = 0;
  let sum = 0n;
  let last = '';
  let repeated: Census['repeated'];
  const count = (content: Content): void => {
    const { isPart, id, sha256, line, repeats } = content;
    sum = addHash(sum, sha256);
    // Of those without an id nobody knows whether they are one run.
    const isCopy = sha256 === last;
    last = sha256;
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
    const hashed = contents.through(input);
    const selected =
      shard === null ? { input: hashed, last: Infinity } : await select(hashed, contents, shard);
    if (selected !== null) {
      for await (const read of readEach(selected.input, file, shared.next)) {
        const content = contents.ended.shift()!;
        count(content);
        if (read !== null && mayBeIn(shard, content)) {
          if ('finish' in read) {
            pending.add(read, content);
            if (pending.areReady) yield* pending.results();
          } else {
            yield* pending.results();
            if (isRefused(read.trace, task)) yield { kind: 'refused', trace: read.trace };
            else
              yield {
                kind: 'part',
                content,
                ...read,
                ...(read.unread !== undefined && isKept === true && { again }),
              };
          }
        }
        if (content.line === selected.last) break;
      }
    }
  } catch (error) {
    if (!(error instanceof TraceError)) throw error;
    yield* pending.results();
    const { line = 0 } = error.location;
    const where = contents.ended.filter((content) => content.line <= line).at(-1);
    // What is wrong in no line is wrong for all.
    const isOwn = shared.isOwn || error.location.line === undefined;
    if (isOwn && (where === undefined || mayBeIn(shard, where))) yield misread(error);
  }
  yield* pending.results();
  contents.ended.forEach(count);
  yield {
    kind: 'census',
    file,
    traces,
    runs,
    sum,
    passedOver: passedOver?.() ?? 0,
    ...(repeated && { repeated }),
  };
}

/** A trace in total order is checked as it is read. A per-node trace waits for the other parts of its run. */
const keepFor =
  (task: Task, isPipe: boolean): Keep<Read> =>
  (context, place, done) => {
    const { header } = context;
    if (header.order === 'total')
      return keepChecked(trustOf(task), optionsOf(task))(context, place, done);
    if (isPipe || profileOf(header).analyzeNodeLogs === undefined)
      return collect(context, place, MAX_EVENTS, (trace) => done({ trace }));
    return scanPart(context, place, done);
  };

const NOTHING = skipLines([]);
const OTHER_THAN_UPTO = skipLines(['upto']);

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
    skip: OTHER_THAN_UPTO,
  };
};

const MAX_WAITING = 100;

/** Traces of one file after their first pass. Those that need a second pass share one. */
class PendingTraces {
  private waiting: { readonly read: ReadTrace; readonly content: Content }[] = [];

  constructor(
    private readonly again: () => AsyncIterable<Uint8Array>,
    private readonly task: Task,
    private readonly reporter: CheckReporter,
  ) {}

  add(read: ReadTrace, content: Content): void {
    this.waiting.push({ read, content });
  }

  get areReady(): boolean {
    return (
      this.waiting.length >= MAX_WAITING ||
      this.waiting.every(({ read }) => read.replay === undefined)
    );
  }

  async *results(): AsyncGenerator<Outcome> {
    const { waiting, task } = this;
    this.waiting = [];
    try {
      await replayAll(
        waiting.map(({ read }) => read).filter(({ about }) => !isRefused(about, task)),
        this.again,
      );
    } catch (error) {
      // The first pass could read the file, so it has changed since.
      if (!(error instanceof TraceError)) throw error;
      yield misread(error);
      return;
    }
    for (const { read, content } of waiting) {
      if (isRefused(read.about, task))
        yield { kind: 'refused', trace: { ...read.about, events: [] } };
      else
        yield judged(
          await withLogLines(read.finish()),
          { checker: VERSION, sha256: content.sha256 },
          this.reporter,
        );
    }
  }
}

export const optionsOf = ({ maxErrors }: Pick<Task, 'maxErrors'>): CheckOptions =>
  maxErrors === undefined ? {} : { maxErrors };

export const trustOf = ({ strict }: Pick<Task, 'strict'>): Trust => (strict ? 'strict' : 'log');

/** With `--strict`, an unknown kind of event or a newer version is an error. */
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

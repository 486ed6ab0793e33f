/** What there is to say of a file, trace by trace: in this thread or in another, so it is plain data. */
import type { Verdict } from '../../../model/rules/rules.js';
import type { CheckOptions, CheckResult } from '../../check/check.js';
import { check } from '../../check/check.js';
import { isLog } from '../../check/profiles/multi/stream/log-check.js';
import type { LogRead } from '../../check/profiles/multi/stream/log-file.js';
import { believed } from '../../check/believed.js';
import { keepWhole } from '../../check/profiles/whole-log/stream.js';
import { isReadAgain, keepLog, logResults } from '../../check/profiles/multi/stream/log-file.js';
import { losesLines, lossyIn } from '../../check/profiles/multi/nodes/order.js';
import type { Identity } from '../../report/check/check.js';
import type { CheckReporter } from '../../report/formats/formats.js';
import type { Finding, TraceErrorCode, TraceLocation } from '../../trace/parse/errors.js';
import { TraceError } from '../../trace/parse/errors.js';
import type { TraceSourceFile } from '../../trace/files/files.js';
import type { Content } from '../../trace/files/hashes.js';
import { addHash, Contents } from '../../trace/files/hashes.js';
import type { Keep, Trace } from '../../trace/trace.js';
import { collect, MAX_EVENTS, readEach } from '../../trace/trace.js';
import { skipLines } from '../../trace/files/skip.js';
import { asComplete } from '../../trace/wire/fields.js';
import { isWhole } from '../../trace/wire/whole.js';
import type { Manner } from './formats.js';
import { withLogLines } from './log-lines.js';
import type { Shard } from './shard.js';
import { mayBeIn, select } from './shard.js';
import { VERSION } from '../terminal/version.js';

export interface Task extends Manner {
  readonly shard: Shard | null;
  /** See CheckOptions. */
  readonly maxErrors?: number;
}

export interface Judged {
  readonly kind: 'judged';
  readonly file: string;
  /** Of the header. */
  readonly line: number;
  readonly verdict: Verdict;
  readonly isUntested: boolean;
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

/** A log of single nodes; of many decisions without its events, and with the nodes that lost lines. */
export interface Part {
  readonly trace: Trace;
  readonly lossy?: readonly string[];
  /** It has its events after all, for it came from a pipe and cannot be read again. */
  readonly isHeld?: true;
  /** Reads it again, if that is not done by its name. */
  readonly again?: () => AsyncIterable<Uint8Array>;
}

/** A part of a log of many decisions. */
type ReadPart = Part & { readonly lossy: readonly string[] };

/** What comes of a trace when it was read once; the result itself where nothing more is asked. */
type Read = Trace | LogRead | ReadPart | CheckResult;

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
  const logs = new Logs(again, task, reporter);
  const contents = new Contents();
  const shared = new Shared(share, keepFor(task.strict, isPipe === true && isKept !== true));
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
          if ('pass' in read) {
            logs.add(read, content);
            if (logs.areReady) yield* logs.results();
          } else {
            yield* logs.results();
            if ('verdict' in read) yield await onResult(read, content, task, reporter);
            else
              yield 'lossy' in read
                ? await onTrace(
                    read.trace,
                    content,
                    task,
                    reporter,
                    isKept === true ? { ...read, again } : read,
                  )
                : await onTrace(read, content, task, reporter);
          }
        }
        if (content.line === selected.last) break;
      }
    }
  } catch (error) {
    if (!(error instanceof TraceError)) throw error;
    yield* logs.results();
    const { line = 0 } = error.location;
    const where = contents.ended.filter((content) => content.line <= line).at(-1);
    // What is wrong in no line is wrong for all.
    const isOwn = shared.isOwn || error.location.line === undefined;
    if (isOwn && (where === undefined || mayBeIn(shard, where))) yield misread(error);
  }
  yield* logs.results();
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

/** Logs of many decisions are judged as they are read, and may be long; other traces are kept. */
const keepFor =
  (isStrict: boolean, isPipe: boolean): Keep<Read> =>
  (given, place, done) => {
    // For who asks for strictness what nodes do was logged without exception, whatever the header says.
    const context = isStrict ? { ...given, header: asComplete(given.header) } : given;
    const { header } = context;
    if (isWhole(header) && header.order === 'total') return keepWhole(context, place, done);
    if (!isLog(header)) return collect(context, place, MAX_EVENTS, done);
    if (header.order === 'total') return keepLog(context, place, done);
    return isPipe
      ? collect(context, place, MAX_EVENTS, (trace) =>
          done({ trace, lossy: lossyIn(trace), isHeld: true }),
        )
      : keepPart(context, place, done);
  };

const NOTHING = skipLines([]);
const OTHER_THAN_LOST = skipLines(['lost', 'upto']);

/** Events are read again when all parts are known. */
const keepPart: Keep<ReadPart> = ({ header }, place, done) => {
  const lossy = new Set<string>();
  return {
    event: (event) => {
      if (losesLines(event, header)) lossy.add(event.at);
    },
    end: ({ warnings }) =>
      done({
        trace: { file: place.file, header, headerLine: place.line, events: [], warnings },
        lossy: [...lossy],
      }),
    ignored: () => undefined,
    skip: OTHER_THAN_LOST,
  };
};

/** Logs that were read once. What is wrong in them is looked for in all of them together, for it takes another reading. */
class Logs {
  private waiting: { readonly read: LogRead; readonly content: Content }[] = [];

  constructor(
    private readonly again: () => AsyncIterable<Uint8Array>,
    private readonly task: Task,
    private readonly reporter: CheckReporter,
  ) {}

  add(read: LogRead, content: Content): void {
    this.waiting.push({ read, content });
  }

  /** Nothing has to be read again, or much is waiting. */
  get areReady(): boolean {
    return (
      this.waiting.length >= MAX_WAITING || this.waiting.every(({ read }) => !isReadAgain(read))
    );
  }

  async *results(): AsyncGenerator<Outcome> {
    const { waiting } = this;
    this.waiting = [];
    const accepted = waiting.filter(({ read }) => !this.isRefused(read));
    let results: readonly CheckResult[];
    try {
      results = await logResults(
        accepted.map(({ read }) => read),
        this.again,
        optionsOf(this.task),
      );
    } catch (error) {
      // It was understood when it was read first: it is another one by now.
      if (!(error instanceof TraceError)) throw error;
      yield misread(error);
      return;
    }
    for (const { read, content } of waiting) {
      const at = accepted.findIndex((each) => each.read === read);
      if (at < 0) yield { kind: 'refused', trace: { ...read.about, events: [] } };
      else
        yield judged(
          results[at]!,
          { checker: VERSION, sha256: content.sha256 },
          this.reporter,
          this.task.strict,
        );
    }
  }

  private isRefused({ about }: LogRead): boolean {
    return this.task.strict && about.warnings.length > 0;
  }
}

const MAX_WAITING = 100;

export const optionsOf = ({ maxErrors }: Task): CheckOptions =>
  maxErrors === undefined ? {} : { maxErrors };

/** What there is to say of one trace, which is complete in memory. */
async function onTrace(
  trace: Trace,
  content: Content,
  task: Task,
  reporter: CheckReporter,
  part?: ReadPart,
): Promise<Outcome> {
  if (isRefused(trace, task)) return { kind: 'refused', trace };
  if (trace.header.order === 'per-node') return { kind: 'part', content, ...(part ?? { trace }) };
  return onResult(check(trace, optionsOf(task)), content, task, reporter);
}

/** An unknown kind of event or a newer version is an error for users who ask for strictness. */
const isRefused = ({ warnings }: Trace, { strict }: Task): boolean => strict && warnings.length > 0;

async function onResult(
  result: CheckResult,
  content: Content,
  task: Task,
  reporter: CheckReporter,
): Promise<Outcome> {
  if (isRefused(result.trace, task)) return { kind: 'refused', trace: result.trace };
  return judged(
    await withLogLines(result),
    { checker: VERSION, sha256: content.sha256 },
    reporter,
    task.strict,
  );
}

/** `isStrict`: the user says that the log is complete. */
export function judged(
  found: CheckResult,
  identity: Identity,
  reporter: CheckReporter,
  isStrict: boolean,
): Judged {
  const result = believed(found, isStrict);
  return {
    kind: 'judged',
    file: result.trace.file,
    line: result.trace.headerLine,
    verdict: result.verdict,
    isUntested: !result.tested && result.first === undefined,
    piece: reporter.pieces === null ? result : reporter.pieces.of(result, identity),
  };
}

export const misread = ({ code, location, expected, got, hint }: TraceError): Misread => ({
  kind: 'misread',
  code,
  location,
  finding: { expected, got, hint },
});

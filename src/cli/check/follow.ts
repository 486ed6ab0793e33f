/** `paxcheck check --follow`: a log that is still being written; what is wrong is told when it is there. */
import type { CheckOptions, CheckResult } from '../../check/check.js';
import { check } from '../../check/check.js';
import { believed } from '../../check/believed.js';
import { isLog, endPass } from '../../check/profiles/multi/stream/log-check.js';
import { logResults } from '../../check/profiles/multi/stream/log-file.js';
import { LogChecker } from '../../check/profiles/multi/stream/log.js';
import { WholeReading } from '../../check/profiles/whole-log/stream.js';
import { checkJson, describeCheck } from '../../report/check/check.js';
import { traceError } from '../../trace/parse/errors.js';
import { openTrace } from '../../trace/files/files.js';
import { readLive } from '../../trace/files/live-file.js';
import { unwrapped } from '../../trace/files/wrapped.js';
import type { Open, TracedEvent } from '../../trace/trace.js';
import { MAX_EVENTS, TraceReader } from '../../trace/trace.js';
import { isFast } from '../../trace/wire/fast.js';
import { asComplete } from '../../trace/wire/fields.js';
import { isWhole } from '../../trace/wire/whole.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import { headerAgain } from './rotated.js';
import { passedOverIn } from './run.js';
import { paintVerdict } from '../terminal/terminal.js';

export interface FollowOptions extends CheckOptions {
  readonly json: boolean;
  readonly strict: boolean;
  readonly width: number;
}

/** The trace that is being written. */
interface Current {
  readonly header: TraceHeader;
  readonly headerLine: number;
  readonly log: LogChecker;
  /** Of logs that are adopted as a whole, in place of the others. */
  readonly whole?: WholeReading;
  /** Of a single decision all of them; of a log none, for they can be read again. */
  readonly events: TracedEvent[];
  lastLine: number;
  /** What was wrong when it was last told. */
  known: string;
}

/** Until the signal comes; the verdicts of the traces, the last of them as far as it went. */
export async function follow(
  file: string,
  options: FollowOptions,
  stop: AbortSignal,
): Promise<CheckResult[]> {
  const done: CheckResult[] = [];
  let current: Current | undefined;
  let ended: Current[] = [];
  const open: Open = (context, place) => {
    const header = options.strict ? asComplete(context.header) : context.header;
    if (header.order !== 'total')
      throw traceError(
        'UNSUPPORTED',
        { ...place, field: 'order' },
        {
          expected: '"total"',
          got: '"per-node"',
          hint: 'logs of single nodes are checked when all of them are there',
        },
      );
    if (current !== undefined) {
      if (header.id !== undefined && header.id === current.header.id)
        throw headerAgain(file, { line: place.line, id: header.id, repeats: current.headerLine });
      ended.push(current);
    }
    const opened: Current = {
      header,
      headerLine: place.line,
      log: new LogChecker(header, { eager: true }),
      ...(isWhole(header) && { whole: new WholeReading(header) }),
      events: [],
      lastLine: place.line,
      known: '',
    };
    current = opened;
    return { event: (event, line) => take(opened, { event, line }), end: () => undefined };
  };
  const reader = new TraceReader(file, open, { live: true });
  const tellAll = async (): Promise<void> => {
    for (const each of ended) done.push(await resultOf(file, each, options));
    ended = [];
    if (current !== undefined) await tellNew(file, current, options);
  };
  let passedOver = 0;
  for await (const chunk of unwrapped(
    readLive(file, stop, tellAll),
    file,
    (lines) => void (passedOver = lines),
    true,
  ))
    reader.push(chunk);
  reader.end();
  if (passedOver > 0) console.error(passedOverIn(file, passedOver));
  await tellAll();
  return current === undefined ? done : [...done, await resultOf(file, current, options)];
}

function take(current: Current, traced: TracedEvent): void {
  current.lastLine = traced.line;
  if (current.whole !== undefined) {
    current.whole.feed(traced.event, traced.line);
    return;
  }
  if (!isLog(current.header) && current.events.length < MAX_EVENTS) current.events.push(traced);
  if (!isFast(current.header)) current.log.feed(traced.event, traced.line);
}

/** All that is wrong so far, if there is more of it than before. */
async function tellNew(file: string, current: Current, options: FollowOptions): Promise<void> {
  const { suspicions, findings } = current.log;
  const now = isFast(current.header)
    ? `0 ${(await resultOf(file, current, options)).findings.length}`
    : `${suspicions.size} ${findings.length + (current.whole?.wrong ?? 0)}`;
  if (now === current.known || now === '0 0') return;
  current.known = now;
  tell(await resultOf(file, current, options), options);
}

export function tell(found: CheckResult, { json, width, strict }: FollowOptions): void {
  const result = believed(found, strict);
  console.log(
    json
      ? JSON.stringify(checkJson(result))
      : describeCheck(result, { paint: paintVerdict, width }).join('\n'),
  );
}

async function resultOf(
  file: string,
  { header, headerLine, log, whole, events, lastLine }: Current,
  options: CheckOptions,
): Promise<CheckResult> {
  const about = { file, header, headerLine, warnings: [] };
  if (whole !== undefined) return whole.result(about);
  if (!isLog(header)) return check({ ...about, events }, options);
  const [result] = await logResults(
    [{ about, pass: endPass(log), lastLine, slots: null }],
    () => openTrace(file).input,
    options,
  );
  return result!;
}

/** Comes with the first Ctrl-C, the second ends the process as ever; or when nobody reads what is told. */
export function interruption(): AbortSignal {
  const stop = new AbortController();
  process.once('SIGINT', () => stop.abort());
  process.stdout.once('error', () => stop.abort());
  return stop.signal;
}

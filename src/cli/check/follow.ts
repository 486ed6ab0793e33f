/** `paxcheck check --follow`: a log that is still being written; what is wrong is told when it is there. */
import { checkJson, describeCheck } from '../../report/check/check.js';
import { traceError } from '../../trace/parse/errors.js';
import { openTrace } from '../../trace/files/files.js';
import { readLive } from '../../trace/files/live-file.js';
import { unwrapped } from '../../trace/files/wrapped.js';
import type { Open } from '../../trace/trace.js';
import { TraceReader } from '../../trace/trace.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import { headerAgain } from './rotated.js';
import { passedOverIn } from './run.js';
import { paintVerdict } from '../terminal/terminal.js';
import type { CheckOptions, CheckResult } from '../../check/pipeline.js';
import { TraceCheck } from '../../check/pipeline.js';
import { replayAll } from '../../check/read.js';
import { optionsOf, trustOf } from './files.js';

export interface FollowOptions extends CheckOptions {
  readonly json: boolean;
  readonly strict: boolean;
  readonly width: number;
}

/** The trace that is being written. */
interface Current {
  readonly header: TraceHeader;
  readonly headerLine: number;
  readonly check: TraceCheck;
  lastLine: number;
  /** Whether an event since the last report may have introduced a violation. */
  isSuspect: boolean;
  /** The findings of the last report. */
  reported: string;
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
    const { header } = context;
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
      check: new TraceCheck(header, trustOf(options), optionsOf(options), { isLive: true }),
      lastLine: place.line,
      isSuspect: false,
      reported: '',
    };
    current = opened;
    return {
      event: (event, line) => {
        opened.lastLine = line;
        if (opened.check.push(event, line)) opened.isSuspect = true;
      },
      end: () => undefined,
    };
  };
  const reader = new TraceReader(file, open, { live: true });
  const tellAll = async (): Promise<void> => {
    for (const each of ended) done.push(await resultOf(file, each));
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
  return current === undefined ? done : [...done, await resultOf(file, current)];
}

/** Reports the trace so far if its violations have changed. */
async function tellNew(file: string, current: Current, options: FollowOptions): Promise<void> {
  if (!current.isSuspect) return;
  current.isSuspect = false;
  const result = await resultOf(file, current);
  const findings = result.findings.map(({ line, rule }) => `${line} ${rule}`).join();
  if (findings === current.reported) return;
  current.reported = findings;
  tell(result, options);
}

export function tell(result: CheckResult, { json, width }: FollowOptions): void {
  console.log(
    json
      ? JSON.stringify(checkJson(result))
      : describeCheck(result, { paint: paintVerdict, width }).join('\n'),
  );
}

async function resultOf(
  file: string,
  { header, headerLine, check, lastLine }: Current,
): Promise<CheckResult> {
  const about = { file, header, headerLine, warnings: [] };
  const pending = check.diagnose(about);
  await replayAll([{ about, lastLine, ...pending }], () => openTrace(file).input);
  return pending.finish();
}

/** Comes with the first Ctrl-C, the second ends the process as ever; or when nobody reads what is told. */
export function interruption(): AbortSignal {
  const stop = new AbortController();
  process.once('SIGINT', () => stop.abort());
  process.stdout.once('error', () => stop.abort());
  return stop.signal;
}

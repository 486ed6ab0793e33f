/**
 * Reads and checks trace files, which may be larger than memory. Each file is read once, and a
 * second time only if the profile's monitor needs the events again to diagnose a violation.
 */

import { LimitError } from '../base/base.js';
import { type SourcePosition, TraceError, traceError } from '../trace/parse/errors.js';
import {
  type TraceConsumerFactory,
  type TraceOpener,
  type TraceConsumer,
  type TracedEvent,
  collectTrace,
  TraceReader,
} from '../trace/trace.js';
import { limitOf } from './evidence/limits.js';
import type { Trust } from './evidence/types.js';
import { type CheckOptions, type PendingResult, checkTrace, TraceCheck } from './pipeline.js';
import { checkProfileOf } from './profiles/profiles.js';
import { MAX_REREAD_EVENTS, withSlips } from './slips/slips.js';
import type { TraceInfo } from './types/profile.js';

/**
 * A totally ordered trace that has been read once. Its result may still need a second pass over the
 * file.
 */
export interface ReadTrace extends PendingResult {
  readonly traceInfo: TraceInfo;
  /** The number of the last line that the first pass read. The file may have grown since then. */
  readonly lastLine: number;
}

/** Returns a trace consumer that checks a totally ordered trace while it is read. */
export const createCheckingConsumer =
  (trust: Trust, options: CheckOptions = {}): TraceConsumerFactory<ReadTrace> =>
  (context, headerPosition, onDone) => {
    const { header } = context;
    if (!checkProfileOf(header).isStreaming)
      return collectTrace(context, headerPosition, limitOf(options.limits, 'events'), (trace) =>
        onDone({
          traceInfo: trace,
          lastLine: Infinity,
          replay: undefined,
          finish: () => withSlips(checkTrace(trace, trust, options), trace, trust),
        }),
      );
    const check = new TraceCheck(checkProfileOf(header), header, trust, options);
    let events: TracedEvent[] | undefined = [];
    let lastLine = headerPosition.line;
    const deferred = new DeferredFailure(headerPosition);
    return {
      event: (event, line) => {
        lastLine = line;
        if (events?.length === MAX_REREAD_EVENTS) events = undefined;
        events?.push({ event, line });
        deferred.attempt(() => check.push(event, line), line);
      },
      end: ({ warnings }) => {
        const traceInfo = {
          file: headerPosition.file,
          header,
          headerLine: headerPosition.line,
          warnings,
        };
        const { replay, finish } = deferred.diagnose(check, traceInfo, lastLine);
        onDone({
          traceInfo,
          lastLine,
          replay,
          finish: () => (events ? withSlips(finish(), { header, events }, trust) : finish()),
        });
      },
    };
  };

/**
 * Holds back a checker's unexpected exception until its trace's result is asked for, so that the
 * file's other traces are still read.
 */
export class DeferredFailure {
  private hasFailed = false;
  private error: unknown;

  constructor(private readonly headerPosition: SourcePosition) {}

  /** Keeps the exception for later. An input error or a limit ends the reading at once. */
  private record(error: unknown, line: number): void {
    if (error instanceof TraceError) throw error;
    if (error instanceof LimitError)
      throw traceError(
        'LIMIT',
        { ...this.headerPosition, line },
        {
          expected: 'a trace small enough to check in memory',
          got: error.message,
          hint: error.hint,
        },
      );
    this.hasFailed = true;
    this.error = error;
  }

  /** Diagnoses the trace. Only the result's `finish` throws an unexpected exception. */
  diagnose(check: TraceCheck, traceInfo: TraceInfo, lastLine: number): PendingResult {
    const pending = this.attempt(() => check.diagnose(traceInfo), lastLine);
    const replay = pending?.replay;
    return {
      replay: replay && ((event, line) => this.attempt(() => replay(event, line), line)),
      finish: () => {
        if (this.hasFailed) throw this.error;
        return pending!.finish();
      },
    };
  }

  /** Runs the action unless an earlier one has failed. */
  attempt<Result>(action: () => Result, line: number): Result | undefined {
    try {
      return this.hasFailed ? undefined : action();
    } catch (error) {
      this.record(error, line);
      return undefined;
    }
  }
}

/**
 * Reads a file a second time for those of its traces whose diagnosis needs the events again.
 * Reading stops at the last line that the first pass saw.
 */
export async function replayAll(
  traces: readonly ReadTrace[],
  reopen: () => AsyncIterable<Uint8Array>,
): Promise<void> {
  const pendingTraces = new Set(traces.filter(({ replay }) => replay !== undefined));
  const [firstPendingTrace] = pendingTraces;
  if (firstPendingTrace === undefined) return;
  const openTrace: TraceOpener = (_context, { line: headerLine }): TraceConsumer => {
    const pendingTrace = [...pendingTraces].find(
      ({ traceInfo }) => traceInfo.headerLine === headerLine,
    );
    return {
      event: (event, line) => {
        if (pendingTrace === undefined || line > pendingTrace.lastLine) return;
        pendingTrace.replay!(event, line);
        if (line === pendingTrace.lastLine) pendingTraces.delete(pendingTrace);
      },
      end: () => undefined,
    };
  };
  const reader = new TraceReader(firstPendingTrace.traceInfo.file, openTrace, { live: true });
  try {
    for await (const chunk of reopen()) {
      reader.push(chunk);
      if (pendingTraces.size === 0) return;
    }
    reader.end();
  } catch (error) {
    if (!(error instanceof TraceError) || pendingTraces.size > 0) throw error;
  }
}

/**
 * Reads trace files, which may be larger than memory. It makes one pass, and a second only if a
 * monitor asks for it.
 */
import { LimitError } from '../base/base.js';
import type { SourcePosition } from '../trace/parse/errors.js';
import { TraceError, traceError } from '../trace/parse/errors.js';
import type { LineSkipper } from '../trace/parse/lines.js';
import type { TraceConsumerFactory, TraceOpener, TraceConsumer } from '../trace/trace.js';
import { collectTrace, MAX_EVENTS, TraceReader } from '../trace/trace.js';
import type { TraceInfo } from './types/profile.js';
import type { Trust } from './evidence/types.js';
import type { CheckOptions, PendingResult } from './pipeline.js';
import { checkTrace, TraceCheck } from './pipeline.js';
import { checkProfileOf } from './profiles/profiles.js';

/** A totally ordered trace after its first pass. */
export interface ReadTrace extends PendingResult {
  readonly traceInfo: TraceInfo;
  /** The last line that was read. The file may have grown since. */
  readonly lastLine: number;
}

/** Returns a trace consumer that checks a totally ordered trace while it is read. */
export const createCheckingConsumer =
  (trust: Trust, options: CheckOptions = {}): TraceConsumerFactory<ReadTrace> =>
  (context, place, done) => {
    const { header } = context;
    if (!checkProfileOf(header).isStreaming)
      return collectTrace(context, place, MAX_EVENTS, (trace) =>
        done({
          traceInfo: trace,
          lastLine: Infinity,
          replay: undefined,
          finish: () => checkTrace(trace, trust, options),
        }),
      );
    const check = new TraceCheck(header, trust, options);
    let lastLine = place.line;
    const skip: LineSkipper = (bytes, start, line) => {
      try {
        const skipped = check.skip!(bytes, start, line);
        if (skipped !== null) lastLine = line + skipped.lines - 1;
        return skipped;
      } catch (error) {
        throw asTraceError(error, place, line);
      }
    };
    return {
      event: (event, line) => {
        lastLine = line;
        try {
          check.push(event, line);
        } catch (error) {
          throw asTraceError(error, place, line);
        }
      },
      // Lines may bypass the reader only if the header declares no event count for the reader to
      // verify.
      ...(header.events === undefined && check.skip !== undefined && { skip }),
      end: ({ warnings }) => {
        const traceInfo = { file: place.file, header, headerLine: place.line, warnings };
        try {
          done({ traceInfo, lastLine, ...check.diagnose(traceInfo) });
        } catch (error) {
          throw asTraceError(error, place, lastLine);
        }
      },
    };
  };

/**
 * Converts a LimitError into an error of this one trace, so that other traces are still checked.
 */
const asTraceError = (error: unknown, place: SourcePosition, line: number): unknown =>
  error instanceof LimitError
    ? traceError(
        'LIMIT',
        { ...place, line },
        { expected: 'a log that can be checked in memory', got: error.message, hint: error.hint },
      )
    : error;

/**
 * Runs the second pass for the traces of one file that need it. Reading stops at the last line of
 * the first pass.
 */
export async function replayAll(
  traces: readonly ReadTrace[],
  reopen: () => AsyncIterable<Uint8Array>,
): Promise<void> {
  const pendingTraces = new Set(traces.filter(({ replay }) => replay !== undefined));
  const [first] = pendingTraces;
  if (first === undefined) return;
  const open: TraceOpener = (_context, { line: headerLine }): TraceConsumer => {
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
  const reader = new TraceReader(first.traceInfo.file, open, { live: true });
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

/**
 * Reads and checks trace files, which may be larger than memory. Each file is read once, and a
 * second time only if the profile's monitor needs the events again to diagnose a violation.
 */
import { limitOf } from './evidence/limits.js';
import { LimitError } from '../base/base.js';
import type { SourcePosition } from '../trace/parse/errors.js';
import { TraceError, traceError } from '../trace/parse/errors.js';
import type { LineSkipper } from '../trace/parse/lines.js';
import type { TraceConsumerFactory, TraceOpener, TraceConsumer } from '../trace/trace.js';
import { collectTrace, TraceReader } from '../trace/trace.js';
import type { TraceInfo } from './types/profile.js';
import type { Trust } from './evidence/types.js';
import type { CheckOptions, PendingResult } from './pipeline.js';
import { checkTrace, TraceCheck } from './pipeline.js';
import { checkProfileOf } from './profiles/profiles.js';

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
          finish: () => checkTrace(trace, trust, options),
        }),
      );
    const check = new TraceCheck(checkProfileOf(header), header, trust, options);
    let lastLine = headerPosition.line;
    const skipLines: LineSkipper = (bytes, start, line) => {
      try {
        const skipResult = check.skip!(bytes, start, line);
        if (skipResult !== null) lastLine = line + skipResult.lines - 1;
        return skipResult;
      } catch (error) {
        throw asTraceError(error, headerPosition, line);
      }
    };
    return {
      event: (event, line) => {
        lastLine = line;
        try {
          check.push(event, line);
        } catch (error) {
          throw asTraceError(error, headerPosition, line);
        }
      },
      // The fast path consumes repetitive lines without parsing them. It is disabled if the header
      // declares an event count, because the trace reader must see every event to verify that
      // count.
      ...(header.events === undefined && check.skip !== undefined && { skip: skipLines }),
      end: ({ warnings }) => {
        const traceInfo = {
          file: headerPosition.file,
          header,
          headerLine: headerPosition.line,
          warnings,
        };
        try {
          onDone({ traceInfo, lastLine, ...check.diagnose(traceInfo) });
        } catch (error) {
          throw asTraceError(error, headerPosition, lastLine);
        }
      },
    };
  };

/**
 * Converts a LimitError into a TraceError for the current trace only, so that the other traces are
 * still checked.
 */
const asTraceError = (error: unknown, headerPosition: SourcePosition, line: number): unknown =>
  error instanceof LimitError
    ? traceError(
        'LIMIT',
        { ...headerPosition, line },
        {
          expected: 'a trace small enough to check in memory',
          got: error.message,
          hint: error.hint,
        },
      )
    : error;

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

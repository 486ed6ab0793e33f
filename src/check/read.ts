/** The read stage for files, which may be longer than memory: one pass, and a second only if a monitor asks for it. */
import { LimitError } from '../base/base.js';
import type { Place } from '../trace/parse/errors.js';
import { TraceError, traceError } from '../trace/parse/errors.js';
import type { Skip } from '../trace/parse/lines.js';
import type { Keep, Open, TraceTaker } from '../trace/trace.js';
import { collect, MAX_EVENTS, TraceReader } from '../trace/trace.js';
import type { TraceInfo } from './types/profile.js';
import type { Trust } from './evidence/types.js';
import type { CheckOptions, PendingResult } from './pipeline.js';
import { checkTrace, TraceCheck } from './pipeline.js';
import { profileOf } from './profiles/profiles.js';

/** A trace in total order after its first pass. */
export interface ReadTrace extends PendingResult {
  readonly about: TraceInfo;
  /** The last line that was read. The file may have grown since. */
  readonly lastLine: number;
}

/** Returns the consumer of a trace in total order. */
export const keepChecked =
  (trust: Trust, options: CheckOptions = {}): Keep<ReadTrace> =>
  (context, place, done) => {
    const { header } = context;
    if (!profileOf(header).isStreaming)
      return collect(context, place, MAX_EVENTS, (trace) =>
        done({
          about: trace,
          lastLine: Infinity,
          replay: undefined,
          finish: () => checkTrace(trace, trust, options),
        }),
      );
    const check = new TraceCheck(header, trust, options);
    let lastLine = place.line;
    const skip: Skip = (bytes, start, line) => {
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
      // The reader must count each event that the header announces.
      ...(header.events === undefined && check.skip !== undefined && { skip }),
      end: ({ warnings }) => {
        const about = { file: place.file, header, headerLine: place.line, warnings };
        try {
          done({ about, lastLine, ...check.diagnose(about) });
        } catch (error) {
          throw asTraceError(error, place, lastLine);
        }
      },
    };
  };

/** A limit of the checker is an error of this trace, and does not affect the others. */
const asTraceError = (error: unknown, place: Place, line: number): unknown =>
  error instanceof LimitError
    ? traceError(
        'LIMIT',
        { ...place, line },
        { expected: 'a log that can be checked in memory', got: error.message, hint: error.hint },
      )
    : error;

/** Gives these traces, all of one file, their second pass if they need one. It stops after the last line of the first pass. */
export async function replayAll(
  traces: readonly ReadTrace[],
  again: () => AsyncIterable<Uint8Array>,
): Promise<void> {
  const awaited = new Set(traces.filter(({ replay }) => replay !== undefined));
  const [first] = awaited;
  if (first === undefined) return;
  const open: Open = (_context, { line: headerLine }): TraceTaker => {
    const read = [...awaited].find(({ about }) => about.headerLine === headerLine);
    return {
      event: (event, line) => {
        if (read === undefined || line > read.lastLine) return;
        read.replay!(event, line);
        if (line === read.lastLine) awaited.delete(read);
      },
      end: () => undefined,
    };
  };
  const reader = new TraceReader(first.about.file, open, { live: true });
  try {
    for await (const chunk of again()) {
      reader.push(chunk);
      if (awaited.size === 0) return;
    }
    reader.end();
  } catch (error) {
    if (!(error instanceof TraceError) || awaited.size > 0) throw error;
  }
}

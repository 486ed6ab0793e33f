/**
 * The files of a rotated trace are checked as one stream with continuous line numbers. This module
 * translates those line numbers back to the original files and lines, in results and in errors.
 */

import type { CheckResult } from '../../check/pipeline.js';
import type { TraceFingerprint } from '../../trace/files/hashes.js';
import type { JoinedSource } from '../../trace/files/joined.js';
import { type SourcePosition, type TraceError, traceError } from '../../trace/parse/errors.js';
import { showJson, showText } from '../../trace/parse/show.js';
import { type Segment, type Trace, positionInSegments } from '../../trace/trace.js';

/**
 * Creates the error for a trace header that occurs twice. Either two runs share one ID, or the
 * program restarted during a run and wrote its header again.
 */
export const repeatedHeaderError = (
  file: string,
  { line, id, repeats }: Pick<TraceFingerprint, 'line' | 'id'> & { readonly repeats: number },
  earlierFile = file,
): TraceError =>
  traceError(
    'HEADER_AGAIN',
    { file, line, field: 'id' },
    {
      expected:
        'an id that differs from the id of the trace on line ' +
        `${repeats}${earlierFile === file ? '' : ` of ${showText(earlierFile)}`}`,
      got: showJson(id),
      hint:
        'if the program restarted during one run, write the header only ' +
        'once and log {"at":"a1","kind":"restart"} for each restarted ' +
        'node. If these are two runs, give them different ids',
    },
  );

/**
 * The files of a rotated trace are checked as one concatenated stream. This class converts line
 * numbers in that stream back to the original files and lines. Locations in other inputs are
 * returned unchanged.
 */
export class LineRelocator {
  private readonly segments = new Map<string, readonly Segment[]>();

  add({ file, segments }: JoinedSource): void {
    this.segments.set(file, segments);
  }

  has(source: string): boolean {
    return this.segments.has(source);
  }

  readonly originalPosition = <Position extends SourcePosition>(place: Position): Position => {
    const segments = this.segments.get(place.file);
    return segments === undefined || place.line === undefined
      ? place
      : { ...place, ...positionInSegments(segments, place.line) };
  };

  error(error: TraceError): TraceError {
    if (this.segments.size === 0) return error;
    const { code, location, expected, got, hint } = error;
    return traceError(code, this.originalPosition(location), {
      expected: this.text(expected),
      got,
      hint,
    });
  }

  result(result: CheckResult): CheckResult {
    if (this.segments.size === 0) return result;
    const { trace, slots, unexplained, evidence } = result;
    return {
      ...result,
      trace: this.trace(trace),
      unexplained: new Map(
        [...unexplained].map(([line, locations]) => [line, locations.map(this.originalPosition)]),
      ),
      ...(slots && {
        slots: new Map([...slots].map(([slot, slotTrace]) => [slot, this.trace(slotTrace)])),
      }),
      ...(evidence && {
        evidence: { ...evidence, files: evidence.files.flatMap((file) => this.filesOf(file)) },
      }),
    };
  }

  trace(trace: Trace): Trace {
    const warnings = trace.warnings.map((warning) =>
      this.segments.has(warning.file ?? trace.file)
        ? this.originalPosition({ file: trace.file, ...warning })
        : warning,
    );
    if (trace.places !== undefined)
      return { ...trace, warnings, places: trace.places.map(this.originalPosition) };
    const segments = this.segments.get(trace.file);
    if (segments === undefined) return trace;
    return { ...trace, warnings, segments, places: segments };
  }

  private filesOf(source: string): string[] {
    return [...new Set(this.segments.get(source)?.map(({ file }) => file) ?? [source])];
  }

  /** Translates the `file:line` references in a message. */
  private text(message: string): string {
    let text = message;
    for (const source of this.segments.keys()) {
      const referencePattern = new RegExp(`(?<= )${RegExp.escape(source)}:(\\d+)`, 'g');
      text = text.replace(referencePattern, (_, digits: string) => {
        const { file, line } = this.originalPosition({ file: source, line: Number(digits) });
        return `${file}:${line}`;
      });
    }
    return text;
  }
}

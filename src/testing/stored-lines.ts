/**
 * Provides the lines of the stored corpus traces and the general-purpose event parser. Tests use
 * both to check the optimized parsers.
 */

import { parseLine } from '../trace/parse/parse.js';
import { type TraceContext, validateEvent, validateHeader } from '../trace/wire/validate.js';
import type { TraceEvent } from '../trace/wire/wire.js';
import { bytesOf, storedTraces } from './stored.nodejs.js';

export const storedLines = (): {
  readonly context: TraceContext;
  readonly lines: readonly string[];
}[] =>
  storedTraces().map((storedTrace) => {
    const [headerLine, ...lines] = Buffer.from(bytesOf(storedTrace)).toString().trim().split('\n');
    return {
      context: validateHeader(JSON.parse(headerLine!) as Record<string, unknown>, {
        file: 'log',
        line: 1,
      }),
      lines,
    };
  });

/**
 * Parses and validates an event line with the general parser. Returns null if the line is rejected.
 */
export function parseWithReferenceParser(text: string, context: TraceContext): TraceEvent | null {
  try {
    return validateEvent(parseLine({ number: 2, text, isTerminated: true }, 'log'), context, {
      file: 'log',
      line: 2,
    });
  } catch {
    return null;
  }
}

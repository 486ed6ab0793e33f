/** Reads the committed corpus in traces/: its manifest and the trace files. */

import { readFileSync } from 'node:fs';
import type { Verdict } from '../../model/rules/rules.js';
import { type Trace, collectTrace, TraceReader } from '../trace/trace.js';

export interface StoredTrace {
  readonly id: string;
  readonly file: string;
  readonly about: string;
  readonly bounds: {
    readonly acceptors: number;
    readonly ballots: number;
    readonly values: number;
  };
  readonly verdict: Verdict;
  readonly line?: number;
  readonly rule?: string;
  readonly sha256: string;
}

const CORPUS_FOLDER = new URL('../../traces/', import.meta.url);

export const storedTraces = (): StoredTrace[] =>
  (
    JSON.parse(readFileSync(new URL('manifest.json', CORPUS_FOLDER), 'utf8')) as {
      traces: StoredTrace[];
    }
  ).traces;

export const bytesOf = ({ file }: StoredTrace): Uint8Array =>
  readFileSync(new URL(file, CORPUS_FOLDER));

/**
 * Parses all traces in a complete text or byte array. Throws TraceError for the first invalid line.
 */
export function tracesIn(content: Uint8Array | string, file = 'log.ndjson'): Trace[] {
  const traces: Trace[] = [];
  const reader = new TraceReader(file, (context, sourceLocation) =>
    collectTrace(context, sourceLocation, Infinity, (trace) => traces.push(trace)),
  );
  reader.push(typeof content === 'string' ? new TextEncoder().encode(content) : content);
  reader.end();
  return traces;
}

/** Parses the first trace in `content`. */
export const traceIn = (content: Uint8Array | string, file?: string): Trace =>
  tracesIn(content, file)[0]!;

/** Returns corpus traces with their manifest entries. Parsing them all takes half a second. */
export const storedCorpus = (
  isWanted: (storedTrace: StoredTrace) => boolean = () => true,
): (readonly [storedTrace: StoredTrace, trace: Trace])[] =>
  storedTraces()
    .filter(isWanted)
    .flatMap((storedTrace) =>
      tracesIn(bytesOf(storedTrace), storedTrace.file).map(
        (trace) => [storedTrace, trace] as const,
      ),
    );

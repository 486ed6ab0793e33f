/** The corpus as it is committed in traces/: its manifest, and the bytes of each trace. */
import type { Verdict } from '../../model/rules/rules.js';
import { readFileSync } from 'node:fs';
import type { Trace } from '../trace/trace.js';
import { collect, TraceReader } from '../trace/trace.js';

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

const folder = new URL('../../traces/', import.meta.url);

export const storedTraces = (): StoredTrace[] =>
  (JSON.parse(readFileSync(new URL('manifest.json', folder), 'utf8')) as { traces: StoredTrace[] })
    .traces;

export const bytesOf = ({ file }: StoredTrace): Uint8Array => readFileSync(new URL(file, folder));

/** The traces of a text or of bytes that are all there. Throws TraceError for the first line that is wrong. */
export function tracesIn(content: Uint8Array | string, file = 'log.ndjson'): Trace[] {
  const traces: Trace[] = [];
  const reader = new TraceReader(file, (context, place) =>
    collect(context, place, Infinity, (trace) => traces.push(trace)),
  );
  reader.push(typeof content === 'string' ? new TextEncoder().encode(content) : content);
  reader.end();
  return traces;
}

/** The first of them. */
export const traceIn = (content: Uint8Array | string, file?: string): Trace =>
  tracesIn(content, file)[0]!;

/** Each trace of the corpus; its file is that of the manifest. */
export const storedCorpus = (): (readonly [stored: StoredTrace, trace: Trace])[] =>
  storedTraces().flatMap((stored) =>
    tracesIn(bytesOf(stored), stored.file).map((trace) => [stored, trace] as const),
  );

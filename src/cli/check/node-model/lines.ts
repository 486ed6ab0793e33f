/** Parses and validates the lines of a model trace (spec/schema/model-trace.schema.json). */

import { isUtf8 } from 'node:buffer';
import { type ErrorObject, Ajv2020 } from 'ajv/dist/2020.js';
import schema from '../../../../spec/schema/model-trace.schema.json' with { type: 'json' };
import type { ModelDeclarations, ModelLine } from '../../../check/node-model/types.js';
import { MAX_WRAPPED_BYTES, TraceLineFinder } from '../../../trace/files/trace-line-finder.js';
import { type SourcePosition, TraceError, traceError } from '../../../trace/parse/errors.js';
import { type Line, type LineSkipper, LineSplitter } from '../../../trace/parse/lines.js';
import { type JsonObject, parseLine } from '../../../trace/parse/parse.js';
import { showJson } from '../../../trace/parse/show.js';
import { didYouMean } from '../../../trace/parse/spelling.js';
import { MODEL_TRACE_FORMAT } from '../../../trace/parse/unrecognised.js';
import { fieldNameOf } from '../../../trace/wire/field-names.js';
import { type ModelVocabulary, ModelDialect } from './dialect.js';

export interface ModelHeader extends ModelDeclarations {
  readonly format: string;
  readonly id?: string;
  readonly node?: string;
}

type TraceLine = ModelHeader | (ModelLine & { readonly node?: string });

/** Events of a small batch are garbage before the collector has to move them. */
const BATCH_BYTES = 2 ** 14;

/** Yields the non-blank lines in batches. */
async function* splitLines(
  input: AsyncIterable<Uint8Array>,
  file: string,
  canSkipUndecodable: (bytes: Uint8Array) => boolean,
): AsyncGenerator<Line[]> {
  const lines: Line[] = [];
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
  const decodeTogether: LineSkipper = (bytes, start, firstNumber) => {
    const block = bytes.subarray(start, -1);
    if (!isUtf8(block)) return null;
    const texts = decoder.decode(block).split('\n');
    texts.forEach((text, index) => {
      if (text.trim() !== '') lines.push({ number: firstNumber + index, text, isTerminated: true });
    });
    return { lines: texts.length, next: bytes.length };
  };
  const splitter = new LineSplitter(
    {
      skip: decodeTogether,
      tryFastPath: () => 0,
      line: (line) => lines.push(line),
      canSkipUndecodable,
    },
    file,
    MAX_WRAPPED_BYTES,
  );
  for await (const chunk of input)
    for (let start = 0; start < chunk.length; start += BATCH_BYTES) {
      splitter.push(chunk.subarray(start, start + BATCH_BYTES));
      yield lines.splice(0);
    }
  splitter.end();
  yield lines;
}

const LOCAL_FIELDS = new Set(['node', 'restart', 'state', 'step']);

export interface FoundLine extends Line {
  /** Set if the line is already parsed and validated. */
  readonly data?: TraceLine;
}

/** Yields the trace lines of a trace or log file in batches, and then reports the number of others. */
export async function* findModelLines(
  input: AsyncIterable<Uint8Array>,
  file: string,
  vocabulary: ModelVocabulary,
  onSkippedLines?: (count: number) => void,
): AsyncGenerator<FoundLine[]> {
  const dialect = new ModelDialect(vocabulary);
  const finder = new TraceLineFinder(file, dialect);
  const find = (line: Line): FoundLine | null => {
    const data = dialect.example?.isWholeLine === true ? parsePlainEvent(line, file) : undefined;
    if (data === undefined) {
      const found = finder.find(line);
      if (dialect.hasAmbiguousRecord) throw ambiguousRecordError({ file, line: line.number });
      return found;
    }
    finder.extractor.noteTraceLine();
    return { number: line.number, text: line.text, isTerminated: line.isTerminated, data };
  };
  for await (const lines of splitLines(input, file, (bytes) => finder.skipIfForeign(bytes)))
    yield lines.map(find).filter((line) => line !== null);
  yield finder.end();
  onSkippedLines?.(finder.skippedLines);
}

const ambiguousRecordError = (position: SourcePosition): TraceError =>
  traceError('BAD_VALUE', position, {
    expected: 'all events of a file in the same form',
    got: 'a record in another form that has the fields of an event',
    hint: 'log it like the other events or, if it is no event, rename its fields "from", "to", "message", "restart", "state" and "step"',
  });

/**
 * Reads an event that needs no extraction, as most lines of a plain trace are.
 * dialect.test.ts compares this with the extraction.
 */
function parsePlainEvent(line: Line, file: string): TraceLine | undefined {
  if (!line.text.startsWith('{')) return undefined;
  try {
    const data = parseLine(line, file);
    const hasPayload =
      typeof data.message === 'object' && data.message !== null && Boolean(data.from ?? data.to);
    const isPlain =
      data.node !== '' &&
      (hasPayload || (data.step !== '' && Object.keys(data).every((key) => LOCAL_FIELDS.has(key))));
    for (const key in data) if (fieldNameOf(key) !== key) return undefined;
    return isPlain && isTraceLine(data) ? data : undefined;
  } catch (error) {
    if (error instanceof TraceError) return undefined;
    throw error;
  }
}

const isTraceLine = new Ajv2020({
  verbose: true,
  validateSchema: false,
  messages: false,
}).compile<TraceLine>(schema);

const HEADER_HINT = `write {"format":"${MODEL_TRACE_FORMAT}","version":"1.0"}; docs/reference/model-trace-format.md lists the other fields`;
const EVENT_HINT =
  'log a receive as {"from":SENDER,"message":...} and a send as {"to":RECEIVER,"message":...}, and ' +
  'name the node that logs the line in "node"; see docs/guides/model-traces.md';

function schemaError(error: ErrorObject, data: JsonObject, position: SourcePosition): TraceError {
  const hint = 'format' in data ? HEADER_HINT : EVENT_HINT;
  if ('format' in data && data.format !== MODEL_TRACE_FORMAT)
    return traceError(
      'UNKNOWN_FORMAT',
      { ...position, field: 'format' },
      {
        expected: showJson(MODEL_TRACE_FORMAT),
        got: showJson(data.format),
        hint: data.format === 'paxos-trace' ? 'check this trace without --module' : hint,
      },
    );
  const { missingProperty, additionalProperty } = error.params as Record<
    string,
    string | undefined
  >;
  if (missingProperty !== undefined)
    return traceError(
      'MISSING_FIELD',
      { ...position, field: missingProperty },
      { expected: 'a value', got: 'nothing', hint },
    );
  if (additionalProperty !== undefined)
    return traceError('UNKNOWN_FIELD', position, {
      expected: 'a field of the header',
      got: showJson(additionalProperty),
      hint: didYouMean(additionalProperty, Object.keys(schema.$defs.header.properties), hint),
    });
  const [, field] = error.instancePath.split('/');
  return traceError(
    field === 'version' ? 'UNKNOWN_VERSION' : 'BAD_VALUE',
    { ...position, ...(field !== undefined && { field }) },
    {
      expected: String(error.parentSchema?.description),
      got: showJson(field === undefined ? Object.keys(data) : error.data),
      hint,
    },
  );
}

/** Throws TraceError for a line that is neither a header nor an event. */
export const parseModelLine = (line: FoundLine, file: string): TraceLine =>
  line.data ?? validateModelLine(parseLine(line, file), line, file);

export function validateModelLine(data: JsonObject, line: Line, file: string): TraceLine {
  if (isTraceLine(data)) return data;
  const errors = isTraceLine.errors!.filter(({ keyword }) => keyword !== 'if');
  // A failed choice lists the errors of its branches before its own.
  throw schemaError(errors.at(-1)!, data, { file, line: line.number });
}

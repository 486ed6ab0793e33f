/** The lines that `paxcheck check --json` writes, read again. */
import type { Verdict } from '../../../../model/rules/rules.js';
import type { InputSummary } from '../../../report/formats/inputs.js';
import type { Place } from '../../../trace/parse/errors.js';
import { traceError } from '../../../trace/parse/errors.js';
import type { Line } from '../../../trace/parse/lines.js';
import { LineSplitter } from '../../../trace/parse/lines.js';
import { parseLine } from '../../../trace/parse/parse.js';
import type { JsonObject } from '../../../trace/parse/parse.js';
import { show } from '../../../trace/parse/show.js';
import type { Shard } from '../shard.js';
import { readShard } from '../shard.js';
import type { Counted } from '../tally.js';

/** Verdicts of earlier versions have no evidence. */
const evidenceIn = ({
  evidence,
}: Record<string, unknown>): { readonly gaps?: unknown; readonly map?: unknown } => evidence ?? {};

function hasGaps(data: Record<string, unknown>): boolean {
  const { gaps } = evidenceIn(data);
  return Array.isArray(gaps) && gaps.length > 0;
}

export interface VerdictLine extends Counted {
  readonly kind: 'verdict';
  readonly sha256: string;
  readonly checker: string;

  /** Of logs of single nodes. */
  readonly isRun: boolean;
  /** Files with something that is an error under --strict. */
  readonly odd: number;
}

/** A file that was not understood. */
export interface ErrorLine {
  readonly kind: 'error';
  /** The same if the same is said of the same place. */
  readonly key: string;
}

/** Lines of each kind, and of all kinds. */
export type Counts = Readonly<Record<Verdict | 'notUnderstood' | 'lines', number>>;

export const NO_LINES: Counts = {
  lines: 0,
  conforms: 0,
  deviates: 0,
  unsafe: 0,
  inconclusive: 0,
  notUnderstood: 0,
};

const KINDS = Object.keys(NO_LINES) as (keyof Counts)[];

export const plus = (one: Counts, other: Counts): Counts =>
  Object.fromEntries(KINDS.map((kind) => [kind, one[kind] + other[kind]])) as Counts;

/** The last line of a job. */
export interface SummaryLine {
  readonly kind: 'summary';
  readonly checker: string;
  readonly shard: Shard | null;
  readonly strict: boolean;
  /** What it wrote before this one. */
  readonly wrote: Counts;
  /** Traces in all shards; and what they are, the same for all shards. */
  readonly of: number;
  readonly contents: string;
  /** Empty in the output of older versions. */
  readonly inputs: Partial<InputSummary>;
}

const VERDICTS: Readonly<Record<Verdict, true>> = {
  conforms: true,
  deviates: true,
  unsafe: true,
  inconclusive: true,
};

/** A line has all findings of a trace; one that is longer than a string may be is not ours. */
const MAX_LINE_BYTES = 2 ** 28;

/** The lines of the input and their numbers. Throws TraceError for the first that is none of ours, and TRACE_CUT if the last one is cut. */
export async function* readVerdicts(
  input: AsyncIterable<Uint8Array>,
  file: string,
): AsyncGenerator<{ number: number; line: VerdictLine | ErrorLine | SummaryLine }> {
  const lines: Line[] = [];
  const splitter = new LineSplitter(
    { quick: () => 0, line: (line) => lines.push(line) },
    file,
    MAX_LINE_BYTES,
  );
  const parsed = (line: Line): { number: number; line: VerdictLine | ErrorLine | SummaryLine } => ({
    number: line.number,
    line: parse(line, file),
  });
  for await (const chunk of input) {
    splitter.push(chunk);
    for (const line of lines.splice(0)) yield parsed(line);
  }
  splitter.end();
  for (const line of lines) yield parsed(line);
}

const HINT =
  'give it the lines that "paxcheck check --json" of this version has written, and nothing else';

function parse(line: Line, file: string): VerdictLine | ErrorLine | SummaryLine {
  const place = { file, line: line.number };
  const data = parseLine(line, file);
  if (data.format !== 'paxcheck-verdict' && data.format !== 'paxcheck-summary')
    throw traceError(
      'UNKNOWN_FORMAT',
      { ...place, field: 'format' },
      { expected: '"paxcheck-verdict" or "paxcheck-summary"', got: show(data.format), hint: HINT },
    );
  if (data.version !== 1)
    throw traceError(
      'UNKNOWN_VERSION',
      { ...place, field: 'version' },
      {
        expected: '1',
        got: show(data.version),
        hint: 'merge verdicts with the version of paxcheck that wrote them, or a later one',
      },
    );
  if (data.format === 'paxcheck-summary') return summaryOf(data, place);
  return data.error === undefined ? verdictOf(data, place) : errorOf(data);
}

function verdictOf(data: JsonObject, place: Place): VerdictLine {
  return {
    kind: 'verdict',
    sha256: text(data, 'sha256', place, SHA256, '64 hexadecimal digits'),
    checker: text(data, 'checker', place),
    verdict: need(
      data,
      'verdict',
      place,
      (value): value is Verdict => typeof value === 'string' && Object.hasOwn(VERDICTS, value),
      Object.keys(VERDICTS).join(', '),
    ),
    isUntested:
      !need(data, 'tested', place, isBoolean, 'true or false') &&
      data.first === undefined &&
      !hasGaps(data),
    hasViolation: data.first !== undefined,
    isKey: evidenceIn(data).map !== undefined && data.id !== undefined,
    isRun: data.parts !== undefined,
    odd: new Set(
      need(data, 'warnings', place, isList, 'a list').map(
        (warning) => (warning as { file?: unknown } | null)?.file,
      ),
    ).size,
  };
}

const verdictsIn = ({
  conforms,
  deviates,
  unsafe,
  inconclusive,
}: Record<Verdict, number>): Record<Verdict, number> => ({
  conforms,
  deviates,
  unsafe,
  inconclusive,
});

const errorOf = ({ file, line, field, error }: JsonObject): ErrorLine => ({
  kind: 'error',
  key: JSON.stringify([file, line, field, error]),
});

function summaryOf(data: JsonObject, place: Place): SummaryLine {
  return {
    kind: 'summary',
    checker: text(data, 'checker', place),
    shard:
      data.shard === undefined
        ? null
        : readShard(need(data, 'shard', place, isShard, 'i/n, i from 1 to n')),
    strict: need(data, 'strict', place, isBoolean, 'true or false'),
    wrote: {
      ...verdictsIn(
        need(data, 'verdicts', place, isVerdicts, 'how many times there was each verdict'),
      ),
      lines: need(data, 'lines', place, isCount, 'a number of lines'),
      notUnderstood: need(data, 'notUnderstood', place, isCount, 'a number of files'),
    },
    of: need(data, 'of', place, isCount, 'a number of traces'),
    contents: text(data, 'contents', place, SHA256, '64 hexadecimal digits'),
    inputs:
      data.inputs === undefined
        ? {}
        : need(data, 'inputs', place, isInputs, 'lists of files read, files skipped and notes'),
  };
}

const isFileList = (value: unknown): value is JsonObject[] =>
  isList(value) && value.every((entry) => typeof (entry as JsonObject | null)?.file === 'string');

function isInputs(value: unknown): value is InputSummary {
  const { read, skipped, notes } = (value ?? {}) as JsonObject;
  return (
    isFileList(read) &&
    isFileList(notes) &&
    isFileList(skipped) &&
    skipped.every(({ hasEvents, reason }) => isBoolean(hasEvents) && typeof reason === 'string')
  );
}

const SHA256 = /^[0-9a-f]{64}$/;

const isBoolean = (value: unknown): value is boolean => typeof value === 'boolean';
const isShard = (value: unknown): value is string =>
  typeof value === 'string' && readShard(value) !== null;
const isList = (value: unknown): value is unknown[] => Array.isArray(value);
const isVerdicts = (value: unknown): value is Record<Verdict, number> =>
  typeof value === 'object' &&
  value !== null &&
  Object.keys(VERDICTS).every((verdict) => isCount((value as Record<string, unknown>)[verdict]));
const isCount = (value: unknown): value is number =>
  typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;

const text = (
  data: JsonObject,
  name: string,
  place: Place,
  form = /^[^]+$/,
  expected = 'a text',
): string =>
  need(
    data,
    name,
    place,
    (value): value is string => typeof value === 'string' && form.test(value),
    expected,
  );

function need<T>(
  data: JsonObject,
  name: string,
  place: Place,
  is: (value: unknown) => value is T,
  expected: string,
): T {
  const value = data[name];
  if (is(value)) return value;
  throw traceError(
    value === undefined ? 'MISSING_FIELD' : 'BAD_VALUE',
    { ...place, field: name },
    { expected, got: show(value), hint: HINT },
  );
}

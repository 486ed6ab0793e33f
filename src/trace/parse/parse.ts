/** Parses one line of a trace into a JSON object. */
import type { ErrorDetails } from './errors.js';
import { traceError } from './errors.js';
import type { Line } from './lines.js';
import type { ScanCode } from './scan.js';
import { scanJson } from './scan.js';
import { showJson, showText } from './show.js';
import { TRUNCATED_FILE_HINT } from './utf8.js';

export type JsonObject = Readonly<Record<string, unknown>>;

const HINTS: Readonly<Record<ScanCode, string>> = {
  INVALID_JSON:
    'write each event as one line of JSON: double quotes, no comments, no ' +
    'trailing commas, no NaN, no line breaks inside',
  TOO_DEEP: 'write a deep value as a string or as a digest',
  FORBIDDEN_KEY: 'rename the key: it would change how the object behaves in some languages',
  DUPLICATE_KEY: 'remove one of them: parsers differ in which of the two they keep',
  NUMBER_TOO_LARGE: 'write it as a string, "9007199254740993": a double cannot hold it',
};

/** The hint for input that looks like a model checker's run. */
export const CONVERT_HINT =
  'if this is a run of Apalache, Quint or TLC: paxcheck convert --to paxos-trace FILE | paxcheck check -';

/** The hint for input that looks like a system's ordinary log file. */
export const MAP_HINT =
  'for a log in other words, "paxcheck map new FILE" begins a map that says which lines are which events';

const MULTILINE_JSON_HINT =
  'write each object on one line, without brackets or commas around it: jq ' +
  `-c ".[]" FILE does that to an array; ${CONVERT_HINT}`;

/** Returns the hint for a scan error, using the whole line to recognize common causes. */
function hintFor({ number, text }: Line, code: ScanCode): string {
  if (code === 'INVALID_JSON' && text.includes('\0'))
    return (
      'the line has zero bytes in it, as a disk leaves them where it lost data: remove the ' +
      'line, and say in the header which kinds are no longer complete'
    );
  if (code === 'INVALID_JSON' && /\r[^\r]/.test(text))
    return 'lines end with a carriage return alone: write them with LF, or CR LF; tr "\\r" "\\n" < FILE does it';
  if (code === 'INVALID_JSON' && number === 1 && /^\s*[^\s{]/.test(text))
    return `begin with a header in JSON, as spec/trace-format.md has it; ${MAP_HINT}`;
  return HINTS[code];
}

/**
 * Parses a line as a JSON object that is safe to use: it has no duplicate or prototype-polluting
 * keys, no numbers beyond the safe integer range, and at most 64 levels of nesting. Throws
 * TraceSyntaxError with a code of scan.ts, TRACE_CUT for a truncated last line, or NOT_AN_OBJECT.
 */
export function parseLine(line: Line, file: string): JsonObject {
  const { number, text, isTerminated } = line;
  const isMultilineJson = number === 1 && /^\s*[{[]\s*$/.test(text);
  scanJson(text, (code, offset, expected, end) => {
    const isTruncated = code === 'INVALID_JSON' && offset === text.length && !isTerminated;
    const details: ErrorDetails = {
      expected,
      got: offset === text.length ? 'the end of the line' : showText(text.slice(offset, end)),
      hint: isMultilineJson
        ? MULTILINE_JSON_HINT
        : isTruncated
          ? TRUNCATED_FILE_HINT
          : hintFor(line, code),
    };
    return traceError(
      isTruncated ? 'TRACE_CUT' : code,
      { file, line: number, column: offset + 1 },
      details,
    );
  });
  const data: unknown = JSON.parse(text);
  if (typeof data === 'object' && data !== null && !Array.isArray(data)) return data as JsonObject;
  throw traceError(
    'NOT_AN_OBJECT',
    { file, line: number },
    {
      expected: 'a JSON object',
      got: showJson(data),
      hint: 'write each event as an object on a line of its own; text that is not JSON does not belong into a trace',
    },
  );
}

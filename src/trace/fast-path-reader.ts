/**
 * Reads an event whose line has the layout of an earlier, valid line (line-layouts.ts), by copying
 * that line's event and replacing its values. Any other line is left to parse.ts and validate.ts,
 * with which fast-path-reader.test.ts compares the results.
 */

import { parseWideJson } from '../base/exact-json.js';
import {
  type Layout,
  bytesOfByteText,
  byteTextOf,
  LineLayouts,
  linePattern,
  objectPattern,
  valuePattern,
} from './line-layouts.js';
import { type RawMember, splitObjectAt } from './parse/members.js';
import { parseLine } from './parse/parse.js';
import { fieldNameOf, isGoName } from './wire/field-names.js';
import { cacheCanonicalJson } from './wire/values.js';
import type { TraceEvent } from './wire/wire.js';
import { isZeroValue } from './wire/zero-values.js';

type Fields = Record<string, unknown>;

/** A field whose value differs between the lines of a layout. */
interface Variable {
  readonly name: string;
  readonly pattern: string;
  /** Returns undefined unless the value is known to be valid. */
  readonly read: (rawValue: string) => unknown;
}

interface EventLayout extends Layout {
  readonly event: Readonly<Fields>;
  readonly variables: readonly Variable[];
}

const INDEX_FIELDS = new Set(['slot', 'i', 'upto', 'from', 'floor', 'incarnation']);
const VALUE_FIELDS = new Set(['value', 'result', 'expected']);

const INDEX = String.raw`[1-9]\d{0,8}`;
const PLAIN_STRING = String.raw`"[ !#-[\]-~]{1,128}"`;
const PLAIN_STRINGS = String.raw`\[${PLAIN_STRING}(?:, ?${PLAIN_STRING})*\]`;
const PLAIN_SCALAR = String.raw`${PLAIN_STRING}|(?:0|[1-9]\d{0,14})(?:\.\d+)?`;
const LOCATION = String.raw`"(?:[ !#-[\]-~\x80-\xff]|\\\\){1,256}"`;
const WIDE_INTEGER = String.raw`[1-9]\d{15,19}`;

/** Returns the forms of a field's value that are valid in every event that may have the field. */
function validFormsOf(name: string): Omit<Variable, 'name'>[] {
  if (INDEX_FIELDS.has(name)) return [{ pattern: INDEX, read: Number }];
  if (name === 'op') return [{ pattern: PLAIN_STRING, read: JSON.parse }];
  // Every event of a mapped log file has another `loc`.
  if (name === 'loc') return [{ pattern: LOCATION, read: parseValue }];
  if (name === 'ops') return [{ pattern: PLAIN_STRINGS, read: JSON.parse }];
  if (!name.startsWith('x-')) return [];
  return [
    { pattern: PLAIN_SCALAR, read: JSON.parse },
    { pattern: WIDE_INTEGER, read: parseWideJson },
  ];
}

/** Returns true if the validity of one of the event's values may depend on another. */
function hasDependentValues(event: TraceEvent): boolean {
  if (event.kind === 'promise') return event.upto !== undefined || (event.votes ?? []).length > 0;
  return ['configure', 'snapshot', 'restart', 'state'].includes(event.kind);
}

/** A null or a zero can mean that its field is absent, so it is a fixed part of a layout. */
const mayBeAbsent = (rawValue: string): boolean => isZeroValue(JSON.parse(rawValue));

const MAX_CACHED_BYTES = 2 ** 16;

/** Maps the byte text of recent values to their parsed form. */
class ValueCache {
  private values = new Map<string, unknown>();
  private byteCount = 0;
  private lastRawValue = '';
  private lastValue: unknown;

  get(rawValue: string): unknown {
    // Consecutive lines often have the same value, and comparing is faster than hashing.
    if (rawValue !== this.lastRawValue) {
      this.lastRawValue = rawValue;
      this.lastValue = this.values.get(rawValue);
    }
    return this.lastValue;
  }

  set(rawValue: string, value: unknown): void {
    if (this.byteCount > MAX_CACHED_BYTES) {
      this.values = new Map();
      this.byteCount = 0;
    }
    this.lastRawValue = rawValue;
    this.lastValue = value;
    this.byteCount += rawValue.length;
    // Concatenation makes a copy. The substring itself would keep many lines in memory.
    this.values.set(` ${rawValue}`.slice(1), value);
  }
}

const decoder = new TextDecoder('utf-8', { fatal: true });

/** Returns undefined for an invalid value. */
function parseValue(rawValue: string): unknown {
  try {
    const json = /[\x80-\xff]/.test(rawValue)
      ? decoder.decode(bytesOfByteText(rawValue))
      : rawValue;
    if (json.startsWith('"')) return JSON.parse(json);
    return parseLine({ number: 0, text: `{"value":${json}}`, isTerminated: true }, '').value;
  } catch {
    return undefined;
  }
}

/** Reads the lines of one trace. Its events share their values, which must not be changed. */
export class FastPathReader {
  private readonly layouts = new LineLayouts<EventLayout>();
  private readonly userValues = new ValueCache();
  /** The values that have passed validation, such as nodes and ballots, by field. */
  private readonly validatedValues = new Map<string, ValueCache>();
  private line = 0;
  /** The value for which `line` was left to the full parser. */
  private newValue: { name: string; rawValue: string; cache: ValueCache } | undefined;

  get nextLineStart(): number {
    return this.layouts.nextLineStart;
  }

  /** Returns the event on the line at `start`, or null if the line needs the full parser. */
  read(bytes: Uint8Array, start: number, line: number): TraceEvent | null {
    this.line = line;
    this.newValue = undefined;
    return this.layouts.read(bytes, start, buildEvent);
  }

  /** Learns from a line that the full parser has accepted. */
  learn(text: string, line: number, event: TraceEvent): void {
    if (hasDependentValues(event)) return;
    const fields = event as unknown as Fields;
    const { newValue } = this;
    if (line === this.line && newValue !== undefined && !mayBeAbsent(newValue.rawValue))
      newValue.cache.set(newValue.rawValue, fields[newValue.name]);
    else this.layouts.recordMiss(() => this.layoutOf(byteTextOf(text), fields));
  }

  private layoutOf(text: string, event: Fields): EventLayout | null {
    const variables: Variable[] = [];
    const source = objectPattern(splitObjectAt(text, text.indexOf('{'))!.members, (member) => {
      const name = fieldNameOf(member.name);
      if (name === 'kind' || !(name in event) || mayBeAbsent(member.rawValue))
        return RegExp.escape(member.rawValue);
      const variable = this.variableOf(member, event.kind as string);
      variables.push(variable);
      return `(${variable.pattern})`;
    });
    const pattern = linePattern(source);
    return { pattern, variables, event: { ...event } };
  }

  private variableOf({ name: key, rawValue }: RawMember, kind: string): Variable {
    const name = internedName(fieldNameOf(key));
    const form = validFormsOf(name).find(({ pattern }) =>
      new RegExp(`^(?:${pattern})$`).test(rawValue),
    );
    if (form !== undefined) return { name, pattern: form.pattern, read: form.read };
    const read =
      VALUE_FIELDS.has(name) || name.startsWith('x-')
        ? this.userValueReader(key)
        : this.validatedValueReader(name, kind);
    return { name, pattern: valuePattern(rawValue), read };
  }

  private userValueReader(key: string): Variable['read'] {
    return (rawValue) => {
      let value = this.userValues.get(rawValue);
      if (value !== undefined) return value;
      value = parseValue(rawValue);
      if (isZeroValue(value)) return value === null || isGoName(key) ? undefined : value;
      cacheCanonicalJson(value);
      this.userValues.set(rawValue, value);
      return value;
    };
  }

  private validatedValueReader(name: string, kind: string): Variable['read'] {
    // Ballots may change often, and one that is valid in one kind of event is valid in all.
    const scope = name === 'ballot' ? name : `${kind} ${name}`;
    const cache = this.validatedValues.get(scope) ?? new ValueCache();
    this.validatedValues.set(scope, cache);
    return (rawValue) => {
      const value = cache.get(rawValue);
      if (value === undefined) this.newValue = { name, rawValue, cache };
      return value;
    };
  }
}

/** The engine finds a property fastest by the very string that is its key. */
const internedName = (name: string): string => Object.keys({ [name]: 0 })[0]!;

function buildEvent(layout: EventLayout, match: RegExpExecArray): TraceEvent | null {
  const event = { ...layout.event };
  let group = 1;
  for (const { name, read } of layout.variables) {
    const value = read(match[group++]!);
    if (value === undefined) return null;
    event[name] = value;
  }
  return event as unknown as TraceEvent;
}

/** Tells a logger's fields from those of a trace line. */

import type { RawMember } from '../parse/members.js';
import { findClosestWord } from '../parse/spelling.js';
import { fieldNameOf } from '../wire/field-names.js';
import { EVENT_FIELDS, HEADER_FIELDS } from '../wire/fields.js';

/** Names that mark a logger's record even if it has neither a time nor a level. */
const LOGGER_FIELDS = new Set([
  'level',
  'lvl',
  'severity',
  'levelname',
  'levelno',
  'level_value',
  'time',
  'timestamp',
  'ts',
  't',
  '@timestamp',
  '@t',
  'datetime',
  'asctime',
  'msg',
  'message',
  'event',
  'log',
  'hostname',
  'host',
  'pid',
  'name',
  'v',
  'caller',
  'logger',
  'logger_name',
  'loggerName',
  'thread',
  'thread_name',
  'threadName',
  'stacktrace',
  '@version',
  'stream',
  'MESSAGE',
  'PRIORITY',
  '_PID',
  '_HOSTNAME',
  '__REALTIME_TIMESTAMP',
]);

const LEVEL = /^"(?:trace|debug|verbose|info|information|notice|warn|warning|error|fatal)"$/i;
/** A time of day, or a Unix time in any unit from seconds to nanoseconds. */
const TIME = /^"[^"{]{0,20}\d\d:\d\d:\d\d|^[12]\d{9}(?:\d{3}){0,3}(?:\.\d+)?$/;
const TRACE_FIELDS = new Set([...HEADER_FIELDS, ...[...EVENT_FIELDS.values()].flat()]);

/**
 * Whatever a logger calls them, it adds a time or a level. An object without such a field is passed
 * to the trace reader unchanged, so that its mistakes are reported.
 */
export const isLoggerField = ({ name, rawValue }: RawMember): boolean =>
  LOGGER_FIELDS.has(name) ||
  (!TRACE_FIELDS.has(fieldNameOf(name)) &&
    !name.startsWith('x-') &&
    (LEVEL.test(rawValue) || TIME.test(rawValue)));

/** `key` is the name as written, if that differs. */
type Member = RawMember & { readonly key?: string };

/** Renames `Ballot` to `ballot`. If a record has both, the former is the logger's. */
export function withFieldNames(
  members: readonly RawMember[],
  fields: ReadonlySet<string>,
): readonly Member[] {
  if (members.every(({ name }) => fieldNameOf(name) === name)) return members;
  const keys = new Set(members.map(({ name }) => name));
  return members.map((member) => {
    const name = fieldNameOf(member.name);
    return fields.has(name) && !keys.has(name) ? { ...member, name, key: member.name } : member;
  });
}

export const serializeMembers = (members: readonly Member[]): string =>
  `{${members.map(({ name, key = name, rawValue }) => `${JSON.stringify(key)}:${rawValue}`).join(',')}}`;

/** A logger's context may repeat a field. One with two different values remains, as an error. */
export const withoutRepeats = (members: readonly RawMember[]): RawMember[] => [
  ...new Map(members.map((member) => [`${member.name}:${member.rawValue}`, member])).values(),
];

/** Restores the strings that a text logger printed without quotes, such as the version 1.0. */
export const withStrings = (members: readonly RawMember[], names: readonly string[]): RawMember[] =>
  members.map((member) =>
    names.includes(member.name) && /^\d/.test(member.rawValue)
      ? { ...member, rawValue: JSON.stringify(member.rawValue) }
      : member,
  );

/**
 * Returns an object's members without those that the logger or the application added. A likely
 * misspelling of an absent optional field is kept, so that the trace reader reports it.
 */
export function keepTraceMembers(
  members: readonly RawMember[],
  isTraceField: (name: string) => boolean,
  optionalFields: readonly string[],
): RawMember[] {
  const absentFields = optionalFields.filter(
    (field) => !members.some(({ name }) => name === field),
  );
  return withoutRepeats(
    members.filter(
      (member) =>
        isTraceField(member.name) ||
        (!LOGGER_FIELDS.has(member.name) &&
          findClosestWord(member.name, absentFields, 1) !== undefined),
    ),
  );
}

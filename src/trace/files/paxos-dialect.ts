/** Recognizes the headers and events of spec/trace-format.md among the records of a log file. */

import { textAsJson, withoutGuess } from '../log-lines/text-fields.js';
import { type RawMember, decodeJsonString } from '../parse/members.js';
import { findClosestWord } from '../parse/spelling.js';
import { EVENT_FIELDS, HEADER_FIELDS, REQUIRED_FIELDS } from '../wire/fields.js';
import { isExtensionKind, resemblesEventKind } from '../wire/kinds.js';
import { TRACE_FORMAT } from '../wire/validate.js';
import { predatesCommands } from '../wire/versions.js';
import type { LogRecord, TraceDialect } from './dialect.js';
import {
  isLoggerField,
  keepTraceMembers,
  serializeMembers,
  withFieldNames,
  withStrings,
} from './logger-fields.js';

const ALL_EVENT_FIELDS = new Set([...EVENT_FIELDS.values()].flat());
/**
 * Trace field names that applications also use for their own data. Such a field is kept only if the
 * trace format defines it for the event's kind.
 */
const AMBIGUOUS_FIELDS = new Set([
  'op',
  'ops',
  'result',
  'count',
  'from',
  'of',
  'outgoing',
  'pending',
  'installed',
]);
const PAXOS_FIELDS = ['ballot', 'votes', 'promised', 'slot', 'upto', 'quorum', 'value'];
/**
 * The trace fields that cannot affect a verdict. An unknown field with a name similar to one of
 * these is assumed to be unrelated, and is not reported as a misspelling.
 */
const ANNOTATION_FIELDS = ['id', 'title', 'note', 'loc', 'i', 'op', 'result'];

const ALL_FIELDS = new Set([...HEADER_FIELDS, ...ALL_EVENT_FIELDS]);
const KIND_PATTERN = [...EVENT_FIELDS.keys()].map((kind) => `.${kind.slice(1)}`).join('|');
const STRING_FIELDS = ['version', 'id', 'title', 'note', 'loc', 'at', 'op'];

export class PaxosDialect implements TraceDialect {
  readonly fragment = new RegExp(
    [
      String.raw`"(?:at|At|[bB]allot|votes|promised)\\*"\s*:`,
      String.raw`"[kK]ind\\*"\s*:\s*\\*"[a-z]`,
      String.raw`"format\\*"\s*:\s*\\*"${TRACE_FORMAT}`,
      String.raw`'at': '(?![\d-]+[T :])`,
      // The notations of Go, Rust, Java and Python for a structure, which cannot be read.
      String.raw`[{[(] ?(?=\w{1,20}[:=])(?=[^\]})]{0,200}\b[aA]t[:=]).{0,200}\b[kK]ind[:=] ?\W{0,2}(?:${KIND_PATTERN})\b`,
    ].join('|'),
  );
  readonly pairName = /\b(?:kind|format)=/i;
  headerCount = 0;
  private nodes: ReadonlySet<string> = new Set();
  private version = '';
  /**
   * True if the header had a line to itself, without a logger's prefix or fields. Events are then
   * expected in the same form.
   */
  expectsUnwrappedEvents = false;

  get hasStarted(): boolean {
    return this.headerCount > 0;
  }

  read(record: LogRecord): string | undefined {
    const { json, isWholeLine } = record;
    const named = withFieldNames(record.members, ALL_FIELDS);
    const members =
      json === undefined
        ? withStrings(withoutGuess(named, 'value', ALL_FIELDS), STRING_FIELDS).map(withTextValues)
        : named;
    const fields = new Map(members.map(({ name, rawValue }) => [name, rawValue]));
    const format = decodeJsonString(fields.get('format'));
    const isVerbatim =
      json !== undefined && !members.some(isLoggerField) && (isWholeLine || members.every(isOurs));
    if (format !== undefined && findClosestWord(format, [TRACE_FORMAT]) !== undefined) {
      if (json === undefined && !fields.has('nodes')) return undefined;
      if (!this.hasStarted) this.expectsUnwrappedEvents = isVerbatim && isWholeLine;
      this.headerCount += 1;
      this.nodes = parseNodeIds(fields.get('nodes'));
      this.version = decodeJsonString(fields.get('version')) ?? '';
      return isVerbatim ? json : serializeMembers(headerMembers(members));
    }
    const kind = decodeJsonString(fields.get('kind'));
    const isAtNode =
      this.nodes.has(decodeJsonString(fields.get('at')) ?? '') ||
      (fields.has('at') && fields.has('ballot'));
    // Ordinary text also mentions kinds and ballots, so pairs must resemble an event more closely.
    if (json === undefined && !(isAtNode && resemblesEventKind(kind ?? ''))) return undefined;
    if (!this.isEvent(fields, members)) return undefined;
    return isVerbatim ? json : serializeMembers(eventMembers(members, this.version, kind));
  }

  /**
   * A line that names a node of the trace and has no logger fields is probably a malformed event,
   * and skipping it could leave that node's action unchecked.
   */
  readDoubtful({ members, json, isWholeLine }: LogRecord): string | undefined {
    const isMalformedEvent =
      isWholeLine &&
      this.expectsUnwrappedEvents &&
      !members.some(isLoggerField) &&
      members.some(({ rawValue }) => this.nodes.has(decodeJsonString(rawValue) ?? ''));
    return isMalformedEvent ? json : undefined;
  }

  /**
   * Returns true if the object looks like an event, even an invalid one, which the reader then
   * reports.
   */
  private isEvent(fields: ReadonlyMap<string, string>, members: readonly RawMember[]): boolean {
    const [at, kind] = [decodeJsonString(fields.get('at')), decodeJsonString(fields.get('kind'))];
    const isTraceNode = at !== undefined && this.nodes.has(at);
    const hasPaxosField = PAXOS_FIELDS.some((name) => fields.has(name));
    if (kind !== undefined)
      return (
        isTraceNode ||
        ((resemblesEventKind(kind) || isExtensionKind(kind)) && (at !== undefined || hasPaxosField))
      );
    return (
      isTraceNode &&
      (members.some(({ name }) => findClosestWord(name, ['kind'], 1) !== undefined) ||
        (hasPaxosField && !members.some(isLoggerField)))
    );
  }
}

const isOurs = ({ name }: RawMember): boolean => ALL_FIELDS.has(name) || name.startsWith('x-');

const NESTED_STRING_VALUE = /("[vV]alue":\s*)("[^"\\]*(?:\\.[^"\\]*)*")/g;

/** Reads the value of a reported vote like the pair `value=...`, so that the two stay equal. */
const withTextValues = (member: RawMember): RawMember => ({
  ...member,
  rawValue: member.rawValue.replace(NESTED_STRING_VALUE, (_, key: string, literal: string) => {
    const json = textAsJson(decodeJsonString(literal) ?? literal);
    return key + withTextValues({ ...member, rawValue: json }).rawValue;
  }),
});

function parseNodeIds(rawJson = ''): ReadonlySet<string> {
  try {
    const nodes = JSON.parse(rawJson.replace(/"id"(?=\s*:)/gi, '"id"')) as { id: string }[];
    return new Set(nodes.map(({ id }) => id));
  } catch {
    return new Set();
  }
}

/**
 * Returns the members that belong to the header. Loggers add their own `source` field, a code
 * location, which is dropped.
 */
function headerMembers(members: readonly RawMember[]): RawMember[] {
  const isCodeLocation = ({ name, rawValue }: RawMember): boolean =>
    name === 'source' && !/"implementation"/i.test(rawValue);
  // A logger may have a field `exception` too, so only a list counts as a misspelling.
  const misspelledList = members.find(
    ({ name, rawValue }) =>
      /^\[\s*["\]]/.test(rawValue) && findClosestWord(name, ['exceptions']) !== undefined,
  );
  const isHeaderField = (name: string): boolean =>
    HEADER_FIELDS.includes(name) || name === misspelledList?.name;
  return keepTraceMembers(members, isHeaderField, ['linearized', 'events', 'noop']).filter(
    (member) => !isCodeLocation(member),
  );
}

function eventMembers(members: readonly RawMember[], version: string, kind = ''): RawMember[] {
  // Before version 1.4, `ops` belonged to the application, unless it is a list of strings.
  const hasRequests =
    !predatesCommands(version) ||
    members.some(({ name, rawValue }) => name === 'ops' && /^\[\s*["\]]/.test(rawValue));
  const fields = (EVENT_FIELDS.get(kind) ?? [...ALL_EVENT_FIELDS]).filter(
    (name) => hasRequests || name !== 'ops',
  );
  const requiredFields = REQUIRED_FIELDS.get(kind) ?? [];
  return keepTraceMembers(
    members,
    (name) => fields.includes(name) || (ALL_EVENT_FIELDS.has(name) && !AMBIGUOUS_FIELDS.has(name)),
    fields.filter((name) => !requiredFields.includes(name) && !ANNOTATION_FIELDS.includes(name)),
  );
}

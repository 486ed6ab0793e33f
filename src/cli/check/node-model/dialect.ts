/**
 * Recognizes the lines of a model trace among the records of a log file. Loggers and programs also
 * use names such as `message`, `to` and `state`, so the values and the model decide.
 */

import schema from '../../../../spec/schema/model-trace.schema.json' with { type: 'json' };
import type { LogRecord, TraceDialect } from '../../../trace/files/dialect.js';
import {
  isLoggerField,
  keepTraceMembers,
  serializeMembers,
  withStrings,
  withoutRepeats,
} from '../../../trace/files/logger-fields.js';
import { isJson, withoutGuess } from '../../../trace/log-lines/text-fields.js';
import { type RawMember, decodeJsonString } from '../../../trace/parse/members.js';
import { findClosestWord } from '../../../trace/parse/spelling.js';
import { MODEL_TRACE_FORMAT } from '../../../trace/parse/unrecognised.js';
import { fieldNameOf } from '../../../trace/wire/field-names.js';
import { TRACE_FORMAT } from '../../../trace/wire/validate.js';
import type { ConvertEvent } from './convert-event.js';

export interface ModelVocabulary {
  readonly nodeNames: readonly string[];
  readonly stepNames: readonly string[];
  /** True if some node starts with a string or null as its state. */
  readonly mayHaveTextState: boolean;
  /** With this, the events may use any names, and it decides which of them count. */
  readonly convertEvent?: ConvertEvent | undefined;
}

const HEADER_FIELDS = Object.keys(schema.$defs.header.properties);
const DECLARATIONS = ['lateStart', 'complete', 'unloggedRestarts', 'loggedSteps'];
const EVENT_FIELDS = Object.keys(schema.$defs.event.properties);
const KIND_FIELDS = schema.$defs.event.oneOf.flatMap(({ required }) => required);
const FIELDS = new Set([...HEADER_FIELDS, ...EVENT_FIELDS]);
const STRING_FIELDS = ['version', 'id', 'node', 'from', 'to', 'step'];

type Members = readonly RawMember[];

const isStructured = ({ rawValue }: RawMember): boolean => /^[{[]/.test(rawValue);
const isText = ({ rawValue }: RawMember): boolean => rawValue.startsWith('"');
const isPeer = ({ name }: RawMember): boolean => name === 'from' || name === 'to';
const isKind = ({ name }: RawMember): boolean => KIND_FIELDS.includes(name);
const isMessage = ({ name }: RawMember): boolean => name === 'message';
const mayBeLabel = ({ name }: RawMember): boolean => /^(?:msg|message|event|@mt)$/.test(name);
const isNear = (word: string | undefined, words: readonly string[]): boolean =>
  word !== undefined && findClosestWord(word, words) !== undefined;

/** True if the record comes from a logger, which also writes other things than events. */
const isLogged = ({ members, isWholeLine }: LogRecord): boolean =>
  !isWholeLine || members.some((member) => isLoggerField(member) && !isMessage(member));

/** The text of the logging call, which the events of a program usually share. */
const labelOf = ({ members }: LogRecord): string | undefined =>
  members.find((member) => mayBeLabel(member) && isText(member))?.rawValue;

export class ModelDialect implements TraceDialect {
  readonly fragment = new RegExp(
    [
      String.raw`\{\s*\\*"`,
      String.raw`["'](?:node|from|to|message|restart|state|step)\\*["']\s*:`,
      // The end of an object, of which only nested ones are complete.
      String.raw`^[^{]*(?:":\s*|")\}+$`,
      // The notations of Go, Rust and Java, which cannot be read.
      String.raw`[{[(](?=[^\]})]{0,200}\bmessage[:=])(?=.{0,500}\b(?:from|to)[:=]) ?(?:node|from|to|message)[:=]`,
    ].join('|'),
    'i',
  );
  readonly pairName = /\b(?:format|from|to|restart|state|step|message)=/i;
  hasStarted = false;
  /** Set once a record resembled an event, but was logged unlike the example. */
  hasAmbiguousRecord = false;
  /** The first send or receive with a structured message shows how the program logs events. */
  example: LogRecord | undefined;

  constructor(private readonly vocabulary: ModelVocabulary) {}

  read(record: LogRecord): string | undefined {
    const members = fieldsOf(record);
    const format = decodeJsonString(members.find(({ name }) => name === 'format')?.rawValue);
    if (isNear(format, [MODEL_TRACE_FORMAT, TRACE_FORMAT])) {
      this.hasStarted = true;
      return serializeMembers(
        isLogged(record)
          ? keepTraceMembers(members, (name) => HEADER_FIELDS.includes(name), DECLARATIONS)
          : members,
      );
    }
    const hasPayload = members.some(
      (member) => isMessage(member) && !isText(member) && !/^(?:null|<)/.test(member.rawValue),
    );
    if (hasPayload && members.some(isPeer)) this.example ??= record;
    else {
      const isClearEvent = isLogged(record) ? isStateEvent(record, members) : members.some(isKind);
      if (!isClearEvent) return undefined;
    }
    return this.toEventLine(record, members);
  }

  readDoubtful(record: LogRecord): string | undefined {
    const members = fieldsOf(record);
    return this.isEvent(record, members) ? this.toEventLine(record, members) : undefined;
  }

  /**
   * Returns true if a record that `read` refused is still meant as an event. It may be an invalid
   * one, which must be reported instead of skipped.
   */
  private isEvent(record: LogRecord, members: Members): boolean {
    const namesNode = members.some((member) => this.namesNode(member));
    // Not from a logger: {"node":"a1","restrat":true}
    if (!isLogged(record))
      return namesNode || members.some((member) => isKind(member) || isMessage(member));
    const { example } = this;
    const isOutsideEvents = this.isOutsideEvents(record);
    const isRemark = (member: RawMember): boolean =>
      isOutsideEvents && member.name === 'state' && !isStructured(member);
    // A step, state or restart: {"level":"info","node":"a1","restart":true}
    if (members.some((member) => this.isLocalEvent(member) && !isRemark(member))) return true;
    const payload = members.find(
      (member) => isStructured(member) && isNear(member.name, ['message', 'msg']),
    )?.rawValue;
    const isCut = payload !== undefined && /\{["']/.test(payload) && !isJson(payload);
    const isMisnamed = payload !== undefined && namesNode && isJson(payload);
    // A message that is cut off or misnamed: {"level":"info","to":"a1","mesage":{"ballot":1}}
    if (isCut || isMisnamed) return true;
    // No field that makes an event: {"level":"info","node":"a1","msg":"listening"}
    if (!members.some(isKind)) return false;
    const label = example && labelOf(example);
    // The label of the example, here "trace": {"level":"info","msg":"trace","to":"a1"}
    if (label !== undefined && label === labelOf(record)) return true;
    const hasNoText =
      (labelOf(record) === undefined || members.every(({ name }) => FIELDS.has(name))) &&
      members.every((member) => FIELDS.has(member.name) || isLoggerField(member));
    const standsAlone = record.isWholeLine || (namesNode && record.json !== undefined);
    // No text, whereas an ordinary record says what it is about: {"level":"info","to":"a1"}
    if (hasNoText && standsAlone) return true;
    // A text in `message` is the logger's if events are nested in its records, or have a label too.
    const lacksExamplesLabel =
      example !== undefined &&
      example.members.filter(mayBeLabel).length > record.members.filter(mayBeLabel).length;
    const isLoggerText = isOutsideEvents || lacksExamplesLabel;
    // A text that is sent to or from a node: INFO node=p1 to=a1 message=ping
    return (
      !isLoggerText &&
      members.some(isMessage) &&
      members.some((member) => isPeer(member) && this.namesNode(member))
    );
  }

  /** True for a logger's own fields, in a file whose events are JSON objects within its records. */
  private isOutsideEvents({ isWholeLine, json }: LogRecord): boolean {
    const { example } = this;
    if (example?.json === undefined) return false;
    const isEnclosingObject = isWholeLine && !example.isWholeLine;
    return json === undefined || isEnclosingObject;
  }

  private namesNode(member: RawMember): boolean {
    const { name, rawValue } = member;
    if (this.vocabulary.convertEvent !== undefined && (isPeer(member) || name === 'node'))
      return true;
    const strings = rawValue.startsWith('[') ? (rawValue.match(/"[^"]*"/g) ?? []) : [rawValue];
    return strings.some((json) =>
      this.vocabulary.nodeNames.includes(decodeJsonString(json) ?? json),
    );
  }

  private isLocalEvent(member: RawMember): boolean {
    const { name, rawValue } = member;
    if (name === 'step')
      return (
        this.vocabulary.convertEvent !== undefined ||
        isNear(decodeJsonString(rawValue), this.vocabulary.stepNames)
      );
    if (name === 'state') return !isText(member) || this.vocabulary.mayHaveTextState;
    return name === 'restart' && /^"?(?:true|1)"?$/i.test(rawValue);
  }

  private toEventLine(record: LogRecord, members: Members): string {
    this.hasStarted = true;
    if (!isLogged(record)) return serializeMembers(members);
    this.hasAmbiguousRecord ||= this.isOutsideEvents(record);
    const isMeant = (member: RawMember): boolean => isPeer(member) || this.isLocalEvent(member);
    // A logger's context may add a field such as `"state":"leader"` to every event.
    const hasMeantKind = members.some(isMeant);
    const fields = members.filter((member) =>
      isKind(member) ? isMeant(member) || !hasMeantKind : EVENT_FIELDS.includes(member.name),
    );
    const others = members.filter(
      ({ name, rawValue }) => !EVENT_FIELDS.includes(name) && name !== 'format' && isJson(rawValue),
    );
    const othersByName = new Map(others.map((member) => [member.name, member]));
    return serializeMembers([...withoutRepeats(fields), ...othersByName.values()]);
  }
}

const mayHoldEvent = ({ rawValue }: RawMember): boolean =>
  /"(?:format|from|to|restart|state|step)\\*"\s*:/i.test(rawValue);

/** The messages in a state are not nested events, but a state beside a nested event is only context. */
function isStateEvent({ json }: LogRecord, members: Members): boolean {
  const state = members.find((member) => member.name === 'state' && isStructured(member));
  if (state === undefined) return false;
  return json === undefined
    ? mayHoldEvent(state)
    : !members.some((member) => member !== state && mayHoldEvent(member));
}

/** Returns a record's members under the format's names, without unset fields and a logger's message. */
function fieldsOf(record: LogRecord): Members {
  const keys = new Set(record.members.map(({ name }) => name));
  let members = record.members
    .map((member) => {
      const name = fieldNameOf(member.name);
      const isFreeFieldName = FIELDS.has(name) && !keys.has(name);
      return name === 'message' || isFreeFieldName ? { ...member, name } : member;
    })
    .filter((member) => !isUnset(member));
  if (record.json === undefined)
    members = withStrings(withoutGuess(members, 'message', FIELDS), STRING_FIELDS);
  if (members.some(isKind)) members = members.map((member) => withDecodedData(member, record));
  if (members.some((member) => isMessage(member) && !isText(member)))
    members = members.filter((member) => !(isMessage(member) && isText(member)));
  // A null state is a value unless the record is another kind of event.
  const hasOtherKind = members.some((member) =>
    isMessage(member) ? isStructured(member) : isKind(member) && member.name !== 'state',
  );
  return members.filter(
    ({ name, rawValue }) => !(hasOtherKind && name === 'state' && rawValue === 'null'),
  );
}

/** An unset field of a class is null, and that of a Go struct is empty or false. */
function isUnset({ name, rawValue }: RawMember): boolean {
  if (!FIELDS.has(name) || name === 'message' || name === 'state') return false;
  return (
    rawValue === 'null' || rawValue === (name === 'restart' || name === 'queued' ? 'false' : '""')
  );
}

/** Some loggers turn every structure into a string: as JSON, or as a text that the reader rejects. */
function withDecodedData(member: RawMember, { isWholeLine }: LogRecord): RawMember {
  const text = ['message', 'state', 'to'].includes(member.name)
    ? decodeJsonString(member.rawValue)
    : undefined;
  if (text === undefined) return member;
  const opensStructure = !isWholeLine && /^(?:\[[[{"]|(?:\w+ )?\{)/.test(text);
  const isStructure = opensStructure || text.endsWith('[object Object]');
  return isStructure ? { ...member, rawValue: text } : member;
}

/** Finds the line of a trace in the line of a log that has it in it: with fields of the logger beside ours, within one of them, as text within text, after a prefix. */
import { FORMAT } from '../wire/validate.js';
import { EVENT_FIELDS, HEADER_FIELDS, REQUIRED_FIELDS } from '../wire/fields.js';
import { isExtension, isLikeKind } from '../wire/kinds.js';
import type { Member } from '../parse/members.js';
import { membersAt, stringEnd, textOf } from '../parse/members.js';
import { nearest } from '../parse/nearest.js';

/** What loggers add to every line. An object without any of these is nobody's but ours, and is left as it is, mistakes included. */
const OF_LOGGERS = new Set([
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

export const isOfLogger = ({ name }: Member): boolean => OF_LOGGERS.has(name);

const ALL_FIELDS = new Set([...EVENT_FIELDS.values()].flat());
/** Words of ours that are other people's, too. Where the kind of event has no such field, it is not ours. */
const COMMON_WORDS = new Set(['op', 'count', 'from', 'of']);
const TELLING = ['ballot', 'votes', 'promised', 'slot', 'upto', 'quorum', 'value'];
/** Fields that change no verdict: a word that is nearly one of them is more likely another. */
const REMARKS = ['id', 'title', 'note', 'loc', 'i', 'op'];

/** Within each other: an event in a message in a field of what collects logs. */
const MAX_DEPTH = 6;
/** Braces that begin no object are tried so often: each may take as long as the line. */
const MAX_TRIES = 8;

/** What is left of one of our lines, where there is no whole object. */
const TORN = new RegExp(
  `"(?:at|ballot|votes|promised)\\\\*"\\s*:|"kind\\\\*"\\s*:\\s*\\\\*"[a-z]|"format\\\\*"\\s*:\\s*\\\\*"${FORMAT}`,
);

/** What a disk has lost comes back as zeros: nobody knows what was there. A single one is the end of somebody's string. */
const LOST = '\0'.repeat(4);

/** The end of an object without its beginning. */
const TAIL = /^[^{]*["\]\d]\}$/;

export class OwnLines {
  /** Whether a header was among the lines. */
  hasHeader = false;
  private nodes: ReadonlySet<string> = new Set();
  /** The header was a line by itself, so events are, too. */
  private isPlain = false;

  /** Takes a header that was read elsewhere. `isPlain`: events are expected on lines of their own. */
  continueAfter(header: string, isPlain: boolean): void {
    this.of(header);
    this.isPlain &&= isPlain;
  }

  /** As a trace has it; null if the line is none of ours. What looks like ours and cannot be understood is given as it is, for a reader to refuse. */
  of(line: string): string | null {
    const hadHeader = this.hasHeader;
    const found = line.includes(LOST) || TAIL.test(line) ? [line] : this.inText(line, 0);
    if (!hadHeader && this.hasHeader) this.isPlain = found[0] === line;
    if (found.length === 0 && this.isPlain && line.startsWith('{') && this.isInOtherWords(line))
      return line;
    // Two of them are no line of a trace: the reader says so, and why if they are lines to another system.
    return found.length === 0
      ? null
      : [...new Set(found)].join(/\r[^\r]/.test(line) ? '\r' : ' ').replace(/\n/g, ' ');
  }

  private inText(text: string, depth: number): string[] {
    const found: string[] = [];
    let rest = '';
    let at = 0;
    for (
      let tries = 0, start = text.indexOf('{');
      start >= 0 && tries < MAX_TRIES;
      start = text.indexOf('{', at)
    ) {
      const quoted =
        text[start - 1] === '"' && text[start + 1] === '\\' ? stringEnd(text, start - 1) : -1;
      const object = quoted < 0 ? membersAt(text, start) : null;
      const end = object?.end ?? quoted;
      rest += text.slice(at, end < 0 ? start + 1 : start);
      at = end < 0 ? start + 1 : end;
      if (object !== null)
        found.push(...this.inObject(text.slice(start, end), object.members, depth));
      else if (quoted >= 0) found.push(...this.inValue(text.slice(start - 1, end), depth));
      else tries++;
    }
    return found.length === 0 && TORN.test(rest + text.slice(at)) ? [text] : found;
  }

  private inObject(text: string, members: readonly Member[], depth: number): string[] {
    const fields = new Map(members.map(({ name, raw }) => [name, raw]));
    const format = textOf(fields.get('format'));
    if (format !== undefined && nearest(format, [FORMAT]) !== undefined) {
      this.hasHeader = true;
      this.nodes = nodesIn(fields.get('nodes'));
      return [members.some(isOfLogger) ? written(headerMembers(members)) : text];
    }
    // Another document of ours, which may speak of traces.
    if (format?.startsWith('paxcheck-') === true) return [];
    if (this.isEvent(fields, members))
      return [
        members.some(isOfLogger)
          ? written(eventMembers(members, textOf(fields.get('kind'))))
          : text,
      ];
    return depth === MAX_DEPTH
      ? []
      : members.flatMap((member) => this.inValue(rawOf(member), depth));
  }

  private inValue(raw: string, depth: number): string[] {
    if (depth === MAX_DEPTH) return [];
    if (raw.startsWith('{')) return this.inObject(raw, membersAt(raw, 0)?.members ?? [], depth + 1);
    return raw.startsWith('"') && raw.includes('{')
      ? this.inText(textOf(raw) ?? '', depth + 1)
      : [];
  }

  /** Also one with a mistake in it: the reader tells of that. */
  private isEvent(fields: ReadonlyMap<string, string>, members: readonly Member[]): boolean {
    const [at, kind] = [textOf(fields.get('at')), textOf(fields.get('kind'))];
    const isOurNode = at !== undefined && this.nodes.has(at);
    const isTelling = TELLING.some((name) => fields.has(name));
    if (kind !== undefined)
      return (
        isOurNode || ((isLikeKind(kind) || isExtension(kind)) && (at !== undefined || isTelling))
      );
    return (
      isOurNode &&
      (members.some(({ name }) => nearest(name, ['kind'], 1) !== undefined) ||
        (isTelling && !members.some(isOfLogger)))
    );
  }

  /** An object that no logger wrote, and that names one of our nodes: if it were passed over, nobody would judge what that did. */
  private isInOtherWords(line: string): boolean {
    const members = membersAt(line, 0)?.members ?? [];
    return (
      !members.some(isOfLogger) && members.some(({ raw }) => this.nodes.has(textOf(raw) ?? ''))
    );
  }
}

/** journald writes a message with control characters, such as colour codes, as an array of bytes. */
const rawOf = ({ name, raw }: Member): string =>
  name === 'MESSAGE' && /^\[[\d\s,]+\]$/.test(raw)
    ? JSON.stringify(new TextDecoder().decode(Uint8Array.from(raw.slice(1, -1).split(','), Number)))
    : raw;

const written = (members: readonly Member[]): string =>
  `{${members.map(({ name, raw }) => `${JSON.stringify(name)}:${raw}`).join(',')}}`;

function nodesIn(raw = ''): ReadonlySet<string> {
  try {
    return new Set((JSON.parse(raw) as { id: string }[]).map(({ id }) => id));
  } catch {
    return new Set();
  }
}

/** Go's slog has a field `source`, too: the place in the program. */
function headerMembers(members: readonly Member[]): Member[] {
  const sources = members.filter(({ name }) => name === 'source');
  const isPlace = ({ name, raw }: Member): boolean =>
    name === 'source' && sources.length > 1 && !raw.includes('"implementation"');
  return ours(members, (name) => HEADER_FIELDS.includes(name), [
    'linearized',
    'events',
    'noop',
  ]).filter((member) => !isPlace(member));
}

function eventMembers(members: readonly Member[], kind = ''): Member[] {
  const fields = EVENT_FIELDS.get(kind) ?? [...ALL_FIELDS];
  const required = REQUIRED_FIELDS.get(kind) ?? [];
  return ours(
    members,
    (name) => fields.includes(name) || (ALL_FIELDS.has(name) && !COMMON_WORDS.has(name)),
    fields.filter((name) => !required.includes(name) && !REMARKS.includes(name)),
  );
}

/** Without those of the logger and of the program. A field that may be missing is kept if it is misspelled: nobody else would notice. */
function ours(
  members: readonly Member[],
  isOurs: (name: string) => boolean,
  optional: readonly string[],
): Member[] {
  const missing = optional.filter((field) => !members.some(({ name }) => name === field));
  return members.filter(
    (member) =>
      isOurs(member.name) ||
      (!isOfLogger(member) && nearest(member.name, missing, 1) !== undefined),
  );
}

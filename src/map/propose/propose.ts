/**
 * Drafts a map for a log file that no built-in map fits. It groups log messages by pattern, and
 * lists first the messages that use consensus vocabulary.
 */
import { stringify } from 'yaml';
import type { LogFieldRoles } from './fields.js';
import type { LogRecord } from '../records.js';

/** A group of messages that differ only in their variable parts. */
export interface MessagePattern {
  readonly pattern: string;
  readonly sample: string;
  readonly count: number;
  readonly kind: string | undefined;
}

/**
 * Patterns for the parts of a log message that vary between lines, such as numbers, most specific
 * first. Each is paired with the name by which a log map refers to it.
 */
const VARIABLE_PARTS: readonly (readonly [pattern: RegExp, name: string])[] = [
  [/^[0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{12}/, 'uuid'],
  [/^[0-9]{4}-[0-9]{2}-[0-9]{2}[T ][0-9:]{8}(?:[.,][0-9]+)?(?:Z|[+-][0-9]{2}:?[0-9]{2})?/, 'time'],
  [/^[0-9]{1,3}(?:\.[0-9]{1,3}){3}/, 'ip'],
  [/^"[^"]*"/, 'quoted'],
  [/^'[^']*'/, 'single quoted'],
  // Matches a bracketed list of numbers of any length, such as [], [3] or [3, 4].
  [/^\[(?:[0-9][^\][]*)?\]/, 'list'],
  // Matches a ballot that includes the id of its proposer, such as 3.2 or 3.n2.
  [/^[0-9]+\.(?:[0-9]+|[a-z]+[0-9]+)\b(?!\.[0-9])/, 'name'],
  [/^(?=[a-f]*[0-9])(?=[0-9]*[a-f])[0-9a-f]{6,}\b/, 'hex'],
  [/^[0-9]+/, 'int'],
];

/**
 * Keywords in log messages, and the event kind that each usually indicates. The first entry that
 * matches is used.
 */
const KINDS_BY_KEYWORD: readonly (readonly [precedingWord: RegExp, kind: string])[] = [
  [/reject|refus|nack|stale|too old|ignor/i, 'nack'],
  [/promis|pledge|grant/i, 'promise'],
  [/prepar|phase ?1|collect|new (?:ballot|term|view|epoch|round)|campaign|elect/i, 'prepare'],
  [/commit|chosen|decid|learn|\bseal|finali[sz]/i, 'decided'],
  [/accepted|accepting|voted|voting|vote for|logged|\back\b|acked/i, 'accepted'],
  [/propos|accept|phase ?2|begin for|offer/i, 'accept'],
  [/restart|recovered state|starting up/i, 'restart'],
];

const guessKind = (text: string): string | undefined =>
  KINDS_BY_KEYWORD.find(([keywordPattern]) => keywordPattern.test(text))?.[1];

/**
 * Matches the prefix of a log line: everything up to the severity level, or leading timestamps and
 * thread numbers.
 */
const LINE_PREFIX =
  /^(?:.*?\b(?:TRACE|DEBUG|INFO|WARN(?:ING)?|ERROR)\b:?\s*|(?:[[(]?[0-9a-f]*[0-9][0-9a-fTZ:.,+/-]*[\])]?\s+)+)/;

const messageOf = (text: string): string => text.replace(LINE_PREFIX, '').trim();

/** Matches the node name at the start of a message: "n1: ...", "[n1] ..." or "raft n1: ...". */
const LEADING_NODE_NAME = /^(?:[\w.-]+\s+)?(?:([A-Za-z][\w-]*):|\[([A-Za-z][\w-]*)\]:?)\s/;
function leadingNodeName(message: string): string | undefined {
  const [, beforeColon, inBrackets]: readonly (string | undefined)[] =
    LEADING_NODE_NAME.exec(message) ?? [];
  return beforeColon ?? inBrackets;
}
const MAX_NODES = 9;

/**
 * Guesses the node names in a log file that several nodes write to. Names at the start of messages
 * count as node names only if at least two of the names log the same message.
 */
export function guessNodeNames(lines: readonly string[]): string[] {
  const nodesByMessage = new Map<string, Set<string>>();
  for (const message of lines.map(messageOf)) {
    const nodeName = leadingNodeName(message);
    if (nodeName === undefined) continue;
    const normalizedMessage = message
      .replace(LEADING_NODE_NAME, '')
      .replace(/[0-9]+(?:\.\w+)?/g, '0');
    nodesByMessage.set(
      normalizedMessage,
      (nodesByMessage.get(normalizedMessage) ?? new Set()).add(nodeName),
    );
  }
  const nodeNames = [...new Set([...nodesByMessage.values()].flatMap((names) => [...names]))];
  return nodeNames.length <= MAX_NODES &&
    [...nodesByMessage.values()].some((names) => names.size > 1)
    ? nodeNames
    : [];
}

const MAX_PATTERNS = 100_000;

/** Counts messages by pattern. */
export class MessagePatternCounter {
  private readonly countsByPattern = new Map<string, { sample: string; count: number }>();

  /**
   * `nodes` are the known node names. They are treated as variable parts of a message, like
   * numbers.
   */
  constructor(private readonly nodes: readonly string[] = []) {}

  /** Adds a record. `fileNode` is the node that the log file belongs to. */
  add({ text }: LogRecord, fileNode?: string): void {
    const message = messageOf(text);
    if (message === '' || message.length > 1000) return;
    const nodeName = leadingNodeName(message);
    const pattern = toPattern(
      message,
      this.nodes,
      nodeName !== undefined && this.nodes.includes(nodeName) ? nodeName : fileNode,
    );
    const messagePattern = this.countsByPattern.get(pattern);
    if (messagePattern !== undefined) messagePattern.count++;
    else if (this.countsByPattern.size < MAX_PATTERNS)
      this.countsByPattern.set(pattern, { sample: message, count: 1 });
  }

  /** The message patterns, with likely protocol steps first and then by descending frequency. */
  get sortedPatterns(): MessagePattern[] {
    const messagePatterns = [...this.countsByPattern].map(([pattern, { sample, count }]) => ({
      pattern,
      sample,
      count,
      kind: guessKind(sample),
    }));
    return messagePatterns.sort(
      (a, b) => Number(b.kind !== undefined) - Number(a.kind !== undefined) || b.count - a.count,
    );
  }
}

/**
 * Converts a log message to a pattern. Each variable part, such as a number, becomes a capture. The
 * capture is named after the preceding word, if there is one.
 */
function toPattern(
  message: string,
  nodes: readonly string[],
  fileNode: string | undefined,
): string {
  const captureCounts = new Map<string, number>();
  let pattern = '';
  let precedingWord = '';
  for (let offset = 0; offset < message.length;) {
    const remainingText = message.slice(offset);
    const ballotWithOwner = /^[0-9]+\.([A-Za-z][\w-]*)/.exec(remainingText);
    const variablePart = /[A-Za-z0-9]/.test(message[offset - 1] ?? '')
      ? undefined
      : ballotWithOwner !== null && nodes.includes(ballotWithOwner[1]!)
        ? ([ballotWithOwner[0], 'name'] as const)
        : VARIABLE_PARTS.map(
            ([expression, name]) => [expression.exec(remainingText)?.[0], name] as const,
          ).find(([text]) => text !== undefined);
    if (variablePart?.[0] !== undefined) {
      const isSingleQuoted = variablePart[1] === 'single quoted';
      const name =
        precedingWord !== ''
          ? precedingWord.toLowerCase()
          : isSingleQuoted
            ? 'quoted'
            : variablePart[1];
      const occurrence = (captureCounts.get(name) ?? 0) + 1;
      captureCounts.set(name, occurrence);
      const capture = `${name}${occurrence === 1 ? '' : String(occurrence)}`;
      pattern += isSingleQuoted ? `'(?<${capture}>[^']*)'` : `%{${variablePart[1]}:${capture}}`;
      offset += variablePart[0].length;
      precedingWord = '';
      continue;
    }
    const node = /\w/.test(message[offset - 1] ?? '')
      ? undefined
      : nodes.find(
          (name) =>
            remainingText.startsWith(name) && !/^[\w-]/.test(remainingText.slice(name.length)),
        );
    if (node !== undefined) {
      const name = node === fileNode && !captureCounts.has('at') ? 'at' : 'by';
      const occurrence = (captureCounts.get(name) ?? 0) + 1;
      captureCounts.set(name, occurrence);
      pattern += `%{name:${name}${occurrence === 1 ? '' : String(occurrence)}}`;
      offset += node.length;
      continue;
    }
    const literal = /^[A-Za-z]+/.exec(remainingText)?.[0] ?? remainingText[0]!;
    if (/^[A-Za-z]/.test(literal)) precedingWord = literal;
    pattern += literal.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
    offset += literal.length;
  }
  return pattern;
}

const MAX_LISTED_PATTERNS = 12;

/**
 * Matches field names that commonly denote a ballot. It is tested against the last segment of a
 * dotted field name.
 */
const BALLOT_NAME = /^(?:ballot|bal|bid|pn|proposal|term|view|epoch|round|number|n|uuid)[0-9]*$/i;
const SLOT_NAME =
  /^(?:slot|index|idx|instance|iid|position|pos|opn|lsn|zxid|seq|row|entry|for|on)s?[0-9]*$/i;
const FIRST_SLOT_NAME = /^(?:from|since|first|start)_?(?:slot|index|instance)?[0-9]*$/i;
const KEY_NAME = /^(?:key|row_?key|register|resource|object)$/i;
const VALUE_NAME =
  /^(?:value|val|v|digest|hash|checksum|crc|cmd|command|content|data|payload|text|quoted)[0-9]*$/i;
const OWNER_NAME = /^(?:by|node|owner|leader|proposer|id|host|who)$/i;

const lastSegment = (name: string): string => name.slice(name.lastIndexOf('.') + 1);
const toPlaceholder = (name: string): string => `{${name}}`;

/**
 * Returns the template that builds an event's ballot from a log record's fields. The template
 * refers to the ballot number field. If the same JSON object has a proposer ID field, the template
 * appends that field.
 */
function guessBallotTemplate(
  names: readonly string[],
  isNumber: (name: string) => boolean,
): string {
  const ballotField =
    names.find((name) => BALLOT_NAME.test(lastSegment(name))) ??
    names.find((name) => BALLOT_NAME.test(name.split('.')[0]!));
  if (ballotField === undefined)
    return toPlaceholder(
      names.find(
        (name) =>
          isNumber(name) &&
          !SLOT_NAME.test(lastSegment(name)) &&
          !FIRST_SLOT_NAME.test(lastSegment(name)),
      ) ?? 'ballot',
    );
  const ownerField = names.find(
    (name) =>
      name !== ballotField &&
      ballotField.includes('.') &&
      name.startsWith(ballotField.slice(0, ballotField.lastIndexOf('.') + 1)) &&
      OWNER_NAME.test(lastSegment(name)),
  );
  return `{${ballotField}}${ownerField === undefined ? '' : `.{${ownerField}}`}`;
}

function draftEvent(
  kind: string,
  names: readonly string[],
  fieldRoles: LogFieldRoles | null,
): object {
  const at = fieldRoles?.nodeField;
  const isNumber = (name: string): boolean => fieldRoles?.isNumber(name) === true;
  const findName = (namePattern: RegExp): string | undefined =>
    names.find((name) => namePattern.test(lastSegment(name)));
  const nodeField = at === undefined ? {} : { at: toPlaceholder(at) };
  const ballot = guessBallotTemplate(names, isNumber);
  const slot =
    findName(SLOT_NAME) ??
    names.find(
      (name) =>
        isNumber(name) &&
        !ballot.includes(toPlaceholder(name)) &&
        !FIRST_SLOT_NAME.test(lastSegment(name)),
    );
  const from = findName(FIRST_SLOT_NAME);
  const value =
    findName(VALUE_NAME) ??
    names.find((name) => VALUE_NAME.test(name.split('.')[0]!))?.split('.')[0];
  const slotField = { slot: toPlaceholder(slot ?? 'slot') };
  switch (kind) {
    case 'restart':
      return { ...nodeField, kind };
    case 'nack':
      return { ...nodeField, kind, ballot, of: 'accept' };
    case 'prepare':
    case 'promise':
      return {
        ...nodeField,
        kind,
        ballot,
        ...(slot !== undefined ? slotField : from !== undefined && { from: toPlaceholder(from) }),
      };
    default:
      // A `decided` event need not have a ballot, so omit the field if no ballot was recognized.
      return {
        ...nodeField,
        kind,
        ...((kind !== 'decided' || ballot !== '{ballot}') && { ballot }),
        ...slotField,
        ...(value !== undefined && { value: toPlaceholder(value) }),
      };
  }
}

/**
 * Treats a number followed by a proposer id, as in "accepted 3.n2", as the event's ballot,
 * whichever word precedes it.
 */
function guessBallotWithProposer(
  pattern: string,
  names: readonly string[],
): { readonly ballot?: string } {
  const ballotCapture = [...pattern.matchAll(/%\{name:(\w+)\}/g)]
    .map(([, name]) => name!)
    .find((name) => !/^(?:at|by)[0-9]*$/.test(name));
  return ballotCapture === undefined || names.some((name) => BALLOT_NAME.test(lastSegment(name)))
    ? {}
    : { ballot: toPlaceholder(ballotCapture) };
}

/**
 * Drafts the map rule for one kind of log message. The rule emits one event, or one event per slot
 * if the message lists several slots.
 */
function draftRule(
  { pattern, sample, kind }: MessagePattern,
  names: readonly string[],
  fieldRoles: LogFieldRoles | null,
): {
  readonly match: string;
  readonly sample: string;
  readonly lists?: object;
  readonly events: readonly object[];
} {
  // A log line about receiving a message describes an action of the sender, so it produces no
  // event. The rule is still drafted, because the ballot that it captures may be needed for later
  // events.
  if (/\breceived?\b/i.test(sample)) return { match: pattern, sample, events: [] };
  const event = {
    ...draftEvent(kind!, names, fieldRoles),
    ...guessBallotWithProposer(pattern, names),
  };
  const list = 'slot' in event ? /^\{(\w+)\}$/.exec(String(event.slot))?.[1] : undefined;
  if (list === undefined || !pattern.includes(`%{list:${list}}`))
    return { match: pattern, sample, events: [event] };
  return {
    match: pattern,
    sample,
    lists: { [list]: '%{int:slot}' },
    events: [{ each: list, ...event, slot: '{slot}' }],
  };
}

const capturesIn = (pattern: string): string[] =>
  [...pattern.matchAll(/%\{\w+:(\w+)\}|\(\?<(\w+)>/g)].map(
    ([, name, groupName]) => (name ?? groupName)!,
  );

/**
 * Removes the slot fields from a draft event. They do not apply to a system that runs one consensus
 * instance per key.
 */
const removeSlotFields = (event: object): object =>
  Object.fromEntries(
    Object.entries(event).filter(([field]) => field !== 'slot' && field !== 'from'),
  );

/** The guessed format of a log file. */
export interface LogFormat {
  readonly fields: LogFieldRoles | null;
  readonly input: 'lines' | 'json' | 'csv';
  readonly begin?: string | undefined;
}

/** Returns a draft map in YAML. Its events are guesses that a person must review. */
export function draftMap(
  messagePatterns: readonly MessagePattern[],
  { fields: fieldRoles, input, begin }: LogFormat,
): string {
  const namesOf = ({ pattern, sample }: MessagePattern): string[] => [
    ...capturesIn(pattern),
    ...(fieldRoles?.fieldsOfMessage(sample) ?? []),
  ];
  const protocolPatterns = messagePatterns
    .filter(({ kind }) => kind !== undefined)
    .slice(0, MAX_LISTED_PATTERNS);
  const key = guessTraceKey(protocolPatterns.map(namesOf));
  const lines = protocolPatterns
    .map((messagePattern) => draftRule(messagePattern, namesOf(messagePattern), fieldRoles))
    .map((line) =>
      key === undefined ? line : { ...line, events: line.events.map(removeSlotFields) },
    );
  const map = {
    format: 'paxcheck-map',
    version: 1,
    name: 'mine',
    header: { profile: key === undefined ? 'multi' : 'synod', complete: [] },
    ...(key !== undefined && { trace: toPlaceholder(key) }),
    ...(fieldRoles !== null && { input, text: fieldRoles.messageField }),
    ...(begin !== undefined && { begin }),
    ...(fieldRoles?.nodeField === undefined &&
      !messagePatterns.some(({ pattern }) => pattern.includes(':at}')) && {
        file: '^(?<at>[A-Za-z0-9_-]+)',
      }),
    ...(/\}\.\{|%\{name:(?:ballot|bal|term|round|view|epoch)/.test(JSON.stringify(lines)) && {
      ballots: 'numbers',
    }),
    lines:
      lines.length > 0
        ? lines
        : messagePatterns
            .slice(0, MAX_LISTED_PATTERNS)
            .map(({ pattern, sample }) => ({ match: pattern, sample })),
  };
  const otherPatterns =
    lines.length > 0
      ? messagePatterns.filter(({ kind }) => kind === undefined).slice(0, MAX_LISTED_PATTERNS)
      : [];
  return formatDraft(map, protocolPatterns, otherPatterns, fieldRoles);
}

/**
 * Returns the name of the field that identifies a consensus instance, such as a key. Returns
 * undefined unless every message has that field and no message has a slot.
 */
function guessTraceKey(namesByMessage: readonly (readonly string[])[]): string | undefined {
  if (namesByMessage.flat().some((name) => SLOT_NAME.test(lastSegment(name)))) return undefined;
  return namesByMessage[0]?.find(
    (name) =>
      KEY_NAME.test(lastSegment(name)) && namesByMessage.every((names) => names.includes(name)),
  );
}

/** Serializes a draft map as YAML, with comments that tell the user how to complete it. */
function formatDraft(
  map: object,
  protocolPatterns: readonly MessagePattern[],
  otherPatterns: readonly MessagePattern[],
  fieldRoles: LogFieldRoles | null,
): string {
  const formatFields = (messagePattern: MessagePattern): string =>
    fieldRoles === null ? '' : `: ${fieldRoles.fieldsOfMessage(messagePattern.sample).join(', ')}`;
  return [
    ...(protocolPatterns.length > 0
      ? [
          '# A first guess. For each line: is it the event that it says, and ' +
            'are the names in {...} those that the line tells?',
        ]
      : [
          '# No message sounds like a step of Paxos. Keep those that are one, and say which:',
          "#   events: [{ kind: accepted, ballot: '{term}', slot: '{index}', value: '{digest}' }]",
          '# with kinds prepare, promise, accept, accepted, decided ' +
            '(spec/trace-format.md), and in {...} what the line tells.',
        ]),
    '# Then list in "complete" the kinds that the log never leaves out: what is missing is held against it only then.',
    ...(fieldRoles === null
      ? []
      : [
          '# The fields of the lines are known by their names:',
          ...protocolPatterns.map(
            (messagePattern) =>
              `#   ${messagePattern.sample.slice(0, 80)}${formatFields(messagePattern)}`,
          ),
        ]),
    stringify(map, { lineWidth: 0 }).trimEnd(),
    ...(otherPatterns.length === 0
      ? []
      : [
          '# Other messages, the most frequent first:',
          ...otherPatterns.map(
            (messagePattern) =>
              `#   ${messagePattern.count} x ` +
              messagePattern.sample.slice(0, 150).replace(/\s+/g, ' ') +
              formatFields(messagePattern),
          ),
        ]),
  ].join('\n');
}

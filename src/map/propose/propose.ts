/** A first map for a log that none fits: its messages grouped by their shape, those that sound like consensus first. */
import { stringify } from 'yaml';
import type { FieldsOfLog } from './fields.js';
import type { LogRecord } from '../records.js';

/** Messages that differ only in what varies. */
export interface Shape {
  readonly pattern: string;
  readonly sample: string;
  readonly count: number;
  readonly kind: string | undefined;
}

/** What varies in a message, the longest first; and what to call it. */
const VARIES: readonly (readonly [pattern: RegExp, name: string])[] = [
  [/^[0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{12}/, 'uuid'],
  [/^[0-9]{4}-[0-9]{2}-[0-9]{2}[T ][0-9:]{8}(?:[.,][0-9]+)?(?:Z|[+-][0-9]{2}:?[0-9]{2})?/, 'time'],
  [/^[0-9]{1,3}(?:\.[0-9]{1,3}){3}/, 'ip'],
  [/^"[^"]*"/, 'quoted'],
  [/^'[^']*'/, 'single quoted'],
  // Of any length: [], [3], [3, 4].
  [/^\[(?:[0-9][^\][]*)?\]/, 'list'],
  // A ballot and its owner: 3.2, 3.n2.
  [/^[0-9]+\.(?:[0-9]+|[a-z]+[0-9]+)\b(?!\.[0-9])/, 'name'],
  [/^(?=[a-f]*[0-9])(?=[0-9]*[a-f])[0-9a-f]{6,}\b/, 'hex'],
  [/^[0-9]+/, 'int'],
];

/** Words of messages, and the events that they tend to mean; the first that is found counts. */
const MEANINGS: readonly (readonly [word: RegExp, kind: string])[] = [
  [/reject|refus|nack|stale|too old|ignor/i, 'nack'],
  [/promis|pledge|grant/i, 'promise'],
  [/prepar|phase ?1|collect|new (?:ballot|term|view|epoch|round)|campaign|elect/i, 'prepare'],
  [/commit|chosen|decid|learn|\bseal|finali[sz]/i, 'decided'],
  [/accepted|accepting|voted|voting|vote for|logged|\back\b|acked/i, 'accepted'],
  [/propos|accept|phase ?2|begin for|offer/i, 'accept'],
  [/restart|recovered state|starting up/i, 'restart'],
];

const meaningOf = (text: string): string | undefined =>
  MEANINGS.find(([word]) => word.test(text))?.[1];

/** What stands before a message: the level, or times, numbers of threads and other things without a word. */
const BEFORE =
  /^(?:.*?\b(?:TRACE|DEBUG|INFO|WARN(?:ING)?|ERROR)\b:?\s*|(?:[[(]?[0-9a-f]*[0-9][0-9a-fTZ:.,+/-]*[\])]?\s+)+)/;

const messageOf = (text: string): string => text.replace(BEFORE, '').trim();

/** Who speaks: "n1: ...", "[n1] ...", "raft n1: ...". */
const SPEAKER = /^(?:[\w.-]+\s+)?(?:([A-Za-z][\w-]*):|\[([A-Za-z][\w-]*)\]:?)\s/;
function speakerOf(message: string): string | undefined {
  const [, beforeColon, inBrackets]: readonly (string | undefined)[] = SPEAKER.exec(message) ?? [];
  return beforeColon ?? inBrackets;
}
const MOST_SPEAKERS = 9;

/** The nodes of a log that holds the lines of several: names at the head of messages, some of which others have, too. */
export function speakersIn(lines: readonly string[]): string[] {
  const saying = new Map<string, Set<string>>();
  for (const message of lines.map(messageOf)) {
    const speaker = speakerOf(message);
    if (speaker === undefined) continue;
    const said = message.replace(SPEAKER, '').replace(/[0-9]+(?:\.\w+)?/g, '0');
    saying.set(said, (saying.get(said) ?? new Set()).add(speaker));
  }
  const speakers = [...new Set([...saying.values()].flatMap((names) => [...names]))];
  return speakers.length <= MOST_SPEAKERS && [...saying.values()].some((names) => names.size > 1)
    ? speakers
    : [];
}

const MOST_SHAPES = 100_000;

/** Counts messages by their shape. */
export class Shapes {
  private readonly found = new Map<string, { sample: string; count: number }>();

  /** `nodes`: names that vary, too. */
  constructor(private readonly nodes: readonly string[] = []) {}

  /** `own`: the node whose log it is. */
  add({ text }: LogRecord, own?: string): void {
    const message = messageOf(text);
    if (message === '' || message.length > 1000) return;
    const speaker = speakerOf(message);
    const pattern = shapeOf(
      message,
      this.nodes,
      speaker !== undefined && this.nodes.includes(speaker) ? speaker : own,
    );
    const shape = this.found.get(pattern);
    if (shape !== undefined) shape.count++;
    else if (this.found.size < MOST_SHAPES) this.found.set(pattern, { sample: message, count: 1 });
  }

  /** Those that sound like a step of the protocol, then the others; of each the most frequent first. */
  get list(): Shape[] {
    const shapes = [...this.found].map(([pattern, { sample, count }]) => ({
      pattern,
      sample,
      count,
      kind: meaningOf(sample),
    }));
    return shapes.sort(
      (one, other) =>
        Number(other.kind !== undefined) - Number(one.kind !== undefined) ||
        other.count - one.count,
    );
  }
}

/** The message as a pattern in which each part that varies has a name: that of the word before it, where there is one. */
function shapeOf(message: string, nodes: readonly string[], own: string | undefined): string {
  const used = new Map<string, number>();
  let pattern = '';
  let word = '';
  for (let at = 0; at < message.length;) {
    const rest = message.slice(at);
    const owned = /^[0-9]+\.([A-Za-z][\w-]*)/.exec(rest);
    const found = /[A-Za-z0-9]/.test(message[at - 1] ?? '')
      ? undefined
      : owned !== null && nodes.includes(owned[1]!)
        ? ([owned[0], 'name'] as const)
        : VARIES.map(([expression, name]) => [expression.exec(rest)?.[0], name] as const).find(
            ([text]) => text !== undefined,
          );
    if (found?.[0] !== undefined) {
      const isSingle = found[1] === 'single quoted';
      const name = word !== '' ? word.toLowerCase() : isSingle ? 'quoted' : found[1];
      const times = (used.get(name) ?? 0) + 1;
      used.set(name, times);
      const capture = `${name}${times === 1 ? '' : String(times)}`;
      pattern += isSingle ? `'(?<${capture}>[^']*)'` : `%{${found[1]}:${capture}}`;
      at += found[0].length;
      word = '';
      continue;
    }
    const node = /\w/.test(message[at - 1] ?? '')
      ? undefined
      : nodes.find((name) => rest.startsWith(name) && !/^[\w-]/.test(rest.slice(name.length)));
    if (node !== undefined) {
      const name = node === own && !used.has('at') ? 'at' : 'by';
      const times = (used.get(name) ?? 0) + 1;
      used.set(name, times);
      pattern += `%{name:${name}${times === 1 ? '' : String(times)}}`;
      at += node.length;
      continue;
    }
    const next = /^[A-Za-z]+/.exec(rest)?.[0] ?? rest[0]!;
    if (/^[A-Za-z]/.test(next)) word = next;
    pattern += next.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
    at += next.length;
  }
  return pattern;
}

const SHOWN = 12;

/** What people call these, as the last word of a field's name. */
const BALLOT = /^(?:ballot|bal|bid|pn|proposal|term|view|epoch|round|number|n|uuid)[0-9]*$/i;
const SLOT =
  /^(?:slot|index|idx|instance|iid|position|pos|opn|lsn|zxid|seq|row|entry|for|on)s?[0-9]*$/i;
const FROM = /^(?:from|since|first|start)_?(?:slot|index|instance)?[0-9]*$/i;
const KEY = /^(?:key|row_?key|register|resource|object)$/i;
const VALUE =
  /^(?:value|val|v|digest|hash|checksum|crc|cmd|command|content|data|payload|text|quoted)[0-9]*$/i;
const OWNER = /^(?:by|node|owner|leader|proposer|id|host|who)$/i;

const last = (name: string): string => name.slice(name.lastIndexOf('.') + 1);
const inBraces = (name: string): string => `{${name}}`;

/** Its number, with that of its owner where they stand in one object. */
function ballotIn(names: readonly string[], isNumber: (name: string) => boolean): string {
  const number =
    names.find((name) => BALLOT.test(last(name))) ??
    names.find((name) => BALLOT.test(name.split('.')[0]!));
  if (number === undefined)
    return inBraces(
      names.find((name) => isNumber(name) && !SLOT.test(last(name)) && !FROM.test(last(name))) ??
        'ballot',
    );
  const owner = names.find(
    (name) =>
      name !== number &&
      number.includes('.') &&
      name.startsWith(number.slice(0, number.lastIndexOf('.') + 1)) &&
      OWNER.test(last(name)),
  );
  return `{${number}}${owner === undefined ? '' : `.{${owner}}`}`;
}

function eventOf(kind: string, names: readonly string[], form: FieldsOfLog | null): object {
  const at = form?.at;
  const isNumber = (name: string): boolean => form?.isNumber(name) === true;
  const called = (what: RegExp): string | undefined => names.find((name) => what.test(last(name)));
  const who = at === undefined ? {} : { at: inBraces(at) };
  const ballot = ballotIn(names, isNumber);
  const slot =
    called(SLOT) ??
    names.find(
      (name) => isNumber(name) && !ballot.includes(inBraces(name)) && !FROM.test(last(name)),
    );
  const from = called(FROM);
  const value =
    called(VALUE) ?? names.find((name) => VALUE.test(name.split('.')[0]!))?.split('.')[0];
  const about = { slot: inBraces(slot ?? 'slot') };
  switch (kind) {
    case 'restart':
      return { ...who, kind };
    case 'nack':
      return { ...who, kind, ballot, of: 'accept' };
    case 'prepare':
    case 'promise':
      return {
        ...who,
        kind,
        ballot,
        ...(slot !== undefined ? about : from !== undefined && { from: inBraces(from) }),
      };
    default:
      // A decision need not name its ballot.
      return {
        ...who,
        kind,
        ...((kind !== 'decided' || ballot !== '{ballot}') && { ballot }),
        ...about,
        ...(value !== undefined && { value: inBraces(value) }),
      };
  }
}

/** "accepted 3.n2": a number and its owner are a ballot, whatever the word before them is. */
function ownedBallot(pattern: string, names: readonly string[]): { readonly ballot?: string } {
  const owned = [...pattern.matchAll(/%\{name:(\w+)\}/g)]
    .map(([, name]) => name!)
    .find((name) => !/^(?:at|by)[0-9]*$/.test(name));
  return owned === undefined || names.some((name) => BALLOT.test(last(name)))
    ? {}
    : { ballot: inBraces(owned) };
}

/** What a message stands for: an event, or one for each item of a list of slots. */
function lineOf(
  { pattern, sample, kind }: Shape,
  names: readonly string[],
  form: FieldsOfLog | null,
): {
  readonly match: string;
  readonly sample: string;
  readonly lists?: object;
  readonly events: readonly object[];
} {
  // Somebody else's step: it may tell the ballot of what is done next.
  if (/\breceived?\b/i.test(sample)) return { match: pattern, sample, events: [] };
  const event = { ...eventOf(kind!, names, form), ...ownedBallot(pattern, names) };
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
  [...pattern.matchAll(/%\{\w+:(\w+)\}|\(\?<(\w+)>/g)].map(([, name, other]) => (name ?? other)!);

/** Of a log with one decision for each key. */
const withoutSlot = (event: object): object =>
  Object.fromEntries(
    Object.entries(event).filter(([field]) => field !== 'slot' && field !== 'from'),
  );

/** How the log is read. */
export interface LogForm {
  readonly fields: FieldsOfLog | null;
  readonly input: 'lines' | 'json' | 'csv';
  readonly begin?: string | undefined;
}

/** A map in YAML, to be gone through by a person: what each message stands for is a guess. */
export function proposedMap(
  shapes: readonly Shape[],
  { fields: form, input, begin }: LogForm,
): string {
  const namesOf = ({ pattern, sample }: Shape): string[] => [
    ...capturesIn(pattern),
    ...(form?.fieldsOf(sample) ?? []),
  ];
  const known = shapes.filter(({ kind }) => kind !== undefined).slice(0, SHOWN);
  const key =
    known.length === 0
      ? undefined
      : namesOf(known[0]!).find(
          (name) =>
            KEY.test(last(name)) &&
            known.every(
              (shape) =>
                namesOf(shape).includes(name) &&
                !namesOf(shape).some((other) => SLOT.test(last(other))),
            ),
        );
  const lines = known
    .map((shape) => lineOf(shape, namesOf(shape), form))
    .map((line) => (key === undefined ? line : { ...line, events: line.events.map(withoutSlot) }));
  const map = {
    format: 'paxcheck-map',
    version: 1,
    name: 'mine',
    header: { profile: key === undefined ? 'multi' : 'synod', complete: [] },
    ...(key !== undefined && { trace: inBraces(key) }),
    ...(form !== null && { input, text: form.text }),
    ...(begin !== undefined && { begin }),
    ...(form?.at === undefined &&
      !shapes.some(({ pattern }) => pattern.includes(':at}')) && {
        file: '^(?<at>[A-Za-z0-9_-]+)',
      }),
    ...(/\}\.\{|%\{name:(?:ballot|bal|term|round|view|epoch)/.test(JSON.stringify(lines)) && {
      ballots: 'numbers',
    }),
    lines:
      lines.length > 0
        ? lines
        : shapes.slice(0, SHOWN).map(({ pattern, sample }) => ({ match: pattern, sample })),
  };
  const others =
    lines.length > 0 ? shapes.filter(({ kind }) => kind === undefined).slice(0, SHOWN) : [];
  const withFields = (shape: Shape): string =>
    form === null ? '' : `: ${form.fieldsOf(shape.sample).join(', ')}`;
  return [
    ...(lines.length > 0
      ? [
          '# A first guess. For each line: is it the event that it says, and are the names in {...} those that the line tells?',
        ]
      : [
          '# No message sounds like a step of Paxos. Keep those that are one, and say which:',
          "#   events: [{ kind: accepted, ballot: '{term}', slot: '{index}', value: '{digest}' }]",
          '# with kinds prepare, promise, accept, accepted, decided (spec/trace-format.md), and in {...} what the line tells.',
        ]),
    '# Then list in "complete" the kinds that the log never leaves out: what is missing is held against it only then.',
    ...(form === null
      ? []
      : [
          '# The fields of the lines are known by their names:',
          ...known.map((shape) => `#   ${shape.sample.slice(0, 80)}${withFields(shape)}`),
        ]),
    stringify(map, { lineWidth: 0 }).trimEnd(),
    ...(others.length === 0
      ? []
      : [
          '# Other messages, the most frequent first:',
          ...others.map(
            (shape) =>
              `#   ${shape.count} x ${shape.sample.slice(0, 150).replace(/\s+/g, ' ')}${withFields(shape)}`,
          ),
        ]),
  ].join('\n');
}

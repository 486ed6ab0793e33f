/**
 * Reads lines as most programs write them, byte by byte and without anything in between: known kinds and fields, plain
 * strings, small integers. Of all other lines it says nothing; they are read by parse.ts and validate.ts. What it takes
 * they take as well, and make the same of it: quick.test.ts.
 */
import {
  BEGIN,
  CLOSE,
  COLON,
  COMMA,
  END,
  NEWLINE,
  NOT_MINE,
  OPEN,
  QUOTE,
  QuickCursor,
  RETURN,
} from './quick-cursor.js';
import type { Fields } from './quick-event.js';
import { COMMON, FIELDS, madeOf, NO_IDS, NO_VOTES } from './quick-event.js';
import { QuickHeads } from './quick-heads.js';
import type { Head } from './quick-heads.js';
import type { TraceContext } from './wire/validate.js';
import type { EventKind } from './wire/fields.js';
import { EVENT_FIELDS, REQUIRED_FIELDS } from './wire/fields.js';
import { SLOT_KINDS } from './wire/slots.js';
import { mayLog } from './wire/validate.js';
import { isFast } from './wire/fast.js';
import { isWhole } from './wire/whole.js';
import type { BallotToken, Index, ReportedVote, TraceEvent } from './wire/wire.js';

const OF_HEAD = COMMON | FIELDS.ballot;
/** Whether they are right does not follow from which there are. */
const CHECKED_EACH = FIELDS.votes | FIELDS.of | FIELDS.op;

/** The kinds that it knows: about these there is nothing to check that is not checked below. */
const KINDS: readonly EventKind[] = [
  'prepare',
  'promise',
  'accept',
  'accepted',
  'nack',
  'chosen',
  'decided',
  'applied',
  'propose',
  'returned',
  'unknown',
  'failed',
];

const OF_VALUE: ReadonlySet<string> = new Set(['accept', 'accepted', 'chosen', 'decided']);

/** The members that a line begins with, and the name of the next one with its colon. */
interface FirstFields extends Head, Pick<Fields, 'at' | 'kind' | 'ballot'> {
  /** The fields that were read, and the one that comes next, as bits. */
  readonly seen: number;
  readonly next: number;
  /** The fields of the last line that began so, if with these all such lines are right. */
  passed: number;
}

const bitsOf = (names: readonly string[]): number =>
  names.reduce((bits, name) => bits | ((FIELDS as Readonly<Record<string, number>>)[name] ?? 0), 0);

export class QuickLines extends QuickCursor {
  /** After a line was read: where the next one begins. */
  next = 0;
  private readonly heads = new QuickHeads<FirstFields>();
  /** The last ballot of this form that was right. */
  private pair: [Index, string] = [-1, ''];
  private readonly kinds = new Map<
    string,
    { readonly required: number; readonly excluded: number; readonly nodes: ReadonlySet<string> }
  >();
  /** Of the line that is read; what was not seen on it is of an earlier one. */
  private readonly fields: Fields = {
    at: '',
    kind: '',
    ballot: undefined,
    value: undefined,
    slot: 0,
    votes: NO_VOTES,
    of: '',
    from: 0,
    floor: 0,
    quorum: NO_IDS,
    i: 0,
    loc: '',
    op: '',
  };
  private readonly isMulti: boolean;
  private readonly isPerNode: boolean;

  constructor(private readonly context: TraceContext) {
    super();
    const { header, roles } = context;
    this.isMulti = header.profile === 'multi';
    this.isPerNode = header.order === 'per-node';
    for (const kind of KINDS) {
      // What is about a value and has none says it in another way.
      const required =
        bitsOf(REQUIRED_FIELDS.get(kind)!) |
        (OF_VALUE.has(kind) ? FIELDS.value : 0) |
        (this.isPerNode ? FIELDS.i : 0);
      this.kinds.set(kind, {
        required,
        excluded: ~bitsOf(EVENT_FIELDS.get(kind)!),
        nodes: new Set([...roles].filter(([, held]) => mayLog(kind, held)).map(([id]) => id)),
      });
    }
  }

  /** The event on the line that begins here, if the line ends in these bytes and is plain; null says nothing. */
  read(bytes: Uint8Array, start: number): TraceEvent | null {
    this.bytes = bytes;
    this.at = start;
    if (bytes[start] !== BEGIN || isWhole(this.context.header) || isFast(this.context.header))
      return null;
    try {
      return this.event();
    } catch (error) {
      if (error === NOT_MINE) return null;
      throw error;
    }
  }

  private event(): TraceEvent {
    const { fields, bytes, at: start } = this;
    fields.votes = NO_VOTES;
    let head = this.heads.find(bytes, start);
    let seen = 0;
    let bit: number;
    if (head === undefined) {
      this.at += 1;
      bit = this.key();
    } else {
      fields.at = head.at;
      fields.kind = head.kind;
      fields.ballot = head.ballot;
      seen = head.seen;
      bit = head.next;
      this.at += head.length;
    }
    for (;;) {
      if ((seen & bit) !== 0) throw NOT_MINE;
      if (head === undefined && (bit & OF_HEAD) === 0 && (seen === COMMON || seen === OF_HEAD))
        head = this.heads.keep(bytes, start, this.at, {
          at: fields.at,
          kind: fields.kind,
          ballot: seen === COMMON ? undefined : fields.ballot,
          seen,
          next: bit,
          passed: 0,
        });
      seen |= bit;
      this.field(bit, fields);
      const next = this.step();
      if (next === END) break;
      if (next !== COMMA) throw NOT_MINE;
      bit = this.key();
    }
    this.lineEnd();
    if (head?.passed !== seen) {
      this.check(fields, seen);
      if (head !== undefined && (seen & CHECKED_EACH) === 0) head.passed = seen;
    }
    return madeOf(fields, seen) as unknown as TraceEvent;
  }

  private lineEnd(): void {
    if (this.bytes[this.at] === RETURN) this.at += 1;
    if (this.bytes[this.at] !== NEWLINE) throw NOT_MINE;
    this.next = this.at + 1;
  }

  private field(bit: number, fields: Fields): void {
    switch (bit) {
      case FIELDS.at:
        fields.at = this.name();
        break;
      case FIELDS.kind:
        fields.kind = this.name();
        break;
      case FIELDS.ballot:
        fields.ballot = this.ballot();
        break;
      case FIELDS.value:
        fields.value = this.value(0);
        break;
      case FIELDS.slot:
        fields.slot = this.count();
        break;
      case FIELDS.votes:
        fields.votes = this.votes();
        break;
      case FIELDS.of:
        fields.of = this.name();
        break;
      case FIELDS.from:
        fields.from = this.count();
        break;
      case FIELDS.floor:
        fields.floor = this.count();
        break;
      case FIELDS.quorum:
        fields.quorum = this.quorum();
        break;
      case FIELDS.i:
        fields.i = this.count();
        break;
      case FIELDS.loc:
        fields.loc = this.string();
        break;
      case FIELDS.op:
        fields.op = this.string();
        break;
      default:
        throw NOT_MINE;
    }
  }

  /** Throws unless the fields are as validate.ts wants them. */
  private check(fields: Fields, seen: number): void {
    const { kind } = fields;
    const known = this.kinds.get(kind);
    if (known === undefined) throw NOT_MINE;
    if (
      (seen & known.required) !== known.required ||
      (seen & known.excluded) !== 0 ||
      !known.nodes.has(fields.at)
    )
      throw NOT_MINE;
    this.checkSlots(fields, seen);
    if (kind === 'nack' && fields.of !== 'prepare' && fields.of !== 'accept') throw NOT_MINE;
    if ((seen & FIELDS.op) !== 0 && (fields.op === '' || fields.op.length > MAX_ID)) throw NOT_MINE;
  }

  /** Which decision it is about: with one decision only nobody says, with many everybody must. */
  private checkSlots({ kind, votes }: Fields, seen: number): void {
    if (!this.isMulti) {
      if ((seen & (FIELDS.slot | FIELDS.from | FIELDS.floor)) !== 0 || kind === 'applied')
        throw NOT_MINE;
    } else {
      const hasSlot = (seen & FIELDS.slot) !== 0;
      if (!hasSlot && SLOT_KINDS.has(kind)) throw NOT_MINE;
      if (hasSlot && (seen & (FIELDS.from | FIELDS.floor)) !== 0) throw NOT_MINE;
      if (!hasSlot && votes.some(({ slot }) => slot === undefined)) throw NOT_MINE;
    }
    if (!this.isMulti || (seen & FIELDS.slot) !== 0)
      for (const { slot } of votes) if (slot !== undefined) throw NOT_MINE;
  }

  /** Steps over a key and its colon. */
  private key(): number {
    if (this.step() !== QUOTE) throw NOT_MINE;
    const known = keyAt(this.bytes, this.at);
    if (known === undefined) throw NOT_MINE;
    this.at += known.codes.length + 1;
    if (this.step() !== COLON) throw NOT_MINE;
    return known.bit;
  }

  /** Pairs that are alike are one: to compare them is to compare two addresses. */
  private ballot(): BallotToken {
    const next = this.peek();
    let token: BallotToken;
    if (next === QUOTE) token = this.string();
    else if (next === OPEN) {
      this.at += 1;
      const counter = this.count();
      if (this.step() !== COMMA) throw NOT_MINE;
      const owner = this.string();
      if (this.step() !== CLOSE) throw NOT_MINE;
      if (this.pair[0] === counter && this.pair[1] === owner) return this.pair;
      token = [counter, owner];
    } else token = this.count();
    if (
      this.context.ballots.refusal(token) !== null ||
      token === '' ||
      (typeof token === 'string' && token.length > MAX_ID)
    )
      throw NOT_MINE;
    if (Array.isArray(token)) this.pair = token;
    return token;
  }

  private votes(): readonly ReportedVote[] {
    if (this.step() !== OPEN) throw NOT_MINE;
    if (this.peek() === CLOSE) {
      this.at += 1;
      return [];
    }
    const votes: ReportedVote[] = [];
    for (;;) {
      votes.push(this.vote());
      const next = this.step();
      if (next === CLOSE) return votes;
      if (next !== COMMA) throw NOT_MINE;
    }
  }

  private vote(): ReportedVote {
    if (this.step() !== BEGIN) throw NOT_MINE;
    const vote: { ballot?: BallotToken; value?: unknown; slot?: number } = {};
    let seen = 0;
    for (;;) {
      const bit = this.key();
      if ((seen & bit) !== 0) throw NOT_MINE;
      seen |= bit;
      if (bit === FIELDS.ballot) vote.ballot = this.ballot();
      else if (bit === FIELDS.value) vote.value = this.value(0);
      else if (bit === FIELDS.slot) vote.slot = this.count();
      else throw NOT_MINE;
      const next = this.step();
      if (next === END) break;
      if (next !== COMMA) throw NOT_MINE;
    }
    if ((seen & FIELDS.ballot) === 0 || (seen & FIELDS.value) === 0) throw NOT_MINE;
    return vote as ReportedVote;
  }

  private quorum(): readonly string[] {
    if (this.step() !== OPEN) throw NOT_MINE;
    const ids: string[] = [];
    if (this.peek() === CLOSE) {
      this.at += 1;
      return ids;
    }
    for (;;) {
      const id = this.string();
      if (!this.context.acceptors.includes(id) || ids.includes(id)) throw NOT_MINE;
      ids.push(id);
      const next = this.step();
      if (next === CLOSE) return ids;
      if (next !== COMMA) throw NOT_MINE;
    }
  }
}

const MAX_ID = 128;
interface Key {
  readonly codes: readonly number[];
  readonly bit: number;
}

/** The names of the fields by first character: few begin with the same. */
const BY_FIRST: readonly (readonly Key[])[] = Array.from({ length: 128 }, (_, first) =>
  Object.entries(FIELDS)
    .filter(([name]) => name.charCodeAt(0) === first)
    .map(([name, bit]) => ({
      codes: Array.from(name, (character) => character.charCodeAt(0)),
      bit,
    })),
);

/** The field whose name is here, with a quote after it. */
function keyAt(bytes: Uint8Array, start: number): Key | undefined {
  const first = bytes[start] ?? 0;
  if (first > 127) return undefined;
  for (const key of BY_FIRST[first]!) {
    const { codes } = key;
    let length = 1;
    while (length < codes.length && bytes[start + length] === codes[length]) length += 1;
    if (length === codes.length && bytes[start + length] === QUOTE) return key;
  }
  return undefined;
}

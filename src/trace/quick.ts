/**
 * The fast path for reading trace events.
 *
 * It parses and validates a line in one pass over its bytes, without decoding it to a string or
 * calling JSON.parse. It handles only the common case: known kinds and fields, ASCII strings
 * without escapes, and small integers. On anything else it gives up without an error, and parse.ts
 * and validate.ts read the line instead. Recurring line prefixes (node, kind and ballot) are cached
 * together with the result of their validation.
 *
 * Invariant: any line that the fast path accepts is also accepted by the full parser and yields an
 * equal event. The cost is linear in the line's length. fast-path-reader.test.ts compares the two
 * paths on the corpus and on randomly mutated lines.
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
import { isLog, traceProfileOf } from './wire/profiles.js';
import type { BallotToken, Index, ReportedVote, TraceEvent } from './wire/wire.js';

const PREFIX_FIELD_BITS = COMMON | FIELDS.ballot;
/** The fields whose contents must be validated on every line, even if the prefix is cached. */
const ALWAYS_VALIDATED_BITS = FIELDS.votes | FIELDS.of | FIELDS.op;

/**
 * The event kinds that the fast path supports. They need no validation beyond the checks in this
 * file.
 */
const SUPPORTED_KINDS: readonly EventKind[] = [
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

const KINDS_WITH_VALUE: ReadonlySet<string> = new Set(['accept', 'accepted', 'chosen', 'decided']);

/**
 * A cached line prefix: the leading `at`, `kind` and `ballot` members, plus the next key and its
 * colon.
 */
interface EventPrefix extends Head, Pick<Fields, 'at' | 'kind' | 'ballot'> {
  /**
   * The bits of the fields in the prefix. `nextFieldBit` is the field whose value follows the
   * prefix.
   */
  readonly seen: number;
  readonly next: number;
  /**
   * The field bits of the last valid line with this prefix. Lines with the same bits need no
   * validation.
   */
  passed: number;
}

/** A reported vote whose members are still being read. */
interface PartialVote {
  ballot?: BallotToken;
  value?: unknown;
  slot?: number;
}

const bitsOf = (names: readonly string[]): number =>
  names.reduce((bits, name) => bits | ((FIELDS as Readonly<Record<string, number>>)[name] ?? 0), 0);

export class QuickLines extends QuickCursor {
  /** The offset at which the line after the last one read starts. */
  next = 0;
  private readonly heads = new QuickHeads<EventPrefix>();
  /** The last valid [counter, owner] ballot. */
  private pair: [Index, string] = [-1, ''];
  private readonly kinds = new Map<
    string,
    { readonly required: number; readonly excluded: number; readonly nodes: ReadonlySet<string> }
  >();
  /**
   * The fields of the current line. A field that the line lacks keeps its value from an earlier
   * line.
   */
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
  private readonly isProfileSupported: boolean;
  private readonly isPerNode: boolean;

  constructor(private readonly context: TraceContext) {
    super();
    const { header, roles } = context;
    this.isMulti = isLog(header);
    this.isProfileSupported = traceProfileOf(header).hasFastPathReader;
    this.isPerNode = header.order === 'per-node';
    for (const kind of SUPPORTED_KINDS) {
      // Events that omit their value are left to the full parser.
      const required =
        bitsOf(REQUIRED_FIELDS.get(kind)!) |
        (KINDS_WITH_VALUE.has(kind) ? FIELDS.value : 0) |
        (this.isPerNode ? FIELDS.i : 0);
      this.kinds.set(kind, {
        required,
        excluded: ~bitsOf(EVENT_FIELDS.get(kind)!),
        nodes: new Set(
          [...roles].filter(([, nodeRoles]) => mayLog(kind, nodeRoles)).map(([id]) => id),
        ),
      });
    }
  }

  /**
   * Returns the event on the line at `start`, or null if the line is incomplete or needs the full
   * parser. Null does not mean that the line is invalid.
   */
  read(bytes: Uint8Array, start: number): TraceEvent | null {
    this.bytes = bytes;
    this.at = start;
    if (bytes[start] !== BEGIN || !this.isProfileSupported) return null;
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
    let prefix = this.heads.find(bytes, start);
    let seenBits = 0;
    let bit: number;
    if (prefix === undefined) {
      this.at += 1;
      bit = this.key();
    } else {
      fields.at = prefix.at;
      fields.kind = prefix.kind;
      fields.ballot = prefix.ballot;
      seenBits = prefix.seen;
      bit = prefix.next;
      this.at += prefix.length;
    }
    for (;;) {
      if ((seenBits & bit) !== 0) throw NOT_MINE;
      if (
        prefix === undefined &&
        (bit & PREFIX_FIELD_BITS) === 0 &&
        (seenBits === COMMON || seenBits === PREFIX_FIELD_BITS)
      )
        prefix = this.heads.keep(bytes, start, this.at, {
          at: fields.at,
          kind: fields.kind,
          ballot: seenBits === COMMON ? undefined : fields.ballot,
          seen: seenBits,
          next: bit,
          passed: 0,
        });
      seenBits |= bit;
      this.field(bit, fields);
      const nextByte = this.step();
      if (nextByte === END) break;
      if (nextByte !== COMMA) throw NOT_MINE;
      bit = this.key();
    }
    this.lineEnd();
    if (prefix?.passed !== seenBits) {
      this.check(fields, seenBits);
      if (prefix !== undefined && (seenBits & ALWAYS_VALIDATED_BITS) === 0)
        prefix.passed = seenBits;
    }
    return madeOf(fields, seenBits) as unknown as TraceEvent;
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

  /** Abandons the fast path unless the fields satisfy the rules of validate.ts. */
  private check(fields: Fields, seenBits: number): void {
    const { kind } = fields;
    const kindRules = this.kinds.get(kind);
    if (kindRules === undefined) throw NOT_MINE;
    if (
      (seenBits & kindRules.required) !== kindRules.required ||
      (seenBits & kindRules.excluded) !== 0 ||
      !kindRules.nodes.has(fields.at)
    )
      throw NOT_MINE;
    this.checkSlots(fields, seenBits);
    if (kind === 'nack' && fields.of !== 'prepare' && fields.of !== 'accept') throw NOT_MINE;
    if ((seenBits & FIELDS.op) !== 0 && (fields.op === '' || fields.op.length > MAX_ID_LENGTH))
      throw NOT_MINE;
  }

  /** Checks the slot fields, which Multi-Paxos traces require and other traces forbid. */
  private checkSlots({ kind, votes }: Fields, seenBits: number): void {
    if (!this.isMulti) {
      if ((seenBits & (FIELDS.slot | FIELDS.from | FIELDS.floor)) !== 0 || kind === 'applied')
        throw NOT_MINE;
    } else {
      const hasSlot = (seenBits & FIELDS.slot) !== 0;
      if (!hasSlot && SLOT_KINDS.has(kind)) throw NOT_MINE;
      if (hasSlot && (seenBits & (FIELDS.from | FIELDS.floor)) !== 0) throw NOT_MINE;
      if (!hasSlot && votes.some(({ slot }) => slot === undefined)) throw NOT_MINE;
    }
    if (!this.isMulti || (seenBits & FIELDS.slot) !== 0)
      for (const { slot } of votes) if (slot !== undefined) throw NOT_MINE;
  }

  /** Consumes a key and its colon, and returns the field's bit. */
  private key(): number {
    if (this.step() !== QUOTE) throw NOT_MINE;
    const fieldKey = keyAt(this.bytes, this.at);
    if (fieldKey === undefined) throw NOT_MINE;
    this.at += fieldKey.codes.length + 1;
    if (this.step() !== COLON) throw NOT_MINE;
    return fieldKey.bit;
  }

  /** Reads a ballot. Consecutive equal pairs share one array, so that they compare by identity. */
  private ballot(): BallotToken {
    const nextByte = this.peek();
    let token: BallotToken;
    if (nextByte === QUOTE) token = this.string();
    else if (nextByte === OPEN) {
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
      (typeof token === 'string' && token.length > MAX_ID_LENGTH)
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
      const nextByte = this.step();
      if (nextByte === CLOSE) return votes;
      if (nextByte !== COMMA) throw NOT_MINE;
    }
  }

  private vote(): ReportedVote {
    if (this.step() !== BEGIN) throw NOT_MINE;
    const vote: PartialVote = {};
    let seenBits = 0;
    for (;;) {
      const bit = this.key();
      if ((seenBits & bit) !== 0) throw NOT_MINE;
      seenBits |= bit;
      if (bit === FIELDS.ballot) vote.ballot = this.ballot();
      else if (bit === FIELDS.value) vote.value = this.value(0);
      else if (bit === FIELDS.slot) vote.slot = this.count();
      else throw NOT_MINE;
      const nextByte = this.step();
      if (nextByte === END) break;
      if (nextByte !== COMMA) throw NOT_MINE;
    }
    if ((seenBits & FIELDS.ballot) === 0 || (seenBits & FIELDS.value) === 0) throw NOT_MINE;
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
      const nextByte = this.step();
      if (nextByte === CLOSE) return ids;
      if (nextByte !== COMMA) throw NOT_MINE;
    }
  }
}

const MAX_ID_LENGTH = 128;
interface FieldKey {
  readonly codes: readonly number[];
  readonly bit: number;
}

/** The field keys, indexed by the code of their first character. */
const KEYS_BY_FIRST_CHARACTER: readonly (readonly FieldKey[])[] = Array.from(
  { length: 128 },
  (_, firstCode) =>
    Object.entries(FIELDS)
      .filter(([name]) => name.charCodeAt(0) === firstCode)
      .map(([name, bit]) => ({
        codes: Array.from(name, (character) => character.charCodeAt(0)),
        bit,
      })),
);

/** Returns the field whose name, followed by a quote, is at `start`. */
function keyAt(bytes: Uint8Array, start: number): FieldKey | undefined {
  const firstCode = bytes[start] ?? 0;
  if (firstCode > 127) return undefined;
  for (const key of KEYS_BY_FIRST_CHARACTER[firstCode]!) {
    const { codes } = key;
    let length = 1;
    while (length < codes.length && bytes[start + length] === codes[length]) length += 1;
    if (length === codes.length && bytes[start + length] === QUOTE) return key;
  }
  return undefined;
}

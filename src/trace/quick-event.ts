/** An event, made of the fields that were seen on a plain line. */
import type { BallotToken, ReportedVote } from './wire/wire.js';

/** The fields that it knows, each with a bit. */
export const FIELDS = {
  at: 1,
  kind: 2,
  ballot: 4,
  value: 8,
  slot: 16,
  votes: 32,
  of: 64,
  from: 128,
  floor: 256,
  quorum: 1024,
  i: 2048,
  loc: 4096,
  op: 8192,
} as const;
export const COMMON = FIELDS.at | FIELDS.kind;

export const NO_VOTES: readonly ReportedVote[] = [];
export const NO_IDS: readonly string[] = [];

export interface Fields {
  at: string;
  kind: string;
  ballot: BallotToken | undefined;
  value: unknown;
  slot: number;
  votes: readonly ReportedVote[];
  of: string;
  from: number;
  floor: number;
  quorum: readonly string[];
  i: number;
  loc: string;
  op: string;
}

type Made = { -readonly [Name in keyof Fields]?: Fields[Name] };

const ABOUT_VALUE = COMMON | FIELDS.value | FIELDS.slot;
const ABOUT_VOTE = ABOUT_VALUE | FIELDS.ballot;

/** The fields that were seen, as an object; made at once where there are as many as mostly. */
export function madeOf(fields: Fields, seen: number): Made {
  const { at, kind, ballot, slot, value, i } = fields;
  switch (seen) {
    case ABOUT_VOTE:
      return { at, kind, ballot, slot, value };
    case ABOUT_VOTE | FIELDS.i:
      return { at, kind, ballot, slot, value, i };
    case ABOUT_VALUE:
      return { at, kind, slot, value };
    case ABOUT_VALUE | FIELDS.i:
      return { at, kind, slot, value, i };
    default:
      break;
  }
  const event: Made = { at, kind };
  if ((seen & FIELDS.ballot) !== 0) event.ballot = ballot;
  if ((seen & FIELDS.value) !== 0) event.value = value;
  if ((seen & FIELDS.slot) !== 0) event.slot = slot;
  if ((seen & FIELDS.votes) !== 0) event.votes = fields.votes;
  if ((seen & ~(COMMON | FIELDS.ballot | FIELDS.value | FIELDS.slot | FIELDS.votes)) !== 0)
    addRare(event, fields, seen);
  return event;
}

function addRare(event: Made, fields: Fields, seen: number): void {
  if ((seen & FIELDS.of) !== 0) event.of = fields.of;
  if ((seen & FIELDS.from) !== 0) event.from = fields.from;
  if ((seen & FIELDS.floor) !== 0) event.floor = fields.floor;
  if ((seen & FIELDS.quorum) !== 0) event.quorum = fields.quorum;
  if ((seen & FIELDS.i) !== 0) event.i = fields.i;
  if ((seen & FIELDS.loc) !== 0) event.loc = fields.loc;
  if ((seen & FIELDS.op) !== 0) event.op = fields.op;
}

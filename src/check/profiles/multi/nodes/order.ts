/** Logs of many decisions that were written node by node, read once, in an order that explains them. */
import { LimitError } from '../../../../base/base.js';
import type { Place } from '../../../../trace/parse/errors.js';
import { traceError } from '../../../../trace/parse/errors.js';
import type { Skip } from '../../../../trace/parse/lines.js';
import { HeldPart, PartReader } from '../../../../trace/part-reader.js';

import type { BallotToken, TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import type { Cuts } from './slot-orders.js';
import type { NodeLog, OrderTaker } from '../../../types/profile.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';
import type { Wait } from '../../../ordering/linearize.js';
import { AlikeEvents } from '../stream/alike-events.js';
import { LogChecker } from '../stream/log.js';
import type { Awaited } from './merge.js';
import { LogMerge } from './merge.js';
import { Ranks } from '../slots/ranks.js';

/** Lines of different parts as one number. */
const PART = 2 ** 40;

/** The numbers of lines; lines of one file have the same whichever of its traces they are of. */
export class LineNumbers {
  private readonly fileOf: readonly number[];

  constructor(private readonly files: readonly string[]) {
    this.fileOf = files.map((file) => files.indexOf(file));
  }

  readonly of = (part: number, line: number): number => this.fileOf[part]! * PART + line;

  readonly ofPlace = ({ file, line }: Required<Place>): number =>
    this.files.indexOf(file) * PART + line;

  readonly placeOf = (number: number): Required<Place> => ({
    file: this.files[Math.floor(number / PART)]!,
    line: number % PART,
  });
}

/** True for a vote with `upto` where proposals are not logged: it is not known which values it is for. */
export const isUnknownVote = (event: TraceEvent, { complete }: TraceHeader): boolean =>
  event.kind === 'accepted' && event.upto !== undefined && !complete.includes('accept');

/** Returns the header of the merged logs. Votes for unknown values may have been cast at any time. */
export function headerInOrder(parts: readonly NodeLog[]): TraceHeader {
  const { header } = parts[0]!.trace;
  const hasUnknownVotes = parts.some(
    (part) =>
      part.hasUnknownVotes ?? part.trace.events.some(({ event }) => isUnknownVote(event, header)),
  );
  const complete = header.complete.filter((kind) => kind !== 'accepted' || !hasUnknownVotes);
  return { ...header, order: 'total', linearized: true, complete };
}

export interface Merged {
  readonly log: LogChecker;
  /** The index of each node's last line. */
  readonly last: ReadonlyMap<string, string>;
  /** Lines that came before what they name as their cause, by number, the first of them. */
  readonly tooEarly: ReadonlyMap<number, Wait>;
}

/** It does not pay to look for lines that are like others in shorter logs. */
const FEW_EVENTS = 500;
/** So many lines that came too early are told. */
const MAX_TOLD = 50;

/** Reads all parts once. Throws TraceError. */
export async function merged(
  parts: readonly NodeLog[],
  header: TraceHeader,
  numbers: LineNumbers,
  spots: BlindSpots,
  taker?: OrderTaker,
  cuts?: Cuts,
): Promise<Merged> {
  const log = new LogChecker(header, { spots });
  const ranks = new Ranks(header);
  const tooEarly = new Map<number, Wait>();

  taker?.begin(header);
  const files = parts.map(({ trace }) => trace.file);
  const rankOf = header.complete.includes('promise')
    ? null
    : (event: TraceEvent & { readonly ballot?: BallotToken }) =>
        event.ballot === undefined ? 0 : ranks.of(event.ballot);
  // Who wants to know the order wants to know each line.
  const alike =
    rankOf === null && taker === undefined && cuts === undefined
      ? new AlikeEvents(log, null, {
          isNext: (at, index) => merge.isNext(at, index),
          pass: (at) => merge.pass(at),
        })
      : null;
  const readers = parts.map(({ trace, open }, part) => {
    if (open === null) return new HeldPart(trace.file, trace);
    // Events that are announced are counted, each.
    const skip: Skip | undefined =
      trace.header.events === undefined && alike !== null
        ? (bytes, start, line) =>
            log.events < FEW_EVENTS ? null : alike.skip(bytes, start, numbers.of(part, line))
        : undefined;
    return new PartReader(trace.file, trace.headerLine, open(), skip);
  });
  const merge: LogMerge = new LogMerge(readers, header.nodes, {
    isReady: (event, demand) => log.isReady(event, demand),
    feed: ({ event, line, isIgnored }, part) => {
      if (isIgnored) return;
      taker?.event(event, { file: files[part]!, line });
      spots.survey.see(event, numbers.of(part, line));
      log.feed(event, numbers.of(part, line));
      alike?.learn(event, numbers.of(part, line));
    },
    force: ({ line }, part, cause) => {
      if (cause !== null && tooEarly.size < MAX_TOLD)
        tooEarly.set(numbers.of(part, line), waitFor(cause, files));
    },
    rankOf,
    compare: (one, other) => earlierFirst(ranks, one, other),
    lineOf: numbers.of,
    ...(cuts !== undefined && { cuts }),
  });
  try {
    await merge.run();
  } catch (error) {
    if (!(error instanceof LimitError)) throw error;
    throw traceError(
      'LIMIT',
      { file: files[0]! },
      { expected: 'logs that can be checked in memory', got: error.message, hint: error.hint },
    );
  }
  for (const [part, { trace }] of parts.entries())
    spots.addPart(trace, [...readers[part]!.queues.keys()]);
  return { log, last: merge.last(), tooEarly };
}

type Numbered = TraceEvent & { readonly ballot?: BallotToken; readonly slot?: number | string };

/** Compares by ballot, then by slot, as far as both events have them. */
function earlierFirst(ranks: Ranks, one: Numbered, other: Numbered): number {
  const byBallot =
    one.ballot === undefined || other.ballot === undefined
      ? 0
      : ranks.of(one.ballot) - ranks.of(other.ballot);
  return (
    byBallot ||
    (one.slot === undefined || other.slot === undefined ? 0 : Number(one.slot) - Number(other.slot))
  );
}

function waitFor(cause: Exclude<Awaited, null>, files: readonly string[]): Wait {
  if (cause.next === undefined) return [];
  const {
    line: { event, line },
    part,
  } = cause.next;
  return [{ how: cause.isNext ? 'needed' : 'earlier', file: files[part]!, line, kind: event.kind }];
}

/**
 * Logs that share what they have in common. A log is the leader that wrote in it last, which knows the one before, and a length: so a long log costs
 * no more than a short one, and neither does comparing two of them. shared-log.test.ts compares this with the plain logs of model/whole-log/whole.ts.
 */
import type { LogEnd, Stamp, WholeLog } from '../../../../model/whole-log/whole.js';
import type { Ballot } from '../../../../model/words.js';
import { NO_BALLOT } from '../../../../model/words.js';

/** A leader's part of the logs that have it. */
export interface Chapter {
  readonly id: number;
  readonly ballot: Ballot;
  /** Another leader of the same ballot has another number; there is one only where a rule is broken. */
  readonly twin: number;
  /** The length that the log had when it began. */
  readonly start: number;
  readonly below: Chapter;
  readonly depth: number;
  /** Some way down, so that any place is reached in few steps (Myers 1983, An applicative random-access stack). */
  readonly jump: Chapter;
}

export interface SharedLog {
  readonly last: Chapter;
  readonly length: number;
}

/** The first entries of a log. */
export function cut({ last, length }: SharedLog, upto: number): SharedLog {
  if (upto >= length) return { last, length };
  let chapter = last;
  while (chapter.start > upto) chapter = chapter.jump.start > upto ? chapter.jump : chapter.below;
  return { last: chapter, length: upto };
}

/** How up to date it is, as `endOf` of the model has it. */
export function endIn({ last, length }: SharedLog, stamp: Stamp): LogEnd {
  const isEmpty = stamp === 'entry' && last.start === length;
  return { ballot: (isEmpty ? last.below : last).ballot, length };
}

/** Whose part it was at this depth. */
export function atDepth(from: Chapter, depth: number): Chapter {
  let chapter = from;
  while (chapter.depth > depth)
    chapter = chapter.jump.depth >= depth ? chapter.jump : chapter.below;
  return chapter;
}

/** The last leader whose part both have, before they part. */
export function common(one: Chapter, other: Chapter): Chapter {
  const depth = Math.min(one.depth, other.depth);
  let [left, right] = [atDepth(one, depth), atDepth(other, depth)];
  while (left !== right)
    [left, right] = left.jump === right.jump ? [left.below, right.below] : [left.jump, right.jump];
  return left;
}

/** Twins as ballots of their own, a little higher: only to compare logs. */
const plainBallot = ({ ballot, twin }: Chapter): Ballot => ballot + twin / 16;

/** Both logs as the model has them, where they part: what comes before that is the same, and what comes after it does not matter. */
export function parting(one: SharedLog, other: SharedLog): readonly [WholeLog, WholeLog] {
  const last = common(one.last, other.last);
  const plain = ({ last: top, length }: SharedLog): WholeLog => {
    const chapters = top === last ? [last] : [last, atDepth(top, last.depth + 1)];
    return {
      runs: chapters
        .filter(({ depth }) => depth > 0)
        .map((chapter) => ({ ballot: plainBallot(chapter), start: chapter.start })),
      length,
    };
  };
  return [plain(one), plain(other)];
}

/** Makes logs, so that equal ones have the same leader last. */
export class SharedLogs {
  readonly empty: SharedLog;
  private readonly known = new Map<string, Chapter>();

  constructor() {
    const root = { id: 0, ballot: NO_BALLOT, twin: 0, start: 0, depth: 0 } as {
      -readonly [Key in keyof Chapter]: Chapter[Key];
    };
    root.below = root;
    root.jump = root;
    this.empty = { last: root, length: 0 };
  }

  /** What a leader has that goes on from this log. */
  ledBy(ballot: Ballot, { last, length }: SharedLog, twin = 0): SharedLog {
    // Whoever wrote nothing leaves no trace.
    const below = last.depth > 0 && last.start === length ? last.below : last;
    const key = `${below.id} ${ballot} ${twin} ${length}`;
    const { jump } = below;
    const chapter = this.known.get(key) ?? {
      id: this.known.size + 1,
      ballot,
      twin,
      start: length,
      below,
      depth: below.depth + 1,
      jump: below.depth - jump.depth === jump.depth - jump.jump.depth ? jump.jump : below,
    };
    this.known.set(key, chapter);
    return { last: chapter, length };
  }

  /** The log in which each of these ballots ends where it says. */
  of(ends: readonly LogEnd[]): SharedLog {
    return ends.reduce(
      (log, { ballot, length }) => ({ ...this.ledBy(ballot, log), length }),
      this.empty,
    );
  }
}

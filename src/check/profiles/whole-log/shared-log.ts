/**
 * Represents logs as paths in a persistent tree, so that they share common prefixes. A log is its
 * last segment, which points to the segment before it, plus a length. Its size is independent of
 * its length, and comparing two logs takes time logarithmic in the number of segments.
 * shared-log.test.ts compares this with the model's plain logs.
 */
import type { LogEnd, Stamp, WholeLog } from '../../../../model/whole-log/whole.js';
import type { Ballot } from '../../../../model/words.js';
import { NO_BALLOT } from '../../../../model/words.js';

/** The entries that one leader appended. */
export interface Chapter {
  readonly id: number;
  readonly ballot: Ballot;
  /** Distinguishes several logs led in the same ballot. It is nonzero only after a violation. */
  readonly twin: number;
  /** The length of the log before this segment. */
  readonly start: number;
  readonly below: Chapter;
  readonly depth: number;
  /**
   * A jump pointer that reaches any ancestor in logarithmic time (Myers 1983, "An applicative
   * random-access stack").
   */
  readonly jump: Chapter;
}

export interface SharedLog {
  readonly last: Chapter;
  readonly length: number;
}

/** Returns the first `upto` entries of a log. */
export function cut({ last, length }: SharedLog, upto: number): SharedLog {
  if (upto >= length) return { last, length };
  let segment = last;
  while (segment.start > upto) segment = segment.jump.start > upto ? segment.jump : segment.below;
  return { last: segment, length: upto };
}

/** Returns the ballot and length by which logs are ranked, as the model does for plain logs. */
export function endIn({ last, length }: SharedLog, stamp: Stamp): LogEnd {
  const isEmpty = stamp === 'entry' && last.start === length;
  return { ballot: (isEmpty ? last.below : last).ballot, length };
}

/** Returns the ancestor segment at this depth. */
export function atDepth(from: Chapter, depth: number): Chapter {
  let segment = from;
  while (segment.depth > depth)
    segment = segment.jump.depth >= depth ? segment.jump : segment.below;
  return segment;
}

/** Returns the last segment that both logs share: their lowest common ancestor. */
export function common(a: Chapter, b: Chapter): Chapter {
  const depth = Math.min(a.depth, b.depth);
  let [left, right] = [atDepth(a, depth), atDepth(b, depth)];
  while (left !== right)
    [left, right] = left.jump === right.jump ? [left.below, right.below] : [left.jump, right.jump];
  return left;
}

/** Gives rival logs a slightly higher ballot of their own, for comparing logs only. */
const comparisonBallot = ({ ballot, twin }: Chapter): Ballot => ballot + twin / 16;

/**
 * Converts two logs to model logs that contain only the segments at which they diverge. Earlier
 * segments are equal, and later ones do not affect a comparison.
 */
export function parting(a: SharedLog, b: SharedLog): readonly [WholeLog, WholeLog] {
  const last = common(a.last, b.last);
  const toModelLog = ({ last: lastSegment, length }: SharedLog): WholeLog => {
    const segments = lastSegment === last ? [last] : [last, atDepth(lastSegment, last.depth + 1)];
    return {
      runs: segments
        .filter(({ depth }) => depth > 0)
        .map((segment) => ({ ballot: comparisonBallot(segment), start: segment.start })),
      length,
    };
  };
  return [toModelLog(a), toModelLog(b)];
}

/** Interns segments, so that equal logs have the same last segment. */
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

  /** Returns the initial log of a leader that adopts the given log. */
  ledBy(ballot: Ballot, { last, length }: SharedLog, twin = 0): SharedLog {
    // Drop the last segment if its leader appended nothing.
    const below = last.depth > 0 && last.start === length ? last.below : last;
    const key = `${below.id} ${ballot} ${twin} ${length}`;
    const { jump } = below;
    const segment = this.known.get(key) ?? {
      id: this.known.size + 1,
      ballot,
      twin,
      start: length,
      below,
      depth: below.depth + 1,
      jump: below.depth - jump.depth === jump.depth - jump.jump.depth ? jump.jump : below,
    };
    this.known.set(key, segment);
    return { last: segment, length };
  }

  /** Builds the log in which each ballot's entries end at the given length. */
  of(ends: readonly LogEnd[]): SharedLog {
    return ends.reduce(
      (log, { ballot, length }) => ({ ...this.ledBy(ballot, log), length }),
      this.empty,
    );
  }
}

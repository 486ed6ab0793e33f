/**
 * Represents logs as paths in a persistent tree, so that they share common prefixes. A log is its
 * last segment, which points to the segment before it, plus a length. Its size is independent of
 * its length, and comparing two logs takes time logarithmic in the number of segments.
 * shared-log.test.ts compares this with the model's plain logs.
 */

import { type Ballot, NO_BALLOT } from '../../../../model/types.js';
import { rivalLeaderId } from '../../../../model/whole-log/cluster.js';
import type { LogEnd, Stamp, WholeLog } from '../../../../model/whole-log/whole-log.js';

/** A run of consecutive log entries that one leader appended. */
export interface LogSegment {
  readonly id: number;
  readonly ballot: Ballot;
  /**
   * Distinguishes the logs of several leaders in the same ballot. It is nonzero only after a
   * violation.
   */
  readonly rivalIndex: number;
  /** The length of the log before this segment. */
  readonly start: number;
  readonly parent: LogSegment;
  readonly depth: number;
  /**
   * A jump pointer that reaches any ancestor in logarithmic time (Myers 1983, "An applicative
   * random-access stack").
   */
  readonly jumpPointer: LogSegment;
}

export interface SharedLog {
  readonly last: LogSegment;
  readonly length: number;
}

/** Returns the first `upto` entries of a log. */
export function logPrefix({ last, length }: SharedLog, upto: number): SharedLog {
  if (upto >= length) return { last, length };
  let segment = last;
  while (segment.start > upto)
    segment = segment.jumpPointer.start > upto ? segment.jumpPointer : segment.parent;
  return { last: segment, length: upto };
}

/**
 * Returns the ballot and length that determine which of two replicated logs is more up to date. The
 * model computes the same pair for its own log representation.
 */
export function endOfSharedLog({ last, length }: SharedLog, stamp: Stamp): LogEnd {
  const isLastSegmentEmpty = stamp === 'entry' && last.start === length;
  return { ballot: (isLastSegmentEmpty ? last.parent : last).ballot, length };
}

/** Returns the ancestor segment at this depth. */
export function ancestorAtDepth(startSegment: LogSegment, depth: number): LogSegment {
  let segment = startSegment;
  while (segment.depth > depth)
    segment = segment.jumpPointer.depth >= depth ? segment.jumpPointer : segment.parent;
  return segment;
}

/** Returns the last segment that both logs share: their lowest common ancestor. */
export function lastCommonSegment(a: LogSegment, b: LogSegment): LogSegment {
  const depth = Math.min(a.depth, b.depth);
  let [left, right] = [ancestorAtDepth(a, depth), ancestorAtDepth(b, depth)];
  while (left !== right)
    [left, right] =
      left.jumpPointer === right.jumpPointer
        ? [left.parent, right.parent]
        : [left.jumpPointer, right.jumpPointer];
  return left;
}

/**
 * Converts two replicated logs to the model's representation, keeping only the runs of entries at
 * which they diverge. Earlier entries are equal, and later ones do not affect a comparison.
 */
export function toComparableLogs(a: SharedLog, b: SharedLog): readonly [WholeLog, WholeLog] {
  const commonSegment = lastCommonSegment(a.last, b.last);
  const toModelLog = ({ last: lastSegment, length }: SharedLog): WholeLog => {
    const segments =
      lastSegment === commonSegment
        ? [commonSegment]
        : [commonSegment, ancestorAtDepth(lastSegment, commonSegment.depth + 1)];
    return {
      runs: segments
        .filter(({ depth }) => depth > 0)
        .map(({ ballot, rivalIndex, start }) => ({
          ballot: rivalLeaderId(ballot, rivalIndex),
          start,
        })),
      length,
    };
  };
  return [toModelLog(a), toModelLog(b)];
}

/** Interns segments, so that equal logs have the same last segment. */
export class SharedLogFactory {
  readonly emptyLog: SharedLog;
  private readonly segmentsByKey = new Map<string, LogSegment>();

  constructor() {
    const root = { id: 0, ballot: NO_BALLOT, rivalIndex: 0, start: 0, depth: 0 } as {
      -readonly [Key in keyof LogSegment]: LogSegment[Key];
    };
    root.parent = root;
    root.jumpPointer = root;
    this.emptyLog = { last: root, length: 0 };
  }

  /** Returns the initial log of a leader that adopts the given log. */
  createLeaderLog(ballot: Ballot, { last, length }: SharedLog, rivalIndex = 0): SharedLog {
    // Drop the last segment if its leader appended nothing.
    const parent = last.depth > 0 && last.start === length ? last.parent : last;
    const key = `${parent.id} ${ballot} ${rivalIndex} ${length}`;
    const { jumpPointer } = parent;
    const segment = this.segmentsByKey.get(key) ?? {
      id: this.segmentsByKey.size + 1,
      ballot,
      rivalIndex,
      start: length,
      parent,
      depth: parent.depth + 1,
      jumpPointer:
        parent.depth - jumpPointer.depth === jumpPointer.depth - jumpPointer.jumpPointer.depth
          ? jumpPointer.jumpPointer
          : parent,
    };
    this.segmentsByKey.set(key, segment);
    return { last: segment, length };
  }
}

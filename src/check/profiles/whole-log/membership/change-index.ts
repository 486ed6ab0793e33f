/**
 * Records which entries of the replicated logs are membership changes. A change belongs to a log
 * segment and not to a node, so every log that has the entry has the change, whether it got the
 * entry through a vote, a snapshot or a restart, and a log that is truncated loses it.
 */

import { configurationInForce } from '../../../../../model/configuration.js';
import type { Ballot } from '../../../../../model/types.js';
import { type LogSegment, type SharedLog, logPrefix } from '../shared-log.js';
import type { NamedVoters } from './voters.js';

export interface LoggedChange {
  /** The position of the entry. */
  readonly from: number;
  /** The ballot in which the entry was written. */
  readonly ballot: Ballot;
  /** Undefined while the change is known only from a `pending` event without members. */
  voters: NamedVoters | undefined;
  /** The trace line that first logged the change. */
  readonly line: number;
}

const segmentOfEntry = (log: SharedLog, position: number): LogSegment =>
  logPrefix(log, position - 1).last;

export class ChangeIndex {
  /** Each segment's changes, sorted by position. */
  private readonly changesBySegment = new Map<LogSegment, LoggedChange[]>();
  private readonly changesByPosition = new Map<number, LoggedChange[]>();
  /** Caches the last change before each segment, so that a search passes each election only once. */
  private readonly inheritedChanges = new Map<LogSegment, LoggedChange | undefined>();
  /** For each segment, the number of entries on which `inheritedChanges` depends. */
  private readonly inheritedLengths = new Map<LogSegment, number>();

  add(log: SharedLog, fields: Omit<LoggedChange, 'ballot'>): LoggedChange {
    const segment = segmentOfEntry(log, fields.from);
    const change = { ...fields, ballot: segment.ballot };
    const changes = this.changesBySegment.get(segment) ?? [];
    let index = changes.length;
    while (index > 0 && changes[index - 1]!.from > change.from) index--;
    changes.splice(index, 0, change);
    this.changesBySegment.set(segment, changes);
    const rivals = this.changesByPosition.get(change.from) ?? [];
    rivals.push(change);
    this.changesByPosition.set(change.from, rivals);
    if (change.from <= (this.inheritedLengths.get(segment) ?? 0)) {
      this.inheritedChanges.clear();
      this.inheritedLengths.clear();
    }
    return change;
  }

  get isEmpty(): boolean {
    return this.changesBySegment.size === 0;
  }

  /** Returns the changes at a position in all logs. */
  allAt(position: number): readonly LoggedChange[] {
    return this.changesByPosition.get(position) ?? [];
  }

  /** Returns the change that is the log's entry at this position, if that entry is a change. */
  at(log: SharedLog, position: number): LoggedChange | undefined {
    const change = this.lastIn(log, position);
    return change?.from === position ? change : undefined;
  }

  /** Returns the last change among the log's first `upto` entries. */
  lastIn(log: SharedLog, upto = log.length): LoggedChange | undefined {
    if (this.isEmpty) return undefined;
    const { last: segment, length } = logPrefix(log, upto);
    return this.lastInSegment(segment, length) ?? this.inheritedBy(segment);
  }

  private lastInSegment(segment: LogSegment, upto: number): LoggedChange | undefined {
    return configurationInForce(upto, this.changesBySegment.get(segment) ?? []);
  }

  private inheritedBy(lastSegment: LogSegment): LoggedChange | undefined {
    const passedSegments: LogSegment[] = [];
    let change: LoggedChange | undefined;
    for (
      let segment = lastSegment;
      segment.depth > 0 && change === undefined;
      segment = segment.parent
    ) {
      if (this.inheritedChanges.has(segment)) {
        change = this.inheritedChanges.get(segment);
        break;
      }
      const { parent, start } = segment;
      passedSegments.push(segment);
      this.inheritedLengths.set(parent, Math.max(start, this.inheritedLengths.get(parent) ?? 0));
      change = this.lastInSegment(parent, start);
    }
    for (const segment of passedSegments) this.inheritedChanges.set(segment, change);
    return change;
  }
}

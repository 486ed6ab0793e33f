/** Checks that the entries on which a snapshot, trim, read, reply or command relies are chosen. */

import { type Guard, allows } from '../../../../../model/guard.js';
import { commonPrefixLength, isLogPrefixOf } from '../../../../../model/whole-log/whole-log.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import { PassedOverLines } from '../../../evidence/passed-over.js';
import type { PassedOver } from '../../../evidence/types.js';
import { type SharedLog, logPrefix, toComparableLogs } from '../shared-log.js';
import type { WholeLogCheckerState } from '../state.js';
import { describeUnchosenEntry } from '../unchosen-entries.js';

/** How the first `upto` entries that a node relies on compare with the chosen entries. */
interface Coverage {
  readonly upto: number;
  /** The number of those entries that are chosen. */
  readonly chosenLength: number;
  /** True if the next entry is not merely unchosen: another entry is chosen in its place. */
  readonly isOverwritten: boolean;
}

export class ChosenPrefix {
  /** The lines that stay unjudged if the trace logs no votes. */
  private readonly linesBeforeVotes = new PassedOverLines();
  private countBeforeVotes = 0;
  private knownLength = 0;
  /** The length up to which the ballots of the chosen entries may be reconstructed wrongly. */
  private doubtfulLength = 0;

  constructor(private readonly checkerState: WholeLogCheckerState) {}

  /** Takes note of newly chosen entries, and returns true if there are any. */
  advance(): boolean {
    const { length } = this.log;
    if (length <= this.knownLength) return false;
    const guessedLength = this.mayLackReplication ? this.unstatedLength : 0;
    if (guessedLength > this.knownLength) this.doubtfulLength = guessedLength;
    this.knownLength = length;
    return true;
  }

  /** True if an append or a vote may be missing so far. */
  private get mayLackReplication(): boolean {
    const { classifier, doubts, symbols } = this.checkerState;
    const logsReplication = symbols.isComplete('accept') && symbols.isComplete('accepted');
    return !logsReplication || classifier.hasProvisionalFinding || doubts.exist;
  }

  /** The chosen log's length, less the entries that events state its last leader wrote and got chosen. */
  private get unstatedLength(): number {
    const { last, length } = this.log;
    const stated = this.checkerState.stated.find(last.ballot);
    if (stated === undefined || stated.chosen.length < length) return length;
    return Math.min(length, Math.max(stated.start.length, last.start));
  }

  /** Returns false if missing events, or a node's initial log, may hide the entry's ballot. */
  knowsBallotOf(entry: number): boolean {
    const nodes = [...this.checkerState.nodes.values()];
    return (
      entry > this.doubtfulLength &&
      !this.checkerState.isEarlyEntry(entry) &&
      nodes.every(({ initialLog }) => initialLog.length < entry)
    );
  }

  private get logsVotes(): boolean {
    return this.checkerState.seenKinds.has('accepted');
  }

  /** The longest chosen log. Without votes, only the nodes' decisions show it. */
  get log(): SharedLog {
    const { chosen, claimedChosenLog } = this.checkerState;
    return (this.logsVotes ? chosen : claimedChosenLog).log;
  }

  /**
   * Returns up to `upto` entries that count as chosen. Beyond the chosen log, those are the entries
   * that some node started with, because they may have been chosen before the trace began.
   */
  entriesUpTo(upto: number, nodeLog: SharedLog): SharedLog {
    let entries = logPrefix(this.log, upto);
    if (entries.length === upto) return entries;
    const ownEntries = logPrefix(nodeLog, upto);
    for (const { initialLog } of this.checkerState.nodes.values()) {
      const candidate = logPrefix(initialLog, upto);
      if (
        isLogPrefixOf(...toComparableLogs(entries, candidate)) &&
        (entries.length < candidate.length ||
          isLogPrefixOf(...toComparableLogs(ownEntries, candidate)))
      )
        entries = candidate;
    }
    return entries;
  }

  /** A node may have learned more entries than it voted for, so `nodeLog` may end before `upto`. */
  coverageOf(nodeLog: SharedLog, upto: number): Coverage {
    const ownEntries = logPrefix(nodeLog, upto);
    const chosenEntries = this.entriesUpTo(upto, nodeLog);
    const sharedLength = commonPrefixLength(...toComparableLogs(ownEntries, chosenEntries));
    const comparedLength = Math.min(ownEntries.length, chosenEntries.length);
    const isOverwritten =
      sharedLength < comparedLength && !this.checkerState.isEarlyEntry(comparedLength);
    return {
      upto,
      chosenLength: isOverwritten ? sharedLength : chosenEntries.length,
      isOverwritten,
    };
  }

  /** Checks a guard that needs the covered entries to be chosen. `got` describes the event. */
  check<C>(
    guard: Guard<C>,
    context: C,
    event: TraceEvent,
    { upto, chosenLength, isOverwritten }: Coverage,
    got: () => string,
  ): boolean {
    const { checkerState } = this;
    if (upto === 0) return true;
    if (!this.logsVotes && !allows(guard, context)) {
      this.recordMissingVotes(event);
      // Such findings are dropped if no vote follows, so they must not crowd out the others.
      if (this.countBeforeVotes > 1) return false;
    }
    // Votes in a blind spot may have chosen the entries, just as they may for a decision.
    const decision: TraceEvent = { at: event.at, kind: 'decided', upto };
    if (event.i !== undefined) decision.i = event.i;
    return checkerState.checkRule(guard, context, isOverwritten ? event : decision, () => ({
      ...(isOverwritten
        ? {
            expected: `only chosen entries, but entry ${chosenLength + 1} of ${event.at} is not the chosen one`,
          }
        : describeUnchosenEntry(checkerState, event.at, chosenLength + 1)),
      got: got(),
      because: [checkerState.chosen.line],
      // A client or a state machine has already seen the entries, so the impact needs no search.
      severity: 'consensus',
    }));
  }

  /** If the header declares votes complete, their absence is evidence, for all rules from now on. */
  private recordMissingVotes(event: TraceEvent): void {
    const { line, seenKinds, symbols } = this.checkerState;
    if (symbols.isComplete('accepted')) seenKinds.add('accepted');
    else {
      this.linesBeforeVotes.add('no-chosen-value', { event, line });
      this.countBeforeVotes += 1;
    }
  }

  passedOver(): PassedOver[] {
    return this.logsVotes ? [] : this.linesBeforeVotes.list();
  }
}

/**
 * The cases in which a run departs from textbook Paxos, but is allowed. A bug can look the same, so
 * each needs its reason in the trace or a declaration, and a pass names those that it used.
 */

import type { RuleId } from './rules.js';

interface Exception {
  /** The rule that the run would otherwise violate. */
  readonly rule: RuleId;
  /** What the nodes did, as a report says it. */
  readonly text: string;
  /** What textbook Paxos requires, and what the event shows instead. */
  readonly expected: string;
  readonly got: string;
  /**
   * Textbook Paxos seems to need the exception if events of this kind are missing: any acceptor's
   * promises, or the node's own events of the other kinds.
   */
  readonly mimickedBy?: 'promise' | 'accepted' | 'applied';
  /** Set if only a node's later steps can show that it lacked the reason. */
  readonly isRefutable?: true;
  /** Set if a trace may state the reason itself. No list in its header then forbids the exception. */
  readonly mayBeDeclared?: true;
}

/** No id may equal a rule's, because the checker counts both in one table. */
export const EXCEPTIONS = {
  'copied-vote': {
    rule: 'promise-kept',
    text: 'a node that stored an entry for which it could not vote knew it to be decided',
    expected: "a vote for a proposal at or above the acceptor's promise",
    got: 'a vote for the decided value, but below that promise or without a proposal',
  },
  'adopted-entry': {
    rule: 'promise-kept',
    text: 'a candidate that stored an entry below its promise took it from a promise that it received',
    expected: "no vote below the acceptor's promise",
    got: 'a lower vote, for a value that a promise reported to this node',
  },
  'resumed-ballot': {
    rule: 'ballot-owned',
    text: 'a restarted leader that used its ballot again remembered what it had proposed in it',
    expected: 'a new ballot after a restart',
    got: 'a ballot that the leader used before its restart',
    isRefutable: true,
  },
  'repeated-prepare': {
    rule: 'ballot-owned',
    text: 'a restarted leader that prepared its ballot again did so on purpose',
    expected: 'a new ballot after a restart',
    got: 'a prepare for a ballot that the leader used before its restart',
  },
  'shared-ballot': {
    rule: 'ballot-owned',
    text: 'several leaders competed for one ballot, as "shared" declares',
    expected: 'one leader for each ballot',
    got: "a prepare for another leader's ballot",
    mayBeDeclared: true,
  },
  'retry-by-id': {
    rule: 'validity',
    text: 'an entry lacked the command of a retry, which no replica executed there',
    expected: 'an entry with the command of each of its requests',
    got: 'an entry without the command of a retry',
  },
  'skipped-retry': {
    rule: 'read-is-fresh',
    text: 'a read lacked an acknowledged slot only where that held a skipped retry',
    expected: 'a read that includes every acknowledged slot',
    got: 'a read that lacks the slot of a skipped retry',
  },
  'resent-vote': {
    rule: 'promise-kept',
    text: 'an acceptor that logged a vote below its promise or highest vote only repeated an earlier one',
    expected: "no vote below the acceptor's promise or highest vote",
    got: 'a lower vote, which is valid only as a repetition',
  },
  'interrupted-vote': {
    rule: 'promise-kept',
    text: 'an acceptor stored a vote just before a crash, and did not log it',
    expected: "no vote below the acceptor's promise or highest vote",
    got: 'a lower vote, which is valid only if it was stored before a crash',
    mayBeDeclared: true,
  },
  'late-promise': {
    rule: 'promise-monotone',
    text: 'an acceptor that promised a ballot below its promise or highest vote still kept both',
    expected: "no promise below the acceptor's promise or highest vote",
    got: 'a promise for a lower ballot',
  },
  'passed-on-proposal': {
    rule: 'promise-reports-highest-vote',
    text: 'a node that reported a proposal without voting for it had heard of it',
    expected: "a report of the acceptor's own highest vote",
    got: 'a report of a proposal for which it logged no vote',
    mimickedBy: 'accepted',
  },
  'kept-chosen-vote': {
    rule: 'promise-reports-highest-vote',
    text: 'a node that reported an older vote than its highest knew that value to be chosen',
    expected: "a report of the acceptor's own highest vote",
    got: 'a report of an older vote, for the chosen value',
  },
  'reported-choice': {
    rule: 'promise-reports-highest-vote',
    text: 'a node that reported a chosen value in place of its vote knew it to be chosen',
    expected: "a report of the acceptor's own highest vote",
    got: 'a report that is not that vote, but has the chosen value',
    mimickedBy: 'accepted',
    mayBeDeclared: true,
  },
  'conclusive-report': {
    rule: 'accept-has-quorum',
    text: 'a leader ended phase 1 early only because a promise reported a chosen value or the previous ballot',
    expected: 'a quorum of promises before the proposal',
    got: 'a proposal that relies on one report of a chosen value or of the previous ballot',
    mimickedBy: 'promise',
  },
  'learned-value': {
    rule: 'accept-has-quorum',
    text: 'a leader proposed a value without the promises for it only because it knew it to be chosen',
    expected: 'a proposal that a quorum of promises justifies',
    got: 'a proposal of the chosen value without such promises',
    mimickedBy: 'promise',
  },
  'lowest-ballot': {
    rule: 'accept-has-quorum',
    text: 'a leader that proposed without a quorum of promises knew that no lower ballot is used',
    expected: 'a quorum of promises before the proposal',
    got: 'a proposal in the lowest ballot without such a quorum',
    mimickedBy: 'promise',
  },
  'remembered-proposal': {
    rule: 'accept-takes-highest-vote',
    text: 'a leader passed over a reported vote only because it remembered a later proposal',
    expected: 'the value of the highest reported vote',
    got: 'the value of a later proposal, which those promises do not report',
    mimickedBy: 'promise',
  },
  'known-collision': {
    rule: 'accept-takes-highest-vote',
    text: 'a leader passed over a reported value only because it had seen votes that rule it out',
    expected: 'the value that the reported votes require',
    got: 'another value, which only votes outside those reports allow',
    mimickedBy: 'promise',
  },
  'trimmed-vote': {
    rule: 'promise-covers-slots',
    text: 'an acceptor that left a vote out of a promise knew that every leader had decided the slot',
    expected: "a promise that reports the acceptor's vote in every slot that it covers",
    got: 'a promise without its vote in a decided slot',
    mayBeDeclared: true,
  },
  'omitted-noop': {
    rule: 'applied-in-order',
    text: 'a replica left out a slot only because it holds the no-op',
    expected: 'every slot applied in order',
    got: 'a jump over a slot that holds the no-op',
    mimickedBy: 'applied',
  },
  'missed-noop': {
    rule: 'read-is-fresh',
    text: 'a read ended before an earlier read did only because the slots in between hold no-ops',
    expected: 'a read that includes every slot of an earlier read',
    got: 'a read that lacks some of them, which hold no-ops',
  },
  'library-entry': {
    rule: 'applied-in-order',
    text: 'a slot that no replica applied holds an entry of the library, and no command',
    expected: 'every slot applied in order',
    got: 'a jump over a slot that no replica applied',
    mimickedBy: 'applied',
  },
  'silent-duplicate': {
    rule: 'same-commands',
    text: 'a replica left out a command only because it repeats an earlier request',
    expected: 'an event for every chosen command',
    got: 'no event for a command that repeats an earlier request',
  },
  'deleted-key': {
    rule: 'restart-remembers',
    text: 'an acceptor that no longer had its vote for a tombstone had deleted the key',
    expected: 'an acceptor that keeps its highest vote',
    got: 'no vote, although it voted for a tombstone',
  },
  'appointed-leader': {
    rule: 'leader-has-quorum',
    text: 'the leader of ballot 0 needed no election',
    expected: 'a quorum of promises before the proposal',
    got: 'a leader of ballot 0 without an election',
    mimickedBy: 'promise',
  },
  'empty-report': {
    rule: 'adopts-most-up-to-date',
    text: 'a leader passed over a more recent replicated log only because it had no entries',
    expected: 'the most recent replicated log that a promise reports',
    got: 'an older one, in place of a more recent one without entries',
    mimickedBy: 'promise',
  },
  'unstored-entry': {
    rule: 'promise-reports-log',
    text: 'a leader that lost entries in a crash had sent them, but neither stored them nor counted its own vote',
    expected: 'a leader that keeps the entries that it sent',
    got: 'a replicated log that lacks some of them after a crash',
  },
  'conflicting-tail': {
    rule: 'promise-reports-log',
    text: 'a node that dropped entries without a vote did so because a later leader had other entries there',
    expected: 'a node that keeps its entries until a vote replaces them',
    got: "a replicated log without some entries that conflict with a later leader's",
  },
} as const satisfies Readonly<Record<string, Exception>>;

export type ExceptionId = keyof typeof EXCEPTIONS;

export const isExceptionId = (id: string): id is ExceptionId => Object.hasOwn(EXCEPTIONS, id);

export const isRefutable = (id: ExceptionId): boolean => 'isRefutable' in EXCEPTIONS[id];

export const mayBeDeclared = (id: ExceptionId): boolean => 'mayBeDeclared' in EXCEPTIONS[id];

export const mimickedBy = (id: ExceptionId): Exception['mimickedBy'] =>
  (EXCEPTIONS[id] as Exception).mimickedBy;

export const describeException = (id: ExceptionId): string =>
  `${EXCEPTIONS[id].text} (exception ${id}, to ${EXCEPTIONS[id].rule})`;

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
  /** Set if only a node's later steps can show that it lacked the reason. */
  readonly isRefutable?: true;
}

/** No id may equal a rule's, because the checker counts both in one table. */
export const EXCEPTIONS = {
  'copied-vote': {
    rule: 'promise-kept',
    text: 'a node that stored an entry for which it could not vote knew it to be decided',
  },
  'adopted-entry': {
    rule: 'promise-kept',
    text: 'a candidate that stored an entry below its promise took it from a promise that it received',
  },
  'resumed-ballot': {
    rule: 'ballot-owned',
    text: 'a restarted leader that used its ballot again remembered what it had proposed in it',
    isRefutable: true,
  },
  'repeated-prepare': {
    rule: 'ballot-owned',
    text: 'a restarted leader that prepared its ballot again did so on purpose',
  },
  'shared-ballot': {
    rule: 'ballot-owned',
    text: 'several leaders competed for one ballot, as "shared" declares',
  },
  'retry-by-id': {
    rule: 'validity',
    text: 'an entry lacked the command of a retry, which no replica executed there',
  },
  'skipped-retry': {
    rule: 'read-is-fresh',
    text: 'a read lacked an acknowledged slot only where that held a skipped retry',
  },
  'resent-vote': {
    rule: 'promise-kept',
    text: 'an acceptor that logged a vote below its promise or highest vote only repeated an earlier one',
  },
  'interrupted-vote': {
    rule: 'promise-kept',
    text: 'an acceptor stored a vote just before a crash, and did not log it',
  },
  'late-promise': {
    rule: 'promise-monotone',
    text: 'an acceptor that promised a ballot below its promise or highest vote still kept both',
  },
  'passed-on-proposal': {
    rule: 'promise-reports-highest-vote',
    text: 'a node that reported a proposal without voting for it had heard of it',
  },
  'kept-chosen-vote': {
    rule: 'promise-reports-highest-vote',
    text: 'a node that reported an older vote than its highest knew that value to be chosen',
  },
  'reported-choice': {
    rule: 'promise-reports-highest-vote',
    text: 'a node that reported a chosen value in place of its vote knew it to be chosen',
  },
  'conclusive-report': {
    rule: 'accept-has-quorum',
    text: 'a leader ended phase 1 early only because a promise reported a chosen value or the previous ballot',
  },
  'learned-value': {
    rule: 'accept-has-quorum',
    text: 'a leader proposed a value without the promises for it only because it knew it to be chosen',
  },
  'lowest-ballot': {
    rule: 'accept-has-quorum',
    text: 'a leader that proposed without a quorum of promises knew that no lower ballot is used',
  },
  'remembered-proposal': {
    rule: 'accept-takes-highest-vote',
    text: 'a leader passed over a reported vote only because it remembered a later proposal',
  },
  'known-collision': {
    rule: 'accept-takes-highest-vote',
    text: 'a leader passed over a reported value only because it had seen votes that rule it out',
  },
  'trimmed-vote': {
    rule: 'promise-covers-slots',
    text: 'an acceptor that left a vote out of a promise knew that every leader had decided the slot',
  },
  'omitted-noop': {
    rule: 'applied-in-order',
    text: 'a replica left out a slot only because it holds the no-op',
  },
  'missed-noop': {
    rule: 'read-is-fresh',
    text: 'a read ended before an earlier read did only because the slots in between hold no-ops',
  },
  'library-entry': {
    rule: 'applied-in-order',
    text: 'a slot that no replica applied holds an entry of the library, and no command',
  },
  'silent-duplicate': {
    rule: 'same-commands',
    text: 'a replica left out a command only because it repeats an earlier request',
  },
  'deleted-key': {
    rule: 'restart-remembers',
    text: 'an acceptor that no longer had its vote for a tombstone had deleted the key',
  },
  'appointed-leader': {
    rule: 'leader-has-quorum',
    text: 'the leader of ballot 0 needed no election',
  },
  'empty-report': {
    rule: 'adopts-most-up-to-date',
    text: 'a leader passed over a more recent replicated log only because it had no entries',
  },
  'unstored-entry': {
    rule: 'promise-reports-log',
    text: 'a leader that lost entries in a crash had sent them, but neither stored them nor counted its own vote',
  },
} as const satisfies Readonly<Record<string, Exception>>;

export type ExceptionId = keyof typeof EXCEPTIONS;

export const isExceptionId = (id: string): id is ExceptionId => Object.hasOwn(EXCEPTIONS, id);

export const isRefutable = (id: ExceptionId): boolean => 'isRefutable' in EXCEPTIONS[id];

export const describeException = (id: ExceptionId): string =>
  `${EXCEPTIONS[id].text} (exception ${id}, to ${EXCEPTIONS[id].rule})`;

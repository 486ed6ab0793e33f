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
    text: 'a node voted below its promise only to copy an entry that it knew to be decided',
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
} as const satisfies Readonly<Record<string, Exception>>;

export type ExceptionId = keyof typeof EXCEPTIONS;

export const isExceptionId = (id: string): id is ExceptionId => Object.hasOwn(EXCEPTIONS, id);

export const isRefutable = (id: ExceptionId): boolean => 'isRefutable' in EXCEPTIONS[id];

export const describeException = (id: ExceptionId): string =>
  `${EXCEPTIONS[id].text} (exception ${id}, to ${EXCEPTIONS[id].rule})`;

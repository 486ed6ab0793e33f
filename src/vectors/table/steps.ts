/** The inputs, outputs and waits from which the generators build test cases. */

import type { Ballot } from '../../../model/types.js';
import type { Ability, Assumption } from './format.js';

/** Single-decree Paxos has no slot. */
export type Slot = number | undefined;

/** A proposal or vote. Single-decree Paxos has no slot, and Multi-Paxos counts slots from 1. */
export interface SlotVote {
  readonly slot?: number;
  readonly ballot: Ballot;
  readonly value: string;
}

/** `hold` leaves the acceptor's write pending after it has received the message. */
export type AcceptorInput =
  | {
      readonly kind: 'prepare';
      readonly ballot: Ballot;
      readonly from?: number;
      readonly hold?: true;
    }
  | { readonly kind: 'accept'; readonly vote: SlotVote; readonly hold?: true }
  | { readonly kind: 'decided'; readonly slot: number; readonly value: string }
  | { readonly kind: 'trim' | 'install'; readonly upto: number };

/** A message from an acceptor to a leader or learner. `acceptor` is an index from 0. */
export type AcceptorReply =
  | {
      readonly kind: 'promise';
      readonly acceptor: number;
      readonly ballot: Ballot;
      readonly votes: readonly SlotVote[];
      readonly floor?: number;
    }
  | { readonly kind: 'accepted'; readonly acceptor: number; readonly vote: SlotVote }
  | {
      readonly kind: 'nack';
      readonly acceptor: number;
      readonly ballot: Ballot;
      readonly of: 'prepare' | 'accept';
      /** Multi-Paxos only: the slot of the refused accept. */
      readonly slot?: number;
      /**
       * The distance from `ballot` up to the acceptor's promise. It is 0 if the acceptor refuses a
       * repeated prepare. Otherwise a rival must own the promised ballot.
       */
      readonly gap: number;
      /** A later ballot of the leader, if `gap` counts from that one instead. */
      readonly gapFrom?: Ballot;
    };

export type Input =
  | AcceptorInput
  | AcceptorReply
  | { readonly kind: 'propose'; readonly value: string }
  | { readonly kind: 'timeout' }
  | { readonly kind: 'restart' };

export interface PromiseOutput {
  readonly kind: 'promise';
  readonly ballot: Ballot;
  /** The slot that this part of a colocated node's promise is about. */
  readonly slot?: number;
  readonly votes: readonly SlotVote[];
  readonly from?: number;
  readonly floor?: number;
  /** The slots for which the acceptor reports the decision instead of its vote. */
  readonly decided?: readonly { readonly slot?: number; readonly value: string }[];
}

export type Output =
  | { readonly kind: 'prepare'; readonly ballot: Ballot }
  | { readonly kind: 'accept' | 'accepted'; readonly vote: SlotVote }
  | PromiseOutput
  | { readonly kind: 'chosen' | 'decided'; readonly slot?: number; readonly value: string };

/**
 * A step that ends the case unless the implementation has sent one of the outputs in `until`. The
 * runner first gives it the `retry` inputs, up to `times` times over.
 */
export interface Wait {
  readonly kind: 'wait';
  /** The step's name after its `?`. Within a file, waits with the same label must be equal. */
  readonly label: string;
  readonly until: readonly Output[];
  readonly retry: readonly Input[];
  readonly times: number;
  /** Set if the inputs between the timeouts test the leader, and do not just prompt it. */
  readonly hasProbes?: true;
}

export const repeatsReplies = ({ retry }: Wait): boolean =>
  retry.some(({ kind }) => kind === 'promise' || kind === 'accepted');

export type Step = Input | Wait;
export type TestCase = readonly Step[];

export interface CaseGroup {
  readonly id: string;
  readonly about: string;
  /** The abilities that all cases need, besides those that follow from their inputs. */
  readonly requires?: readonly Ability[];
  /** The assumptions that rule out all cases of the group. */
  readonly unless?: readonly Assumption[];
  /** Whether an implementation must complete at least one of the cases. */
  readonly isProgress?: boolean;
  readonly cases: readonly TestCase[];
}

/** A runner prints `about` if the group fails, so it says what must happen, and after what. */
export const progressGroup = (
  id: string,
  about: string,
  cases: readonly TestCase[],
): CaseGroup => ({
  id,
  about,
  isProgress: true,
  cases,
});

export interface ClusterShape {
  readonly acceptors: number;
  /** The highest slot that the file's table covers. Absent for single-decree Paxos. */
  readonly slots?: number;
  /** Leaders only: the number of own ballots that the table covers, if it is not the default. */
  readonly ownBallots?: number;
  /** Colocated nodes only: the number of slots in which promises are checked, if not the default. */
  readonly promiseSlots?: number;
}

export const RESTART: Input = { kind: 'restart' };
export const TIMEOUT: Input = { kind: 'timeout' };

/** The value with which a Multi-Paxos leader may fill a gap. */
export const NOOP = 'noop';

/** Values that implementations tend to lose or alter, by their names in a case. */
export const AWKWARD_VALUES = {
  EMPTY: '',
  UNICODE: ' X\u00e9\n"',
  LONG: 'l'.repeat(300),
} as const;

/** A value that every implementation must take. Adapters may read it in base 36, into 31 bits. */
export const LONG_WORD = 'banana';

/**
 * The leader under test is the last of three leaders, so it owns the multiples of 3. It picks its
 * own ballots, which the generators number 3, 6, 9 and so on and a file calls `$1`, `$2`, `$3`. The
 * rivals' ballots 1 and 2 are literal. Their ballots 4 and 5 become `$2-2` and `$2-1`.
 */
export const LEADER_COUNT = 3;

export const isOwnBallot = (ballot: Ballot): boolean => ballot % LEADER_COUNT === 0;

/** The first three acceptors of a colocated cluster are its leaders, so the node is the third. */
export const OWN_ACCEPTOR = LEADER_COUNT - 1;

/** By default, a colocated node's promises are checked in the slots up to this one. */
export const PROMISE_SLOTS = 2;

/** Returns the inputs of a case in order, with each of a wait's retries once. */
export const inputsOf = (testCase: TestCase): Input[] =>
  testCase.flatMap((step) => (step.kind === 'wait' ? [...new Set(step.retry)] : [step]));

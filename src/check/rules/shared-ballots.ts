/** Checks phase 1 of the ballots for which leaders compete (S10 of spec/synod.md). */

import { promisesForBallot } from '../../../model/leader.js';
import { promisedToOneLeader } from '../../../model/rules/cluster-rules.js';
import type { Ballot } from '../../../model/types.js';
import type { PromiseEvent } from '../../trace/wire/wire.js';
import {
  type CheckerContext,
  type EventSite,
  checkRule,
  isComplete,
  markException,
} from './context.js';
import type { CheckedPromise } from './state.js';

const NAME_THE_LEADER =
  'no second promise of a shared ballot, unless both name the same leader in "to"';

export const isForRival = ({ to }: CheckedPromise, leader: string | undefined): boolean =>
  to !== undefined && leader !== undefined && to !== leader;

/** Any leader may prepare a shared ballot. It owns the ballot only once it proposes. */
export function checkSharedPrepare(
  checker: CheckerContext,
  ballot: Ballot,
  { at, line }: EventSite,
): void {
  const { state, symbols } = checker;
  if (state.candidatesFor(ballot).includes(at)) return;
  const rival = state.ballotOwners.find((each) => each.ballot === ballot && each.at !== at);
  state.recordCandidate(ballot, at);
  if (symbols.isInOrder && state.ownerOf(ballot) === undefined)
    reclaimOwnPromise(checker, at, ballot);
  if (rival === undefined) return;
  markException(checker, 'shared-ballot');
  const { repeater } = rival;
  if (repeater === undefined) return;
  checkRule(checker, {
    rule: 'ballot-owned',
    guard: promisedToOneLeader,
    context: { ballot, to: undefined, earlier: undefined },
    line,
    describeViolation: () => ({
      at: symbols.acceptors[repeater]!,
      got: `two promises for ballot ${symbols.names.ballot(ballot)}, which both ${rival.at} and ${at} prepared`,
      expected: NAME_THE_LEADER,
      because: [state.lineOf('promise', repeater, ballot)],
    }),
  });
}

/** A candidate's earlier promise is to itself or, if a rival had prepared the ballot, to either. */
function reclaimOwnPromise(checker: CheckerContext, node: string, ballot: Ballot): void {
  const { state, symbols } = checker;
  const record = state.acceptors[symbols.acceptors.indexOf(node)];
  if (record === undefined) return;
  const promises = record.history.promises.map((promise: CheckedPromise) => {
    const { to, isToInferred, ...unaddressed } = promise;
    if (promise.ballot !== ballot || (to !== undefined && !isToInferred)) return promise;
    const isAlone = isComplete(checker, 'prepare') && state.candidatesFor(ballot).length === 1;
    return isAlone ? { ...unaddressed, to: node } : unaddressed;
  });
  record.history = { ...record.history, promises };
}

/** Checks that the ballot is promised to only one leader. Returns the promise with that leader. */
export function checkSharedPromise(
  checker: CheckerContext,
  event: PromiseEvent,
  promise: CheckedPromise,
  { at, line, got }: EventSite,
): CheckedPromise {
  const { state, symbols } = checker;
  const { ballot } = promise;
  const acceptor = symbols.acceptors.indexOf(at);
  const candidates = isComplete(checker, 'prepare') ? state.candidatesFor(ballot) : [];
  const soleCandidate = candidates.length === 1 ? candidates[0] : undefined;
  const to = event.to ?? soleCandidate;
  const [earlierPromise]: readonly CheckedPromise[] = promisesForBallot(
    state.acceptors[acceptor]!.history,
    ballot,
  );
  if (earlierPromise !== undefined) {
    const earlier = earlierPromise.to ?? soleCandidate;
    checkRule(checker, {
      rule: 'ballot-owned',
      guard: promisedToOneLeader,
      context: { ballot, to, earlier },
      line,
      describeViolation: () => ({
        at,
        got: got(),
        expected:
          to !== undefined && earlier !== undefined
            ? `no promise of this shared ballot to any leader but ${earlier}`
            : NAME_THE_LEADER,
        because: [state.lineOf('promise', acceptor, ballot)],
      }),
    });
    const isNamed = event.to !== undefined && earlierPromise.to !== undefined;
    if (!symbols.isInOrder && !isNamed && soleCandidate !== undefined)
      state.recordRepeater(ballot, acceptor);
  }
  // In a reconstructed order, the prepare that was answered may only be merged later.
  const knownLeader = symbols.isInOrder ? to : event.to;
  if (knownLeader === undefined) return promise;
  return { ...promise, to: knownLeader, ...(event.to === undefined && { isToInferred: true }) };
}

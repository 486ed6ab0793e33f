/**
 * Checks the property FreshBallotDecides on the transition tables, by running the highest ballot
 * alone with each set of live acceptors. The outcome depends on only a few features of each
 * acceptor's state, so results are cached. invariants.slow.test.ts compares the check with the
 * model's definition.
 */

import { liveSets } from '../../../../model/properties/possibility.js';
import { membersOf } from '../../../../model/quorum.js';
import { slotsOf } from '../../../../model/slots.js';
import { type InputAlphabet, lowestBit, slotMask } from '../space/inputs.js';
import type { StateSpace } from '../space/space.js';
import { chosenProposalsReader, chosenValuesReader } from './quorum-readers.js';

/** Returns whether no message has been sent in the highest ballot. */
export const isHighestBallotUnused = (
  { ballots, values }: InputAlphabet,
  sentMessages: number,
): boolean =>
  (sentMessages &
    ((1 << (ballots - 1)) | (((1 << values) - 1) << (ballots + (ballots - 1) * values)))) ===
  0;

/**
 * Returns the check for FreshBallotDecides. It passes if the highest ballot has already started, or
 * if running that ballot chooses a value with every set of live acceptors.
 */
export function createFreshBallotCheck(
  space: StateSpace,
): (sentMessages: number, rows: Int32Array) => boolean {
  const { protocol, inputs, tables, leader } = space;
  const { ballots, values } = inputs;
  const slotMasks = slotsOf(inputs).map((slot) => slotMask(inputs, slot));
  const prepareBit = 1 << (ballots - 1);
  const liveAcceptorSets = liveSets(protocol).map((set) => Int32Array.from(membersOf(set)));
  const actInput = inputs.actions.findIndex((action) => action.kind === 'act');
  const inputCount = inputs.actions.length;
  const step = (acceptor: number, row: number, input: number): number => {
    const { transitionTargets } = tables[acceptor]!;
    return actInput < 0
      ? transitionTargets[row * inputCount + input]!
      : transitionTargets[
          transitionTargets[transitionTargets[row * inputCount + actInput]! * inputCount + input]! *
            inputCount +
            actInput
        ]!;
  };
  /**
   * Returns 1 if the acceptor, in local state `row`, would vote for the value in the highest
   * ballot, and 0 otherwise.
   */
  const wouldVote = (acceptor: number, row: number, value: number): number => {
    const bit = (ballots - 1) * values + value;
    return (tables[acceptor]!.votes[step(acceptor, row, ballots + bit)]! >>> bit) & 1;
  };
  /**
   * In a replicated log, a slot with an already chosen value counts as decided, because acceptors
   * may have compacted that slot.
   */
  const readChosenValues = protocol.slots === undefined ? () => 0 : chosenValuesReader(space);
  const readChosenProposals = chosenProposalsReader(space);
  /** Decides the slots in order, because a slot's quorums can depend on the earlier decisions. */
  const reachesDecision = (
    sentBefore: number,
    rowsBefore: Int32Array,
    liveAcceptors: Int32Array,
  ): boolean => {
    const deliver = (rows: Int32Array, input: number): Int32Array => {
      const nextRows = rows.slice();
      for (const acceptor of liveAcceptors)
        nextRows[acceptor] = step(acceptor, rows[acceptor]!, input);
      return nextRows;
    };
    const chosenBefore = readChosenValues(rowsBefore, sentBefore);
    let sentMessages = sentBefore | prepareBit;
    let rows = deliver(rowsBefore, ballots - 1);
    const decide = (value: number): boolean => {
      if (((leader.allowedValues(ballots, sentMessages, rows) >>> value) & 1) === 0) return false;
      const bit = (ballots - 1) * values + value;
      const nextSent = sentMessages | (1 << (ballots + bit));
      const nextRows = deliver(rows, ballots + bit);
      if (((readChosenProposals(nextRows, nextSent) >>> bit) & 1) === 0) return false;
      sentMessages = nextSent;
      rows = nextRows;
      return true;
    };
    return slotMasks.every((slotValues) => {
      for (let untried = slotValues; untried !== 0; untried &= untried - 1)
        if ((chosenBefore & untried & -untried) !== 0 || decide(lowestBit(untried))) return true;
      return false;
    });
  };
  /**
   * Groups acceptor states that behave identically in the highest ballot: they show the same
   * promises before and after its prepare, and would cast the same votes.
   */
  const classIds = new Map<string, number>();
  const classByRow = tables.map(({ rows }) => new Int32Array(rows.length).fill(-1));
  const classify = (acceptor: number, row: number): number => {
    const nextRow = step(acceptor, row, ballots - 1);
    const signature = [
      leader.promiseClassOf(ballots, acceptor, row),
      leader.promiseClassOf(ballots, acceptor, nextRow),
      protocol.slots === undefined ? 0 : tables[acceptor]!.votes[row]!,
      ...Array.from({ length: values }, (_, value) => wouldVote(acceptor, nextRow, value)),
    ].join();
    if (!classIds.has(signature)) classIds.set(signature, classIds.size);
    return classIds.get(signature)!;
  };
  /**
   * The cache key has one digit per acceptor, which identifies the equivalence class of its state.
   * This is the largest number of classes for which the key is still an exact integer.
   */
  const maxClasses = Math.floor(2 ** (52 / tables.length));
  const resultCache = new Map<number, boolean>();
  const decidesWithEveryLiveSet = (sentMessages: number, rows: Int32Array): boolean =>
    liveAcceptorSets.every((liveAcceptors) => reachesDecision(sentMessages, rows, liveAcceptors));
  return (sentMessages, rows) => {
    if (!isHighestBallotUnused(inputs, sentMessages)) return true;
    // Changing quorums can depend on the proposals, which the cache key omits.
    if (leader.quorumsInForce !== null) return decidesWithEveryLiveSet(sentMessages, rows);
    let key = 0;
    for (let acceptor = 0; acceptor < rows.length; acceptor++) {
      let classId = classByRow[acceptor]![rows[acceptor]!]!;
      if (classId < 0)
        classId = classByRow[acceptor]![rows[acceptor]!] = classify(acceptor, rows[acceptor]!);
      if (classId >= maxClasses) return decidesWithEveryLiveSet(sentMessages, rows);
      key = key * maxClasses + classId;
    }
    let result = resultCache.get(key);
    if (result === undefined)
      resultCache.set(key, (result = decidesWithEveryLiveSet(sentMessages, rows)));
    return result;
  };
}

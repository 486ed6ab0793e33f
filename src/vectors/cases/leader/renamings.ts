/** Rewrites cases in ways that keep them possible: other names, other values, repeats and gaps. */

import { combinationsOf, range } from '../../../../model/util/lists.js';
import { RELATIVE_BALLOTS as notation } from '../../table/notation.js';
import { type SlotVote, type Step, type TestCase, LEADER_COUNT } from '../../table/steps.js';
import { proposalWait, refusal } from './waits.js';

const renameAcceptors = (testCase: TestCase, rename: (acceptor: number) => number): TestCase =>
  testCase.map((step) =>
    'acceptor' in step ? { ...step, acceptor: rename(step.acceptor) } : step,
  );

/** Numbers the acceptors by first appearance, so that cases share their table entries. */
export function normalized(testCase: TestCase): TestCase {
  const order = [...new Set(testCase.flatMap((step) => ('acceptor' in step ? step.acceptor : [])))];
  return renameAcceptors(testCase, (acceptor) => order.indexOf(acceptor));
}

const ORDERS_OF_THREE = combinationsOf([range(0, 2), range(0, 2), range(0, 2)]).filter(
  (order) => new Set(order).size === order.length,
);

/**
 * Returns a function that renames the three acceptors of a case, so that the case adds the fewest
 * promises to those of the cases before it. Promises take most of a Multi-Paxos file's size.
 */
export function promiseSharer(): (testCase: TestCase) => TestCase {
  const sendersByPromise = new Map<string, Set<number>>();
  return (testCase) => {
    const promises = testCase.flatMap((step) => {
      if (step.kind !== 'promise') return [];
      const name = notation.inputName({ ...step, acceptor: 0 });
      if (!sendersByPromise.has(name)) sendersByPromise.set(name, new Set());
      return { acceptor: step.acceptor, senders: sendersByPromise.get(name)! };
    });
    const costs = ORDERS_OF_THREE.map(
      (order) => promises.filter(({ acceptor, senders }) => !senders.has(order[acceptor]!)).length,
    );
    const order = ORDERS_OF_THREE[costs.indexOf(Math.min(...costs))]!;
    for (const { acceptor, senders } of promises) senders.add(order[acceptor]!);
    return renameAcceptors(testCase, (acceptor) => order[acceptor]!);
  };
}

export const mirrored = (testCase: TestCase, acceptorCount: number): TestCase =>
  renameAcceptors(testCase, (acceptor) => acceptorCount - 1 - acceptor);

export const withPromisesTwice = (testCase: TestCase): TestCase =>
  testCase.flatMap((step): Step[] => (step.kind === 'promise' ? [step, step] : [step]));

export function withValue(testCase: TestCase, oldValue: string, newValue: string): TestCase {
  const rename = <T extends Pick<SlotVote, 'value'>>(item: T): T =>
    item.value === oldValue ? { ...item, value: newValue } : item;
  return testCase.map((step): Step => {
    if (step.kind === 'propose') return rename(step);
    if (step.kind === 'promise') return { ...step, votes: step.votes.map(rename) };
    if (step.kind === 'accepted') return { ...step, vote: rename(step.vote) };
    if (step.kind !== 'wait' || step.until[0]?.kind !== 'accept') return step;
    const request = step.retry.find((input) => input.kind === 'propose');
    return proposalWait(rename(step.until[0].vote), request && rename(request).value);
  });
}

/** Returns the ballot that the step waits for, or 0. */
export function awaitedBallot(step: Step): number {
  const output = step.kind === 'wait' ? step.until[0] : undefined;
  return output?.kind === 'prepare' ? output.ballot : 0;
}

/**
 * Lets `acceptor` refuse each ballot but the last with a distant promise. The acceptor must take no
 * other part in the run, because the leader may ignore the refusal and stay below that promise.
 */
export const withDistantRefusals = (testCase: TestCase, acceptor: number, gap: number): TestCase =>
  testCase.flatMap((step) => {
    const refusedBallot = awaitedBallot(step) - LEADER_COUNT;
    return refusedBallot > 0 ? [refusal(acceptor, refusedBallot, 'prepare', gap), step] : [step];
  });

/** Reorders the independent actions of a run so that it is easier to read. */

import { type Action, type Synod, blockers } from '../../../../model/synod.js';
import { type Run, replayActions } from './run.js';

/**
 * Returns whether `laterAction` depends on `earlierAction`, so that the two must not be swapped.
 */
function dependsOn(laterAction: Action, earlierAction: Action): boolean {
  if (
    'acceptor' in laterAction &&
    'acceptor' in earlierAction &&
    laterAction.acceptor === earlierAction.acceptor
  )
    return true;
  if (laterAction.kind === 'learn') return earlierAction.kind === 'vote';
  if (laterAction.kind === 'promise')
    return earlierAction.kind === 'prepare' && earlierAction.ballot === laterAction.ballot;
  if (laterAction.kind === 'vote')
    return (
      earlierAction.kind === 'accept' &&
      earlierAction.ballot === laterAction.ballot &&
      earlierAction.value === laterAction.value
    );
  // A proposal also depends on the promises of lower ballots, because some buggy leaders count
  // those promises toward their quorum.
  if (laterAction.kind === 'accept')
    return (
      (earlierAction.kind === 'promise' || earlierAction.kind === 'prepare') &&
      earlierAction.ballot <= laterAction.ballot
    );
  return false;
}

const ballotOf = (action: Action | undefined): number | undefined =>
  action !== undefined && 'ballot' in action ? action.ballot : undefined;

/**
 * Reorders the actions so that the actions of one ballot stay together, as far as their
 * dependencies allow. When a ballot cannot continue, the earliest action with no pending dependency
 * comes next, preferably one that is not a prepare. The last action stays last.
 */
function groupByBallot(actions: readonly Action[]): Action[] {
  const remainingIndices = [...actions.keys()];
  const orderedActions: Action[] = [];
  const isReady = (index: number): boolean =>
    remainingIndices.every(
      (otherIndex) => otherIndex >= index || !dependsOn(actions[index]!, actions[otherIndex]!),
    );
  while (remainingIndices.length > 0) {
    const readyIndices = remainingIndices.filter(
      (index) => (index !== actions.length - 1 || remainingIndices.length === 1) && isReady(index),
    );
    const nonPrepareIndices = readyIndices.filter((index) => actions[index]!.kind !== 'prepare');
    const sameBallotIndex = readyIndices.find(
      (index) => ballotOf(actions[index]) === ballotOf(orderedActions.at(-1)),
    );
    const nextIndex = sameBallotIndex ?? nonPrepareIndices[0] ?? readyIndices[0]!;
    orderedActions.push(actions[nextIndex]!);
    remainingIndices.splice(remainingIndices.indexOf(nextIndex), 1);
  }
  return orderedActions;
}

/** Returns the reordered run, or the original if the new order would not end in the same state. */
export function reorderForReading(protocol: Synod, run: Run): Run {
  const actions = groupByBallot(run.transitions.map((transition) => transition.action));
  let cluster = run.start;
  for (const action of actions) {
    if (blockers(protocol, cluster, action).length > 0) return run;
    cluster = replayActions({ protocol }, cluster, [action]).transitions[0]!.next;
  }
  const hasSameEndState =
    JSON.stringify(cluster) === JSON.stringify(run.transitions.at(-1)?.next ?? run.start);
  return hasSameEndState ? replayActions({ protocol }, run.start, actions) : run;
}

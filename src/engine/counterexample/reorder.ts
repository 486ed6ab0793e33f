/** Reorders the independent actions of a run so that it is easier to read. */
import type { Action, Synod } from '../../../model/synod.js';
import { blockers } from '../../../model/synod.js';
import type { Run } from './run.js';
import { replayActions } from './run.js';

/** Returns whether the later action must stay after the earlier one. */
function dependsOn(later: Action, earlier: Action): boolean {
  if ('acceptor' in later && 'acceptor' in earlier && later.acceptor === earlier.acceptor)
    return true;
  if (later.kind === 'learn') return earlier.kind === 'vote';
  if (later.kind === 'promise')
    return earlier.kind === 'prepare' && earlier.ballot === later.ballot;
  if (later.kind === 'vote')
    return (
      earlier.kind === 'accept' && earlier.ballot === later.ballot && earlier.value === later.value
    );
  // Some mutants also count promises of lower ballots.
  if (later.kind === 'accept')
    return (
      (earlier.kind === 'promise' || earlier.kind === 'prepare') && earlier.ballot <= later.ballot
    );
  return false;
}

const ballotOf = (action: Action | undefined): number | undefined =>
  action !== undefined && 'ballot' in action ? action.ballot : undefined;

/**
 * Stays with one ballot for as long as possible, then takes the earliest ready action, preferring
 * one that is not a prepare. The last action stays last.
 */
function groupByBallot(actions: readonly Action[]): Action[] {
  const remaining = [...actions.keys()];
  const ordered: Action[] = [];
  const isReady = (index: number): boolean =>
    remaining.every((other) => other >= index || !dependsOn(actions[index]!, actions[other]!));
  while (remaining.length > 0) {
    const readyIndices = remaining.filter(
      (index) => (index !== actions.length - 1 || remaining.length === 1) && isReady(index),
    );
    const nonPrepares = readyIndices.filter((index) => actions[index]!.kind !== 'prepare');
    const sameBallotIndex = readyIndices.find(
      (index) => ballotOf(actions[index]) === ballotOf(ordered.at(-1)),
    );
    const next = sameBallotIndex ?? nonPrepares[0] ?? readyIndices[0]!;
    ordered.push(actions[next]!);
    remaining.splice(remaining.indexOf(next), 1);
  }
  return ordered;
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

/** Explains why entries that a node treats as chosen are not. */

import { includesQuorum, type AcceptorSet } from '../../../../model/quorum.js';
import { isLogPrefixOf } from '../../../../model/whole-log/whole-log.js';
import type { ViolationDetails } from './finding.js';
import { type SharedLog, endOfSharedLog, logPrefix, toComparableLogs } from './shared-log.js';
import type { WholeLogCheckerState } from './state.js';

/** Returns the nodes whose logs contain all entries of `log`, whether or not they voted for them. */
export const nodesHoldingLog = (checkerState: WholeLogCheckerState, log: SharedLog): AcceptorSet =>
  checkerState.acceptorSetOf(
    [...checkerState.nodes]
      .filter(([, node]) => isLogPrefixOf(...toComparableLogs(log, node.log)))
      .map(([id]) => id),
  );

/** Says why the copies of an adopted entry do not count as votes, if a quorum holds such copies. */
function describeCopies(checkerState: WholeLogCheckerState, nodeId: string, entry: number): string {
  const { ballots, formatBallot, membership, nodes, symbols } = checkerState;
  const node = nodes.get(nodeId);
  if (node === undefined || node.log.length < entry) return '';
  const log = logPrefix(node.log, entry);
  const { ballot } = endOfSharedLog(log, symbols.stamp);
  if (ballot >= node.followedBallot) return '';
  const current = ballots.stateOf(node.followedBallot);
  const holders = nodesHoldingLog(checkerState, log);
  if (current.log === undefined || !includesQuorum(membership.quorumsOf(current).phase2, holders))
    return '';
  const adoptedLength = current.log.last.start;
  if (entry > adoptedLength) return '';
  return symbols.stamp === 'entry'
    ? `. A quorum has copies of it, but it is from an older term (${formatBallot(ballot)}). ` +
        `The leader of ${formatBallot(current.ballot)} may commit it only together with an entry ` +
        `of its own term, entry ${adoptedLength + 1} or later (Raft paper, figure 8)`
    : `. A quorum has copies of it, but it is from an older ballot. In ${formatBallot(current.ballot)}, ` +
        `a vote counts only if it covers the whole log that the leader adopted, up to entry ${adoptedLength}`;
}

export const describeUnchosenEntry = (
  checkerState: WholeLogCheckerState,
  nodeId: string,
  entry: number,
): Pick<ViolationDetails, 'expected' | 'unchosenEntry'> => ({
  expected: `earlier votes from a quorum for entry ${entry}${describeCopies(checkerState, nodeId, entry)}`,
  unchosenEntry: entry,
});

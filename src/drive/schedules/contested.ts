/**
 * Scripted schedules in which two values have one vote each and a third ballot adopts the older
 * value. Safety then depends on the acceptors of the third ballot. If one of them forgets its
 * promise, or records its repeated vote under the old ballot, the other value can be chosen too. In
 * other schedules these bugs violate a rule without causing disagreement.
 */
import type { ClusterHarness, ClusterRun } from '../cluster/harness.js';
import type { BallotScript } from './partial-ballots.js';
import { supportsPairScripts, runBallotScripts } from './partial-ballots.js';

export async function* contestedValueRuns(harness: ClusterHarness): AsyncGenerator<ClusterRun> {
  const {
    nodes: [firstNode = '', secondNode = '', thirdNode = ''],
    options,
    hosts,
  } = harness;
  if (!supportsPairScripts(harness)) return;
  const mayRestart = hosts.canCrash && options.crashes > 0;
  const allPlans = [
    ...contestedPlans(firstNode, secondNode, thirdNode),
    ...contestedPlans(firstNode, thirdNode, secondNode),
  ].filter(
    (attempts) => mayRestart || attempts.every(({ restartedNode }) => restartedNode === undefined),
  );
  for (const attempts of allPlans.slice(0, options.schedules))
    if (!options.isLate()) yield runBallotScripts(harness, attempts);
}

function contestedPlans(olderVoter: string, rival: string, neutralNode: string): BallotScript[][] {
  const conflictingBallots: BallotScript[] = [
    { phase1Nodes: [olderVoter, rival], voters: [olderVoter] },
    { phase1Nodes: [rival, neutralNode], voters: [rival] },
  ];
  const rivalRetry: BallotScript = {
    phase1Nodes: [rival, olderVoter],
    voters: [rival, olderVoter],
  };
  return (
    [
      [olderVoter, neutralNode],
      [neutralNode, olderVoter],
    ] as const
  ).flatMap((phase1Nodes) => [
    [...conflictingBallots, { phase1Nodes, voters: phase1Nodes }, rivalRetry],
    [
      ...conflictingBallots,
      { phase1Nodes, voters: phase1Nodes, restartedNode: olderVoter },
      rivalRetry,
    ],
    // In these scripts, a node restarts and then receives the competing leader's delayed proposal.
    ...phase1Nodes.map((restartedNode) => [
      ...conflictingBallots,
      { phase1Nodes, voters: [], restartedNode },
    ]),
  ]);
}

/** Says which cluster sizes a test has left out, and advises on a failure at an unusual size. */

import type { HelloAnswer } from '../../../trace/wire/wire.js';
import { driveProfileOf } from '../../adapter/profiles.js';
import { CLUSTER_DEFAULTS } from '../options/options.js';
import { quorumsFor } from '../recording/trace-recorder.js';
import type { SizeFacts } from './facts.js';
import type { ClusterFinding } from './finding.js';
import type { Selection } from './selection.js';

/** Some bugs need a quorum of three, such as counting one acknowledgement twice. */
export const LARGE_CLUSTER_NODES = 5;

/** In a smaller cluster, every fast quorum contains all nodes. */
const MIN_NODES_FOR_FAST_QUORUMS = 4;

/** Explicit quorums or nodes are valid for only one cluster size. */
export const usesMajorityQuorums = (hello: HelloAnswer): boolean =>
  quorumsFor(hello).kind === 'majority' &&
  hello.fastQuorums === undefined &&
  hello.nodeRoles === undefined;

/** Says what a test of only this size misses. Declared quorums allow no other size. */
function listOtherSizes(nodes: number, hello: HelloAnswer): string[] {
  if (hello.nodeRoles !== undefined)
    return ['other cluster sizes, such as more acceptors or leaders (change "nodeRoles")'];
  if (!usesMajorityQuorums(hello)) return [];
  const remedy = `(test them with --nodes ${CLUSTER_DEFAULTS.nodes + 1})`;
  return [
    nodes % 2 === 1 && `even cluster sizes, at which half may be taken for a majority ${remedy}`,
    driveProfileOf(hello).hasFastBallots &&
      nodes < MIN_NODES_FOR_FAST_QUORUMS &&
      `fast quorums that leave out a node, and recovery from their collisions ${remedy}`,
  ].filter((text) => text !== false);
}

export function listUntestedSizes(
  { usual, hasExtraNode, hasSecondSuite, errors }: SizeFacts,
  { described: { suite }, lacksExtraNode }: Selection,
): string[] {
  if (suite.purpose !== 'main' || suite.coverage.unfinished !== undefined) return [];
  const listRefusal = (size: number, test = ''): string[] =>
    errors.has(size) ? [`${size} nodes${test} (${errors.get(size)!.split('\n')[0]!})`] : [];
  return [
    ...(hasExtraNode ? [] : listOtherSizes(usual, suite.hello)),
    ...listRefusal(LARGE_CLUSTER_NODES),
    ...(lacksExtraNode ? listRefusal(usual + 1, hasSecondSuite ? '' : ' split into halves') : []),
  ];
}

export const adviseUsualSize = (size: number, usual: number): string =>
  `If your design does not support ${size} nodes, test only a size that it does: use --nodes ${usual}.`;

export const adviseOnFailingSize = (size: number, { usual, errors }: SizeFacts): string =>
  (errors.has(size) ? `This failure was seen only with more than ${usual} nodes. ` : '') +
  adviseUsualSize(size, usual);

/** A design may be meant for only odd sizes, and its user has not asked for this one. */
export function adviseOnSizes(findings: readonly ClusterFinding[], sizes: SizeFacts): string[] {
  // The advice stands under the first failure, so it must hold for the run that is shown there.
  const [first] = findings;
  if (first === undefined) return [];
  const failsAtUsualSize = findings.some(
    ({ rule, nodes }) => rule === first.rule && nodes % 2 === 1 && !sizes.errors.has(nodes),
  );
  const { nodes } = first.shortRun ?? first;
  return failsAtUsualSize || nodes === sizes.usual ? [] : [adviseOnFailingSize(nodes, sizes)];
}

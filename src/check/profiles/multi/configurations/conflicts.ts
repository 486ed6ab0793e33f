/**
 * Determines the safety impact of configuration conflicts: nodes that disagree may use quorums that
 * do not intersect.
 */

import type { Configuration } from '../../../../../model/configuration.js';
import {
  type AcceptorSet,
  type Quorums,
  disjointQuorums,
  membersOf,
  sizeOf,
} from '../../../../../model/quorum.js';
import { sameConfiguration } from '../../../../../model/rules/log-rules.js';
import type { QuorumRule, Role, TraceHeader } from '../../../../trace/wire/wire.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';
import type { Resolution } from '../../../evidence/resolution.js';
import type { Finding } from '../../../rules/finding.js';

/**
 * The phase 1 quorums that leaders may use in one slot, and the phase 2 quorums that leaders and
 * learners may use there.
 */
export type QuorumMix = Pick<Quorums, 'phase1' | 'phase2'>;

/**
 * A violation in which nodes may use different configurations for one slot. It holds the finding,
 * and the quorums that those nodes may use.
 */
export interface ConfigurationConflict {
  readonly finding: Finding;
  readonly quorumMixes: () => readonly QuorumMix[];
  /** Set if the only fault is that the node adopted the epoch late, or never. */
  readonly lateAdoption?: LateAdoption;
}

interface LateAdoption {
  readonly epoch: { readonly from: number; readonly isRestated: boolean };
  /** False if the finding is at a proposal, before which the node has not logged the epoch. */
  readonly isLogged: boolean;
}

/** Returns true if the node can be taken to have adopted the epoch before a late trace starts. */
export function isAdoptedBeforeStart(
  { finding: { at = '' }, lateAdoption }: ConfigurationConflict,
  spots: BlindSpots,
): boolean {
  if (lateAdoption === undefined || spots.startOf(at).kind !== 'cut') return false;
  const { epoch, isLogged } = lateAdoption;
  return epoch.isRestated || (!isLogged && epoch.from <= spots.lastEarlySlotOf([at]) + 1);
}

/**
 * Returns how a late adoption may repeat one from before the trace, as after a restart. That needs
 * a configuration whose first slot is not far beyond the trace's start.
 */
export function resolveLateAdoption(
  { finding: { at = '' }, lateAdoption }: ConfigurationConflict,
  spots: BlindSpots,
): Resolution | undefined {
  if (lateAdoption === undefined) return undefined;
  const isExplained = (view: BlindSpots): boolean =>
    view.startOf(at).kind !== 'whole' && view.mayHaveBeenInProgress(lateAdoption.epoch.from, at);
  if (isExplained(spots))
    return { needs: ['configure'], blindSpots: [spots.describeOpenStart(at)] };
  spots.testRunStartAssumption(at, isExplained);
  return undefined;
}

/** One version of an epoch's configuration, and the nodes that logged it. */
export interface EpochClaim {
  readonly configuration: Configuration;
  readonly loggingNodes: Set<string>;
}

/** Records a node's version of an epoch, and returns true if that version is new. */
export function recordClaim(
  claims: EpochClaim[],
  configuration: Configuration,
  node: string,
  canStore: boolean,
): boolean {
  const existingClaim = claims.find((claim) =>
    sameConfiguration(claim.configuration, configuration),
  );
  existingClaim?.loggingNodes.add(node);
  if (existingClaim === undefined && canStore)
    claims.push({ configuration, loggingNodes: new Set([node]) });
  return existingClaim === undefined;
}

/** Returns the union of several quorum systems. */
export const mergeQuorums = (...mixes: readonly QuorumMix[]): QuorumMix => ({
  phase1: [...new Set(mixes.flatMap(({ phase1 }) => phase1))],
  phase2: [...new Set(mixes.flatMap(({ phase2 }) => phase2))],
});

/** The node roles that count votes toward a phase 2 quorum. */
const VOTE_COUNTING_ROLES: readonly Role[] = ['leader', 'learner'];

/**
 * Returns the quorums in use when nodes disagree on an epoch's configuration. The result has one
 * entry for each slot at which some version of the configuration starts. Before its own version
 * starts, a node uses `previousQuorums`.
 *
 * Only leaders and learners matter, because acceptors need not know the configuration. Nodes that
 * logged no version are assumed to use the header's version, or else the first version that a
 * leader or learner logged.
 */
export function findQuorumMixes(
  claims: readonly EpochClaim[],
  previousQuorums: Quorums,
  { nodes }: Pick<TraceHeader, 'nodes'>,
): QuorumMix[] {
  const isLoggedByRole = ({ loggingNodes }: EpochClaim, roles: readonly Role[]): boolean =>
    nodes.some(
      (node) => loggingNodes.has(node.id) && node.roles.some((role) => roles.includes(role)),
    );
  const silentNodes = nodes.filter(({ id }) =>
    claims.every(({ loggingNodes }) => !loggingNodes.has(id)),
  );
  // A version of the configuration that no node has logged (`holders` is empty) is the one from the
  // trace header.
  const defaultClaim =
    claims.find(
      (claim) => claim.loggingNodes.size === 0 || isLoggedByRole(claim, VOTE_COUNTING_ROLES),
    ) ?? claims[0];
  const hasRole = (claim: EpochClaim, roles: readonly Role[]): boolean =>
    isLoggedByRole(claim, roles) ||
    (claim === defaultClaim &&
      silentNodes.some((node) => node.roles.some((role) => roles.includes(role))));
  const startSlots = [...new Set(claims.map(({ configuration }) => configuration.from))].sort(
    (a, b) => a - b,
  );
  return startSlots.map((slot) => {
    const quorumsOf = ({ configuration }: EpochClaim): Quorums =>
      configuration.from <= slot ? configuration.quorums : previousQuorums;
    return {
      phase1: mergeQuorums(...claims.filter((claim) => hasRole(claim, ['leader'])).map(quorumsOf))
        .phase1,
      phase2: mergeQuorums(
        ...claims.filter((claim) => hasRole(claim, VOTE_COUNTING_ROLES)).map(quorumsOf),
      ).phase2,
    };
  });
}

export const toExplicitSetsRule = (
  { phase1, phase2 }: QuorumMix,
  acceptors: readonly string[],
): QuorumRule => {
  const toNodeIds = (sets: readonly AcceptorSet[]): string[][] =>
    sets.map((set) => membersOf(set).map((member) => acceptors[member]!));
  return { kind: 'sets', phase1: toNodeIds(phase1), phase2: toNodeIds(phase2) };
};

/**
 * Returns a small quorum rule that contains a disjoint phase 1 and phase 2 quorum from one of
 * `quorumMixes`, or null if all quorums intersect.
 */
export function findDisjointQuorumRule(
  quorumMixes: readonly QuorumMix[],
  acceptors: readonly string[],
): QuorumRule | null {
  for (const { phase1, phase2 } of quorumMixes) {
    const disjointPair = disjointQuorums({ phase1, phase2 });
    if (disjointPair === null) continue;
    const [phase1Quorum, phase2Quorum] = disjointPair;
    const closestQuorum = (sets: readonly AcceptorSet[]): AcceptorSet =>
      sets.reduce((closestSet, set) =>
        sizeOf(set & ~(phase1Quorum | phase2Quorum)) <
        sizeOf(closestSet & ~(phase1Quorum | phase2Quorum))
          ? set
          : closestSet,
      );
    return toExplicitSetsRule(
      {
        phase1: [phase1Quorum, closestQuorum(phase1)],
        phase2: [phase2Quorum, closestQuorum(phase2)],
      },
      acceptors,
    );
  }
  return null;
}

/**
 * Judges the violations of quorum rules together. The impact search assumes the declared quorums
 * from a violation on, but nodes that once took a set for a quorum will do so again.
 */

import { allows } from '../../../model/guard.js';
import {
  type AcceptorSet,
  type Quorums,
  includesQuorum,
  membersOf,
  setsOfSize,
  sizeOf,
} from '../../../model/quorum.js';
import { quorumsIntersect } from '../../../model/rules/cluster-rules.js';
import type { QuorumRule, TraceHeader } from '../../trace/wire/wire.js';
import type { BlindSpots } from '../evidence/blind-spots.js';
import { acceptorsOf } from '../rules/compile.js';
import type { Finding } from '../rules/finding.js';
import { quorumGuardOf } from '../rules/header.js';
import type { QuorumUse, ShortQuorum } from '../rules/short-quorum.js';

export interface UsedQuorums {
  /** Whether the sets miss each other, or else whether all sets of their sizes would intersect. */
  readonly kind: 'disjoint' | 'unsafe-sizes' | 'safe-sizes';
  /** The two disjoint sets, or else the smallest set of each phase. */
  readonly sets: readonly (Pick<Finding, 'line' | 'slot' | 'at'> & {
    readonly phase: 1 | 2;
    readonly acceptors: readonly string[];
  })[];
  /** For safe sizes, the header fields that allow the sets. */
  readonly declaration?: Pick<TraceHeader, 'quorums' | 'fastQuorums'>;
}

type Sets = readonly AcceptorSet[];

const unionOf = (sets: Sets): AcceptorSet => sets.reduce((union, set) => union | set, 0);

const subsetsOf = (members: AcceptorSet, size: number): Sets =>
  setsOfSize(32 - Math.clz32(members), size).filter((set) => (set & members) === set);

/** Returns k if the quorums are "any k of the members". */
function thresholdOf(sets: Sets): number | undefined {
  const size = sizeOf(sets[0]!);
  const isUniform = sets.every((set) => sizeOf(set) === size);
  return isUniform && sets.length === subsetsOf(unionOf(sets), size).length ? size : undefined;
}

function withSets(declared: Sets, used: Sets): Sets {
  return [...new Set([...declared.filter((set) => !includesQuorum(used, set)), ...used])];
}

/** Sizes say nothing about weighted or listed quorums, which gain only the sets themselves. */
function withSizesOf(declared: Sets, used: Sets): Sets {
  const threshold = thresholdOf(declared);
  return threshold === undefined
    ? withSets(declared, used)
    : subsetsOf(unionOf(declared), Math.min(threshold, ...used.map(sizeOf)));
}

function requiredSets({ declared, phase, isFast }: Omit<ShortQuorum, 'acceptors'>): Sets {
  const { phase1, phase2, fast } = declared;
  if (isFast === true) return phase === 1 ? (fast!.phase1 ?? fast!.sets) : fast!.sets;
  return phase === 1 ? phase1 : phase2;
}

const usesIn = <T extends ShortQuorum>(uses: readonly T[], phase: 1 | 2, isFast: boolean): T[] =>
  uses.filter((use) => use.phase === phase && (use.isFast ?? false) === isFast);

/** Returns the quorums of the uses' configuration, extended so that they allow every use. */
function allowing(uses: readonly ShortQuorum[], extend: typeof withSets): Quorums {
  const { declared } = uses[0]!;
  const setsIn = (phase: 1 | 2, isFast: boolean): Sets =>
    extend(requiredSets({ declared, phase, isFast }), [
      ...new Set(usesIn(uses, phase, isFast).map(({ acceptors }) => acceptors)),
    ]);
  return {
    ...declared,
    symmetric: false,
    phase1: setsIn(1, false),
    phase2: setsIn(2, false),
    ...(declared.fast && {
      fast: { ...declared.fast, phase1: setsIn(1, true), sets: setsIn(2, true) },
    }),
  };
}

/**
 * Takes the short quorum, if any, of every violation in a run. Returns true if the run is correct
 * under other quorums that intersect and include the declared ones, so that no impact search can
 * find a counterexample.
 */
export function isFlexibleRun(violations: readonly (ShortQuorum | undefined)[]): boolean {
  const uses = violations.filter((use) => use !== undefined);
  return (
    uses.length === violations.length &&
    uses.every((use) => use.ignoresReport !== true && use.declared === uses[0]!.declared) &&
    allows(quorumsIntersect, allowing(uses, withSets))
  );
}

const namesIn = (set: AcceptorSet, ids: readonly string[]): string[] =>
  membersOf(set).map((acceptor) => ids[acceptor]!);

function ruleFor(phase1Sets: Sets, phase2Sets: Sets, ids: readonly string[]): QuorumRule {
  const [phase1, phase2] = [thresholdOf(phase1Sets), thresholdOf(phase2Sets)];
  const members = unionOf(phase1Sets);
  if (phase1 === undefined || phase2 === undefined || members !== unionOf(phase2Sets)) {
    const list = (sets: Sets): string[][] => sets.map((set) => namesIn(set, ids));
    return { kind: 'sets', phase1: list(phase1Sets), phase2: list(phase2Sets) };
  }
  if (sizeOf(members) === ids.length) return { kind: 'flexible', phase1, phase2 };
  const weights = Object.fromEntries(namesIn(members, ids).map((id) => [id, 1]));
  return { kind: 'weighted', weights, phase1, phase2 };
}

function judgeConfiguration(uses: readonly QuorumUse[], header: TraceHeader): UsedQuorums {
  const ids = acceptorsOf(header);
  const describe = (shown: readonly QuorumUse[]): UsedQuorums['sets'] =>
    shown.map(({ phase, acceptors, finding: { line, slot, at } }) => ({
      phase,
      acceptors: namesIn(acceptors, ids),
      line,
      at,
      ...(slot !== undefined && { slot }),
    }));
  for (const election of uses.filter(({ phase }) => phase === 1)) {
    const decision = uses.find(
      ({ phase, acceptors }) => phase === 2 && (acceptors & election.acceptors) === 0,
    );
    if (decision !== undefined) return { kind: 'disjoint', sets: describe([election, decision]) };
  }

  const bySize = [...uses].sort((a, b) => sizeOf(a.acceptors) - sizeOf(b.acceptors));
  const sets = describe(
    ([1, 2] as const).flatMap((phase) =>
      [false, true].flatMap((isFast) => usesIn(bySize, phase, isFast).slice(0, 1)),
    ),
  );
  const quorums = allowing(uses, withSizesOf);
  if (!allows(quorumGuardOf(header), quorums)) return { kind: 'unsafe-sizes', sets };
  const { phase1, phase2, fast } = quorums;
  const declaration = {
    quorums: ruleFor(phase1, phase2, ids),
    ...(fast && { fastQuorums: ruleFor(fast.phase1!, fast.sets, ids) }),
  };
  return { kind: 'safe-sizes', sets, declaration };
}

/** Keeps the uses whose acceptors are known to be all that the node relied on. */
function certainUses(uses: readonly QuorumUse[], spots: BlindSpots): QuorumUse[] {
  const ids = acceptorsOf(spots.header);
  const leaderOf = ({ leader = '' }: QuorumUse): AcceptorSet =>
    ids.includes(leader) ? 1 << ids.indexOf(leader) : 0;
  const { loggedPhases } = spots.survey.ownAnswers;
  const isWhole = spots.showsWholeRun;
  return uses.flatMap((use) => {
    const required = requiredSets(use);
    const members = unionOf(required);
    const acceptors = use.acceptors | (loggedPhases.has(use.phase) ? 0 : leaderOf(use));
    if (use.isNeedless === true || use.acceptors === 0 || includesQuorum(required, acceptors))
      return [];
    // A node that counts outsiders is wrong about the configuration, not about its quorums.
    if ((use.acceptors & ~members) !== 0) return [];
    // If one more answer would complete a quorum, a definite violation means that none is missing.
    const isCertain =
      isWhole ||
      membersOf(members & ~acceptors).every((other) =>
        includesQuorum(required, use.acceptors | (1 << other)),
      );
    return isCertain ? { ...use, acceptors: acceptors & members } : [];
  });
}

/** Returns the worst result of any configuration, or undefined if no violation shows a quorum. */
export function judgeUsedQuorums(
  uses: readonly QuorumUse[],
  spots: BlindSpots,
): UsedQuorums | undefined {
  const configurations = new Map<string, Map<string, QuorumUse>>();
  for (const use of certainUses(uses, spots)) {
    const configuration = `${use.declared.phase1.join()} ${use.declared.phase2.join()}`;
    const firstUses = configurations.get(configuration) ?? new Map<string, QuorumUse>();
    const key = `${use.phase} ${use.isFast} ${use.acceptors}`;
    if (!firstUses.has(key)) configurations.set(configuration, firstUses.set(key, use));
  }
  const results = [...configurations.values()].map((firstUses) =>
    judgeConfiguration([...firstUses.values()], spots.header),
  );
  return (
    results.find(({ kind }) => kind === 'disjoint') ??
    results.find(({ kind }) => kind === 'unsafe-sizes') ??
    results[0]
  );
}

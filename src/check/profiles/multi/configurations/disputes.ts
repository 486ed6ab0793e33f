/** What it can cost that nodes do not go by the same configuration: two of them may go by quorums that do not meet. */
import type { Configuration } from '../../../../../model/configuration.js';
import { sameConfiguration } from '../../../../../model/rules/log-rules.js';
import type { AcceptorSet, Quorums } from '../../../../../model/quorum.js';
import { disjointQuorums, membersOf, sizeOf } from '../../../../../model/quorum.js';
import type { QuorumRule, Role, TraceHeader } from '../../../../trace/wire/wire.js';
import type { Finding } from '../../../rules/finding.js';

/** Quorums that leaders may promise themselves in one slot, and those that leaders and learners may count votes by. */
export type Mixture = Pick<Quorums, 'phase1' | 'phase2'>;

/** A finding about configurations, and by which quorums nodes may go in one slot because of it. */
export interface Dispute {
  readonly finding: Finding;
  readonly mixtures: () => readonly Mixture[];
}

/** What was said of an epoch, and by whom. */
export interface Held {
  readonly said: Configuration;
  readonly holders: Set<string>;
}

/** Notes it; true if it had not been said before. */
export function hold(held: Held[], said: Configuration, node: string, hasRoom: boolean): boolean {
  const known = held.find((each) => sameConfiguration(each.said, said));
  known?.holders.add(node);
  if (known === undefined && hasRoom) held.push({ said, holders: new Set([node]) });
  return known === undefined;
}

/** Any node may go by any of these. */
export const mixed = (...all: readonly Mixture[]): Mixture => ({
  phase1: [...new Set(all.flatMap(({ phase1 }) => phase1))],
  phase2: [...new Set(all.flatMap(({ phase2 }) => phase2))],
});

/** They count votes. */
const COUNTING: readonly Role[] = ['leader', 'learner'];

/**
 * Nodes that hold different things of an epoch: slot by slot, from where the first of them takes it to begin; until then each goes by
 * what was in force `before`. Only leaders open ballots and propose; acceptors need not know who counts. Nodes that say nothing
 * hold what the header, or else a leader or learner, said first.
 */
export function mixturesOf(
  held: readonly Held[],
  before: Quorums,
  { nodes }: Pick<TraceHeader, 'nodes'>,
): Mixture[] {
  const isHolder = ({ holders }: Held, roles: readonly Role[]): boolean =>
    nodes.some((node) => holders.has(node.id) && node.roles.some((role) => roles.includes(role)));
  const silent = nodes.filter(({ id }) => held.every(({ holders }) => !holders.has(id)));
  // What the header says nobody else need say.
  const usual = held.find((each) => each.holders.size === 0 || isHolder(each, COUNTING)) ?? held[0];
  const hasRole = (each: Held, roles: readonly Role[]): boolean =>
    isHolder(each, roles) ||
    (each === usual && silent.some((node) => node.roles.some((role) => roles.includes(role))));
  const begins = [...new Set(held.map(({ said }) => said.from))].sort((one, other) => one - other);
  return begins.map((slot) => {
    const quorumsOf = ({ said }: Held): Quorums => (said.from <= slot ? said.quorums : before);
    return {
      phase1: mixed(...held.filter((each) => hasRole(each, ['leader'])).map(quorumsOf)).phase1,
      phase2: mixed(...held.filter((each) => hasRole(each, COUNTING)).map(quorumsOf)).phase2,
    };
  });
}

export const setsRule = ({ phase1, phase2 }: Mixture, acceptors: readonly string[]): QuorumRule => {
  const named = (sets: readonly AcceptorSet[]): string[][] =>
    sets.map((set) => membersOf(set).map((member) => acceptors[member]!));
  return { kind: 'sets', phase1: named(phase1), phase2: named(phase2) };
};

/** A few of these quorums that do not all meet, as few as show it; null if all meet. */
export function apart(
  mixtures: readonly Mixture[],
  acceptors: readonly string[],
): QuorumRule | null {
  for (const { phase1, phase2 } of mixtures) {
    const found = disjointQuorums({ phase1, phase2 });
    if (found === null) continue;
    const [one, two] = found;
    const nearest = (sets: readonly AcceptorSet[]): AcceptorSet =>
      sets.reduce((best, set) =>
        sizeOf(set & ~(one | two)) < sizeOf(best & ~(one | two)) ? set : best,
      );
    return setsRule({ phase1: [one, nearest(phase1)], phase2: [two, nearest(phase2)] }, acceptors);
  }
  return null;
}

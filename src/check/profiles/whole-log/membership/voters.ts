/**
 * Converts the members and quorums of `configure` events to the model's `Voters`. Equal
 * configurations share one object, so they can be compared by identity and their quorums are built
 * only once.
 */

import { type AcceptorSet, type Quorums, setOf } from '../../../../../model/quorum.js';
import { type Voters, majorityVoters } from '../../../../../model/whole-log/membership.js';
import { canonicalJson } from '../../../../trace/wire/values.js';
import type { ConfigureEvent, QuorumRule } from '../../../../trace/wire/wire.js';
import { quorumsOf } from '../../../rules/compile.js';
import { toQuorumRule } from '../../../symbols/member-quorums.js';
import type { WholeLogSymbols } from '../symbols.js';

export interface NamedVoters extends Voters {
  readonly quorums: Quorums;
}

const MAJORITY: QuorumRule = { kind: 'majority' };

const keyOf = (members: AcceptorSet, outgoing: AcceptorSet, rule: QuorumRule): string =>
  `${members} ${outgoing} ${canonicalJson(rule)}`;

export class VotersTable {
  /** The configuration that the header's `quorums` describe. */
  readonly initial: NamedVoters;
  private readonly votersByKey = new Map<string, NamedVoters>();

  constructor(private readonly symbols: WholeLogSymbols) {
    const { quorums, header } = symbols;
    const members = [...quorums.phase1, ...quorums.phase2].reduce((union, set) => union | set, 0);
    this.initial = { members, outgoing: 0, quorums };
    this.votersByKey.set(keyOf(members, 0, header.quorums), this.initial);
  }

  /** Returns undefined for a pending change that does not name its members. */
  votersOf(
    event: Pick<ConfigureEvent, 'members' | 'outgoing' | 'quorums'>,
  ): NamedVoters | undefined {
    const { members: memberIds, outgoing: outgoingIds = [], quorums: rule = MAJORITY } = event;
    if (memberIds === undefined) return undefined;
    const { acceptors } = this.symbols;
    const toSet = (ids: readonly string[]): AcceptorSet =>
      setOf(ids.map((id) => acceptors.indexOf(id)));
    const [members, outgoing] = [toSet(memberIds), toSet(outgoingIds)];
    const key = keyOf(members, outgoing, rule);
    const knownVoters = this.votersByKey.get(key);
    if (knownVoters !== undefined) return knownVoters;
    const quorums =
      rule.kind === 'majority'
        ? {
            name: outgoing === 0 ? 'majorities' : `joint with {${outgoingIds.join(', ')}}`,
            acceptors: acceptors.length,
            symmetric: false,
            ...majorityVoters(members, outgoing).quorums,
          }
        : quorumsOf(toQuorumRule({ members: memberIds, quorums: rule }, acceptors), acceptors);
    const voters = { members, outgoing, quorums };
    this.votersByKey.set(key, voters);
    return voters;
  }
}

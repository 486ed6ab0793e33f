/** Translates the quorums of a `configure` event. */

import type { EpochConfigureEvent } from '../../trace/wire/slots.js';
import type { QuorumRule } from '../../trace/wire/wire.js';

/**
 * Expresses a configuration's quorums over all acceptors that the header declares. Non-members
 * belong to no quorum.
 */
export function toQuorumRule(
  { members, quorums }: Pick<EpochConfigureEvent, 'members' | 'quorums'>,
  acceptors: readonly string[],
): QuorumRule {
  const weights = (weightOf: (id: string) => number): Record<string, number> =>
    Object.fromEntries(acceptors.map((id) => [id, members.includes(id) ? weightOf(id) : 0]));
  const includesAllAcceptors = members.length === acceptors.length;
  switch (quorums.kind) {
    case 'majority': {
      const majority = Math.floor(members.length / 2) + 1;
      return includesAllAcceptors
        ? quorums
        : { kind: 'weighted', weights: weights(() => 1), phase1: majority, phase2: majority };
    }
    case 'flexible':
      return includesAllAcceptors
        ? quorums
        : {
            kind: 'weighted',
            weights: weights(() => 1),
            phase1: quorums.phase1,
            phase2: quorums.phase2,
          };
    case 'weighted':
      return includesAllAcceptors
        ? quorums
        : { ...quorums, weights: weights((id) => quorums.weights[id] ?? 0) };
    case 'sets':
      return quorums;
  }
}

/** Describes the sets of acceptors that served as quorums, although the trace declares others. */

import type { UsedQuorums } from '../../check/diagnosis/used-quorums.js';
import type { CheckResult } from '../../check/pipeline.js';
import { slotSuffix } from '../text/event.js';
import { traceOfFinding } from './event-lookup.js';
import type { ConsequenceSummary } from './impact.js';
import { formatLineReference } from './places.js';
import { checkWordingOf } from './profiles.js';

function conclusionOf(result: CheckResult, { kind, declaration }: UsedQuorums): string[] {
  if (kind === 'safe-sizes')
    return [
      'Such quorums always intersect. If they are intended, replace the declared ones with:',
      JSON.stringify(declaration).slice(1, -1),
    ];
  const failure = checkWordingOf(result).describePossibleFailure(result);
  return [
    kind === 'disjoint'
      ? `These sets have no acceptor in common, so a leader can miss a decision, and ${failure}.`
      : `Such quorums need not intersect. In a run in which they do not, ${failure}.`,
    'Check how the nodes count promises and votes: a majority is more than half of the acceptors.',
  ];
}

export function summarizeUsedQuorums(result: CheckResult): ConsequenceSummary[] {
  const { usedQuorums } = result;
  if (usedQuorums === undefined) return [];
  const uses = usedQuorums.sets.map((set) => {
    const step = set.phase === 1 ? 'proposed with promises' : 'decided with votes';
    return (
      `Phase ${set.phase}: ${set.at} ${step} from {${set.acceptors.join(', ')}}` +
      `${slotSuffix(set.slot)} (${formatLineReference(traceOfFinding(result, set), set.line)}).`
    );
  });
  const facts = [...uses, ...conclusionOf(result, usedQuorums)];
  return [{ heading: 'Quorums in use', facts, steps: [] }];
}

/** Words an analysis with the values that the nodes logged, in place of the labels of labels.ts. */

import { shortenWithDigest } from '../../../trace/parse/show.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import type { Consequence } from '../../diagnosis/impact-search.js';
import type { CompiledTrace } from '../../rules/compile.js';
import type { Finding } from '../../rules/finding.js';
import { votesOf } from '../../single-decree/partial-events.js';
import type { Analysis } from '../../types/analysis.js';
import { UNIFORM_LABELS } from './labels.js';

/** A quoted label, with the ballot that a message names before or after it. */
const LABEL_PATTERN = new RegExp(
  String.raw`(?<=accept\((\S+), |)"(${UNIFORM_LABELS.join('|')})"(?= in ballot (\S*[^\s,.;])|)`,
  'g',
);

/** Lists the distinct values of each ballot name, in the order of their labels. */
function valuesByBallot(
  events: readonly TraceEvent[],
  { names, rankOf }: CompiledTrace,
): Map<string, string[]> {
  const values = new Map<string, string[]>();
  const proposals = events.filter(({ kind }) => kind === 'accept');
  for (const { ballot, value } of [...proposals, ...events].flatMap(votesOf)) {
    if (value === undefined) continue;
    const name = names.ballot(rankOf(ballot));
    values.set(name, [...new Set(values.get(name)).add(canonicalJson(value))]);
  }
  return values;
}

/** A label that stands for no single logged value loses its quotes, and so reads as a description. */
export function withLoggedValues(
  analysis: Analysis,
  events: readonly TraceEvent[],
  compiledTrace: CompiledTrace,
): Analysis {
  const { findings, first, impact, unresolved } = analysis;
  if (findings.length + unresolved.length === 0) return analysis;
  const values = valuesByBallot(events, compiledTrace);
  const [onlyBallot = ''] = values.size === 1 ? values.keys() : [];
  const restore = (text: string): string =>
    text.replace(LABEL_PATTERN, (_, before: string | undefined, label: string, after?: string) => {
      const [own, ...others] = values.get(before ?? after ?? onlyBallot) ?? [];
      const value = [own, others.length === 1 ? others[0] : undefined][
        UNIFORM_LABELS.indexOf(label)
      ];
      return value === undefined ? label : shortenWithDigest(value);
    });
  const reword = (finding: Finding): Finding => ({
    ...finding,
    expected: restore(finding.expected),
    got: restore(finding.got),
    blocked: finding.blocked.map((blocked) =>
      Object.defineProperty({ ...blocked, numbers: restore(blocked.numbers) }, 'isTerse', {
        value: blocked.isTerse,
      }),
    ),
  });
  const reworded = findings.map(reword);
  // Reports compare findings by identity.
  const counterpartOf = (finding: Finding): Finding =>
    reworded[findings.indexOf(finding)] ?? reword(finding);
  const rename = (outcome: Consequence): Consequence =>
    outcome.kind === 'disagreement'
      ? { ...outcome, names: { ...outcome.names, value: (id) => restore(outcome.names.value(id)) } }
      : outcome;
  return {
    ...analysis,
    findings: reworded,
    first: first && counterpartOf(first),
    impact: impact && { finding: counterpartOf(impact.finding), outcome: rename(impact.outcome) },
    unresolved: unresolved.map((entry) => ({ ...entry, finding: reword(entry.finding) })),
  };
}

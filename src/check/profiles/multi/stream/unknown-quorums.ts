/** Judges a slot of a late trace whose quorums may be other than those that the trace gives it. */

import type { BlindSpots } from '../../../evidence/blind-spots.js';
import { type Finding, isSafetyFinding } from '../../../rules/finding.js';
import { statedDecisions } from '../../../single-decree/reading.js';
import { keyOfValue } from '../../../symbols/streaming-symbols.js';
import type { Analysis, UnresolvedFinding } from '../../../types/analysis.js';
import { QUORUM_RULES } from './quorum-causes.js';

/** These rules compare values, but only if the promises or votes for them form a quorum. */
const ADOPTION_RULE = 'accept-takes-highest-vote';
const AGREEMENT_RULES = ['agreement', 'decision-stable'];

function statesTwoDecisions({ trace }: Analysis): boolean {
  const values = trace.events
    .flatMap(({ event }) => statedDecisions(event))
    .flatMap(({ value }) => (value === undefined ? [] : keyOfValue(value)));
  return new Set(values).size > 1;
}

/**
 * Makes the findings that rest on the slot's quorums unresolved. Below the boundary, a quorum that
 * seems too small is excused, as missing votes are.
 */
export function withoutFindingsOnQuorums(
  analysis: Analysis,
  slot: number,
  spots: BlindSpots,
): Analysis {
  const rules = [
    ...QUORUM_RULES,
    ADOPTION_RULE,
    ...(statesTwoDecisions(analysis) ? [] : AGREEMENT_RULES),
  ];
  const restsOnQuorums = ({ rule }: Finding): boolean => rules.includes(rule);
  const doubted = analysis.findings.filter(restsOnQuorums);
  if (doubted.length === 0) return analysis;
  const isSameAs = (finding: Finding) => (other: Finding) =>
    other.line === finding.line && other.rule === finding.rule;
  const findings = analysis.findings.filter((finding) => !restsOnQuorums(finding));
  const asUnresolved = (finding: Finding): UnresolvedFinding => {
    const isExcused = slot <= spots.latestSlot && QUORUM_RULES.includes(finding.rule);
    const resolution = {
      needs: ['configure'],
      blindSpots: [spots.describeOpenStart(finding.at ?? '')],
      ...(isExcused && { excuse: 'early-slot' as const }),
    };
    return { finding, resolution, count: 1 };
  };
  const { impact, unexplained } = analysis;
  return {
    ...analysis,
    findings,
    first:
      findings.find(isSafetyFinding) ?? findings.find(({ severity }) => severity === 'deviation'),
    impact: impact !== undefined && restsOnQuorums(impact.finding) ? undefined : impact,
    quorumUses: [],
    unexplained: new Map(
      [...unexplained].filter(([line]) => findings.some((finding) => finding.line === line)),
    ),
    unresolved: [
      ...analysis.unresolved.filter(({ finding }) => !doubted.some(isSameAs(finding))),
      ...doubted.map(asUnresolved),
    ],
  };
}

/** The impact search gives each ballot one leader, so it cannot find a second winner of a shared one. */

import type { TraceHeader } from '../trace/wire/wire.js';
import { type Analysis, impactOf } from './types/analysis.js';

/** The rules that keep two leaders from winning the same ballot. */
const ELECTION_RULES = [
  'ballot-owned',
  'ballot-opened',
  'accept-has-quorum',
  'restart-remembers',
  'quorums-intersect',
];

const RIVAL_IMPACT = {
  kind: 'unknown',
  reason:
    'two leaders may now win one shared ballot, which the counterexample search does not cover',
} as const;

export function withRivalLeaders(analysis: Analysis, { ballots }: TraceHeader): Analysis {
  if (ballots.shared !== true || impactOf(analysis) !== 'harmless') return analysis;
  const finding = analysis.findings.find(({ rule }) => ELECTION_RULES.includes(rule));
  return finding ? { ...analysis, impact: { finding, outcome: RIVAL_IMPACT } } : analysis;
}

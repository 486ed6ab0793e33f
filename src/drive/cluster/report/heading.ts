/** Chooses the first word of a report on a cluster, where its verdict would mislead. */

import type { Verdict } from '../../../../model/rules/rules.js';
import { ASSERTION } from '../recording/node-failure.js';

/** `rule` is that of the worst finding. */
export function headingOf(verdict: Verdict, rule?: string): 'STUCK' | 'FAILED' | undefined {
  if (verdict === 'deviates' && rule === 'stuck') return 'STUCK';
  // "Inconclusive" would understate a finding that the node itself is sure of.
  return verdict === 'inconclusive' && rule === ASSERTION ? 'FAILED' : undefined;
}

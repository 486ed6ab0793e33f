/** Says why slots were not searched for unlogged events, and whether a higher limit would help. */

import type { CheckResult, UnsearchedCause } from '../../check/types/result.js';
import { raiseLimit } from './remedies.js';

const CAUSE_TEXTS: Readonly<Record<UnsearchedCause, string>> = {
  trimmed: 'trims slots',
  reconfigured: 'changes its configuration',
  'too-long': 'is too long',
};

/** Returns a clause to append to the sentence that counts the slots. */
export function unsearchedReason({ log }: CheckResult): string {
  const causes = log?.unsearchedCauses?.map((cause) => CAUSE_TEXTS[cause]);
  return causes === undefined ? '' : `, because the trace ${causes.join(' and ')}`;
}

export const unsearchedRemedy = (result: CheckResult): string | undefined =>
  result.log?.unsearchedCauses?.every((cause) => cause === 'too-long')
    ? raiseLimit(result, 'unlogged-slots')
    : undefined;

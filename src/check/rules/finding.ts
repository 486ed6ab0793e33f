/** What the checker found at one line of a trace. */
import type { Blocked } from '../../../model/guard.js';
import type { Severity } from '../../../model/rules/rules.js';
import { isOfSafety } from '../../../model/rules/rules.js';

export interface Finding {
  readonly line: number;
  /** Of a log of many decisions: the one that it is about, if it is about one. */
  readonly slot?: number;
  readonly rule: string;
  readonly severity: Severity;
  /** The node at which it happened; undefined for the header. */
  readonly at: string | undefined;
  /** The false conjuncts of the rule, with this trace's numbers. */
  readonly blocked: readonly Blocked[];
  readonly expected: string;
  readonly got: string;
  /** Earlier lines that this one contradicts, ascending; of serious findings no more than are needed (see contradiction.ts). */
  readonly because: readonly number[];
  /** Later lines, ascending: had they come before this one, the rule would have been kept. Absent if there are none. */
  readonly later?: readonly number[];
  /** The missing prerequisite may be in a blind spot, so this is only a probable cause of an `unsafe` verdict. */
  readonly unresolved?: true;
}

/** To break such a rule is, or may lead to, a disagreement. */
export const isSerious = ({ severity }: Pick<Finding, 'severity'>): boolean => isOfSafety(severity);

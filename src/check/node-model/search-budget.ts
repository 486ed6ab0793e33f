/**
 * Limits the work of following one node. A node can stay just below the limit on candidates at
 * every line, or have a few whose states keep growing, so the sum over its lines is limited too.
 */

import { hasFields } from '../../base/objects.js';

/** The budget at the start, and what each line adds, as multiples of the limit on candidates. */
const INITIAL_BUDGET = 250;
const BUDGET_PER_LINE = 1 / 40;

/** So few candidates cost little more than running the model once. */
const FREE_CANDIDATES = 8;
/** Hashing this many values takes about as long as following a small candidate. */
const VALUES_PER_CANDIDATE = 64;

function countValues(value: unknown): number {
  if (!hasFields(value)) return 1;
  return Object.values(value).reduce<number>((sum, field) => sum + countValues(field), 1);
}

export class SearchBudget {
  private left: number;

  constructor(private readonly maxCandidates: number) {
    this.left = INITIAL_BUDGET * maxCandidates;
  }

  /** Pays for a line with `width` candidates like `local`. Returns false if that exceeds a limit. */
  spend(width: number, local: unknown): boolean {
    this.left += BUDGET_PER_LINE * this.maxCandidates;
    if (width > FREE_CANDIDATES)
      this.left -= width * Math.ceil(countValues(local) / VALUES_PER_CANDIDATE);
    return width <= this.maxCandidates && this.left >= 0;
  }
}

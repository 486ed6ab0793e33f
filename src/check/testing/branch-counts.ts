import { increment } from '../../base/counts.js';

/** Counts how many generated cases reach each branch of a property, so that none passes vacuously. */
export class BranchCounts {
  private readonly counts = new Map<string, number>();

  constructor(private readonly caseCount: number) {}

  add(branch: string): void {
    increment(this.counts, branch);
  }

  /** Throws unless at least `percent` of the cases reached the branch. */
  assertReached(branch: string, percent: number): void {
    const count = this.counts.get(branch) ?? 0;
    if (count * 100 < this.caseCount * percent)
      throw new Error(
        `Only ${count} of ${this.caseCount} cases reached "${branch}"; expected ${percent}%`,
      );
  }
}

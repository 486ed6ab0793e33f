/** Summarizes Z3's recorded results for the tables of docs/reference/measurements.md. */

import type { RecordedProof } from './proofs.js';

/** Summarizes a proof of the reference model, such as "183 of 183 hold, 8.8 s". */
export function summarizeProof({ obligations = {}, fails, unknown }: RecordedProof): string {
  const durationsMs = Object.values(obligations);
  const seconds = durationsMs.reduce((sum, duration) => sum + duration, 0) / 1000;
  const provedCount = durationsMs.length - fails.length - unknown.length;
  return `${provedCount} of ${durationsMs.length} hold, ${seconds.toFixed(1)} s`;
}

/** Lists the invariant clauses that fail, or returns the verdict if no clause fails. */
export const formatFailedClauses = ({ fails, verdict }: RecordedProof): string =>
  [...new Set(fails.map((id) => id.split(': ').at(-1)))].join(', ') || verdict;

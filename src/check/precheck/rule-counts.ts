/** The rules that the precheck knows, and how often a run has exercised each. */

export const createRuleCounts = () => ({
  'promise-has-prepare': 0,
  'promise-reports-highest-vote': 0,
  'promise-monotone': 0,
  'promise-covers-slots': 0,
  'promise-kept': 0,
  'vote-has-proposal': 0,
  'vote-monotone': 0,
  'one-vote-per-ballot': 0,
  'needless-refusal': 0,
  'ballot-owned': 0,
  'ballot-opened': 0,
  'one-value-per-ballot': 0,
  'accept-has-quorum': 0,
  'accept-takes-highest-vote': 0,
  'decision-has-quorum': 0,
  'decision-stable': 0,
  validity: 0,
  agreement: 0,
  'applied-is-decided': 0,
  'applied-in-order': 0,
  'snapshot-is-chosen': 0,
  'restart-remembers': 0,
  'down-is-silent': 0,
});

export type RuleCounts = ReturnType<typeof createRuleCounts>;

/** The event kinds that must be declared complete before a violation of the rule is reported. */
const NEEDED_KINDS: Readonly<Record<string, readonly string[] | undefined>> = {
  'promise-has-prepare': ['prepare'],
  'ballot-opened': ['prepare'],
  'applied-in-order': ['applied', 'snapshot'],
};

/** Leaves out the rules that the checker would not have applied under these declarations. */
export function addReportableCounts(
  exercised: Record<string, number>,
  counts: Readonly<Record<string, number>>,
  complete: readonly string[],
): void {
  for (const rule in counts)
    if (counts[rule]! > 0 && (NEEDED_KINDS[rule]?.every((kind) => complete.includes(kind)) ?? true))
      exercised[rule] = counts[rule]!;
}

/**
 * The verdict table of `drive` and `learn` (docs/reference/verdicts.md). The suites collect
 * evidence, and no other code turns it into a verdict.
 */

import type { Verdict } from '../../model/rules/rules.js';

/** What is known about whether a violation can lead to a safety failure. */
export type Impact = 'counterexample' | 'unknown' | 'harmless' | 'not-searched';

export interface SuiteEvidence {
  /** The impacts that occur among the violations. */
  readonly impacts: readonly Impact[];
  /** Why a safety failure may have been missed, as phrases for the report's summary. */
  readonly gaps: readonly string[];
  /** False if the implementation never took part in the protocol. */
  readonly tested: boolean;
  /** True if the runs reached too little for a pass. Unlike a gap, more runs make up for it. */
  readonly hasTooFewRuns?: boolean;
}

interface Row {
  readonly name: string;
  readonly verdict: Verdict;
  readonly applies: (evidence: SuiteEvidence) => boolean;
}

const hasImpact =
  (impact: Impact): Row['applies'] =>
  ({ impacts }) =>
    impacts.includes(impact);

/** The first row that applies gives the verdict. */
const VERDICT_TABLE = [
  { name: 'counterexample', verdict: 'unsafe', applies: hasImpact('counterexample') },
  { name: 'untested', verdict: 'inconclusive', applies: ({ tested }) => !tested },
  { name: 'unknown-impact', verdict: 'inconclusive', applies: hasImpact('unknown') },
  { name: 'gap', verdict: 'inconclusive', applies: ({ gaps }) => gaps.length > 0 },
  // `--inputs` model-checks no cluster, so it has no counterexample.
  { name: 'single-sequence', verdict: 'deviates', applies: hasImpact('not-searched') },
  { name: 'harmless', verdict: 'deviates', applies: hasImpact('harmless') },
  {
    name: 'too-few-runs',
    verdict: 'inconclusive',
    applies: ({ hasTooFewRuns = false }) => hasTooFewRuns,
  },
  { name: 'no-violation', verdict: 'conforms', applies: () => true },
] as const satisfies readonly Row[];

export const verdictRowFor = (evidence: SuiteEvidence): (typeof VERDICT_TABLE)[number] =>
  VERDICT_TABLE.find(({ applies }: Row) => applies(evidence))!;

export const decideVerdict = (evidence: SuiteEvidence): Verdict => verdictRowFor(evidence).verdict;

/** Converts the verdict on one part of a test, such as a trace or a shard, back to evidence. */
export const impactsBehind = (verdict: Verdict): readonly Impact[] => IMPACTS_BY_VERDICT[verdict];

const IMPACTS_BY_VERDICT: Readonly<Record<Verdict, readonly Impact[]>> = {
  unsafe: ['counterexample'],
  inconclusive: ['unknown'],
  deviates: ['harmless'],
  conforms: [],
};

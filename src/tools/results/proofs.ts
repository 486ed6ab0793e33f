/**
 * Records Z3's results so that they can be shown without running Z3. The records hold every
 * obligation of the reference protocol, and the failed obligations of each mutant.
 */

import { createHash } from 'node:crypto';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { MUTANTS } from '../../../model/mutants/mutants.js';
import { REGISTER_MUTANTS } from '../../../model/mutants/register-mutants.js';
import type { Solver } from '../../prove/formula/solver.js';
import { obligationsOf, smtOf, sortNamesFor } from '../../prove/obligations.js';
import { type Proof, prove } from '../../prove/prove.js';
import type { QuorumRule } from '../../prove/system/invariant.js';
import type { System } from '../../prove/system/system.js';
import {
  hasFormulas,
  registerSystemNamed,
  quorumRuleFor,
  systemNamed,
} from '../../prove/system/variants.js';
import { type TimingOrigin, cpuSeconds, currentTimingOrigin } from '../bench/machine.js';

/** What to prove: the reference protocol, or the mutant with this id. */
export interface ProofTarget {
  /** The protocol family. The field is omitted for single-decree Paxos. */
  readonly protocol?: 'register';
  readonly id?: string;
  readonly quorums: QuorumRule;
}

export interface RecordedProof extends ProofTarget {
  /** The hash of the SMT queries, which shows whether the record is still current. */
  readonly sha256: string;
  readonly solver: string;
  readonly verdict: Proof['verdict'];
  /** The ids of the obligations that fail. `unknown` has those that Z3 could not decide. */
  readonly fails: readonly string[];
  readonly unknown: readonly string[];
  /** For the reference protocol only, the CPU milliseconds of each obligation. */
  readonly obligations?: Readonly<Record<string, number>>;
  /** The machine and date on which the times in `obligations` were measured. */
  readonly taken?: TimingOrigin;
}

const REFERENCE_TARGETS: readonly ProofTarget[] = [
  { quorums: 'majority' },
  { quorums: 'flexible' },
  { quorums: 'any' },
];
const mutantTargets = (mutants: readonly Mutant[]): ProofTarget[] =>
  mutants.filter(hasFormulas).map(({ id }) => ({ id, quorums: quorumRuleFor(id) }));

export const PROOF_TARGETS: readonly ProofTarget[] = [
  ...[...REFERENCE_TARGETS, ...mutantTargets(MUTANTS)],
  ...[...REFERENCE_TARGETS, ...mutantTargets(REGISTER_MUTANTS)].map((target) => ({
    protocol: 'register' as const,
    ...target,
  })),
];

export const isSameProofTarget = (a: ProofTarget, b: ProofTarget): boolean =>
  a.protocol === b.protocol && a.id === b.id && a.quorums === b.quorums;

export const systemFor = ({ protocol, id, quorums }: ProofTarget): System =>
  protocol === 'register' ? registerSystemNamed(id, quorums) : systemNamed(id, quorums);

export function fingerprint(target: ProofTarget): string {
  const system = systemFor(target);
  const hash = createHash('sha256');
  for (const obligation of obligationsOf(system))
    hash.update(smtOf(obligation, sortNamesFor(target.quorums, system)));
  return hash.digest('hex');
}

/**
 * Proves the target. Times are recorded only for the reference protocol, so its proofs must bypass
 * the solver cache. They cover all threads, because Z3 runs in separate threads.
 */
export async function runProof(
  target: ProofTarget,
  solvers: { readonly plain: Solver; readonly caching: Solver },
): Promise<RecordedProof> {
  const { results, solver, verdict } = await prove(
    systemFor(target),
    target.quorums,
    target.id === undefined ? solvers.plain : solvers.caching,
    { maxCounterexamples: 1, now: () => cpuSeconds() * 1000 },
  );
  const idsOf = (wantedOutcome: string): string[] =>
    results
      .filter(({ outcome }) => outcome === wantedOutcome)
      .map(({ obligation }) => obligation.id);
  return {
    ...target,
    sha256: fingerprint(target),
    solver,
    verdict,
    fails: idsOf('fails'),
    unknown: idsOf('unknown'),
    ...(target.id === undefined && {
      obligations: Object.fromEntries(
        results.map(({ obligation, elapsedMs }) => [obligation.id, Math.round(elapsedMs)]),
      ),
      taken: currentTimingOrigin(),
    }),
  };
}

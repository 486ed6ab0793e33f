/**
 * Records Z3's results so that they can be shown without running Z3. The records hold every
 * obligation of the reference protocol, and the failed obligations of each mutant.
 */
import { createHash } from 'node:crypto';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { MUTANTS } from '../../../model/mutants/mutants.js';
import { REGISTER_MUTANTS } from '../../../model/mutants/register-mutants.js';
import type { TimingOrigin } from '../bench/machine.js';
import { currentTimingOrigin } from '../bench/machine.js';
import { obligationsOf, smtOf, sortNamesFor } from '../../prove/obligations.js';
import type { QuorumRule } from '../../prove/system/invariant.js';
import type { Proof } from '../../prove/prove.js';
import { prove, cachingSolver as withCache } from '../../prove/prove.js';
import type { Solver } from '../../prove/formula/solver.js';
import type { System } from '../../prove/system/system.js';
import { registerSystemNamed, quorumRuleFor, systemNamed } from '../../prove/system/variants.js';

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
  mutants.map(({ id }) => ({ id, quorums: quorumRuleFor(id) }));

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

/** Returns the CPU time of all threads of this process, because Z3 runs in separate threads. */
function cpuMilliseconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/**
 * Proves every target whose record is missing or outdated. After each proof, calls `onProof` with
 * the updated list of records and the new record.
 */
export async function proveMissing(
  existingRecords: readonly RecordedProof[],
  solver: Solver,
  onProof: (records: readonly RecordedProof[], newRecord: RecordedProof) => void,
): Promise<void> {
  const cachingSolver = withCache(solver);
  let records = existingRecords.filter((proof) =>
    PROOF_TARGETS.some((target) => isSameProofTarget(target, proof)),
  );
  for (const target of PROOF_TARGETS) {
    const sha256 = fingerprint(target);
    if (records.some((proof) => isSameProofTarget(target, proof) && proof.sha256 === sha256))
      continue;
    // Proof times are recorded only for the reference protocol, so its proofs must bypass the
    // solver cache.
    const proof = await prove(
      systemFor(target),
      target.quorums,
      target.id === undefined ? solver : cachingSolver,
      { maxCounterexamples: 1, now: cpuMilliseconds },
    );
    const newRecord = toRecord(target, sha256, proof);
    records = PROOF_TARGETS.flatMap((candidate) =>
      candidate === target
        ? [newRecord]
        : records.filter((record) => isSameProofTarget(candidate, record)),
    );
    onProof(records, newRecord);
  }
}

function toRecord(
  target: ProofTarget,
  sha256: string,
  { results, solver, verdict }: Proof,
): RecordedProof {
  const idsOf = (wantedOutcome: string): string[] =>
    results
      .filter(({ outcome }) => outcome === wantedOutcome)
      .map(({ obligation }) => obligation.id);
  return {
    ...target,
    sha256,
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

/** Answers of Z3, kept so that they can be shown without it: for the reference all of them, for mutants what fails. */
import { createHash } from 'node:crypto';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { MUTANTS } from '../../../model/mutants/mutants.js';
import { REGISTER_MUTANTS } from '../../../model/mutants/register-mutants.js';
import type { Taken } from '../bench/machine.js';
import { takenNow } from '../bench/machine.js';
import { obligationsOf, smtOf, sortNamesFor } from '../../prove/obligations.js';
import type { QuorumRule } from '../../prove/system/invariant.js';
import type { Proof } from '../../prove/prove.js';
import { prove, remembering } from '../../prove/prove.js';
import type { Solver } from '../../prove/formula/solver.js';
import type { System } from '../../prove/system/system.js';
import { registerNamed, ruleFor, systemNamed } from '../../prove/system/variants.js';

/** What to prove: the reference, or a mutant by its id. */
export interface Subject {
  /** Absent: one decision. */
  readonly protocol?: 'register';
  readonly id?: string;
  readonly quorums: QuorumRule;
}

export interface RecordedProof extends Subject {
  /** Of the texts that Z3 was given: an answer to other formulas is none. */
  readonly sha256: string;
  readonly solver: string;
  readonly verdict: Proof['verdict'];
  /** Ids of obligations. */
  readonly fails: readonly string[];
  readonly unknown: readonly string[];
  /** Of the reference: milliseconds of CPU time for each. */
  readonly obligations?: Readonly<Record<string, number>>;
  /** Of these times. */
  readonly taken?: Taken;
}

const REFERENCES: readonly Subject[] = [
  { quorums: 'majority' },
  { quorums: 'flexible' },
  { quorums: 'any' },
];
const asMutants = (mutants: readonly Mutant[]): Subject[] =>
  mutants.map(({ id }) => ({ id, quorums: ruleFor(id) }));

export const SUBJECTS: readonly Subject[] = [
  ...[...REFERENCES, ...asMutants(MUTANTS)],
  ...[...REFERENCES, ...asMutants(REGISTER_MUTANTS)].map((subject) => ({
    protocol: 'register' as const,
    ...subject,
  })),
];

export const isSameSubject = (one: Subject, other: Subject): boolean =>
  one.protocol === other.protocol && one.id === other.id && one.quorums === other.quorums;

export const systemFor = ({ protocol, id, quorums }: Subject): System =>
  protocol === 'register' ? registerNamed(id, quorums) : systemNamed(id, quorums);

export function fingerprint(subject: Subject): string {
  const system = systemFor(subject);
  const hash = createHash('sha256');
  for (const obligation of obligationsOf(system))
    hash.update(smtOf(obligation, sortNamesFor(subject.quorums, system)));
  return hash.digest('hex');
}

/** Of all threads: Z3 has its own. */
function cpuMilliseconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** Proves what has no answer yet, or one to other formulas. `onProof` is told all answers after each. */
export async function proveMissing(
  known: readonly RecordedProof[],
  solver: Solver,
  onProof: (all: readonly RecordedProof[], last: RecordedProof) => void,
): Promise<void> {
  const memory = remembering(solver);
  let all = known.filter((proof) => SUBJECTS.some((subject) => isSameSubject(subject, proof)));
  for (const subject of SUBJECTS) {
    const sha256 = fingerprint(subject);
    if (all.some((proof) => isSameSubject(subject, proof) && proof.sha256 === sha256)) continue;
    // Times are of the reference only, and not of what was asked before.
    const proof = await prove(
      systemFor(subject),
      subject.quorums,
      subject.id === undefined ? solver : memory,
      { counterexamples: 1, now: cpuMilliseconds },
    );
    const last = recorded(subject, sha256, proof);
    all = SUBJECTS.flatMap((one) =>
      one === subject ? [last] : all.filter((other) => isSameSubject(one, other)),
    );
    onProof(all, last);
  }
}

function recorded(
  subject: Subject,
  sha256: string,
  { judged, solver, verdict }: Proof,
): RecordedProof {
  const idsOf = (wanted: string): string[] =>
    judged.filter(({ outcome }) => outcome === wanted).map(({ obligation }) => obligation.id);
  return {
    ...subject,
    sha256,
    solver,
    verdict,
    fails: idsOf('fails'),
    unknown: idsOf('unknown'),
    ...(subject.id === undefined && {
      obligations: Object.fromEntries(
        judged.map(({ obligation, milliseconds }) => [obligation.id, Math.round(milliseconds)]),
      ),
      taken: takenNow(),
    }),
  };
}

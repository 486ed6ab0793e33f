/**
 * `npm run mutation-score -- held-out [subjects] [options]`: scores the vectors on leaders that were
 * not used for tuning. The random cluster alone decides which mutants are unsafe or stuck.
 */

import { setTimeout } from 'node:timers/promises';
import type { SourceMutant } from '../source/mutants.js';
import { type ClusterSubject, findDisagreement, findStall } from '../source/random-cluster.js';
import { type RouteResult, loadVectorFiles, replayFiles } from '../source/routes.js';
import { createMutantCommand, refuseUnknownSubjects, selectMutants } from '../source/selection.js';
import { type MutatedSubject, mutateSubject } from '../source/subjects.js';
import { mutateGryadka } from './gryadka.js';

const SUBJECTS = {
  'scout-leader': () => mutateSubject({ name: 'scout-leader', isColocated: false }),
  gryadka: mutateGryadka,
};
/** The single-decree subject, gryadka, is slow to run. */
const SAFETY_RUNS = { multi: 2000, singleDecree: 500 };
const LIVENESS_RUNS = 200;
const FAULTS = ['unsafe', 'stuck'] as const;
const OUTCOME_LABELS = [
  ['caught', 'violate a rule'],
  ['undecided', 'make no progress'],
  ['error', 'end in an error'],
  ['passed', 'pass'],
] as const;

type Fault = (typeof FAULTS)[number];

interface HeldOutScore {
  readonly subject: string;
  readonly unmutated: RouteResult;
  readonly mutantCount: number;
  readonly faultyMutants: (SourceMutant & RouteResult & { fault: Fault })[];
}

const command = createMutantCommand('held-out', 'the subjects to mutate (default: all)').option(
  '--survivors',
  'list the faulty mutants that pass; do not tune the vectors on them',
);

function faultOf(subject: ClusterSubject): Fault | undefined {
  const runs = subject.isSingleDecree ? SAFETY_RUNS.singleDecree : SAFETY_RUNS.multi;
  if (findDisagreement(subject, runs) !== undefined) return 'unsafe';
  return findStall(subject, LIVENESS_RUNS) === undefined ? undefined : 'stuck';
}

function tryLoading({ load }: MutatedSubject, mutant: SourceMutant): ClusterSubject | undefined {
  try {
    return load(mutant);
  } catch {
    return undefined;
  }
}

async function scoreHeldOut(subject: string, mutated: MutatedSubject): Promise<HeldOutScore> {
  const original = mutated.load();
  const ownFault = faultOf(original);
  if (ownFault !== undefined) throw new Error(`${subject} is ${ownFault} without a mutation.`);
  const files = loadVectorFiles(original.isColocated, original.isSingleDecree);
  const unmutated = await replayFiles(original, files);
  const faultyMutants: HeldOutScore['faultyMutants'] = [];
  // Vectors that reject the original would get a perfect score.
  const mutants =
    unmutated.outcome === 'passed' ? selectMutants(command, mutated.mutants, command.opts()) : [];
  let mutantCount = 0;
  for (const mutant of mutants) {
    const loaded = tryLoading(mutated, mutant);
    if (loaded === undefined) continue;
    mutantCount++;
    const fault = faultOf(loaded);
    if (fault === undefined) continue;
    const result = await replayFiles(loaded, files, { stopsAtStall: fault === 'stuck' });
    faultyMutants.push({ ...mutant, fault, ...result });
    // Bluebird keeps each rejected promise until a timer has run.
    await setTimeout();
  }
  return { subject, unmutated, mutantCount, faultyMutants };
}

function describeScore({ subject, unmutated, mutantCount, faultyMutants }: HeldOutScore): string[] {
  if (unmutated.outcome !== 'passed')
    return [`${subject}: the vectors reject the unmutated leader: ${unmutated.detail}`];
  return [
    `${subject}: ${mutantCount} mutants load, and ${mutantCount - faultyMutants.length} show no harm`,
    ...FAULTS.flatMap((fault) => {
      const mutants = faultyMutants.filter((mutant) => mutant.fault === fault);
      const having = (outcome: RouteResult['outcome']) =>
        mutants.filter((mutant) => mutant.outcome === outcome);
      const counts = OUTCOME_LABELS.map(([outcome, label]) => `${having(outcome).length} ${label}`);
      const survivors = command.opts().survivors ? having('passed') : [];
      return [
        `  ${mutants.length} ${fault}: ${counts.join(', ')}`,
        ...survivors.map(({ id, description }) => `    mutant ${id}, ${description}`),
      ];
    }),
  ];
}

/** Prints each subject's score, and returns the exit code: 1 if an unmutated leader is rejected. */
export async function printHeldOutScores(args: string[], isJson: boolean): Promise<number> {
  const names = command.parse(args, { from: 'user' }).args;
  refuseUnknownSubjects(command, names, Object.keys(SUBJECTS));
  const scores: HeldOutScore[] = [];
  for (const [name, mutate] of Object.entries(SUBJECTS)) {
    if (names.length > 0 && !names.includes(name)) continue;
    const score = await scoreHeldOut(name, await mutate());
    (isJson ? process.stderr : process.stdout).write(`${describeScore(score).join('\n')}\n`);
    scores.push(score);
  }
  if (isJson)
    process.stdout.write(
      `${JSON.stringify({ format: 'paxcheck-held-out-mutation-score', version: 1, scores })}\n`,
    );
  return scores.every(({ unmutated }) => unmutated.outcome === 'passed') ? 0 : 1;
}

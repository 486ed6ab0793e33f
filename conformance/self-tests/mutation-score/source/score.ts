/** Scores the vectors and `drive` on the mechanical mutants of a subject's source. */

import type { VectorFile } from '../../../vectors/typescript/runner.js';
import type { SourceMutant } from './mutants.js';
import { type ClusterSubject, type Disagreement, findDisagreement } from './random-cluster.js';
import {
  type RouteResult,
  loadVectorFiles,
  OUTCOMES,
  replayVectors,
  runDrive,
  showsViolation,
} from './routes.js';
import { type SourceSubject, mutateSubject } from './subjects.js';

const CLUSTER_RUNS = 2000;
const ROUTES = ['vectors', 'drive'] as const;
const TARGET_PERCENT = 99;

/** The results of a mutant that can get two values chosen. */
interface UnsafeResults {
  /** Absent if only `drive` found a run with two chosen values. */
  readonly disagreement: Disagreement | undefined;
  readonly vectors: RouteResult;
  readonly drive: RouteResult;
}

export interface SourceScore {
  readonly subject: string;
  readonly mutantCount: number;
  readonly unsafeMutants: readonly (SourceMutant & UnsafeResults)[];
}

/**
 * Returns undefined unless the mutant is shown to be unsafe. A passing `drive` run is slow, so it is
 * skipped if neither the random cluster nor the vectors find anything.
 */
async function testMutant(
  mutant: ClusterSubject,
  files: readonly VectorFile[],
): Promise<UnsafeResults | undefined> {
  const disagreement = findDisagreement(mutant, CLUSTER_RUNS);
  const vectors = await replayVectors(mutant, files);
  if (disagreement === undefined && !showsViolation(vectors)) return undefined;
  const drive = await runDrive(mutant);
  const isUnsafe = disagreement !== undefined || drive.detail === 'Agreement';
  return isUnsafe ? { disagreement, vectors, drive } : undefined;
}

export async function scoreSource(
  subject: SourceSubject,
  select: (all: readonly SourceMutant[]) => readonly SourceMutant[],
): Promise<SourceScore> {
  const { mutants: all, load } = await mutateSubject(subject);
  const mutants = select(all);
  const files = loadVectorFiles(subject.isColocated);
  const unsafeMutants: (SourceMutant & UnsafeResults)[] = [];
  for (const mutant of mutants) {
    const results = await testMutant(load(mutant), files);
    if (results !== undefined) unsafeMutants.push({ ...mutant, ...results });
  }
  return { subject: subject.name, mutantCount: mutants.length, unsafeMutants };
}

const countOf = (
  { unsafeMutants }: SourceScore,
  route: (typeof ROUTES)[number],
  outcome: RouteResult['outcome'],
): number => unsafeMutants.filter((mutant) => mutant[route].outcome === outcome).length;

/** A hang or a malformed message also fails the user's test, so such a mutant does not survive. */
export const isRejected = (result: RouteResult): boolean =>
  showsViolation(result) || result.outcome === 'error';

export const meetsTarget = ({ unsafeMutants }: SourceScore): boolean =>
  ROUTES.every((route) => {
    const rejected = unsafeMutants.filter((mutant) => isRejected(mutant[route]));
    return 100 * rejected.length >= TARGET_PERCENT * unsafeMutants.length;
  });

const describeWitness = (disagreement: Disagreement | undefined): string =>
  disagreement === undefined
    ? 'drive found two chosen values'
    : `cluster seed ${disagreement.seed} chose ${disagreement.values.join(' and ')} in slot ${disagreement.slot}`;

/** Gives each route's counts, followed by the unsafe mutants in which it found no violation. */
export const describeSourceScore = (score: SourceScore): string[] => [
  `${score.subject}: ${score.mutantCount} mutants, ${score.unsafeMutants.length} unsafe`,
  ...ROUTES.flatMap((route) => [
    `  ${route}: ${OUTCOMES.map((outcome) => `${countOf(score, route, outcome)} ${outcome}`).join(', ')}`,
    ...score.unsafeMutants
      .filter((mutant) => !showsViolation(mutant[route]))
      .flatMap(({ id, description, disagreement, [route]: { outcome, detail } }) => [
        `    mutant ${id}, ${description}`,
        `      ${outcome} (${detail}), but ${describeWitness(disagreement)}`,
      ]),
  ]),
];

/**
 * The challenges that follow the lessons. Each challenge disables one Paxos rule, and the user
 * tries to get two values chosen in as few steps as the shortest known counterexample.
 */

import { KNOWN_LENGTHS } from '../../../model/mutants/known-lengths.js';
import { type ClusterConfig, DEFAULT_CONFIG } from '../run/config.js';
import { isModelAction } from '../run/run-action.js';
import { type Run, executeRun } from '../run/run.js';
import { propertyVerdicts } from '../run/verdicts.js';

/** The mutant IDs of the challenges, easiest first. */
export const CHALLENGE_MUTANT_IDS = ['P12', 'A2', 'P1', 'D2', 'A12', 'P3', 'A1'] as const;

const knownCounterexample = (id: string) =>
  KNOWN_LENGTHS.find(
    (knownResult) =>
      knownResult.id === id &&
      knownResult.acceptors === DEFAULT_CONFIG.acceptors &&
      knownResult.property === undefined,
  );

export function runOfChallenge(id: string): Run {
  const { ballots, values } = knownCounterexample(id)!;
  return { config: { ...DEFAULT_CONFIG, ballots, values, mutants: [id] }, actions: [] };
}

/** Returns the configuration with only this bug, and with enough ballots and values to expose it. */
export function withChallenge(config: ClusterConfig, id: string): ClusterConfig {
  const { ballots, values } = knownCounterexample(id)!;
  return {
    ...config,
    ballots: Math.max(config.ballots, ballots),
    values: Math.max(config.values, values),
    mutants: [id],
  };
}

/**
 * Returns the length of the shortest agreement counterexample for a configuration, or null if none
 * is recorded.
 */
export function shortestCounterexampleLength({
  acceptors,
  ballots,
  values,
  quorums,
  mutants,
  origin,
  isRegister,
}: ClusterConfig): number | null {
  const knownResult =
    mutants.length === 1 && quorums === 'majority' && origin === undefined && !isRegister
      ? knownCounterexample(mutants[0]!)
      : undefined;
  return knownResult?.acceptors === acceptors &&
    knownResult.ballots === ballots &&
    knownResult.values === values
    ? knownResult.length
    : null;
}

/**
 * Returns the number of steps that the run took to get two values chosen, counting only the
 * model's actions. Returns null if no two values are chosen within the first `cursor` steps.
 */
export function stepsToDisagreement(run: Run, cursor: number): number | null {
  const violationStep =
    propertyVerdicts(executeRun(run)).find(({ property }) => property.name === 'Agreement')
      ?.firstStep ?? null;
  return violationStep === null || violationStep > cursor
    ? null
    : run.actions.slice(0, violationStep).filter(isModelAction).length;
}

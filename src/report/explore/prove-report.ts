/** Formats the result of `paxcheck prove`, as text and as JSON. */
import { knownCounterexample } from '../../../model/mutants/known-lengths.js';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { MUTANT_CATALOGUES } from '../../../model/mutants/lookup.js';
import { ballotsForRegisterMutant } from '../../../model/mutants/register-mutants.js';
import { modelProfileOf } from '../../../model/profiles.js';
import { count } from '../../base/base.js';
import type { ObligationResult, Proof } from '../../prove/prove.js';
import type { QuorumRule } from '../../prove/system/invariant.js';
import { clusterOf } from '../../prove/system/structure.js';
import type { System } from '../../prove/system/system.js';
import { proofWordingOf } from '../text/profiles.js';
import { describeVariant } from './explore-report.js';
import { describeProofCounterexample, describeMove } from './prove-counterexample.js';

export interface ProveTextOptions {
  readonly paint?: (verdict: Proof['verdict']) => string;
}

export const QUORUM_RULE_DESCRIPTIONS: Readonly<Record<QuorumRule, string>> = {
  majority: 'any two meet (majorities)',
  flexible: 'every one of phase 1 meets every one of phase 2 (flexible)',
  any: 'any sets of acceptors that are not empty',
};

/**
 * Returns the mutant that a proof is about, or undefined for the reference protocol. Proofs about a
 * replicated log reuse the single-decree mutants.
 */
const mutantOf = (system: System): Mutant | undefined =>
  MUTANT_CATALOGUES[modelProfileOf(system).hasDerivedValues ? 'register' : 'synod'].find(system.id);

const describeSubject = ({ system }: Proof): string =>
  `${proofWordingOf(system).subjectPrefix}${describeVariant(mutantOf(system))}`;

const failedObligations = ({ results }: Proof): ObligationResult[] =>
  results.filter(({ outcome }) => outcome === 'fails');

function describeVerdict(proof: Proof): string {
  const { system, results, verdict } = proof;
  if (verdict === 'proved') return proofWordingOf(system).theorem;
  if (verdict === 'fails')
    return `${failedObligations(proof).length} of ${results.length} obligations fail`;
  const unknownCount = results.filter(({ outcome }) => outcome === 'unknown').length;
  return unknownCount > 0
    ? `${unknownCount} of ${results.length} obligations are not decided`
    : `all obligations hold, of some of its steps: ${system.partialModelNote ?? ''}`;
}

const OUTCOME_LABELS = { holds: 'holds', fails: 'FAILS', unknown: 'unknown' } as const;

export const formatObligationResult = ({
  obligation,
  answer,
  outcome,
  elapsedMs,
  reason,
}: ObligationResult): string =>
  `${OUTCOME_LABELS[outcome].padEnd(7)} ${answer.padEnd(7)} ` +
  `${elapsedMs.toFixed(0).padStart(6)} ms  ` +
  `${obligation.id}${reason === undefined ? '' : ` (${reason})`}`;

/**
 * Returns the text report of a proof: the verdict, every obligation, and then the counterexamples.
 */
export function describeProof(proof: Proof, options: ProveTextOptions = {}): string[] {
  const { results, rule, solver, system, verdict } = proof;
  const paint = options.paint ?? ((word: Proof['verdict']): string => word);
  const totalMs = results.reduce((sum, { elapsedMs }) => sum + elapsedMs, 0);
  return [
    `${paint(verdict)}: ${describeVerdict(proof)}`,
    '',
    `  subject      ${describeSubject(proof)}`,
    `  quorums      ${QUORUM_RULE_DESCRIPTIONS[rule]}`,
    `  obligations  ${count(results.length)}: ${system.clauses.length} clauses, ` +
      `${system.moves.length} ` +
      `moves${system.refinement === undefined ? '' : ', and the levels above'}; ` +
      `${(totalMs / 1000).toFixed(1)} s, ${solver}`,
    ...(system.partialModelNote === undefined
      ? []
      : [
          `  left out     ${system.partialModelNote}: what fails is real, what holds proves nothing`,
        ]),
    '',
    ...results.map((result) => `  ${formatObligationResult(result)}`),
    ...failedObligations(proof).flatMap((result) => [
      '',
      `${result.obligation.id} fails`,
      ...(result.counterexample === undefined
        ? []
        : describeProofCounterexample(system, result).map((line) => `  ${line}`)),
    ]),
    ...counterexampleHint(proof),
  ];
}

/**
 * Suggests an `explore` command that finds a reachable counterexample, if one is known. This helps
 * because the prover's counterexample to induction may start from an unreachable state.
 */
function counterexampleHint({ system, verdict }: Proof): string[] {
  if (verdict !== 'fails') return [];
  const mutant = mutantOf(system);
  if (modelProfileOf(system).hasDerivedValues && mutant !== undefined)
    return [
      '',
      'The shortest run that does harm: paxcheck explore --protocol register ' +
        `--mutant ${mutant.id} -b ${ballotsForRegisterMutant(mutant)}`,
    ];
  const run = knownCounterexample(system.id);
  return [
    '',
    run === undefined
      ? 'No run need lead to such a state: the proof fails, which is not yet a disagreement.'
      : `The shortest run that breaks ${run.property ?? 'Agreement'} has ${run.length} actions: ` +
        `paxcheck explore --mutant ${system.id} -a ${run.acceptors} -b ${run.ballots}`,
  ];
}

/**
 * Returns a proof in the `paxcheck-proof` JSON format, with counterexample states in the model's
 * representation.
 */
export function proofJson(proof: Proof): object {
  const { results, rule, solver, system, verdict } = proof;
  return {
    format: 'paxcheck-proof',
    version: 1,
    verdict,
    subject: system.id,
    ...(system.profile !== undefined && { protocol: system.profile }),
    quorums: rule,
    solver,
    ...(system.partialModelNote !== undefined && { partial: system.partialModelNote }),
    obligations: results.map(
      ({ obligation: { id, kind, move, clause }, answer, outcome, elapsedMs, counterexample }) => ({
        id,
        kind,
        ...(move && { move: move.name }),
        ...(clause && {
          clause: clause.name,
          ...(clause.property !== undefined && { property: clause.property }),
        }),
        answer,
        outcome,
        milliseconds: Math.round(elapsedMs),
        ...(counterexample && {
          counterexample: {
            before: clusterOf(counterexample.scope, counterexample.stateBefore),
            ...(move && {
              move: describeMove(system, move, counterexample),
              after: clusterOf(counterexample.scope, counterexample.stateAfter),
            }),
          },
        }),
      }),
    ),
  };
}

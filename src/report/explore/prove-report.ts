/** Formats the result of `paxcheck prove`, as text and as JSON. */

import { knownCounterexample } from '../../../model/mutants/known-lengths.js';
import { MUTANT_CATALOGUES } from '../../../model/mutants/lookup.js';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { ballotsForRegisterMutant } from '../../../model/mutants/register-mutants.js';
import { modelProfileOf } from '../../../model/profiles.js';
import { plural } from '../../base/base.js';
import type { ObligationResult, Proof } from '../../prove/prove.js';
import type { QuorumRule } from '../../prove/system/invariant.js';
import { clusterOf } from '../../prove/system/structure.js';
import type { System } from '../../prove/system/system.js';
import { proofWordingOf } from '../text/profiles.js';
import { commandLine, fieldLines, headlineLines, modelName, mutantLines } from './layout.js';
import { describeProofCounterexample, describeMove } from './prove-counterexample.js';

export interface ProveTextOptions {
  readonly paint?: (verdict: Proof['verdict']) => string;
  /** Lists every obligation, instead of only those that are not proved. */
  readonly verbose?: boolean | undefined;
}

const QUORUM_RULE_DESCRIPTIONS: Readonly<Record<QuorumRule, string>> = {
  majority: 'Any two quorums intersect, as majorities do.',
  flexible: 'Every phase 1 quorum intersects every phase 2 quorum.',
  any: 'Quorums are non-empty, but need not intersect.',
};

/**
 * Returns the mutant that a proof is about, or undefined for the reference protocol. Proofs about a
 * replicated log reuse the single-decree mutants.
 */
const mutantOf = (system: System): Mutant | undefined =>
  MUTANT_CATALOGUES[modelProfileOf(system).hasDerivedValues ? 'register' : 'synod'].find(system.id);

function describeSubject({ system }: Proof): string {
  const mutant = mutantOf(system);
  const name = mutant === undefined ? 'the formulas of Paxos' : modelName(mutant);
  return proofWordingOf(system).subjectPrefix + name;
}

const SEPARATE_FORMULAS =
  'The formulas match model/. They are written separately, so if you have changed the model, ' +
  'use paxcheck explore.';

const failedObligations = ({ results }: Proof): ObligationResult[] =>
  results.filter(({ outcome }) => outcome === 'fails');

function describeVerdict(proof: Proof): string {
  const { system, results, verdict } = proof;
  if (verdict === 'proved') return proofWordingOf(system).theorem;
  if (verdict === 'fails')
    return `${failedObligations(proof).length} of ${results.length} proof obligations failed`;
  const unknownCount = results.filter(({ outcome }) => outcome === 'unknown').length;
  return unknownCount > 0
    ? `Z3 could not decide ${unknownCount} of ${results.length} proof obligations`
    : 'all proof obligations hold, but the formulas cover only part of this mutant';
}

const OUTCOME_LABELS = { holds: 'holds', fails: 'FAILS', unknown: 'unknown' } as const;

const formatObligationResult = ({
  obligation,
  answer,
  outcome,
  elapsedMs,
  reason,
}: ObligationResult): string =>
  `${OUTCOME_LABELS[outcome].padEnd(7)} ${answer.padEnd(7)} ` +
  `${elapsedMs.toFixed(0).padStart(6)} ms  ` +
  `${obligation.id}${reason === undefined ? '' : ` (${reason})`}`;

/** Returns the text report of a proof: the verdict, the counterexamples and the next command. */
export function describeProof(
  proof: Proof,
  { paint, verbose = false }: ProveTextOptions = {},
): string[] {
  const { results, rule, solver, system, verdict } = proof;
  const listedResults = results.filter(({ outcome }) => verbose || outcome === 'unknown');
  return [
    ...headlineLines(verdict, `${describeSubject(proof)}: ${describeVerdict(proof)}`, paint),
    ...fieldLines('Assumed', QUORUM_RULE_DESCRIPTIONS[rule]),
    ...fieldLines('', SEPARATE_FORMULAS),
    ...mutantLines(mutantOf(system)),
    ...(system.partialModelNote === undefined
      ? []
      : fieldLines(
          'Partial',
          `The formulas cover only ${system.partialModelNote}. A failed obligation is real, but success proves nothing.`,
        )),
    ...failedObligations(proof).flatMap((result) => [
      '',
      `Failed obligation "${result.obligation.id}"`,
      ...(result.counterexample === undefined
        ? []
        : describeProofCounterexample(system, result).map((line) => `  ${line}`)),
    ]),
    ...(verdict === 'fails' ? [''] : []),
    ...fieldLines(
      'Checked',
      `${plural(results.length, 'proof obligation')} with ${solver}: ` +
        `${plural(system.clauses.length, 'invariant clause')}, ${plural(system.moves.length, 'transition')}` +
        (system.refinement === undefined ? '' : ', and the refinement of Voting and Consensus') +
        (verbose ? '.' : '. Use --verbose to list them.'),
    ),
    ...listedResults.map((result) => `  ${formatObligationResult(result)}`),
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
  const run = knownCounterexample(system.id);
  const exploreOptions =
    modelProfileOf(system).hasDerivedValues && mutant !== undefined
      ? `--protocol register --mutant ${mutant.id} -b ${ballotsForRegisterMutant(mutant)}`
      : run && `--mutant ${system.id} -a ${run.acceptors} -b ${run.ballots}`;
  return [
    ...fieldLines(
      'Note',
      'A failed obligation may start from an unreachable state, so it does not show a safety ' +
        'violation. The model checker searches for a reachable counterexample.',
    ),
    ...(exploreOptions === undefined
      ? []
      : [commandLine('Next', `paxcheck explore ${exploreOptions}`)]),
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

/** What a proof says, for people and for machines. */
import { knownRun } from '../../../model/mutants/known-lengths.js';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { mutantNamed } from '../../../model/mutants/mutants.js';
import { ballotsFor, REGISTER_MUTANTS } from '../../../model/mutants/register-mutants.js';
import { count } from '../../base/base.js';
import type { Judged, Proof } from '../../prove/prove.js';
import type { QuorumRule } from '../../prove/system/invariant.js';
import { clusterOf } from '../../prove/system/structure.js';
import type { System } from '../../prove/system/system.js';
import { describeCounterexample, describeMove } from './prove-state.js';

export interface ProveTextOptions {
  readonly paint?: (verdict: Proof['verdict']) => string;
}

export const QUORUMS_OF_RULE: Readonly<Record<QuorumRule, string>> = {
  majority: 'any two meet (majorities)',
  flexible: 'every one of phase 1 meets every one of phase 2 (flexible)',
  any: 'any sets of acceptors that are not empty',
};

const SUBJECTS = {
  register: 'a register, ',
  multi: 'a log, seen from any of its slots, ',
} as const;
const PROVED = {
  synod: 'agreement and validity, for any number of acceptors, ballots and values',
  register: 'no update is lost, for any number of acceptors and ballots',
  multi:
    'agreement and validity in every slot, for any number of slots, acceptors, ballots and values',
} as const;

const mutantOf = ({ id, profile }: System): Mutant | undefined =>
  profile === 'register' ? REGISTER_MUTANTS.find((mutant) => mutant.id === id) : mutantNamed(id);

const subjectOf = ({ system }: Proof): string => {
  const mutant = mutantOf(system);
  return `${system.profile === undefined ? '' : SUBJECTS[system.profile]}${mutant === undefined ? 'the reference' : `${mutant.id}: ${mutant.title}`}`;
};

const failing = ({ judged }: Proof): Judged[] =>
  judged.filter(({ outcome }) => outcome === 'fails');

function statementOf(proof: Proof): string {
  const { system, judged, verdict } = proof;
  if (verdict === 'proved') return PROVED[system.profile ?? 'synod'];
  if (verdict === 'fails') return `${failing(proof).length} of ${judged.length} obligations fail`;
  const unknown = judged.filter(({ outcome }) => outcome === 'unknown').length;
  return unknown > 0
    ? `${unknown} of ${judged.length} obligations are not decided`
    : `all obligations hold, of some of its steps: ${system.partial ?? ''}`;
}

const WORD = { holds: 'holds', fails: 'FAILS', unknown: 'unknown' } as const;

export const judgedLine = ({ obligation, answer, outcome, milliseconds, reason }: Judged): string =>
  `${WORD[outcome].padEnd(7)} ${answer.padEnd(7)} ${milliseconds.toFixed(0).padStart(6)} ms  ${obligation.id}${reason === undefined ? '' : ` (${reason})`}`;

/** The verdict first, then every obligation, then the counterexamples. */
export function describeProof(proof: Proof, options: ProveTextOptions = {}): string[] {
  const { judged, rule, solver, system, verdict } = proof;
  const paint = options.paint ?? ((word: Proof['verdict']): string => word);
  const total = judged.reduce((sum, { milliseconds }) => sum + milliseconds, 0);
  return [
    `${paint(verdict)}: ${statementOf(proof)}`,
    '',
    `  subject      ${subjectOf(proof)}`,
    `  quorums      ${QUORUMS_OF_RULE[rule]}`,
    `  obligations  ${count(judged.length)}: ${system.clauses.length} clauses, ${system.moves.length} moves${system.refines === undefined ? '' : ', and the levels above'}; ${(total / 1000).toFixed(1)} s, ${solver}`,
    ...(system.partial === undefined
      ? []
      : [`  left out     ${system.partial}: what fails is real, what holds proves nothing`]),
    '',
    ...judged.map((one) => `  ${judgedLine(one)}`),
    ...failing(proof).flatMap((one) => [
      '',
      `${one.obligation.id} fails`,
      ...(one.counterexample === undefined
        ? []
        : describeCounterexample(system, one).map((line) => `  ${line}`)),
    ]),
    ...runHint(proof),
  ];
}

/** A state that no clause rules out need not be reachable; where the catalogue knows a run, the explorer has it. */
function runHint({ system, verdict }: Proof): string[] {
  if (verdict !== 'fails') return [];
  const mutant = mutantOf(system);
  if (system.profile === 'register' && mutant !== undefined)
    return [
      '',
      `The shortest run that does harm: paxcheck explore --protocol register --mutant ${mutant.id} -b ${ballotsFor(mutant)}`,
    ];
  const run = knownRun(system.id);
  return [
    '',
    run === undefined
      ? 'No run need lead to such a state: the proof fails, which is not yet a disagreement.'
      : `The shortest run that breaks ${run.property ?? 'Agreement'} has ${run.length} actions: paxcheck explore --mutant ${system.id} -a ${run.acceptors} -b ${run.ballots}`,
  ];
}

/** One JSON object; states of counterexamples as the model has them. */
export function proofJson(proof: Proof): object {
  const { judged, rule, solver, system, verdict } = proof;
  return {
    format: 'paxcheck-proof',
    version: 1,
    verdict,
    subject: system.id,
    ...(system.profile !== undefined && { protocol: system.profile }),
    quorums: rule,
    solver,
    ...(system.partial !== undefined && { partial: system.partial }),
    obligations: judged.map(
      ({
        obligation: { id, kind, move, clause },
        answer,
        outcome,
        milliseconds,
        counterexample,
      }) => ({
        id,
        kind,
        ...(move && { move: move.name }),
        ...(clause && {
          clause: clause.name,
          ...(clause.property !== undefined && { property: clause.property }),
        }),
        answer,
        outcome,
        milliseconds: Math.round(milliseconds),
        ...(counterexample && {
          counterexample: {
            before: clusterOf(counterexample.scope, counterexample.before),
            ...(move && {
              move: describeMove(system, move, counterexample),
              after: clusterOf(counterexample.scope, counterexample.after),
            }),
          },
        }),
      }),
    ),
  };
}

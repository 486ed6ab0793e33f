/**
 * Builds the first-order transition system for correct Paxos and for each deliberately modified
 * variant (mutant).
 */

import { type QuorumRule, INVARIANT } from './invariant.js';
import { refinesVoting, REPORT_IS_LOWER } from './levels.js';
import { systemOf, type SystemParts } from './parts.js';
import { registerOf } from './register.js';
import type { System } from './system.js';
import {
  ACCEPTOR_FORMULAS,
  DURABILITY_FORMULAS,
  SAFE_VARIANT_FORMULAS,
} from './variants-acceptor.js';
import { LEADER_FORMULAS, LEARNER_FORMULAS } from './variants-leader.js';
import { REGISTER_FORMULAS } from './variants-register.js';

/**
 * The mutants that first-order logic cannot express fully, each with a description of the steps
 * that are modelled.
 */
const PARTIAL_MODEL_NOTES: Readonly<Record<string, string>> = {
  P4: 'the case of at most two reported votes',
  P6: 'ballots of up to two digits',
  P8: 'promises from two ballots at a time',
  L2: 'votes from two ballots at a time',
  L4: 'reports of votes in two ballots at a time',
  L5: 'acknowledgements from two ballots at a time',
};

const PARTS_BY_MUTANT: Readonly<Record<string, Partial<SystemParts>>> = {
  ...ACCEPTOR_FORMULAS,
  ...DURABILITY_FORMULAS,
  ...SAFE_VARIANT_FORMULAS,
  ...LEADER_FORMULAS,
};

/** The quorum mutants, for which quorum intersection is not assumed. */
const QUORUM_MUTANT_IDS = new Set(['Q1', 'Q3']);

/**
 * Returns the quorum assumption to prove under: the requested one, or `any` (quorums need not
 * intersect) for a mutant with faulty quorums.
 */
export const quorumRuleFor = (
  id: string | undefined,
  requestedRule: QuorumRule = 'majority',
): QuorumRule => (id !== undefined && QUORUM_MUTANT_IDS.has(id) ? 'any' : requestedRule);

/**
 * Returns true if the mutant has a first-order definition for the prover. These definitions are
 * written by hand, and a mutant need not have one.
 */
export const hasFormulas = ({ id }: { readonly id: string }): boolean =>
  QUORUM_MUTANT_IDS.has(id) ||
  id in LEARNER_FORMULAS ||
  id in PARTS_BY_MUTANT ||
  id in REGISTER_FORMULAS;

/**
 * Returns the system for a mutant, or for the reference if `id` is undefined. Throws if the mutant
 * has no formulas.
 */
export function systemNamed(id: string | undefined, rule: QuorumRule): System {
  if (id === undefined)
    return {
      ...systemOf('reference', { clauses: [...INVARIANT, REPORT_IS_LOWER] }, rule),
      refinement: refinesVoting(rule),
    };
  if (QUORUM_MUTANT_IDS.has(id)) return systemOf(id, {}, 'any');
  const decisionRule = LEARNER_FORMULAS[id];
  const parts = decisionRule === undefined ? PARTS_BY_MUTANT[id] : { decisionRule };
  if (parts === undefined)
    throw new Error(
      `${id} has no proof formulas. Add them to src/prove/system/variants-acceptor.ts or variants-leader.ts`,
    );
  return systemOf(id, parts, rule, PARTIAL_MODEL_NOTES[id]);
}

/**
 * Returns the register system for an id in `REGISTER_MUTANTS`, or for the reference if `id` is
 * undefined.
 */
export function registerSystemNamed(id: string | undefined, rule: QuorumRule): System {
  if (id === undefined || QUORUM_MUTANT_IDS.has(id))
    return registerOf(id ?? 'reference', {}, id === undefined ? rule : 'any');
  const parts = REGISTER_FORMULAS[id] ?? PARTS_BY_MUTANT[id];
  if (parts === undefined)
    throw new Error(
      `${id} has no proof formulas for registers. Add them to src/prove/system/variants-register.ts`,
    );
  return registerOf(id, parts, rule, PARTIAL_MODEL_NOTES[id]);
}

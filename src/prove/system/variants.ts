/** Every mutant of the catalogue as a system to prove, and what of it the formulas leave out. */
import type { QuorumRule } from './invariant.js';
import { INVARIANT } from './invariant.js';
import { refinesVoting, REPORT_IS_LOWER } from './levels.js';
import { systemOf } from './parts.js';
import type { Parts } from './parts.js';
import { registerOf } from './register.js';
import type { System } from './system.js';
import { ACCEPTORS, DURABILITY, LEGITIMATE } from './variants-acceptor.js';
import { LEADERS, LEARNERS } from './variants-leader.js';
import { IN_REGISTERS } from './variants-register.js';

/** Where first-order formulas of this kind cannot say all of it: the steps that they do say. */
const PARTIAL: Readonly<Record<string, string>> = {
  P4: 'formulas do not count: only the case of at most two votes reported is here',
  P6: 'ballots written with two digits, of which there are 91',
  P8: 'promises of two ballots at a time',
  L2: 'votes of two ballots at a time',
  L4: 'reports of votes in two ballots at a time',
  L5: 'acknowledgements of two ballots at a time',
};

const PARTS: Readonly<Record<string, Partial<Parts>>> = {
  ...ACCEPTORS,
  ...DURABILITY,
  ...LEGITIMATE,
  ...LEADERS,
};

/** Mutants of quorums: nothing is assumed of them. */
const ANY_QUORUMS = new Set(['Q1', 'Q3']);

/** The rule that is asked for, unless the mutant is one of quorums. */
export const ruleFor = (id: string | undefined, asked: QuorumRule = 'majority'): QuorumRule =>
  id !== undefined && ANY_QUORUMS.has(id) ? 'any' : asked;

/** False for a draft, which need not have any. */
export const hasFormulas = (id: string): boolean =>
  ANY_QUORUMS.has(id) || id in LEARNERS || id in PARTS;

/** The system of the reference (no id), or of a mutant. Throws for one that has no formulas: a test holds what is finished to have them. */
export function systemNamed(id: string | undefined, rule: QuorumRule): System {
  if (id === undefined)
    return {
      ...systemOf('reference', { clauses: [...INVARIANT, REPORT_IS_LOWER] }, rule),
      refines: refinesVoting(rule),
    };
  if (ANY_QUORUMS.has(id)) return systemOf(id, {}, 'any');
  const decides = LEARNERS[id];
  const parts = decides === undefined ? PARTS[id] : { decides };
  if (parts === undefined)
    throw new Error(
      `${id} has no formulas: write what it changes into src/prove/system/variants-acceptor.ts or variants-leader.ts`,
    );
  return systemOf(id, parts, rule, PARTIAL[id]);
}

/** The same of a register, for the ids of `REGISTER_MUTANTS`. */
export function registerNamed(id: string | undefined, rule: QuorumRule): System {
  if (id === undefined || ANY_QUORUMS.has(id))
    return registerOf(id ?? 'reference', {}, id === undefined ? rule : 'any');
  const parts = IN_REGISTERS[id] ?? PARTS[id];
  if (parts === undefined)
    throw new Error(
      `${id} has no formulas for registers: write what it changes into src/prove/system/variants-register.ts`,
    );
  return registerOf(id, parts, rule, PARTIAL[id]);
}

/** What is proved: a transition system over relations, with the clauses of an inductive invariant and what they are to imply. */
import type { Cluster, Synod } from '../../../model/synod.js';
import type { Formula, Signature, Term, Update } from '../formula/formula.js';
import { after, and, atom, FALSE, TRUE } from '../formula/formula.js';

export type Updates = Readonly<Record<string, Update>>;
/** Conjuncts of a guard; names as in `model/`, where the model has them. */
export type Conditions = Readonly<Record<string, Formula>>;

/** One way in which an action of the model can go: its parameters are some acceptors, ballots, values and quorums. */
export interface Move {
  readonly name: string;
  readonly kind:
    | 'prepare'
    | 'promise'
    | 'accept'
    | 'vote'
    | 'crash'
    | 'act'
    | 'learn'
    | 'increaseMaxBal'
    | 'voteFor'
    | 'choose';
  readonly parameters: readonly Term[];
  readonly guard: Conditions;
  /** Relations that are not named stay as they are. */
  readonly updates: Updates;
}

/** A closed formula with a name. */
export interface Clause {
  readonly name: string;
  readonly sentence: string;
  readonly formula: Formula;
  /** The property of `model/properties/invariants.ts` that it is, or is a part of. */
  readonly property?: string;
}

/** A relation that a state of the model gives a value to, and its value in the first state. */
export interface Relation {
  readonly sorts: Signature[string];
  readonly initially: boolean;
  readonly of: (cluster: Cluster, args: readonly number[], protocol: Synod) => boolean;
  /** A fact about the cluster, which no step changes. */
  readonly fixed?: true;
}

export interface System {
  readonly id: string;
  /** Of a register, values are ballots: each is the one that it was made from. Of a log, this is one of its slots. */
  readonly profile?: 'register' | 'multi';
  readonly relations: Readonly<Record<string, Relation>>;
  readonly axioms: readonly Clause[];
  readonly moves: readonly Move[];
  readonly clauses: readonly Clause[];
  readonly goals: readonly Clause[];
  /** Set where only some of the steps of the mutant are here: what fails is real, what holds proves nothing. */
  readonly partial?: string;
  /** The level above, if the system is to refine one. */
  readonly refines?: Refinement;
}

/** What a state is on the level above, and which of its moves are moves there; all others change nothing there. */
export interface Refinement {
  readonly upper: System;
  readonly as: Readonly<Record<string, Update>>;
  readonly steps: Readonly<Partial<Record<Move['kind'], Move>>>;
  /** Goals of the system on which the refinement rests; default: its clauses. */
  readonly assumes?: readonly Clause[];
  readonly witness?: Witness;
}

/**
 * What a step above asks for and an earlier move has found ("some quorum shows ..."), with parameters for what was found:
 * "for each ballot some ballot" is not decidable, and the same of ballots with names is.
 */
export interface Witness {
  readonly parameters: readonly Term[];
  readonly madeBy: Move['kind'];
  readonly formula: Formula;
}

export const guardOf = ({ guard }: Move): Formula => and(...Object.values(guard));

export const signatureOf = ({ relations }: System): Signature => ({
  member1: ['acceptor', 'quorum1'],
  member2: ['acceptor', 'quorum2'],
  ...Object.fromEntries(Object.entries(relations).map(([name, { sorts }]) => [name, sorts])),
});

/** The formula in the first state: facts about the cluster remain. */
export const initially = (formula: Formula, { relations }: System): Formula =>
  after(
    formula,
    Object.fromEntries(
      Object.entries(relations).flatMap(([name, relation]) =>
        relation.fixed ? [] : [[name, () => (relation.initially ? TRUE : FALSE)]],
      ),
    ),
  );

/** The formula after the move. */
export const afterMove = (formula: Formula, { updates }: Move): Formula => after(formula, updates);

/** Shorthand for a relation's atoms. */
export const relation =
  (name: string) =>
  (...args: Term[]): Formula =>
    atom(name, ...args);

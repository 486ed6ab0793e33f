/**
 * Defines a mutant: a copy of the correct protocol with one deliberate change, such as a known bug,
 * together with the expected effect of that change.
 */

import {
  type AcceptorMachine,
  type AcceptorParts,
  type AcceptorState,
  acceptorMachine,
  referenceParts,
} from '../acceptor.js';
import type { Leader } from '../leader.js';
import type { Learner } from '../learner.js';
import type { Quorums } from '../quorum.js';
import { type Synod, synod } from '../synod.js';
import type { Ballot } from '../types.js';

export interface Mutant {
  /** The id used in docs/reference/bugs.md. Ids are never reused. */
  readonly id: string;
  readonly role: 'acceptor' | 'leader' | 'quorum' | 'learner' | 'durability' | 'legitimate';
  readonly title: string;
  /**
   * The worst effect of the mutant: a violation of agreement or validity, a stall, a violation of a
   * weaker invariant only, or nothing.
   */
  readonly breaks: 'agreement' | 'validity' | 'progress' | 'invariant' | 'nothing';
  /** The id of the rule in spec/synod.md that the mutant violates. */
  readonly rule?: string;
  readonly machine?: (acceptor: number, acceptors: number) => AcceptorMachine;
  readonly leader?: Leader;
  readonly learner?: Learner;
  readonly quorums?: (acceptors: number) => Quorums;
}

/** The result of model-checking a single-decree mutant within some bounds. */
export interface KnownLength {
  readonly id: string;
  readonly acceptors: number;
  readonly ballots: number;
  readonly values: number;
  /**
   * The number of actions in the shortest counterexample, or null if there is none within these
   * bounds.
   */
  readonly length: number | null;
  /** The violated property. Defaults to Agreement. */
  readonly property?: string;
}

/** Creates a mutant that violates agreement. Each protocol has its own type of buggy `parts`. */
export const unsafeMutant = <Parts>(
  id: string,
  role: Mutant['role'],
  title: string,
  rule: string,
  parts: Parts,
): Mutant & { readonly parts: Parts } => ({ id, role, title, breaks: 'agreement', rule, parts });

/**
 * Creates an acceptor that behaves like the correct one, except for the preconditions and state
 * updates given in `parts`.
 */
export const acceptorWith = (parts: Partial<AcceptorParts<AcceptorState>>): AcceptorMachine =>
  acceptorMachine({ ...referenceParts, ...parts });

/**
 * Returns true if the ballot belongs to the leader on the acceptor's node. Ballots are assigned to
 * nodes round-robin.
 */
export const isOwnBallot = (acceptor: number, acceptors: number, ballot: Ballot): boolean =>
  (ballot - 1) % acceptors === acceptor;

const sharedMachines = new WeakMap<Mutant, AcceptorMachine>();

/**
 * Returns the mutant's state machine for each acceptor. All acceptors share one object unless the
 * bug depends on the acceptor's index.
 */
function machinesOf(mutant: Mutant, acceptors: number): Partial<Synod> {
  const createMachine = mutant.machine;
  if (createMachine === undefined) return {};
  if (createMachine.length > 0)
    return {
      machines: Array.from({ length: acceptors }, (_, acceptor) =>
        createMachine(acceptor, acceptors),
      ),
    };
  const sharedMachine = sharedMachines.get(mutant) ?? createMachine(0, acceptors);
  sharedMachines.set(mutant, sharedMachine);
  return { machines: Array.from({ length: acceptors }, () => sharedMachine) };
}

/** Creates a single-decree Paxos model that contains the mutant's change. */
export const synodWith = (
  mutant: Mutant,
  acceptors: number,
  ballots: number,
  values: number,
  parts: Partial<Synod> = {},
): Synod =>
  synod(acceptors, ballots, values, {
    ...parts,
    ...machinesOf(mutant, acceptors),
    ...(mutant.leader && { leader: mutant.leader }),
    ...(mutant.learner && { learner: mutant.learner }),
    ...(mutant.quorums && { quorums: mutant.quorums(acceptors) }),
  });

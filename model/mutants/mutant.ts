/**
 * Defines a mutant: the reference protocol with one part replaced, together with its expected
 * effect.
 */
import type { AcceptorMachine, AcceptorParts, AcceptorState } from '../acceptor.js';
import { acceptorMachine, referenceParts } from '../acceptor.js';
import type { Leader } from '../leader.js';
import type { Learner } from '../learner.js';
import type { Quorums } from '../quorum.js';
import type { Ballot } from '../types.js';
import type { Synod } from '../synod.js';
import { synod } from '../synod.js';

export interface Mutant {
  /** The id used in spec/bugs.md. Ids are never reused. */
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

/** Creates the reference acceptor with some parts replaced. */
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
 * Returns the mutant's acceptors. They share one machine object unless the mutant depends on the
 * acceptor's index.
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

/** Creates a single-decree model with the mutant's parts. */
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

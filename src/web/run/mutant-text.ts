/** Describes how a mutant differs from the reference protocol. */

import { type AcceptorMachine, referenceAcceptor } from '../../../model/acceptor.js';
import { referenceLeader } from '../../../model/leader.js';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { ruleNamed } from '../../../model/rules/rules.js';
import type { Request } from '../../../model/types.js';

/**
 * Describes a mutant: which guard conditions it omits, and either the rule that it violates or its
 * effect on progress.
 */
export function describeMutantChange({ machine, leader, rule, breaks }: Mutant): string {
  const droppedConjuncts = [
    ...(machine === undefined ? [] : findDroppedConjuncts(machine(0, 3))),
    ...Object.keys(leader === undefined ? {} : referenceLeader.mayAccept).filter(
      (name) => !(name in leader!.mayAccept),
    ),
  ];
  const droppedSentence =
    droppedConjuncts.length > 0 ? `Skips the check ${droppedConjuncts.join(', ')}. ` : '';
  if (rule !== undefined) return `${droppedSentence}Violates ${rule}: ${ruleNamed(rule).sentence}`;
  return (
    droppedSentence +
    (breaks === 'progress'
      ? 'Agreement holds, but the cluster can get stuck.'
      : 'Every invariant holds.')
  );
}

const PROBE_BALLOTS = [0, 1, 2];

/**
 * Returns the guard conditions that a mutant acceptor omits. To find them, it sends sample requests
 * to both the mutant and the reference acceptor. Whenever only the reference acceptor refuses, it
 * records the conditions that failed.
 */
function findDroppedConjuncts(machine: AcceptorMachine): string[] {
  const droppedConjuncts = new Set<string>();
  for (const promisedBallot of PROBE_BALLOTS) {
    for (const ballot of PROBE_BALLOTS.slice(1)) {
      const state = { ...(machine.initial as object), promised: promisedBallot, vote: null };
      const requests: Request[] = [
        { kind: 'prepare', ballot },
        { kind: 'accept', ballot, value: 0 },
      ];
      for (const request of requests) {
        const { replies } =
          request.kind === 'prepare'
            ? machine.prepare(state, ballot)
            : machine.accept(state, ballot, request.value);
        if (replies.some(({ kind }) => kind !== 'nack'))
          for (const { conjunct } of referenceAcceptor.refusal!(
            { promised: promisedBallot, vote: null },
            request,
          ))
            droppedConjuncts.add(conjunct);
      }
    }
  }
  return [...droppedConjuncts];
}

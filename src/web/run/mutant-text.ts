/** What a mutant changes, in the words of the rule book. */
import type { AcceptorMachine } from '../../../model/acceptor.js';
import { referenceAcceptor } from '../../../model/acceptor.js';
import { referenceLeader } from '../../../model/leader.js';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { ruleNamed } from '../../../model/rules/rules.js';
import type { Request } from '../../../model/words.js';

/** Which conjuncts it drops, the rule that it breaks, or what it costs. */
export function changeOf({ machine, leader, rule, breaks }: Mutant): string {
  const dropped = [
    ...(machine === undefined ? [] : droppedBy(machine(0, 3))),
    ...Object.keys(leader === undefined ? {} : referenceLeader.mayAccept).filter(
      (name) => !(name in leader!.mayAccept),
    ),
  ];
  const what = dropped.length > 0 ? `Drops the conjunct ${dropped.join(', ')}. ` : '';
  if (rule !== undefined) return `${what}Breaks ${rule}: ${ruleNamed(rule).sentence}`;
  return `${what}${breaks === 'progress' ? 'Agreement holds, but the cluster can get stuck.' : 'Every invariant holds.'}`;
}

const SMALL = [0, 1, 2];

/** The conjuncts for which the reference refuses something that this acceptor does not. */
function droppedBy(machine: AcceptorMachine): string[] {
  const dropped = new Set<string>();
  for (const promised of SMALL) {
    for (const ballot of SMALL.slice(1)) {
      const state = { ...(machine.initial as object), promised, vote: null };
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
          for (const { conjunct } of referenceAcceptor.refusal!({ promised, vote: null }, request))
            dropped.add(conjunct);
      }
    }
  }
  return [...dropped];
}

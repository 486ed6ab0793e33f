/** Runs a TLC query on paxcheck's engine. */

import { propertyNamed } from '../../../model/properties/invariants.js';
import { majorities } from '../../../model/quorum.js';
import { type Voting, votingProtocol } from '../../../model/refinement/voting.js';
import { exploreProtocol } from '../../engine/general/protocol.js';
import { explore } from '../../engine/paxos/engine.js';
import { buildProtocol } from '../../engine/paxos/model-config.js';
import type { TlcQuery } from './query.js';
import type { TlcOutcome } from './tlc.js';

/** The part of TLC's result that the engine also produces. */
export type EngineOutcome =
  | Omit<Extract<TlcOutcome, { kind: 'holds' }>, 'generated' | 'seconds'>
  | Omit<Extract<TlcOutcome, { kind: 'broken' }>, 'seconds'>;

export function runEngineQuery(query: TlcQuery): EngineOutcome {
  const { module, slots, acceptors, ballots, values, symmetric = false, invariants } = query;
  if (module === 'Voting')
    return exploreVoting({ ballots, values, quorums: majorities(acceptors) });
  const protocol = buildProtocol({
    acceptors,
    ballots,
    values,
    ...(query.isRegister === true && { protocol: 'register' }),
    ...(slots !== undefined && { protocol: 'multi', slots }),
    ...(query.mutant && { mutant: query.mutant.id }),
  });
  const result = explore(protocol, {
    symmetry: !symmetric ? 'none' : slots === undefined ? 'full' : 'acceptors',
    properties: invariants.map((name) => propertyNamed(name)!),
  });
  const violation = result.properties.find(({ holds }) => holds === false);
  if (violation !== undefined)
    return { kind: 'broken', invariant: violation.name, length: violation.run!.transitions.length };
  return { kind: 'holds', distinct: result.distinct, depth: result.depth };
}

function exploreVoting(protocol: Voting): EngineOutcome {
  const { distinct, depth, properties } = exploreProtocol(votingProtocol(protocol), {
    exhaust: true,
  });
  const [violation] = properties
    .flatMap(({ name, run }) =>
      run === undefined ? [] : [{ invariant: name, length: run.transitions.length }],
    )
    .sort((a, b) => a.length - b.length);
  return violation === undefined
    ? { kind: 'holds', distinct, depth }
    : { kind: 'broken', ...violation };
}

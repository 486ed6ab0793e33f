/** Runs a TLC query on paxcheck's engine. */
import { propertyNamed } from '../../../model/properties/invariants.js';
import { log } from '../../../model/log.js';
import { logMutantNamed, logWith } from '../../../model/mutants/log-mutants.js';
import { mutantNamed } from '../../../model/mutants/mutants.js';
import { synodWith } from '../../../model/mutants/mutant.js';
import { REGISTER_MUTANTS, registerWith } from '../../../model/mutants/register-mutants.js';
import { register } from '../../../model/register.js';
import type { Synod } from '../../../model/synod.js';
import { synod } from '../../../model/synod.js';
import type { Voting } from '../../../model/refinement/voting.js';
import { votingProtocol } from '../../../model/refinement/voting.js';
import { majorities } from '../../../model/quorum.js';
import { explore } from '../../engine/engine.js';
import { exploreProtocol } from '../../engine/protocol.js';
import type { TlcOutcome } from './tlc.js';
import type { TlcQuery } from './query.js';

/** The part of TLC's result that the engine also produces. */
export type EngineOutcome =
  | Omit<Extract<TlcOutcome, { kind: 'holds' }>, 'generated' | 'seconds'>
  | Omit<Extract<TlcOutcome, { kind: 'broken' }>, 'seconds'>;

export function runEngineQuery(query: TlcQuery): EngineOutcome {
  const { module, slots, acceptors, ballots, values, symmetric = false, invariants } = query;
  if (module === 'Voting')
    return exploreVoting({ ballots, values, quorums: majorities(acceptors) });
  const result = explore(protocolForQuery(query), {
    symmetry: !symmetric ? 'none' : slots === undefined ? 'full' : 'acceptors',
    properties: invariants.map((name) => propertyNamed(name)!),
  });
  const violation = result.properties.find(({ holds }) => holds === false);
  if (violation !== undefined)
    return { kind: 'broken', invariant: violation.name, length: violation.run!.transitions.length };
  return { kind: 'holds', distinct: result.distinct, depth: result.depth };
}

function protocolForQuery({
  isRegister = false,
  slots,
  acceptors,
  ballots,
  values,
  mutant,
}: TlcQuery): Synod {
  if (slots !== undefined)
    return mutant === undefined
      ? log(acceptors, ballots, slots, values)
      : logWith(logMutantNamed(mutant.id)!, acceptors, ballots, slots, values);
  if (mutant === undefined)
    return isRegister ? register(acceptors, ballots) : synod(acceptors, ballots, values);
  if (isRegister)
    return registerWith(
      REGISTER_MUTANTS.find(({ id }) => id === mutant.id)!,
      acceptors,
      ballots,
    );
  return synodWith(mutantNamed(mutant.id)!, acceptors, ballots, values);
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

/** The mutants of all built-in protocols in one form, and the search that checks each of them. */

import { deletableRegister } from '../../../model/deletion/deletion.js';
import { DELETION_MUTANTS } from '../../../model/deletion/mutants.js';
import { type ModelBounds, boundsOfMutant } from '../../../model/mutants/bounds.js';
import { smallestBounds } from '../../../model/mutants/known-lengths.js';
import type { Mutant } from '../../../model/mutants/mutant.js';
import type { Protocol } from '../../../model/protocol.js';
import { REPLICA_MUTANTS } from '../../../model/replica/mutants.js';
import { replicas } from '../../../model/replica/replica.js';
import { SERVICE_MUTANTS } from '../../../model/replica/service-mutants.js';
import { service } from '../../../model/replica/service.js';
import type { Verdict } from '../../../model/rules/rules.js';
import { wholeCluster } from '../../../model/whole-log/cluster.js';
import { membershipCluster } from '../../../model/whole-log/membership-cluster.js';
import { MEMBERSHIP_MUTANTS } from '../../../model/whole-log/membership-mutants.js';
import { WHOLE_LOG_MUTANTS } from '../../../model/whole-log/mutants.js';
import { WHOLE_SERVICE_MUTANTS } from '../../../model/whole-log/service/mutants.js';
import { wholeService } from '../../../model/whole-log/service/service.js';
import { UsageError } from '../../base/usage-error.js';
import { exploreProtocol } from '../../engine/general/protocol.js';
import { explore } from '../../engine/paxos/engine.js';
import { buildProtocol, mutantsOf } from '../../engine/paxos/model-config.js';
import { selectViolation } from '../../report/explore/explore-report.js';
import { requireMutant } from './exploration.js';
import {
  type AnyProtocolName,
  type ProtocolName,
  ALL_PROTOCOL_NAMES,
  expectedVerdictOf,
  isGeneralProtocol,
  toEngineProtocol,
} from './protocols.js';

export interface MutantOutcome {
  readonly verdict: Verdict;
  readonly distinct: number;
  /** The violated invariant and the length of its shortest counterexample. */
  readonly violation: { readonly invariant: string; readonly length: number } | undefined;
  /** Whether the result is the one that the catalogue of known bugs lists. */
  readonly isAsExpected: boolean;
}

export interface CataloguedMutant extends Pick<
  Mutant,
  'id' | 'role' | 'title' | 'breaks' | 'rule'
> {
  readonly protocol: AnyProtocolName;
  /** Model-checks the mutant in the bounds that expose it. */
  readonly check: () => MutantOutcome;
}

export const boundsOf = ({ protocol, id }: CataloguedMutant): ModelBounds =>
  boundsOfMutant(protocol, id)!;

interface PropertyWithRun {
  readonly name: string;
  readonly run?: { readonly transitions: readonly unknown[] } | undefined;
}

const violationOf = (property: PropertyWithRun | undefined): MutantOutcome['violation'] =>
  property?.run && { invariant: property.name, length: property.run.transitions.length };

function checkPaxosMutant(protocol: ProtocolName, id: string): MutantOutcome {
  const family = toEngineProtocol(protocol);
  const exploration = explore(
    buildProtocol({
      mutant: id,
      ballots: 0,
      values: 0,
      ...boundsOfMutant(protocol, id)!,
      ...(family !== undefined && { protocol: family }),
    }),
  );
  const { verdict, distinct, properties } = exploration;
  // The single-decree catalogue also lists the length of each shortest counterexample.
  const known = protocol === 'synod' && verdict === 'unsafe' ? smallestBounds(id) : undefined;
  const hasKnownLength =
    known === undefined ||
    properties.find(({ name }) => name === (known.property ?? 'Agreement'))?.run?.transitions
      .length === known.length;
  return {
    verdict,
    distinct,
    violation: violationOf(selectViolation(exploration.properties)),
    isAsExpected: verdict === expectedVerdictOf(protocol, id) && hasKnownLength,
  };
}

function checkUnsafeProtocol<S, A>(protocol: Protocol<S, A>): MutantOutcome {
  const { verdict, distinct, properties } = exploreProtocol(protocol, { comparesOrders: false });
  return {
    verdict,
    distinct,
    violation: violationOf(properties.find(({ holds }) => holds === false)),
    isAsExpected: verdict === 'unsafe',
  };
}

const paxosEntry = (protocol: ProtocolName, mutant: Mutant): CataloguedMutant => ({
  ...mutant,
  protocol,
  check: () => checkPaxosMutant(protocol, mutant.id),
});

/** Returns the mutants of one protocol, without drafts. */
export function mutantsOfProtocol(protocol: AnyProtocolName): CataloguedMutant[] {
  switch (protocol) {
    case 'whole-log':
      return WHOLE_LOG_MUTANTS.map(({ id, role, title, ballots, length, stamp = 'entry' }) => ({
        protocol,
        id,
        role,
        title,
        breaks: 'agreement',
        rule: id,
        check() {
          const { acceptors } = boundsOfMutant(protocol, id)!;
          return checkUnsafeProtocol(
            wholeCluster({ stamp, acceptors, ballots, length, without: id }),
          );
        },
      }));
    case 'membership':
      return MEMBERSHIP_MUTANTS.map(({ id, title, bounds }) => ({
        protocol,
        id,
        role: 'leader',
        title,
        breaks: 'agreement',
        rule: id,
        check: () => checkUnsafeProtocol(membershipCluster(bounds)),
      }));
    case 'snapshots':
    case 'reads':
      return WHOLE_SERVICE_MUTANTS[protocol].map(({ ballots, length, parts, ...mutant }) => ({
        ...mutant,
        protocol,
        breaks: 'agreement',
        check() {
          const { acceptors } = boundsOfMutant(protocol, mutant.id)!;
          return checkUnsafeProtocol(
            wholeService(protocol, { stamp: 'entry', acceptors, ballots, length }, parts),
          );
        },
      }));
    case 'execution':
      return REPLICA_MUTANTS.map(({ id, title, parts }) => ({
        protocol,
        id,
        role: 'learner',
        title,
        breaks: 'agreement',
        rule: 'applied-in-order',
        check() {
          const { acceptors, slots } = boundsOfMutant(protocol, id)!;
          return checkUnsafeProtocol(replicas(acceptors, slots!, parts));
        },
      }));
    case 'commands':
      return SERVICE_MUTANTS.map(({ parts, ...mutant }) => ({
        ...mutant,
        protocol,
        breaks: 'agreement',
        check() {
          const { acceptors, slots, values } = boundsOfMutant(protocol, mutant.id)!;
          return checkUnsafeProtocol(
            service({ nodes: acceptors, slots: slots!, requests: values! }, parts),
          );
        },
      }));
    case 'deletion':
      return DELETION_MUTANTS.map(({ id, title, ballots, mayDelete }) => ({
        protocol,
        id,
        role: 'acceptor',
        title,
        breaks: 'agreement',
        rule: 'restart-remembers',
        check: () =>
          checkUnsafeProtocol(
            deletableRegister(boundsOfMutant(protocol, id)!.acceptors, ballots, mayDelete),
          ),
      }));
    default:
      return mutantsOf(toEngineProtocol(protocol)).map((mutant) => paxosEntry(protocol, mutant));
  }
}

/** Returns the protocol that `explore --mutant` selects for an id when no protocol is given. */
const protocolOfMutant = (id: string): AnyProtocolName | undefined =>
  ALL_PROTOCOL_NAMES.find((protocol) => boundsOfMutant(protocol, id) !== undefined);

/**
 * Returns the mutants of all protocols. Each id appears once: a single-decree mutant that also
 * applies to registers is listed under single-decree Paxos.
 */
export const allMutants = (): CataloguedMutant[] =>
  ALL_PROTOCOL_NAMES.flatMap(mutantsOfProtocol).filter(
    ({ id, protocol }) => protocolOfMutant(id) === protocol,
  );

/** Returns the mutant with this id, which may be a draft. Throws UsageError if there is none. */
export function requireCataloguedMutant(
  id: string,
  protocol: AnyProtocolName | undefined = protocolOfMutant(id),
): CataloguedMutant {
  if (protocol !== undefined && !isGeneralProtocol(protocol))
    return paxosEntry(protocol, requireMutant(id, toEngineProtocol(protocol)));
  const candidates = protocol === undefined ? allMutants() : mutantsOfProtocol(protocol);
  const match = candidates.find((mutant) => mutant.id.toLowerCase() === id.toLowerCase());
  if (match?.id === id) return match;
  throw new UsageError(
    `${protocol === undefined ? 'There is' : `The ${protocol} protocol has`} no mutant ${id}.`,
    match ? `Did you mean ${match.id}?` : 'Run "paxcheck mutants" to list the mutants.',
  );
}

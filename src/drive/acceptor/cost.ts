/** What an acceptor can cost a cluster: three of it, explored exhaustively. The explorer decides, not an opinion. */
import type { AcceptorMachine } from '../../../model/acceptor.js';
import type { Leader } from '../../../model/leader.js';
import type { Property, StateInvariant } from '../../../model/properties/properties.js';
import type { Synod } from '../../../model/synod.js';
import type { Names, Value } from '../../../model/words.js';
import type { Exploration } from '../../engine/engine.js';
import type { Run } from '../../engine/counterexample/run.js';
import { referenceAcceptor } from '../../../model/acceptor.js';
import { fastAcceptor, fastPaxos } from '../../../model/fast.js';
import { bitLeader, bitRegister } from '../../../model/bit.js';
import {
  acceptGuard,
  adoptsHighest,
  quorumOfPhase1,
  referenceLeader,
  someQuorumAdopts,
} from '../../../model/leader.js';
import { chosenValues } from '../../../model/learner.js';
import { log, logAcceptor } from '../../../model/log.js';
import { promisesOf, propertiesOf } from '../../../model/properties/invariants.js';
import { saidIn, synod } from '../../../model/synod.js';
import { PLAIN_NAMES } from '../../../model/words.js';
import { LimitError } from '../../base/base.js';
import { becauseOf, explore } from '../../engine/engine.js';
import type { Alphabet, Word } from './alphabet.js';
import type { Answer } from './acceptor.js';

export interface ClusterOptions {
  readonly ballots: number;
  /** In a log those of all slots together. */
  readonly values: number;
  readonly slots?: number;
  /** More states than this, and the exploration ends: inconclusive. */
  readonly maxStates: number;
  /** Its clients read the value, or write another: see model/bit.ts. */
  readonly isRegister: boolean;
  /** Clients propose in the lowest ballot. */
  readonly isFast?: boolean;
  readonly progress?: (phase: string) => void;
}

export interface ClusterResult {
  /** Which acceptors it has, in words. */
  readonly members: string;
  /** How many acceptors are like the one under test, if not those that are no references. */
  readonly faulty?: number;
  readonly protocol: Synod;
  /** Values that clients ask for; there may be more that only acceptors speak of. */
  readonly clients: number;
  readonly exploration: Exploration;
}

export const ACCEPTORS = 3;

/** Machines, and what they are in words. */
export interface Members {
  readonly machines: readonly AcceptorMachine[];
  readonly members: string;
}

/** A cluster of so many acceptors, `faulty` of them like this one; the others are correct. */
export function amongReferences(
  machine: AcceptorMachine,
  acceptors: number,
  faulty: number,
  what?: string,
): Members {
  const machines = Array.from({ length: acceptors }, (_, at) =>
    at < faulty ? machine : (referenceAcceptor as AcceptorMachine),
  );
  if (acceptors === faulty && what === undefined)
    return { machines, members: `${acceptors} acceptors like this one` };
  const names = Array.from({ length: faulty }, (_, at) => `a${at + 1}`).join(', ');
  return {
    machines,
    members: `${names} ${what ?? (faulty === 1 ? 'is one like this' : 'are like this one')}; the other ${acceptors - faulty} are correct`,
  };
}

/**
 * Explores a cluster of these machines. Two ballots come first: what they show is shown sooner, and larger bounds need
 * not be tried. Null if the bounds do not fit into the explorer. `strangers` are values that no client proposes and that
 * the machines speak of all the same.
 */
export function exploreCluster(
  { machines, members }: Members,
  options: ClusterOptions,
  strangers = 0,
): ClusterResult | null {
  // In a log the numbers of values say which slot they are of: one that nobody proposed has none. With one slot it is judged.
  if ((options.slots !== undefined || options.isFast === true) && strangers > 0) return null;
  let last: ClusterResult | null = null;
  for (const ballots of new Set([Math.min(2, options.ballots), options.ballots])) {
    options.progress?.(
      `exploring ${machines.length} acceptors with ${ballots} ballots and ${options.values} values`,
    );
    const protocol = protocolOf(machines, ballots, options, strangers);
    try {
      const exploration = explore(protocol, {
        maxStates: options.maxStates,
        ...(strangers > 0 && {
          properties: [...propertiesOf(protocol), onlyAskedFor(options.values)],
        }),
      });
      last = { members, protocol, clients: options.values, exploration };
      if (exploration.limit === 'states' && strangers === 0 && brokenConsensus(last) === null)
        last = reduced(last, options);
    } catch (error) {
      if (error instanceof LimitError) return null;
      throw error;
    }
    if (brokenConsensus(last) !== null) return last;
  }
  return last;
}

/** The same cluster without the steps that no violation needs, if that comes to an answer. What was found before stays: its runs are the shortest. */
function reduced(cluster: ClusterResult, { maxStates }: ClusterOptions): ClusterResult {
  const exploration = explore(cluster.protocol, { maxStates, reduce: true });
  if (exploration.limit !== null) return cluster;
  const properties = exploration.properties.map(
    (now) =>
      cluster.exploration.properties.find(
        ({ name, holds }) => name === now.name && holds !== null,
      ) ?? now,
  );
  return { ...cluster, exploration: { ...exploration, properties } };
}

/** The correct ones of one decision, and those that were made in their place for logs and fast ballots. */
const REFERENCES = new WeakSet<AcceptorMachine>([referenceAcceptor]);

const isReference = (machine: AcceptorMachine): boolean => REFERENCES.has(machine);

function withReference(
  reference: AcceptorMachine,
  machines: readonly AcceptorMachine[],
  subject = (machine: AcceptorMachine) => machine,
): AcceptorMachine[] {
  REFERENCES.add(reference);
  return machines.map((machine) => (isReference(machine) ? reference : subject(machine)));
}

/** Adapters are told of a fast ballot with the values of clients, and never of the leader's "any" alone. */
const deafTo = (any: Value, machine: AcceptorMachine): AcceptorMachine => ({
  ...machine,
  accept: (state, ballot, value) =>
    value === any ? { state, replies: [] } : machine.accept(state, ballot, value),
});

function protocolOf(
  machines: readonly AcceptorMachine[],
  ballots: number,
  { values, slots, isRegister, isFast = false }: ClusterOptions,
  strangers: number,
): Synod {
  if (isFast)
    return fastPaxos(machines.length, ballots, values, {
      machines: withReference(fastAcceptor(values), machines, (machine) => deafTo(values, machine)),
    });
  if (slots !== undefined)
    return log(machines.length, ballots, slots, values / slots, {
      machines: withReference(logAcceptor({ values, slots }), machines),
    });
  if (strangers > 0)
    return {
      ...synod(machines.length, ballots, values + strangers, {
        machines,
        leader: proposesOnly(values, isRegister ? bitLeader : adoptingLeader),
      }),
      ...(isRegister && { profile: 'bit' }),
    };
  return isRegister
    ? bitRegister(machines.length, ballots, { machines })
    : synod(machines.length, ballots, values, { machines });
}

/** It takes over whatever is reported: also a vote in ballot 0, which the reference, for whom there is none, would pass over. */
const adoptingLeader: Leader = {
  ...referenceLeader,
  mayAccept: acceptGuard(quorumOfPhase1, (context) =>
    someQuorumAdopts(context, quorumOfPhase1, adoptsHighest),
  ),
};

/** A leader that proposes what clients ask for, or what an acceptor reports. */
const proposesOnly = (values: number, leader: Leader): Leader => ({
  ...leader,
  mayAccept: {
    ...leader.mayAccept,
    'value-was-asked-for': {
      formula: 'a client proposed v, or a promise reports it',
      holds: ({ value, heard }) =>
        value < values ||
        heard.some((promises) => promises.some(({ vote }) => vote?.value === value)),
      numbers: ({ value }, names) => `${names.value(value)} is no value of a client`,
    },
  },
});

/** Validity, where leaders pass on what acceptors report: that a leader has sent it does not make it a value that somebody asked for. */
const onlyAskedFor = (values: number): StateInvariant => ({
  name: 'ChosenWasAskedFor',
  kind: 'state',
  formula: 'v in chosen => a client asked for v',
  sentence: 'What is chosen was proposed by a client.',
  source: 'PMS 2.1',
  holds: (protocol, cluster) =>
    chosenValues(saidIn(protocol, cluster)).every((value) => value < values),
  because: (protocol, cluster, names = PLAIN_NAMES) =>
    `${chosenValues(saidIn(protocol, cluster))
      .filter((value) => value >= values)
      .map(names.value)
      .join(' and ')} is decided, and no client asked for it`,
});

/** What a run of a cluster breaks: Agreement, Validity, or what a register promises. */
export interface Broken {
  readonly name: string;
  readonly run: Run;
  readonly because: (names: Names) => string;
}

/** The property as this protocol has it. */
export const propertyIn = (protocol: Synod, name: string): Property =>
  propertiesOf(protocol).find((property) => property.name === name)!;

/** The first property of consensus that the cluster breaks, with its run; null if none. */
export function brokenConsensus({ exploration, protocol, clients }: ClusterResult): Broken | null {
  const own = onlyAskedFor(clients);
  for (const { name, holds, run } of exploration.properties) {
    const property =
      name === own.name
        ? own
        : promisesOf(protocol).includes(name)
          ? propertyIn(protocol, name)
          : null;
    if (holds !== false || run === undefined || property === null) continue;
    return {
      name: name === own.name ? 'Validity' : protocol.profile === 'bit' ? 'NoLostUpdate' : name,
      run,
      because: (names) => becauseOf(protocol, property, run, names),
    };
  }
  return null;
}

/** The cluster, when the implementation has played the part of each acceptor in its run. */
export const playedByAll = (cluster: ClusterResult): ClusterResult => {
  const { length } = cluster.protocol.machines;
  return { ...cluster, members: `${length} acceptors like this one`, faulty: length };
};

/** An acceptor that does what was seen in one sequence, step by step, and is silent otherwise: all that is certain of one that cannot be learned. */
export function seenOnly(
  alphabet: Alphabet,
  word: Word,
  answers: readonly Answer[],
): AcceptorMachine<number> {
  const take = (state: number, index: number) =>
    word[state] === index
      ? { state: state + 1, replies: answers[state]!.replies }
      : { state, replies: [] };
  return {
    initial: 0,
    prepare: (state, ballot) => take(state, alphabet.prepare(ballot)),
    accept: (state, ballot, value) => take(state, alphabet.accept(ballot, value)),
    restart: (state) => take(state, alphabet.own('restart')).state,
    ...(alphabet.decided(0) >= 0 && {
      learn: (state: number, value = 0) => take(state, alphabet.decided(value)).state,
    }),
    ...(alphabet.own('persist') >= 0 && {
      act: (state: number) => take(state, alphabet.own('persist')),
    }),
  };
}

/** The acceptors of a cluster that are not references. */
export const suspects = ({ machines }: Synod): number[] =>
  [...machines.keys()].filter((at) => !isReference(machines[at]!));

export const references = ({ machines }: Synod): number[] =>
  [...machines.keys()].filter((at) => isReference(machines[at]!));

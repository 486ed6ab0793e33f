/**
 * Determines whether an acceptor's behaviour can violate safety, by model-checking a cluster of
 * three such acceptors.
 */

import { type AcceptorMachine, referenceAcceptor } from '../../../model/acceptor.js';
import { bitLeader, bitRegister } from '../../../model/bit-register.js';
import { fastAcceptor, fastPaxos } from '../../../model/fast.js';
import {
  type Leader,
  acceptGuard,
  adoptsHighest,
  quorumOfPhase1,
  referenceLeader,
  someQuorumAdopts,
} from '../../../model/leader.js';
import { log, logAcceptor } from '../../../model/log.js';
import { modelProfileOf } from '../../../model/profiles.js';
import { chosenWasRequested } from '../../../model/properties/client-validity.js';
import { safetyPropertyNames, propertiesOf } from '../../../model/properties/invariants.js';
import type { Property } from '../../../model/properties/properties.js';
import { isReported, proposesRequestedValue } from '../../../model/rules/requested-values.js';
import { type Synod, synod } from '../../../model/synod.js';
import type { Names, Value } from '../../../model/types.js';
import { LimitError } from '../../base/base.js';
import type { Run } from '../../engine/paxos/counterexample/run.js';
import { type Exploration, describeViolation, explore } from '../../engine/paxos/engine.js';
import type { DriveProfile } from '../adapter/profiles.js';
import type { AcceptorAnswer } from './acceptor.js';
import type { Alphabet, InputWord } from './alphabet.js';

export interface ImpactSearchOptions {
  readonly ballots: number;
  /** The number of values; in Multi-Paxos, the total over all slots. */
  readonly values: number;
  readonly slots?: number;
  /**
   * The maximum number of states that the model checker may visit. A search that exceeds it is
   * inconclusive.
   */
  readonly maxStates: number;
  readonly profile: DriveProfile;
  readonly progress?: (phase: string) => void;
}

export interface ImpactSearchResult {
  /** A description of the cluster's acceptors, for reports. */
  readonly clusterDescription: string;
  /**
   * The number of acceptors that behave like the implementation under test. By default, this is
   * every acceptor that is not the model's correct acceptor.
   */
  readonly faultyAcceptorCount?: number;
  readonly protocol: Synod;
  /**
   * The number of values that clients propose. The model may contain further values that only
   * faulty acceptors mention.
   */
  readonly clientValueCount: number;
  readonly exploration: Exploration;
}

export const CLUSTER_SIZE = 3;

/** The state machines of a cluster's acceptors, with a description of the cluster for reports. */
export interface ClusterMembers {
  readonly machines: readonly AcceptorMachine[];
  readonly clusterDescription: string;
}

/**
 * Builds a cluster in which the first `faulty` acceptors run the given state machine and the other
 * acceptors are correct.
 */
export function mixWithReferenceAcceptors(
  machine: AcceptorMachine,
  acceptorCount: number,
  faultyCount: number,
  description?: string,
): ClusterMembers {
  const machines = Array.from({ length: acceptorCount }, (_, index) =>
    index < faultyCount ? machine : (referenceAcceptor as AcceptorMachine),
  );
  if (acceptorCount === faultyCount && description === undefined)
    return { machines, clusterDescription: `${acceptorCount} acceptors like this one` };
  const names = Array.from({ length: faultyCount }, (_, index) => `a${index + 1}`).join(', ');
  return {
    machines,
    clusterDescription:
      `${names} ` +
      (description ??
        (faultyCount === 1 ? 'behaves like this acceptor' : 'behave like this acceptor')) +
      `; the other ${acceptorCount - faultyCount} are correct`,
  };
}

/**
 * Model-checks a cluster whose acceptors run these state machines. It first uses two ballots, which
 * finds violations faster, and then `options.ballots` ballots. Returns null if the model checker
 * cannot handle the bounds. `unproposedValues` is the number of values that the acceptors mention
 * but no client proposes.
 */
export function exploreCluster(
  { machines, clusterDescription }: ClusterMembers,
  options: ImpactSearchOptions,
  unproposedValues = 0,
): ImpactSearchResult | null {
  // Skip Multi-Paxos and Fast Paxos clusters whose acceptors report values that no client proposed.
  // The Multi-Paxos model has no index for such values, so the single-slot test covers them instead.
  if ((options.slots !== undefined || options.profile.hasFastBallots) && unproposedValues > 0)
    return null;
  let result: ImpactSearchResult | null = null;
  for (const ballots of new Set([Math.min(2, options.ballots), options.ballots])) {
    options.progress?.(
      `model checking ${machines.length} acceptors with ` +
        `${ballots} ballots and ${options.values} values`,
    );
    const protocol = buildProtocol(machines, ballots, options, unproposedValues);
    try {
      const exploration = explore(protocol, {
        maxStates: options.maxStates,
        ...(unproposedValues > 0 && {
          properties: [
            ...propertiesOf(protocol),
            chosenWasRequested(isClientValue(options.values)),
          ],
        }),
      });
      result = { clusterDescription, protocol, clientValueCount: options.values, exploration };
      if (
        exploration.limit === 'states' &&
        unproposedValues === 0 &&
        findSafetyViolation(result) === null
      )
        result = retryWithReduction(result, options);
    } catch (error) {
      if (error instanceof LimitError) return null;
      throw error;
    }
    if (findSafetyViolation(result) !== null) return result;
  }
  return result;
}

/**
 * Repeats the model check with state-space reduction, and returns the original result if the retry
 * also hits a limit. Violations from the original result are kept, because their counterexamples
 * are the shortest.
 */
function retryWithReduction(
  cluster: ImpactSearchResult,
  { maxStates }: ImpactSearchOptions,
): ImpactSearchResult {
  // Building the reduction can take seconds, and a limit of one state would end the search anyway.
  if (maxStates <= 1) return cluster;
  const exploration = explore(cluster.protocol, { maxStates, reduce: true });
  if (exploration.limit !== null) return cluster;
  const properties = exploration.properties.map(
    (reducedProperty) =>
      cluster.exploration.properties.find(
        ({ name, holds }) => name === reducedProperty.name && holds !== null,
      ) ?? reducedProperty,
  );
  return { ...cluster, exploration: { ...exploration, properties } };
}

/**
 * The state machines of the model's correct acceptors for single-decree Paxos, Multi-Paxos and Fast
 * Paxos.
 */
const REFERENCE_MACHINES = new WeakSet<AcceptorMachine>([referenceAcceptor]);

const isReference = (machine: AcceptorMachine): boolean => REFERENCE_MACHINES.has(machine);

function substituteReferenceAcceptor(
  reference: AcceptorMachine,
  machines: readonly AcceptorMachine[],
  adaptMachine = (machine: AcceptorMachine) => machine,
): AcceptorMachine[] {
  REFERENCE_MACHINES.add(reference);
  return machines.map((machine) => (isReference(machine) ? reference : adaptMachine(machine)));
}

/**
 * Makes an acceptor's state machine ignore the Fast Paxos "any" message. Implementations under test
 * never receive that message; in a fast ballot they receive only the clients' values.
 */
const ignoringAnyValue = (anyValue: Value, machine: AcceptorMachine): AcceptorMachine => ({
  ...machine,
  accept: (state, ballot, value) =>
    value === anyValue ? { state, replies: [] } : machine.accept(state, ballot, value),
});

function buildProtocol(
  machines: readonly AcceptorMachine[],
  ballots: number,
  { values, slots, profile }: ImpactSearchOptions,
  unproposedValues: number,
): Synod {
  if (profile.hasFastBallots)
    return fastPaxos(machines.length, ballots, values, {
      machines: substituteReferenceAcceptor(fastAcceptor(values), machines, (machine) =>
        ignoringAnyValue(values, machine),
      ),
    });
  if (slots !== undefined)
    return log(machines.length, ballots, slots, values / slots, {
      machines: substituteReferenceAcceptor(logAcceptor({ values, slots }), machines),
    });
  // A register's clients read the value or write another one (model/bit-register.ts).
  const [protocol, leader] = profile.hasMutableValue
    ? [bitRegister(machines.length, ballots, { machines }), bitLeader]
    : [synod(machines.length, ballots, values, { machines }), adoptingLeader];
  return unproposedValues === 0
    ? protocol
    : {
        ...protocol,
        values: values + unproposedValues,
        leader: restrictToClientValues(values, leader),
      };
}

/**
 * A leader that adopts any reported vote, even one in ballot 0, which the reference leader ignores.
 */
const adoptingLeader: Leader = {
  ...referenceLeader,
  mayAccept: acceptGuard(quorumOfPhase1, (context) =>
    someQuorumAdopts(context, quorumOfPhase1, adoptsHighest),
  ),
};

/** The model numbers the clients' values first. */
const isClientValue =
  (clientValueCount: number) =>
  (value: Value): boolean =>
    value < clientValueCount;

/** Restricts a leader to values that a client proposed or an acceptor reported. */
const restrictToClientValues = (values: number, leader: Leader): Leader => ({
  ...leader,
  mayAccept: { ...leader.mayAccept, ...proposesRequestedValue(isClientValue(values), isReported) },
});

/** A violation of Agreement, Validity or a register's safety property, with its counterexample. */
export interface SafetyViolation {
  readonly name: string;
  readonly run: Run;
  readonly because: (names: Names) => string;
}

/** Returns the protocol's property with this name. */
export const findProperty = (protocol: Synod, name: string): Property =>
  propertiesOf(protocol).find((property) => property.name === name)!;

/** Returns the first safety property that the cluster violates, or null if there is none. */
export function findSafetyViolation({
  exploration,
  protocol,
  clientValueCount,
}: ImpactSearchResult): SafetyViolation | null {
  const validityProperty = chosenWasRequested(isClientValue(clientValueCount));
  // A value that nobody proposed may belong to another slot, and then conflicts with no other value.
  const validityFirst = [...exploration.properties].sort(
    (a, b) => Number(b.name === validityProperty.name) - Number(a.name === validityProperty.name),
  );
  for (const { name, holds, run } of validityFirst) {
    const property =
      name === validityProperty.name
        ? validityProperty
        : safetyPropertyNames(protocol).includes(name)
          ? findProperty(protocol, name)
          : null;
    if (holds !== false || run === undefined || property === null) continue;
    return {
      name:
        name === validityProperty.name
          ? 'Validity'
          : modelProfileOf(protocol).allowsUpdates
            ? 'NoLostUpdate'
            : name,
      run,
      because: (names) => describeViolation(protocol, property, run, names),
    };
  }
  return null;
}

/**
 * Marks every acceptor in the model-checking result as behaving like the implementation under test.
 * Call this only after the implementation has reproduced the steps of all acceptors in the
 * counterexample.
 */
export const withAllAcceptorsFaulty = (cluster: ImpactSearchResult): ImpactSearchResult => {
  const { length } = cluster.protocol.machines;
  return {
    ...cluster,
    clusterDescription: `${length} acceptors like this one`,
    faultyAcceptorCount: length,
  };
};

/**
 * Builds an acceptor state machine that gives the observed answers to one input sequence and does
 * not reply otherwise. It stands in for an acceptor whose full state machine cannot be learned.
 */
export function createReplayMachine(
  alphabet: Alphabet,
  word: InputWord,
  answers: readonly AcceptorAnswer[],
): AcceptorMachine<number> {
  const step = (state: number, index: number) =>
    word[state] === index
      ? { state: state + 1, replies: answers[state]!.replies }
      : { state, replies: [] };
  return {
    initial: 0,
    prepare: (state, ballot) => step(state, alphabet.prepareIndex(ballot)),
    accept: (state, ballot, value) => step(state, alphabet.acceptIndex(ballot, value)),
    restart: (state) => step(state, alphabet.indexOfKind('restart')).state,
    ...(alphabet.decidedInputIndex(0) >= 0 && {
      learn: (state: number, value = 0) => step(state, alphabet.decidedInputIndex(value)).state,
    }),
    ...(alphabet.indexOfKind('persist') >= 0 && {
      act: (state: number) => step(state, alphabet.indexOfKind('persist')),
    }),
  };
}

/** Returns the indexes of the acceptors that do not run the model's correct state machine. */
export const nonReferenceIndexes = ({ machines }: Synod): number[] =>
  [...machines.keys()].filter((index) => !isReference(machines[index]!));

export const referenceIndexes = ({ machines }: Synod): number[] =>
  [...machines.keys()].filter((index) => isReference(machines[index]!));

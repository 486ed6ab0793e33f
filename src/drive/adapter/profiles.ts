/**
 * The capabilities of each protocol family (single-decree, Multi-Paxos, whole-log, register, Fast
 * Paxos), as needed to test live implementations. Code in src/drive reads this table instead of
 * comparing profile names.
 */

import {
  type Leader,
  acceptGuard,
  quorumOfPhase1,
  referenceLeader,
} from '../../../model/leader.js';
import { REGISTER_OPERATION_TYPES } from '../../trace/client-request.js';
import type { ClientDeed, HelloAnswer } from '../../trace/wire/wire.js';
import { DriverError } from './error.js';

/** The protocol families that an adapter can declare in its answer to `hello`. */
export type DriveProfileId = 'synod' | 'multi' | 'register' | 'fast' | 'whole-log';

/** The fields by which an event says which of a run's decisions it concerns. */
export interface DecisionFields {
  readonly slot?: unknown;
  readonly upto?: unknown;
  readonly ballot?: unknown;
  readonly value?: unknown;
}

export interface DriveProfile {
  readonly id: DriveProfileId;
  /** True if messages carry slot numbers and one promise covers all slots. */
  readonly hasSlots: boolean;
  /** True if a leader adopts one node's entire replicated log, as in Raft. Events then give lengths. */
  readonly adoptsWholeLog: boolean;
  /** True if clients may propose directly in some ballots, which then need larger quorums. */
  readonly hasFastBallots: boolean;
  /** True if later ballots may change the chosen value, as in a CASPaxos register. */
  readonly hasMutableValue: boolean;
  /**
   * True if only one value is ever decided, so a node that knows the decision has nothing left to
   * do.
   */
  readonly isSingleDecree: boolean;
  /** The operations that clients can request. If there are none, clients send plain proposals. */
  readonly operationTypes: readonly ClientDeed[];
  /**
   * The kinds of trace event that show that a node has completed a client request during the
   * fault-free liveness test.
   */
  readonly completionKinds: readonly string[];
  /** Returns what distinguishes this decision from the run's other decisions. */
  readonly positionOf: (decision: DecisionFields) => unknown;
  /** Additional fields for the trace header of a cluster run. */
  readonly clusterHeaderFields: { readonly version?: '1.1' | '1.5'; readonly initial?: null };
  /**
   * The number of model checker runs allowed for deciding whether one rule violation can break
   * safety.
   */
  readonly searchesPerViolation: number;
  /**
   * The protocol family whose rules are used to check the trace of a leader or learner test.
   * Each step of a register test is checked as single-decree Paxos (scenario/lineages.ts).
   */
  readonly scenarioTraceProfile: Exclude<DriveProfileId, 'register' | 'whole-log'>;
  /** The behaviour of the simulated leaders that compete with the node under test in one slot. */
  readonly rivalLeader: Leader;
  /** The `profile` field of a report on one role. Reports on single-decree Paxos omit it. */
  readonly reportFields: { readonly profile?: Exclude<DriveProfileId, 'synod' | 'whole-log'> };
  /**
   * The words that reports use for this family's safety failure: a noun such as "disagreement", verb
   * phrases for a possible and an actual failure, the violated property, and what violates it.
   */
  readonly failureWording: {
    readonly noun: string;
    readonly possible: string;
    readonly actual: string;
    readonly property: string;
    readonly because: string;
  };
}

const SINGLE_DECREE: DriveProfile = {
  id: 'synod',
  hasSlots: false,
  adoptsWholeLog: false,
  hasFastBallots: false,
  hasMutableValue: false,
  isSingleDecree: true,
  operationTypes: [],
  completionKinds: ['decided', 'chosen', 'applied', 'executed'],
  positionOf: ({ slot, upto }) => slot ?? upto,
  clusterHeaderFields: {},
  searchesPerViolation: 1,
  scenarioTraceProfile: 'synod',
  rivalLeader: referenceLeader,
  reportFields: {},
  failureWording: {
    noun: 'disagreement',
    possible: 'violate agreement',
    actual: 'violates agreement',
    property: 'Agreement',
    because: 'two different values are chosen or decided',
  },
};

/**
 * The protocol families that can be tested. If an adapter declares several families, the first one
 * listed here is used.
 */
const DRIVE_PROFILES: Readonly<Record<DriveProfileId, DriveProfile>> = {
  multi: {
    ...SINGLE_DECREE,
    id: 'multi',
    hasSlots: true,
    isSingleDecree: false,
    scenarioTraceProfile: 'multi',
    reportFields: { profile: 'multi' },
  },
  'whole-log': {
    ...SINGLE_DECREE,
    id: 'whole-log',
    hasSlots: true,
    adoptsWholeLog: true,
    isSingleDecree: false,
    clusterHeaderFields: { version: '1.5' },
  },
  register: {
    ...SINGLE_DECREE,
    id: 'register',
    hasMutableValue: true,
    isSingleDecree: false,
    operationTypes: REGISTER_OPERATION_TYPES,
    // A register node may answer its client without a new decision, so a `returned` event also
    // completes a request.
    completionKinds: [...SINGLE_DECREE.completionKinds, 'returned'],
    positionOf: ({ ballot, value }) => ballot ?? value,
    clusterHeaderFields: { version: '1.1', initial: null },
    // The checker runs one counterexample search for each of a register's most recent updates.
    searchesPerViolation: 14,
    // A rival may write any value, regardless of the reported votes.
    rivalLeader: { ...referenceLeader, mayAccept: acceptGuard(quorumOfPhase1, () => true) },
    reportFields: { profile: 'register' },
    failureWording: {
      noun: 'lost update',
      possible: 'lose an update',
      actual: 'loses an update',
      property: 'NoLostUpdate',
      because: 'two values are chosen, and neither was derived from the other',
    },
  },
  fast: {
    ...SINGLE_DECREE,
    id: 'fast',
    hasFastBallots: true,
    scenarioTraceProfile: 'fast',
    reportFields: { profile: 'fast' },
  },
  synod: SINGLE_DECREE,
};

/** Returns the family with this id. The default is single-decree Paxos. */
export const driveProfileNamed = (id: DriveProfileId = 'synod'): DriveProfile => DRIVE_PROFILES[id];

/** Returns the family that an adapter declares. The default is single-decree Paxos. */
export const driveProfileOf = ({ profiles = [] }: Pick<HelloAnswer, 'profiles'>): DriveProfile =>
  Object.values(DRIVE_PROFILES).find(({ id }) => profiles.includes(id)) ?? SINGLE_DECREE;

/** Like `driveProfileOf`, for the test of one role. Throws DriverError if the design has none. */
export function singleRoleProfileOf(
  hello: Pick<HelloAnswer, 'profiles' | 'ballots'>,
): DriveProfile {
  const profile = driveProfileOf(hello);
  // These tests give each ballot one leader, so they allow an acceptor to repeat any promise.
  if (hello.ballots?.shared === true)
    throw new DriverError(
      'ADAPTER_ERROR',
      'The tests for a single acceptor, leader or learner do not cover shared ballots',
      {},
      'Test whole nodes with "paxcheck drive --role cluster".',
    );
  if (!profile.adoptsWholeLog) return profile;
  throw new DriverError(
    'ADAPTER_ERROR',
    `The profile "${profile.id}" has no tests for a single acceptor, leader or learner`,
    {},
    'Test whole nodes with "paxcheck drive --role cluster".',
  );
}

/** The values that an implementation accepts: alphabetic words, any string or any JSON. */
export type ValueKind = NonNullable<HelloAnswer['values']>['kind'];

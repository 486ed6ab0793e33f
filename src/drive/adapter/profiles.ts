/**
 * The drive layer's table of protocol families. Code reads a family's capabilities here instead of
 * comparing profile names.
 */
import type { ClientDeed, HelloAnswer } from '../../trace/wire/wire.js';
import { REGISTER_OPERATION_TYPES } from './client-request.js';

/** The protocol families that an adapter can declare in its answer to `hello`. */
export type DriveProfileId = 'synod' | 'multi' | 'register' | 'fast';

export interface DriveProfile {
  readonly id: DriveProfileId;
  /** True if messages carry slot numbers and one promise covers all slots. */
  readonly hasSlots: boolean;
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
  /** The event kinds that show that a node completed a request in the liveness phase. */
  readonly completionKinds: readonly string[];
  /** Additional fields for the trace header of a cluster run. */
  readonly clusterHeaderFields: { readonly version?: '1.1'; readonly initial?: null };
  /** The number of model checker runs that finding one violation's safety impact may take. */
  readonly searchesPerViolation: number;
  /**
   * The profile of the trace on which a leader or learner is checked. A register's scenario is
   * reduced to a single-decree one first (scenario/lineages.ts).
   */
  readonly scenarioTraceProfile: Exclude<DriveProfileId, 'register'>;
  /**
   * The `profile` field of a leader or learner report. It is absent for single-decree Paxos. For a
   * register it is set elsewhere, because it depends on whether the leader was checked against the
   * register rules.
   */
  readonly roleReportProfile?: 'multi' | 'fast';
  /** Names the family's safety failure in reports, as a noun and as two verb phrases. */
  readonly failureWording: {
    readonly noun: string;
    readonly possible: string;
    readonly actual: string;
  };
}

const SINGLE_DECREE: DriveProfile = {
  id: 'synod',
  hasSlots: false,
  hasFastBallots: false,
  hasMutableValue: false,
  isSingleDecree: true,
  operationTypes: [],
  completionKinds: ['decided', 'chosen', 'applied'],
  clusterHeaderFields: {},
  searchesPerViolation: 1,
  scenarioTraceProfile: 'synod',
  failureWording: { noun: 'disagreement', possible: 'cost agreement', actual: 'breaks agreement' },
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
    roleReportProfile: 'multi',
  },
  register: {
    ...SINGLE_DECREE,
    id: 'register',
    hasMutableValue: true,
    isSingleDecree: false,
    operationTypes: REGISTER_OPERATION_TYPES,
    // A register may answer its client without a new decision.
    completionKinds: [...SINGLE_DECREE.completionKinds, 'returned'],
    clusterHeaderFields: { version: '1.1', initial: null },
    // The checker runs one counterexample search for each of a register's most recent updates.
    searchesPerViolation: 14,
    failureWording: { noun: 'lost update', possible: 'lose an update', actual: 'loses an update' },
  },
  fast: {
    ...SINGLE_DECREE,
    id: 'fast',
    hasFastBallots: true,
    scenarioTraceProfile: 'fast',
    roleReportProfile: 'fast',
  },
  synod: SINGLE_DECREE,
};

/** Returns the family with this id. The default is single-decree Paxos. */
export const driveProfileNamed = (id: DriveProfileId = 'synod'): DriveProfile => DRIVE_PROFILES[id];

/** Returns the family that an adapter declares. The default is single-decree Paxos. */
export const driveProfileOf = ({ profiles = [] }: Pick<HelloAnswer, 'profiles'>): DriveProfile =>
  Object.values(DRIVE_PROFILES).find(({ id }) => profiles.includes(id)) ?? SINGLE_DECREE;

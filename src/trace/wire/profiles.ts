/**
 * Describes each protocol family ("profile") that a trace can declare: how its traces are
 * validated, and which features it has. Other modules test these feature flags instead of comparing
 * profile names.
 */

import type { SourcePosition } from '../parse/errors.js';
import type { JsonObject } from '../parse/parse.js';
import { checkFastEvent, rejectFastFields } from './fast-fields.js';
import { rejectChosenReports } from './promise-votes.js';
import { rejectRegisterFields } from './register-fields.js';
import { checkSlotlessEvent, checkSlottedEvent } from './slots.js';
import { checkWholeLogEvent, rejectWholeLogFields } from './whole-log-fields.js';
import type { TraceEvent, TraceHeader } from './wire.js';

export type ProfileId = TraceHeader['profile'];

/**
 * A validator that throws a TraceSchemaError if an event matches the JSON Schema but is invalid for
 * the trace's protocol family.
 */
type EventCheck = (event: TraceEvent, position: SourcePosition, profile: ProfileId) => void;

export interface TraceProfile {
  /** The values of the header fields that a trace may omit. */
  readonly headerDefaults: JsonObject;
  /** The checks that every event must pass, in the order in which they run. */
  readonly eventChecks: readonly EventCheck[];
  /** True if a trace describes one consensus instance, in which only one value may be chosen. */
  readonly isSingleDecree: boolean;
  /** True if events carry slot numbers and each slot is a separate consensus instance. */
  readonly hasSlots: boolean;
  /** True if clients may propose directly, so that one ballot can have several values. */
  readonly hasFastBallots: boolean;
  /** True if any ballot may change the chosen value, as in a CASPaxos register. */
  readonly hasMutableValue: boolean;
  /** True if nodes adopt a leader's entire log, as in Raft, and events carry log lengths. */
  readonly adoptsWholeLogs: boolean;
  /**
   * True if the checker compares proposed values. If false, the checker identifies each proposal by
   * its ballot alone.
   */
  readonly comparesValues: boolean;
  /** True if `joinParts` can join the per-node trace files of this protocol family in memory. */
  readonly canJoinInMemory: boolean;
  /**
   * True if converting log files through a map may produce one trace for each group of nodes,
   * instead of a single trace for all nodes.
   */
  readonly canSplitMappedTrace: boolean;
}

/** Only single-decree Paxos has a form with slots, which the error message can recommend. */
const checkSynodEvent: EventCheck = (event, position, profile) =>
  checkSlotlessEvent(event, position, profile, true);

const SYNOD: TraceProfile = {
  headerDefaults: {},
  eventChecks: [rejectRegisterFields, rejectWholeLogFields, rejectFastFields, checkSynodEvent],
  isSingleDecree: true,
  hasSlots: false,
  hasFastBallots: false,
  hasMutableValue: false,
  adoptsWholeLogs: false,
  comparesValues: true,
  canJoinInMemory: true,
  canSplitMappedTrace: false,
};

export const TRACE_PROFILES: Readonly<Record<ProfileId, TraceProfile>> = {
  synod: SYNOD,
  multi: {
    ...SYNOD,
    eventChecks: [rejectRegisterFields, rejectWholeLogFields, rejectFastFields, checkSlottedEvent],
    isSingleDecree: false,
    hasSlots: true,
    canJoinInMemory: false,
    canSplitMappedTrace: true,
  },
  fast: {
    ...SYNOD,
    eventChecks: [
      rejectRegisterFields,
      rejectWholeLogFields,
      rejectChosenReports,
      checkFastEvent,
      checkSlotlessEvent,
    ],
    hasFastBallots: true,
    canSplitMappedTrace: true,
  },
  register: {
    ...SYNOD,
    eventChecks: [rejectWholeLogFields, rejectFastFields, rejectChosenReports, checkSlotlessEvent],
    isSingleDecree: false,
    hasMutableValue: true,
    comparesValues: false,
    canJoinInMemory: false,
    canSplitMappedTrace: true,
  },
  'whole-log': {
    ...SYNOD,
    headerDefaults: {
      complete: [],
      durable: 'before-send',
      source: { implementation: 'not named' },
    },
    eventChecks: [rejectRegisterFields, checkWholeLogEvent],
    isSingleDecree: false,
    adoptsWholeLogs: true,
    comparesValues: false,
    canSplitMappedTrace: true,
  },
};

/** A trace header, or any other object that names a profile. */
type WithProfile = Pick<TraceHeader, 'profile'>;

export const traceProfileOf = ({ profile }: WithProfile): TraceProfile => TRACE_PROFILES[profile];

/**
 * Fills in omitted header fields with the defaults of the header's protocol family (`profile`). The
 * header is not validated yet, so its `profile` may be unknown.
 */
export function withHeaderDefaults(header: JsonObject): JsonObject {
  const { profile } = header;
  if (typeof profile !== 'string' || !Object.hasOwn(TRACE_PROFILES, profile)) return header;
  return { ...structuredClone(TRACE_PROFILES[profile as ProfileId].headerDefaults), ...header };
}

export const isMultiPaxos = (header: WithProfile): boolean => traceProfileOf(header).hasSlots;

export const isRegister = (header: WithProfile): boolean => traceProfileOf(header).hasMutableValue;

export const isFastPaxos = (header: WithProfile): boolean => traceProfileOf(header).hasFastBallots;

export const isWholeLog = (header: WithProfile): boolean => traceProfileOf(header).adoptsWholeLogs;

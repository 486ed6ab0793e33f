/**
 * A scenario is the history of a test: steps of the simulated cluster, and inputs to the
 * implementation with their outcomes.
 *
 * In this folder, subject.ts is the leader or learner under test and environment.ts simulates the
 * other nodes. runner.ts runs inputs, trace.ts converts a scenario to a trace and check-scenario.ts
 * checks it. own-replies.ts infers the promises and votes that a colocated node does not show.
 */

import type { Transition } from '../../../../model/synod.js';
import type { Ballot, Reply, Value } from '../../../../model/types.js';
import type { DriveAnnouncement } from '../../../trace/wire/wire.js';
import type { RoleInput, RoleOutcome } from './subject.js';

/** A message from the leader under test to acceptors. `to` holds their indexes. */
export type SentLeaderMessage =
  | { readonly kind: 'prepare'; readonly ballot: Ballot; readonly to: readonly number[] }
  | {
      readonly kind: 'accept';
      readonly ballot: Ballot;
      readonly value: Value;
      readonly to: readonly number[];
    };

/** An acceptor's reply that has reached the implementation or is in flight. */
export interface AcceptorReply {
  readonly from: number;
  /** The model's replies. A Multi-Paxos promise has one entry per slot with a reported vote. */
  readonly replies: readonly Reply[];
  /** The acceptor's promised ballot before it handled the request, which a nack reports. */
  readonly priorPromisedBallot: Ballot;
  /** Multi-Paxos only: the slot of the accept that the reply answers. */
  readonly slot?: number | undefined;
}

/**
 * One step of a scenario. An input step includes all replies that the implementation had received
 * by then.
 */
export type ScenarioStep =
  | {
      readonly kind: 'step';
      readonly transition: Transition;
    }
  | {
      readonly kind: 'input';
      readonly input: RoleInput;
      readonly receivedReplies: readonly AcceptorReply[];
      readonly outcome: RoleOutcome;
    };

export type Scenario = readonly ScenarioStep[];

/** A promise or vote by the acceptor of a colocated node. */
export interface OwnReply {
  readonly kind: 'own';
  /** The model's replies, as in `AcceptorReply`. */
  readonly replies: readonly Reply[];
  /** True if the node sent no such message, and its other messages imply the reply. */
  readonly isInferred: boolean;
  /** The only slot that an inferred Multi-Paxos promise covers, counted from 1. */
  readonly onlySlot?: number;
  /** True if the promise passes on a proposal that it has not voted for. */
  readonly reportsUncastVote?: boolean;
}

/** Something that the implementation did in answer to an input. */
export type NodeAction = DriveAnnouncement | OwnReply;

/** Returns the inputs that the implementation received, in order. */
export function inputsOf(scenario: Scenario): readonly RoleInput[] {
  const inputs: RoleInput[] = [];
  for (const step of scenario) if (step.kind === 'input') inputs.push(step.input);
  return inputs;
}

const jsonCache = new WeakMap<object, string>();

/**
 * Serializes an object to JSON, cached by identity, because search states share most of their
 * objects.
 */
export function cachedJson(value: object): string {
  let json = jsonCache.get(value);
  if (json === undefined) jsonCache.set(value, (json = JSON.stringify(value)));
  return json;
}

/** Returns a key that is equal for scenarios with the same inputs. */
export const inputsKeyOf = (scenario: Scenario): string =>
  inputsOf(scenario).map(cachedJson).join();

/** A candidate is one way in which the model can have produced a node's lines so far. */

import type { Effect } from '../../../model/nodes/local-steps.js';
import { isSameJson } from '../../base/objects.js';
import type { ModelError } from '../../engine/general/model-error.js';
import type { ModelEvent, ModelGap, ModelMismatch, ModelSend } from './types.js';
import { hashOf } from './values.js';

/** Why a node could not be followed past a line. */
export interface Stop {
  readonly mismatch?: Omit<ModelMismatch, 'lastInputs'>;
  readonly gap?: ModelGap;
  readonly error?: ModelError;
}

/**
 * One atomic step of a node. `ignore` is a receive without an outcome, and `lose` one whose handler
 * a crash prevented. `skip` is a line that was not compared with the model, and only passes its
 * message to or from the network. `send` is no step either: it passes on an earlier move's message.
 */
export interface Move extends Effect {
  readonly kind: 'step' | 'receive' | 'ignore' | 'lose' | 'queue' | 'crash' | 'skip' | 'send';
  /** The name of a step. */
  readonly name: string | undefined;
  /** The move's first line or, if it has none, the next line. */
  readonly event: ModelEvent;
  readonly depth: number;
  /** Cleared once the earlier moves are settled, to free them. */
  previous: Candidate | undefined;
  /** For a `send`, the item of an earlier move's `unsent`. */
  readonly origin?: ModelSend;
  /** The sends that are logged late, or lost in a crash or at the file's end. Set when settled. */
  unsent: readonly ModelSend[];
  stop: Stop | undefined;
}

export interface Candidate {
  readonly move: Move;
  /** The sends of the last handler whose lines are still to come, unless the node stops first. */
  readonly owed: readonly ModelSend[];
  /** The sends of `move` that went from `owed` to `late`. */
  readonly postponed: readonly ModelSend[];
  /** The later lines that belong to handlers which have already run, in order. */
  readonly late: readonly LateSend[];
  /** How often the candidate has assumed that a send is late or a retransmission. */
  readonly assumptions: number;
}

export interface LateSend {
  /** The index of its line among all lines of the node. */
  readonly position: number;
  readonly send: ModelSend;
}

export const NONE: readonly never[] = [];

const copiesOf = ({ to, message }: Effect['sent'][number]): ModelSend[] =>
  to.map((receiver) => ({ to: receiver, message }));

function sendsOf(sent: Effect['sent']): ModelSend[] {
  // `flatMap` is slow, and most handlers send at most one message.
  return sent.length === 0 ? [] : sent.length === 1 ? copiesOf(sent[0]!) : sent.flatMap(copiesOf);
}

export function loggedSendsOf({ sent, unsent }: Move): Effect['sent'] {
  if (unsent.length === 0) return sent;
  const sends = sendsOf(sent);
  for (const { to, message } of unsent)
    sends.splice(
      sends.map((send) => send.to === to && send.message === message).lastIndexOf(true),
      1,
    );
  return sends.map(({ to, message }) => ({ to: [to], message }));
}

export function candidateAfter(
  previous: Candidate | undefined,
  kind: Move['kind'],
  event: ModelEvent,
  { local, sent }: Effect,
  name?: string,
): Candidate {
  const owed = sendsOf(sent);
  const depth = (previous?.move.depth ?? 0) + 1;
  return {
    move: { kind, name, event, local, sent, depth, previous, unsent: NONE, stop: undefined },
    owed,
    postponed: NONE,
    late: previous?.late ?? NONE,
    assumptions: previous?.assumptions ?? 0,
  };
}

/** Returns the latest move that all candidates share. */
export function commonMove(candidates: readonly Candidate[]): Move | undefined {
  let common: Move | undefined = candidates[0]?.move;
  for (const candidate of candidates) {
    let other: Move | undefined = candidate.move;
    while (common !== other) {
      if (common === undefined || other === undefined) return undefined;
      if (common.depth > other.depth) common = common.previous?.move;
      else other = other.previous?.move;
    }
  }
  return common;
}

const MAX_UNHASHED_CANDIDATES = 8;

const haveSameFuture = (left: Candidate, right: Candidate): boolean =>
  left.late.length === right.late.length &&
  isSameJson(left.owed, right.owed) &&
  isSameJson(left.move.local, right.move.local) &&
  left.late.every(({ position }, index) => position === right.late[index]!.position);

/** Of the candidates that have the same future, keeps the first with the fewest assumptions. */
export class CandidateSet {
  private byHash: Map<number, Candidate[]> | undefined;

  constructor(public list: Candidate[]) {}

  add(candidate: Candidate): void {
    const { list } = this;
    const similar = list.length > MAX_UNHASHED_CANDIDATES ? this.bucketOf(candidate) : list;
    for (const other of similar) {
      if (!haveSameFuture(other, candidate)) continue;
      if (candidate.assumptions >= other.assumptions) return;
      list[list.indexOf(other)] = candidate;
      if (similar !== list) similar[similar.indexOf(other)] = candidate;
      return;
    }
    if (similar !== list) similar.push(candidate);
    // A literal is much smaller than the array that a first `push` allocates.
    if (list.length === 0) this.list = [candidate];
    else list.push(candidate);
  }

  private bucketOf({ move, owed, late }: Candidate): Candidate[] {
    if (this.byHash === undefined) {
      this.byHash = new Map();
      for (const other of this.list) this.bucketOf(other).push(other);
    }
    const hash = hashOf([move.local, owed, late.length]);
    if (!this.byHash.has(hash)) this.byHash.set(hash, []);
    return this.byHash.get(hash)!;
  }
}

/**
 * Lists the *local transitions* of one node: the pairs of a local state and an input that occur in some
 * reachable state. For a step that reads the inbox, each inbox is an input of its own.
 */

import { ABSENT, addPair, PairMap } from '../../tables.js';
import { causeOf, idOf, RECEIVE, tagOf } from '../causes.js';
import { type Views, CAUSE, LOCAL, MOVE_END, MOVES, SENDS, TARGET } from '../views.js';
import type { NodeMachine } from './node-machine.js';
import { visitsOf } from './node-visits.js';
import type { Positions } from './positions.js';
import type { RecordedRuns } from './run-recorder.js';

/** The transitions with one local state, cause and result. They differ only in the inbox. */
export interface TransitionClass {
  readonly local: number;
  readonly cause: number;
  /** For each transition, the number of the first state that has it. */
  readonly states: number[];
}

export interface LocalTransitions {
  /** Every transition once. */
  readonly first: readonly TransitionClass[];
  /** The same transitions after other choices of the node (see node-visits.ts). */
  readonly repeated: readonly TransitionClass[];
}

/** Equal hashes only merge two classes, which makes a sample less even. */
function hashOfResult(views: Views, view: number, cause: number): number {
  let hash = 0;
  const mix = (value: number): number => (hash = Math.imul(hash ^ (value + 1), 0x01000193));
  for (const move of views.movesOf(view, MOVES)) {
    const moves = views.moves.items;
    if (moves[move + CAUSE] !== cause) continue;
    mix(views.table.items[moves[move + TARGET]! + LOCAL]!);
    for (let send = move + SENDS; send < moves[move + MOVE_END]!; send++) mix(moves[send]!);
  }
  return hash >>> 1;
}

function idOfPair(ids: PairMap, first: number, second: number): number {
  const known = ids.get(first, second);
  return known === ABSENT ? ids.add(first, second, ids.size) : known;
}

export function localTransitionsOf(
  runs: RecordedRuns,
  machine: NodeMachine,
  positions: Positions,
): LocalTransitions {
  const { views } = runs;
  const first = new Map<number, TransitionClass>();
  const repeated = new Map<number, TransitionClass>();
  const pairIds = new PairMap();
  const transitionIds = new PairMap();
  const classIds = new PairMap();
  const seenHistories = new PairMap();
  for (const { state, view, history, canCrash } of visitsOf(runs, machine)) {
    const local = machine.classOf(views.table.items[view + LOCAL]!);
    for (const cause of positions.causesIn(view, canCrash)) {
      if (machine.isCauseAtBound(view, cause)) continue;
      const isDelivery = tagOf(cause) === RECEIVE;
      const sharedCause = isDelivery
        ? causeOf(RECEIVE, views.inboxes.envelopes.firstEqualIdOf(idOf(cause)))
        : cause;
      const readsInbox = machine.readsInbox(cause);
      const pair = idOfPair(pairIds, local, sharedCause);
      const knownCount = transitionIds.size;
      const transition = idOfPair(transitionIds, pair, readsInbox ? view : 0);
      if (!addPair(seenHistories, transition, history)) continue;
      const classes = transition === knownCount ? first : repeated;
      const id = idOfPair(classIds, pair, readsInbox ? hashOfResult(views, view, cause) : 0);
      if (!classes.has(id)) classes.set(id, { local, cause, states: [] });
      classes.get(id)!.states.push(state);
    }
  }
  return { first: [...first.values()], repeated: [...repeated.values()] };
}

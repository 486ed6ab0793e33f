/**
 * Lists the *local transitions* of one node: the pairs of a local state and an input that occur in some
 * reachable state. For a step that reads the inbox, each inbox is an input of its own.
 */
import { CRASH, causeOf, idOf, RECEIVE, tagOf } from '../causes.js';
import { ABSENT, PairMap } from '../tables.js';
import type { Views } from '../views.js';
import { CAUSE, LOCAL, MOVE_END, MOVES, OWNER, SENDS, TARGET } from '../views.js';
import type { NodeMachine } from './node-machine.js';
import type { Positions } from './positions.js';
import type { FirstStates, RecordedRuns } from './run-recorder.js';

/** The transitions with one local state, cause and result. They differ only in the inbox. */
export interface TransitionClass {
  readonly local: number;
  readonly cause: number;
  /** For each transition, the number of the first state that has it. */
  readonly states: number[];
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

export function transitionClassesOf(
  { views, firstStates, firstStatesWithCrash }: RecordedRuns,
  machine: NodeMachine,
  positions: Positions,
): TransitionClass[] {
  const classes: TransitionClass[] = [];
  const pairIds = new PairMap();
  const classIds = new PairMap();
  const add = (view: number, state: number, cause: number): void => {
    const local = machine.classOf(views.table.items[view + LOCAL]!);
    const isDelivery = tagOf(cause) === RECEIVE;
    const sharedCause = isDelivery
      ? causeOf(RECEIVE, views.inboxes.envelopes.firstEqualIdOf(idOf(cause)))
      : cause;
    const readsInbox = machine.readsInbox(cause);
    let pair = pairIds.get(local, sharedCause);
    if (pair !== ABSENT && !readsInbox) return;
    if (pair === ABSENT) pair = pairIds.add(local, sharedCause, pairIds.size);
    const result = readsInbox ? hashOfResult(views, view, cause) : 0;
    const known = classIds.get(pair, result);
    if (known !== ABSENT) classes[known]!.states.push(state);
    else classIds.add(pair, result, classes.push({ local, cause, states: [state] }) - 1);
  };
  const addAll = ({ items, length }: FirstStates, causesIn: (view: number) => number[]): void => {
    for (let index = 0; index < length; index += 2) {
      const view = items[index]!;
      if (views.table.items[view + OWNER] !== machine.node) continue;
      for (const cause of causesIn(view)) add(view, items[index + 1]!, cause);
    }
  };
  addAll(firstStates, (view) => positions.causesIn(view));
  if (machine.definition.restart) addAll(firstStatesWithCrash, () => [causeOf(CRASH, 0)]);
  return classes;
}

/**
 * Builds the run that leads to a violation or witness found by the search, undoing symmetry
 * reduction. Also replays lists of actions in the model.
 */

import { type Action, type Cluster, type Transition, take } from '../../../../model/synod.js';
import type { LevelFilter } from '../bfs/level-queue.js';
import type { SearchFinding } from '../bfs/search.js';
import { deliverableInputs } from '../space/inputs.js';
import {
  type TabulatedState,
  type StateSpace,
  inputAction,
  decodeCluster,
  canonicalKeyOf,
} from '../space/space.js';
import { successorsOf } from '../space/successors.js';
import { reconstructPath } from './reconstruct.js';

/** A start state and the transitions taken from it. */
export interface Run {
  readonly start: Cluster;
  readonly transitions: readonly Transition[];
}

/**
 * Returns a shortest run from the start state to the violation or witness, including the violating
 * step. If the exploration started with all prepare messages already sent, the run begins with
 * those prepares.
 */
export function buildCounterexample(
  space: StateSpace,
  filterInLevel: LevelFilter,
  finding: SearchFinding,
): Run {
  const { start, searchStart } = space;
  const actions: Action[] = decodeCluster(
    space,
    searchStart.sentMessages & ~start.sentMessages,
    searchStart.rows,
  ).prepares.map((ballot) => ({ kind: 'prepare', ballot }));
  let state: TabulatedState = searchStart;
  const isStepInvariant = space.stepInvariants.some(({ name }) => name === finding.property);
  for (const targetKey of reconstructPath(
    space,
    filterInLevel,
    finding.key,
    isStepInvariant ? finding.length - 1 : finding.length,
  )) {
    const successor = successorsOf(space, state.sentMessages, state.rows).find(
      (candidate) => canonicalKeyOf(space, candidate)?.join() === targetKey.join(),
    );
    if (successor === undefined)
      throw new Error(`Cannot reconstruct the path to state ${targetKey.join()}.`);
    actions.push(successor.action);
    state = successor;
  }
  if (isStepInvariant) actions.push(findViolatingStep(space, finding, state));
  return replayActions(space, decodeCluster(space, start.sentMessages, start.rows), actions);
}

/**
 * Finds the step that violates the step invariant, with acceptors and values named as in the run.
 */
function findViolatingStep(
  space: StateSpace,
  { property }: SearchFinding,
  { sentMessages, rows }: TabulatedState,
): Action {
  const { actions, spontaneousInputMask } = space.inputs;
  const availableInputs = deliverableInputs(space.inputs, sentMessages) | spontaneousInputMask;
  const invariantIndex = space.stepInvariants.findIndex(({ name }) => name === property);
  for (const [acceptor, table] of space.tables.entries()) {
    const input = actions.findIndex(
      (_, index) =>
        ((availableInputs >>> index) & 1) === 1 &&
        ((table.stepViolations[rows[acceptor]! * actions.length + index]! >>> invariantIndex) &
          1) ===
          1,
    );
    if (input >= 0) return inputAction(space, acceptor, input);
  }
  throw new Error(`Cannot reconstruct the step that violates ${property}.`);
}

/** Applies the actions in order to the model. */
export function replayActions(
  space: Pick<StateSpace, 'protocol'>,
  start: Cluster,
  actions: readonly Action[],
): Run {
  const transitions: Transition[] = [];
  let cluster = start;
  for (const action of actions) {
    const transition = take(space.protocol, cluster, action);
    transitions.push(transition);
    cluster = transition.next;
  }
  return { start, transitions };
}

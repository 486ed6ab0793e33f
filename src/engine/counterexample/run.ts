/**
 * Turns a finding into a run of the model, undoing symmetry reduction, and replays lists of
 * actions.
 */
import type { Action, Cluster, Transition } from '../../../model/synod.js';
import { take } from '../../../model/synod.js';
import type { Among } from '../bfs/levels.js';
import { arriving } from '../space/inputs.js';
import { successorsOf } from '../space/successors.js';
import type { Finding } from '../bfs/search.js';
import type { Place, Space } from '../space/space.js';
import { actionOf, decode, keyOf } from '../space/space.js';
import { wayTo } from './way-back.js';

/** A start state and the transitions taken from it. */
export interface Run {
  readonly start: Cluster;
  readonly transitions: readonly Transition[];
}

/**
 * Returns a shortest run from the start state to the finding, including the violating step. If the
 * exploration started with all prepares sent, the run begins with them.
 */
export function runTo(space: Space, filterInLevel: Among, finding: Finding): Run {
  const { start, searchStart } = space;
  const actions: Action[] = decode(
    space,
    searchStart.sent & ~start.sent,
    searchStart.rows,
  ).prepares.map((ballot) => ({ kind: 'prepare', ballot }));
  let state: Place = searchStart;
  const isStepInvariant = space.steps.some(({ name }) => name === finding.property);
  for (const targetKey of wayTo(
    space,
    filterInLevel,
    finding.key,
    isStepInvariant ? finding.length - 1 : finding.length,
  )) {
    const next = successorsOf(space, state.sent, state.rows).find(
      (candidate) => keyOf(space, candidate)?.join() === targetKey.join(),
    );
    if (next === undefined) throw new Error(`the way to ${targetKey.join()} is lost`);
    actions.push(next.action);
    state = next;
  }
  if (isStepInvariant) actions.push(findViolatingStep(space, finding, state));
  return replay(space, decode(space, start.sent, start.rows), actions);
}

/**
 * Finds the step that violates the step invariant, with acceptors and values named as in the run.
 */
function findViolatingStep(
  space: Space,
  { property }: Finding,
  { sent: sentMessages, rows }: Place,
): Action {
  const { actions, spontaneous } = space.inputs;
  const availableInputs = arriving(space.inputs, sentMessages) | spontaneous;
  const invariantIndex = space.steps.findIndex(({ name }) => name === property);
  for (const [acceptor, table] of space.tables.entries()) {
    const input = actions.findIndex(
      (_, index) =>
        ((availableInputs >>> index) & 1) === 1 &&
        ((table.breaks[rows[acceptor]! * actions.length + index]! >>> invariantIndex) & 1) === 1,
    );
    if (input >= 0) return actionOf(space, acceptor, input);
  }
  throw new Error(`the step that breaks ${property} is lost`);
}

/** Applies the actions in order to the model. */
export function replay(
  space: Pick<Space, 'protocol'>,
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

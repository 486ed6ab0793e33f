/** Formats a run of a user's model. */

import type { ClusterState } from '../../../../model/nodes/exchanges.js';
import { isLinearizability } from '../../../../model/nodes/linearizable.js';
import { clusterBehind } from '../../../../model/nodes/node-protocol.js';
import { describeNodeAction, displayNodeAction } from '../../../../model/nodes/text.js';
import type { NodeAction } from '../../../../model/nodes/types.js';
import type { Protocol } from '../../../../model/protocol.js';
import type { ProtocolRun } from '../../../engine/general/protocol.js';
import { wrapLine } from '../../text/terminal.js';
import type { StatePart } from './property-reads.js';
import {
  fieldPath,
  formatAction,
  formatValue,
  stateChangeLines,
  stateLines,
} from './state-text.js';

/** Leaves room for the report's indentation within 80 columns. */
const STEP_WIDTH = 78;

/** Returns the local states of a node model by node name. */
const localStatesOf = (state: unknown): unknown =>
  Object.fromEntries(
    Object.values((state as ClusterState).nodes).flatMap((group) => Object.entries(group)),
  );

const withoutHistory = (state: ClusterState): ClusterState => ({
  ...state,
  nodes: { ...state.nodes, history: {} },
});

/** The nodes of a group share their initial state. */
const initialLocalLines = ({ nodes }: ClusterState): string[] =>
  Object.values(nodes).flatMap((group) => {
    const names = Object.keys(group);
    if (names.length === 0) return [];
    return wrapLine(`${names.join(', ')} = ${formatValue(group[names[0]!])}`, STEP_WIDTH - 6);
  });

/** Lists the initial state as step 0, and then each action with the changes that it makes. */
export function stepLines<S, A>(
  protocol: Protocol<S, A>,
  { start, transitions }: ProtocolRun<S, A>,
  verbose: boolean,
): string[][] {
  const isNodeModel = clusterBehind(protocol) !== undefined;
  // The report draws the calls and results instead of the bookkeeping for them.
  const hidesHistory = !verbose && protocol.properties.some(isLinearizability);
  const states = [start, ...transitions.map(({ next }) => next)].map((state) =>
    hidesHistory ? withoutHistory(state as ClusterState) : state,
  );
  // A node model's actions already name the messages, so the changes to its inboxes add nothing.
  const shownStates = isNodeModel && !verbose ? states.map(localStatesOf) : states;
  const steps = [
    {
      title: 'initial state',
      details: isNodeModel ? initialLocalLines(states[0] as ClusterState) : stateLines(start),
    },
    ...transitions.map(({ action }, index) => ({
      title:
        protocol.describeAction === describeNodeAction
          ? displayNodeAction(action as NodeAction<unknown>)
          : formatAction(protocol, action, formatValue),
      details: stateChangeLines(shownStates[index], shownStates[index + 1]),
    })),
  ];
  const width = String(transitions.length).length;
  return steps.map(({ title, details }, index) => [
    ...wrapLine(`${String(index).padStart(width)}. ${title}`, STEP_WIDTH),
    ...details.map((line) => ' '.repeat(width + 4) + line),
  ]);
}

export const runLines = <S, A>(
  protocol: Protocol<S, A>,
  run: ProtocolRun<S, A>,
  verbose: boolean,
): string[] => stepLines(protocol, run, verbose).flat();

/** Returns `path = value` lines. Each item of a long list, such as an inbox, takes one line. */
export function statePartLines({ path, value }: StatePart): string[] {
  const place = path.reduce<string>(
    (text, key) => (typeof key === 'number' ? `${text || 'state'}[${key}]` : fieldPath(text, key)),
    '',
  );
  const lines = stateLines(value, place);
  if (lines.length === 1 || !Array.isArray(value)) return lines;
  const items = value.flatMap((item) => wrapLine(`  ${formatValue(item)}`, STEP_WIDTH));
  return [`${place || 'state'} =`, ...items];
}
